/**
 * Finds the times that a wrong clock may have written into tokens, for an agent without the gate. The agent compares the TSA's clock with the
 * nodes' time, and takes a while to stop the TSA when they disagree. Tokens that are issued meanwhile claim wrong times, which passed audits
 * would seem to cover, so the agent reports those times to the TAA:
 *
 *   true time        ─ pass ───── agrees ─ disagrees ─────── end of the lease ─
 *   may be wrong                    [──────────────────────────────]
 *   written (behind)   [──────────────────────────────]
 *
 * Invariant: every reading that a disagreeing clock shows from the previous comparison to the end of the last lease is reported. The period
 * is counted from the clock's own reading, so a node that lies about the time cannot shift the period onto other tokens.
 *
 * A TSA that obeys the status file of a dead agent judges the end of the lease by the TSA's own clock. If that clock is behind, the TSA
 * issues for that much longer. So the period also includes the clock's later readings, up to the end of the lease that the file stated.
 */

import { abs, max, min } from '#base/time/arithmetic.js';
import { NS_PER_S } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { earliestBoot, type Uptime } from '#evidence/host-report.js';
import { ReportedTimes } from './faults.js';
import { CLOSING_TIME, isNearLeapSecond, type Snapshot } from './status.js';

/** The time in which the TSA may issue without a comparison of its clock. */
export interface UncheckedPeriod {
  readonly from: bigint;
  readonly until: bigint;
}

export class ClockWatch {
  readonly #reported = new ReportedTimes();
  readonly #uptime: Uptime | undefined;
  /** On the monotonic clock; null until the first comparison. */
  #unchecked: UncheckedPeriod | null = null;
  #state: UncheckedPeriod | null;
  /** The SDK states none while it changes its node. */
  #limit: bigint | null = null;

  /** @param stored the `state` of a run that ended without closing its outputs */
  constructor(stored: UncheckedPeriod | null, uptime?: Uptime) {
    this.#uptime = uptime;
    this.#state = stored;
  }

  /** What must outlast a crash, in TAI ns. It changes once for each lease. */
  get state(): UncheckedPeriod | null {
    return this.#state;
  }

  /**
   * @param reading of the audited clock, taken within `clocks` of the snapshot. TAI ns
   * @returns what to report to the TAA
   */
  compare({ clocks, sdk }: Snapshot, reading: bigint | null): TokenFault | null {
    const { time, interlock } = sdk;
    const limit = (this.#limit = sdk.limit ?? this.#limit);
    if (time.state === 'unsynchronised' || limit === null || reading === null) return null;
    const taiMinusMono = time.best - clocks.before;
    const previous = this.#unchecked ?? shifted(this.#leftByLastRun(time.best), -taiMinusMono);
    const until = interlock.open ? interlock.permission.until + CLOSING_TIME : previous.until;
    this.#unchecked = { from: clocks.before, until };
    if (until <= clocks.before) this.#state = null;
    else if (until !== previous.until) this.#state = shifted(this.#unchecked, taiMinusMono);

    const readingTime = clocks.after - clocks.before;
    const low = reading - time.latest - readingTime;
    const high = reading - time.earliest + readingTime;
    const offset = low > 0n ? low : high < 0n ? high : 0n;
    if (abs(offset) < limit + (isNearLeapSecond(time) ? NS_PER_S : 0n)) {
      this.#reported.clockAgrees();
      return null;
    }
    if (previous.from >= until) return null;
    const written = shifted({ from: previous.from - readingTime, until }, reading - clocks.before);
    const byFile = min(reading, until + taiMinusMono);
    return this.#reported.cover({
      at: time.earliest,
      from: written.from,
      until: max(written.until, byFile),
      offset,
    });
  }

  /** The error of a clock after a boot says nothing about the times that it wrote before. */
  #leftByLastRun(now: bigint): UncheckedPeriod {
    const { from, until } = this.#state ?? { from: now, until: now };
    return { from: max(from, earliestBoot(now, this.#uptime?.())), until };
  }
}

const shifted = ({ from, until }: UncheckedPeriod, by: bigint): UncheckedPeriod => ({
  from: from + by,
  until: until + by,
});
