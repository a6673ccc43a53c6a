/** Chooses the verification page's banner after a check of documents. The banner is green only if the good result covers every file that was given. */

import { isCovered } from '#evidence/moment/rules/answer.js';
import { bilingual, counted, type Bilingual } from '#evidence/messages/text.js';
import { attentionLines, countsLine, resultHeadline } from '../../documents/output/report/check-report.js';
import type { Headline } from '../../documents/output/report/markup.js';
import {
  contradictionLine,
  hiddenLine,
  laboratoryLine,
  periodLines,
  remarksOnTotals,
  warningsLine,
} from '../../documents/output/summary.js';
import type { CheckRecord } from '../../documents/record.js';
import { needsReview, type DocumentResult } from '../../documents/rows.js';
import { listAdvice, stepsFor, type Advice, type StepCause } from '../../examination/advice.js';
import type { PageRecord } from '../checking.js';
import type { Offer } from '../fetched-files.js';
import type { NoAnswer } from '../outcome.js';
import { stepsOfAdvice } from './advice.js';
import { bannerOfNoAnswer } from './audits.js';
import { bannerWith, joinLines, type Banner, type Means, type Step } from './banner.js';
import { looseRootLines, uncountedCrlLines } from './ca-files.js';
import { fetchStep, notFetched, serverLines, warningStep } from './fetching.js';

export interface DocumentsBanner extends Banner {
  /** False while the report would only say that there is no answer yet. */
  readonly showsReport: boolean;
}

const missingDocument = bilingual(
  'The document of a proof file is missing',
  '対応する文書のない証明ファイルがあります',
);
const oneMoreStep = { tone: 'plain', title: bilingual('One more step', '追加の操作が必要です') } as const;

/** @param distrust why no TAA is trusted */
export function bannerOfDocuments(
  record: PageRecord,
  distrust: NoAnswer | undefined,
  means: Means,
): DocumentsBanner {
  const banner = chooseBanner(record, distrust, means);
  return banner.showsReport ? { ...banner, onPaper: headlineOnPaper(banner, record, means) } : banner;
}

/** That of the saved report, but never greener than the banner. */
function headlineOnPaper(banner: Banner, record: CheckRecord, means: Means): Headline {
  const result = resultHeadline(record);
  const { tone, title } = banner.title === oneMoreStep.title ? result : banner;
  return { tone, title, lead: joinLines([...serverLines(means), result.lead]) };
}

function chooseBanner(record: PageRecord, distrust: NoAnswer | undefined, means: Means): DocumentsBanner {
  const { documents, hidden, unreadEvidence = [] } = record;
  // A visitor who has no evidence yet needs that first, and the genesis only with it.
  const lacksOnlyGenesis = distrust?.is === 'lacking' && distrust.lack === 'genesis';
  if (distrust !== undefined && (unreadEvidence.length > 0 || !lacksOnlyGenesis))
    return withoutTrust(record, distrust, means);
  if (documents.length === 0) return hidden.documents > 0 ? ofEmptyPeriod(record) : ofNoDocuments;
  return beforeFetching(record, means) ?? { ...ofResults(record, means), showsReport: true };
}

const ofEmptyPeriod = (record: CheckRecord): DocumentsBanner => ({
  tone: 'plain',
  title: bilingual('No document lies in the period', '指定した期間の文書はありません'),
  lead: bilingual(
    'Change the days under “More options”, or press “Show all dates”.',
    '「詳細設定」で日付を変更するか、「期間の指定を解除」を押してください。',
  ),
  details: periodLines(record),
  action: { is: 'clearPeriod' },
  showsReport: true,
});

const ofNoDocuments: DocumentsBanner = {
  tone: 'plain',
  title: bilingual('There is no document among these files', '検証する文書がありません'),
  lead: bilingual(
    'Add the time-stamped document with “Choose files”.',
    'タイムスタンプ付きの文書を、「ファイルを選択」から追加してください。',
  ),
  showsReport: true,
};

