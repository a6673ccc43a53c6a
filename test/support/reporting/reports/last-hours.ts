/** Builds a test log of the last hours of November, for monthly reports. With the default policy, an audit every minute gives a lease of three minutes. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { MonthLog } from './month-log.js';

/** The label of so many minutes after 20:00 UTC on 30 November. The month ends at minute 240. */
export const minute = (number: number): string =>
  new Date(Date.UTC(2026, 10, 30, 20) + number * 60_000).toISOString().replace('.000', '');

export class LastHours extends MonthLog {
  readonly device: string;

  constructor(version = SUPPORTED_VERSION) {
    super('2026-10-30', version);
    this.device = this.register('tsa', minute(0));
  }

  /** One audit in each minute from `first` to `last`. */
  audits(first: number, last: number, offsetMs = 0n): void {
    for (let number = first; number <= last; number++)
      this.audit(this.device, 'tsa', minute(number), offsetMs);
  }

  /** The cluster runs without the device, and records only a comparison every four minutes. */
  idle(first: number, last: number): void {
    for (let number = first; number <= last; number += 4) this.compared('n2', minute(number), 0n);
  }

  november() {
    this.synchronised('n1', minute(241));
    return this.report('2026-11');
  }
}

/** The whole cluster is off for 32 minutes, and later the device for 20. */
export function withOutage(version = SUPPORTED_VERSION): LastHours {
  const log = new LastHours(version);
  log.audits(1, 60);
  log.synchronised('n1', minute(92));
  log.audits(93, 150);
  log.idle(151, 169);
  log.audits(170, 239);
  return log;
}
