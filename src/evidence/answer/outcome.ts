/**
 * What one source of evidence proves about a token by itself, such as a bracket or a coverage statement. An
 * outcome is a fact, and no verdict: ./decide/token.ts weighs the outcomes of all sources.
 */

import type { PosixSeconds } from '#base/calendar.js';
import type { TaiNs } from '#base/time/types.js';
import type { Overdue } from '../age/overdue.js';
import type { Closing } from '../doubts/closing.js';
import type { Basis } from '../moment/basis.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';
import type { RecordAnswer } from '../moment/recording.js';
import { settlementTime } from '../age/settlement.js';
import { areSameReasons, distinctReasons, type Reason, type Refusal } from '../reasons/reason.js';
import { answerOfRefusal, type Answer, type Judged } from '../moment/rules/answer.js';
import { momentReasons, type Grounds } from './moment-reasons.js';
import { theftAmong } from '../moment/doubts/theft.js';
import { factsOfMoment, weightOf, type TokenFacts } from './token-facts.js';
import { tsaNameIn } from './tsa-name.js';

export interface SourceOutcome {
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
  /** The evidence is of a device that is not shown to have had the token's key, or its audits are of other moments or do not verify. */
  readonly isOfOtherDevice?: true;
  /** None of the units that the evidence proves is the token's. For a document, that is no evidence at all. */
  readonly isSignerUnknown?: true;
  /** The signer is unknown, but newer evidence of this TAA may name it. */
  readonly mayBecomeKnown?: true;
  /** It is in doubt only by a proposal, about which people have yet to decide. */
  readonly awaitsDecision?: true;
  /** When the key that signed the token was reported stolen. A token that is on record keeps its yes. */
  readonly theftReportedAt?: TaiNs;
  /** Present if the evidence shows that the TAA has closed. */
  readonly closed?: Closing;
  readonly isAccuracyDisproved?: true;
  /** When the registered certificate of its unit ends. */
  readonly certificateEnds?: PosixSeconds;
  /** The hourly list files that could show its record, and are not given. Empty if no evidence file says that there may be any. */
  readonly missingLists?: readonly string[];
  /** What the evidence behind this outcome proves. Absent if no evidence stands behind it. */
  readonly facts?: TokenFacts;
}

const unattributed = { tsa: null, device: null, knownAt: null } as const;

/** An outcome that names no TSA, because no evidence stands behind it. */
export const bareOutcome = (answer: Answer, reasons: readonly Reason[]): SourceOutcome => ({
  ...unattributed,
  answer,
  reasons,
});

export const forgedToken = bareOutcome('altered', [{ code: 'TOKEN_SIGNATURE_WRONG' }]);

export const unverifiedEvidence = (refusal: Refusal, answer: Answer = 'notShown'): SourceOutcome =>
  bareOutcome(answer, [{ code: 'EVIDENCE_NOT_VERIFIED', refusal }, { code: 'GET_EVIDENCE_AGAIN' }]);

/** Whether the evidence behind this outcome has nothing to do with the token. Any other evidence then knows more. */
export const isUnrelated = (
  verdict: Partial<Pick<SourceOutcome, 'isOfOtherDevice'>> & { readonly answer: string },
): boolean => verdict.answer === 'notShown' && verdict.isOfOtherDevice === true;

/** Whether either outcome can stand for the other, also beside the evidence of further TAAs. */
export const saysTheSame = (a: SourceOutcome, b: SourceOutcome): boolean =>
  a.answer === b.answer &&
  a.isSignerUnknown === b.isSignerUnknown &&
  areSameReasons(a.reasons, b.reasons) &&
  weightOf(a.facts) === weightOf(b.facts);

/** The same outcome, with further reasons after its own. */
export const withReasons = <T extends Pick<SourceOutcome, 'reasons'>>(
  outcome: T,
  further: readonly Reason[],
): T =>
  further.length === 0 ? outcome : { ...outcome, reasons: distinctReasons([...outcome.reasons, ...further]) };

/** Shortens the answer of the single audits to what fits a row. */
export function summariseMoment(judged: JudgedMoment | MomentRefusal): SourceOutcome {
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

export type Outcome = Omit<SourceOutcome, keyof typeof unattributed>;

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
