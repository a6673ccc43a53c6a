/**
 * The *link* is what a node knows about TAI − its frequency standard. Each sample of the reference gives one measurement of it. The
 * standard's own time means nothing and may be years off; only its rate counts.
 *
 * The link is extrapolated at the larger of two rates: the one that the configuration declares, and the one that the measurements have
 * proved. Two measurements prove a rate of about one round trip divided by the time between them: 11 ms over two days prove 64 ppb.
 */

import { abs, max } from '#base/time/arithmetic.js';
import { DAY, NS_PER_S } from '#base/time/types.js';
import { scaleUp } from '../bound.js';
import { hull, intersect, type Range } from '../peer-relation.js';
import { tuning } from '../profile.js';

/** TAI − standard lies in [lo, hi] when the standard counts `at` nanoseconds. */
export interface Measurement extends Range {
  readonly at: bigint;
}

export interface Link {
  /** All measurements, extrapolated at the assumed rate and intersected. This carries the clock. */
  readonly known: Measurement;
  /** The same at the declared rate. A measurement outside it disproves the declaration. */
  readonly declared: Measurement;
  /** Earlier measurements, oldest first, from which the rate is proved. */
  readonly baselines: readonly Measurement[];
  /** The mean rate error since one of the baselines is at most this. */
  readonly provenPpb: bigint;
  /** Number of measurements in a row outside `declared`. */
  readonly contradictions: number;
}

/** A standard ages, so the proof of its rate must not rest on an old past. A path of 40 ms proves 100 ppb in five days. */
const BASELINE_LIFE_NS = 8n * DAY;
const BASELINE_EVERY_NS = 2n * DAY;
/** One false answer of the reference must not cost days of observation. */
const CONTRADICTIONS_TO_DISPROVE = 3;
const UNPROVEN_PPB = BigInt(tuning.maxRatePpb);

export const widthOf = ({ lo, hi }: Range): bigint => hi - lo;

export const assumedPpb = ({ provenPpb }: Link, declaredPpb: bigint): bigint => max(provenPpb, declaredPpb);

export const observedNs = ({ known, baselines }: Link): bigint => known.at - (baselines[0] ?? known).at;

function extrapolate(from: Measurement, at: bigint, ppb: bigint): Measurement {
  // The extra second covers the uncertainty of the two counts.
  const margin = scaleUp(abs(at - from.at) + NS_PER_S, ppb);
  return { at, lo: from.lo - margin, hi: from.hi + margin };
}

/** TAI − standard when the standard counts `at`. */
export const linkAt = (link: Link, at: bigint, declaredPpb: bigint): Measurement =>
  extrapolate(link.known, at, assumedPpb(link, declaredPpb));

export const firstLink = (measured: Measurement): Link => ({
  known: measured,
  declared: measured,
  baselines: [measured],
  provenPpb: UNPROVEN_PPB,
  contradictions: 0,
});

/** @returns null if the measurements have disproved the declared rate */
export function withMeasurement(link: Link, measured: Measurement, declaredPpb: bigint): Link | null {
  const { at } = measured;
  const expected = linkAt(link, at, declaredPpb);
  const declared = intersect(extrapolate(link.declared, at, declaredPpb), measured);
  const narrowed = intersect(expected, measured);
  if (declared === null || narrowed === null) {
    const contradictions = link.contradictions + 1;
    if (contradictions >= CONTRADICTIONS_TO_DISPROVE) return null;
    // Until further measurements decide, either of the two may be right.
    return { ...link, known: { at, ...hull(expected, measured) }, contradictions };
  }
  const known = { at, ...narrowed };
  return {
    known,
    declared: { at, ...declared },
    baselines: withBaseline(link.baselines, measured),
    provenPpb: provenPpb(link.baselines, known),
    contradictions: 0,
  };
}

/** A measurement becomes a baseline if it is clearly narrower than the last one, or if that one is old. */
function withBaseline(baselines: readonly Measurement[], measured: Measurement): readonly Measurement[] {
  const living = baselines.filter(({ at }) => measured.at - at < BASELINE_LIFE_NS);
  const last = living.at(-1);
  const isDue =
    last === undefined ||
    measured.at - last.at >= BASELINE_EVERY_NS ||
    8n * widthOf(measured) < 7n * widthOf(last);
  return isDue ? [...living, measured] : living;
}

function provenPpb(baselines: readonly Measurement[], known: Measurement): bigint {
  let proven = UNPROVEN_PPB;
  for (const baseline of baselines) {
    const elapsed = known.at - baseline.at;
    if (elapsed <= 0n) continue;
    const ppb = (max(known.hi - baseline.lo, baseline.hi - known.lo) * NS_PER_S) / elapsed + 1n;
    if (ppb < proven) proven = ppb;
  }
  return proven;
}

/** Replaces what is known of the standard's time, which may have changed unobserved. The proof of its rate is kept. */
export const rebased = (link: Link, known: Measurement): Link => ({ ...link, known, declared: known });

/** The link of a standard whose count has been stepped by exactly `stepNs`. */
export function stepped(link: Link, stepNs: bigint): Link {
  const step = ({ at, lo, hi }: Measurement): Measurement => ({
    at: at + stepNs,
    lo: lo - stepNs,
    hi: hi - stepNs,
  });
  return {
    ...link,
    known: step(link.known),
    declared: step(link.declared),
    baselines: link.baselines.map(step),
  };
}
