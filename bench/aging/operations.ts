/**
 * A start, a check of an old token, a first backup, a restore and the replacement of a node's ledger, with real nodes, at a size and at a
 * tenth of it. A month of 100 TSAs is `--audits 4320000`.
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { EAGER_TRIMMING, trimPast } from '../../test/support/cluster/trimming.js';
import type { GrowingLog } from '../../test/support/growth/growing-log.js';
import { treeTablesOf } from '../../test/support/node/store/aged-ledger.js';
import { usageOf } from '../../test/support/node/store/bytes-read.js';
import { untilComplete } from '../catch-up.js';
import type { Build, Figures } from '../support/builds.js';
import { cpuSeconds } from '../support/machine.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { runProgram, withGrowingLog } from './programs.js';

/** This node is down while the log grows, so that only two nodes have to write it. */
const REPLACED = 'fukuoka';
const TIMEOUT_MS = 3_600_000;

/** Linux adds the counts of a child that has ended to those of its parent. */
function trafficOf(pid: number): { readonly readMB: number; readonly writtenMB: number } {
  const io = readFileSync(`/proc/${pid}/io`, 'utf8');
  const megabytes = (name: string): number => Number(new RegExp(`${name}: (\\d+)`).exec(io)?.[1]) / 1e6;
  return { readMB: megabytes('rchar'), writtenMB: megabytes('wchar') };
}

async function costOfProgram(...run: Parameters<typeof runProgram>): Promise<Figures> {
  const before = trafficOf(process.pid);
  const used = await runProgram(...run);
  const after = trafficOf(process.pid);
  return {
    seconds: used.seconds,
    cpuSeconds: used.cpuSeconds,
    readMB: after.readMB - before.readMB,
    writtenMB: after.writtenMB - before.writtenMB,
  };
}

/** From the start of a node's process until the node is ready, and has every record and its index. */
async function costOfStart(log: GrowingLog, name: string): Promise<Figures> {
  const startedMs = performance.now();
  const node = log.cluster.launch(name);
  await node.ready(TIMEOUT_MS);
  await untilComplete(log.cluster, name);
  await log.untilIndexed(name);
  return {
    seconds: (performance.now() - startedMs) / 1000,
    cpuSeconds: cpuSeconds([node.pid]),
    ...trafficOf(node.pid),
  };
}

function operationsOn(log: GrowingLog, build: Build): Readonly<Record<string, () => Promise<Figures>>> {
  const { cluster, node } = log;
  const configuration = cluster.files.configurations.get(node) as string;
  const backup = log.path('backup');
  const dataDirectory = log.path('restored');
  const restoring = `${configuration}.restore`;
  writeFileSync(
    restoring,
    stringify({ ...(parse(readFileSync(configuration, 'utf8')) as object), dataDirectory }),
  );
  return {
    start: async () => {
      await cluster.process(node).stop();
      const ledgerMB = usageOf(join(cluster.dataDirectory(node), 'ledger')).bytes / 1e6;
      const tables = treeTablesOf(cluster.dataDirectory(node)).length;
      return { ...(await costOfStart(log, node)), ledgerMB, tables };
    },
    check: async () => {
      const before = log.bytes;
      const cost = await costOfProgram(
        build,
        'taactl',
        log.argumentsOf('check $DIR/contract.txt $DIR/contract.tsr'),
      );
      return { ...cost, receivedMB: (log.bytes - before) / 1e6 };
    },
    backup: async () => ({
      ...(await costOfProgram(build, 'taad', ['backup', '--config', configuration, '--to', backup])),
      backupMB: usageOf(backup).bytes / 1e6,
    }),
    restore: async () => {
      const cost = await costOfProgram(build, 'taad', ['restore', '--config', restoring, '--from', backup]);
      for (const path of [backup, dataDirectory]) rmSync(path, { recursive: true });
      return cost;
    },
    replacement: () => {
      for (const part of ['ledger', 'history'])
        rmSync(join(cluster.dataDirectory(REPLACED), part), { recursive: true, force: true });
      return costOfStart(log, REPLACED);
    },
  };
}

export function measureOperations(directory: string, build: Build, audits: number): Promise<void> {
  return withGrowingLog(
    { directory, sites: ['tokyo', 'osaka', REPLACED], store: EAGER_TRIMMING },
    async (log) => {
      const { cluster } = log;
      for (const length of [audits / 10, audits]) {
        await trimPast(cluster, 1);
        await cluster.process(REPLACED).stop();
        await log.growTo(length);
        await trimPast(cluster, Number((await cluster.status()).value.appliedIndex));
        for (const [of, measure] of Object.entries(operationsOn(log, build))) {
          const figures = Object.entries(await measure()).map(
            ([name, value]) => [name, rounded(value)] as const,
          );
          print({ bench: 'aging', part: 'operations', of, audits: length, ...Object.fromEntries(figures) });
        }
      }
    },
  );
}
