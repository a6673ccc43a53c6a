// Shows the record of a check on the page, and lets the visitor print it or save it as CSV.

import { csvOfCheck } from '../documents/csv.js';
import { reportMarkup } from './check-report.js';
import { element, language, nodeOf } from './drawing.js';

/** A browser needs seconds to lay out a longer table. */
const MAX_DOCUMENTS_SHOWN = 2_000;

const byId = (id) => document.getElementById(id);
const { version } = document.querySelector('main').dataset;
let shown = null;

/** @param record null removes the report */
export function showReport(record, maxDocuments = MAX_DOCUMENTS_SHOWN) {
  shown = record;
  byId('result').hidden = record === null;
  byId('report').replaceChildren(
    ...(record === null ? [] : reportMarkup(record, language(), { version, maxDocuments })).map(nodeOf),
  );
}

byId('save').addEventListener('click', () => {
  const href = URL.createObjectURL(new Blob([csvOfCheck(shown, language())], { type: 'text/csv' }));
  element('a', { href, download: 'time-stamps.csv' }).click();
  URL.revokeObjectURL(href);
});
byId('print').addEventListener('click', () => print());
addEventListener('beforeprint', () => showReport(shown, Infinity));
addEventListener('afterprint', () => showReport(shown));
