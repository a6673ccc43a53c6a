/**
 * Backups of a log of real audits, which is that of `npm run bench -- verify`. The part `loss` is in ./bulk-paths.ts, and takes turns with the
 * build of `--beside`. The part `days` makes a backup, an archive and a restore drill, and repeats them a day and 1 % more audits later.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { SEGMENT_LEAVES } from '#reporting/history/segment.js';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { withDirectorySource } from '#operations/auditor/archive/sources.js';
import { readStateFile } from '#operations/auditor/state/file.js';
import { nodeVerifier } from '#base/crypto.js';
import { restoreAndVerify } from '#operations/procedures/drills/restore.js';
import { backUp } from '#node/runtime/backup/index.js';
import { openVerifiedBackup, restoreInto } from '#node/runtime/backup/restore.js';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { RecheckOptions } from '#node/store/backup/recheck.js';
import { chooseEngine } from '#node/store/index.js';
import { DAY_S } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { bytesReadBy, usageOf } from '../../test/support/node/store/bytes-read.js';
import { buildsOf, type Build } from '../support/builds.js';
import { whenInterrupted } from '../support/interrupt.js';
import { optionError, optionsOf, positive } from '../support/options.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { keptLogs } from '../verify.js';
import { measureBulkPaths, type BulkPlaces } from './bulk-paths.js';

const USAGE =
  '--parts loss,days, --audits 200000, --drill yes|no, --beside CHECKOUT, --rounds 3, --dir /var/tmp';
const REPLAYED = 100;
const ignore = (): void => undefined;
const output = { say: ignore, warn: ignore, progress: ignore };

export async function backups(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { parts: 'loss,days', audits: '200000', drill: 'yes', beside: '', rounds: '3', dir: '/var/tmp' },
    USAGE,
  );
  const parts = values.parts.split(',');
  // The history index stores only full segments, so a shorter log may leave nothing to measure.
  const leastAudits = parts.includes('loss') ? SEGMENT_LEAVES : 100 * REPLAYED;
  const audits = Math.floor(positive('audits', values.audits, leastAudits, USAGE));
  const unknown = parts.find((name) => name !== 'loss' && name !== 'days');
  if (unknown !== undefined) throw optionError(`there is no part "${unknown}"`, USAGE);
  const builds: readonly Build[] = buildsOf(values.beside);
  const rounds = Math.floor(positive('rounds', values.rounds, 1, USAGE));
  const more = audits + Math.ceil(audits / 100);
  const logs = keptLogs(values.dir, [Math.floor(audits / 10), audits, more], REPLAYED);
  const scratch = mkdtempSync(join(values.dir, 'taa-backups-'));
  const remove = (): void => rmSync(scratch, { recursive: true, force: true });
  const orderly = whenInterrupted(remove);
  try {
    if (parts.includes('loss')) {
      const places = builds.map(({ name }) => placesIn(join(scratch, name), join(logs, String(audits))));
      await measureBulkPaths((build) => places[builds.indexOf(build)] as BulkPlaces, builds, rounds);
    }
    if (!parts.includes('days')) return;
    const configFile = writeConfiguration(scratch);
    for (const [day, count] of [audits, more].entries())
      await measureDay({ logs, scratch, configFile, day, audits: count, hasDrill: values.drill !== 'no' });
  } finally {
    orderly();
    remove();
  }
}

function placesIn(folder: string, source: string): BulkPlaces {
  mkdirSync(folder);
  const configFile = writeConfiguration(folder);
  return { source, configFile, dataDirectory: join(folder, 'data'), to: join(folder, 'backup') };
}

/** A backup takes only the data directory from it. */
function writeConfiguration(scratch: string): string {
  const ports = { peers: 1, clients: 2, administration: 3, metrics: 4 };
  const { configurations } = clusterFiles({
    directory: scratch,
    clusterId: 'backups.example',
    nodes: [{ name: 'n1', site: 'n1', ports }],
    referencePort: () => 5,
    policy: LAB_POLICY,
  });
  const file = configurations.get('n1') ?? '';
  writeFileSync(
    file,
    stringify({ ...(parse(readFileSync(file, 'utf8')) as object), dataDirectory: join(scratch, 'data') }),
  );
  return file;
}

interface Day {
  readonly logs: string;
  readonly scratch: string;
  readonly configFile: string;
  readonly day: number;
  readonly audits: number;
  readonly hasDrill: boolean;
}

async function measureDay({ logs, scratch, configFile, day, audits, hasDrill }: Day): Promise<void> {
  const data = join(scratch, 'data');
  const to = join(scratch, 'backup');
  const archive = join(scratch, 'archive');
  const { engine } = await chooseEngine({});
  const measure = async (of: string, directory: string, task: () => Promise<unknown>): Promise<void> => {
    const start = performance.now();
    const cpuBefore = process.cpuUsage();
    const readMB = rounded((await bytesReadBy(task)) / 1e6);
    const { user, system } = process.cpuUsage(cpuBefore);
    const times = {
      seconds: rounded((performance.now() - start) / 1000),
      ownCpuSeconds: rounded((user + system) / 1e6),
    };
    const { files, bytes } = usageOf(directory);
    print({
      bench: 'backups',
      of,
      day,
      engine,
      audits,
      ...times,
      readMB,
      storedMB: rounded(bytes / 1e6),
      files,
    });
  };
  const genesisBytes = readFileSync(join(logs, 'genesis'));
  const trusted = verifyGenesis(genesisBytes, nodeVerifier);
  const { backup, state } = await openVerifiedBackup(
    join(logs, String(audits)),
    genesisBytes,
    trusted.genesis,
  );
  rmSync(data, { recursive: true, force: true });
  const place = {
    path: data,
    clusterId: trusted.genesis.clusterId,
    nodeId: 'n1',
    engine,
    awaitsRecovery: true,
  };
  await measure('restore', data, () => restoreInto(place, backup, state, ignore));
  for (const full of day === 0 ? [false] : [false, true]) {
    const options: RecheckOptions = { full, nowMs: day * DAY_S * 1000 };
    await measure(full ? 'backup --full' : 'backup', to, () =>
      backUp(
        {
          configFile,
          to,
          keysPassphraseFile: null,
          recordTimeoutMs: 0,
          askCurrentSize: () => Promise.resolve(1),
          ...options,
        },
        output,
      ),
    );
    await measure(full ? 'export --full' : 'export', archive, () =>
      withDirectorySource(to, (source) => exportArchive(archive, source, options)),
    );
  }
  if (!hasDrill) return;
  const verified = readStateFile(join(scratch, 'state'), trusted.hash);
  await measure('drill --state', to, () =>
    restoreAndVerify({ note: console.error }, backup, state, trusted, verified),
  );
}
