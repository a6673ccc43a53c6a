/**
 * Checks whether the oscillator keeps the rate that the bound assumes. The bound itself reveals a broken assumption only when two intervals
 * do not overlap, which takes an error of a whole round trip. But it can be wrong from half a round trip on.
 *
 * So samples of one address are also compared with each other. Their path asymmetry is unknown but constant, and cancels out. Only queueing
 * displaces them, by half of a round trip's excess over the shortest one. These intervals are twice as sharp, and reveal an error of half a
 * round trip.
 *
 * They are extended at the same rate as the bound, so they show exactly the bound's errors. This is not a proof, because a path may change
 * its asymmetry and keep its round trip: one such sample is suspicious, and two in a row disrupt the clock.
 */

import { min } from '#base/time/arithmetic.js';
import { boundAt, withRate, type Bound } from './bound.js';
import type { Sample } from './sample.js';

/** With fewer samples the shortest round trip is not known well enough. */
const WARM_UP_SAMPLES = 24;
/** The shortest round trip is taken over this many samples, because a path may become longer for good. */
const DELAY_WINDOW = 64;
/** On a busy host even the shortest loopback round trip is mostly scheduling delay. The innovation floor divided by this allows for it. */
const FLOOR_DIVISOR = 20n;

/** The intersection of the samples of one address: a bound of TAI − mono plus an unknown constant. */
class RelativeBound {
  #delays: readonly bigint[] = [];
  #least = 0n;
  #known: Bound | null = null;

  /** @returns false if the sample contradicts the earlier ones; it is then not used */
  take(sample: Sample, { ratePpb, rhoPpb }: Bound, floorNs: bigint): boolean {
    const before = this.#known;
    const at = sample.mid;
    // If two exchanges overlap, only the first is used.
    if (before !== null && at <= before.mono) return true;
    const delays = [...this.#delays, sample.delay].slice(-DELAY_WINDOW);
    const least = delays.reduce(min);
    const slack = (sample.delay - least) / 2n + least / 4n + sample.error + floorNs / FLOOR_DIVISOR;
    const fresh = { lo: sample.theta - slack, hi: sample.theta + slack };
    const known = before === null ? fresh : this.#widened(boundAt(before, at), least);
    const lo = known.lo > fresh.lo ? known.lo : fresh.lo;
    const hi = known.hi < fresh.hi ? known.hi : fresh.hi;
    const fits = lo <= hi;
    if (!fits && delays.length >= WARM_UP_SAMPLES) return false;
    this.#delays = delays;
    this.#least = least;
    this.#known = { mono: at, ...(fits ? { lo, hi } : fresh), ratePpb, rhoPpb };
    return true;
  }

  /** Uses the rate that the bound assumes from its own instant on. */
  assume(bound: Bound): void {
    const known = this.#known;
    if (known === null || (known.ratePpb === bound.ratePpb && known.rhoPpb === bound.rhoPpb)) return;
    const at = bound.mono > known.mono ? bound.mono : known.mono;
    this.#known = withRate(known, at, bound.ratePpb, bound.rhoPpb);
  }

  /** Widens an earlier interval when the shortest round trip has changed: up to half of the change may be asymmetry. */
  #widened(known: { lo: bigint; hi: bigint }, least: bigint): { lo: bigint; hi: bigint } {
    const change = least - this.#least;
    const half = (change < 0n ? 1n - change : change + 1n) / 2n;
    return { lo: known.lo - half, hi: known.hi + half };
  }
}

export class RateMonitor {
  readonly #addresses = new Map<string, RelativeBound>();

  /**
   * Adds a sample. Returns false, and ignores the sample, if it shows that the rate was not the one that `bound` assumes.
   *
   * @param floorNs innovation that is never suspicious
   */
  checkSample(sample: Sample, address: string, bound: Bound, floorNs: bigint): boolean {
    let known = this.#addresses.get(address);
    if (known === undefined) {
      known = new RelativeBound();
      this.#addresses.set(address, known);
    }
    return known.take(sample, bound, floorNs);
  }

  /** Adopts the bound's new rate assumption from the bound's instant on. */
  assume(bound: Bound): void {
    for (const known of this.#addresses.values()) known.assume(bound);
  }
}
