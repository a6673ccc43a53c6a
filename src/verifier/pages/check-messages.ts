/** The messages of the page that checks time-stamped documents. */

import { hexOf } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import { explainRefusal } from '#evidence/messages/render.js';
import {
  asSentence,
  bilingual,
  counted,
  joinSentences,
  untranslated,
  type Bilingual,
  type Section,
} from '#evidence/messages/text.js';
import { MAX_DOUBTS_AGE } from '#evidence/moment/doubts/findings.js';
import type { EvidenceSummary } from '#evidence/coverage/judge.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { closingLines } from '#evidence/messages/details/closing.js';
import { timeText } from '../documents/output/table.js';
import { reportTitle } from '../documents/output/report/check-report.js';
import { aboutFiles, type Banner } from './banner/banner.js';
import { fingerprintLabel } from './page-messages.js';
import type { RefusedRootFile } from './roots.js';

export const checkWords = {
  title: bilingual('Check time-stamped documents', 'タイムスタンプ付き文書の検証'),
  reportTitle,
  about: bilingual(
    'This page works without a network. Your files stay on this computer.',
    'このページはネットワークなしで動作します。ファイルが外部に送信されることはありません。',
  ),
  aboutLists: bilingual(
    'Your files stay on this computer. This page uses the network only when you ask it to.',
    'ファイルが外部に送信されることはありません。通信を行うのは、「一覧を取得」を押したときだけです。',
  ),
  aboutFolder: bilingual(
    'Your files stay on this computer. This page uses the network only when you ask it to.',
    'ファイルが外部に送信されることはありません。通信を行うのは、「証拠を取得」を押したときだけです。',
  ),
  drop: bilingual(
    'Drop documents, folders or ZIP files here, with their proof files (.proof) and stamp files (.tsr, .tst, .p7s) if they have any. Other evidence from the TAA works too.',
    '文書、フォルダ、ZIP ファイルをここにドロップしてください。証明ファイル（.proof）やタイムスタンプのファイル（.tsr、.tst、.p7s）があれば、あわせて指定してください。TAA から受け取ったほかの証拠も検証できます。',
  ),
  choose: bilingual('Choose files', 'ファイルを選択'),
  chooseFolder: bilingual('Choose a folder', 'フォルダを選択'),
  from: bilingual('First day (UTC, optional)', '開始日（日本時間、任意）'),
  until: bilingual('Last day (UTC, optional)', '終了日（日本時間、任意）'),
  at: bilingual('Moment (optional)', '検証する時点（任意）'),
  atHint: bilingual(
    'For example 2026-11-24 21:00:00 JST. Without a zone it is UTC.',
    '例: 2026-11-24 21:00:00 JST。タイムゾーンを省略すると UTC として扱います。',
  ),
  published: bilingual('Fingerprint of the TAA', 'TAA の識別値'),
  publishedHint: bilingual(
    'Take it from the Time Assessment Authority (TAA), not from whoever gave you the files. For several TAAs, type each one.',
    'ファイルの提供者からではなく、運用規程などタイムアセスメント機関（TAA）の公表資料から転記してください。TAA が複数ある場合は、すべて入力してください。',
  ),
  confirmed: bilingual('Demand confirmed stamps', '確認済みのタイムスタンプを要求'),
  confirmedHint: bilingual(
    'A document is then dated by its earliest stamp with a plain Yes. “Yes, by audits” is not enough.',
    '「はい（監査による）」などは採用せず、最も早い確認済みのタイムスタンプを文書の日付とします。',
  ),
  roots: bilingual(
    'Roots of TSAs without a TAA (optional)',
    'TAA の時刻監査がない TSA のルート証明書（任意）',
  ),
  rootsHint: bilingual(
    'Get each root certificate from its certificate authority (CA), and never from the sender. A stamp under such a root can be “Valid, clock not audited”. Add other certificates and the CAs’ current revocation lists (.crl) with your documents.',
    'ルート証明書は、文書の提供者からではなく、必ず認証局（CA）から入手してください。その配下のタイムスタンプは「有効（時刻監査なし）」と判定できます。ほかの証明書と認証局の最新の失効リスト（.crl）は、文書と一緒に追加してください。',
  ),
  chooseRoots: bilingual('Choose roots', 'ルート証明書を選択'),
  dropRoots: bilingual('or drop them here.', 'またはここにドロップ'),
  outside: bilingual('Demand an outside date (optional)', '外部による日付の証明を要求（任意）'),
  outsideHint: bilingual(
    'Choose the root certificates of the TAA’s outside time-stamping services, not those of the documents’ TSA. A Yes then needs their time-stamp within two days.',
    '文書の TSA ではなく、TAA が利用する外部のタイムスタンプサービスのルート証明書を選択します。「はい」の判定には、そのサービスによる 2 日以内のタイムスタンプが必要になります。',
  ),
  options: bilingual('More options', '詳細設定'),
  verify: bilingual('Verify', '検証する'),
  files: bilingual('Your files', '選択したファイル'),
  remove: bilingual('Remove', '外す'),
  save: bilingual('Save as CSV', 'CSV で保存'),
  previous: bilingual('Previous documents', '前の文書'),
  next: bilingual('Next documents', '次の文書'),
  print: bilingual('Print the report', '報告書を印刷'),
  clear: bilingual('Start again', '選択を解除'),
  fetchLists: bilingual('Fetch the lists', '一覧を取得'),
  fetchEvidence: bilingual('Fetch the evidence', '証拠を取得'),
} as const;

