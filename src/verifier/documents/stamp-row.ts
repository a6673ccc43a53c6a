/**
 * Makes the row that a check of documents shows for one time-stamp. The row joins two answers: whether the document is the one that was
 * stamped, and what the evidence says about the token.
 */

import { taiFromDate } from '#base/time/leap-table.js';
import { isCovered } from '#evidence/moment/rules/answer.js';
import { isUnrelated } from '#evidence/answer/outcome.js';
import { unitName } from '#evidence/answer/tsa-name.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { repeatedFields } from '#evidence/reasons/repeated-fields.js';
import { carriedCertificates, isNamed } from '#evidence/time-stamp-token.js';
import { checkOwnSignature } from '#evidence/token/signed-by.js';
import { outcomes } from './outcomes.js';
import {
  isGood,
  type CheckRow,
  type Explained,
  type Integrity,
  type Outcome,
  type RowAnswer,
} from './rows.js';
import { findFault, isStamp, isWithoutDocument, type StampFinding } from './stamp.js';
import type { ClockVerdict } from './validity/explain-stamp.js';

/** A `CheckRow` before it has its sentences. */
export type JudgedRow = Omit<Required<CheckRow>, keyof Explained> & Outcome;

export interface JudgedFinding {
  readonly row: JudgedRow;
  /** The reasons of the row, without the one that only repeats its integrity. */
  readonly remarks: readonly Reason[];
  /**
   * Its TSA is not in the evidence, its algorithm or format is not judged, it cannot be read, or it lacks a demanded confirmation; and
   * nothing speaks against its token.
   */
  readonly isUnjudged: boolean;
}

function isUnjudged(finding: StampFinding, clock: ClockVerdict | null): boolean {
  if (clock?.answer === 'noEvidence' || clock?.isOfUnknownTsa === true) return true;
  if (clock !== null && speaksAgainst(clock)) return false;
  if (findFault(finding)?.isUnjudged === true) return true;
  // Otherwise a sender could fail a good document by adding any TSA's bracket for its second stamp.
  if (clock !== null && (clock.lacksConfirmation === true || isUnrelated(clock)))
    return findFault(finding) === null;
  return (
    isStamp(finding) && clock?.answer === 'notShown' && typeof checkOwnSignature(finding.token) === 'object'
  );
}

const speaksAgainst = ({ answer }: ClockVerdict): boolean => ['altered', 'no', 'inDoubt'].includes(answer);

const remarkOnAdditions = ({ later }: StampFinding): readonly Reason[] =>
  later?.verdict === 'unchanged' && later.additions.length > 0
    ? [{ code: 'LATER_ADDITIONS', additions: later.additions }]
    : [];

/** What speaks against the document that people see; null if it is the stamped one. */
function documentFault(finding: StampFinding, hasGoodStamp: boolean): Outcome | null {
  const fault = findFault(finding);
  const { later } = finding;
  if (later === undefined || later.verdict === 'unchanged') return fault;
  if ('reason' in later) return { answer: later.verdict, reasons: [later.reason] };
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
function chooseAnswer(fault: Outcome | null, clock: ClockVerdict | null): RowAnswer {
  if (fault === null || clock === null) return (fault ?? clock ?? outcomes.noStamp).answer;
  const isAgainst = fault.answer === 'signedLater' ? !isGood(clock.answer) : speaksAgainst(clock);
  return (isAgainst ? clock : fault).answer;
}

function findIntegrity(fault: Outcome | null, clock: ClockVerdict | null): Integrity {
  if (clock?.answer === 'altered') return 'altered';
  if (fault !== null) return integrityOfFault[fault.answer] ?? 'unchecked';
  return clock !== null && isCovered(clock.answer) ? 'unchanged' : 'matches';
}

/** A document that only matches its stamp fails by its token, so the reasons about the token come first. */
function withIntegrity(integrity: Integrity, remarks: readonly Reason[]): readonly Reason[] {
  if (integrity === 'matches') return [...remarks, { code: 'DOCUMENT_MATCHES' }];
  if (integrity === 'unchanged') return [{ code: 'DOCUMENT_UNCHANGED' }, ...remarks];
  return integrity === 'changed' ? [{ code: 'DOCUMENT_CHANGED' }, ...remarks] : remarks;
}

/** @param hasGoodStamp whether any good stamp covers the document as it is now */
export function makeRow(
  document: string,
  finding: StampFinding,
  clock: ClockVerdict | null,
  hasGoodStamp: boolean,
): JudgedFinding {
  const stamp = isStamp(finding) ? finding : undefined;
  const fault = documentFault(finding, hasGoodStamp);
  // Whatever the clock of a token alone, its row says that no document was checked.
  const deciding = isWithoutDocument(finding) ? null : clock;
  const integrity = findIntegrity(fault, deciding);
  const remarks = [
    ...(fault?.reasons ?? []),
    ...(finding.remarks ?? []),
    ...(clock?.reasons ?? []),
    ...(stamp === undefined ? [] : remarkOnAdditions(stamp)),
  ];
  const repeated = repeatedFields(clock?.reasons ?? []);
  const isDescribed = clock?.tsa != null && clock.certificateEnds !== undefined;
  const carried = isDescribed
    ? undefined
    : stamp && carriedCertificates(stamp.token).find((one) => isNamed(stamp.token.signer, one));
  const certificateEnds = clock?.certificateEnds ?? carried?.notAfter;
  const row = {
    file: finding.link?.stampFile.name ?? document,
    document: finding.link === undefined ? null : document,
    kind: stamp?.kind ?? null,
    time: stamp?.time ?? null,
    tsa: clock?.tsa ?? unitName(carried),
    device: clock?.device ?? null,
    knownAt: clock?.knownAt ?? null,
    answer: chooseAnswer(fault, deciding),
    reasons: withIntegrity(integrity, remarks),
    isExtended: stamp?.revisionEnd !== undefined,
    integrity,
    clock: clock?.answer ?? null,
    isConfirmed: clock?.isConfirmed === true,
    serial: stamp?.token.serial.toString(16) ?? null,
    certificateEnds: certificateEnds === undefined ? null : taiFromDate(1000 * certificateEnds),
    validUntil: clock?.validUntil ?? null,
    isRevocationJudged: clock?.isRevocationJudged === true,
    revocationKnownAt: clock?.revocationKnownAt ?? null,
    basis: clock?.basis ?? null,
    recordedAt: clock?.recordedAt ?? null,
    askAgainAt: clock?.askAgainAt ?? null,
    overdue: clock?.overdue ?? null,
    awaitsDecision: clock?.awaitsDecision === true,
    wrongClockReportedAt: repeated.wrongClockReportedAt ?? null,
    isAccuracyDisproved: clock?.isAccuracyDisproved === true,
    isAccuracyUnchecked: repeated.isAccuracyUnchecked === true,
    missingLists: clock?.missingLists ?? null,
    closed: clock?.closed ?? null,
    contradiction: repeated.contradiction ?? null,
    outsideDate: clock?.outsideDate ?? null,
    taa: clock?.taa ?? null,
    otherTaas: clock?.otherTaas ?? [],
  };
  return { row, remarks, isUnjudged: isUnjudged(finding, deciding) };
}
