/** What a check can find out without evidence about the TSA's clock, in both languages. */

import { codeOf } from '#base/thrown.js';
import { DerError } from '#base/der.js';
import { bidiIsolate, bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import type { TokenFault } from '#evidence/token/faults.js';
import { LimitError } from './limits.js';
import type { Fault, Outcome, RowAnswer } from './rows.js';
import { ReadError } from './source.js';

const outcome = (answer: RowAnswer, en: string, ja: string): Outcome => ({
  answer,
  reason: bilingual(en, ja),
});

export const unjudged = (cause: Outcome): Fault => ({ ...cause, isUnjudged: true });
const matching = (cause: Fault): Fault => ({ ...cause, hidesNoEdit: true });
const withUnopened = (unopened: Bilingual, cause: Outcome): Fault => ({ ...cause, unopened });

const notOpened = (en: string, ja: string): Outcome =>
  outcome(
    'notOpened',
    `${en} was not opened; save the documents in it as files, and check those`,
    `${ja}は開いていません。中の文書をファイルとして保存してから検証してください`,
  );

const attachment = notOpened(
  'the PDF has no stamp, and its attachment',
  'この PDF 自体にタイムスタンプはなく、添付ファイル',
);

const attachmentPart = bilingual('an attachment of the PDF', 'PDF の添付ファイル');

const certificateHint = bilingual(
  'the attachments are named like those of a printed audit certificate, which taactl cert verify checks; the verification page takes such a PDF only by itself',
  '添付ファイルの名前から、印刷用の時刻差証明書と思われます。taactl cert verify で検証するか、検証ページにこの PDF を単独で指定してください',
);

export const outcomes = {
  documentChanged: outcome(
    'altered',
    'the document is not the one that was stamped',
    '文書がタイムスタンプ付与時のものと一致しません',
  ),
  // LibreOffice writes such files, but a token that was pasted from another document looks the same.
  otherSignature: outcome(
    'notShown',
    'the stamp is not for this signature',
    'この署名に対するタイムスタンプではありません',
  ),
  signedAsText: outcome(
    'notShown',
    'a binary file was signed as text, which leaves some of its bytes unsigned',
    'バイナリファイルがテキストとして署名されており、署名の対象でないバイトがあります',
  ),
  signatureWrong: outcome(
    'altered',
    'the stamped signature does not verify for this document',
    'タイムスタンプの対象の署名が、この文書と一致しません',
  ),
  rangeWrong: outcome(
    'altered',
    'the stamped byte range does not fit the file, as after it was edited or saved anew',
    'タイムスタンプの対象範囲がファイルと一致しません。編集や上書き保存が行われた可能性があります',
  ),
  visibleSignature: outcome(
    'visibleSignature',
    'a visible signature was added, which can show anything, and no stamp with a Yes covers it',
    '任意の内容を表示できる可視署名が追加されており、それを対象とする確認済みのタイムスタンプがありません',
  ),
  signedLater: outcome(
    'signedLater',
    'only a visible signature was added, and a later stamp covers it',
    '追加されたのは可視署名だけで、後のタイムスタンプがそれを対象としています',
  ),
  stampedVisibly: outcome(
    'signedLater',
    'a later time-stamp draws on a page, so the document is unchanged only since a later stamp',
    '後のタイムスタンプがページに描画しているため、変更がないと言えるのは後のタイムスタンプ以降です',
  ),
  fieldDraws: outcome(
    'signedLater',
    'a later signature field can draw on a page, so the document is unchanged only since a later stamp',
    '後から追加された署名欄がページに描画できるため、変更がないと言えるのは後のタイムスタンプ以降です',
  ),
  certificateMissing: matching(
    outcome(
      'notShown',
      "the file lacks the signer's certificate, which ties the stamp to the document",
      'タイムスタンプと文書の対応を確認するための署名者の証明書がありません',
    ),
  ),
  keyReplaceable: matching(
    outcome(
      'notShown',
      'the signature does not cover its certificate, so the stamp could be of another document',
      '署名が証明書を保護していないため、別の文書のタイムスタンプである可能性を否定できません',
    ),
  ),
  archiveUnmatched: outcome(
    'notShown',
    'the data under this archive time-stamp could not be reconstructed',
    'アーカイブタイムスタンプの対象データを再構成できません',
  ),
  noStamp: outcome(
    'noStamp',
    'no time-stamp was found in the file or beside it',
    'ファイルの中にも同じフォルダにも、タイムスタンプが見つかりません',
  ),
  contentMissing: outcome(
    'contentMissing',
    'no file here matches it; put its document beside it',
    '一致するファイルがありません。対象の文書を同じフォルダに置いてください',
  ),
  noEvidence: outcome(
    'noEvidence',
    'there is no evidence here about this TSA',
    'この TSA についての証拠がありません',
  ),
  notPdf: outcome(
    'unreadable',
    'the file is named like a PDF, but is none',
    '拡張子は PDF ですが、PDF ファイルではありません',
  ),
  cadesNamedPdf: outcome(
    'unreadable',
    'the file is named like a PDF, but is a CAdES signature, and a viewer may show what was not signed; give it the extension .p7m',
    '拡張子は PDF ですが、CAdES 署名のファイルです。ビューアーが署名されていない内容を表示するおそれがあります。拡張子を .p7m に変更してください',
  ),
  pdfNotOpened: withUnopened(
    bilingual(
      'a part of the PDF that has a password or is malformed',
      'パスワードや形式の誤りのために開けない部分',
    ),
    outcome(
      'notOpened',
      'no time-stamp was found, but parts of the PDF could not be opened',
      'タイムスタンプは見つかりませんが、PDF に開けない部分があります',
    ),
  ),
  plainAttachment: attachment,
  attachmentNotOpened: withUnopened(attachmentPart, attachment),
  certificateAttached: withUnopened(attachmentPart, {
    ...attachment,
    reason: joinClauses(attachment.reason, certificateHint),
  }),
  notCades: unjudged(
    outcome(
      'unreadable',
      'the file is not a CAdES signature in DER, BER, PEM or Base64',
      'CAdES 署名（DER、BER、PEM、Base64）ではありません',
    ),
  ),
  officeSignature: withUnopened(
    bilingual('the signature of this office document', 'このオフィス文書の署名'),
    outcome(
      'notOpened',
      'the signature of this office document was not opened; check it in the office program',
      'このオフィス文書の署名は開いていません。作成したアプリケーションで確認してください',
    ),
  ),
  contentsUnreadable: unjudged(
    outcome(
      'unreadable',
      'the /Contents of a signature is not a hexadecimal string',
      '署名の /Contents が 16 進文字列ではありません',
    ),
  ),
  contentsEmpty: unjudged(
    outcome(
      'noStamp',
      'the space for a signature or a time-stamp is empty',
      '署名またはタイムスタンプの領域が空です',
    ),
  ),
} as const;

export const namedAfterOther = (document: string): Outcome =>
  outcome(
    'contentMissing',
    `it is named after ${bidiIsolate(document)}, which it does not match; that file may have been changed and stamped again`,
    `名前が対応する ${bidiIsolate(document)} と一致しません。そのファイルは、変更された後にタイムスタンプを付与し直された可能性があります`,
  );

export const algorithmNotJudged = (name: string): Fault =>
  matching(
    unjudged(
      outcome(
        'notShown',
        `it rests on ${name}, which is not judged`,
        `判定の対象外のアルゴリズム（${name}）が使われています`,
      ),
    ),
  );

export const unsupported = (format: string): Fault =>
  unjudged(outcome('unsupported', `${format} is not supported`, `${format} には対応していません`));

export const containerNotOpened = (en: string, ja: string): Fault =>
  withUnopened(bilingual(en, ja), notOpened(en, ja));

export const unstampedBytes = (count: number): Outcome =>
  outcome(
    'unstampedBytes',
    `${count} ${count === 1 ? 'byte was' : 'bytes were'} added after the last stamp`,
    `最後のタイムスタンプの後に ${count} バイトが追加されています`,
  );

export const outcomeOfFault = ({ fault, en, ja }: TokenFault): Fault =>
  fault === 'altered' ? outcome('altered', en, ja) : unjudged(outcome('unreadable', en, ja));

/**
 * A limit is more than an unjudged stamp: a forger could exceed it, so that the stamps which show an edit are never looked at.
 * @throws the error itself unless a file caused it
 */
export function outcomeOfError(error: unknown): Fault {
  if (error instanceof ReadError && codeOf(error.cause) === 'ENOENT')
    return outcome(
      'unreadable',
      'the file does not exist; check its name and folder',
      'ファイルが見つかりません。ファイル名とフォルダを確認してください',
    );
  // A browser refuses to read a file that has changed since it was chosen.
  if (
    error instanceof ReadError &&
    error.cause instanceof Error &&
    /^Not(Readable|Found)Error$/.test(error.cause.name)
  )
    return outcome(
      'unreadable',
      'the file was changed or moved after it was added; add it again',
      '追加した後に、ファイルが変更または移動されました。もう一度追加してください',
    );
  if (error instanceof ReadError)
    return outcome(
      'unreadable',
      `the file cannot be read (${error.message})`,
      `ファイルを読み取れません（${error.message}）`,
    );
  if (error instanceof DerError)
    return unjudged(
      outcome(
        'unreadable',
        `a signature is malformed (${error.message})`,
        `署名の形式が正しくありません（${error.message}）`,
      ),
    );
  if (error instanceof LimitError)
    return outcome(
      'unreadable',
      `the file exceeds the limit of ${error.message}`,
      `上限（${error.message}）を超えています`,
    );
  throw error;
}

/** For a search that a bad file must not end. That file gets its row when it is examined. */
export const unlessUnreadable = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => void outcomeOfError(error));

/** An alteration if there is one, or else the first fault. */
export const gravest = (...faults: readonly (Outcome | null)[]): Outcome | null =>
  faults.find((fault) => fault?.answer === 'altered') ?? faults.find((fault) => fault !== null) ?? null;
