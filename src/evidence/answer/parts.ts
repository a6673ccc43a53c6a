/** The parts of an answer about a moment, each with its own answer: the clock, the permission to issue, the signer and the token's record. */

import type { LeapTable } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { intervalOf } from '../moment/facts.js';
import type { JudgedMoment, SignerAnswer } from '../moment/index.js';
import type { RecordAnswer } from '../moment/recording.js';
import type { Restriction } from '../moment/restriction.js';
import type { Reason } from '../reasons/reason.js';
import {
  clockAnswer,
  issuingAnswer,
  recordAnswer,
  signerAnswer,
  type PartAnswer,
} from '../moment/rules/answer.js';

export interface Part {
  readonly field: 'clock' | 'issuing' | 'doubts' | 'signer' | 'record';
  readonly answer: PartAnswer;
  /** Empty if the clock, the permission or the signer is in order. The facts of the moment then say why. */
  readonly reasons: readonly Reason[];
}

export function listParts(judged: JudgedMoment): readonly Part[] {
  const { issuing, unexplained, signer, record, leapTable } = judged;
  const parts: Part[] = [{ field: 'clock', answer: clockAnswer(judged), reasons: clockReasons(judged) }];
  // Neither Yes nor No would be true of a TSA without interlock that nothing forbade to issue.
  if (issuing.permitted || issuing.because !== 'NO_INTERLOCK')
    parts.push({ field: 'issuing', answer: issuingAnswer(judged), reasons: issuingReasons(judged) });
  if (unexplained !== null) {
    const code = unexplained === 'deviceKey' ? 'THEFT_UNEXPLAINED' : 'RECOVERY_UNEXPLAINED';
    parts.push({ field: 'doubts', answer: 'notShown', reasons: [{ code }] });
  }
  if (signer === null) return parts;
  parts.push({ field: 'signer', answer: signerAnswer(judged), reasons: signerReasons(signer) });
  if (record !== null)
    parts.push({ field: 'record', answer: recordAnswer(judged), reasons: recordReasons(record, leapTable) });
  return parts;
}

export const auditNumber = (audit: VerifiedBundle | null): number | null => audit?.statement.sequence ?? null;

export const leaseEnd = (audit: VerifiedBundle | null): TaiNs | null =>
  audit && taiNs(audit.statement.measuredAt.earliest + audit.statement.lease);

/** For what would be a No if the evidence showed that no release or pass followed. */
function mayHaveEnded(prohibition: Reason, { isOfAnotherMoment, askAgainAt }: JudgedMoment): Reason {
  const evidence = isOfAnotherMoment ? 'ofAnotherMoment' : askAgainAt === undefined ? 'silent' : 'tooOld';
  return { code: 'PROHIBITION_MAY_HAVE_ENDED', quoted: [prohibition], evidence };
}

function clockReasons(judged: JudgedMoment): readonly Reason[] {
  const { clock, before, after, leapTable } = judged;
  if (clock.vouched) return [];
  if (clock.soFar === true) return [mayHaveEnded(failureReason(judged, 'no'), judged)];
  const audit = auditNumber(before);
  const between = { before: audit, after: auditNumber(after) };
  switch (clock.because) {
    case 'NO_AUDIT_BEFORE':
      return [{ code: 'NO_AUDIT_BEFORE' }];
    case 'NO_AUDIT_AFTER':
      if (judged.withoutInterlock) return [{ code: 'NO_SPOT_CHECK_AFTER' }];
      return [{ code: 'NO_AUDIT_AFTER', audit, end: leaseEnd(before), leapTable }];
    case 'AUDIT_FAILED':
      return [failureReason(judged, clockAnswer(judged))];
    case 'CERTIFICATE_ENDED': {
      const end = before?.statement.validity.to.tai ?? null;
      return [{ code: 'CERTIFICATE_ENDED', audit, end, after: between.after, leapTable }];
    }
    case 'AUDITS_TOO_FAR_APART':
      return [{ code: 'AUDITS_TOO_FAR_APART', ...between, interval: before && intervalOf(before) }];
    default:
      return [{ code: clock.because, ...between }];
  }
}

/** @param answer of the part that the failure decides */
function failureReason({ failure, after, moment, leapTable }: JudgedMoment, answer: PartAnswer): Reason {
  if (failure?.time == null) return { code: 'AUDIT_FAILED_UNDATED', audit: failure?.sequence ?? null };
  const audit = failure.sequence;
  if (after !== null && audit > after.statement.sequence)
    return { code: 'AUDIT_FAILED_CONCURRENTLY', audit, after: auditNumber(after) };
  const failed = { audit, at: taiNs(failure.time), leapTable };
  if (answer === 'no') return { code: 'AUDIT_FAILED', ...failed };
  return { code: failure.time > moment.latest ? 'AUDIT_FAILED_LATER' : 'AUDIT_FAILED_NEARBY', ...failed };
}

