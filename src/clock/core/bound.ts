/**
 * The guaranteed bound on TAI − mono: the intersection of the intervals of all samples, each extended to the present.
 *
 * Apart from the assumptions of the samples there is only one: |true rate − f| ≤ ρ since the last update, with f and ρ in parts per
 * billion. Then lo moves by (f − ρ)·Δ and hi by (f + ρ)·Δ, rounded outward. An empty intersection proves that an assumption about the
 * server, path, oscillator or host is broken. The bound uses only integers and no statistics, so the guarantee depends on nothing else.
 */

import { abs } from '#base/time/arithmetic.js';
import type { MonoNs } from '#base/time/types.js';
import { tuning } from './profile.js';
import type { Sample } from './sample.js';

const PPB = 1_000_000_000n;
/** BigInt division rounds towards zero. Adding this first rounds away from zero instead. */
const BELOW_ONE = PPB - 1n;

const MAX_RATE_PPB = BigInt(tuning.maxRatePpb);

export interface Bound {
  /** The instant at which `lo` and `hi` hold. */
  readonly mono: MonoNs;
  /** TAI − mono lies in [lo, hi]. */
  readonly lo: bigint;
  readonly hi: bigint;
  /** Assumed rate of TAI against mono, minus one. */
  readonly ratePpb: bigint;
  /** Assumed bound of the rate's error. */
  readonly rhoPpb: bigint;
}

/** ⌊a·b / 1e9⌋, towards minus infinity. */
export function scaleDown(duration: bigint, ppb: bigint): bigint {
  const product = duration * ppb;
  return (product >= 0n ? product : product - BELOW_ONE) / PPB;
}

/** ⌈a·b / 1e9⌉, towards plus infinity. */
export function scaleUp(duration: bigint, ppb: bigint): bigint {
  const product = duration * ppb;
  return (product <= 0n ? product : product + BELOW_ONE) / PPB;
}

/** Range of TAI − mono at `mono`, which must not be earlier than `bound.mono`. */
export function boundAt(bound: Bound, mono: MonoNs): { readonly lo: bigint; readonly hi: bigint } {
  const age = mono - bound.mono;
  if (age < 0n) throw new RangeError('a bound speaks only of instants at or after its own');
  return {
    lo: bound.lo + scaleDown(age, bound.ratePpb - bound.rhoPpb),
    hi: bound.hi + scaleUp(age, bound.ratePpb + bound.rhoPpb),
  };
}

/** Extends the bound to a later instant. */
export function advance(bound: Bound, mono: MonoNs): Bound {
  const { ratePpb, rhoPpb } = bound;
  const { lo, hi } = boundAt(bound, mono);
  return { mono, lo, hi, ratePpb, rhoPpb };
}

/** Extends the bound to `mono`, and applies new rate assumptions from there on. */
export function withRate(bound: Bound, mono: MonoNs, ratePpb: bigint, rhoPpb: bigint): Bound {
  const { lo, hi } = boundAt(bound, mono);
  return { mono, lo, hi, ratePpb, rhoPpb };
}

export const middleOf = ({ lo, hi }: Pick<Bound, 'lo' | 'hi'>): bigint => (lo + hi) / 2n;

/** Whether two bounds cannot both be true. They are compared at the later of their instants. */
export function boundsExclude(a: Bound, b: Bound): boolean {
  const mono = a.mono > b.mono ? a.mono : b.mono;
  const first = boundAt(a, mono);
  const second = boundAt(b, mono);
  return first.lo > second.hi || second.lo > first.hi;
}

/**
 * Rate bound for the short time of an exchange and until it is judged. It is wider than any (f, ρ) that may have applied then,
 * because the assumptions may have changed while the response was in transit. 200 ppm widen the sample by a five-thousandth of
 * the round trip.
 */
function exchangeRateBoundPpb(ratePpb: bigint, rhoPpb: bigint): bigint {
  const widest = abs(ratePpb) + rhoPpb;
  return widest > MAX_RATE_PPB ? widest : MAX_RATE_PPB;
}

/** The bound at `mono` (not before the sample's m4) that follows from one sample alone. From there on (f, ρ) apply. */
export function boundFromSample(sample: Sample, mono: MonoNs, ratePpb: bigint, rhoPpb: bigint): Bound {
  const rateBound = exchangeRateBoundPpb(ratePpb, rhoPpb);
  return {
    mono,
    lo: sample.lo + scaleDown(mono - sample.m4, -rateBound),
    hi: sample.hi + scaleUp(mono - sample.m1, rateBound),
    ratePpb,
    rhoPpb,
  };
}

/**
 * The intersection of the bound and a sample, at the later of their instants.
 *
 * @returns null if it is empty
 */
export function intersectSample(bound: Bound, sample: Sample): Bound | null {
  const mono = bound.mono > sample.m4 ? bound.mono : sample.m4;
  const known = advance(bound, mono);
  const fresh = boundFromSample(sample, mono, bound.ratePpb, bound.rhoPpb);
  const lo = known.lo > fresh.lo ? known.lo : fresh.lo;
  const hi = known.hi < fresh.hi ? known.hi : fresh.hi;
  return lo > hi ? null : { mono, lo, hi, ratePpb: bound.ratePpb, rhoPpb: bound.rhoPpb };
}

/**
 * ρ once the oscillator is known. A host that swings from one extreme of its slew rate to the other uses up the whole floor
 * (`slewThatFits`). So the uncertainty of the measured rate, and its distance from the assumed one, are added.
 *
 * @param skewPpb uncertainty of the measured rate
 * @param excessPpb |measured rate − f|
 */
export function rhoFor(floorPpb: bigint, skewPpb: bigint, excessPpb: bigint): bigint {
  return floorPpb + skewPpb + excessPpb;
}
