/** Why the page cannot answer yet, and why evidence does not hold, for a reader who knows nothing of logs. */

import { said, type Said } from './answer.js';
import type { FileKind, Lack, RefusalCode } from './examination.js';

export const kindWords: Readonly<Record<FileKind, Said>> = {
  genesis: said('Genesis', 'ジェネシス'),
  receipt: said('Receipt', '受領証'),
  bracket: said('Bracket', 'ブラケット'),
  certificate: said('Certificate', '時刻差証明書'),
  token: said('Time-stamp token', 'タイムスタンプトークン'),
  status: said('Status of a TAA', 'TAA の稼働状況'),
  unknown: said('Not recognised', '種類を判別できません'),
  tooLarge: said('Larger than 10 MB', '10 MB を超えています'),
  unreadable: said('Cannot be read', '読み込めません'),
};

export const lackWords: Readonly<Record<Lack, readonly [title: Said, remedy: Said]>> = {
  knownFiles: [
    said('A file is not understood', '扱えないファイルがあります'),
    said(
      'The marked file is damaged, of a newer version, or no evidence of a TAA. Remove it to verify the others.',
      '印の付いたファイルは、破損しているか、新しい版の形式であるか、TAA の証拠ではありません。一覧から外すと、残りを検証します。',
    ),
  ],
  evidence: [
    said('Nothing to verify yet', '検証するものがまだありません'),
    said(
      'Give a receipt or a bracket, and the genesis of the TAA that issued it.',
      '受領証またはブラケットと、それを発行した TAA のジェネシスを指定してください。',
    ),
  ],
  genesis: [
    said('The genesis is missing', 'ジェネシスがありません'),
    said(
      'Add the genesis of the TAA. It names the keys, and all trust starts from it.',
      'TAA のジェネシスを追加してください。鍵が記載された、信頼の起点となるファイルです。',
    ),
  ],
  moment: [
    said('Which moment?', '時点を指定してください'),
    said(
      'A bracket, or several receipts, answer for a moment. Add the time-stamp token, or type the moment.',
      'ブラケットや複数の受領証は、ある時点について回答します。タイムスタンプトークンを追加するか、時点を入力してください。',
    ),
  ],
  oneQuestion: [
    said('A token or a moment, not both', 'トークンと時点は、どちらか一方です'),
    said(
      'A token says itself when it was made. Remove it, or clear the moment.',
      'トークンには作成時刻が含まれています。トークンを外すか、時点の入力を消してください。',
    ),
  ],
  oneOfEach: [
    said('Too many files', 'ファイルが多すぎます'),
    said(
      'Give one genesis, at most one certificate and one token; and a status with the genesis alone.',
      'ジェネシス、時刻差証明書、トークンは、それぞれ 1 つまでです。稼働状況は、ジェネシスとだけ組み合わせてください。',
    ),
  ],
  readableMoment: [
    said('The moment is not understood', '時点を解釈できません'),
    said(
      'Write a date that exists, the year first: 2026-11-24 21:00:00 JST. Without a zone it is UTC.',
      '実在する日時を、2026-11-24 21:00:00 JST のように年から書いてください。タイムゾーンを省くと UTC とみなします。',
    ),
  ],
  readableHash: [
    said('The hash is not understood', 'ハッシュを解釈できません'),
    said(
      'It has 64 characters: digits, and letters from a to f.',
      'ハッシュは、数字と a〜f からなる 64 文字です。',
    ),
  ],
};

const malformed = said(
  'The certificate is damaged, or not in a form that this page knows.',
  '時刻差証明書が破損しているか、このページの知らない形式です。',
);
const signer = said(
  'The key that signed is not one that this TAA had certified for it at that time.',
  '署名した鍵は、この TAA がその時点でその用途に認めていた鍵ではありません。',
);
const mismatch = said(
  'The certificate does not say what the records in the log say.',
  '時刻差証明書の内容が、ログの記録と一致しません。',
);
const genesis = said('The genesis is damaged or altered.', 'ジェネシスが破損しているか、改変されています。');
const mixed = said(
  'The files do not belong together: they must be of one device, and a bracket must be as it was made.',
  'ファイルの組み合わせが正しくありません。同じ機器のものに限られ、ブラケットは作成時のままである必要があります。',
);

