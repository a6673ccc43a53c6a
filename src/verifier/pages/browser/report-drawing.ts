// Shows the report of a check of documents on the verification page, and lets the visitor print the report or save it as CSV.

import { csvOfCheck } from '../../documents/output/csv.js';
import type { CheckRecord } from '../../documents/record.js';
import { reportMarkup, type ReportOptions } from '../../documents/output/report/check-report.js';
import { element, language, nodeOf, requireElement } from './drawing.js';

/** A browser needs half a second to lay out 500 documents, so the table shows them part by part, the problems first. */
const DOCUMENTS_SHOWN = 100;

const { version = '' } = requireElement('main').dataset;
const previous = requireElement('#previous') as HTMLButtonElement;
const next = requireElement('#next') as HTMLButtonElement;
let shown: CheckRecord | null = null;
let skippedDocuments = 0;

/** @param record null removes the report */
export function showReport(record: CheckRecord | null): void {
  if (record !== shown) skippedDocuments = 0;
  shown = record;
  drawPart();
}

function drawPart(): void {
  const count = shown?.documents.length ?? 0;
  requireElement('#paging').hidden = count <= DOCUMENTS_SHOWN;
  previous.disabled = skippedDocuments === 0;
  next.disabled = skippedDocuments + DOCUMENTS_SHOWN >= count;
  draw({ version, skippedDocuments, maxDocuments: DOCUMENTS_SHOWN });
}

function draw(options: ReportOptions): void {
  requireElement('#result').hidden = shown === null;
  requireElement('#report').replaceChildren(
    ...(shown === null ? [] : reportMarkup(shown, language(), options)).map(nodeOf),
  );
}

for (const [button, step] of [
  [previous, -DOCUMENTS_SHOWN],
  [next, DOCUMENTS_SHOWN],
] as const)
  button.addEventListener('click', () => {
    skippedDocuments += step;
    drawPart();
  });
requireElement('#save').addEventListener('click', () => {
  if (shown === null) return;
  const href = URL.createObjectURL(new Blob([csvOfCheck(shown, language())], { type: 'text/csv' }));
  element('a', { href, download: 'time-stamps.csv' }).click();
  URL.revokeObjectURL(href);
});
requireElement('#print').addEventListener('click', () => print());
addEventListener('beforeprint', () => draw({ version }));
addEventListener('afterprint', drawPart);
