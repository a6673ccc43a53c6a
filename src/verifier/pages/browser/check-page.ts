// The script of the page for checking: documents, certificates and moments, with or without a genesis and evidence in the page.

import { fromBase64 } from '#base/base64.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY_MS, type TaiNs } from '#base/time/types.js';
import { joinSentences, type Section } from '#evidence/messages/text.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { CheckRecord } from '../../documents/record.js';
import type { DocumentFile } from '../../documents/source.js';
import { bannerOfDocuments } from '../banner/documents.js';
import {
  checkWords,
  evidenceSection,
  fetchingHeadline,
  headlines,
  moreFiles,
  needsGenesis,
  progressHeadline,
  taaSection,
} from '../check-messages.js';
import { checkOnPage, openPage, type OpenedPage } from '../checking.js';
import { documentOf, whenChosen } from './choosing.js';
import { element, inLanguage, language, requireElement, show } from './drawing.js';
import { examine, mayBeDocument, findSubject, type VerifyOutcome, type VerifyRequest } from '../outcome.js';
import {
  findPrintedCertificate,
  isInFolder,
  readGivenFile,
  readRoots,
  withClaimedDocuments,
  type PageFile,
} from '../given-files.js';
import { kindWords } from '../input-messages.js';
import { folderAddress, visitServer } from './fetching.js';
import { FetchedFiles, type Offer } from '../fetched-files.js';
import type { ServerVisit } from '../../fetching/server-visit.js';
import type { Headline } from '../../documents/output/report/markup.js';
import { offerText } from '../missing-lists.js';
import { presentAnswer, fileHashSections } from '../outcome-messages.js';
import { showReport } from './report-drawing.js';
import { withFiles } from '../same-names.js';

const PROGRESS_EVERY_MS = 500;
/** The report names all documents. This list is only for removing a file, and shows further ones after a click. */
const MAX_FILES_LISTED = 50;

interface Fields
  extends
    HTMLFormControlsCollection,
    Record<'chosen' | 'folder' | 'from' | 'until' | 'at' | 'confirmed' | 'outside', HTMLInputElement> {
  /** Only a page without a genesis of its own asks for the fingerprint. */
  readonly published?: HTMLInputElement;
  readonly clear: HTMLButtonElement;
}

/** The stricter checks that the visitor has asked for. */
type Demand = Pick<VerifyRequest, 'confirmed' | 'outsideDateRoots'>;

/** What one check has found so far. */
interface Run {
  readonly now: TaiNs;
  headline: Headline & { readonly sections?: readonly Section[] };
  sections: Section[];
  record?: CheckRecord | null;
  offer?: Offer | null;
  server?: ServerVisit | null;
  tokens?: readonly TimeStampToken[];
}

const newRun = (headline: Headline, sections: Section[] = []): Run => ({
  now: taiFromDate(Date.now()),
  headline,
  sections,
});

const form = requireElement('form') as HTMLFormElement;
const { chosen, folder, from, until, at, published, confirmed, outside, clear } = form.elements as Fields;
/** Only the page of a folder, or of a TSA that publishes its lists, has this section. */
const lists = document.getElementById('lists');
const builtInFiles = (name: string): readonly Uint8Array[] | undefined =>
  requireElement('main')
    .dataset[name]?.split(' ')
    .map((text) => fromBase64(text) ?? new Uint8Array(0));
const builtIn = {
  genesis: builtInFiles('genesis'),
  evidence: builtInFiles('evidence')?.[0],
  isOfFolder: 'folder' in requireElement('main').dataset,
};
/** Only on a page that may fetch, once its genesis is verified. */
let fetched: FetchedFiles | undefined;
let files: readonly PageFile[] = [];
let isListComplete = false;
/** Files are added one choice after the other, because each choice is compared with the earlier ones. */
let adding = Promise.resolve();
/** The state of the newest check. An older one ends when it sees that it was replaced. */
let current: Run | null = null;

