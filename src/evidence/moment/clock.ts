/**
 * Decides whether the TSA's clock was vouched for at a moment. `before` is the last pass before the moment, and `after` the first pass after
 * the moment. Audits vouch for a clock on two grounds:
 *
 * - A *bracket*: nothing between the two passes speaks against the clock. It is the stronger ground, because it shows the clock right on
 *   both sides of the moment.
 * - A *lease*: the whole moment lies within the lease of `before`, as later passes have renewed it. An audit by token gives no lease.
 *
 * A *lapse* is a record that a lease ran out without a further certificate. The interlock was then closed, so what came later says nothing
 * about the tokens of that lease.
 *
 * Invariant: a failed audit removes the Yes from every moment since the last pass, unless the failure is shown to have come after the lease
 * had ended.
 *
 *   audits     ─ pass ──── pass ──── fail ──── pass ──── pass ─────────────── fail ─
 *   leases       [───────────────────]         [──────────────────] lapse
 *   vouched      [ bracket ][── no ───────────][ bracket ][ lease ][── no ──────────
 */

import type { TaiInterval } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import {
  endsInLapse,
  failureBetween,
  isFailedThroughout,
  isSameSession,
  leaseEndOf,
  mayLieBetween,
  passesBetween,
  reachOf,
  type AuditsAround,
} from './audits.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';

/** Whether audits vouch for the TSA's clock at a moment, and on what grounds or why not. */
export type ClockAnswer =
  /**
   * `sameSession` is false if the TSA's program restarted in between, or its URL was changed if it is audited by token. The two audits
   * may then have measured different clocks. With `rollOver`, only one of two audits by token measured the token's unit.
   */
  | {
      readonly vouched: true;
      readonly by: 'bracket';
      readonly sameSession: boolean;
      readonly rollOver?: true;
    }
  | { readonly vouched: true; readonly by: 'lease' }
  /** The audits do not vouch for the clock, but the time of this token is confirmed. */
  | { readonly vouched: true; readonly by: 'confirmation' }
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
          /** Never given, because registering a unit changes no clock. Programs may still name it. */
          | 'UNITS_CHANGED'
          /** The two audits are from before state machine version 6, which do not vouch for the time between them. */
          | 'AUDITS_TOO_OLD'
          /** Between two audits by token, the TSA answered with a key that is not registered. */
          | 'WRONG_SIGNER_BETWEEN'
          /** Two audits by token are more than three intervals apart. */
          | 'AUDITS_TOO_FAR_APART'
          /** An audit by token measured another time-stamping unit than the one that signed the token. */
          | 'UNIT_NOT_AUDITED';
      /** Only with `AUDIT_FAILED`: the failure came before the moment, and no audit was passed until its end. */
      readonly throughout?: true;
      /** In place of `throughout` if the evidence ends before the moment does, so that an audit may have been passed since. */
      readonly soFar?: true;
    };

/**
 * Decides one of three cases: no pass came before the moment; an audit failed after that pass; or no audit failed.
 * @param unitKey of the registered unit that signed the token; null without one
 */
export function judgeClock(
  around: AuditsAround,
  evidence: Evidence,
  moment: TaiInterval,
  unitKey: Uint8Array | null,
): { readonly answer: ClockAnswer; readonly failure: FailedAudit | null } {
  const { before, after, rollOver } = around;
  // A TSA may keep signing with its old key after a roll-over. So every later failed audit counts, not only those before `after`.
  const failure = failureBetween(evidence, before, rollOver === 'from' ? null : after);
  const byFailure = (audit: FailedAudit) => ({
    answer: {
      ...no('AUDIT_FAILED'),
      ...(isFailedThroughout(audit, evidence, around, moment) && ({ throughout: true } as const)),
    },
    failure,
  });
  // Only the failure's own record can show that it came before the moment rather than after it.
  if (before === null) {
    const hasFailedBeforeMoment =
      failure?.time != null &&
      (failure.time <= moment.latest || isFailedThroughout(failure, evidence, around, moment));
    return hasFailedBeforeMoment ? byFailure(failure) : { answer: no('NO_AUDIT_BEFORE'), failure: null };
  }
  const leaseEnd = leaseEndOf(passesBetween(evidence, before, after).filter((audit) => audit !== after));
  const isCertificateValid = moment.latest < before.bundle.statement.validity.to.tai;
  const isWithinLease = isCertificateValid && before.tokenAudit === null && moment.latest <= leaseEnd;
  const hasLapsed = endsInLapse(evidence, around, moment);
  const byLease = { answer: { vouched: true, by: 'lease' }, failure } as const;
  if (failure !== null) {
    // Without a lapse, an audit that is left out may have renewed the lease. Before version 8, whose certificates have no numbers, no
    // record could show a lapse.
    const isLeaseEndKnown = hasLapsed || before.number === null;
    const hasFailedAfterLease = isLeaseEndKnown && failure.time !== null && failure.time > leaseEnd;
    return isWithinLease && hasFailedAfterLease ? byLease : byFailure(failure);
  }
  const byBracket = judgePair(before, around, evidence, isCertificateValid, unitKey);
  // The bracket is the stronger ground. After a lapse, however, the next pass says nothing about the tokens of the lease.
  return isWithinLease && (hasLapsed || !byBracket.vouched) ? byLease : { answer: byBracket, failure };
}

type NotVouched = Extract<ClockAnswer, { vouched: false }>;

const no = (because: NotVouched['because']): NotVouched => ({ vouched: false, because });

function judgePair(
  before: PassedAudit,
  { after, rollOver }: AuditsAround,
  evidence: Evidence,
  isValid: boolean,
  unitKey: Uint8Array | null,
): ClockAnswer {
  if (after === null) return no('NO_AUDIT_AFTER');
  if (!isValid) return no('CERTIFICATE_ENDED');
  const gap =
    gapBetween(before, after, evidence) ?? tokenGapBetween(before, after, rollOver ? null : unitKey);
  if (gap !== null) return no(gap);
  return {
    vouched: true,
    by: 'bracket',
    sameSession: isSameSession(before, after),
    ...(rollOver && { rollOver: true }),
  };
}

function gapBetween(before: PassedAudit, after: PassedAudit, { wrongSigners }: Evidence) {
  const a = before.standing;
  const b = after.standing;
  if (before.recoveries !== after.recoveries) return 'RECOVERY_BETWEEN';
  if (a === null || b === null) return 'AUDITS_TOO_OLD';
  if (
    before.tokenAudit?.lastWrongSigner !== after.tokenAudit?.lastWrongSigner ||
    wrongSigners.some((audit) => mayLieBetween(audit, before.sequence, after.sequence))
  )
    return 'WRONG_SIGNER_BETWEEN';
  return a.restrictions === b.restrictions ? null : 'RESTRICTED_BETWEEN';
}

/**
 * An interlock stops a TSA that is not audited. Without one, only audits that follow each other closely say anything, and only about the
 * unit that they measured: another unit behind the same URL may have a clock of its own.
 */
function tokenGapBetween(before: PassedAudit, after: PassedAudit, unitKey: Uint8Array | null) {
  if (before.tokenAudit === null) return null;
  const apart = after.measured.earliest - before.measured.latest;
  if (apart > reachOf(before)) return 'AUDITS_TOO_FAR_APART';
  const isOfOtherUnit = ({ tokenAudit }: PassedAudit): boolean =>
    unitKey !== null && !equalBytes(tokenAudit?.unitKey ?? new Uint8Array(0), unitKey);
  return [before, after].some(isOfOtherUnit) ? 'UNIT_NOT_AUDITED' : null;
}
