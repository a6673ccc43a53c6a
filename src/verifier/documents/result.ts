/**
 * Makes one result for a document from the results of its stamps. The terminal, the report and the CSV file all show this result.
 * `documentRules` chooses the stamp that decides. The results of the other stamps become remarks and warnings.
 */

import type { TaiNs } from '#base/time/types.js';
import { isCovered } from '#evidence/moment/rules/answer.js';
import {
  chooseNextStep,
  mostUrgentFirst,
  type NextStep,
  type StepFacts,
} from '#evidence/answer/next-step.js';
import { gravestFirst } from '#evidence/answer/rankings.js';
import { applyRules } from '#evidence/moment/rules/rule.js';
import { withoutProspects, type Reason } from '#evidence/reasons/reason.js';
import type { FoundStamps } from './document-stamps.js';
import type { LaterRevisions } from './pdf/revisions.js';
import {
  isGood,
  isMatching,
  needsReview,
  type DocumentResult,
  type Explained,
  type Integrity,
  type Outcome,
  type RowAnswer,
} from './rows.js';
import { makeRow, type JudgedFinding, type JudgedRow } from './stamp-row.js';
import { findFault, isStamp, type StampFinding, type Found } from './stamp.js';
import {
  distinctWarnings,
  versionToCompare,
  warningsOfFinding,
  warningsOfKey,
  type Warning,
} from './warnings.js';
import type { ClockVerdict } from './validity/explain-stamp.js';

/** A finding with the verdict on its token; null if the time does not matter, because it is no stamp or does not match. */
export interface Clocked {
  readonly finding: StampFinding;
  readonly clock: ClockVerdict | null;
}

/** A `DocumentResult` before it has its sentences. */
export interface JudgedDocument
  extends Omit<DocumentResult, keyof Explained | 'rows' | 'warnings' | 'warningsText'>, Outcome {
  readonly rows: readonly JudgedRow[];
  readonly warnings: readonly Warning[];
}

/**
 * Which finding decides the result of a document? The first rule that applies chooses it. docs/reference/check.md, "The result of a
 * document", has the same list under the same names.
 *
 * The rules about the document come first, because a new stamp must undo none of them. Otherwise a forger could edit a file, confuse the
 * reader, and stamp the file again.
 */
export const documentRules = [
  alteredStamp,
  changedRevision,
  uncoveredVisibleSignature,
  unknownBytes,
  failingStamp,
  earliestYes,
  earliestProvisional,
  earliestValid,
  nothingJudged,
] as const;

interface DocumentFinding extends JudgedFinding {
  readonly finding: StampFinding;
  /** What the evidence says about its token; null if that was not asked. */
  readonly verdict: StepFacts | null;
  /** What the revisions after this stamp did to the PDF. */
  readonly later: LaterRevisions['verdict'];
}

interface DocumentFacts {
  /** By the time that each stamp states. Findings without a time come first, and findings of the same time keep the order of the file. */
  readonly byTime: readonly DocumentFinding[];
  /** The first in the order of the file. */
  readonly firstFound: DocumentFinding;
  /** A stamp with a Yes, a provisional answer or Valid covers the document as people see it now. */
  readonly hasGoodStamp: boolean;
}

/** Example: one byte of a stamped PDF differs. The result is Altered, even if the PDF was stamped again. */
function alteredStamp({ byTime }: DocumentFacts): DocumentFinding | null {
  return byTime.find(({ row }) => row.integrity === 'altered') ?? null;
}

/** The last stamp before a change dates that change. Example: stamps of 1 and 2 April, and then an edit, give "Changed after" 2 April. */
function changedRevision({ byTime }: DocumentFacts): DocumentFinding | null {
  return byTime.findLast(({ later }) => later === 'changed') ?? null;
}

/**
 * A visible signature is the one change that a good stamp makes good.
 *
 * Example: a second party signs a stamped contract visibly. The rule applies unless the contract then gets another good stamp.
 */
function uncoveredVisibleSignature({ byTime, hasGoodStamp }: DocumentFacts): DocumentFinding | null {
  if (hasGoodStamp) return null;
  return byTime.findLast(({ later }) => later === 'visibleSignature') ?? null;
}

/** Example: bytes that are no revision follow a stamp. They could hide an edit, so the result is Cannot tell. */
function unknownBytes({ byTime }: DocumentFacts): DocumentFinding | null {
  return byTime.find(({ row, later }) => later === 'cannotTell' || row.answer === 'unstampedBytes') ?? null;
}

