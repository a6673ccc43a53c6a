// The script of a TSA's public page: checks the visitor's documents with the evidence that is built into the page.

import { fromBase64 } from '../base/base64.js';
import { nodeVerifier } from '../base/crypto.js';
import { csvOf } from '../base/csv.js';
import { taiFromDate } from '../time/leap-table.js';
import { DAY_MS } from '../time/types.js';
import { trustOfGenesis } from '../verify/certificate/bundle.js';
import { evidenceJudge } from '../verify/coverage/judge.js';
import { checkDocuments } from '../verify/documents/check.js';
import { countRow } from '../verify/documents/rows.js';
import { blobSource } from '../verify/documents/source.js';
import { columnTitles, csvCells, csvTitles, rowCells, rowTone } from '../verify/documents/table.js';
import { GenesisError, verifyGenesis } from '../verify/genesis.js';
import {
  checkWords,
  evidenceSection,
  headlines,
  MAX_ROWS_SHOWN,
  progressHeadline,
  resultHeadline,
} from './check-messages.js';
import { element, inLanguage, language, show } from './drawing.js';

const PROGRESS_EVERY_MS = 500;
const ANSWER_COLUMN = 3;
const worstFirst = ['bad', 'doubt', 'good'];

const form = document.querySelector('form');
const { chosen, folder, from, until } = form.elements;
const byId = (id) => document.getElementById(id);
/** Null until the visitor has chosen some. */
let files = null;
/** The state of the newest check. An older one ends when it sees that it was replaced. */
let current = null;

/** Called for each check, because the doubts grow old while the page stays open. Null if the page is damaged. */
function openEvidence() {
  const builtIn = (name) => fromBase64(document.querySelector('main').dataset[name]) ?? new Uint8Array(0);
  const now = taiFromDate(Date.now());
  try {
    const trusted = verifyGenesis(builtIn('genesis'), nodeVerifier);
    const evidence = evidenceJudge(builtIn('evidence'), trustOfGenesis(trusted.genesis), nodeVerifier, now);
    return evidence.ok
      ? {
          judge: evidence.judge,
          isLaboratory: trusted.genesis.lab,
          section: evidenceSection(evidence, trusted, now),
        }
      : null;
  } catch (error) {
    if (error instanceof GenesisError) return null;
    throw error;
  }
}

/** Days are those of the zone in which the table shows times. */
function chosenPeriod() {
  const zone = language() === 'ja' ? (9 * DAY_MS) / 24 : 0;
  // While a year is being typed, the field holds one from before TAI.
  const startOf = ({ value, valueAsNumber }, daysLater) =>
    value === '' ? null : taiFromDate(Math.max(valueAsNumber, Date.UTC(1980)) + daysLater * DAY_MS - zone);
  return { from: startOf(from, 0), until: startOf(until, 1) };
}

async function check() {
  const [evidence, period] = [openEvidence(), chosenPeriod()];
  const run = { sections: evidence === null ? [] : [evidence.section] };
  current = run;
  form.hidden = evidence === null;
  if (evidence === null) report(run, headlines.damaged);
  else if ((period.from ?? -Infinity) >= (period.until ?? Infinity)) report(run, headlines.wrongPeriod);
  else if (files === null) report(run, headlines.waiting);
  else
    await checkFiles(run, evidence, period).catch((error) => {
      report(run, headlines.failed);
      throw error;
    });
}

async function checkFiles(run, { judge, isLaboratory }, period) {
  const [rows, totals, count] = [[], {}, files.length];
  let nextReport = 0;
  const onProgress = (done) => {
    if (performance.now() < nextReport) return;
    nextReport = performance.now() + PROGRESS_EVERY_MS;
    report(run, progressHeadline(done, count));
  };
  onProgress(0);
  for await (const row of checkDocuments(files, judge, { ...period, onProgress })) {
    if (run !== current) return;
    rows.push(row);
    countRow(totals, row);
  }
  report(run, resultHeadline(totals, count, isLaboratory), rows);
}

function report(run, headline, rows = []) {
  Object.assign(run, { headline, rows });
  if (run === current) draw();
}

function draw() {
  const { headline, sections, rows } = current;
  show({ ...headline, sections });
  const rank = (row) => worstFirst.indexOf(rowTone(row));
  const isShortened = rows.length > MAX_ROWS_SHOWN;
  const shown = isShortened ? rows.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_ROWS_SHOWN) : rows;
  const titles = columnTitles.map((title) => element('th', { scope: 'col' }, title[language()]));
  byId('result').hidden = rows.length === 0;
  byId('shortened').hidden = !isShortened;
  byId('rows').replaceChildren(
    element('thead', {}, element('tr', {}, ...titles)),
    element('tbody', {}, ...shown.map(tableRow)),
  );
}

function tableRow(row) {
  const cells = rowCells(row, language()).map((text, column) =>
    element('td', {}, element(column === ANSWER_COLUMN ? 'strong' : 'bdi', {}, text)),
  );
  return element('tr', { class: rowTone(row) }, ...cells);
}

function choose(documents) {
  files = documents.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  void check();
}

const documentOf = (file) => ({
  name: file.webkitRelativePath || file.name,
  open: () => Promise.resolve(blobSource(file)),
});

/** All files in a dropped folder. */
async function documentsBelow(entry) {
  const name = entry.fullPath.slice(1);
  if (entry.isFile)
    return [
      { name, open: () => new Promise((resolve, reject) => entry.file(resolve, reject)).then(blobSource) },
    ];
  const [reader, found] = [entry.createReader(), []];
  // A browser lists at most 100 entries at a time.
  for (;;) {
    const entries = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return found.flat();
    for (const inner of entries) found.push(await documentsBelow(inner));
  }
}

/** Chromium lists no dropped folder for a page that was opened from a disk. */
function refuseFolder() {
  files = null;
  current = { sections: current.sections };
  report(current, headlines.folderRefused);
}

for (const input of [chosen, folder])
  input.addEventListener('change', () => {
    choose([...input.files].map(documentOf));
    // Reset the input, so that a file can be chosen again after it was changed.
    input.value = '';
  });
for (const field of [from, until]) field.addEventListener('change', () => void check());
// Listen on the whole window: a file dropped beside the field would otherwise replace the page.
addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  const items = [...event.dataTransfer.items].filter(({ kind }) => kind === 'file');
  if (items.length === 0) return;
  event.preventDefault();
  const dropped = items.map((item) => {
    const entry = item.webkitGetAsEntry();
    return entry?.isDirectory ? documentsBelow(entry) : Promise.resolve([documentOf(item.getAsFile())]);
  });
  void Promise.all(dropped).then((documents) => choose(documents.flat()), refuseFolder);
});
byId('save').addEventListener('click', () => {
  const text = csvOf([csvTitles(language()), ...current.rows.map((row) => csvCells(row, language()))]);
  const href = URL.createObjectURL(new Blob([text], { type: 'text/csv' }));
  element('a', { href, download: 'time-stamps.csv' }).click();
  URL.revokeObjectURL(href);
});
// Another language has another zone, and so another period.
inLanguage(checkWords, () => (current === null || from.value + until.value !== '' ? void check() : draw()));