export const headlines = {
  waiting: {
    tone: 'plain',
    title: bilingual('No files yet', 'ファイルが選択されていません'),
    lead: bilingual(
      'For each document, this page says whether it is unchanged and since when, and whether the clock of its time-stamping service (TSA) was right. The evidence comes from a Time Assessment Authority (TAA), which audits such clocks.',
      '文書ごとに、いつから変更されていないかと、タイムスタンプの発行元（TSA）の時計が正確だったかを判定します。判定には、TSA の時刻監査を行うタイムアセスメント機関（TAA）の証拠を使います。',
    ),
  },
  wrongPeriod: {
    tone: 'doubt',
    title: bilingual('The period ends before it begins', '終了日が開始日より前です'),
    lead: bilingual(
      'Correct one of the two days under “More options”, or press “Show all dates”.',
      '「詳細設定」でいずれかの日付を修正するか、「期間の指定を解除」を押してください。',
    ),
    action: { is: 'clearPeriod' },
  },
  cancelled: {
    tone: 'plain',
    title: bilingual('The check was cancelled', '検証を中止しました'),
    lead: bilingual(
      'To go on with the same files, press “Check again”.',
      '同じファイルの検証を続けるには、「もう一度検証」を押してください。',
    ),
    action: { is: 'checkAgain' },
  },
  folderRefused: {
    tone: 'doubt',
    title: bilingual('The browser does not open this dropped folder', 'ドロップされたフォルダを開けません'),
    lead: bilingual(
      'Use the button “Choose a folder” instead.',
      '「フォルダを選択」ボタンから指定してください。',
    ),
  },
  damaged: {
    tone: 'bad',
    title: bilingual('The evidence in this page does not verify', 'このページに含まれる証拠を検証できません'),
    lead: bilingual(
      'The page was damaged or altered. Get it again from the TAA.',
      'ページが破損または改変されています。TAA から入手し直してください。',
    ),
  },
  failed: {
    tone: 'doubt',
    title: bilingual('This page has failed', 'このページでエラーが発生しました'),
    lead: bilingual(
      'That says nothing about your files. Check them with taactl check or taactl cert verify.',
      'ファイルに問題があることを示すものではありません。taactl check か taactl cert verify で検証してください。',
    ),
  },
} as const satisfies Record<string, Banner>;

export const refusedRootsHeadline = (refused: RefusedRootFile): Banner => ({
  tone: 'doubt',
  title: bilingual('No root was added', 'ルート証明書を追加できませんでした'),
  lead: aboutFiles([refused.name], asSentence(explainRefusal(refused))),
  details: [
    bilingual(
      'Give that field only roots. Add documents and revocation lists with “Choose files”.',
      'この欄には、ルート証明書だけを指定してください。文書や失効リストは、「ファイルを選択」から追加します。',
    ),
  ],
  action: { is: 'checkAgain' },
});