/** Days are those of the zone in which the table shows times. */
function chosenPeriod(): { readonly from: TaiNs | null; readonly until: TaiNs | null } {
  const zone = language() === 'ja' ? (9 * DAY_MS) / 24 : 0;
  // While a year is being typed, the field holds one from before TAI.
  const startOf = ({ value, valueAsNumber }: HTMLInputElement, daysLater: number): TaiNs | null =>
    value === '' ? null : taiFromDate(Math.max(valueAsNumber, Date.UTC(1980)) + daysLater * DAY_MS - zone);
  return { from: startOf(from, 0), until: startOf(until, 1) };
}

/** @returns the run, which a newer one may have replaced */
async function check(server: ServerVisit | null = null): Promise<Run> {
  const run = { ...newRun(progressHeadline(0, files.length)), server };
  current = run;
  try {
    await answer(run);
  } catch (error) {
    if (run !== current) return run;
    // Replace the previous answer, which was about other files.
    report(run, headlines.failed);
    throw error;
  }
  return run;
}

async function answer(run: Run): Promise<void> {
  const rootFiles = Array.from(outside.files ?? [], documentOf);
  const demand: Demand = {
    confirmed: confirmed.checked,
    ...(rootFiles.length > 0 && { outsideDateRoots: await readRoots(rootFiles) }),
  };
  const sorted = await withClaimedDocuments(files);
  const printed = await findPrintedCertificate(sorted);
  if (run !== current) return;
  const page = openPage(builtIn, run.now, demand);
  form.hidden = page === null;
  if (page === null) {
    report(run, headlines.damaged);
    return;
  }
  const [taa] = page.trusted;
  if (lists !== null && taa) fetched ??= new FetchedFiles(taa, folderAddress, page.evidence?.device);
  run.sections = [
    page.evidence && evidenceSection(page.evidence, run.now, 'builtIn'),
    page.pools && taaSection(page.trusted),
  ].filter((section) => section !== null);
  const asksMoment =
    files.length > 0 && printed === null && findSubject({ files: sorted, builtIn }) === 'audits';
  requireElement('#moment').hidden = !asksMoment;
  for (const field of [from, until])
    field.parentElement?.toggleAttribute('hidden', asksMoment || printed !== null);
  if (files.length === 0) {
    const lead = joinSentences(headlines.waiting.lead, page.pools === null ? needsGenesis : null);
    report(run, { ...headlines.waiting, lead });
    return;
  }
  const request = {
    files: sorted,
    printed,
    builtIn,
    at: asksMoment ? at.value : '',
    published: published?.value ?? '',
  };
  const outcome = examine({ ...request, ...demand }, run.now);
  if (outcome.is === 'documents') await checkDocuments(run, demand, page, outcome);
  else report(run, presentAnswer(outcome, run.now));
}

async function checkDocuments(
  run: Run,
  demand: Demand,
  { pools }: OpenedPage,
  { trusted, distrust }: Extract<VerifyOutcome, { is: 'documents' }>,
): Promise<void> {
  const period = chosenPeriod();
  if ((period.from ?? -Infinity) >= (period.until ?? Infinity)) {
    report(run, headlines.wrongPeriod);
    return;
  }
  let nextReport = 0;
  const onProgress = (done: number, count: number): void => {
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
    findList: fetched?.listFinder(run.server ?? null),
    isUnfetched: fetched?.isUnfetched,
    fetched: fetched?.evidenceFiles,
    checkedAt: run.now,
    ...period,
    ...demand,
    onProgress,
  });
  const { record, further } = checked;
  run.sections.push(
    ...(fetched?.summaries ?? []).map((summary) => evidenceSection(summary, run.now, 'fetched')),
    ...further.map((summary) => evidenceSection(summary, run.now, 'added')),
    ...fileHashSections(trusted),
  );
  run.tokens = checked.tokens;
  run.offer =
    fetched?.offerFor({ tokens: checked.tokens, devices: [] }, checked.unfoundLists, run.now) ?? null;
  const { headline, showsReport } = bannerOfDocuments(checked, distrust, run.offer);
  report(run, headline, showsReport ? record : null);
}

