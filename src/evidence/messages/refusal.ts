/** Messages that explain to a lay reader why evidence does not verify. */

import { bilingual, capitalised, type Bilingual } from './text.js';
import type { Refusal, RefusalCode } from '../reasons/reason.js';
import { termsFor, type Terms } from './terms.js';

const malformed = bilingual(
  'the certificate is damaged, or not in a form that this verifier knows',
  '時刻差証明書が破損しているか、この検証プログラムの知らない形式です',
);
const signer = bilingual(
  'the key that signed is not one that this TAA had certified for it at that time',
  '署名した鍵は、この TAA がその時点でその用途に認めていた鍵ではありません',
);
const mismatch = bilingual(
  'the certificate does not say what the records in the log say',
  '時刻差証明書の内容が、ログの記録と一致しません',
);
const genesis = bilingual(
  'the genesis is damaged or altered',
  'ジェネシスが破損しているか、改変されています',
);
const forAnyReader = {
  CMS_MALFORMED: malformed,
  STATEMENT_MALFORMED: malformed,
  STATEMENT_VERSION: malformed,
  CERTIFICATE_MALFORMED: malformed,
  UNKNOWN_CRITICAL_EXTENSION: malformed,
  WRONG_CONTENT: malformed,
  STATEMENT_INCONSISTENT: bilingual(
    'the certificate contradicts itself',
    '時刻差証明書の内容に矛盾があります',
  ),
  SIGNATURE_WRONG: bilingual(
    'a signature is wrong: what it covers was altered',
    '署名が正しくありません。署名された内容が改変されています',
  ),
  ALGORITHM_NOT_ALLOWED: bilingual(
    'it uses cryptography that is not allowed',
    '許可されていない暗号が使われています',
  ),
  NOT_YET_VALID: signer,
  EXPIRED: signer,
  UNKNOWN_ISSUER: signer,
  NOT_AN_AUTHORITY: signer,
  PATH_TOO_LONG: signer,
  WRONG_KEY_USAGE: signer,
  WRONG_SIGNER: signer,
  OUTSIDE_VALIDITY: bilingual(
    'the certificate is no evidence for that moment',
    'その時点は、時刻差証明書の証拠としての有効期間の外です',
  ),
  RECEIPT_MISSING: bilingual(
    'there is no receipt. Without it nothing shows that the certificate is in the log of the TAA: add it',
    '受領証がありません。時刻差証明書が TAA のログに記録されたことは、受領証がなければ確認できません。追加してください',
  ),
  RECEIPT_UNREADABLE: bilingual(
    'a receipt is damaged, or of a newer version',
    '受領証が破損しているか、新しい版の形式です',
  ),
  RECEIPT_OF_ANOTHER_CERTIFICATE: bilingual(
    'the receipt is of another certificate',
    '別の時刻差証明書の受領証です',
  ),
  NOT_IN_LOG: bilingual(
    'a record is not in the log where the evidence says it is',
    '証拠が示すログの位置に、その記録がありません',
  ),
  CHECKPOINT_MALFORMED: bilingual(
    'the checkpoint of the log is damaged',
    'ログのチェックポイントが破損しています',
  ),
  CHECKPOINT_FORGED: bilingual(
    'the checkpoint of the log names a node that did not sign it: it was tampered with',
    'ログのチェックポイントに、ノードの名をかたった署名があります。改ざんされています',
  ),
  OTHER_LOG: bilingual(
    'the evidence is of another TAA than this genesis',
    'このジェネシスとは別の TAA の証拠です',
  ),
  OTHER_MEMBERS: bilingual(
    'other nodes signed than genesis and evidence account for. Ask the TAA for a new receipt',
    'ジェネシスと証拠からたどれないノード構成で署名されています。TAA に受領証の再発行を依頼してください',
  ),
  MEMBERS_NOT_PROVEN: bilingual(
    'the changes of the nodes since the genesis are not proven',
    'ジェネシス以降のノード構成の変更を証明できません',
  ),
  BELOW_QUORUM: bilingual(
    'too few of the nodes that this genesis names have signed',
    'ジェネシスに記載されたノードの署名が足りません',
  ),
  BELOW_SITES: bilingual('the nodes that signed are at too few sites', '署名したノードの拠点数が足りません'),
  NO_INDEPENDENT_TIME: bilingual(
    'no other node than the one that measured has dated it',
    '測定したノード以外による時刻の付与がありません',
  ),
  OTHER_MEASUREMENT: mismatch,
  OTHER_ISSUANCE: mismatch,
  OTHER_POLICY: mismatch,
  DATE_CONTRADICTED: bilingual(
    'the clocks of other nodes contradict its date',
    '記載された日時が、ほかのノードの時計と矛盾します',
  ),
  EVIDENCE_MISSING: bilingual('the files hold no audit', 'ファイルに時刻監査の記録が含まれていません'),
  SEQUENCE_GAP: bilingual(
    'the numbers of the audits jump, although the cluster was not recovered between them',
    'クラスタの復旧がないにもかかわらず、時刻監査番号が飛んでいます',
  ),
  DOUBTS_UNREADABLE: bilingual(
    'the doubts file is damaged, or of a newer version',
    '疑義ファイルが破損しているか、新しい版の形式です',
  ),
  DOUBTS_ALTERED: bilingual(
    'the doubts file does not list what the TAA recorded',
    '疑義ファイルの内容が、TAA の記録と一致しません',
  ),
  DOUBTS_OF_ANOTHER_DEVICE: bilingual(
    'the doubts file is of another device than the evidence',
    '疑義ファイルは、証拠とは別の機器のものです',
  ),
  GENESIS_MALFORMED: genesis,
  GENESIS_INCONSISTENT: genesis,
  GENESIS_NOT_SIGNED: genesis,
  OTHER_GENESIS: bilingual(
    'the fingerprint of this genesis is not the one that you typed',
    'ジェネシスの識別値が入力値と一致しません',
  ),
  STATUS_NOT_SIGNED: bilingual(
    'this status was altered, or not signed by the staff of this TAA',
    'この稼働状況は、改変されているか、この TAA の担当者が署名したものではありません',
  ),
};

