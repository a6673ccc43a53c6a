/**
 * Shortens the answer about one token to what `taactl check` shows the holder of a document: the answer, its reasons, and the facts that
 * programs read. Every source of evidence gives its answers in this form.
 */

import type { PosixSeconds } from '#base/calendar.js';
import type { TaiNs } from '#base/time/types.js';
import type { Overdue } from '../age/overdue.js';
import type { Closing } from '../doubts/closing.js';
import type { AuditAnchor } from '../moment/anchors.js';
import type { Basis } from '../moment/basis.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';
import type { RecordAnswer } from '../moment/recording.js';
import { settlementTime } from '../age/settlement.js';
import { areSameReasons, distinctReasons, type Reason, type Refusal } from '../reasons/reason.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { answerOfRefusal, type Answer, type Judged } from './answer.js';
import { momentReasons, type Grounds } from './moment-reasons.js';
import { bestProspect } from './prospects.js';
import { theftAmong } from './theft.js';
import { factsOfMoment, weightOf, type TokenFacts } from './token-facts.js';
import { tsaNameIn } from './tsa-name.js';

/** A TAA that a check trusts. */
export interface TaaName {
  /** Its cluster id. If two TAAs of the check have the same id, the beginning of the fingerprint follows. */
  readonly name: string;
  /** Its fingerprint: the hash of its genesis, in hexadecimal. */
  readonly hash: string;
}

/** What a TAA says about a token whose answer another TAA decided. */
export interface OtherTaa extends TaaName {
  readonly answer: Answer | 'noEvidence';
  /** Its evidence proves that it served the TSA at the time of the token. */
  readonly isServed: boolean;
}

/** The answer for one token, with its reasons and the TSA that made it. */
export interface Verdict {
  readonly answer: Answer;
  readonly reasons: readonly Reason[];
  readonly tsa: string | null;
  readonly device: string | null;
  readonly knownAt: TaiNs | null;
  /** What a yes or a provisional answer rests on. */
  readonly basis?: Basis;
  /** Since when the token is on record. */
  readonly recordedAt?: TaiNs;
  /** Two sites, asked after the token, agreed with the time that the token was checked against. */
  readonly isConfirmed?: true;
  /** From when on new evidence can show the record of a new token, settle a provisional answer, or show a no. */
  readonly askAgainAt?: TaiNs;
  /** Why this provisional answer cannot just wait. `taactl` then exits with 6. */
  readonly overdue?: Overdue;
  /** The answer would be No if the evidence were shown to lack no release, pass or move of the key. */
  readonly mayBeForbidden?: true;
  /** The evidence is of a device that is not shown to have had the token's key, or its audits are of other moments or do not verify. */
  readonly isOfOtherDevice?: true;
  /** None of the units that the evidence proves is the token's. For a document, that is no evidence at all. */
  readonly isSignerUnknown?: true;
  /** It is in doubt only by a proposal, about which people have yet to decide. */
  readonly awaitsDecision?: true;
  /** When the key that signed the token was reported stolen. A token that is on record keeps its yes. */
  readonly theftReportedAt?: TaiNs;
  /** Present if the evidence shows that the TAA has closed. */
  readonly closed?: Closing;
  /** By when an outside service saw the token's record. Present only if an outside date was demanded. */
  readonly outsideDate?: AuditAnchor;
  readonly isAccuracyDisproved?: true;
  /** When the registered certificate of its unit ends. */
  readonly certificateEnds?: PosixSeconds;
  /** The hourly list files that could show its record, and are not given. Empty if no evidence file says that there may be any. */
  readonly missingLists?: readonly string[];
  /** What the evidence behind this verdict proves. Absent if no evidence stands behind it. */
  readonly facts?: TokenFacts;
  /** The TAA whose evidence decided. A judge that knows only one TAA may leave it out. */
  readonly taa?: TaaName;
  /** Present if the check has several TAAs. */
  readonly otherTaas?: readonly OtherTaa[];
}

/** What a judge may offer beside its answers. */
export interface JudgeHints {
  /** Whether a unit in the evidence signed the token. A slow judge offers this, and is then spared the tokens outside the period. */
  readonly knowsSigner?: (token: TimeStampToken) => Promise<boolean>;
  /** Announces the tokens that will be judged next, so that a judge can fetch their evidence together. No answer may depend on it. */
  readonly expect?: (tokens: readonly TimeStampToken[]) => void;
}

/** Gives a check of documents the verdict for each token. */
export interface Judge extends JudgeHints {
  /** Must verify the token's signature. @returns null if no unit in the evidence signed it */
  (token: TimeStampToken, bytes: Uint8Array): Verdict | null | Promise<Verdict | null>;
}

const unattributed = { tsa: null, device: null, knownAt: null } as const;

/** A verdict that names no TSA, because no evidence stands behind it. */
export const bareVerdict = (answer: Answer, reasons: readonly Reason[]): Verdict => ({
  ...unattributed,
  answer,
  reasons,
});

export const forgedToken = bareVerdict('altered', [{ code: 'TOKEN_SIGNATURE_WRONG' }]);

