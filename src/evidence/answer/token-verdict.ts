/**
 * Shortens the answer about one token to what `taactl check` shows the holder of a document: the answer, its reason, and the facts that
 * programs read. Every source of evidence gives its answers in this form.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { overdueLast, type Overdue } from '../age/overdue.js';
import { answerOfRefusal, type Answer, type Judged } from './answer.js';
import { qualifiersOf, type Grounds } from './messages/basis.js';
import { afterClosing } from './messages/closing.js';
import { contradictionClause } from './messages/contradiction.js';
import { coveredReason } from './covered-reason.js';
import type { Closing } from '../doubts/closing.js';
import type { Contradiction } from '../doubts/histories.js';
import type { AuditAnchor } from '../moment/anchors.js';
import { settlementOf } from './messages/findings.js';
import { momentReason } from './messages.js';
import { checkAgain, prospectClause } from './prospects.js';
import { nextStep } from './reason.js';
import { refusalReason } from './messages/refusal.js';
import { objectionAmong, theftAmong, type Stance } from './stance.js';
import { bilingual, clausesOf, joinClauses, type Bilingual } from './text.js';
import { tsaNameIn } from './tsa-name.js';
import type { Basis } from '../moment/basis.js';
import { countsRestrictions } from '../moment/facts.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';
import type { RecordAnswer } from '../moment/recording.js';
import type { TimeStampToken } from '../time-stamp-token.js';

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

/** The answer for one token, with its reason and the TSA that made it. */
export interface TokenVerdict {
  readonly answer: Answer;
  /** Clauses without a final stop. A check of documents shows them as sentences. */
  readonly reason: Bilingual;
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
  /** It is in doubt only by a proposal, about which people have yet to decide. */
  readonly awaitsDecision?: true;
  /** When the newest doubt in force about a wrong clock with this key was reported. Only with the basis `sampled`, `hostClock` or `unknown`. */
  readonly wrongClockReportedAt?: TaiNs;
  /** When the key that signed the token was reported stolen. A token that is on record keeps its yes. */
  readonly theftReportedAt?: TaiNs;
  /** Present if the evidence shows that the TAA has closed. */
  readonly closed?: Closing;
  /** The TAA has closed, and its final export or its archive can say more than this evidence. */
  readonly needsFinalEvidence?: true;
  /** Present if two doubts files contradict each other. The doubts of both then count. */
  readonly contradiction?: Contradiction;
  /** By when an outside service saw the token's record. Present only if an outside date was demanded. */
  readonly outsideDate?: AuditAnchor;
  readonly isAccuracyDisproved?: true;
  /** The token states an accuracy about which its coverage statement is too coarse to decide. A bracket can. */
  readonly isAccuracyUnchecked?: true;
  /** When the registered certificate of its unit ends. */
  readonly certificateEnds?: PosixSeconds;
  /** The hourly list files that could show its record, and are not given. Empty if no evidence file says that there may be any. */
  readonly missingLists?: readonly string[];
  /** Present if a registered unit signed the token. */
  readonly stance?: Stance;
  /** The TAA whose evidence decided. A judge that knows only one TAA may leave it out. */
  readonly taa?: TaaName;
  /** Present if the check has several TAAs. */
  readonly otherTaas?: readonly OtherTaa[];
}

/** A function that gives `checkDocuments` the answer for each token. */
export interface TokenJudge {
  /** Must verify the token's signature. @returns null if no unit in the evidence signed it */
  (token: TimeStampToken, bytes: Uint8Array): TokenVerdict | null | Promise<TokenVerdict | null>;
  /** Whether a unit in the evidence signed the token. A slow judge offers this, and is then spared the tokens outside the period. */
  readonly knowsSigner?: (token: TimeStampToken) => Promise<boolean>;
  /** Announces the tokens that will be judged next, so that a judge can fetch their evidence together. No answer may depend on it. */
  readonly expect?: (tokens: readonly TimeStampToken[]) => void;
}

/** What the holder of a document can do about an answer that is not final. */
const steps = {
  fetchAgain: nextStep(
    'get the evidence again from the TSA or its TAA',
    'TSA または TAA から証拠を入手し直してください',
    'askForProof',
  ),
  addList: nextStep(
    "add the TSA's list of tokens for that hour",
    'その時間帯の TSA のトークン一覧を追加してください',
    'askForProof',
  ),
  askTsa: nextStep(
    'ask the TSA whether it issued this token',
    'このトークンを発行したかどうかを TSA に問い合わせてください',
    'askSender',
  ),
} as const;

const unattributed = { tsa: null, device: null, knownAt: null } as const;

export const forgedToken: TokenVerdict = {
  ...unattributed,
  answer: 'altered',
  reason: bilingual('the signature of the token is wrong', 'トークンの署名が正しくありません'),
};

