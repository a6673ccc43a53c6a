/**
 * Decides whether an audited clock passes its audit. The state machine calls `judge` for every measurement.
 * The rule uses only exact integer arithmetic over the recorded facts, so that every node reaches the same
 * verdict, also years later.
 *
 * In one exchange, the auditing node sends a probe at t1 and receives the answer at t4, by its own clock
 * (TAA). The audited clock (TSA) reads t2 when the probe arrives, and t3 when the answer leaves. Causality
 * alone bounds TSA − TAA: the probe was sent before it arrived, so TSA − TAA is at most t2 − t1; the answer
 * likewise makes it at least t3 − t4. The node's own error, TAA − UTC, lies in [taaLow, taaHigh]. The sum of
 * both intervals contains TSA − UTC.
 *
 * The verdict is `pass` only if that whole sum lies strictly inside the limits, and `fail` only if all of it
 * lies outside. Everything else, and any doubt about the readings, is `inconclusive`. For example, with a
 * limit of ±500 ms, [−1, +2] ms passes, [+697, +701] ms fails, and [+498, +502] ms is inconclusive.
 */

import { insideLimit, outsideLimit } from '#base/time/interval.js';
import { NS_PER_MS, NS_PER_S, clockReason, durNs, type DurNs, SECONDS_PER_DAY } from '#base/time/types.js';
import type { AuditPolicy, AuditSample, AuditVerdict, Judgement, MeasurementFacts } from '../model.js';
import { floorDiv } from '#base/time/utc-label.js';

export { clockReason };

/** Why a measurement is inconclusive: reasons from the closed list in docs/reference/error-reasons.md. */
export type InconclusiveReason =
  | 'OFFSET_NOT_DECIDED'
  | 'DELAY_TOO_LONG'
  | 'TOO_FEW_SAMPLES'
  | 'READINGS_INCONSISTENT'
  | 'NEAR_LEAP_SECOND'
  | 'LEAP_TABLE_STALE'
  | 'CLOCK_NOT_SYNCHRONISED'
  | 'CLOCK_OUT_OF_TOLERANCE'
  | 'CLOCK_DISRUPTED'
  | 'CLOCK_QUARANTINED'
  | 'CLOCK_DISPUTED'
  | 'CLIENT_STOPPED'
  | 'TOKENS_NOT_RECORDED'
  | 'CREDENTIAL_SUSPENDED';

/** How far the two clocks may drift apart between the first and the last exchange of one measurement. */
export const DRIFT_ALLOWANCE: DurNs = durNs(NS_PER_MS);

/** The limits and conditions by which a measurement is judged. */
export interface VerdictCriteria {
  readonly policy: Pick<AuditPolicy, 'limit' | 'maxDelay'>;
  /** Bound of TAA − UTC(NICT) beyond which the auditor's own clock is too uncertain for any verdict. */
  readonly taaStop: DurNs;
  /** Why no measurement of this device may pass at present (a stop order, no valid key, or unrecorded tokens), or null. */
  readonly barred: InconclusiveReason | null;
  /**
   * True before state machine version 11. A measurement whose round trip is too long is then inconclusive,
   * even if its interval lies wholly outside the limits.
   */
  readonly judgesDelayFirst?: boolean;
}

export function judge(facts: MeasurementFacts, criteria: VerdictCriteria): Judgement {
  const best = bestSample(facts.samples);
  if (best === null) {
    const zero: DurNs = durNs(0n);
    return inconclusive('TOO_FEW_SAMPLES', {
      tsaLow: zero,
      tsaHigh: zero,
      delay: zero,
      low: zero,
      high: zero,
    });
  }
  const tsaLow = durNs(best.t3 - best.t4);
  const tsaHigh = durNs(best.t2 - best.t1);
  const bounds = {
    tsaLow,
    tsaHigh,
    delay: durNs(tsaHigh - tsaLow),
    low: durNs(tsaLow + facts.taaLow),
    high: durNs(tsaHigh + facts.taaHigh),
  };
  const doubt = clockDoubt(facts, criteria) ?? readingsDoubt(facts) ?? leapDoubt(facts, best);
  if (doubt !== null) return inconclusive(doubt, bounds);
  const verdict = decide(bounds.low, bounds.high, criteria.policy.limit);
  // A slow link only widens the interval, so it is no excuse for an interval that lies wholly outside.
  const isFailure = verdict === 'fail' && criteria.judgesDelayFirst !== true;
  if (!isFailure && bounds.delay > criteria.policy.maxDelay) return inconclusive('DELAY_TOO_LONG', bounds);
  if (verdict === 'inconclusive') return inconclusive('OFFSET_NOT_DECIDED', bounds);
  // Checked last, because a certain failure is worth recording even for a stopped device.
  if (verdict === 'pass' && criteria.barred !== null) return inconclusive(criteria.barred, bounds);
  return { verdict, reason: '', ...bounds };
}

