// The browser script of the verification page, which checks documents, audit certificates and moments. A genesis and evidence may be built in.

import { fromBase64 } from '#base/base64.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY_MS, type TaiNs } from '#base/time/types.js';
import type { Section } from '#evidence/messages/text.js';
import type { CheckRecord } from '../../documents/record.js';
import type { DocumentFile } from '../../documents/source.js';
import type { ListFinder } from '../../examination/file-evidence.js';
import type { ServerVisit } from '../../fetching/server-visit.js';
import { bannerOfAudits, wantedFor } from '../banner/audits.js';
import type { Action, Banner, Means } from '../banner/banner.js';
import { bannerOfDocuments } from '../banner/documents.js';
import { offerText } from '../banner/fetching.js';
import {
  checkWords,
  evidenceSection,
  fetchingHeadline,
  headlines,
  needsGenesis,
  progressHeadline,
  refusedRootsHeadline,
  taaSection,
} from '../check-messages.js';
import { checkOnPage, openPage, type OpenedPage } from '../checking.js';
import { FetchedFiles, type Offer, type Wanted } from '../fetched-files.js';
import {
  findPrintedCertificate,
  readGivenFiles,
  withClaimedDocuments,
  type PageFile,
} from '../given-files.js';
import { fileHashSections } from '../outcome-messages.js';
import { answerRequest, findSubject, type VerifyOutcome, type VerifyRequest } from '../outcome.js';
import { RememberedFiles } from '../remembered-files.js';
import { outsideRootsIn, trustedRootsIn } from '../roots.js';
import { withFiles } from '../same-names.js';
import { drawBanner, keepingFocus, whenActed } from './banner-drawing.js';
import { whenChosen } from './choosing.js';
import { inLanguage, language, requireElement } from './drawing.js';
import { folderAddress, visitServer } from './fetching.js';
import { drawFiles } from './file-list.js';
import { pause } from './pacing.js';
import { showReport } from './report-drawing.js';
import { RootsField } from './roots-field.js';

const PROGRESS_EVERY_MS = 500;

interface Fields
  extends
    HTMLFormControlsCollection,
    Record<
      'chosen' | 'folder' | 'from' | 'until' | 'at' | 'confirmed' | 'roots' | 'outside',
      HTMLInputElement
    > {
  /** Only a page without a genesis of its own asks for the fingerprint. */
  readonly published?: HTMLInputElement;
  readonly clear: HTMLButtonElement;
}

/** The stricter checks that the visitor has asked for, and the roots that the visitor trusts. */
type Demand = Pick<VerifyRequest, 'confirmed' | 'outsideDateRoots' | 'roots' | 'validationData'>;

/** One check, and what it has found so far. */
interface Run {
  readonly now: TaiNs;
  /** Aborts when the visitor cancels the check, or a newer check replaces it. */
  readonly ending: AbortController;
  /** Present if the visitor has pressed the button that fetches. */
  server?: ServerVisit;
  /** The run only reads new files, and a check follows. */
  isAdding?: true;
  banner: Banner & { readonly sections?: readonly Section[] };
  sections: Section[];
  record?: CheckRecord | null;
  offer?: Offer | null;
}

const form = requireElement('form') as HTMLFormElement;
const { chosen, folder, from, until, at, published, confirmed, roots, outside, clear } =
  form.elements as Fields;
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
const trustedRoots = new RootsField(roots, () => void check());
const outsideRoots = new RootsField(outside, () => void check());
const rootsFields = [trustedRoots, outsideRoots];
const remembered = new RememberedFiles(pause);
/** Only on a page that may fetch, once its genesis is verified. */
let fetched: FetchedFiles | undefined;
let files: readonly PageFile[] = [];
/** Files are added one choice after the other, because each choice is compared with the earlier ones. */
let adding = Promise.resolve();
/** Aborts when the visitor cancels, or starts again, so that files which are still being read do not appear afterwards. */
let choice = new AbortController();
let current: Run | null = null;

/** Ends the running check, and shows this banner in place of the answer, which was about other files or evidence. */
function begin(banner: Banner): Run {
  current?.ending.abort();
  const run = {
    now: taiFromDate(Date.now()),
    ending: new AbortController(),
    banner,
    sections: current?.sections ?? [],
  };
  current = run;
  draw(run);
  return run;
}

/** Days are those of the zone in which the table shows times. */
function chosenPeriod(): { readonly from: TaiNs | null; readonly until: TaiNs | null } {
  const zone = language() === 'ja' ? (9 * DAY_MS) / 24 : 0;
  // While a year is being typed, the field holds one from before TAI.
  const startOf = ({ value, valueAsNumber }: HTMLInputElement, daysLater: number): TaiNs | null =>
    value === '' ? null : taiFromDate(Math.max(valueAsNumber, Date.UTC(1980)) + daysLater * DAY_MS - zone);
  return { from: startOf(from, 0), until: startOf(until, 1) };
}

