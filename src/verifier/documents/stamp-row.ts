/**
 * Makes the row that a check of documents shows for one time-stamp. The row joins two answers: whether the document is the one that was
 * stamped, and what the evidence says about the token.
 */

import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { explainAnswer } from '#evidence/answer/reason.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import { unitName } from '#evidence/answer/tsa-name.js';
import type { Addition } from './pdf/revisions.js';
import {
  carriedCertificates,
  checkSignature,
  isNamed,
  type TimeStampToken,
} from '#evidence/time-stamp-token.js';
import { demandConfirmed, type DemandedVerdict } from './confirmed.js';
import { inHolderTerms } from './holder-terms.js';
import {
  forgedToken,
  isUnrelated,
  unitNotHeld,
  withoutPassedDate,
  type TokenJudge,
} from '#evidence/answer/token-verdict.js';
import { algorithmNotJudged, outcomes } from './outcomes.js';
import { isCovered, type CheckRow, type Integrity, type Outcome, type RowAnswer } from './rows.js';
import { faultOf, isStamp, isWithoutDocument, type StampFinding } from './stamp.js';

export interface JudgedFinding {
  readonly row: Required<CheckRow>;
  /** The reason of the row as clauses, for the result of a document that quotes the row. */
  readonly reason: Bilingual;
  /** The same clauses, without the one that only repeats the row's integrity. */
  readonly remarks: readonly Bilingual[];
  /**
   * Its TSA is not in the evidence, its algorithm or format is not judged, it cannot be read, or it lacks a demanded confirmation; and
   * nothing speaks against its token.
   */
  readonly isUnjudged: boolean;
}

type ClockVerdict = Partial<Omit<DemandedVerdict, 'answer'>> & {
  readonly answer: NonNullable<CheckRow['clock']>;
  readonly reason: Bilingual;
};

/** Null if the time does not matter, because the finding is no stamp, or does not match its document. */
export async function judgeClock(
  finding: StampFinding,
  judge: TokenJudge,
  demandsConfirmed: boolean,
  now?: TaiNs,
): Promise<ClockVerdict | null> {
  if (!isStamp(finding)) return null;
  const mayMatch =
    finding.fault === null || finding.fault.answer === 'notShown' || isWithoutDocument(finding);
  if (!mayMatch) return null;
  const judged = await judge(finding.token, finding.bytes);
  if (judged === null) return withoutEvidence(finding.token, judge);
  const current = withoutPassedDate(judged, now);
  const verdict = demandsConfirmed ? demandConfirmed(current) : current;
  return isCovered(verdict.answer) ? verdict : { ...verdict, reason: inHolderTerms(verdict.reason) };
}

function isUnjudged(finding: StampFinding, clock: ClockVerdict | null): boolean {
  if (clock?.answer === 'noEvidence') return true;
  if (clock !== null && speaksAgainst(clock)) return false;
  if (faultOf(finding)?.isUnjudged === true) return true;
  // Otherwise a sender could fail a good document by adding any TSA's bracket for its second stamp.
  if (clock !== null && (clock.lacksConfirmation === true || isUnrelated(clock)))
    return faultOf(finding) === null;
  return (
    isStamp(finding) && clock?.answer === 'notShown' && typeof checkSignature(finding.token, []) === 'object'
  );
}

const speaksAgainst = ({ answer }: ClockVerdict): boolean => ['altered', 'no', 'inDoubt'].includes(answer);

async function withoutEvidence(token: TimeStampToken, { knowsSigner }: TokenJudge): Promise<ClockVerdict> {
  const signature = checkSignature(token, []);
  if (signature === 'wrong') return forgedToken;
  if (typeof signature === 'object')
    return { ...algorithmNotJudged(signature.notJudged), answer: 'notShown' };
  // Only the judge of a subscriber knows a signer and still gives no verdict.
  const isOwnUnit = (await knowsSigner?.(token)) === true;
  return {
    answer: 'noEvidence',
    reason: isOwnUnit ? inHolderTerms(unitNotHeld) : outcomes.noEvidence.reason,
  };
}

const additionNames: Readonly<Record<Addition, Bilingual>> = {
  stamp: bilingual('a time-stamp', 'タイムスタンプ'),
  signature: bilingual('a signature', '署名'),
  visibleSignature: bilingual('a visible signature', '可視署名'),
  visibleStamp: bilingual('a visible time-stamp', '可視タイムスタンプ'),
  visibleField: bilingual('a visible signature field', '表示のある署名欄'),
  signatureField: bilingual('a signature field', '署名欄'),
  validationData: bilingual('validation data', '検証情報'),
  metadata: bilingual('metadata', 'メタデータ'),
};

function additionsOf({ later }: StampFinding): Bilingual | undefined {
  const names = later?.verdict === 'unchanged' ? later.additions.map((one) => additionNames[one]) : [];
  if (names.length === 0) return undefined;
  return bilingual(
    `the file has later additions: ${names.map(({ en }) => en).join(', ')}`,
    `後から${names.map(({ ja }) => ja).join('、')}が追加されています`,
  );
}