function refusalClauses({ bracket, listFile }: Terms): Readonly<Record<RefusalCode, Bilingual>> {
  const mixed = bilingual(
    `the files do not belong together: they must be of one device, and a ${bracket.en} must be as it was made`,
    `ファイルの組み合わせが正しくありません。同じ機器のものに限られ、${bracket.ja}は作成時のままである必要があります`,
  );
  return {
    ...forAnyReader,
    EVIDENCE_UNREADABLE: bilingual(
      `a proof, evidence or ${listFile.en} is damaged, or of a newer version`,
      `証明、証拠、${listFile.ja}のいずれかのファイルが破損しているか、新しい版の形式です`,
    ),
    EVIDENCE_NOT_PROVEN: bilingual(
      `a proof, evidence or ${listFile.en} was altered, or is of another TAA than this genesis`,
      `証明、証拠、${listFile.ja}のいずれかのファイルが改変されているか、このジェネシスとは別の TAA のものです`,
    ),
    OTHER_DEVICE: mixed,
    NOT_ONE_CHECKPOINT: mixed,
    OTHER_RECORDS: mixed,
  };
}

/** One or more sentences, without the capital letter of the first and the final stop of the last. */
export function refusalText(refusal: Refusal, terms: Terms = termsFor.auditor): Bilingual {
  if ('messageJa' in refusal) return bilingual(refusal.message, refusal.messageJa);
  const byCode = refusalClauses(terms);
  const clauses = [...new Set(refusal.codes.map((code) => byCode[code]))];
  return bilingual(
    clauses.map(({ en }, i) => (i === 0 ? en : capitalised(en))).join('. '),
    clauses.map(({ ja }) => ja).join('。'),
  );
}
