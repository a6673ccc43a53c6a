/**
 * Raises an alarm while the disk has no room for the second copy that the rebuild of a damaged ledger needs. The alarm therefore comes long
 * before the disk is full.
 */

import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { StoreError } from '../../store/errors.js';
import { HOUR_MS } from '#base/time/types.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';

export class RebuildSpaceMonitor {
  readonly #requireSpace: () => Promise<unknown>;
  readonly #alarm: CheckAlarm;
  /** Seldom, because a check lists every file of the ledger. */
  readonly #timer = setInterval(() => void this.check(), HOUR_MS);

  /** @param requireSpace rejects with a StoreError if a second ledger does not fit */
  constructor(requireSpace: () => Promise<unknown>, logger: Logger) {
    this.#requireSpace = requireSpace;
    this.#alarm = new CheckAlarm('STORAGE_TOO_SMALL', logger);
    void this.check();
  }

  get warnings(): readonly NodeWarning[] {
    return this.#alarm.warnings;
  }

  async check(): Promise<void> {
    try {
      await this.#requireSpace();
      this.#alarm.update(null);
    } catch (error) {
      // A check that could not be made leaves the last finding in place.
      if (error instanceof StoreError)
        this.#alarm.update(
          `${error.what}; see df -h. Once you have enlarged the volume, run sudo systemctl reload taad`,
        );
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