/** Whether the document matches its stamps, and lacks an answer only because of what the page offers to fetch, or because a list is missing. */
function awaitsFiles({ answer, integrity, rows }: DocumentResult, offer: Offer | null): boolean {
  if (integrity !== 'matches') return false;
  if (offer?.of === 'evidence') return ['noEvidence', 'notShown', 'valid'].includes(answer);
  return (
    answer === 'notShown' &&
    rows.every((row) => row.answer !== 'notShown' || (row.missingLists ?? []).length > 0)
  );
}

/**
 * That evidence is still to be fetched is the usual state of a good document, and no finding against it.
 * @returns null if nothing is missing, or if the check has found a problem, which this banner would hide
 */
function beforeFetching(record: CheckRecord, means: Means): DocumentsBanner | null {
  const { documents, refusedEvidence, strayProofs = [] } = record;
  const { offer } = means;
  const open = documents.filter(({ answer }) => !isCovered(answer));
  if (open.length === 0 || !open.every((one) => awaitsFiles(one, offer))) return null;
  if (offer !== null && ['unpublished', 'failed', 'fetched'].includes(offer.state)) return null;
  if (contradictionLine(record) !== null || refusedEvidence.size + strayProofs.length > 0) return null;
  const found = bilingual(
    `${counted(open.length, 'document')} ${open.length === 1 ? 'matches its stamp' : 'match their stamps'}.`,
    `文書 ${open.length} 件は、タイムスタンプと一致しています。`,
  );
  const byFetching = fetchStep(means, 'date');
  const steps =
    byFetching === null ? stepsFor(open, record).flatMap((one) => stepsOfAdvice(one, means)) : [byFetching];
  const isOneClickAway =
    byFetching !== null && open.length === documents.length && warningsLine(record) === null;
  return {
    ...bannerWith(oneMoreStep, found, steps, [warningsLine(record), laboratoryLine(record)]),
    showsReport: !isOneClickAway,
  };
}

const hasCause = (advice: Advice, ...causes: readonly StepCause[]): boolean =>
  'cause' in advice && causes.includes(advice.cause);

/** A TAA's evidence may know the TSA, and then no such file is needed. */
const lacksCaFile = (advice: Advice): boolean =>
  hasCause(advice, 'otherRoot', 'tsaCertificate', 'caCertificate', 'crl');

/** No evidence changes what such advice is about. */
function isAboutDocument(advice: Advice): boolean {
  if ('problem' in advice)
    return ['stampFileOfNamesake', 'otherStampFile', 'mismatchedStampFile'].includes(advice.problem);
  return ['askSender', 'review'].includes(advice.step) && !lacksCaFile(advice);
}

const isRemark = (advice: Advice): boolean => 'problem' in advice && advice.problem === 'evidenceNotNeeded';

/** Most folders hold a note without a stamp, which must not hide the step for the stamped documents. */
const isAboutUnstamped = (advice: Advice): boolean => 'problem' in advice && advice.problem === 'noStamp';

/** Evidence is about the time of a stamp, which says nothing of a document that no stamp fits. */
const hasFittingStamp = ({ integrity }: DocumentResult): boolean =>
  integrity !== 'unchecked' && integrity !== 'altered';

