// The script of the page for checking: documents, certificates and moments, with or without a genesis and evidence in the page.

import { fromBase64 } from '#base/base64.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY_MS } from '#base/time/types.js';
import { joinSentences } from '#evidence/answer/text.js';
import { bannerOfDocuments } from './banner/documents.js';
import {
  checkWords,
  evidenceSection,
  headlines,
  moreFiles,
  needsGenesis,
  progressHeadline,
  taaSection,
} from './check-messages.js';
import { checkOnPage, openPage } from './checking.js';
import { documentOf, whenChosen } from './choosing.js';
import { element, inLanguage, language, show } from './drawing.js';
import { examine, mayBeDocument, subjectOf } from './outcome.js';
import {
  findPrintedCertificate,
  isInFolder,
  readGivenFile,
  readRoots,
  withClaimedDocuments,
} from './given-files.js';
import { kindWords } from './input-messages.js';
import { fetchLists, findFetchedList, stateOfLists } from './list-fetching.js';
import { listsRequest } from './missing-lists.js';
import { answerOf, fileHashSections } from './outcome-messages.js';
import { showReport } from './report-drawing.js';
import { withFiles } from './same-names.js';

const PROGRESS_EVERY_MS = 500;
/** The report names all documents. This list is only for removing a file, and shows further ones after a click. */
const MAX_FILES_LISTED = 50;

const byId = (id) => document.getElementById(id);
const form = document.querySelector('form');
const { chosen, folder, from, until, at, published, confirmed, outside, clear } = form.elements;
/** Only the page of a TSA that publishes its lists has this section. */
const lists = byId('lists');
const builtInFiles = (name) =>
  document
    .querySelector('main')
    .dataset[name]?.split(' ')
    .map((text) => fromBase64(text) ?? new Uint8Array(0));
const builtIn = { genesis: builtInFiles('genesis'), evidence: builtInFiles('evidence')?.[0] };
let files = [];
let isListComplete = false;
/** Files are added one choice after the other, because each choice is compared with the earlier ones. */
let adding = Promise.resolve();
/** The state of the newest check. An older one ends when it sees that it was replaced. */
let current = null;

/** Days are those of the zone in which the table shows times. */
function chosenPeriod() {
  const zone = language() === 'ja' ? (9 * DAY_MS) / 24 : 0;
  // While a year is being typed, the field holds one from before TAI.
  const startOf = ({ value, valueAsNumber }, daysLater) =>
    value === '' ? null : taiFromDate(Math.max(valueAsNumber, Date.UTC(1980)) + daysLater * DAY_MS - zone);
  return { from: startOf(from, 0), until: startOf(until, 1) };
}

async function check() {
  const run = { headline: progressHeadline(0, files.length), sections: [], now: taiFromDate(Date.now()) };
  current = run;
  try {
    await answer(run);
  } catch (error) {
    if (run !== current) return;
    // Replace the previous answer, which was about other files.
    report(run, headlines.failed);
    throw error;
  }
}

async function answer(run) {
  run.demand = {
    confirmed: confirmed.checked,
    ...(outside.files.length > 0 && {
      outsideDateRoots: await readRoots([...outside.files].map(documentOf)),
    }),
  };
  const sorted = await withClaimedDocuments(files);
  const printed = await findPrintedCertificate(sorted);
  if (run !== current) return;
  const page = openPage(builtIn, run.now, run.demand);
  form.hidden = page === null;
  if (page === null) return report(run, headlines.damaged);
  run.sections = [
    page.evidence && evidenceSection(page.evidence, run.now, true),
    page.pools && taaSection(page.trusted),
  ].filter((section) => section !== null);
  const asksMoment =
    files.length > 0 && printed === null && subjectOf({ files: sorted, builtIn }) === 'audits';
  byId('moment').hidden = !asksMoment;
  for (const field of [from, until]) field.parentElement.hidden = asksMoment || printed !== null;
  if (files.length === 0) {
    const lead = joinSentences(headlines.waiting.lead, page.pools === null ? needsGenesis : null);
    return report(run, { ...headlines.waiting, lead });
  }
  const request = {
    files: sorted,
    printed,
    builtIn,
    at: asksMoment ? at.value : '',
    published: published?.value ?? '',
  };
  const outcome = examine({ ...request, ...run.demand }, run.now);
  return outcome.is === 'documents'
    ? checkDocuments(run, page, outcome)
    : report(run, answerOf(outcome, run.now));
}

