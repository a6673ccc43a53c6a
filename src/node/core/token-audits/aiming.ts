/**
 * Decides when an audit by token asks the TSA for the next token, and when to stop. This timing affects only how narrow the interval for
 * the clock's offset becomes and how many tokens that costs, never whether the interval is true
 * (src/state-machine/token-audits/verdict.ts).
 *
 * A token may state only whole seconds. So a request that is sent a time `lead` before a whole second tests one thing: has that second
 * already begun on the TSA's clock? If not, the offset TSA − TAA is below `lead`; if so, it is above `lead` minus the round trip. The first
 * two requests test either side of the offset that the last audit found, which is enough for a steady clock, and a third catches a clock that
 * has drifted a little. Each further request halves the interval.
 */

import { max } from '#base/time/arithmetic.js';
import type { AuditSample, Judgement } from '#state-machine/model.js';
import { intersect } from '#state-machine/token-audits/verdict.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { resolutionOf } from '#evidence/token/audit.js';

export interface AimingPlan {
  /** The limit of the audit, in ns. */
  readonly limit: bigint;
  readonly maxTokens: number;
  /** Set if tokens are scarce, because units share the budget or the TSA demands pauses. Any pass then ends the audit. */
  readonly isFrugal?: boolean;
  /** TSA − TAA according to the last audit; null if there is none, and a right clock is then expected. */
  readonly expected: Pick<Judgement, 'tsaLow' | 'tsaHigh' | 'delay'> | null;
}

/** An audit is narrow enough at a fifth of its limit: 100 ms for ±500 ms. */
const targetWidth = ({ limit }: AimingPlan): bigint => limit / 5n;

/** Tokens with a finer resolution than this need no aiming. */
const FINE = 10n * NS_PER_MS;
/** How late a timer usually fires. */
const JITTER = 2n * NS_PER_MS;
/** A single slow answer may be bad luck. After this many, the round trip is what it is. */
const TOKENS_TO_KNOW_DELAY = 3;

/** How many questions follow the expected offset. */
const GUESSES = 3;

/** How long to wait, from `now` on the node's clock (TAI), before the next request is sent. Less than a second. */
export function waitBeforeRequest(plan: AimingPlan, samples: readonly AuditSample[], now: bigint): bigint {
  if (resolutionOf(samples) <= FINE) return 0n;
  // TAI and UTC differ by whole seconds, so their seconds begin together.
  return (((-nextLead(plan, samples) - now) % NS_PER_S) + NS_PER_S) % NS_PER_S;
}

function nextLead(plan: AimingPlan, samples: readonly AuditSample[]): bigint {
  const { tsaLow = 0n, tsaHigh = 0n, delay: lastDelay = 0n } = plan.expected ?? {};
  const centre = (tsaLow + tsaHigh) / 2n;
  // A small budget leaves no tokens for a second try, so its questions leave more room.
  const usual =
    plan.maxTokens <= 3 || plan.isFrugal === true ? plan.limit / 2n : (targetWidth(plan) * 3n) / 10n;
  const margin = max(usual, max((tsaHigh - tsaLow) / 4n, (lastDelay * 3n) / 4n));
  if (samples.length === 0) return centre + margin;
  const { low, high, delay } = intersect(samples);
  const step = max(margin, (delay * 3n) / 4n);
  const guesses =
    samples.length < GUESSES ? [centre - step + delay, centre + 3n * step, centre - 3n * step + delay] : [];
  const isOpen = (lead: bigint): boolean => low + step / 2n < lead - delay && lead < high - step / 2n;
  // With several units, the first question may have reached another one.
  if (plan.isFrugal === true && samples.length === 1) guesses.splice(1, 0, centre + margin);
  return guesses.find(isOpen) ?? (low + high + delay) / 2n;
}

/** Whether more tokens would be wasted. @param judgement of these samples, of which there is at least one */
export function isSettled(plan: AimingPlan, samples: readonly AuditSample[], judgement: Judgement): boolean {
  const { low, high, delay } = intersect(samples);
  const isDelayKnown = samples.length >= TOKENS_TO_KNOW_DELAY;
  if (judgement.verdict === 'pass') {
    if (plan.isFrugal === true) return true;
    // The round trip and the node's own bound may leave the target out of reach.
    const reachable = max((delay * 3n) / 2n + 2n * JITTER, targetWidth(plan) / 4n);
    return judgement.high - judgement.low <= targetWidth(plan) || (isDelayKnown && high - low <= reachable);
  }
  if (judgement.reason === 'OFFSET_NOT_DECIDED')
    return isDelayKnown && high - low <= (delay * 11n) / 10n + JITTER;
  return judgement.reason !== 'DELAY_TOO_LONG' || isDelayKnown;
}
