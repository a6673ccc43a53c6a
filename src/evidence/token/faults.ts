/** Why a file is not read as a time-stamp token. Each text is one clause, to be placed in a sentence. */

import { safeText } from '#base/safe-text.js';

export interface TokenFault {
  /** `altered` only if a digest is wrong. An unreadable file is no evidence either way. */
  readonly fault: 'altered' | 'notAToken';
  readonly en: string;
  readonly ja: string;
}

const notAToken = (en: string, ja: string): TokenFault => ({ fault: 'notAToken', en, ja });

const container = (en: string, ja: string): TokenFault =>
  notAToken(
    `the file is ${en}, not a time-stamp token; export the token from it with the signing tool, and give that`,
    `このファイルは${ja}であり、タイムスタンプトークンではありません。署名ツールでトークンを取り出して指定してください`,
  );

const instead = (en: string, ja: string): TokenFault =>
  notAToken(
    `the file is ${en}, not a time-stamp token; give the response of the TSA (.tsr) or the token in it (.tst)`,
    `このファイルは${ja}であり、タイムスタンプトークンではありません。TSA の応答（.tsr）か、その中のトークン（.tst）を指定してください`,
  );

export const tokenFaults = {
  altered: {
    fault: 'altered',
    en: 'the content of the time-stamp token does not have the digest that was signed',
    ja: 'タイムスタンプトークンの内容が、署名されたダイジェストと一致しません',
  },
  pdf: notAToken(
    'the file is a PDF document, not a time-stamp token; use taactl check, or extract the token (the /Contents of a document time-stamp), and give that',
    'このファイルは PDF 文書であり、タイムスタンプトークンではありません。taactl check を使うか、トークン（文書タイムスタンプの /Contents）を取り出して指定してください',
  ),
  cades: container('a CMS or CAdES signature', ' CMS（CAdES）署名'),
  zip: container('a ZIP archive, such as an ASiC container', ' ZIP アーカイブ（ASiC コンテナなど）'),
  xml: container('XML, such as a XAdES signature', ' XML（XAdES 署名など）'),
  envelope: container('a TimeStampedData envelope (RFC 5544)', ' TimeStampedData（RFC 5544）'),
  request: instead('a time-stamp request', 'タイムスタンプ要求'),
  certificate: instead('an X.509 certificate', ' X.509 証明書'),
  statement: instead('a time-audit certificate', '時刻差証明書'),
  empty: notAToken('the file of the time-stamp token is empty', 'タイムスタンプトークンのファイルが空です'),
  tooLarge: notAToken(
    'the file is larger than 10 MB, and so is not a time-stamp token',
    'このファイルは 10 MB を超えており、タイムスタンプトークンではありません',
  ),
  unknown: notAToken(
    'the file is not the time-stamp token of a TSA (RFC 3161) in DER, BER, PEM, Base64 or hexadecimal',
    'このファイルは、TSA のタイムスタンプトークン（RFC 3161。DER、BER、PEM、Base64、16 進数のいずれか）ではありません',
  ),
} as const satisfies Record<string, TokenFault>;

export const damaged = (cause: string): TokenFault =>
  notAToken(
    `the time-stamp token is incomplete or malformed (${cause}); get the file again, and copy it as binary`,
    `タイムスタンプトークンが途中で切れているか、形式が正しくありません（${cause}）。ファイルを取得し直し、バイナリのままコピーしてください`,
  );

/** @param details what the TSA said; it is not signed */
export function rejection(details: readonly string[]): TokenFault {
  const statusText = safeText(details.join(', ').slice(0, 200));
  return notAToken(
    `the file is a response in which the TSA refused to issue a time-stamp token (${statusText}), and holds none`,
    `このファイルは TSA がタイムスタンプの発行を拒否した応答（${statusText}）であり、トークンを含みません`,
  );
}
