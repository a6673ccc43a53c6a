/**
 * Chooses the reasons for an answer that rests on individual audits, and not on a coverage statement: which device and which part of the
 * answer (./parts.ts) decided, and what the user can do. The short result for the holder of a document and the full description for an auditor
 * both use `momentReasons`.
 */

import type { TaiNs } from '#base/time/types.js';
import { settlementTime } from '../age/settlement.js';
import { claimedMoment } from '../moment/accuracy.js';
import { countsRestrictions, isFromTwoSites } from '../moment/facts.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import { distinctReasons, hasReason, type Reason } from '../reasons/reason.js';
import { coveredReasons } from './covered-reason.js';
import { contradictionReasons, doubtReasons } from './doubt-reasons.js';
import { listParts, recordReasons, signerReasons, type Part } from './parts.js';

export function momentReasons(judged: JudgedMoment): readonly Reason[] {
  const causes = judged.covered
    ? coveredReasons(judged, finalOn(judged))
    : [...momentCause(judged), ...undecidedReasons(judged)];
  return distinctReasons([
    ...(lacksFinalEvidence(judged) ? [{ code: 'ADD_FINAL_EVIDENCE' } as const] : []),
    ...causes,
    ...(lacksEvidence(judged) ? [{ code: 'CHECK_AGAIN' } as const] : []),
    ...groundReasons(judged),
    ...contradictionReasons(judged.doubts.contradiction),
  ]);
}

const hasOtherSigner = ({ signer }: JudgedMoment): boolean =>
  signer?.registered === false && ['ANOTHER_SIGNER', 'NO_AUDIT_BEFORE'].includes(signer.because);

/** Whether newer evidence of the same TSA may name a signer that this evidence does not know. */
export const mayNameSignerLater = (judged: JudgedMoment): boolean =>
  (lacksFinalEvidence(judged) || lacksEvidence(judged)) && !hasOtherSigner(judged);

/** Whether the answer is Not shown because a part of the evidence is missing, which a newer proof file may have. */
function lacksEvidence(judged: JudgedMoment): boolean {
  const { answer, mayBeForbidden, clock, doubts, failure, group, signer, unexplained } = judged;
  if (answer !== 'notShown' || mayBeForbidden || doubts.closed !== undefined) return false;
  if (signer?.registered === false && signer.because === 'UNITS_NOT_GIVEN') return true;
  if (group.some(({ state }) => state === 'notGiven')) return true;
  if (judged.isOfOtherDevice) return false;
  return (
    unexplained !== null || failure?.time === null || (!clock.vouched && clock.because === 'NO_AUDIT_AFTER')
  );
}

/** The closing itself settles nothing, because a doubts file does not show a stop that was recorded late. */
function lacksFinalEvidence({ doubts, missing, record, askAgainAt }: JudgedMoment): boolean {
  if (doubts.closed === undefined || missing.includes('record')) return false;
  return (
    missing.length > 0 ||
    askAgainAt !== undefined ||
    (record?.recorded === false && record.askAgainAt !== undefined)
  );
}

/** Null for audits of early versions, whose answer no later evidence makes final. */
function finalOn(judged: JudgedMoment): TaiNs | null {
  const { withoutInterlock, inForce } = judged;
  return withoutInterlock || (inForce !== null && countsRestrictions(inForce))
    ? settlementTime(judged)
    : null;
}

/** In a group, the parts describe one device, and so does what they lack. */
export const decidingDevice = (judged: JudgedMoment): JudgedMoment =>
  judged.group.find(({ device }) => device === judged.device)?.judged ?? {
    ...judged,
    moment: claimedMoment(judged),
  };

/** The cause of the answer, for the whole group if the token's unit serves several devices. */
export function momentCause(judged: JudgedMoment): readonly Reason[] {
  const { group, answer, device, record, leapTable, mayBeForbidden, isOfOtherDevice } = judged;
  const because = deviceCause(decidingDevice(judged));
  const count = group.length;
  if (count === 0 || (answer !== 'no' && answer !== 'notShown')) return because;
  const absent = group.filter(({ state }) => state === 'notGiven').map((member) => member.device);
  if (absent.length > 0) return [{ code: 'GROUP_EVIDENCE_MISSING', count, absent }];
  if (isOfOtherDevice) return because;
  if (answer === 'notShown' && !mayBeForbidden && record?.recorded === false)
    return recordReasons(record, leapTable);
  return [{ code: answer === 'no' ? 'NO_DEVICE_PERMITTED' : 'DEVICE_UNKNOWN', count, device, because }];
}

/** The cause of the answer of one device. */
export function deviceCause(judged: JudgedMoment): readonly Reason[] {
  const [doubt] = judged.answer === 'inDoubt' ? judged.doubts.inForce : [];
  if (doubt !== undefined) return doubtReasons(doubt, judged.leapTable);
  if (judged.isOfOtherDevice) return otherDeviceCause(judged);
  if (isNoWithheldForRecovery(judged)) return [{ code: 'RECOVERY_UNEXPLAINED' }];
  const unproven = findUnprovenNo(judged);
  if (unproven !== undefined) return [{ code: 'OTHER_DEVICE_POSSIBLE', quoted: unproven.reasons }];
  const decisive = findDecisivePart(judged);
  if (decisive !== undefined) return decisive.reasons;
  if (isConfirmed(judged.record)) return [{ code: 'DEVICE_CONFIRMED' }];
  if (!judged.withoutInterlock) return [{ code: 'DEVICE_VOUCHED' }];
  return [{ code: 'DEVICE_SPOT_CHECKED', isFromTwoSites: isFromTwoSites(judged) === true }];
}