/** The verdict for an offset TSA − UTC that lies in [low, high], if nothing else is in doubt. */
export function decide(low: DurNs, high: DurNs, limit: DurNs): AuditVerdict {
  if (insideLimit({ lo: low, hi: high }, limit)) return 'pass';
  if (outsideLimit({ lo: low, hi: high }, limit)) return 'fail';
  return 'inconclusive';
}

/** The deciding sample: the one with the shortest round trip (the first, on a tie). Null if there are no samples. */
export function bestSample(samples: readonly AuditSample[]): AuditSample | null {
  let best: AuditSample | null = null;
  for (const sample of samples) {
    if (best === null || roundTrip(sample) < roundTrip(best)) best = sample;
  }
  return best;
}

const roundTrip = ({ t1, t2, t3, t4 }: AuditSample): bigint => t4 - t1 - (t3 - t2);

type Bounds = Omit<Judgement, 'verdict' | 'reason'>;

const inconclusive = (reason: InconclusiveReason, bounds: Bounds): Judgement => ({
  verdict: 'inconclusive',
  reason,
  ...bounds,
});

/** Why the auditing node's own clock is not good enough for a verdict, or null if it is. */
export function clockDoubt(facts: MeasurementFacts, { taaStop }: VerdictCriteria): InconclusiveReason | null {
  const reason = clockReason(facts.clockState);
  if (reason !== null) return reason;
  if (facts.peers === 'disagree') return 'CLOCK_DISPUTED';
  if (facts.anomaly === 'confirmed') return 'CLOCK_QUARANTINED';
  const contradictory = facts.taaLow > facts.taaHigh;
  const beyond = facts.taaHigh > taaStop || facts.taaLow < 0n - taaStop;
  return contradictory || beyond ? 'CLOCK_OUT_OF_TOLERANCE' : null;
}

/** Detects readings that two running clocks cannot produce, and exchanges of one measurement that contradict each other. */
function readingsDoubt({ samples, taaLow, taaHigh }: MeasurementFacts): InconclusiveReason | null {
  let low: bigint | null = null;
  let high: bigint | null = null;
  for (const sample of samples) {
    if (sample.t4 < sample.t1 || sample.t3 < sample.t2 || roundTrip(sample) < 0n)
      return 'READINGS_INCONSISTENT';
    const lo = sample.t3 - sample.t4;
    const hi = sample.t2 - sample.t1;
    if (low === null || lo > low) low = lo;
    if (high === null || hi < high) high = hi;
  }
  if (low === null || high === null) return 'TOO_FEW_SAMPLES';
  return low + taaLow > high + taaHigh + DRIFT_ALLOWANCE ? 'READINGS_INCONSISTENT' : null;
}

/**
 * Why a leap second prevents a verdict, or null. Around a leap second only TAI is unambiguous, so a clock
 * that reads UTC gets no verdict. Even a TAI reading is not accepted in the first second after midnight, as
 * counted with the stated TAI − UTC: the facts do not tell 23:59:60 from 00:00:00, and an audit certificate
 * must not state the wrong one.
 */
function leapDoubt(facts: MeasurementFacts, best: AuditSample): InconclusiveReason | null {
  // The node does not know whether a leap second was or will be inserted, so neither the UTC time of this
  // reading nor a lease could be trusted.
  if (facts.leap === 'doubtful') return 'LEAP_TABLE_STALE';
  if (facts.leap !== 'inProgress') return null;
  if (facts.timescale === 'utc') return 'NEAR_LEAP_SECOND';
  const { earliest, latest } = measuredAt(facts, best);
  const utc = floorDiv((earliest + latest) >> 1n, NS_PER_S) - BigInt(facts.taiMinusUtc);
  return utc - floorDiv(utc, SECONDS_PER_DAY) * SECONDS_PER_DAY === 0n ? 'NEAR_LEAP_SECOND' : null;
}

/**
 * When the deciding exchange took place: its start and end on the auditor's clock, widened by the possible error of
 * that clock.
 */
export function measuredAt(
  facts: Pick<MeasurementFacts, 'taaLow' | 'taaHigh'>,
  best: AuditSample,
): { readonly earliest: bigint; readonly latest: bigint } {
  return { earliest: best.t1 - facts.taaHigh, latest: best.t4 - facts.taaLow };
}
