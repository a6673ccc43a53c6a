/** The sentences about the certificate of a TSA: its path to the reader's roots, and its revocation. */

import type { RevocationReason } from '../../validity/status.js';
import { bidiIsolate, bilingual, type Bilingual } from '../text.js';
import { dateText, type Sentences } from './sentence.js';

const certificateOf = (name: string): Bilingual =>
  bilingual(`the certificate of "${bidiIsolate(name)}"`, `「${bidiIsolate(name)}」の証明書`);

/** The names of RFC 5280, which a CA's help desk knows. */
const reasonText = (reason: RevocationReason | null): Bilingual =>
  bilingual(reason ?? 'no reason given', reason ?? '理由の記載なし');

export const validitySentences = {
  VALID_UNTIL: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the stamp is valid under your roots until ${en}, but nothing here shows that the TSA's clock was right`,
      `タイムスタンプは、指定されたルート証明書のもとで ${ja}まで有効です。ただし、TSA の時計が正確だったことは確認していません`,
    );
  },
  COVERED_BY_LATER_STAMP: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the later stamp of ${en} shows that this one existed by then`,
      `このタイムスタンプが ${ja}までに存在したことは、後のタイムスタンプにより確認できます`,
    );
  },
  TSA_KEY_REVOKED: ({ at, revocation }) => {
    const time = dateText(at);
    const why = reasonText(revocation);
    return bilingual(
      `the TSA's certificate was revoked as of ${time.en} (${why.en}), so a thief may have written any date`,
      `TSA の証明書は ${time.ja}付で失効しています（${why.ja}）。鍵を盗んだ者が任意の日付を記載した可能性があります`,
    );
  },
  CERTIFICATE_REVOKED: ({ at, revocation, signer }) => {
    const time = dateText(at);
    const why = reasonText(revocation);
    const { en, ja } = certificateOf(signer);
    if (revocation === 'certificateHold')
      return bilingual(
        `${en} was put on hold as of ${time.en} (${why.en}), and no later revocation list here ends that hold`,
        `${ja}は ${time.ja}付で一時停止されており（${why.ja}）、その解除を示す新しい失効リストがありません`,
      );
    return bilingual(
      `${en} was revoked as of ${time.en} (${why.en})`,
      `${ja}は ${time.ja}付で失効しています（${why.ja}）`,
    );
  },
  NO_TRUSTED_ROOT: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `the TSA's certificate leads to none of your roots, because ${en} is missing or not among them`,
      `${ja}がないか、ルート証明書に含まれていないため、TSA の証明書を信頼できません`,
    );
  },
  TSA_CERTIFICATE_MISSING: () =>
    bilingual(
      "the stamp does not hold the TSA's certificate, so add that certificate as a file",
      'タイムスタンプに TSA の証明書が含まれていません。証明書のファイルを追加してください',
    ),
  CERTIFICATE_NOT_ACCEPTED: ({ signer, detail }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `${en} does not allow this stamp, or cannot be judged (${detail})`,
      `${ja}は、このタイムスタンプには使えないか、判定の対象外です（${detail}）`,
    );
  },
  CERTIFICATE_NOT_VALID_THEN: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `${en} was not valid at the date of the stamp`,
      `${ja}は、タイムスタンプの時点で有効期間外でした`,
    );
  },
  CERTIFICATE_EXPIRED: ({ signer, at }) => {
    const time = dateText(at);
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `${en} expired on ${time.en}, and no valid stamp from before then covers this one`,
      `${ja}は ${time.ja}に期限が切れており、それ以前に付与された有効なタイムスタンプによる延長もありません`,
    );
  },
  STAMP_IN_FUTURE: () =>
    bilingual(
      "the stamp is dated later than this computer's clock",
      'タイムスタンプの日時が、このコンピュータの時計より未来です',
    ),
  REVOCATION_UNKNOWN: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `no CRL or OCSP response that is recent enough shows whether ${en} was revoked`,
      `${ja}が失効していないかを確認できる、新しい失効リスト（CRL）や OCSP 応答がありません`,
    );
  },
  CRL_NOT_FETCHED: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `the current CRL for ${en} could not be fetched`,
      `${ja}について、最新の失効リスト（CRL）を取得できませんでした`,
    );
  },
  CA_CERTIFICATE_MISSING: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `a revocation list (CRL) or an OCSP response names ${en} as revoked, and cannot be verified without the certificate of its CA`,
      `失効リスト（CRL）または OCSP 応答に${ja}の失効が記載されていますが、認証局の証明書がないため検証できません`,
    );
  },
  TOO_MUCH_VALIDATION_DATA: () =>
    bilingual(
      'the certificates and revocation lists among the files exceed 200 MB, so not all of them were read',
      'ファイルに含まれる証明書と失効リストが 200 MB を超えているため、一部を読み込んでいません',
    ),
  CHECK_WITH_CA_FILES: () =>
    bilingual(
      "check again with the certificate and the revocation list of the TSA's CA, and without other such lists",
      'TSA の認証局の証明書と失効リストを指定し、ほかの失効リストは除いて、もう一度検証してください',
    ),
  ADD_CRL: () =>
    bilingual(
      "check again with the CA's current revocation list (CRL)",
      '認証局の最新の失効リスト（CRL）を指定して、もう一度検証してください',
    ),
  ADD_CRL_AFTER: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the CA's revocation list (CRL) is older than the stamp, so check again with the next one, which is due by ${en}`,
      `認証局の失効リスト（CRL）がタイムスタンプより古いため、${ja}までに発行される次の CRL で、もう一度検証してください`,
    );
  },
  REVOKED_KEY_MAY_BE_REFUSED: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the TSA's certificate was revoked as of ${en}, and its key may be stolen, so other programs may refuse this stamp`,
      `TSA の証明書は ${ja}付で失効しており、鍵が盗まれた可能性があります。ほかのツールでは無効とされることがあります`,
    );
  },
} satisfies Partial<Sentences>;
