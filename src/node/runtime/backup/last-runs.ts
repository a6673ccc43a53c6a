/**
 * Stores and reads the outcomes of the last backups. `taad backup` and `taad offsite` have no connection to the node, so they leave the
 * outcome in the folder `last-backups` of its data directory, where the node reads it (../monitors/backups.ts):
 *
 *    local, offsite          the outcome of the last runs, in JSON
 *    KIND.running-ID         rewritten by a run while it lives; the end of any run of that kind removes it
 *    offsite.unchecked       the first day whose part of the repository has not passed its check (./offsite.ts)
 *    offsite.access          hashes of the access with which the repository was last opened (./offsite-access.ts)
 *    keys-copied             which keys a backup has last copied (./safe-note.ts)
 *    mounts                  the mount point of each directory that has received a backup (./volumes.ts)
 *    UNIT.failed             left by systemd, which also sees a run that was killed or could not start; its next good run removes it
 */

import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupKind } from '#state-machine/members/node-report.js';
import { bytesOf } from '#base/bytes.js';
import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { readFileIfPresent } from '../../store/backup/files.js';
import { layoutOf } from '../../store/directory-files.js';
import { requireOwnership } from '../../store/directory-lock.js';
import { builtinLeapTable, taiMinusUtcAt } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { operatorMessage } from '#platform/program/failure.js';

export const backupUnits = { local: 'taad-backup', offsite: 'taad-offsite' } as const;

const HEARTBEAT_MS = 10_000;
/** A backup has the lowest priority, so on a busy machine it may miss many heartbeats. */
const KILLED_AFTER_MS = 300_000;

export interface LastRuns {
  /** The time of the last record in the last good backup; null if there was none. */
  readonly until: PosixSeconds | null;
  /** Why the last run failed; null if it succeeded. */
  readonly failure: string | null;
  /** With what the last good backup shares its volume or repository, and the remedy; absent if it is on its own. */
  readonly sharing?: string | undefined;
}

export interface GoodRun extends Pick<LastRuns, 'sharing'> {
  /** The cluster time of the backup's last record; 0 if the cluster had no time yet. */
  readonly until: TaiNs;
}

export const posixOf = (tai: TaiNs): PosixSeconds => posixSeconds(tai, taiMinusUtcAt(tai, builtinLeapTable));

export const lastBackupsFile = (dataDirectory: string, name: string): string =>
  join(dataDirectory, 'last-backups', name);

/** A file that cannot be read counts as a failure, because it may have held one. */
async function readOutcome(file: string): Promise<LastRuns> {
  try {
    const bytes = await readFileIfPresent(file);
    if (bytes === null) return { until: null, failure: null };
    const { until, failure, sharing } = JSON.parse(Buffer.from(bytes).toString()) as LastRuns;
    const isTime = until === null || (Number.isSafeInteger(until) && until >= 0);
    if (isTime && (failure === null || typeof failure === 'string'))
      return { until, failure, ...(typeof sharing === 'string' && { sharing }) };
  } catch {
    // Reported below, like contents of the wrong shape.
  }
  return { until: null, failure: `its outcome in ${file} cannot be read` };
}

export async function readLastRuns(dataDirectory: string, kind: BackupKind): Promise<LastRuns> {
  const outcome = await readOutcome(lastBackupsFile(dataDirectory, kind));
  const { until, failure } = outcome;
  const hasUnitFailed = existsSync(lastBackupsFile(dataDirectory, `${backupUnits[kind]}.failed`));
  if (failure !== null) return { until, failure };
  if (hasUnitFailed) return { until, failure: 'its unit was killed, or could not start' };
  for (const file of await heartbeatFiles(dataDirectory, kind)) {
    const found = await stat(file).catch(() => null);
    if (found !== null && Math.abs(Date.now() - found.mtimeMs) > KILLED_AFTER_MS)
      return { until, failure: 'it was killed, or it hangs' };
  }
  return outcome;
}

async function heartbeatFiles(dataDirectory: string, kind: BackupKind): Promise<readonly string[]> {
  const names = await readdir(lastBackupsFile(dataDirectory, '')).catch(() => []);
  return names
    .filter((name) => name.startsWith(`${kind}.running-`))
    .map((name) => lastBackupsFile(dataDirectory, name));
}

/** Each run has a file of its own, so that its start does not hide that the previous one was killed. */
async function withHeartbeat<T>(dataDirectory: string, kind: BackupKind, run: () => Promise<T>): Promise<T> {
  const file = lastBackupsFile(dataDirectory, `${kind}.running-${randomUUID()}`);
  // The run itself reports a data directory that cannot be used.
  const beat = (): Promise<void> =>
    prepareFolder(dataDirectory)
      .then(() => writeFile(file, `${process.pid}\n`, { mode: 0o600 }))
      .catch(() => undefined);
  let lastBeat = beat();
  await lastBeat;
  const timer = setInterval(() => void (lastBeat = lastBeat.then(beat)), HEARTBEAT_MS).unref();
  try {
    return await run();
  } finally {
    clearInterval(timer);
    await lastBeat;
  }
}

async function prepareFolder(dataDirectory: string): Promise<void> {
  // Another account would leave a file that the node cannot read.
  await requireOwnership(layoutOf(dataDirectory));
  await makeDirectory(lastBackupsFile(dataDirectory, ''));
}

export async function writeLastBackupsFile(
  dataDirectory: string,
  name: string,
  bytes: Uint8Array,
): Promise<void> {
  await prepareFolder(dataDirectory);
  await writeFileAtomically(lastBackupsFile(dataDirectory, name), bytes);
}

/** Runs a backup, and leaves its outcome for the node. */
export async function withOutcome(
  dataDirectory: string,
  kind: BackupKind,
  run: () => Promise<GoodRun>,
): Promise<void> {
  const file = lastBackupsFile(dataDirectory, kind);
  const write = async (outcome: LastRuns): Promise<void> => {
    await writeLastBackupsFile(dataDirectory, kind, bytesOf(`${JSON.stringify(outcome)}\n`));
    for (const heartbeat of await heartbeatFiles(dataDirectory, kind)) await rm(heartbeat, { force: true });
  };
  try {
    const { until, sharing } = await withHeartbeat(dataDirectory, kind, run);
    // A new cluster has no time until a clock is synchronised. Its first backup is not of 1970, so the host's clock dates it.
    const end = posixOf(until) > 0 ? posixOf(until) : Math.floor(Date.now() / 1000);
    await write({ until: end, failure: null, sharing });
  } catch (error) {
    const { until } = await readOutcome(file);
    // The caller needs the first error. If this one cannot be noted, the backup's age still raises the alarm.
    await write({ until, failure: operatorMessage(error) }).catch(() => undefined);
    throw error;
  }
}