/**
 * Why a subscriber gets no evidence for a token of a unit that it has removed, or registered only later. The words are the same whether or
 * not another subscriber had the unit at the token's time, so they reveal nothing about other subscribers.
 */
export const unitNotHeld = joinClauses(
  bilingual(
    "this token is of a time-stamping unit that you have registered, but none of your TSAs had that unit at the token's time",
    'このトークンは、登録したことのあるタイムスタンプユニットによるものですが、トークンの時点では、ご利用のどの TSA にもそのユニットは登録されていませんでした',
  ),
  nextStep(
    'only the TAA sees all TSAs, so for the answer ask its staff to run taactl check on the document',
    'すべての TSA を確認できるのは TAA だけです。判定が必要な場合は、この文書を taactl check で検証するよう TAA に依頼してください',
    'askForProof',
  ),
  nextStep(
    'if the token is a file of its own, taactl cert get DEVICE --token FILE proves that one TSA did not have the unit',
    'トークンが単独のファイルであれば、特定の TSA にそのユニットがなかったことを taactl cert get DEVICE --token FILE で証明できます',
    'askForProof',
  ),
);

/** Whether the evidence behind this verdict has nothing to do with the token. Any other evidence then knows more. */
export const isUnrelated = (
  verdict: Partial<Pick<TokenVerdict, 'isOfOtherDevice'>> & { readonly answer: string },
): boolean => verdict.answer === 'notShown' && verdict.isOfOtherDevice === true;

/** What speaks against a token counts, whichever evidence shows it. Otherwise the evidence that shows the most counts. */
const precedence: readonly Answer[] = [
  'altered',
  'no',
  'inDoubt',
  'yesWithoutInterlock',
  'yes',
  'provisional',
  'notShown',
];

export const confirmedFirst = (a: TokenVerdict, b: TokenVerdict): number =>
  Number(b.isConfirmed === true) - Number(a.isConfirmed === true);

export const byPrecedence = (a: TokenVerdict, b: TokenVerdict): number =>
  precedence.indexOf(a.answer) - precedence.indexOf(b.answer) || overdueLast(a, b) || confirmedFirst(a, b);

export const unverifiedEvidence = ({ en, ja }: Bilingual, answer: Answer = 'notShown'): TokenVerdict => ({
  ...unattributed,
  answer,
  reason: joinClauses(
    bilingual(
      `the evidence does not verify: ${en.replace(/\.$/, '')}`,
      `証拠を検証できません：${ja.replace(/。$/, '')}`,
    ),
    steps.fetchAgain,
  ),
});

/** The evidence was made before the time that it tells the reader to wait for, but the reader may come after that time. */
export function withoutPassedDate(verdict: TokenVerdict, now: TaiNs | undefined): TokenVerdict {
  if (now === undefined || verdict.askAgainAt === undefined || now < verdict.askAgainAt) return verdict;
  const clauses = clausesOf(verdict.reason).map((clause) => clause.afterAskAgainAt ?? clause);
  return { ...verdict, reason: joinClauses(...clauses) };
}

/** Shortens the result of `judgeMoment` for a token to what fits a row. */
export function verdictOfMoment(judged: JudgedMoment | MomentRefusal): TokenVerdict {
  if (!judged.ok)
    return unverifiedEvidence(refusalReason(judged), answerOfRefusal(judged.codes) ?? 'notShown');
  const { device, knownAt, signer, doubts } = judged;
  const reason = judged.covered ? coveredReason(judged, finalOn(judged)) : momentReason(judged);
  const outcome = outcomeOf(judged, lacksEvidence(judged) ? joinClauses(reason, checkAgain) : reason);
  // The outcome has a time of its own if the token's record may still be on its way.
  const askAgainAt = outcome.askAgainAt ?? nextEvidenceAt(judged);
  const verdict = {
    ...outcome,
    ...stanceOf(judged, reason),
    // An unrelated TSA must not be named as the maker of the token.
    tsa: judged.isOfOtherDevice ? null : tsaNameIn(judged),
    device,
    knownAt,
    ...(askAgainAt !== undefined && { askAgainAt }),
    ...(judged.mayBeForbidden && { mayBeForbidden: true as const }),
    ...(judged.isOfOtherDevice && { isOfOtherDevice: true as const }),
    ...(signer?.registered === true && { certificateEnds: signer.unit.notAfter }),
  };
  return withContradiction(
    lacksFinalEvidence(judged) ? withAdviceAfterClosing(verdict, 'finalEvidence') : verdict,
    doubts.contradiction,
  );
}

/** From when on new evidence can settle a provisional answer, or decide a premature No. A TAA that has closed makes no new evidence. */
function nextEvidenceAt(judged: JudgedMoment): TaiNs | undefined {
  const { missing, doubts, askAgainAt, overdue } = judged;
  if (doubts.closed !== undefined || overdue !== undefined) return undefined;
  const isUnsettled = missing.includes('settlement') || missing.includes('nextAudit');
  return isUnsettled ? settlementOf(judged) : askAgainAt;
}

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

