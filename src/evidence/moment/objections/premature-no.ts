/**
 * Keeps a verifier from saying No to a good token. A stop, a refused key or a failed audit forbids issuing only until a release or a pass
 * follows, so a No needs evidence that none followed up to the token's time. Without such evidence the No is *premature*, and the
 * answer is Not shown.
 *
 *   the log            ── stop ───────────── release ── pass ── token ──────────▶
 *   old checkpoint     ──────────]                                  not shown
 *   new checkpoint     ───────────────────────────────────────────────]   yes
 *
 * Records from after the moment can prove that nothing followed, because they count the restrictions and the audit certificates. The date of a
 * checkpoint proves nothing, because a bracket holds only chosen records, and its sender can leave a release out. So without records from after
 * the moment, a No is given only by a program that has just searched the log itself.
 *
 * A No about a token also needs to know every device that may have made the token. For example, a failed host is replaced, and the new host
 * takes over its unit. A bracket of the old host from before the replacement proves that this host was forbidden, but not that it still had
 * the key when the token was made.
 */

import { equalBytes } from '#base/bytes.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { auditsAround, endOf } from '../audits.js';
import type { ClockAnswer } from '../clock.js';
import type { DeviceCase } from '../cases/device-case.js';
import { deviceStatesDuring } from '../device-state.js';
import type { FileContents } from '../evidence.js';
import { hasRestrictionsUpTo, type NotPermitted } from '../issuing.js';
import { possiblyOwnFiles } from './own-bracket.js';

/** What a No may take for granted about the time up to the end of the moment. */
export interface Completeness {
  readonly holdsEveryRelease: boolean;
  readonly holdsEveryPass: boolean;
}

export const COMPLETE: Completeness = { holdsEveryRelease: true, holdsEveryPass: true };

/** What the records prove, whichever moment they were fetched for. */
export function provenCompleteness(asked: DeviceCase): Completeness {
  if (hasLaterAudit(asked)) return COMPLETE;
  return { holdsEveryRelease: provesNoRelease(asked), holdsEveryPass: provesNoPass(asked) };
}

/** With an audit after the moment, ../issuing.ts and ../clock.ts compare the numbers in the audits on both sides. */
const hasLaterAudit = ({ evidence, moment }: DeviceCase): boolean =>
  auditsAround(evidence.passes, moment).after !== null;

/**
 * Whether a record from after the moment counts the device's restrictions, and the evidence holds each since the audit in force. For
 * example, the daily record of a stopped TSA counts one restriction more than its last audit, and that one is the stop.
 */
function provesNoRelease({ evidence, moment }: DeviceCase): boolean {
  const { inForce, before } = auditsAround(evidence.passes, moment);
  const audit = inForce ?? before;
  if (audit === null) return false;
  return evidence.standings.some(
    ({ time, restrictions }) => time >= moment.latest && hasRestrictionsUpTo(restrictions, evidence, audit),
  );
}

/**
 * Whether a record from after the moment says that the last audit in the evidence is the device's last. For example, the daily record of a
 * failed TSA says that its lease has lapsed after certificate 6, and the bracket holds certificate 6.
 */
function provesNoPass({ evidence: { passes, lapses }, moment }: DeviceCase): boolean {
  const lastCertificate = passes.length === 0 ? 0 : passes.at(-1)?.number;
  return lapses.some(({ until, certificates }) => until >= moment.latest && certificates === lastCertificate);
}

/** What is known about the evidence that can decide a premature No. */
export interface NeededEvidence {
  readonly mayBeForbidden: true;
  /**
   * The moment's own bracket with this date or a later one shows a release or a pass, if there was one. Absent if the evidence already looks
   * like that bracket: a stopped TSA may get no further record until its release, which may never come.
   */
  readonly askAgainAt?: TaiNs;
  /** The given evidence is new enough, but it was fetched for another moment. */
  readonly isOfAnotherMoment?: true;
}

/**
 * Whether the token may be of a partner whom the evidence does not name. That does not matter for a token on record, whose list names its
 * device, or for a question about a time.
 */
const mayBeOfUnknownPartner = ({ signer, record, statesDuring }: DeviceCase): boolean =>
  signer !== null && record?.recorded !== true && statesDuring.mayHidePartner;

/** Whether the token may be of such a partner, or the key may have moved or been renewed by records that the evidence lacks. */
export function mayBeOfUnknownDevice(asked: DeviceCase): boolean {
  const { signer, statesDuring, keyHeld } = asked;
  return signer !== null && (!statesDuring.isProven || keyHeld === 'partly' || mayBeOfUnknownPartner(asked));
}

