/** The sentences about the certificate of a TSA: its path to the reader's roots, and its revocation. */

import type { Unaccepted } from '../../reasons/table.js';
import { MAX_ITEMS, MAX_OF_ZIP } from '../../validity/containers.js';
import { MAX_CRL_BYTES } from '../../validity/crl.js';
import type { RevocationReason } from '../../validity/status.js';
import { bidiIsolate, bilingual, counted, type Bilingual } from '../text.js';
import { dateText, type Sentences } from './sentence.js';

const certificateOf = (name: string): Bilingual =>
  bilingual(`the certificate of "${bidiIsolate(name)}"`, `「${bidiIsolate(name)}」の証明書`);

/** The names of RFC 5280, which a CA's help desk knows. */
const reasonText = (reason: RevocationReason | null): Bilingual =>
  bilingual(reason ?? 'no reason given', reason ?? '理由の記載なし');

/** Real addresses are shorter, and a longer one would push the answer off the screen. */
const MAX_SHOWN_ADDRESS = 300;

/** Follows the noun whose address it is. */
function publishedAt(address: string | null): Bilingual {
  if (address === null) return bilingual('', '');
  const shown = bidiIsolate(address.slice(0, MAX_SHOWN_ADDRESS));
  return bilingual(` (published at ${shown} )`, `（公開先： ${shown} ）`);
}

function crlOf(issuer: string, address: string | null): Bilingual {
  const { en, ja } = publishedAt(address);
  return bilingual(
    `the current revocation list of the CA "${bidiIsolate(issuer)}"${en}`,
    `認証局「${bidiIsolate(issuer)}」の最新の失効リスト${ja}`,
  );
}

/** Follows the name of the certificate. */
function whyUnaccepted(found: Unaccepted): Bilingual {
  switch (found.fault) {
    case 'purpose':
      return bilingual(
        'is not for time-stamping (RFC 3161 §2.3)',
        'は、タイムスタンプ用ではありません（RFC 3161 §2.3）',
      );
    case 'constraint':
      return bilingual(
        'does not allow the certificates below it (RFC 5280 §6.1)',
        'は、その下位の証明書の発行を認めていません（RFC 5280 §6.1）',
      );
    case 'algorithm':
      return bilingual(
        `is signed with an algorithm that is not judged (${found.algorithm})`,
        `は、判定の対象外のアルゴリズム（${found.algorithm}）で署名されています`,
      );
    case 'criticalExtension':
      return bilingual(
        `has a critical extension that this program does not know (OID ${found.extension}), and that may restrict its use`,
        `には、このプログラムが解釈できないクリティカルな拡張（OID ${found.extension}）があり、用途が制限されている可能性があります`,
      );
  }
}

