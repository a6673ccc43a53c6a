/**
 * Finds the warnings for a document that matches its stamp. A stamp proves nothing about earlier times, so whoever edits a document can have
 * it stamped again. A warning names a sign of such an edit, or a place where the check could not look for one. Two further warnings say that
 * the stamp's key was reported stolen, or is revoked.
 */

import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { UnsearchedPart } from '#evidence/reasons/table.js';
import { addTo } from './names.js';
import type { DocumentWarning } from './rows.js';
import { findFault, isStamp, type BareSignature, type StampFinding } from './stamp.js';
import type { ClockVerdict } from './validity/explain-stamp.js';

export interface Warning extends Pick<DocumentWarning, 'code' | 'next'> {
  readonly reasons: readonly Reason[];
}

const warning = (code: Warning['code'], ...reasons: readonly Reason[]): Warning => ({ code, reasons });

const notCompared = warning('notCompared', { code: 'NOT_COMPARED' });

export const notSearched = (part: UnsearchedPart): Warning =>
  warning('notSearched', { code: 'NOT_SEARCHED', part });

export const stampMismatch = (file: string): Warning =>
  warning('stampMismatch', { code: 'STAMP_MISMATCH', file });

export const isStampMismatch = ({ code }: Pick<Warning, 'code'>): boolean => code === 'stampMismatch';

/** The CA revokes the certificate of a stolen key, so a holder must not wait for the day on which that certificate ends. */
export const stolenKey = (reportedAt: TaiNs): Warning =>
  warning('stolenKey', { code: 'STOLEN_KEY_MAY_BE_REFUSED', at: reportedAt }, { code: 'KEEP_PROOF_FILE' });

/** For a token that keeps its answer, although its key was reported stolen to a TAA, or is or may be revoked. */
export function warningsOfKey(clock: ClockVerdict, stampedAt: TaiNs | null): readonly Warning[] {
  const { theftReportedAt, compromisedAt, revocationWarnings = [], facts } = clock;
  const dated = [
    ...(theftReportedAt === undefined
      ? []
      : [{ code: 'STOLEN_KEY_MAY_BE_REFUSED', at: theftReportedAt } as const]),
    ...(compromisedAt === undefined
      ? []
      : [{ code: 'REVOKED_KEY_MAY_BE_REFUSED', at: compromisedAt } as const]),
  ];
  const [earliest, ...later] = dated.sort((a, b) => Number(a.at - b.at));
  if (earliest === undefined) return revocationWarnings;
  const reasons: Reason[] = [earliest];
  if (stampedAt !== null && stampedAt > earliest.at) reasons.push({ code: 'STAMPED_AFTER_THEFT' });
  reasons.push(...later);
  if (theftReportedAt !== undefined || facts?.isRecorded === true) reasons.push({ code: 'KEEP_PROOF_FILE' });
  return [warning('stolenKey', ...reasons), ...revocationWarnings];
}

/** @param stampedAt the time of the stamp on that revision */
export const versionToCompare = (revisionEnd: number, stampedAt: TaiNs | null = null): Reason => ({
  code: 'EARLIER_VERSION',
  length: revisionEnd,
  stampedAt,
});

/** Many signatures have a picture, but a document time-stamp needs none (ISO 32000-2 §12.8.5), and nobody answers for that of a bare field. */
const pictures = [
  warning('visibleStamp', { code: 'STAMP_MAY_COVER_TEXT' }),
  warning('visibleField', { code: 'FIELD_MAY_COVER_TEXT' }),
];

function warnOfPictures(earlier: StampFinding | BareSignature, time: TaiNs | null): readonly Warning[] {
  const { later, revisionEnd = 0 } = earlier;
  if (later?.verdict !== 'visibleSignature') return [];
  return pictures
    .filter(({ code }) => later.additions.some((addition) => addition === code))
    .map(({ code, reasons }) => warning(code, ...reasons, versionToCompare(revisionEnd, time)));
}

export function warningsOfSignature(signature: BareSignature): readonly Warning[] {
  const { comparison, later, revisionEnd = 0 } = signature;
  if (comparison === 'differs') return [warning('signatureMismatch', { code: 'SIGNATURE_MISMATCH' })];
  if (later?.verdict === 'changed') {
    const change: Reason = { code: 'CHANGED_AFTER_SIGNATURE', quoted: [later.reason] };
    return [warning('changedAfterSignature', change, versionToCompare(revisionEnd))];
  }
  const isCompared = comparison === 'matches' && later?.verdict !== 'cannotTell';
  return [...(isCompared ? [] : [notCompared]), ...warnOfPictures(signature, null)];
}

/** For a finding that does not fail its document. */
export function warningsOfFinding(finding: StampFinding): readonly Warning[] {
  const fault = findFault(finding);
  return [
    ...(fault === null || fault.hidesNoEdit === true ? [] : [notCompared]),
    ...warnOfPictures(finding, isStamp(finding) ? finding.time : null),
  ];
}

/** The first of each kind, but one with a step before one without. */
export function distinctWarnings(warnings: readonly Warning[]): readonly Warning[] {
  const withStepFirst = [...warnings.filter(({ next }) => next !== undefined), ...warnings];
  return warnings.filter(
    (one, i) => withStepFirst.find(({ code }) => code === one.code) === one && warnings.indexOf(one) === i,
  );
}

/** The warnings of a ZIP file, from those of the files in it that have no line of their own. Each names the first such file. */
export function warningsOfContents(
  contents: readonly (readonly [file: string, warning: Warning])[],
): readonly Warning[] {
  const byCode = new Map<Warning['code'], (typeof contents)[number][]>();
  for (const entry of contents) addTo(byCode, entry[1].code, entry);
  return [...byCode.values()].flatMap((entries) =>
    entries
      .slice(0, 1)
      .map(([file, { code, reasons }]) =>
        warning(code, { code: 'IN_PACKED_FILES', file, others: entries.length - 1, quoted: reasons }),
      ),
  );
}
