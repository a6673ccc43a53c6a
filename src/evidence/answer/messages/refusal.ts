/** Messages that explain to a lay reader why evidence does not verify. */

import type { EvidenceFileRefusal } from '../../coverage/file.js';
import type { GenesisError } from '../../genesis.js';
import type { MomentRefusal, MomentQueryRefusal } from '../../moment/index.js';
import { joinSentences, bilingual, type Bilingual } from '../text.js';

export type RefusalCode =
  | Exclude<MomentRefusal, MomentQueryRefusal>['codes'][number]
  | EvidenceFileRefusal['code']
  | GenesisError['code']
  | 'OTHER_GENESIS'
  | 'STATUS_NOT_SIGNED';

export type Refusal =
  | MomentQueryRefusal
  | { readonly codes: readonly RefusalCode[]; readonly message: string };

/** One or more whole sentences. */
export const refusalReason = (refusal: Refusal): Bilingual =>
  'messageJa' in refusal
    ? bilingual(`${refusal.message}.`, `${refusal.messageJa}。`)
    : joinSentences(...new Set(refusal.codes.map((code) => refusalMessages[code])));

const malformed = bilingual(
  'The certificate is damaged, or not in a form that this verifier knows.',
  '時刻差証明書が破損しているか、この検証プログラムの知らない形式です。',
);
const signer = bilingual(
  'The key that signed is not one that this TAA had certified for it at that time.',
  '署名した鍵は、この TAA がその時点でその用途に認めていた鍵ではありません。',
);
const mismatch = bilingual(
  'The certificate does not say what the records in the log say.',
  '時刻差証明書の内容が、ログの記録と一致しません。',
);
const genesis = bilingual(
  'The genesis is damaged or altered.',
  'ジェネシスが破損しているか、改変されています。',
);
const mixed = bilingual(
  'The files do not belong together: they must be of one device, and a bracket must be as it was made.',
  'ファイルの組み合わせが正しくありません。同じ機器のものに限られ、ブラケットは作成時のままである必要があります。',
);

const refusalMessages: Readonly<Record<RefusalCode, Bilingual>> = {
  CMS_MALFORMED: malformed,
  STATEMENT_MALFORMED: malformed,
  STATEMENT_VERSION: malformed,
  CERTIFICATE_MALFORMED: malformed,
  UNKNOWN_CRITICAL_EXTENSION: malformed,
  WRONG_CONTENT: malformed,
  STATEMENT_INCONSISTENT: bilingual(
    'The certificate contradicts itself.',
    '時刻差証明書の内容に矛盾があります。',
  ),
  SIGNATURE_WRONG: bilingual(
    'A signature is wrong: what it covers was altered.',
    '署名が正しくありません。署名された内容が改変されています。',
  ),
  ALGORITHM_NOT_ALLOWED: bilingual(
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
  OUTSIDE_VALIDITY: bilingual(
    'The certificate is no evidence for that moment.',
    'その時点は、時刻差証明書の証拠としての有効期間の外です。',
  ),
  RECEIPT_MISSING: bilingual(
    'There is no receipt. Without it nothing shows that the certificate is in the log of the TAA: add it.',
    '受領証がありません。時刻差証明書が TAA のログに記録されたことは、受領証がなければ確認できません。追加してください。',
  ),
  RECEIPT_UNREADABLE: bilingual(
    'A receipt is damaged, or of a newer version.',
    '受領証が破損しているか、新しい版の形式です。',
  ),
  RECEIPT_OF_ANOTHER_CERTIFICATE: bilingual(
    'The receipt is of another certificate.',
    '別の時刻差証明書の受領証です。',
  ),
  NOT_IN_LOG: bilingual(
    'A record is not in the log where the evidence says it is.',
    '証拠が示すログの位置に、その記録がありません。',
  ),
  CHECKPOINT_MALFORMED: bilingual(
    'The checkpoint of the log is damaged.',
    'ログのチェックポイントが破損しています。',
  ),
  CHECKPOINT_FORGED: bilingual(
    'The checkpoint of the log names a node that did not sign it: it was tampered with.',
    'ログのチェックポイントに、ノードの名をかたった署名があります。改ざんされています。',
  ),
  OTHER_LOG: bilingual(
    'The evidence is of another TAA than this genesis.',
    'このジェネシスとは別の TAA の証拠です。',
  ),
  OTHER_MEMBERS: bilingual(
    'Other nodes signed than genesis and evidence account for. Ask the TAA for a new receipt.',
    'ジェネシスと証拠からたどれないノード構成で署名されています。TAA に受領証の再発行を依頼してください。',
  ),
  MEMBERS_NOT_PROVEN: bilingual(
    'The changes of the nodes since the genesis are not proven.',
    'ジェネシス以降のノード構成の変更を証明できません。',
  ),
  BELOW_QUORUM: bilingual(
    'Too few of the nodes that this genesis names have signed.',
    'ジェネシスに記載されたノードの署名が足りません。',
  ),
  BELOW_SITES: bilingual(
    'The nodes that signed are at too few sites.',
    '署名したノードの拠点数が足りません。',
  ),
  NO_INDEPENDENT_TIME: bilingual(
    'No other node than the one that measured has dated it.',
    '測定したノード以外による時刻の付与がありません。',
  ),
  OTHER_MEASUREMENT: mismatch,
  OTHER_ISSUANCE: mismatch,
  OTHER_POLICY: mismatch,
  DATE_CONTRADICTED: bilingual(
    'The clocks of other nodes contradict its date.',
    '記載された日時が、ほかのノードの時計と矛盾します。',
  ),
  EVIDENCE_MISSING: bilingual('The files hold no audit.', 'ファイルに時刻監査の記録が含まれていません。'),
  EVIDENCE_UNREADABLE: bilingual(
    'A proof, evidence or list file is damaged, or of a newer version.',
    '証明、証拠、一覧のいずれかのファイルが破損しているか、新しい版の形式です。',
  ),
  EVIDENCE_NOT_PROVEN: bilingual(
    'A proof, evidence or list file was altered, or is of another TAA than this genesis.',
    '証明、証拠、一覧のいずれかのファイルが改変されているか、このジェネシスとは別の TAA のものです。',
  ),
  OTHER_DEVICE: mixed,
  NOT_ONE_CHECKPOINT: mixed,
  OTHER_RECORDS: mixed,
  SEQUENCE_GAP: bilingual(
    'The numbers of the audits jump, although the cluster was not recovered between them.',
    'クラスタの復旧がないにもかかわらず、時刻監査番号が飛んでいます。',
  ),
  DOUBTS_UNREADABLE: bilingual(
    'The doubts file is damaged, or of a newer version.',
    '疑義ファイルが破損しているか、新しい版の形式です。',
  ),
  DOUBTS_ALTERED: bilingual(
    'The doubts file does not list what the TAA recorded.',
    '疑義ファイルの内容が、TAA の記録と一致しません。',
  ),
  DOUBTS_OF_ANOTHER_DEVICE: bilingual(
    'The doubts file is of another device than the evidence.',
    '疑義ファイルは、証拠とは別の機器のものです。',
  ),
  GENESIS_MALFORMED: genesis,
  GENESIS_INCONSISTENT: genesis,
  GENESIS_NOT_SIGNED: genesis,
  OTHER_GENESIS: bilingual(
    'The fingerprint of this genesis is not the one that you typed.',
    'ジェネシスの識別値が入力値と一致しません。',
  ),
  STATUS_NOT_SIGNED: bilingual(
    'This status was altered, or not signed by the staff of this TAA.',
    'この稼働状況は、改変されているか、この TAA の担当者が署名したものではありません。',
  ),
};
