/** What the page says while hourly lists of tokens are missing. That is the usual state of a good document, and no finding against it. */

import { bilingual, joinSentences, type Bilingual } from '#evidence/answer/text.js';
import {
  abridged,
  contradictionLine,
  laboratoryLine,
  warningsLine,
  type CheckRecord,
} from '../documents/record.js';
import { isCovered, type DocumentResult } from '../documents/rows.js';
import { counted } from '../documents/table.js';
import type { Headline } from './markup.js';

/** Whether the document matches its stamps, and lacks an answer only because a list is missing. */
export const awaitsList = ({ answer, integrity, rows }: DocumentResult): boolean =>
  answer === 'notShown' &&
  integrity === 'matches' &&
  rows.every((row) => row.answer !== 'notShown' || (row.missingLists ?? []).length > 0);

const steps = {
  fetch: bilingual(
    'To check the date, fetch the TSA’s list for that hour.',
    '日付を検証するには、その時間帯の TSA の一覧を取得してください。',
  ),
  add: bilingual(
    'To check the date, add the document’s proof file, or the TSA’s list for that hour. The TSA can give you either.',
    '日付を検証するには、文書の証明ファイルか、その時間帯の TSA の一覧を追加してください。どちらも TSA から入手できます。',
  ),
} as const;

/** Null if no list is missing, or if the check has found a problem, which this headline would hide. */
export function oneMoreStep(record: CheckRecord, step: keyof typeof steps): Headline | null {
  const open = record.documents.filter(({ answer }) => !isCovered(answer));
  if (open.length === 0 || !open.every(awaitsList)) return null;
  if (contradictionLine(record) !== null || record.refusedEvidence.size > 0) return null;
  const found = bilingual(
    `${counted(open.length, 'document')} ${open.length === 1 ? 'matches its stamp' : 'match their stamps'}.`,
    `文書 ${open.length} 件は、タイムスタンプと一致しています。`,
  );
  return {
    tone: 'plain',
    title: bilingual('One more step', '追加の操作が必要です'),
    lead: joinSentences(found, steps[step], warningsLine(record), laboratoryLine(record)),
  };
}

/** The text beside the button. @param state `onDisk` if the page was saved, and so has no server to ask */
export function listsRequest(names: readonly string[], state: 'new' | 'asked' | 'onDisk'): Bilingual {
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
    asked: bilingual(
      `The server did not give them (${listed}). A list is published some days after its hour.`,
      `サーバから取得できませんでした（${listed}）。一覧の公開には数日かかります。`,
    ),
    onDisk: bilingual(
      `Download ${listed} from the folder where this page is published, and add the files here.`,
      `このページの公開元のフォルダから ${listed} をダウンロードして、ここに追加してください。`,
    ),
  };
  return joinSentences(need, advice[state]);
}
