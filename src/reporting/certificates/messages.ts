/** The texts of a printed audit certificate. The signed values and the sentences about doubts come from src/evidence, so they match the verifiers. */

import type { Bilingual } from '#base/language.js';

const en = {
  title: 'Audit Certificate  時刻差証明書（時刻監査証）',
  asOf: 'As known on',
  addressee: (name: string): string => name,

  laboratory: 'Laboratory: this certificate proves no traceability to UTC(NICT).',
  laboratoryMark: 'LABORATORY',
  passed: 'The clock passed the audit.',
  notPassed: 'The clock did not pass the audit.',
  inDoubt: 'In doubt: do not rely on this certificate. See the doubts below.',
  withoutDoubtsFile: 'Provisional: the clock passed, but no doubts file was checked.',
  withoutCurrentDoubts: 'Provisional: the clock passed, but the doubts file may lack a doubt.',
  contradiction: 'Warning: the doubts files of the TAA contradict each other.',

  scope: 'This certificate proves one measurement, at the time of the audit below.',
  laterEvents: 'A later failed audit or stop ends the validity. This sheet does not show such events.',
  doubtsFileOf: (date: string): string => `The doubts file is of ${date}. Later doubts are not shown.`,
  noDoubtsFile: 'No doubts file is attached.',

  taaOf: (cluster: string, node: string): string => `${cluster}, clock ${node}`,
  namesNote: {
    typed: '* Unproved: whoever printed this sheet typed this name. The evidence has only the identifiers.',
    register: "* Unproved: this name comes from the TAA's register. The evidence has only the identifiers.",
  },
  unprovedMark: '*',

  difference: 'Time difference',
  low: 'Lower bound (ms)',
  estimate: 'Best estimate (ms)',
  high: 'Upper bound (ms)',
  afterValidity: 'The certificate can still be verified after this period.',
  signers: 'Log signed by',
  signersOf: (nodes: readonly string[], records: string): string =>
    `${nodes.join(', ')} (${records} records)`,
  fingerprint: "The TAA's fingerprint",

  verification: 'The files attached to this PDF are the evidence, and this sheet is not. To verify them:',
  fingerprintStep:
    "1. Take the TAA's fingerprint from the TAA itself, for example from its published policy, and not from this sheet.",
  verifyStep: (command: string): string =>
    `2. Give this PDF to the TAA's verification page, or run: ${command}`,
  compareStep:
    '3. The printed text is not checked, so compare this sheet with the result. Add a current doubts file for later doubts.',

  page: (page: number, of: number): string => `Page ${page} of ${of}`,
  fontNote: 'A code such as [U+20BB7] stands for a character that the font of this PDF lacks.',
};

export type CertificateMessages = typeof en;

const ja: CertificateMessages = {
  title: '時刻差証明書（時刻監査証）',
  asOf: '情報の基準日時',
  addressee: (name) => `${name} 御中`,

  laboratory: '実験環境：UTC(NICT) へのトレーサビリティは証明しません。',
  laboratoryMark: '実験環境',
  passed: '下記の時計は、時刻監査に合格しました。',
  notPassed: '下記の時計は、時刻監査に合格していません。',
  inDoubt: '疑義あり：本証明書には依拠できません。下記の疑義をご確認ください。',
  withoutDoubtsFile: '暫定：時刻監査は合格ですが、疑義ファイルがなく、疑義は未確認です。',
  withoutCurrentDoubts: '暫定：時刻監査は合格ですが、疑義の有無は確定していません。',
  contradiction: '警告：TAA の疑義ファイルの内容が、互いに矛盾しています。',

  scope: '本証明書が証明するのは、下記の日時における 1 回の測定の結果です。',
  laterEvents: 'その後に不合格や停止があると有効期間は終了しますが、本書面にはその有無は記載されません。',
  doubtsFileOf: (date) => `疑義ファイルは ${date}時点のものです。それ以降の疑義は記載されません。`,
  noDoubtsFile: '疑義ファイルは添付されていません。',

  taaOf: (cluster, node) => `${cluster}、TAA 時計 ${node}`,
  namesNote: {
    typed: '※ 未証明：本書の作成時に入力された名称です。証拠に記載されているのは識別子のみです。',
    register: '※ 未証明：TAA の登録情報による名称です。証拠に記載されているのは識別子のみです。',
  },
  unprovedMark: '※',

  difference: '時刻差',
  low: '下限（ms）',
  estimate: '推定値（ms）',
  high: '上限（ms）',
  afterValidity: '有効期間の満了後も検証できます。',
  signers: 'ログに署名したノード',
  signersOf: (nodes, records) => `${nodes.join('、')}（記録 ${records} 件）`,
  fingerprint: 'TAA の識別値',

  verification: '検証方法（証拠はこの PDF の添付ファイルであり、本書面そのものは証拠ではありません）',
  fingerprintStep: '1. TAA の識別値を、本書面からではなく、運用規程など TAA の公表資料から入手します。',
  verifyStep: (command) => `2. この PDF を TAA の検証ページに読み込むか、次を実行します：${command}`,
  compareStep:
    '3. 書面の記載内容は検証されないため、検証結果と照合します。その後の疑義は、最新の疑義ファイルを追加して確認します。',

  page: (page, of) => `${page} / ${of} ページ`,
  fontNote: '[U+20BB7] のような表記は、この PDF のフォントにない文字を文字コードで示したものです。',
};

export const certificateMessages: Bilingual<CertificateMessages> = { en, ja };
