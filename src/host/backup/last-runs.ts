/**
 * How the last backups ended. `taad backup` and `taad offsite` have no connection to the node, so they leave the outcome in the folder
 * `last-backups` of its data directory, where the node reads it (../monitors/backups.ts):
 *
 *    local, offsite          the outcome of the last runs, in JSON
 *    UNIT.failed             left by systemd, which also sees a run that was killed or could not start; its next good run removes it
 */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { BackupKind } from '../../authority/members/node-report.js';
import { bytesOf } from '../../base/bytes.js';
import { posixSeconds, type PosixSeconds } from '../../base/calendar.js';
import { makeDirectory, writeFileAtomically } from '../../files/atomic-file.js';
import { readFileIfPresent } from '../../store/backup/files.js';
import { layoutOf } from '../../store/directory-files.js';
import { requireOwnership } from '../../store/directory-lock.js';
import { builtinLeapTable, taiMinusUtcAt } from '../../time/leap-table.js';
import type { TaiNs } from '../../time/types.js';
import { operatorMessage } from '../../daemon/failure.js';

export const backupUnits = { local: 'taad-backup', offsite: 'taad-offsite' } as const;

export interface LastRuns {
  /** The time of the last record in the last good backup; null if there was none. */
  readonly until: PosixSeconds | null;
  /** Why the last run failed; null if it succeeded. */
  readonly failure: string | null;
}

export const posixOf = (tai: TaiNs): PosixSeconds => posixSeconds(tai, taiMinusUtcAt(tai, builtinLeapTable));

const fileOf = (dataDirectory: string, name: string): string => join(dataDirectory, 'last-backups', name);

/** A file that cannot be read counts as a failure, because it may have held one. */
async function readOutcome(file: string): Promise<LastRuns> {
  try {
    const bytes = await readFileIfPresent(file);
    if (bytes === null) return { until: null, failure: null };
    const { until, failure } = JSON.parse(Buffer.from(bytes).toString()) as LastRuns;
    const isTime = until === null || (Number.isSafeInteger(until) && until >= 0);
    if (isTime && (failure === null || typeof failure === 'string')) return { until, failure };
  } catch {
    // Reported below, like contents of the wrong shape.
  }
  return { until: null, failure: `its outcome in ${file} cannot be read` };
}

export async function readLastRuns(dataDirectory: string, kind: BackupKind): Promise<LastRuns> {
  const { until, failure } = await readOutcome(fileOf(dataDirectory, kind));
  const hasUnitFailed = existsSync(fileOf(dataDirectory, `${backupUnits[kind]}.failed`));
  return { until, failure: failure ?? (hasUnitFailed ? 'its unit was killed, or could not start' : null) };
}

/**
 * Runs a backup, and leaves its outcome for the node.
 * @param run resolves to the cluster time of the backup's last record
 */
export async function withOutcome(
  dataDirectory: string,
  kind: BackupKind,
  run: () => Promise<TaiNs>,
): Promise<void> {
  const file = fileOf(dataDirectory, kind);
  const write = async (outcome: LastRuns): Promise<void> => {
    // Another account would leave a file that the node cannot read.
    await requireOwnership(layoutOf(dataDirectory));
    await makeDirectory(dirname(file));
    await writeFileAtomically(file, bytesOf(`${JSON.stringify(outcome)}\n`));
  };
  try {
    await write({ until: Math.max(0, posixOf(await run())), failure: null });
  } catch (error) {
    const { until } = await readOutcome(file);
    // The caller needs the first error. If this one cannot be noted, the backup's age still raises the alarm.
    await write({ until, failure: operatorMessage(error) }).catch(() => undefined);
    throw error;
  }
}