async function checkDocuments(run, { pools, evidence }, { trusted, distrust }) {
  const period = chosenPeriod();
  if ((period.from ?? -Infinity) >= (period.until ?? Infinity)) return report(run, headlines.wrongPeriod);
  let nextReport = 0;
  const onProgress = (done, count) => {
    if (run !== current) throw new Error('a newer check has replaced this one');
    if (performance.now() < nextReport) return;
    nextReport = performance.now() + PROGRESS_EVERY_MS;
    report(run, progressHeadline(done, count));
  };
  onProgress(0, files.length);
  const checked = await checkOnPage({
    files,
    trusted,
    pools,
    findList: findFetchedList,
    checkedAt: run.now,
    ...period,
    ...run.demand,
    onProgress,
  });
  const { record, further, unfoundLists } = checked;
  run.sections.push(
    ...further.map((summary) => evidenceSection(summary, run.now)),
    ...fileHashSections(trusted),
  );
  // The server of this TSA's page is not told about the stamps of other TSAs.
  run.missingLists = unfoundLists.filter((name) => name.startsWith(`${evidence?.device}.`));
  const state = lists === null ? null : stateOfLists(run.missingLists);
  const { headline, showsReport } = bannerOfDocuments(checked, distrust, state);
  return report(run, headline, showsReport ? record : null);
}

function report(run, headline, record = null) {
  Object.assign(run, { headline, record });
  if (run === current) draw();
}

function draw() {
  const { headline, sections, record, missingLists = [] } = current;
  show({ ...headline, sections: headline.sections?.length > 0 ? headline.sections : sections });
  showReport(record);
  if (lists === null) return;
  const state = stateOfLists(missingLists);
  lists.hidden = state === null;
  if (state === null) return;
  lists.querySelector('p').textContent = listsRequest(missingLists, state)[language()];
  lists.querySelector('button').hidden = state === 'onDisk';
}

function rowOf(file, subject) {
  const word = checkWords.remove[language()];
  const remove = element('button', { type: 'button', 'aria-label': `${word}: ${file.name}` }, word);
  remove.addEventListener('click', () => {
    setFiles(files.filter((other) => other !== file));
    chosen.focus();
  });
  const kind = subject === 'documents' && mayBeDocument(file) ? 'document' : file.kind;
  const label = element('span', { class: `kind ${kind}` }, kindWords[kind][language()]);
  return element('li', {}, label, element('bdi', {}, file.name), remove);
}

function moreRow(count) {
  const more = element('button', { type: 'button' }, moreFiles(count)[language()]);
  more.addEventListener('click', () => {
    isListComplete = true;
    drawFiles();
    byId('files').querySelectorAll('button')[MAX_FILES_LISTED].focus();
  });
  return element('li', {}, more);
}

function drawFiles() {
  const listed = files.filter((file) => !isInFolder(file) || file.kind === 'genesis');
  const shown = isListComplete ? listed : listed.slice(0, MAX_FILES_LISTED);
  const subject = subjectOf({ files, builtIn });
  const list = byId('files');
  list.replaceChildren();
  for (const file of shown) list.append(rowOf(file, subject));
  if (shown.length < listed.length) list.append(moreRow(listed.length - shown.length));
  byId('given').hidden = listed.length === 0;
  clear.hidden = files.length === 0;
}

function setFiles(next) {
  files = next;
  drawFiles();
  void check();
}

/** Adds to the files so far, because a token is often chosen after its document. */
async function add(documents) {
  interrupt(progressHeadline(0, documents.length));
  const added = [];
  for (const file of documents) added.push(await readGivenFile(file));
  setFiles(await withFiles(files, added));
  // Files can be dropped anywhere on the page, and the answer is at its top.
  scrollTo(0, 0);
}

function interrupt(headline) {
  current = { sections: current.sections };
  report(current, headline);
}

whenChosen(
  [chosen, folder],
  (documents) => {
    adding = adding.then(() => add(documents));
  },
  () => interrupt(headlines.folderRefused),
);
form.addEventListener(
  'change',
  ({ target }) => (target.type !== 'file' || target === outside) && void check(),
);
// An answer must not stay on the page beside a fingerprint for which it was not given.
published?.addEventListener('input', () => void check());
form.addEventListener('submit', (event) => {
  event.preventDefault();
  void check();
  byId('verdict').scrollIntoView({ block: 'nearest' });
});
clear.addEventListener('click', () => {
  for (const field of form.querySelectorAll('input:not([type=checkbox])')) field.value = '';
  isListComplete = false;
  confirmed.checked = false;
  setFiles([]);
  chosen.focus();
});
lists?.querySelector('button').addEventListener('click', () => {
  const run = current;
  const names = current.missingLists;
  run.missingLists = [];
  const onProgress = (done, count) => report(run, progressHeadline(done, count));
  onProgress(0, names.length);
  void fetchLists(names, onProgress).then(check);
});
inLanguage(checkWords, () => {
  drawFiles();
  // Another language has another zone, and so another period.
  if (current === null || from.value + until.value !== '') void check();
  else draw();
});