function issuingReasons(judged: JudgedMoment): readonly Reason[] {
  const { issuing, before, after } = judged;
  if (issuing.permitted) return [];
  switch (issuing.because) {
    case 'NO_INTERLOCK':
      return [];
    case 'NO_AUDIT_BEFORE':
      return [{ code: 'NO_AUDIT_BEFORE' }];
    case 'NOT_YET_CERTIFIED':
      return [{ code: 'NOT_YET_CERTIFIED', audit: auditNumber(before) }];
    case 'LEASE_ENDED':
      return [leaseReason(judged)];
    case 'AUDIT_FAILED':
      if (issuing.soFar) return [mayHaveEnded(failureReason(judged, 'no'), judged)];
      return [failureReason(judged, issuingAnswer(judged))];
    case 'RESTRICTED':
      if (issuing.restriction === null) return [{ code: 'TSA_STOPPED_UNDATED' }];
      if (issuing.soFar) return [mayHaveEnded(restrictionReason(issuing.restriction, judged), judged)];
      return [(issuing.partly ? nearbyRestrictionReason : restrictionReason)(issuing.restriction, judged)];
    case 'RESTRICTED_BETWEEN':
      return [{ code: 'RESTRICTION_UNDATED', after: auditNumber(after) }];
  }
}

function leaseReason(judged: JudgedMoment): Reason {
  const { inForce, clock, leapTable } = judged;
  if (inForce === null) return { code: 'LAST_LEASE_ENDED' };
  const audit = auditNumber(inForce);
  if (inForce.statement.lease === 0n && clock.vouched) return { code: 'NO_LEASE_GIVEN', audit };
  const code = issuingAnswer(judged) === 'no' ? 'LEASE_ENDED' : 'LEASE_NOT_RENEWED';
  return { code, audit, end: leaseEnd(inForce), leapTable };
}

const restrictionCodes = {
  stopped: 'TSA_STOPPED',
  released: 'RELEASED_WITHOUT_PASS',
  keySuspended: 'DEVICE_KEY_SUSPENDED',
  keyCompromised: 'DEVICE_KEY_REFUSED',
} as const;

function restrictionReason(
  { kind, from, by = from, undated, reason, leaf }: Restriction,
  { leapTable, moment }: JudgedMoment,
): Reason {
  const begun = undated?.latest ?? by;
  const values = { isUndated: undated !== undefined, leaf, text: reason, leapTable };
  if (begun <= moment.earliest) return { code: restrictionCodes[kind], at: taiNs(begun), ...values };
  // An undated release may have come after the moment. The prohibition then rests on the stop that it lifts.
  return { code: 'STOPPED_WITHOUT_PASS', at: taiNs(undated?.stoppedBy ?? by), ...values };
}

function nearbyRestrictionReason(
  { kind, from, by, undated, leaf }: Restriction,
  { leapTable, moment }: JudgedMoment,
): Reason {
  const latest = undated?.latest ?? by;
  return {
    code: 'RESTRICTION_NEARBY',
    kind,
    leaf,
    at: taiNs(from),
    latest: latest === undefined ? null : taiNs(latest),
    lacksDate: undated !== undefined && from <= moment.earliest && moment.earliest < undated.latest,
    leapTable,
  };
}

export function signerReasons(signer: SignerAnswer): readonly Reason[] {
  if (signer.registered) return [];
  switch (signer.because) {
    case 'ALGORITHM_NOT_JUDGED':
      return [{ code: 'TOKEN_ALGORITHM_NOT_JUDGED', algorithm: signer.algorithm }];
    case 'NO_AUDIT_BEFORE':
      return [{ code: 'UNITS_NOT_NAMED' }];
    case 'SIGNATURE_WRONG':
      return [{ code: 'TOKEN_SIGNATURE_WRONG' }];
    default:
      return [{ code: signer.because }];
  }
}

/** Since when the token is on record, or why it is not. */
export function recordReasons(record: RecordAnswer, leapTable: LeapTable): readonly Reason[] {
  if (record.recorded) return [{ code: 'TOKEN_ON_RECORD', at: record.since, leapTable }];
  if (record.askAgainAt !== undefined)
    return [
      { code: 'NOT_ON_RECORD_YET' },
      { code: 'CHECK_WITH_LATER_EVIDENCE', at: record.askAgainAt, leapTable },
    ];
  return [{ code: record.because === 'OUTSIDE_WINDOW' ? 'RECORD_OUTSIDE_WINDOW' : record.because }];
}