/** One click fetches the evidence files, and then the lists that the same files still need. Files that are added meanwhile need a click of their own. */
async function fetchOffered(clicked: Run): Promise<void> {
  const clickedFiles = files;
  const server = visitServer(new AbortController().signal);
  clicked.offer = null;
  report(clicked, fetchingHeadline);
  await fetched?.fetchEvidence(
    server,
    { tokens: clicked.tokens ?? [], devices: [] },
    taiFromDate(Date.now()),
  );
  await check(files === clickedFiles ? server : null);
}

function report(run: Run, headline: Headline, record: CheckRecord | null = null): void {
  Object.assign(run, { headline, record });
  if (run === current) draw(run);
}

function draw({ headline, sections, record = null, offer = null }: Run): void {
  const own = headline.sections ?? [];
  show({ ...headline, sections: own.length > 0 ? own : sections });
  showReport(record);
  if (lists === null) return;
  lists.hidden = offer === null;
  if (offer === null) return;
  requireElement('p', lists).textContent = offerText(offer)[language()];
  requireElement('button', lists).hidden = offer.state === 'onDisk';
}

function rowOf(file: PageFile, subject: ReturnType<typeof findSubject>): HTMLElement {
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

function moreRow(count: number): HTMLElement {
  const more = element('button', { type: 'button' }, moreFiles(count)[language()]);
  more.addEventListener('click', () => {
    isListComplete = true;
    drawFiles();
    requireElement('#files').querySelectorAll('button')[MAX_FILES_LISTED]?.focus();
  });
  return element('li', {}, more);
}

function drawFiles(): void {
  const listed = files.filter((file) => !isInFolder(file) || file.kind === 'genesis');
  const shown = isListComplete ? listed : listed.slice(0, MAX_FILES_LISTED);
  const subject = findSubject({ files, builtIn });
  const list = requireElement('#files');
  list.replaceChildren();
  for (const file of shown) list.append(rowOf(file, subject));
  if (shown.length < listed.length) list.append(moreRow(listed.length - shown.length));
  requireElement('#given').hidden = listed.length === 0;
  clear.hidden = files.length === 0;
}

function setFiles(next: readonly PageFile[]): void {
  files = next;
  drawFiles();
  void check();
}

/** Adds to the files so far, because a token is often chosen after its document. */
async function add(documents: readonly DocumentFile[]): Promise<void> {
  interrupt(progressHeadline(0, documents.length));
  const added: PageFile[] = [];
  for (const file of documents) added.push(await readGivenFile(file));
  setFiles(await withFiles(files, added));
  // Files can be dropped anywhere on the page, and the answer is at its top.
  scrollTo(0, 0);
}

function interrupt(headline: Headline): void {
  current = newRun(headline, current?.sections);
  report(current, headline);
}

whenChosen(
  [chosen, folder],
  (documents) => {
    adding = adding.then(() => add(documents));
  },
  () => interrupt(headlines.folderRefused),
);
form.addEventListener('change', ({ target }) => {
  // `whenChosen` takes the files of those two.
  if (target !== chosen && target !== folder) void check();
});
// An answer must not stay on the page beside a fingerprint for which it was not given.
published?.addEventListener('input', () => void check());
form.addEventListener('submit', (event) => {
  event.preventDefault();
  void check();
  requireElement('#verdict').scrollIntoView({ block: 'nearest' });
});
clear.addEventListener('click', () => {
  for (const field of form.querySelectorAll<HTMLInputElement>('input:not([type=checkbox])')) field.value = '';
  isListComplete = false;
  confirmed.checked = false;
  setFiles([]);
  chosen.focus();
});
lists?.querySelector('button')?.addEventListener('click', () => {
  if (current !== null) void fetchOffered(current);
});
inLanguage(checkWords, () => {
  drawFiles();
  // Another language has another zone, and so another period.
  if (current === null || from.value + until.value !== '') void check();
  else draw(current);
});
