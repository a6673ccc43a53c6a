/** What apply adds to the record of an order about a doubt, from state machine version 10 on. Auditors expect the same fields. */

import { hasFeature } from '../features.js';
import type { Doubt, DoubtPeriod, MeasuredError } from './doubt.js';
import { errorOfRun } from './failure-runs.js';
import { claimedPeriod, statesNewEnd } from './measured-error.js';
import type { UnitClock } from './written-times.js';

export interface StatedPeriod extends DoubtPeriod {
  /** The times are those that tokens claim, and count even if that clears times at which the clock was measured wrong. */
  readonly clearsMeasured?: boolean | undefined;
}

export interface DecisionFields {
  /** The order may end the run of failed audits, which alone knows the newest error. */
  readonly measured?: MeasuredError;
  /** The period that is put in force, unless that is the stated one. */
  readonly claimed?: { readonly since: bigint | undefined; readonly until: bigint };
  /** People state that the clock has stopped, and do not merely keep the end that the removal of its unit gave. */
  readonly stopped?: true;
}

/**
 * @param present the doubts with one number: in force, proposed, or both
 * @param clocks of their source
 */
export const measuredErrorOf = (
  present: readonly Doubt[],
  clocks: readonly UnitClock[],
): MeasuredError | undefined =>
  present.map(({ id, measured }) => errorOfRun(clocks, id) ?? measured).find((one) => one !== undefined);

const periodInForce = (
  stated: StatedPeriod,
  present: readonly Doubt[],
  measured: MeasuredError | undefined,
): DoubtPeriod =>
  measured === undefined || stated.clearsMeasured === true
    ? stated
    : claimedPeriod(stated, present, measured);

/** @param stated null for a withdrawal */
export function decisionFields(
  present: readonly Doubt[],
  clocks: readonly UnitClock[],
  stated: StatedPeriod | null,
  version: number,
): DecisionFields {
  const measured = hasFeature(version, 'trueTimeCorrections') ? measuredErrorOf(present, clocks) : undefined;
  if (measured === undefined) return {};
  if (stated === null) return { measured };
  const { since, until } = periodInForce(stated, present, measured);
  const isWidened = since !== stated.since || until !== stated.until;
  return {
    measured,
    ...(isWidened && { claimed: { since: since ?? undefined, until } }),
    ...(statesNewEnd(stated, present) && { stopped: true }),
  };
}

/** The period that a correction would put in force. @param present as a node lists them, with the newest error */
export function correctedPeriod(stated: StatedPeriod, present: readonly Doubt[]): DoubtPeriod {
  return periodInForce(stated, present, measuredErrorOf(present, []));
}
