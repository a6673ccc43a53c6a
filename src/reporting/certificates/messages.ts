/** The words of a printed audit certificate. The sentences about doubts come from src/evidence/answer, as in the verifiers. */

import type { Bilingual } from '#base/language.js';

const en = {
  title: 'Audit Certificate  時刻差証明書（時刻監査証）',
  number: 'Certificate no.',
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

  taa: 'Audited by (TAA)',
  taaOf: (cluster: string, node: string): string => `${cluster}, clock ${node}`,
  subscriber: 'Subscriber',
  tsa: 'Audited clock (TSA)',
  unit: 'Time-stamping unit',
  namesNote: {
    typed: '* Unproved: whoever printed this sheet typed this name. The evidence has only the identifiers.',
    register: "* Unproved: this name comes from the TAA's register. The evidence has only the identifiers.",
  },
  unprovedMark: '*',
  audit: 'Time of the audit',
  auditOf: (time: string, sequence: number): string => `${time} (audit ${sequence} of this TSA)`,

  difference: 'Time difference',
  low: 'Lower bound (ms)',
  estimate: 'Best estimate (ms)',
  high: 'Upper bound (ms)',
  reference: 'reference',
  source: 'Reference',
  verdict: 'Limit and verdict',
  verdictOf: (verdict: string, difference: string, limit: string): string =>
    `${verdict}. The whole interval of ${difference} must lie within ±${limit}.`,
  verdicts: { pass: 'Passed', fail: 'Failed', inconclusive: 'Inconclusive' },
  validity: 'Validity',
  period: (from: string, until: string): string =>
    `from ${from} until ${until}\nThe certificate can still be verified after this period.`,
  policy: 'TAA policy',
  policyOf: (oid: string): string => `OID ${oid}`,
  signers: 'Log signed by',
  signersOf: (nodes: readonly string[], records: string): string =>
    `${nodes.join(', ')} (${records} records)`,
  fingerprint: "The TAA's fingerprint",

  verification: 'The files attached to this PDF are the evidence, and this sheet is not. To verify them:',
  saveStep: '1. Save the attachments with a PDF viewer, or with: pdfdetach -saveall FILE.pdf',
  verifyStep: "2. Give them to the TAA's verification page, or run:",
  compareStep:
    '3. Compare the result with this sheet, and its fingerprint with the one that the TAA publishes. Doubts that arose later are in a current doubts file, which the TAA provides.',

  page: (page: number, of: number): string => `Page ${page} of ${of}`,
  fontNote: 'A code such as [U+20BB7] stands for a character that the font of this PDF lacks.',
};

export type CertificateMessages = typeof en;

const ja: CertificateMessages = {
  title: '時刻差証明書（時刻監査証）',
  number: '証明書番号',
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

  taa: '時刻配信事業者（TAA）',
  taaOf: (cluster, node) => `${cluster}、TAA 時計 ${node}`,
  subscriber: '加入者',
  tsa: '対象機器（TSA）',
  unit: 'タイムスタンプユニット',
  namesNote: {
    typed: '※ 未証明：本書の作成時に入力された名称です。証拠に記載されているのは識別子のみです。',
    register: '※ 未証明：TAA の登録情報による名称です。証拠に記載されているのは識別子のみです。',
  },
  unprovedMark: '※',
  audit: '時刻監査の日時',
  auditOf: (time, sequence) => `${time}　時刻監査番号 ${sequence}`,

  difference: '時刻差',
  low: '下限（ms）',
  estimate: '推定値（ms）',
  high: '上限（ms）',
  reference: '基準時刻源',
  source: '基準時刻源',
  verdict: '判定と許容範囲',
  verdictOf: (verdict, difference, limit) =>
    `${verdict}（${difference} の区間全体が ±${limit} の範囲内にあること）`,
  verdicts: { pass: '合格', fail: '不合格', inconclusive: '判定不能' },
  validity: '有効期間',
  period: (from, until) => `${from}から ${until}まで\n有効期間の満了後も検証できます。`,
  policy: '運用規程',
  policyOf: (oid) => `OID ${oid}`,
  signers: 'ログに署名したノード',
  signersOf: (nodes, records) => `${nodes.join('、')}（記録 ${records} 件）`,
  fingerprint: 'TAA の識別値',

  verification: '検証方法（証拠はこの PDF の添付ファイルであり、本書面そのものは証拠ではありません）',
  saveStep: '1. PDF ビューアー、または pdfdetach -saveall FILE.pdf で、添付ファイルを保存します。',
  verifyStep: '2. 保存したファイルを TAA の検証ページに読み込むか、次のコマンドを実行します。',
  compareStep:
    '3. 検証結果を本書面と照合し、表示される TAA の識別値を TAA の公表値と照合します。基準日時より後の疑義は、最新の疑義ファイルを TAA から入手してご確認ください。',

  page: (page, of) => `${page} / ${of} ページ`,
  fontNote: '[U+20BB7] のような表記は、この PDF のフォントにない文字を文字コードで示したものです。',
};

export const certificateMessages: Bilingual<CertificateMessages> = { en, ja };