/**
 * Whether any file shows a recovery, and no complete doubts of the device show it too. The records that are left prove a lapse just as well
 * if passes were lost, and only the doubts tell the two apart. A program that has just searched the log has read the doubts there.
 */
export function mayHideLostRecords({ evidence, doubts, fetchedUnder }: DeviceCase): boolean {
  const { file, recoveries = 0 } = doubts;
  const shown = Math.max(evidence.recoveries.length, recoveries);
  if (shown === 0 || fetchedUnder !== undefined) return false;
  return file?.complete !== true || file.recoveries.length < shown;
}

/** Null if no release, pass or device can be missing from the evidence. */
export const evidenceNeededForNo = (asked: DeviceCase): NeededEvidence | null =>
  recordsNeededForNo(asked) ?? (mayHideLostRecords(asked) ? { mayBeForbidden: true } : null);

/** Null if the evidence has an audit after the moment and hides no device, or if the program has searched the log up to after the moment. */
function recordsNeededForNo(asked: DeviceCase): NeededEvidence | null {
  if (hasLaterAudit(asked) && !mayBeOfUnknownDevice(asked)) return null;
  const { evidence, moment, claimed = moment, fetchedUnder } = asked;
  const isNewAndWhole = (files: readonly FileContents[]): boolean =>
    reachesPast(files, asked) && namesEveryPartner(files, asked);
  const fetched = evidence.files.filter(
    ({ checkpoint }) => fetchedUnder !== undefined && equalBytes(checkpoint, fetchedUnder),
  );
  if (isNewAndWhole(fetched)) return null;
  if (possiblyOwnFiles(evidence, claimed).some(isNewAndWhole)) return { mayBeForbidden: true };
  return {
    mayBeForbidden: true,
    askAgainAt: neededDate(asked),
    ...(reachesPast(evidence.files, asked) && { isOfAnotherMoment: true }),
  };
}

/** The own files hold the changes of the group around the moment, so files that skip such changes are not the own files. */
function namesEveryPartner(files: readonly FileContents[], asked: DeviceCase): boolean {
  const { evidence, moment } = asked;
  const states = evidence.standings.filter(({ leaf }) => files.some(({ leaves }) => leaves.includes(leaf)));
  const statesDuring = deviceStatesDuring(states, auditsAround(evidence.passes, moment), moment);
  return !mayBeOfUnknownPartner({ ...asked, statesDuring });
}

/** Checkpoints are dated in whole seconds, rounded down. */
const secondOf = (time: bigint): bigint => time - (time % NS_PER_S);

function neededDate({ doubts, moment }: DeviceCase): TaiNs {
  const afterMoment = secondOf(moment.latest) + NS_PER_S;
  // Nothing is released or certified after the closing, and the last checkpoint may be years older than the moment.
  const closedAt = (doubts.file?.closed ?? doubts.closed)?.at ?? afterMoment;
  return taiNs(closedAt < afterMoment ? secondOf(closedAt) : afterMoment);
}

/** Whether a checkpoint or a record in these files is from after the moment. */
function reachesPast(files: readonly FileContents[], asked: DeviceCase): boolean {
  const { passes, failures, restrictions, standings: deviceStates } = asked.evidence;
  const isGiven = ({ leaf }: { readonly leaf: number }): boolean =>
    files.some(({ leaves }) => leaves.includes(leaf));
  const recorded = [
    ...passes.filter(isGiven).flatMap((pass) => [endOf(pass), pass.issued]),
    ...[...failures, ...deviceStates].filter(isGiven).flatMap(({ time }) => time ?? []),
    ...restrictions.filter(isGiven).map(({ from, by = from }) => by),
  ];
  if (recorded.some((time) => time >= asked.moment.latest)) return true;
  const needed = neededDate(asked);
  return files.some(({ signedAt }) => signedAt >= needed);
}

/** Takes back a No about the clock if the evidence may lack a pass after the failed audit. */
export const clockSoFar = (clock: ClockAnswer, { holdsEveryPass }: Completeness): ClockAnswer =>
  !holdsEveryPass && !clock.vouched && clock.throughout === true
    ? { vouched: false, because: clock.because, soFar: true }
    : clock;

/** The same for a reason against issuing. The end of a lease is a No only by a later record, so that reason is never premature. */
export function objectionSoFar(objection: NotPermitted, completeness: Completeness): NotPermitted {
  const { because, restriction, partly } = objection;
  if (partly === true || (because !== 'RESTRICTED' && because !== 'AUDIT_FAILED')) return objection;
  // Only a release ends a stop. The other prohibitions end with the next audit that is passed.
  const lasts =
    restriction?.kind === 'stopped' ? completeness.holdsEveryRelease : completeness.holdsEveryPass;
  return lasts ? objection : { ...objection, partly: true, soFar: true };
}
