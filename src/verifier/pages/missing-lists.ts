/** What the page says while hourly lists of tokens or evidence files are still to be fetched. That is the usual state of a good document, and no finding against it. */

import { isCovered } from '#evidence/answer/answer.js';
import { bilingual, counted, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import { abridged, contradictionLine, laboratoryLine, warningsLine } from '../documents/output/summary.js';
import type { CheckRecord } from '../documents/record.js';
import type { DocumentResult } from '../documents/rows.js';
import type { Offer } from './fetched-files.js';
import type { Headline } from '../documents/output/report/markup.js';

/** Whether the document matches its stamps, and lacks an answer only because a list is missing. */
export const awaitsList = ({ answer, integrity, rows }: DocumentResult): boolean =>
  answer === 'notShown' &&
  integrity === 'matches' &&
  rows.every((row) => row.answer !== 'notShown' || (row.missingLists ?? []).length > 0);

/** Whether the document matches its stamps, and the TAA's evidence files may give it an answer. */
export const awaitsEvidence = ({ answer, integrity }: DocumentResult): boolean =>
  integrity === 'matches' && (answer === 'noEvidence' || answer === 'notShown');

export const awaits = (offer: Offer | null): ((result: DocumentResult) => boolean) =>
  offer?.of === 'evidence' ? awaitsEvidence : awaitsList;

const evidenceSteps = {
  failed: bilingual(
    'The download of the TAA’s evidence failed. Check your connection, and fetch the evidence again.',
    'TAA の証拠のダウンロードに失敗しました。通信環境を確認して、もう一度取得してください。',
  ),
  new: bilingual(
    'To check the date, fetch the TAA’s evidence.',
    '日付を検証するには、TAA の証拠を取得してください。',
  ),
} as const;

const listSteps = {
  failed: bilingual(
    'The download of the TSA’s list failed. Check your connection, and fetch the list again.',
    'TSA の一覧のダウンロードに失敗しました。通信環境を確認して、もう一度取得してください。',
  ),
  new: bilingual(
    'To check the date, fetch the TSA’s list for that hour.',
    '日付を検証するには、その時間帯の TSA の一覧を取得してください。',
  ),
  onDisk: bilingual(
    'To check the date, add the document’s proof file, or the TSA’s list for that hour. The TSA can give you either.',
    '日付を検証するには、文書の証明ファイルか、その時間帯の TSA の一覧を追加してください。どちらも TSA から入手できます。',
  ),
} as const;

/**
 * Null if nothing is missing, or if the check has found a problem, which this headline would hide.
 * @param offer null if the page has nothing to fetch
 */
export function oneMoreStep(record: CheckRecord, offer: Offer | null): Headline | null {
  if (offer?.state === 'unpublished') return null;
  const open = record.documents.filter(({ answer }) => !isCovered(answer));
  if (open.length === 0 || !open.every(awaits(offer))) return null;
  if (contradictionLine(record) !== null || record.refusedEvidence.size > 0) return null;
  const found = bilingual(
    `${counted(open.length, 'document')} ${open.length === 1 ? 'matches its stamp' : 'match their stamps'}.`,
    `文書 ${open.length} 件は、タイムスタンプと一致しています。`,
  );
  const step =
    offer?.of === 'evidence'
      ? evidenceSteps[offer.state === 'failed' ? 'failed' : 'new']
      : listSteps[offer?.state ?? 'onDisk'];
  return {
    tone: 'plain',
    title: bilingual('One more step', '追加の操作が必要です'),
    lead: joinSentences(found, step, warningsLine(record), laboratoryLine(record)),
  };
}

const evidenceRequests = {
  new: bilingual(
    'Fetching shows the server of this page the TSAs and the hours of your stamps. Your files and their names are not sent.',
    '取得すると、タイムスタンプの発行元（TSA）と時間帯がこのページのサーバに伝わります。ファイルやその名前は送信されません。',
  ),
  failed: bilingual(
    'The server has not given the current evidence, so a recent report of a fault or a theft may be missing.',
    'サーバから最新の証拠を取得できませんでした。最近の異常や盗難の報告が反映されていない可能性があります。',
  ),
} as const;

/** The text beside the button. */
export const offerText = (offer: Offer): Bilingual =>
  offer.of === 'evidence'
    ? evidenceRequests[offer.state === 'failed' ? 'failed' : 'new']
    : listsRequest(offer.lists, offer.state);

function listsRequest(names: readonly string[], state: Offer['state']): Bilingual {
  const listed = abridged(names);
  const need = bilingual(
    `Your stamps need ${names.length} of the TSA’s hourly lists.`,
    `検証には、TSA の 1 時間ごとの一覧が ${names.length} 個必要です。`,
  );
  const advice = {
    new: bilingual(
      'Fetching shows the server of this page the hours of your stamps. Your files and their names are not sent.',
      '取得すると、タイムスタンプの時間帯がこのページのサーバに伝わります。ファイルやその名前は送信されません。',
    ),
    failed: bilingual(`The download failed (${listed}).`, `ダウンロードに失敗しました（${listed}）。`),
    unpublished: bilingual(
      `The server does not have them (${listed}). A list is published some days after its hour.`,
      `サーバにありません（${listed}）。一覧の公開には数日かかります。`,
    ),
    onDisk: bilingual(
      `Download ${listed} from the folder where this page is published, and add the files here.`,
      `このページの公開元のフォルダから ${listed} をダウンロードして、ここに追加してください。`,
    ),
  };
  return joinSentences(need, advice[state]);
}