/** For evidence of a device that is not shown to have had the token's key. */
const otherDeviceCause = ({ signer }: JudgedMoment): readonly Reason[] =>
  signer?.registered === false && signer.because !== 'NO_AUDIT_BEFORE'
    ? signerReasons(signer)
    : [{ code: 'KEY_NOT_SHOWN' }];

const mayHaveEnded = ({ reasons }: Part): boolean => hasReason(reasons, 'PROHIBITION_MAY_HAVE_ENDED');

/** The part that gives the answer of one device; undefined if the answer is covered, or no part gives it. */
export function findDecisivePart(judged: JudgedMoment): Part | undefined {
  const parts = judged.covered ? [] : listParts(judged).filter(({ answer }) => answer === judged.answer);
  // The signer comes before the clock: this TSA's clock is irrelevant if another TSA signed the token.
  return parts.find(mayHaveEnded) ?? parts.find(({ field }) => field === 'signer') ?? parts[0];
}

/** The part that says No although the device's answer does not, because the evidence may hide another device with the same key. */
export const findUnprovenNo = (judged: JudgedMoment): Part | undefined =>
  judged.mayBeForbidden ? listParts(judged).find(({ answer }) => answer === 'no') : undefined;

/** Current doubts decide such a No. They do not show whether a prohibition has ended. */
const isNoWithheldForRecovery = (judged: JudgedMoment): boolean =>
  judged.unexplained === 'recovery' && findUnprovenNo(judged) !== undefined;

/** Which other evidence could decide. Empty unless this evidence is of another device, or may lack a record that would take back a No. */
function undecidedReasons(judged: JudgedMoment): readonly Reason[] {
  const { answer, mayBeForbidden } = judged;
  if (judged.isOfOtherDevice)
    return answer === 'notShown' && hasOtherSigner(judged) ? [{ code: 'GET_EVIDENCE_OF_SIGNER' }] : [];
  if (!mayBeForbidden) return [];
  const own = decidingDevice(judged);
  const prohibition = [own, ...judged.group.flatMap((member) => member.judged ?? [])]
    .flatMap(listParts)
    .find((part) => mayHaveEnded(part) || part.answer === 'no');
  // The cause of In doubt is the doubt, so the prohibition has not been named yet.
  const unnamed = answer === 'inDoubt' ? (prohibition?.reasons ?? []) : [];
  return [...unnamed, { code: 'MAY_BE_FORBIDDEN' }, ...adviceToDecide(judged, own)];
}

function adviceToDecide(judged: JudgedMoment, own: JudgedMoment): readonly Reason[] {
  const { askAgainAt, isOfAnotherMoment, signer, leapTable } = judged;
  if (askAgainAt === undefined && isNoWithheldForRecovery(own)) return [{ code: 'ADD_CURRENT_DOUBTS' }];
  // No date can be named, because a stopped TSA may get no further record until its release.
  if (askAgainAt === undefined) return [{ code: 'CHECK_AGAINST_LOG' }];
  if (!isOfAnotherMoment) return [{ code: 'CHECK_WITH_LATER_EVIDENCE', at: askAgainAt, leapTable }];
  const bracket: Reason = { code: 'GET_OWN_BRACKET', subject: signer === null ? 'moment' : 'token' };
  // Changes of units and partners are in the supplement, so even the token's own bracket may skip them.
  return findUnprovenNo(own) === undefined ? [bracket] : [bracket, { code: 'INCLUDE_SUPPLEMENT' }];
}

export type Grounds = Pick<
  JudgedMoment,
  'answer' | 'basis' | 'record' | 'leapTable' | 'disprovedAccuracy' | 'wrongClock'
>;

/** What follows the cause: what a Yes rests on, and what it does not say. */
export function groundReasons(grounds: Grounds): readonly Reason[] {
  const { answer, basis, record, leapTable, disprovedAccuracy, wrongClock } = grounds;
  // The record could lift the doubt of a stolen unit, so the reader must learn why it does not.
  if (basis === null && answer === 'inDoubt' && record?.recorded === false)
    return [...recordReasons(record, leapTable), ...adviceAboutRecord(grounds)];
  if (basis === null) return adviceAboutRecord(grounds);
  const reasons: Reason[] = [];
  if (basis !== 'unknown' && record === null) reasons.push({ code: 'YES_BASIS', basis });
  if (basis !== 'unknown' && record !== null) reasons.push(...recordReasons(record, leapTable));
  if (wrongClock) reasons.push({ code: 'WRONG_CLOCK_REPORTED', at: wrongClock.reported, leapTable });
  if ((disprovedAccuracy?.stated ?? 0n) > 0n) reasons.push({ code: 'ACCURACY_DISPROVED' });
  return reasons;
}

/** A token that is very new has its own advice in `recordReasons`. */
function adviceAboutRecord({ answer, record }: Grounds): readonly Reason[] {
  if (record?.recorded !== false || (answer !== 'notShown' && answer !== 'inDoubt')) return [];
  if (record.because === 'LIST_NOT_GIVEN') return [{ code: 'ADD_LIST' }];
  return record.because === 'NOT_ON_RECORD' && record.askAgainAt === undefined ? [{ code: 'ASK_TSA' }] : [];
}