export const unverifiedEvidence = (refusal: Refusal, answer: Answer = 'notShown'): Verdict =>
  bareVerdict(answer, [{ code: 'EVIDENCE_NOT_VERIFIED', refusal }, { code: 'GET_EVIDENCE_AGAIN' }]);

/**
 * Why a subscriber gets no evidence for a token of a unit that it has removed, or registered only later. The reasons are the same whether or
 * not another subscriber had the unit at the token's time, so they reveal nothing about other subscribers.
 */
export const unitNotHeld: readonly Reason[] = [
  { code: 'UNIT_NOT_HELD' },
  { code: 'ASK_TAA_TO_CHECK' },
  { code: 'PROVE_UNIT_NOT_HELD' },
];

/** Whether the evidence behind this verdict has nothing to do with the token. Any other evidence then knows more. */
export const isUnrelated = (
  verdict: Partial<Pick<Verdict, 'isOfOtherDevice'>> & { readonly answer: string },
): boolean => verdict.answer === 'notShown' && verdict.isOfOtherDevice === true;

/** Whether either verdict can stand for the other, also beside the evidence of further TAAs. */
export const saysTheSame = (a: Verdict, b: Verdict): boolean =>
  a.answer === b.answer &&
  a.isSignerUnknown === b.isSignerUnknown &&
  areSameReasons(a.reasons, b.reasons) &&
  weightOf(a.facts) === weightOf(b.facts);

/** The same verdict or outcome, with further reasons after its own. */
export const withReasons = <T extends Pick<Verdict, 'reasons'>>(outcome: T, further: readonly Reason[]): T =>
  further.length === 0 ? outcome : { ...outcome, reasons: distinctReasons([...outcome.reasons, ...further]) };

/** Shortens the answer of the single audits to what fits a row. */
export function summariseMoment(judged: JudgedMoment | MomentRefusal): Verdict {
  if (!judged.ok) return unverifiedEvidence(judged, answerOfRefusal(judged.codes) ?? 'notShown');
  const { device, knownAt, signer, isOfOtherDevice } = judged;
  const outcome = summariseGrounds(judged, momentReasons(judged));
  // The outcome has a time of its own if the token's record may still be on its way.
  const askAgainAt = outcome.askAgainAt ?? nextEvidenceAt(judged);
  const facts = factsOfMoment(judged);
  return {
    ...outcome,
    ...(facts.key && theftAmong([...judged.stolenUnits, ...judged.doubts.inForce], facts.key)),
    facts,
    // An unrelated TSA must not be named as the maker of the token.
    tsa: isOfOtherDevice ? null : tsaNameIn(judged),
    device: isOfOtherDevice ? null : device,
    knownAt,
    ...(askAgainAt !== undefined && { askAgainAt }),
    ...(judged.mayBeForbidden && { mayBeForbidden: true as const }),
    ...(isOfOtherDevice && { isOfOtherDevice: true as const }),
    ...(signer?.registered === true && { certificateEnds: signer.unit.notAfter }),
  };
}

/** From when on new evidence can settle a provisional answer, or decide a premature No. A TAA that has closed makes no new evidence. */
function nextEvidenceAt(judged: JudgedMoment): TaiNs | undefined {
  const { missing, doubts, askAgainAt, overdue } = judged;
  if (doubts.closed !== undefined || overdue !== undefined) return undefined;
  const isUnsettled = missing.includes('settlement') || missing.includes('nextAudit');
  return isUnsettled ? settlementTime(judged) : askAgainAt;
}

export type Outcome = Omit<Verdict, keyof typeof unattributed>;

/** What a row says about an answer, whether it comes from a bracket or from a coverage statement. */
export function summariseGrounds(
  judged: Grounds & Pick<Judged, 'doubts' | 'overdue'>,
  reasons: readonly Reason[],
): Outcome {
  const { answer, basis, record, doubts, disprovedAccuracy, overdue } = judged;
  return {
    answer,
    reasons,
    ...(basis !== null && { basis }),
    ...(overdue && { overdue }),
    ...(doubts.closed && { closed: doubts.closed }),
    ...(answer === 'inDoubt' && doubts.awaitsDecision && { awaitsDecision: true }),
    ...((disprovedAccuracy?.stated ?? 0n) > 0n && { isAccuracyDisproved: true }),
    ...(record && recordFields(record)),
  };
}

function recordFields(record: RecordAnswer): Partial<Outcome> {
  if (record.recorded) return { recordedAt: record.since, ...(record.confirmed && { isConfirmed: true }) };
  if (record.because === 'LIST_NOT_GIVEN') return { missingLists: [] };
  return record.askAgainAt === undefined ? {} : { askAgainAt: record.askAgainAt };
}

/**
 * Turns a Yes into a provisional answer.
 * @param reasons include those of the verdict, and advice
 */
export function asProvisional(verdict: Verdict, reasons: readonly Reason[]): Verdict {
  if (verdict.answer === 'provisional') return { ...verdict, reasons };
  const prospect = bestProspect(verdict.answer === 'yesWithoutInterlock', verdict.isConfirmed === true);
  return { ...verdict, answer: 'provisional', reasons: [...reasons, prospect] };
}
