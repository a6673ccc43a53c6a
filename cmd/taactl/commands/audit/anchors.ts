/** Declares the option `--tsa-roots`, and formats the lines of `taactl audit verify` about anchors (outside time-stamps on checkpoints). */

import type { AnchorReport, Coverage } from '#operations/auditor/anchors.js';
import type { AuditReport } from '#operations/auditor/audit-report.js';
import { posixLabel } from '#base/calendar.js';
import { safeText } from '#base/safe-text.js';
import { optionalString } from '../../../shared/options.js';
import type { Fields } from '#operations/operator/orders/text.js';

export const tsaRootsOption = optionalString(
  'root certificates of outside time-stamp services; verifies the anchors',
);

/** How many lines of each kind the table shows. The JSON output has all. */
const MAX_LINES = 10;

const coverageText = ({ anchor, isLate }: Coverage): string =>
  `existed at ${posixLabel(anchor.time)}, says "${safeText(anchor.signer)}" (leaf ${anchor.leaf})${isLate ? '; LATE by more than two days: ask why, since a rewritten log can be stamped again' : ''}`;

const coverageJson = ({ anchor, first, isLate }: Coverage) => ({
  firstLeaf: String(first),
  lastLeaf: String(anchor.tree.size - 1),
  time: posixLabel(anchor.time),
  signer: anchor.signer,
  service: anchor.service,
  leafIndex: String(anchor.leaf),
  late: isLate,
});

/** @param found null if the anchors were not verified */
export function describeAnchors(
  report: AuditReport,
  found: AnchorReport | null,
  roots: readonly Uint8Array[] | null,
) {
  if (found === null) {
    const count = report.records.anchors.length;
    const why = roots === null ? 'give --tsa-roots FILE' : 'the log must be intact first';
    const rows: Fields = count === 0 ? [] : [['anchors', `${count}, not verified: ${why}`]];
    return { rows, document: {} };
  }
  const anchors = {
    coverage: found.coverage.map(coverageJson),
    unverified: found.unverified.map(({ leaf, service, reason }) => ({
      leafIndex: String(leaf),
      service,
      reason,
    })),
    contradicted: found.contradicted.map(({ leaf }) => String(leaf)),
  };
  return { rows: anchorRows(found, report.head.size), document: { anchors } };
}

function anchorRows({ coverage, unverified, contradicted }: AnchorReport, size: number): Fields {
  const late = coverage.filter(({ isLate }) => isLate);
  const shown = new Set([...late.slice(0, MAX_LINES), ...coverage.slice(-MAX_LINES)]);
  const covered = coverage.at(-1)?.anchor.tree.size ?? 0;
  const lines = [
    `${covered} of ${size} leaves are covered; late: ${late.length}, not verified: ${unverified.length}${shown.size < coverage.length ? '; the JSON output lists all' : ''}`,
    ...[...shown].map((each) => `leaves ${each.first}–${each.anchor.tree.size - 1} ${coverageText(each)}`),
    ...unverified
      .slice(-MAX_LINES)
      .map(({ leaf, reason }) => `leaf ${leaf} does not count: ${safeText(reason)}`),
    ...contradicted
      .slice(0, MAX_LINES)
      .map(
        ({ leaf, tree }) => `leaf ${leaf} time-stamps OTHER first ${tree.size} leaves: the log was rewritten`,
      ),
  ];
  return lines.map((line) => ['anchors', line]);
}
