/**
 * Computes the range of oscillator rates that the samples prove, whatever happened on their paths. The guaranteed bound must not depend on
 * a fitted line: changing path asymmetry bends it, and a few points can line up by chance. But two samples are two intervals for TAI −
 * mono, and the average rate between them must lead from a point in the first to a point in the second.
 *
 * The narrowest interval of each period is kept. The older an interval is, the more tightly it limits the rate since.
 */

import type { MonoNs } from '#base/time/types.js';
import { boundFromSample, type Bound } from './bound.js';
import { tuning } from './profile.js';
import type { Sample } from './sample.js';

const PPB = 1_000_000_000n;
/** Number of periods that are kept. An average over more of them says little about the present rate. */
const PERIODS = 4;

interface Period {
  readonly begun: MonoNs;
  readonly narrowest: OffsetInterval;
}

type OffsetInterval = Pick<Bound, 'mono' | 'lo' | 'hi'>;

const width = ({ lo, hi }: OffsetInterval): bigint => hi - lo;

/** ⌊a / b⌋ and ⌈a / b⌉ for b > 0. */
const floorOf = (a: bigint, b: bigint): bigint => (a >= 0n ? a / b : -((b - 1n - a) / b));
const ceilOf = (a: bigint, b: bigint): bigint => -floorOf(-a, b);

export class RateProof {
  readonly #periodNs: bigint;
  #periods: readonly Period[] = [];
  #newest: OffsetInterval | null = null;

  constructor(periodNs: bigint) {
    this.#periodNs = periodNs;
  }

  add(sample: Sample): void {
    const interval = boundFromSample(sample, sample.m4, 0n, 0n);
    this.#newest = interval;
    const last = this.#periods.at(-1);
    if (last === undefined || interval.mono - last.begun >= this.#periodNs) {
      this.#periods = [...this.#periods, { begun: interval.mono, narrowest: interval }].slice(-PERIODS);
    } else if (width(interval) < width(last.narrowest)) {
      this.#periods = [...this.#periods.slice(0, -1), { ...last, narrowest: interval }];
    }
  }

  /** Whether the rate of TAI against mono, minus one, is proven to lie within `ratePpb` ± `rhoPpb`, including later wander. */
  proves(ratePpb: bigint, rhoPpb: bigint): boolean {
    const now = this.#newest;
    if (now === null) return false;
    const tolerance = rhoPpb - tuning.rhoWanderPpb;
    return this.#periods.some(({ narrowest: then }) => {
      const lasted = now.mono - then.mono;
      if (lasted <= 0n) return false;
      const least = floorOf((now.lo - then.hi) * PPB, lasted);
      const most = ceilOf((now.hi - then.lo) * PPB, lasted);
      return least >= ratePpb - tolerance && most <= ratePpb + tolerance;
    });
  }
}
