// Shows the record of a check on the page, and lets the visitor print it or save it as CSV.

import { csvOfCheck } from '../../documents/output/csv.js';
import type { CheckRecord } from '../../documents/record.js';
import { reportMarkup } from '../../documents/output/report/check-report.js';
import { element, language, nodeOf, requireElement } from './drawing.js';

/** A browser needs seconds to lay out a longer table. */
const MAX_DOCUMENTS_SHOWN = 2_000;

const { version = '' } = requireElement('main').dataset;
let shown: CheckRecord | null = null;

/** @param record null removes the report */
export function showReport(record: CheckRecord | null, maxDocuments = MAX_DOCUMENTS_SHOWN): void {
  shown = record;
  requireElement('#result').hidden = record === null;
  requireElement('#report').replaceChildren(
    ...(record === null ? [] : reportMarkup(record, language(), { version, maxDocuments })).map(nodeOf),
  );
}

requireElement('#save').addEventListener('click', () => {
  if (shown === null) return;
  const href = URL.createObjectURL(new Blob([csvOfCheck(shown, language())], { type: 'text/csv' }));
  element('a', { href, download: 'time-stamps.csv' }).click();
  URL.revokeObjectURL(href);
});
requireElement('#print').addEventListener('click', () => print());
addEventListener('beforeprint', () => showReport(shown, Infinity));
addEventListener('afterprint', () => showReport(shown));