/** The next step belongs to the title: first an edit, which no evidence mends, then whatever a click can bring, and then the rest. */
function ofResults(record: PageRecord, means: Means): Banner {
  const { documents, strayProofs = [] } = record;
  const result = resultHeadline(record);
  const isEdited = result.tone === 'bad' || documents.some(needsReview);
  const isAnswered = documents.every(({ next }) => next === 'none');
  const isWorthFetching = documents.some(hasFittingStamp) || means.offer?.state === 'failed';
  const byFetching = isWorthFetching ? fetchStep(means, isAnswered ? 'reports' : 'answer') : null;
  // Until the evidence is fetched, nobody knows whether a visitor must wait or ask for a file.
  const advice = listAdvice(record).filter(
    (one) => byFetching === null || 'problem' in one || isAboutDocument(one),
  );
  const toSteps = (isChosen: (one: Advice) => boolean): readonly Step[] =>
    advice
      .filter(isChosen)
      .flatMap((one) => stepsOfAdvice(one, means).map((step) => explained(step, findVainFiles(one, record))));
  const ofEdits = toSteps(isAboutDocument);
  const ofProblems = toSteps(
    (one) => 'problem' in one && !isAboutDocument(one) && !isRemark(one) && !isAboutUnstamped(one),
  );
  const ofAnswers = toSteps((one) => !('problem' in one) && !isAboutDocument(one));
  const remarks = [
    ...toSteps(isRemark).map(({ text }) => text),
    ...(advice.some((one) => hasCause(one, 'crl')) ? [] : remarksOnCrls(record)),
  ];
  const details = [...remarks, ...remarksOnTotals(record), hiddenLine(record), laboratoryLine(record)];
  const rest = [...ofProblems, warningStep(means), ...ofAnswers, ...toSteps(isAboutUnstamped)];
  const names = attentionLines(record);
  const counts = countsOfDocuments(record);

  if (isEdited) return bannerWith(result, counts, [...ofEdits, byFetching, ...rest], [...names, ...details]);
  // The visitor has asked to hear the TAA, whose files may hold a doubt.
  if (means.offer?.state === 'failed')
    return bannerWith(warned(notFetched), counts, [byFetching, ...ofEdits, ...rest], [...names, ...details]);
  if (result.tone === 'good' && strayProofs.length > 0)
    return bannerWith(warned(missingDocument), counts, [...rest, byFetching], details);
  const canFetchingHelp = documents.some(
    (one) => one.integrity === 'matches' || (isCovered(one.answer) && one.next !== 'none'),
  );
  const steps = canFetchingHelp ? [byFetching, ...ofEdits, ...rest] : [...ofEdits, ...rest, byFetching];
  return bannerWith(result, counts, steps, [...names, ...details]);
}

/** While a stamp or a certificate is missing, a CRL may be of a CA that the page does not know yet. */
function remarksOnCrls({ documents, uncountedCrls = [] }: PageRecord): readonly Bilingual[] {
  const knowsAllCas = documents.every(
    ({ answer }) => !['noStamp', 'unreadable', 'noEvidence'].includes(answer),
  );
  return uncountedCrlLines(uncountedCrls.filter(({ fault }) => fault !== 'otherCa' || knowsAllCas));
}

/** Why the visitor's roots or CRLs have not spared this step. */
function findVainFiles(
  advice: Advice,
  { looseRoots = [], uncountedCrls = [] }: PageRecord,
): readonly Bilingual[] {
  if (hasCause(advice, 'crl')) return uncountedCrlLines(uncountedCrls);
  return hasCause(advice, 'unknownTsa', 'otherRoot') ? looseRootLines(looseRoots) : [];
}

/** A visitor who has just added a root or a CRL must first read why the page still asks for one. */
function explained(step: Step, [first, ...further]: readonly Bilingual[]): Step {
  if (first === undefined) return step;
  const details = [...further, ...(step.details ?? [])];
  return { ...step, text: joinLines([first, step.text]), isWhole: true, details };
}

/** A stamp file without its document has a row in the table, but is no document. Null if there are only such files. */
function countsOfDocuments(record: CheckRecord): Bilingual | null {
  const documents = record.documents.filter(({ answer }) => answer !== 'contentMissing');
  return documents.length === 0 ? null : countsLine({ ...record, documents });
}

const warned = (title: Bilingual): Pick<Headline, 'tone' | 'title'> => ({ tone: 'doubt', title });

/** A change shows without any TAA, so the request to name one must not hide it. */
function withoutTrust(record: CheckRecord, distrust: NoAnswer, means: Means): DocumentsBanner {
  const request = bannerOfNoAnswer(distrust, means);
  const result = resultHeadline(record);
  if (result.tone !== 'bad') return { ...request, showsReport: false };
  const documents = record.documents.filter(
    ({ next, file }) => next === 'askSender' && distrust.files?.includes(file) !== true,
  );
  const steps = stepsFor(documents, record).flatMap((one) => stepsOfAdvice(one, means));
  const { title, lead } = request;
  const reason = bilingual(`${title.en}. ${lead.en}`, `${title.ja}。${lead.ja}`);
  return {
    ...bannerWith(result, countsOfDocuments(record), steps, [...attentionLines(record), reason]),
    showsReport: true,
  };
}