/**
 * The gravest answer decides, and of equal answers the earliest. A stamp that cannot be judged fails no document, such as the stamp of a
 * supplier's unknown TSA, or an unconfirmed stamp under the demand for confirmed ones.
 *
 * Example: the first stamp gets Yes, and the second No. The result is No.
 */
function failingStamp({ byTime }: DocumentFacts): DocumentFinding | null {
  const failing = byTime.filter(
    ({ row, isUnjudged }) => !isUnjudged && !isCovered(row.answer) && row.answer !== 'signedLater',
  );
  const [gravest] = failing.sort((a, b) => gravestFirst(a.row.answer, b.row.answer));
  return gravest ?? null;
}

/** Example: the stamp of 1 April is provisional, and those of 2 and 3 April get Yes. The document is unchanged since 2 April. */
function earliestYes({ byTime }: DocumentFacts): DocumentFinding | null {
  return byTime.find(({ row }) => row.integrity === 'unchanged' && row.answer !== 'provisional') ?? null;
}

/**
 * A stamp whose evidence is overdue counts only if there is no other.
 *
 * Example: the stamps of yesterday and today are both provisional. The document is provisionally unchanged since yesterday.
 */
function earliestProvisional({ byTime }: DocumentFacts): DocumentFinding | null {
  const provisional = byTime.filter(
    ({ row }) => row.integrity === 'unchanged' && row.answer === 'provisional',
  );
  return provisional.find(({ row }) => row.overdue === null) ?? provisional[0] ?? null;
}

/** Example: a supplier's stamp of 1 April is Valid, and the holder's of 3 April gets Yes. The rules above give the date 3 April. */
function earliestValid({ byTime }: DocumentFacts): DocumentFinding | null {
  return byTime.find(({ row }) => row.integrity === 'matches' && row.answer === 'valid') ?? null;
}

/** A stamp that matches says more than one that cannot be read. Example: the evidence does not know the TSA, which gives No evidence. */
function nothingJudged({ byTime, firstFound }: DocumentFacts): DocumentFinding {
  return byTime.find(({ row }) => row.integrity === 'matches') ?? firstFound;
}

const laterVerdict = ({ later }: StampFinding): LaterRevisions['verdict'] => later?.verdict ?? 'unchanged';

/** Whether the result is a Yes, a provisional answer or Valid for the document as people see it now. */
export const isGoodResult = ({ answer }: JudgedDocument): boolean => isGood(answer);

/** The same without Valid, and without a provisional answer that is overdue. */
export const isAcceptable = ({ answer, overdue }: JudgedDocument): boolean =>
  isCovered(answer) && overdue === null;

/** @param clocked at least one finding, each with the verdict on its token */
export function concludeDocument(
  file: string,
  { signatures = [], warnings = [], sha256 }: Omit<FoundStamps, 'findings'>,
  clocked: readonly Clocked[],
  now?: TaiNs,
): JudgedDocument {
  const hasGoodStamp = clocked.some(
    ({ finding, clock }) =>
      isStamp(finding) &&
      finding.fault === null &&
      laterVerdict(finding) === 'unchanged' &&
      clock !== null &&
      isGood(clock.answer),
  );
  const judged = clocked.map(({ finding, clock }) => ({
    ...makeRow(file, finding, clock, hasGoodStamp),
    finding,
    verdict: clock,
    later: laterVerdict(finding),
  }));
  const byTime = judged.toSorted((a, b) => Number((a.row.time ?? 0n) - (b.row.time ?? 0n)));
  const firstFound = judged[0] as DocumentFinding;
  const deciding = applyRules(documentRules, { byTime, firstFound, hasGoodStamp });
  const { time, clock, isConfirmed, tsa, taa } = deciding.row;
  // A good stamp has made the signature good, so this stamp fails by its clock alone.
  const integrity =
    deciding.row.integrity === 'visibleSignature' && hasGoodStamp ? 'matches' : deciding.row.integrity;
  const answer = chooseAnswer({ ...deciding.row, integrity });
  // A stamp that is merely Valid says nothing against a document that has a Yes.
  const ofKeys = clocked.flatMap(({ finding, clock }) =>
    clock !== null && (isCovered(clock.answer) || answer === 'valid')
      ? warningsOfKey(clock, isStamp(finding) ? finding.time : null)
      : [],
  );
  const reasons = [
    ...deciding.remarks,
    ...byTime.flatMap((other) => remarkOn(other, deciding)),
    ...(isMatching(integrity)
      ? visibleSignatureRemark([...byTime.map(({ finding }) => finding), ...signatures])
      : []),
  ];
  const shownWarnings = isMatching(integrity)
    ? distinctWarnings([
        ...byTime.flatMap(({ finding }) => warningsOfFinding(finding)),
        ...warnings,
        ...ofKeys,
      ])
    : [];
  return {
    file,
    sha256,
    answer,
    reasons,
    integrity,
    time,
    clock,
    isConfirmed,
    overdue: answer === 'provisional' ? deciding.row.overdue : null,
    tsa,
    taa,
    ...stepAfter(decidingStep(deciding, byTime, integrity), shownWarnings, now),
    validUntil: answer === 'valid' ? deciding.row.validUntil : null,
    revocationKnownAt: deciding.row.revocationKnownAt,
    certificateEnds: byTime.at(-1)?.row.certificateEnds ?? null,
    rows: judged.map(({ row }) => row),
    warnings: shownWarnings,
  };
}