/** @param toFetch present after a click. The evidence files are then fetched first, and the lists as the documents need them */
async function check(toFetch?: Offer): Promise<void> {
  const first = files.length === 0 ? headlines.waiting : progressHeadline(0, files.length);
  const run = begin(toFetch === undefined ? first : fetchingHeadline);
  try {
    if (toFetch !== undefined) {
      run.server = visitServer(run.ending.signal);
      await fetched?.fetchEvidence(run.server, toFetch, run.now);
    }
    await answer(run);
  } catch (error) {
    if (run !== current) return;
    report(run, headlines.failed);
    throw error;
  } finally {
    if (run === current) remembered.forgetBytes();
  }
}

async function answer(run: Run): Promise<void> {
  const demand: Demand = {
    ...trustedRootsIn(trustedRoots.files),
    ...outsideRootsIn(outsideRoots.files),
    confirmed: confirmed.checked,
  };
  run.ending.signal.throwIfAborted();
  const given = await remembered.forCheck(files);
  const sorted = await withClaimedDocuments(given);
  const printed = await findPrintedCertificate(sorted);
  run.ending.signal.throwIfAborted();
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
    given.length > 0 && printed === null && findSubject({ files: sorted, builtIn, ...demand }) === 'audits';
  requireElement('#moment').hidden = !asksMoment;
  for (const field of [from, until])
    field.parentElement?.toggleAttribute('hidden', asksMoment || printed !== null);
  if (given.length === 0) {
    report(run, { ...headlines.waiting, details: page.pools === null ? [needsGenesis] : [] });
    return;
  }
  const request = {
    files: sorted,
    fetched: fetched?.evidenceFiles,
    printed,
    builtIn,
    at: asksMoment ? at.value : '',
    published: published?.value ?? '',
  };
  const outcome = answerRequest({ ...request, ...demand }, run.now);
  if (outcome.is === 'documents') await checkDocuments(run, given, demand, page, outcome);
  else answerAudits(run, page, outcome);
}

function answerAudits(run: Run, { evidence }: OpenedPage, outcome: VerifyOutcome): void {
  const wanted = wantedFor(outcome);
  const summary = [evidence, ...(fetched?.summaries ?? [])].find(
    (one) => one && wanted.devices.includes(one.device),
  );
  report(run, bannerOfAudits(outcome, run.now, offerTo(run, wanted, []), summary?.tsa));
}

async function checkDocuments(
  run: Run,
  given: readonly PageFile[],
  demand: Demand,
  { pools }: OpenedPage,
  { trusted, distrust }: Extract<VerifyOutcome, { is: 'documents' }>,
): Promise<void> {
  const period = chosenPeriod();
  if ((period.from ?? -Infinity) >= (period.until ?? Infinity)) {
    report(run, headlines.wrongPeriod);
    return;
  }
  const progress = new Progress(run, given.length);
  const findList = fetched?.listFinder(run.server ?? null);
  const { record, further, tokens, unfoundLists } = await checkOnPage({
    files: given,
    trusted,
    pools,
    findList: run.server === undefined ? findList : findList && progress.counting(findList),
    isUnfetched: fetched?.isUnfetched,
    fetched: fetched?.evidenceFiles,
    checkedAt: run.now,
    ...period,
    ...demand,
    onProgress: (done, count) => progress.note(done, count),
    beforeVerdict: () => pause().then(() => progress.note()),
  });
  await pause();
  run.sections.push(
    ...(fetched?.summaries ?? []).map((summary) => evidenceSection(summary, run.now, 'fetched')),
    ...further.map((summary) => evidenceSection(summary, run.now, 'added')),
    ...fileHashSections(trusted),
  );
  const banner = bannerOfDocuments(record, distrust, offerTo(run, { tokens, devices: [] }, unfoundLists));
  report(
    run,
    banner,
    banner.showsReport ? { ...record, servedLists: fetched && [fetched.servedLists] } : null,
  );
}

/** Shows how far a run is, and ends a run that was cancelled or replaced. */
class Progress {
  readonly #run: Run;
  readonly #lists = new Set<string>();
  #done = 0;
  #count: number;
  #nextReport = 0;

  constructor(run: Run, count: number) {
    this.#run = run;
    this.#count = count;
  }