export const fetchingHeadline: Banner = {
  tone: 'plain',
  title: bilingual('Fetching the evidence …', '証拠を取得しています…'),
  lead: untranslated(''),
  action: { is: 'cancel' },
};

/** @param lists how many hourly lists the check has sought on the server */
export const progressHeadline = (done: number, total: number, lists = 0): Banner => ({
  tone: 'plain',
  title: bilingual('Checking …', '検証しています…'),
  lead:
    lists === 0
      ? bilingual(`${done} of ${total} files`, `${total} ファイル中 ${done} ファイル`)
      : bilingual(
          `${done} of ${total} files, ${counted(lists, 'hourly list')}`,
          `${total} ファイル中 ${done} ファイル、一覧 ${lists} 個`,
        ),
  action: { is: 'cancel' },
});

export const folderWord = bilingual('Folder', 'フォルダ');

function spanText({ span }: EvidenceSummary): Bilingual {
  if (span === null)
    return bilingual(
      'None yet. A time-stamp is covered within four days.',
      'まだありません。タイムスタンプの発行から 4 日以内に公開されます。',
    );
  const from = timeText(span.earliest);
  const to = timeText(span.latest);
  return bilingual(`${from.en} to ${to.en}`, `${from.ja} から ${to.ja} まで`);
}

const evidenceHeadings = {
  builtIn: bilingual('The evidence in this page', 'このページに含まれる証拠'),
  added: bilingual('Evidence that you added', '追加された証拠'),
  fetched: bilingual('Evidence that was fetched', '取得した証拠'),
} as const;

export function evidenceSection(
  evidence: EvidenceSummary,
  now: TaiNs,
  origin: keyof typeof evidenceHeadings,
): Section {
  const { tsa, device, knownAt, closed } = evidence;
  const isOld = closed === undefined && now - knownAt > MAX_DOUBTS_AGE;
  const old = bilingual(
    '(more than seven days ago; get it again)',
    '（7 日以上前です。入手し直してください）',
  );
  return {
    heading: evidenceHeadings[origin],
    lines: [
      { label: untranslated('TSA'), text: untranslated(safeText(tsa ?? '-')), exact: device },
      { label: bilingual('Published days', '公開済みの期間'), text: spanText(evidence) },
      {
        label: bilingual('Faults and thefts as known on', '異常や盗難の情報の基準時点'),
        text: joinSentences(timeText(knownAt), isOld ? old : null),
        tone: isOld ? 'doubt' : 'plain',
      },
      ...closingLines(closed),
    ],
  };
}

export function taaSection(geneses: readonly VerifiedGenesis[]): Section {
  const names = [...new Set(geneses.map(({ genesis }) => genesis.clusterId))];
  const isOne = geneses.length === 1;
  return {
    heading: bilingual(
      `The Time Assessment ${isOne ? 'Authority (TAA)' : 'Authorities (TAAs)'} of this page`,
      'このページのタイムアセスメント機関（TAA）',
    ),
    lines: [
      {
        label: untranslated('TAA'),
        text: bilingual(
          `This page trusts only ${names.join(' and ')}, which ${names.length === 1 ? 'measures' : 'measure'} the clocks of TSAs. Take the page from there, not from whoever gave you the documents.`,
          `このページの検証の対象は、TSA の時計を測定している ${names.join(' と ')} の証拠に限ります。ページは、文書の提供者からではなく TAA から入手してください。`,
        ),
      },
      ...geneses.map(({ genesis, hash }) => ({
        label: fingerprintLabel,
        text: untranslated(isOne ? '' : genesis.clusterId),
        exact: hexOf(hash),
      })),
    ],
  };
}

/** For a page without a genesis, which needs one more file than the others. */
export const needsGenesis = bilingual(
  'For the clock, it needs the proof file, and the TAA’s file “genesis” and fingerprint.',
  '時計の判定には、証明ファイルと、TAA のファイル「genesis」および識別値が必要です。',
);

export const moreFiles = (count: number): Bilingual =>
  bilingual(`Show ${count} more`, `ほか ${count} 個を表示`);