/** A visible signature is made good by a later stamp, so the step for that stamp is the step for the document. */
function decidingStep(
  deciding: DocumentFinding,
  byTime: readonly DocumentFinding[],
  integrity: Integrity,
): StepFacts {
  if (isMatching(integrity)) return factsForStep(deciding);
  const covering = byTime.findLast(({ row }) => row.integrity === 'matches');
  if (integrity === 'visibleSignature' && covering !== undefined) return factsForStep(covering);
  // No evidence mends the document itself, so only the step of its fault counts.
  return findFault(deciding.finding) ?? { answer: integrity, reasons: [] };
}

const factsForStep = ({ verdict, row }: DocumentFinding): StepFacts =>
  verdict ?? { answer: row.answer, reasons: [] };

function stepAfter(
  facts: StepFacts,
  warnings: readonly Warning[],
  now: TaiNs | undefined,
): Pick<DocumentResult, 'next' | 'askAgainAt'> {
  const steps = [chooseNextStep(facts, now), ...warnings.flatMap((warning) => warning.next ?? [])];
  // No wait ends a sign of an edit. Any other step comes first, because a document without a date is not worth a person's time.
  if (needsReview({ warnings })) steps.push('review');
  const next = steps.sort(mostUrgentFirst)[0] as NextStep;
  return { next, askAgainAt: next === 'wait' ? (facts.askAgainAt ?? null) : null };
}

/** What is wrong with the document comes before what is wrong with the clock. */
function chooseAnswer({ answer, integrity }: Pick<JudgedRow, 'answer' | 'integrity'>): RowAnswer {
  const isDescribedByRow = isMatching(integrity) || integrity === 'unchecked';
  return isDescribedByRow || answer === 'unstampedBytes' ? answer : integrity;
}

/** Names the first version that a visible signature followed. */
function visibleSignatureRemark(found: readonly Found[]): readonly Reason[] {
  const earlier = found.find(
    ({ later }) => later?.verdict === 'visibleSignature' && later.additions.includes('visibleSignature'),
  );
  if (earlier?.revisionEnd === undefined) return [];
  const after = 'time' in earlier ? earlier.time : null;
  return [{ code: 'VISIBLE_SIGNATURE_ADDED', after }, versionToCompare(earlier.revisionEnd)];
}

/** Another finding is mentioned unless it says the same as the deciding one. */
function remarkOn({ row, isUnjudged }: JudgedFinding, { row: deciding }: JudgedFinding): readonly Reason[] {
  const isSame =
    row.answer === deciding.answer &&
    row.clock === deciding.clock &&
    (row.overdue === null) === (deciding.overdue === null) &&
    row.isAccuracyDisproved === deciding.isAccuracyDisproved &&
    row.isAccuracyUnchecked === deciding.isAccuracyUnchecked;
  if (isSame || row.answer === 'signedLater') return [];
  // What the answer about another stamp can become is no prospect for the document.
  const quoted = withoutProspects(row.reasons);
  if (row.time === null) return isUnjudged ? [{ code: 'ANOTHER_SIGNATURE', quoted }] : quoted;
  if (row.integrity === 'unchanged' && deciding.integrity !== 'unchanged')
    return [{ code: 'PRESENT_VERSION_STAMPED', at: row.time }];
  return [{ code: 'ANOTHER_STAMP', at: row.time, quoted }];
}
