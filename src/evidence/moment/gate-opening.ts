/**
 * Finds the instant at which the gate began to let tokens pass, if that instant lies within the moment (`genTime` ± accuracy) of a confirmed
 * token. The moment may begin before the device's lease. But the gate passes no token without a lease, and the confirmation shows that the
 * gate knew the time, so only the rest of the moment is judged.
 *
 *   audits    ─ fail ─ fail ───── pass ───────────
 *   moment                  [──────── genTime ────────]
 *   judged for                    [───────────────────]
 *
 * Invariant: the evidence must prove that nothing permitted issuing in the earlier part of the moment. Leaving out a record therefore never
 * shortens a moment.
 *
 * Certificates that have waited, as for the leader's clock, are recorded in any order. So the numbers of the
 * certificates count here, and never those of their audits.
 */

import { taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { auditsAround, failureBetween } from './audits.js';
import type { Evidence, PassedAudit } from './evidence.js';

/** When the first certificate within the moment that gave a lease was recorded; null unless the device had no permission until then. */
export function gateOpeningDuring(evidence: Evidence, moment: TaiInterval): TaiNs | null {
  const within = evidence.passes
    .filter(({ issued }) => moment.earliest < issued && issued <= moment.latest)
    .sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
  // After a lost quorum, a certificate may be recorded when its lease has already ended. Such a certificate opens nothing.
  const opening = within.find(({ issued, leaseEnd }) => issued <= leaseEnd);
  if (opening === undefined) return null;
  const { inForce } = auditsAround(evidence.passes, moment);
  // A recovery may have lost the record of a lease that the gate still held.
  if (opening.recoveries !== (inForce?.recoveries ?? 0)) return null;
  // The opening certificate, and the earlier ones from which on none is left out.
  const wasClosed = within
    .slice(0, within.indexOf(opening) + 1)
    .reverse()
    .filter(({ number }, stepsBack) => number === (opening.number ?? 0) - stepsBack)
    .some((audit) => wasClosedUntil(audit, inForce, evidence, moment));
  return wasClosed ? taiNs(opening.issued) : null;
}

/** Whether the evidence proves that nothing permitted the moment before the certificate of this audit. */
function wasClosedUntil(
  audit: PassedAudit,
  inForce: PassedAudit | null,
  evidence: Evidence,
  moment: TaiInterval,
): boolean {
  if (audit.number === null) return false;
  const previous = audit.number - 1;
  const hadNoLease = evidence.lapses.some(
    ({ since, certificates }) => since < moment.earliest && certificates === previous,
  );
  return (
    hadNoLease || (inForce?.number === previous && followsOnlyFailures(inForce, audit, evidence, moment))
  );
}

/** A device that had not heard of a stop may have issued within its lease, so no restriction may lie between the two audits. */
function followsOnlyFailures(
  inForce: PassedAudit,
  audit: PassedAudit,
  evidence: Evidence,
  moment: TaiInterval,
): boolean {
  const failedAt = failureBetween(evidence, inForce, audit)?.time ?? null;
  return (
    failedAt !== null &&
    failedAt <= moment.earliest &&
    inForce.standing?.restrictions === audit.standing?.restrictions
  );
}