export const refusalWords: Readonly<Record<RefusalCode, Said>> = {
  CMS_MALFORMED: malformed,
  STATEMENT_MALFORMED: malformed,
  STATEMENT_VERSION: malformed,
  CERTIFICATE_MALFORMED: malformed,
  UNKNOWN_CRITICAL_EXTENSION: malformed,
  WRONG_CONTENT: malformed,
  STATEMENT_INCONSISTENT: said('The certificate contradicts itself.', '時刻差証明書の内容に矛盾があります。'),
  SIGNATURE_WRONG: said(
    'A signature is wrong: what it covers was altered.',
    '署名が正しくありません。署名された内容が改変されています。',
  ),
  ALGORITHM_NOT_ALLOWED: said(
    'It uses cryptography that is not allowed.',
    '許可されていない暗号が使われています。',
  ),
  NOT_YET_VALID: signer,
  EXPIRED: signer,
  UNKNOWN_ISSUER: signer,
  NOT_AN_AUTHORITY: signer,
  PATH_TOO_LONG: signer,
  WRONG_KEY_USAGE: signer,
  WRONG_SIGNER: signer,
  OUTSIDE_VALIDITY: said(
    'The certificate is no evidence for that moment.',
    'その時点は、時刻差証明書の証拠としての有効期間の外です。',
  ),
  RECEIPT_MISSING: said(
    'There is no receipt. Without it nothing shows that the certificate is in the log of the TAA: add it.',
    '受領証がありません。時刻差証明書が TAA のログに記録されたことは、受領証がなければ確認できません。追加してください。',
  ),
  RECEIPT_UNREADABLE: said(
    'A receipt is damaged, or of a newer version.',
    '受領証が破損しているか、新しい版の形式です。',
  ),
  RECEIPT_OF_ANOTHER_CERTIFICATE: said(
    'The receipt is of another certificate.',
    '別の時刻差証明書の受領証です。',
  ),
  NOT_IN_LOG: said(
    'A record is not in the log where the evidence says it is.',
    '証拠が示すログの位置に、その記録がありません。',
  ),
  CHECKPOINT_MALFORMED: said(
    'The checkpoint of the log is damaged.',
    'ログのチェックポイントが破損しています。',
  ),
  CHECKPOINT_FORGED: said(
    'The checkpoint of the log names a node that did not sign it: it was tampered with.',
    'ログのチェックポイントに、ノードの名をかたった署名があります。改ざんされています。',
  ),
  OTHER_LOG: said(
    'The evidence is of another TAA than this genesis.',
    'このジェネシスとは別の TAA の証拠です。',
  ),
  OTHER_MEMBERS: said(
    'Other nodes signed than genesis and evidence account for. Ask the TAA for a new receipt.',
    'ジェネシスと証拠からたどれないノード構成で署名されています。TAA に受領証の再発行を依頼してください。',
  ),
  MEMBERS_NOT_PROVEN: said(
    'The changes of the nodes since the genesis are not proven.',
    'ジェネシス以降のノード構成の変更を証明できません。',
  ),
  BELOW_QUORUM: said(
    'Too few of the nodes that this genesis names have signed.',
    'ジェネシスに記載されたノードの署名が足りません。',
  ),
  BELOW_SITES: said('The nodes that signed are at too few sites.', '署名したノードの拠点数が足りません。'),
  NO_INDEPENDENT_TIME: said(
    'No other node than the one that measured has dated it.',
    '測定したノード以外による時刻の付与がありません。',
  ),
  OTHER_MEASUREMENT: mismatch,
  OTHER_ISSUANCE: mismatch,
  OTHER_POLICY: mismatch,
  DATE_CONTRADICTED: said(
    'The clocks of other nodes contradict its date.',
    '記載された日時が、ほかのノードの時計と矛盾します。',
  ),
  EVIDENCE_MISSING: said('The files hold no audit.', 'ファイルに監査が含まれていません。'),
  OTHER_DEVICE: mixed,
  NOT_ONE_CHECKPOINT: mixed,
  OTHER_RECORDS: mixed,
  TOKEN_UNREADABLE: said(
    'The time-stamp token is altered, or signed in a way that is not judged here (SHA-1, RSASSA-PSS).',
    'タイムスタンプトークンが改変されているか、判定の対象外の方式（SHA-1、RSASSA-PSS）で署名されています。',
  ),
  GENESIS_MALFORMED: genesis,
  GENESIS_INCONSISTENT: genesis,
  GENESIS_NOT_SIGNED: genesis,
  OTHER_GENESIS: said(
    'This genesis is not the one whose hash you typed.',
    'このジェネシスは、入力されたハッシュのものではありません。',
  ),
  STATUS_NOT_SIGNED: said(
    'This status was altered, or not signed by the staff of this TAA.',
    'この稼働状況は、改変されているか、この TAA の担当者が署名したものではありません。',
  ),
};
