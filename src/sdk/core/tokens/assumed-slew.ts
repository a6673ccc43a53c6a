/**
 * Bounds how fast the host may have slewed its monotonic clock since a token's time was checked. That bound decides whether a later
 * comparison with the nodes' time confirms the token (./confirmation.ts).
 *
 * On Linux, whatever corrects the host's clock also slews the monotonic clock. A host that was paused for 390 ms is right again within
 * seconds, and the time of the nodes, extrapolated backwards with the monotonic clock, then agrees with a token that was 390 ms wrong. So a
 * confirmation assumes the fastest slew, unless chrony.conf limits the slew (../../chrony-slew.ts).
 *
 * The fastest slew is assumed only for confirming a token. If it were also used to declare tokens wrong, correct tokens would go unrecorded
 * after an outage of five seconds.
 */

import { max } from '#base/time/arithmetic.js';
import { NS_PER_MS, NS_PER_S, clamp, type DurNs, type MonoNs } from '#base/time/types.js';
import type { DatedInterval } from '../time-bound.js';
import { errorOfCheck, type TimeCheck } from './token-entry.js';

/**
 * 100,000 ppm is the most by which Linux lets a program change the length of its tick, and VMware Tools goes so far. systemd-timesyncd has
 * the kernel make up an eighth of an offset below 0.4 s each second, which is at most 50,000 ppm.
 */
const FASTEST_SLEW_PPB = 100_000_000n;

const LONGEST_COMPARISON_INTERVAL = NS_PER_S;
const SHORTEST_COMPARISON_INTERVAL = 200n * NS_PER_MS;

export class AssumedSlew {
  readonly #ratePpb: bigint;
  readonly #canBeSlewed: boolean;
  /** From when on chrony's file has limited the slew; null while no file does. */
  #limitedSince: bigint | null = null;
  #isJudged = false;

  /**
   * @param ratePpb bound of the monotonic clock's rate error while the slew is limited
   * @param canBeSlewed whether this system slews the monotonic clock together with the host's clock
   */
  constructor(ratePpb: bigint, canBeSlewed: boolean) {
    this.#ratePpb = ratePpb;
    this.#canBeSlewed = canBeSlewed;
  }

  /** A limit that appears later says nothing about earlier tokens. The first verdict also counts for the tokens of the last run. */
  judged(isLimited: boolean, now: MonoNs): void {
    if (isLimited) this.#limitedSince ??= this.#isJudged ? now : 0n;
    else this.#limitedSince = null;
    this.#isJudged = true;
  }

  /** Whether the monotonic clock may have run faster or slower than its rate error allows, at this instant or since. */
  isUnlimitedSince(instant: bigint): boolean {
    return this.#canBeSlewed && (this.#limitedSince === null || instant < this.#limitedSince);
  }

  /** Whether the time of the check was wholly within half the limit. */
  confirms(check: TimeCheck, time: DatedInterval): boolean {
    const ratePpb = this.isUnlimitedSince(check.at) ? max(this.#ratePpb, FASTEST_SLEW_PPB) : this.#ratePpb;
    const { low, high } = errorOfCheck(check, time, ratePpb);
    return -2n * low < check.limit && 2n * high < check.limit;
  }

  /** In twice the limit, the fastest slew uses up 40 % of the error that a confirmation allows. The rest is left to the round trips. */
  comparisonInterval(limit: DurNs, now: MonoNs): bigint {
    if (!this.isUnlimitedSince(now)) return LONGEST_COMPARISON_INTERVAL;
    return clamp(2n * limit, SHORTEST_COMPARISON_INTERVAL, LONGEST_COMPARISON_INTERVAL);
  }
}
