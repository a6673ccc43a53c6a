/**
 * The rules that decide whether a device's interlock was closed during a period, so that the device made no token then. A stop or a failed
 * audit alone does not show that, because the device may not have learnt of the stop or the failure. ./index.ts has the order of the rules.
 */

import type { TaiInterval } from '#base/time/types.js';
import { auditsAround, isUnbroken, passesBetween } from '../audits.js';
import { lapseDuring } from '../device-state.js';
import type { Evidence, PassedAudit } from '../evidence.js';

export interface InterlockFacts {
  readonly evidence: Evidence;
  /** A part of the moment in which no lease of the device begins or ends. */
  readonly period: TaiInterval;
}

export type Interlock =
  | 'closed'
  /** Closed as far as the evidence goes. The evidence ends before the period does, so a later audit certificate may be missing. */
  | 'closedSoFar'
  /** Not shown to be closed. */
  | 'open';

/** The audits that were certified by the end of the period, oldest first. */
const certifiedAudits = ({ evidence, period }: InterlockFacts): readonly PassedAudit[] =>
  evidence.passes.filter(({ issued }) => issued <= period.latest);

/**
 * A record from after the period says that the device has held no lease since before the period.
 *
 * Example: the standby last passed at 09:56. The cluster's record of the next day says that its lease ended at 09:59. It was closed.
 */
export function recordedLapse({ evidence, period }: InterlockFacts): Interlock | null {
  return lapseDuring(evidence.lapses, period) === null ? null : 'closed';
}

/**
 * A device that is audited by token has no interlock. If the evidence holds neither an audit nor a lapse, nothing shows an interlock.
 *
 * Example: the partner was last audited by token at 09:56. It counts as open, because nothing keeps it from issuing.
 */
export function noKnownInterlock(facts: InterlockFacts): Interlock | null {
  const last = certifiedAudits(facts).at(-1);
  const hasInterlock = last === undefined ? facts.evidence.lapses.length > 0 : last.tokenAudit === null;
  return hasInterlock ? null : 'open';
}

/**
 * A device that has signed that it obeys a stop stays closed until its next audit certificate. So the evidence must show that no
 * certificate is left out. The acknowledgement counts from its record, or from the `stoppedAt` that the device signed if that is later.
 *
 * Example: the partner passed at 09:59:20, acknowledged a stop at 09:59:40, and got its next certificate at 10:00:20. It was closed.
 */
export function acknowledgedStop(facts: InterlockFacts): Interlock | null {
  const { evidence, period } = facts;
  const last = certifiedAudits(facts).at(-1);
  if (last === undefined) return null;
  const hasAcknowledged = evidence.acknowledgements.some(
    ({ order, time }) => order > last.leaf && time <= period.earliest,
  );
  if (!hasAcknowledged) return null;
  const isLastByLaterRecord = evidence.lapses.some(
    ({ until, certificates }) => until >= period.latest && certificates === last.number,
  );
  if (isLastByLaterRecord) return 'closed';
  const { after } = auditsAround(evidence.passes, period);
  if (after === null) return 'closedSoFar';
  return isUnbroken(passesBetween(evidence, last, after)) ? 'closed' : 'open';
}

/**
 * All leases in the evidence ended before the period, and the evidence has no later record of the device. A later record would have
 * stated the lapse, unless the device was certified again.
 *
 * Example: the standby last passed at 09:56, and the evidence is of 10:10, before the standby's daily record. It was closed so far.
 */
export function endedLeases(facts: InterlockFacts): Interlock | null {
  const { evidence, period } = facts;
  const haveEnded = certifiedAudits(facts).every(({ leaseEnd }) => leaseEnd < period.earliest);
  const hasLaterRecord = evidence.standings.some(({ time }) => time >= period.latest);
  return haveEnded && !hasLaterRecord ? 'closedSoFar' : null;
}

/**
 * Otherwise the device held a lease, or may have held one.
 *
 * Example: the partner passed at 09:59:20, and was stopped at 09:59:40 without acknowledging the stop. It counts as open.
 */
export function possibleLease(): Interlock {
  return 'open';
}
