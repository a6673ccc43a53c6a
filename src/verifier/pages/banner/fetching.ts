/** The verification page's texts about downloading evidence files and hourly list files: the banner's next step, and the text beside the button. */

import {
  asSentence,
  bidiIsolate,
  bilingual,
  joinSentences,
  type Bilingual,
} from '#evidence/messages/text.js';
import { abridged } from '../../documents/output/summary.js';
import { statusNote, wordsOfFault, wordsOfWarning } from '../../fetching/messages.js';
import type { FailedFetch, Offer } from '../fetched-files.js';
import type { Means, Step } from './banner.js';

export const notFetched = bilingual(
  'The current evidence could not be fetched',
  '最新の証拠を取得できませんでした',
);

const purposes = {
  date: bilingual('To check the date', '日付を検証するには'),
  answer: bilingual('To complete the answer', '判定を確定するには'),
  reports: bilingual(
    'To look for later reports of a fault or a theft',
    'その後の異常や盗難の報告を確認するには',
  ),
} as const;

/** Null unless the button would fetch something new, or try again after a failure. */
export function fetchStep({ offer, fetchButton }: Means, purpose: keyof typeof purposes): Step | null {
  if (offer?.state === 'failed') return retryStep(offer.failure, fetchButton);
  if (offer?.state !== 'new') return null;
  const { en, ja } = purposes[purpose];
  return {
    text: bilingual(`${en}, press “${fetchButton.en}”.`, `${ja}、「${fetchButton.ja}」を押してください。`),
  };
}

function retryStep({ url, fault }: FailedFetch, button: Bilingual): Step {
  const { what, remedy } = wordsOfFault(fault);
  const retry = bilingual(
    `Press “${button.en}” to try again; ${remedy.en}.`,
    `「${button.ja}」を押して再試行し、${remedy.ja}。`,
  );
  // The detail exists only in English, and `what` names the cause in both languages.
  const detailed = fault.detail === undefined ? url : `${url} (${fault.detail})`;
  const address = bilingual(bidiIsolate(detailed), bidiIsolate(url));
  return {
    text: joinSentences(asSentence(what), retry),
    isWhole: true,
    details: [joinSentences(bilingual('The file that failed:', '取得できなかったファイル：'), address)],
  };
}

/** The server has given its files, but they may lack a recent doubt. Null without such a warning. */
export function warningStep({ warnings: [warning] }: Means): Step | null {
  if (warning === undefined) return null;
  const { what, remedy } = wordsOfWarning(warning);
  return { text: joinSentences(asSentence(what), asSentence(remedy)), isWhole: true };
}

/** What a reader of the printed page must know about the server, without the steps. */
export function serverLines({ offer, warnings: [warning] }: Means): readonly Bilingual[] {
  return [
    ...(offer?.state === 'failed' ? [asSentence(wordsOfFault(offer.failure.fault).what)] : []),
    ...(warning === undefined ? [] : [asSentence(wordsOfWarning(warning).what)]),
  ];
}

const evidenceRequest = bilingual(
  'Fetching shows the server of this page the TSAs and the hours of your stamps. Your files and their names are not sent.',
  '取得すると、タイムスタンプの発行元（TSA）と時間帯がこのページのサーバに伝わります。ファイルやその名前は送信されません。',
);

const evidenceFailure = bilingual(
  'The server has not given the current evidence, so a recent report of a fault or a theft may be missing.',
  'サーバから最新の証拠を取得できませんでした。最近の異常や盗難の報告が反映されていない可能性があります。',
);

const askAgain = bilingual(
  'The button asks the server again for newer evidence.',
  'ボタンを押すと、より新しい証拠がないかをサーバにもう一度問い合わせます。',
);

/** An object store answers 403 for a list that is not published, and so does a firewall for a list that is. */
const whomToTell = (statuses: readonly number[]): Bilingual =>
  statuses.includes(403)
    ? bilingual('your network’s administrator or the TAA', 'ネットワークの管理者か TAA')
    : bilingual('the TAA', 'TAA');

/** The text beside the button. */
export function offerText(offer: Offer): Bilingual {
  const { of, lists, state } = offer;
  if (state === 'fetched') return askAgain;
  if (of === 'evidence') return state === 'failed' ? evidenceFailure : evidenceRequest;
  const listed = abridged(lists);
  const need = bilingual(
    `Your stamps need ${lists.length} of the TSA’s hourly lists.`,
    `検証には、TSA の 1 時間ごとの一覧が ${lists.length} 個必要です。`,
  );
  const statuses = offer.state === 'unpublished' ? offer.statuses : [];
  const status = statusNote(statuses);
  const whom = whomToTell(statuses);
  const advice = {
    new: bilingual(
      'Fetching shows the server of this page the hours of your stamps. Your files and their names are not sent.',
      '取得すると、タイムスタンプの時間帯がこのページのサーバに伝わります。ファイルやその名前は送信されません。',
    ),
    failed: null,
    unpublished: bilingual(
      `The server has not given them${status.en}. A list is published within four days of its hour, so tell ${whom.en} if your stamps are older. The button asks again.`,
      `サーバから取得できませんでした${status.ja}。一覧は 4 日以内に公開されるため、それより古いタイムスタンプの場合は、${whom.ja} に連絡してください。ボタンを押すと、もう一度問い合わせます。`,
    ),
    onDisk: bilingual(
      `Download ${listed} from the folder where this page is published, and add the files here.`,
      `このページの公開元のフォルダから ${listed} をダウンロードして、ここに追加してください。`,
    ),
  };
  return joinSentences(need, advice[state]);
}