  /** The steps of a check each count the files from their own start, and the number must not go back. */
  note(done = 0, count = this.#count): void {
    this.#run.ending.signal.throwIfAborted();
    this.#done = Math.max(this.#done, done);
    this.#count = count;
    if (performance.now() < this.#nextReport) return;
    this.#nextReport = performance.now() + PROGRESS_EVERY_MS;
    report(this.#run, progressHeadline(this.#done, count, this.#lists.size));
  }

  counting(findList: ListFinder): ListFinder {
    return (name, token) => {
      this.#lists.add(name);
      return findList(name, token);
    };
  }
}

/** Notes in the run what its button would fetch. */
function offerTo(run: Run, wanted: Wanted, unfoundLists: readonly string[]): Means {
  const offer = fetched?.offerFor(wanted, unfoundLists, run.now) ?? null;
  run.offer = offer;
  const names = new Set(files.map(({ name }) => name));
  return {
    offer,
    fetchButton: builtIn.isOfFolder ? checkWords.fetchEvidence : checkWords.fetchLists,
    isPublished: location.protocol !== 'file:' && (builtIn.isOfFolder || builtIn.evidence !== undefined),
    warnings: fetched?.warningsFor(wanted) ?? [],
    isGiven: (name) => names.has(name),
  };
}

function report(run: Run, banner: Run['banner'], record: CheckRecord | null = null): void {
  Object.assign(run, { banner, record });
  if (run === current) draw(run);
}

function sectionsOf({ banner, sections }: Run): readonly Section[] {
  const own = banner.sections ?? [];
  return own.length > 0 ? own : sections;
}

function draw(run: Run): void {
  keepingFocus(() => {
    drawBanner(run.banner, sectionsOf(run));
    showReport(run.record ?? null);
    drawOffer(run.offer ?? null);
  });
}

function drawOffer(offer: Offer | null): void {
  if (lists === null) return;
  lists.hidden = offer === null;
  if (offer === null) return;
  requireElement('p', lists).textContent = offerText(offer)[language()];
  requireElement('button', lists).hidden = offer.state === 'onDisk';
}

function drawGivenFiles(): void {
  drawFiles(files, findSubject({ files, builtIn }) === 'documents', remove);
  clear.hidden = files.length === 0;
}

function setFiles(next: readonly PageFile[]): void {
  files = next;
  drawGivenFiles();
  void check();
}

function remove(isRemoved: (file: PageFile) => boolean): void {
  setFiles(files.filter((file) => !isRemoved(file)));
  chosen.focus();
}

/** Adds to the files so far, because a token is often chosen after its document. */
async function add(documents: readonly DocumentFile[], dropped: AbortSignal): Promise<void> {
  const isDropped = (): boolean => dropped.aborted;
  if (isDropped()) return;
  const run = begin(progressHeadline(0, documents.length));
  run.isAdding = true;
  const progress = new Progress(run, documents.length);
  // Files can be dropped anywhere on the page, and the answer is at its top.
  scrollTo(0, 0);
  const added: PageFile[] = [];
  for await (const file of readGivenFiles(documents, pause)) {
    added.push(file);
    if (isDropped()) return;
    if (run === current) progress.note(added.length);
  }
  const all = await withFiles(files, added);
  if (!isDropped()) setFiles(all);
}

async function addRoots(
  field: RootsField,
  given: readonly DocumentFile[],
  dropped: AbortSignal,
): Promise<void> {
  const refused = await field.add(given, dropped);
  if (dropped.aborted) return;
  if (refused === null) {
    void check();
    return;
  }
  begin(refusedRootsHeadline(refused));
  scrollTo(0, 0);
}

function addInTurn(
  inputs: readonly HTMLInputElement[],
  area: HTMLElement,
  addFiles: (given: readonly DocumentFile[], dropped: AbortSignal) => Promise<void>,
): void {
  const onFiles = (given: readonly DocumentFile[]): void => {
    const { signal } = choice;
    adding = adding.then(() => addFiles(given, signal));
  };
  whenChosen(inputs, area, onFiles, () => begin(headlines.folderRefused));
}

function dropChoice(): void {
  choice.abort();
  choice = new AbortController();
}

/** If the visitor cancels a fetch or the reading of new files, the page answers with what it has. */
function cancel(): void {
  dropChoice();
  if (current?.server !== undefined || current?.isAdding === true) void check();
  else begin(headlines.cancelled);
}

function act(action: Action): void {
  switch (action.is) {
    case 'cancel':
      cancel();
      break;
    case 'remove': {
      const names = new Set(action.files);
      remove(({ name }) => names.has(name));
      break;
    }
    case 'clearPeriod':
      for (const field of [from, until]) field.value = '';
      void check();
      break;
    case 'showRoots':
      trustedRoots.reveal();
      break;
    case 'checkAgain':
      void check();
      break;
  }
}

whenActed(act);
// The whole page takes documents, because a file that is dropped beside a field would otherwise replace the page.
addInTurn([chosen, folder], document.documentElement, add);
for (const field of rootsFields)
  addInTurn([field.input], field.area, (given, dropped) => addRoots(field, given, dropped));
form.addEventListener('change', ({ target }) => {
  // The fingerprint is checked as it is typed.
  if (target !== published) void check();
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
  confirmed.checked = false;
  for (const field of rootsFields) field.clear();
  dropChoice();
  remove(() => true);
});
lists?.querySelector('button')?.addEventListener('click', () => void check(current?.offer ?? undefined));
addEventListener('beforeprint', () => {
  if (current !== null) drawBanner(current.banner.onPaper ?? current.banner, sectionsOf(current));
});
addEventListener('afterprint', () => {
  if (current !== null) drawBanner(current.banner, sectionsOf(current));
});
inLanguage(checkWords, () => {
  drawGivenFiles();
  for (const field of rootsFields) field.draw();
  // Another language has another zone, and so another period.
  if (current === null || from.value + until.value !== '') void check();
  else draw(current);
});