/** What speaks against the document that people see; null if it is the stamped one. */
function documentFault(finding: StampFinding, hasGoodStamp: boolean): Outcome | null {
  const fault = faultOf(finding);
  const { later } = finding;
  if (later === undefined || later.verdict === 'unchanged') return fault;
  if ('reason' in later) return { answer: later.verdict, reason: later.reason };
  if (!hasGoodStamp) return outcomes.visibleSignature;
  if (later.additions.includes('visibleField')) return fault ?? outcomes.fieldDraws;
  return fault ?? (later.additions.includes('visibleStamp') ? outcomes.stampedVisibly : outcomes.signedLater);
}

const integrityOfFault: Partial<Record<RowAnswer, Integrity>> = {
  altered: 'altered',
  changed: 'changed',
  visibleSignature: 'visibleSignature',
  signedLater: 'visibleSignature',
  cannotTell: 'cannotTell',
  notShown: 'cannotTell',
  unstampedBytes: 'cannotTell',
};

/** What the evidence holds against a token outranks the document's fault, and the lack of evidence does not. */
function answerOf(fault: Outcome | null, clock: ClockVerdict | null): RowAnswer {
  if (fault === null || clock === null) return (fault ?? clock ?? outcomes.noStamp).answer;
  const isAgainst = fault.answer === 'signedLater' ? !isCovered(clock.answer) : speaksAgainst(clock);
  return (isAgainst ? clock : fault).answer;
}

function integrityOf(fault: Outcome | null, clock: ClockVerdict | null): Integrity {
  if (clock?.answer === 'altered') return 'altered';
  if (fault !== null) return integrityOfFault[fault.answer] ?? 'unchecked';
  return clock !== null && isCovered(clock.answer) ? 'unchanged' : 'matches';
}

const integrityClauses = {
  unchanged: bilingual('the document is unchanged', '文書に変更はありません'),
  matches: bilingual('the document matches its stamp', '文書はタイムスタンプと一致します'),
  changed: bilingual('the document was changed after the stamp', '文書は付与後に変更されています'),
} as const;

/** A document that only matches its stamp fails by its token, so the clauses about the token come first. */
function withIntegrity(integrity: Integrity, remarks: readonly Bilingual[]): Bilingual {
  if (integrity === 'matches') return joinClauses(...remarks, integrityClauses.matches);
  if (integrity === 'unchanged' || integrity === 'changed')
    return joinClauses(integrityClauses[integrity], ...remarks);
  return joinClauses(...remarks);
}

/** @param hasGoodStamp whether any stamp with a yes covers the document as it is now */
export function rowOf(
  document: string,
  finding: StampFinding,
  clock: ClockVerdict | null,
  hasGoodStamp: boolean,
): JudgedFinding {
  const stamp = isStamp(finding) ? finding : undefined;
  const fault = documentFault(finding, hasGoodStamp);
  // Whatever the clock of a token alone, its row says that no document was checked.
  const deciding = isWithoutDocument(finding) ? null : clock;
  const integrity = integrityOf(fault, deciding);
  const remarks = [fault?.reason, finding.remark, clock?.reason, stamp && additionsOf(stamp)].filter(
    (one) => one !== undefined,
  );
  const isDescribed = clock?.tsa != null && clock.certificateEnds !== undefined;
  const carried = isDescribed
    ? undefined
    : stamp && carriedCertificates(stamp.token).find((one) => isNamed(stamp.token.signer, one));
  const certificateEnds = clock?.certificateEnds ?? carried?.notAfter;
  const answer = answerOf(fault, deciding);
  const reason = withIntegrity(integrity, remarks);
  const row = {
    file: finding.stampFile ?? document,
    document: finding.stampFile === undefined ? null : document,
    kind: stamp?.kind ?? null,
    time: stamp?.time ?? null,
    tsa: clock?.tsa ?? unitName(carried),
    device: clock?.device ?? null,
    knownAt: clock?.knownAt ?? null,
    answer,
    reason: explainAnswer(answer, reason),
    isExtended: stamp?.revisionEnd !== undefined,
    integrity,
    clock: clock?.answer ?? null,
    isConfirmed: clock?.isConfirmed === true,
    serial: stamp?.token.serial.toString(16) ?? null,
    certificateEnds: certificateEnds === undefined ? null : taiFromDate(1000 * certificateEnds),
    basis: clock?.basis ?? null,
    recordedAt: clock?.recordedAt ?? null,
    askAgainAt: clock?.askAgainAt ?? null,
    overdue: clock?.overdue ?? null,
    awaitsDecision: clock?.awaitsDecision === true,
    wrongClockReportedAt: clock?.wrongClockReportedAt ?? null,
    isAccuracyDisproved: clock?.isAccuracyDisproved === true,
    isAccuracyUnchecked: clock?.isAccuracyUnchecked === true,
    missingLists: clock?.missingLists ?? null,
    closed: clock?.closed ?? null,
    contradiction: clock?.contradiction ?? null,
    outsideDate: clock?.outsideDate ?? null,
    taa: clock?.taa ?? null,
    otherTaas: clock?.otherTaas ?? [],
  };
  return { row, reason, remarks, isUnjudged: isUnjudged(finding, deciding) };
}