export const validitySentences = {
  VALID_UNTIL: ({ at, revocationKnownAt }) => {
    const { en, ja } = dateText(at);
    const date = revocationKnownAt === null ? null : dateText(revocationKnownAt);
    const known =
      date === null
        ? bilingual('with a certificate that needs no revocation list', '失効リストを必要としない証明書です')
        : bilingual(`by the revocations that were known on ${date.en}`, `${date.ja}時点の失効情報によります`);
    return bilingual(
      `the stamp is valid under your roots until ${en}, ${known.en}, but nothing here shows that the TSA's clock was right`,
      `タイムスタンプは、指定されたルート証明書のもとで ${ja}まで有効です（${known.ja}）。ただし、TSA の時計が正確だったことは確認していません`,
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
  REVOKED_AFTER_STAMP: () =>
    bilingual(
      'the stamp claims an earlier date, but only a later stamp from before the revocation can prove that, so ask the sender for one',
      'タイムスタンプの日時は失効より前ですが、それを証明できるのは、失効前に重ねて付与された別のタイムスタンプだけです。送り主に確認してください',
    ),
  NO_TRUSTED_ROOT: ({ signer, isAtHand, address }) => {
    const { en, ja } = certificateOf(signer);
    if (isAtHand)
      return bilingual(
        `the TSA's certificate leads to ${en}, which is not among your roots; if you trust that CA, get its root from the CA itself and add it to your roots`,
        `TSA の証明書は${ja}につながりますが、これは指定されたルート証明書に含まれていません。この認証局を信頼する場合は、認証局からルート証明書を入手して追加してください`,
      );
    const where = publishedAt(address);
    return bilingual(
      `the TSA's certificate leads to none of your roots, because ${en}${where.en} is missing; add it as a file, or to your roots if it is a root that you trust`,
      `${ja}${where.ja}がないため、TSA の証明書をルート証明書までたどれません。この証明書をファイルとして追加してください。信頼するルート証明書であれば、ルート証明書として追加してください`,
    );
  },
  ROOT_IS_NO_CA: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `${en} is among your roots, but its basic constraints or its key usage do not let it issue certificates; get the certificate below it from its holder, and add that to your roots`,
      `${ja}はルート証明書に含まれていますが、基本制約または鍵用途により、証明書を発行できません。その下位の証明書を所有者から入手し、ルート証明書として追加してください`,
    );
  },
  TSA_CERTIFICATE_MISSING: () =>
    bilingual(
      "the stamp does not hold the TSA's certificate, so add that certificate as a file",
      'タイムスタンプに TSA の証明書が含まれていません。証明書のファイルを追加してください',
    ),
  CERTIFICATE_NOT_ACCEPTED: ({ found }) => {
    const { en, ja } = certificateOf(found.name);
    const why = whyUnaccepted(found);
    return bilingual(
      `${en} ${why.en}; no CRL or proof changes that, so ask for a stamp of another TSA`,
      `${ja}${why.ja}。失効リストや証明ファイルを追加しても変わらないため、別の TSA のタイムスタンプを求めてください`,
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
  NO_REVOCATION_SOURCE: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `${en} names no CRL and no OCSP responder, so nothing shows whether it was revoked`,
      `${ja}には失効リスト（CRL）の公開先も OCSP レスポンダも記載されていないため、失効していないかを確認できません`,
    );
  },
  CRL_NOT_FETCHED: ({ signer, address }) => {
    const { en, ja } = certificateOf(signer);
    const where = publishedAt(address);
    return bilingual(
      `the current CRL${where.en} for ${en} could not be fetched`,
      `${ja}について、最新の失効リスト${where.ja}を取得できませんでした`,
    );
  },
  CRL_NOT_USABLE: ({ signer, address }) => {
    const { en, ja } = certificateOf(signer);
    const where = publishedAt(address);
    return bilingual(
      `the CRL${where.en} for ${en} was fetched, but it does not cover that certificate, or its signature cannot be verified with the key of the CA`,
      `${ja}の失効リスト${where.ja}は取得できましたが、この証明書を対象としていないか、認証局の鍵で署名を検証できません`,
    );
  },
  CRL_NOT_ASKED: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `the CRL for ${en} was not asked for, because that certificate leads to none of your roots`,
      `${ja}はルート証明書までたどれないため、その失効リスト（CRL）は要求していません`,
    );
  },
  ISSUER_MISSING: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `without the certificate of its CA, nothing can show whether ${en} was revoked`,
      `認証局の証明書がないため、${ja}が失効していないかを確認できません`,
    );
  },
  CA_CERTIFICATE_MISSING: ({ signer }) => {
    const { en, ja } = certificateOf(signer);
    return bilingual(
      `a revocation list (CRL) or an OCSP response names ${en} as revoked, and cannot be verified without the certificate of its CA`,
      `失効リスト（CRL）または OCSP 応答に${ja}の失効が記載されていますが、認証局の証明書がないため検証できません`,
    );
  },
  LIST_NOT_VERIFIABLE: ({ signer, issuer, algorithm }) => {
    const { en, ja } = certificateOf(signer);
    const ca = certificateOf(issuer);
    const how =
      algorithm === null
        ? bilingual(`with another key than that in ${ca.en}`, `${ca.ja}とは別の鍵`)
        : bilingual(
            `with an algorithm that is not judged (${algorithm})`,
            `判定の対象外のアルゴリズム（${algorithm}）`,
          );
    return bilingual(
      `a revocation list (CRL) or an OCSP response names ${en} as revoked, and cannot be verified, because it is signed ${how.en}`,
      `失効リスト（CRL）または OCSP 応答に${ja}の失効が記載されていますが、${how.ja}で署名されているため検証できません`,
    );
  },
  NO_VALIDATION_DATA: () =>
    bilingual(
      'the file holds no certificate, CRL or OCSP response; get the file again',
      'ファイルに証明書、失効リスト（CRL）、OCSP 応答のいずれも含まれていません。取得し直してください',
    ),
  VALIDATION_FILE_DAMAGED: ({ count }) =>
    bilingual(
      `a certificate, CRL or OCSP response in the file is cut off, damaged or in another encoding (${counted(count, 'other')} can be read); get the file again`,
      `ファイル内の証明書、失効リスト（CRL）、OCSP 応答のいずれかが、途中で切れているか、破損しているか、別の文字コードで書かれています（読み取れたものは ${count} 個）。取得し直してください`,
    ),
  TOO_MUCH_VALIDATION_DATA: () =>
    bilingual(
      `the file exceeds the limit for certificates and revocation lists, which is ${MAX_CRL_BYTES / 1e6} MB and ${MAX_ITEMS} items for a file among the documents, and ${MAX_OF_ZIP.bytes / 1e6} MB and ${MAX_OF_ZIP.items} items for a whole ZIP file`,
      `証明書と失効リストの上限を超えています。上限は、文書と一緒に置くファイル 1 つにつき ${MAX_CRL_BYTES / 1e6} MB・${MAX_ITEMS} 個、ZIP ファイル全体で ${MAX_OF_ZIP.bytes / 1e6} MB・${MAX_OF_ZIP.items} 個です`,
    ),
  NO_ROOT_IN_FILE: () =>
    bilingual(
      'the file is no file of certificates; give root certificates in PEM or DER, which you have from their CA',
      '証明書のファイルではありません。認証局から入手したルート証明書を、PEM または DER 形式で指定してください',
    ),
  ROOTS_REJECTED: () =>
    bilingual(
      'all its certificates are marked as rejected for time-stamping',
      'すべての証明書に、タイムスタンプには使わないという指定があります',
    ),
  CHECK_WITH_CA_FILES: ({ issuer, address }) => {
    const { en, ja } = certificateOf(issuer);
    const where = publishedAt(address);
    return bilingual(
      `check again with ${en}${where.en}`,
      `${ja}${where.ja}を追加して、もう一度検証してください`,
    );
  },
  ADD_CRL: ({ issuer, address }) => {
    const { en, ja } = crlOf(issuer, address);
    return bilingual(`check again with ${en}`, `${ja}を指定して、もう一度検証してください`);
  },
  USE_FETCH_CRLS: () =>
    bilingual(
      'with --fetch-crls, taactl check fetches it',
      'taactl check では、--fetch-crls を付けると自動で取得します',
    ),
  ADD_CRL_BY_HAND: ({ issuer, address }) => {
    const { en, ja } = crlOf(issuer, address);
    return bilingual(
      `${en} has no HTTP address, so get it by hand, and check again with that file`,
      `${ja}は HTTP では取得できません。手作業で入手し、そのファイルを指定して、もう一度検証してください`,
    );
  },
  ADD_CRL_OR_TRUST: ({ issuer }) => {
    const { en, ja } = crlOf(issuer, null);
    return bilingual(
      `check again with ${en}, or get the certificate from its holder and add it to your roots`,
      `${ja}を入手して検証し直すか、証明書を所有者から入手して、ルート証明書として追加してください`,
    );
  },
  ASK_CA: ({ issuer }) =>
    bilingual(
      `ask the CA "${bidiIsolate(issuer)}" whether it has revoked the certificate`,
      `証明書を失効させたかどうかを、認証局「${bidiIsolate(issuer)}」に確認してください`,
    ),
  ASK_FOR_OLD_CRL: () =>
    bilingual(
      "the certificate has ended, and today's lists need not show it, so ask the sender for a revocation list (CRL) from the time of the later stamp",
      '証明書の期限が切れており、現在の失効リストには載らないことがあります。後のタイムスタンプが付与された当時の失効リスト（CRL）を、送り主に求めてください',
    ),
  REVOCATION_NOT_JUDGED: () =>
    bilingual(
      "the TSA's key may have been revoked as stolen, so check again once the CA's revocation list can be had",
      'TSA の鍵が盗難により失効している可能性があります。認証局の失効リストを入手できてから、もう一度検証してください',
    ),
  STAMPED_AFTER_THEFT: () =>
    bilingual(
      'the stamp is younger than that date',
      'このタイムスタンプは、その日時より後に付与されています',
    ),
  REVOKED_KEY_MAY_BE_REFUSED: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the TSA's certificate was revoked as of ${en}, and its key may be stolen, so other programs may refuse this stamp`,
      `TSA の証明書は ${ja}付で失効しており、鍵が盗まれた可能性があります。ほかのツールでは無効とされることがあります`,
    );
  },
} satisfies Partial<Sentences>;
