/** Watches the local and the off-site backup of this node. Both are made by other processes, whose failure nobody would notice otherwise. */

import { stat } from 'node:fs/promises';
import { backupKinds, type BackupKind } from '#state-machine/members/node-report.js';
import type { PosixSeconds } from '#base/calendar.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { layoutOf } from '../../store/directory-files.js';
import { DAY_S } from '#base/time/types.js';
import { backupUnits, readLastRuns, type LastRuns } from '../backup/last-runs.js';
import { accessFileWrittenMs } from '../backup/safe-note.js';
import { flag, perItem, type PulledMetrics } from '#platform/program/pulled-metric.js';
import { codedWarning, type NodeWarning } from '#platform/wire/facts/findings.js';

const CHECK_MS = 5_000;
/** Daily runs are at most 27 hours apart. The alert TaaBackupOverdue has the same limit. */
const OVERDUE_AFTER_S = 2 * DAY_S;

export interface BackupState extends LastRuns {
  readonly kind: BackupKind;
  /** The time since `until`. */
  readonly ageSeconds: number | null;
}

const names = { local: 'backup', offsite: 'off-site backup' } as const;

/** What is wrong with a backup, by alarm code. One that was never made is not overdue, because each is optional. */
const problems = {
  BACKUP_FAILED: ({ kind, failure }: BackupState): string | null =>
    failure === null
      ? null
      : `the last ${names[kind]} failed: ${failure}. See journalctl -u ${backupUnits[kind]}. Once the cause is removed, run sudo systemctl start ${backupUnits[kind]}`,
  BACKUP_OVERDUE: ({ kind, ageSeconds }: BackupState): string | null =>
    ageSeconds === null || ageSeconds <= OVERDUE_AFTER_S
      ? null
      : `the last ${names[kind]} is ${Math.floor(ageSeconds / DAY_S)} days old. Check that taad-backup.timer is enabled, and see journalctl -u ${backupUnits[kind]}`,
};

export interface BackupMonitorOptions {
  readonly configFile: string;
  readonly dataDirectory: string;
  /** The end of this node's last backup on record, which an earlier release may have made. */
  readonly recordedUntil: () => PosixSeconds | null;
  readonly logger: Logger;
  readonly nowMs?: () => number;
}

export class BackupMonitor {
  readonly #options: BackupMonitorOptions;
  readonly #timer: NodeJS.Timeout;
  #states: readonly BackupState[] = [];
  /** The messages of the alarms that are raised, by code. */
  readonly #alarms = new Map<string, readonly string[]>();
  readonly #neverRan: CheckAlarm;

  constructor(options: BackupMonitorOptions) {
    this.#options = options;
    this.#neverRan = new CheckAlarm('OFFSITE_NEVER_RAN', options.logger, 'warning');
    this.#timer = setInterval(() => void this.check(), CHECK_MS);
    void this.check();
  }

  /** One for each kind; empty before the first check. */
  get states(): readonly BackupState[] {
    return this.#states;
  }

  get warnings(): readonly NodeWarning[] {
    return [...this.#alarms].flatMap(([code, messages]) =>
      messages.map((message) => codedWarning(code, message)),
    );
  }

  get notes(): readonly string[] {
    return this.#states.flatMap(({ sharing }) =>
      sharing === undefined ? [] : `BACKUP_NOT_SEPARATE: ${sharing}`,
    );
  }

  async check(): Promise<void> {
    this.#states = await Promise.all(backupKinds.map((kind) => this.#read(kind)));
    const { logger } = this.#options;
    for (const [code, problemOf] of Object.entries(problems)) {
      const before = this.#alarms.get(code) ?? [];
      const messages = this.#states.flatMap((state) => problemOf(state) ?? []);
      this.#alarms.set(code, messages);
      for (const message of messages)
        if (!before.includes(message)) logger.notify({ severity: 'alarm', code, message });
      if (before.length > 0 && messages.length === 0)
        logger.notify({ severity: 'info', code, message: 'a backup has succeeded again' });
    }
    this.#neverRan.update(
      (await this.#awaitsFirstOffsiteRun())
        ? '/etc/taad-offsite.env is more than two days old, but no off-site backup has run. See systemctl status taad-backup.timer. Once the timer is enabled, run sudo systemctl start taad-offsite'
        : null,
    );
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** A site may be prepared long before its node first starts, so the wait begins with the later of the two. */
  async #awaitsFirstOffsiteRun(): Promise<boolean> {
    const { configFile, dataDirectory, nowMs = Date.now } = this.#options;
    const hasRun = this.#states.some(
      ({ kind, until, failure }) => kind === 'offsite' && (until ?? failure) !== null,
    );
    const setUpMs = hasRun ? null : accessFileWrittenMs(configFile);
    if (setUpMs === null) return false;
    const created = await stat(layoutOf(dataDirectory).identity).catch(() => null);
    return nowMs() - Math.max(setUpMs, created?.mtimeMs ?? 0) > OVERDUE_AFTER_S * 1000;
  }

  async #read(kind: BackupKind): Promise<BackupState> {
    const { dataDirectory, recordedUntil, nowMs = Date.now } = this.#options;
    const last = await readLastRuns(dataDirectory, kind);
    const until = last.until ?? (kind === 'local' ? recordedUntil() : null);
    const ageSeconds = until === null ? null : Math.max(0, Math.floor(nowMs() / 1000) - until);
    return { ...last, kind, until, ageSeconds };
  }
}

interface WithBackups {
  readonly backups: readonly BackupState[];
}

export const backupMetrics: PulledMetrics<WithBackups> = perItem(['kind'], ({ backups }: WithBackups) =>
  backups.map((state) => [{ kind: state.kind }, state] as const),
)({
  taa_storage_backup_age_seconds: [
    'Age of the newest record in the last good backup of this node (local or offsite); absent if none was made.',
    ({ ageSeconds }) => ageSeconds,
  ],
  taa_storage_backup_failed: [
    '1 if the last run of this backup (local or offsite) failed.',
    ({ failure }) => flag(failure !== null),
  ],
});
