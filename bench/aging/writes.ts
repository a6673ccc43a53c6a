/** What real nodes write at the usual pace, and what their rare snapshots cost at a start after `kill -9`. */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_REPLAY } from '#node/core/replica.js';
import { cpuSeconds } from '../support/machine.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { AuditedCluster, type ClusterOptions } from './audited-cluster.js';
import { usageOf } from '../../test/support/node/store/aged-ledger.js';

export function measureWrites(options: ClusterOptions, minutes: number): Promise<void> {
  return AuditedCluster.run(options, 60, async (cluster) => {
    const { lab } = cluster;
    const countersOf = (node: string) => {
      const io = readFileSync(`/proc/${lab.process(node).pid}/io`, 'utf8');
      const field = (name: string): number => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(io)?.[1]);
      return {
        node,
        written: field('wchar'),
        dirtied: field('write_bytes'),
        ...usageOf(lab.dataDirectory(node)),
      };
    };
    await cluster.connect(60_000);
    const counters = lab.names.map(countersOf);
    cluster.certificates = 0;
    await sleep(minutes * 60_000);
    const mbPerSecond = (bytes: number): number => rounded(bytes / 1e6 / (minutes * 60));
    for (const before of counters) {
      const after = countersOf(before.node);
      print({
        bench: 'aging',
        part: 'writes',
        engine: cluster.engineOf(before.node),
        minutes,
        certificates: cluster.certificates,
        // An upper bound for the data directory: the process also writes to its sockets.
        writeCallsMBPerSecond: mbPerSecond(after.written - before.written),
        // The kernel counts whole pages, again at each sync.
        kernelMBPerSecond: mbPerSecond(after.dirtied - before.dirtied),
        filesGained: after.files - before.files,
      });
    }
  });
}

/** The nodes are killed at full load just before a snapshot is due. Each start is compared with one that replays nothing. */
export function measureRestart(options: ClusterOptions): Promise<void> {
  return AuditedCluster.run({ ...options, tsas: 16 }, 60, async (cluster) => {
    const { lab } = cluster;
    await cluster.connect(100);
    while (Number((await lab.status()).value.logSize) < 0.95 * MAX_REPLAY) await sleep(100);
    await Promise.all(lab.names.map((node) => lab.process(node).kill()));
    await cluster.disconnect();
    const start = async (node: string) => {
      const startedMs = performance.now();
      const taad = lab.launch(node);
      const status = () => lab.statusOf(node).catch(() => null);
      while (taad.running && (await status()) === null) await sleep(50);
      const result = {
        seconds: rounded((performance.now() - startedMs) / 1000),
        cpuSeconds: rounded(cpuSeconds([taad.pid])),
        records: Number((await status())?.logSize),
      };
      await taad.kill();
      return result;
    };
    for (const node of lab.names) {
      const withReplay = await start(node);
      const withoutReplay = await start(node);
      print({ bench: 'aging', part: 'restart', engine: cluster.engineOf(node), withReplay, withoutReplay });
    }
  });
}
