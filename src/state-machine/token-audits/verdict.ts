/**
 * The verdict on an audit by token. Like ../audits/verdict.ts, it is exact integer arithmetic over the facts.
 *
 * A token was made after its request was sent (t1) and before its response arrived (t4), when the TSA's clock read between `genTime` (t3)
 * and the next value of its last digit (t2). So TSA − TAA lies in [t3 − t4, t2 − t1]. With whole seconds that is over a second wide, and
 * the verdict rests on the intersection of several such intervals:
 *
 *   sent at 11.97, says 11    [──────────────────────────]             −0.97 … +0.03
 *   sent at 12.03, says 12                            [──────────────────────────]    −0.03 … +0.97
 *   intersection                                      [──]             −0.03 … +0.03
 */

import { outsideLimit } from '#base/time/interval.js';
import { durNs } from '#base/time/types.js';
import { clockDoubt, decide, type VerdictCriteria } from '../audits/verdict.js';
import type { AuditSample, Judgement, MeasurementFacts } from '../model.js';

/** How fast the TSA's clock is assumed to drift at most during one audit. It is the fastest correction that NTP makes (RFC 5905). */
export const MAX_DRIFT_PPM = 500n;

export interface Intersection {
  /** The bounds of TSA − TAA, without drift. `low` exceeds `high` if the samples contradict each other. */
  readonly low: bigint;
  readonly high: bigint;
  /** The shortest round trip. */
  readonly delay: bigint;
}

const least = (values: readonly bigint[]): bigint => values.reduce((a, b) => (b < a ? b : a));
const most = (values: readonly bigint[]): bigint => values.reduce((a, b) => (b > a ? b : a));

/** @param samples at least one */
export const intersect = (samples: readonly AuditSample[]): Intersection => ({
  low: most(samples.map(({ t3, t4 }) => t3 - t4)),
  high: least(samples.map(({ t1, t2 }) => t2 - t1)),
  delay: least(samples.map(({ t1, t4 }) => t4 - t1)),
});

type Bounds = Omit<Judgement, 'verdict' | 'reason'>;

/** The intersection, widened by the drift over the whole audit, so that it holds from the first request to the last response. */
function boundsOf(samples: readonly AuditSample[], facts: MeasurementFacts): Bounds {
  const { low, high, delay } = intersect(samples);
  const duration = most(facts.samples.map(({ t4 }) => t4)) - least(facts.samples.map(({ t1 }) => t1));
  const drift = (duration * MAX_DRIFT_PPM) / 1_000_000n + 1n;
  const [tsaLow, tsaHigh] = [durNs(low - drift), durNs(high + drift)];
  return {
    tsaLow,
    tsaHigh,
    delay: durNs(delay),
    low: durNs(tsaLow + facts.taaLow),
    high: durNs(tsaHigh + facts.taaHigh),
  };
}

const ZERO = durNs(0n);
const NO_BOUNDS: Bounds = { tsaLow: ZERO, tsaHigh: ZERO, delay: ZERO, low: ZERO, high: ZERO };

const inconclusive = (reason: string, bounds: Bounds): Judgement => ({
  verdict: 'inconclusive',
  reason,
  ...bounds,
});

export function judgeTokens(facts: MeasurementFacts, criteria: VerdictCriteria): Judgement {
  const { samples } = facts;
  const { limit, maxDelay } = criteria.policy;
  const [first] = samples;
  if (first === undefined) return inconclusive(facts.tokenAudit?.failure ?? 'TOO_FEW_SAMPLES', NO_BOUNDS);
  if (samples.some(({ t1, t4 }) => t4 < t1)) return inconclusive('READINGS_INCONSISTENT', NO_BOUNDS);
  const isOutside = ({ low, high }: Bounds): boolean => outsideLimit({ lo: low, hi: high }, limit);
  const common = boundsOf(samples, facts);
  const isConsistent = common.tsaLow <= common.tsaHigh;
  // Tokens contradict each other if the clock was stepped, or if several clocks answer. One that is certainly wrong still fails the audit.
  const bounds = isConsistent
    ? common
    : (samples.map((sample) => boundsOf([sample], facts)).find(isOutside) ?? boundsOf([first], facts));
  const doubt = clockDoubt(facts, criteria) ?? leapDoubt(facts);
  if (doubt !== null) return inconclusive(doubt, bounds);
  // Causality holds for any delay, so a slow TSA can fail although it cannot pass.
  if (isOutside(bounds)) return { verdict: 'fail', reason: '', ...bounds };
  if (!isConsistent) return inconclusive('READINGS_INCONSISTENT', bounds);
  if (bounds.delay > maxDelay) return inconclusive('DELAY_TOO_LONG', bounds);
  if (decide(bounds.low, bounds.high, limit) !== 'pass') return inconclusive('OFFSET_NOT_DECIDED', bounds);
  return criteria.barred === null
    ? { verdict: 'pass', reason: '', ...bounds }
    : inconclusive(criteria.barred, bounds);
}

/** `genTime` is UTC, which is ambiguous around a leap second. Elsewhere the TAI − UTC of the facts cancels out of every difference. */
function leapDoubt({ leap }: MeasurementFacts): string | null {
  if (leap === 'doubtful') return 'LEAP_TABLE_STALE';
  return leap === 'inProgress' ? 'NEAR_LEAP_SECOND' : null;
}
