/** Decides whether the TSA's clock was vouched for at a moment. */

import type { TaiInterval } from '../../time/types.js';
import { equalBytes } from '../../base/bytes.js';
import { failureBetween, mayLieBetween, type AuditsAround } from './audits.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';

/** Two audits by token vouch for the time between them only if they are at most this many intervals apart. */
export const MAX_INTERVALS_APART = 3n;

export type ClockAnswer =
  /**
   * `sameSession` is false if the TSA's program restarted in between, or its URL was changed if it is audited by token. The two audits
   * may then have measured different clocks.
   */
  | { readonly vouched: true; readonly by: 'bracket'; readonly sameSession: boolean }
  | { readonly vouched: true; readonly by: 'lease' }
  | {
      readonly vouched: false;
      readonly because:
        /** There is no audit before the moment. */
        | 'NO_AUDIT_BEFORE'
        /** The lease had ended, and there is no audit after the moment. */
        | 'NO_AUDIT_AFTER'
        /** An audit between the two failed. */
        | 'AUDIT_FAILED'
        /** The certificate of the audit before the moment was no longer valid. */
        | 'CERTIFICATE_ENDED'
        /** The cluster was recovered between the two, and records of that time may be lost. */
        | 'RECOVERY_BETWEEN'
        /** A stop, a release or a suspended key lies between the two. */
        | 'RESTRICTED_BETWEEN'
        /** Other time-stamping units were registered between the two. */
        | 'UNITS_CHANGED'
        /** The two audits are from before state machine version 6, which do not vouch for the time between them. */
        | 'AUDITS_TOO_OLD'
        /** Between two audits by token, the TSA answered with a key that is not registered. */
        | 'WRONG_SIGNER_BETWEEN'
        /** Two audits by token are more than three intervals apart. */
        | 'AUDITS_TOO_FAR_APART'
        /** An audit by token measured another time-stamping unit than the one that signed the token. */
        | 'UNIT_NOT_AUDITED';
    };

/** @param unitKey of the registered unit that signed the token; null without one */
export function judgeClock(
  { before, after }: AuditsAround,
  evidence: Evidence,
  { latest }: TaiInterval,
  unitKey: Uint8Array | null,
): { readonly answer: ClockAnswer; readonly failure: FailedAudit | null } {
  const no = (because: Extract<ClockAnswer, { vouched: false }>['because']): ClockAnswer => ({
    vouched: false,
    because,
  });
  const failure = failureBetween(evidence, before, after);
  if (before === null) {
    // Only the failure's own record can show that it came before the moment rather than after it.
    const isBefore = failure?.time != null && failure.time <= latest;
    return { answer: no(isBefore ? 'AUDIT_FAILED' : 'NO_AUDIT_BEFORE'), failure: isBefore ? failure : null };
  }
  const isValid = latest < before.bundle.statement.validity.to.tai;
  const isLeased = isValid && before.tokenAudit === null && latest <= before.leaseEnd;
  if (failure !== null) {
    // A failure after the end of the lease does not affect moments within the lease.
    const isLater = failure.time !== null && failure.time > before.leaseEnd;
    const answer: ClockAnswer = isLeased && isLater ? { vouched: true, by: 'lease' } : no('AUDIT_FAILED');
    return { answer, failure };
  }
  const gap =
    after === null
      ? 'NO_AUDIT_AFTER'
      : isValid
        ? (gapBetween(before, after, evidence) ?? tokenGapBetween(before, after, unitKey))
        : 'CERTIFICATE_ENDED';
  if (after !== null && gap === null)
    return {
      answer: {
        vouched: true,
        by: 'bracket',
        sameSession: isSameSession(before, after),
      },
      failure,
    };
  return { answer: isLeased ? { vouched: true, by: 'lease' } : no(gap ?? 'NO_AUDIT_AFTER'), failure };
}

function gapBetween(before: PassedAudit, after: PassedAudit, { wrongSigners }: Evidence) {
  const [a, b] = [before.standing, after.standing];
  if (before.recoveries !== after.recoveries) return 'RECOVERY_BETWEEN';
  if (a === null || b === null) return 'AUDITS_TOO_OLD';
  if (
    before.tokenAudit?.lastWrongSigner !== after.tokenAudit?.lastWrongSigner ||
    wrongSigners.some((audit) => mayLieBetween(audit, before.sequence, after.sequence))
  )
    return 'WRONG_SIGNER_BETWEEN';
  if (a.restrictions !== b.restrictions) return 'RESTRICTED_BETWEEN';
  const none = new Uint8Array(0);
  return equalBytes(a.units ?? none, b.units ?? none) ? null : 'UNITS_CHANGED';
}

/**
 * An interlock stops a TSA that is not audited. Without one, only audits that follow each other closely say anything, and only about the
 * unit that they measured: another unit behind the same URL may have a clock of its own.
 */
function tokenGapBetween(before: PassedAudit, after: PassedAudit, unitKey: Uint8Array | null) {
  if (before.tokenAudit === null) return null;
  const apart = after.measured.earliest - before.measured.latest;
  if (apart > MAX_INTERVALS_APART * before.tokenAudit.interval) return 'AUDITS_TOO_FAR_APART';
  const isOfOtherUnit = ({ tokenAudit }: PassedAudit): boolean =>
    unitKey !== null && !equalBytes(tokenAudit?.unitKey ?? new Uint8Array(0), unitKey);
  return [before, after].some(isOfOtherUnit) ? 'UNIT_NOT_AUDITED' : null;
}

const isSameSession = (a: PassedAudit, b: PassedAudit): boolean =>
  a.session !== null && b.session !== null && equalBytes(a.session, b.session);
