/**
 * Watches the jobs that export and time-stamp the daily archive, at a site that runs them. Their systemd units cannot reach the node, so
 * systemd leaves empty files beside the outcomes of the backups (./last-runs.ts):
 *
 *    UNIT.done      touched after each good run (deploy/taad-archive-done@.service), which also removes UNIT.failed
 *    UNIT.failed    touched after a run that failed, was killed, or found its volume missing
 */

import { stat } from 'node:fs/promises';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { DAY_MS } from '#base/time/types.js';
import { lastBackupsFile } from './last-runs.js';

const CHECK_MS = 5_000;
/** One daily run may be missed. */
const OVERDUE_AFTER_MS = 2 * DAY_MS;

const EXPORT = 'taad-archive';
const STAMP = 'taad-archive-stamp';

export class ArchiveMonitor {
  readonly #dataDirectory: string;
  readonly #alarm: CheckAlarm;
  readonly #nowMs: () => number;
  readonly #timer = setInterval(() => void this.check(), CHECK_MS);

  constructor(dataDirectory: string, logger: Logger, nowMs = Date.now) {
    this.#dataDirectory = dataDirectory;
    this.#alarm = new CheckAlarm('ARCHIVE_NOT_CURRENT', logger, 'warning');
    this.#nowMs = nowMs;
  }

  /** Never rejects. */
  async check(): Promise<void> {
    const problems = new Map<string, string>();
    const report = (unit: string, problem: string): void => {
      const marks = lastBackupsFile(this.#dataDirectory, `${unit}.*`);
      problems.set(unit, `${problem}. If you have ended ${unit} on purpose, delete ${marks}`);
    };
    // The time-stamps follow each good export, so they have no timer that could be off.
    const done = await this.#touchedAt(`${EXPORT}.done`);
    const now = this.#nowMs();
    if (done !== null && now - done > OVERDUE_AFTER_MS) {
      const days = Math.floor((now - done) / DAY_MS);
      report(EXPORT, `the archive was last extended ${days} days ago. Check that ${EXPORT}.timer is enabled`);
    }
    for (const [unit, work] of [
      [EXPORT, 'export into'],
      [STAMP, 'time-stamping of'],
    ] as const)
      if ((await this.#touchedAt(`${unit}.failed`)) !== null)
        report(
          unit,
          `the last ${work} the archive failed. See journalctl -u ${unit}. Once the cause is removed, run sudo systemctl start ${unit}`,
        );
    this.#alarm.updateAll(problems);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #touchedAt(name: string): Promise<number | null> {
    return stat(lastBackupsFile(this.#dataDirectory, name)).then(
      ({ mtimeMs }) => mtimeMs,
      () => null,
    );
  }
}