export const withAdviceAfterClosing = <T extends Outcome>(
  outcome: T,
  advice: keyof typeof afterClosing,
): T => ({
  ...outcome,
  reason: joinClauses(afterClosing[advice], outcome.reason),
  needsFinalEvidence: true,
});

export const withContradiction = (
  verdict: TokenVerdict,
  contradiction: Contradiction | undefined,
): TokenVerdict =>
  contradiction === undefined
    ? verdict
    : { ...verdict, reason: joinClauses(verdict.reason, contradictionClause(contradiction)), contradiction };

function stanceOf(judged: JudgedMoment, reason: Bilingual): Pick<TokenVerdict, 'stance' | 'theftReportedAt'> {
  const { answer, covered, group, record, leapTable } = judged;
  const all = [judged, ...group.flatMap((member) => member.judged ?? [])];
  const [unit] = all.flatMap(({ signer }) => (signer?.registered === true ? signer.unit : []));
  if (unit === undefined) return {};
  const key = sha256(unit.spki);
  const failing = covered
    ? []
    : [judged, ...group.flatMap((member) => (member.state === 'notCleared' && member.judged) || [])];
  const doubts = failing.flatMap((one) => one.doubts.standing);
  // Without its doubts file, a stolen key of the device or a recovery gives only "not shown".
  const isUnexplained = failing.some(({ unexplained }) => unexplained !== null);
  // Otherwise old evidence of this TAA would clear the way for the yes of another.
  const isAgainst = answer === 'no' || judged.mayBeForbidden === true || isUnexplained;
  return {
    ...theftAmong([...judged.stolenUnits, ...judged.doubts.standing], key),
    stance: {
      key,
      isServed: all.some(({ isServed }) => isServed),
      needsRecord: record?.recorded === false,
      objection: isAgainst ? reason : objectionAmong(doubts, key, leapTable),
      doubtsAsOf: judged.doubts.asOf,
    },
  };
}

/** Null for audits of early versions, whose answer no later evidence makes final. */
function finalOn(judged: JudgedMoment): TaiNs | null {
  const { withoutInterlock, inForce } = judged;
  return withoutInterlock || (inForce !== null && countsRestrictions(inForce)) ? settlementOf(judged) : null;
}

export type Outcome = Omit<TokenVerdict, keyof typeof unattributed>;

/** What a row says about an answer, whether it comes from a bracket or from a coverage statement. */
export function outcomeOf(judged: Grounds & Pick<Judged, 'doubts' | 'overdue'>, reason: Bilingual): Outcome {
  const { answer, basis, record, doubts, disprovedAccuracy, wrongClock, overdue } = judged;
  return {
    answer,
    reason: joinClauses(reason, ...qualifiersOf(judged), ...stepsForRecord(judged)),
    ...(basis !== null && { basis }),
    ...(overdue && { overdue }),
    ...(doubts.closed && { closed: doubts.closed }),
    ...(wrongClock && { wrongClockReportedAt: wrongClock.reported }),
    ...(answer === 'inDoubt' && doubts.awaitsDecision && { awaitsDecision: true }),
    ...((disprovedAccuracy?.stated ?? 0n) > 0n && { isAccuracyDisproved: true }),
    ...(record && recordFields(record)),
  };
}

/** A token that is very new has its own step in `recordReason`. */
function stepsForRecord({ answer, record }: Grounds): readonly Bilingual[] {
  if (record?.recorded !== false || (answer !== 'notShown' && answer !== 'inDoubt')) return [];
  if (record.because === 'LIST_NOT_GIVEN') return [steps.addList];
  return record.because === 'NOT_ON_RECORD' && record.askAgainAt === undefined ? [steps.askTsa] : [];
}

function recordFields(record: RecordAnswer): Partial<Outcome> {
  if (record.recorded) return { recordedAt: record.since, ...(record.confirmed && { isConfirmed: true }) };
  if (record.because === 'LIST_NOT_GIVEN') return { missingLists: [] };
  return record.askAgainAt === undefined ? {} : { askAgainAt: record.askAgainAt };
}

/**
 * Turns a Yes into a provisional answer.
 * @param reason includes the reason of the verdict, and a next step
 */
export function asProvisional(verdict: TokenVerdict, reason: Bilingual): TokenVerdict {
  if (verdict.answer === 'provisional') return { ...verdict, reason };
  const prospect = prospectClause({
    withoutInterlock: verdict.answer === 'yesWithoutInterlock',
    isConfirmed: verdict.isConfirmed === true,
  });
  return { ...verdict, answer: 'provisional', reason: joinClauses(reason, prospect) };
}
