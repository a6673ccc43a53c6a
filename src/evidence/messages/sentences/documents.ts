/** The sentences that say whether a document is the one that was stamped. */

import { bidiIsolate, bilingual, counted } from '../text.js';
import { dateText, type Sentences } from './sentence.js';

export const documentSentences = {
  DOCUMENT_UNCHANGED: () => bilingual('the document is unchanged', '文書に変更はありません'),
  DOCUMENT_MATCHES: () => bilingual('the document matches its stamp', '文書はタイムスタンプと一致します'),
  DOCUMENT_CHANGED: () =>
    bilingual('the document was changed after the stamp', '文書は付与後に変更されています'),
  DOCUMENT_ALTERED: () =>
    bilingual(
      'the document is not the one that was stamped',
      '文書がタイムスタンプ付与時のものと一致しません',
    ),
  LINE_ENDS_DIFFER: ({ lineEnd }) =>
    bilingual(
      `only its line ends differ, which Git or a transfer as text may have changed; the stamped file has ${lineEnd}`,
      `異なるのは改行コードだけです。Git やテキストモードの転送で変換された可能性があります。付与時の改行コードは ${lineEnd} です`,
    ),
  DOCUMENT_SIGNATURE_WRONG: () =>
    bilingual(
      'the stamped signature does not verify for this document',
      'タイムスタンプの対象の署名が、この文書と一致しません',
    ),
  BYTE_RANGE_WRONG: () =>
    bilingual(
      'the stamped byte range does not fit the file, as after it was edited or saved anew',
      'タイムスタンプの対象範囲がファイルと一致しません。編集や上書き保存が行われた可能性があります',
    ),
  UNSTAMPED_BYTES: ({ count }) =>
    bilingual(
      `${count} ${count === 1 ? 'byte was' : 'bytes were'} added after the last stamp`,
      `最後のタイムスタンプの後に ${count} バイトが追加されています`,
    ),
  // The state machine can record these two texts, so they are sealed in ../../token/faults.ts.
  TOKEN_ALTERED: ({ text }) => text,
  NOT_A_TOKEN: ({ text }) => text,
  NO_STAMP: () =>
    bilingual(
      'no time-stamp was found in the file or beside it',
      'ファイルの中にも同じフォルダにも、タイムスタンプが見つかりません',
    ),
  NO_DOCUMENT: () =>
    bilingual(
      'no file here matches it; put its document beside it',
      '一致するファイルがありません。対象の文書を同じフォルダに置いてください',
    ),
  STAMP_NOT_COUNTED: ({ file }) =>
    bilingual(
      `it is for the same contents as ${bidiIsolate(file)}, but does not count for that file, which has other stamps`,
      `${bidiIsolate(file)} と同じ内容に対するものですが、そのファイルには別のタイムスタンプがあるため、判定には使っていません`,
    ),
  NAMED_AFTER_OTHER_FILE: ({ file }) =>
    bilingual(
      `it is named after ${bidiIsolate(file)}, which it does not match; that file may have been changed and stamped again`,
      `名前が対応する ${bidiIsolate(file)} と一致しません。そのファイルは、変更された後にタイムスタンプを付与し直された可能性があります`,
    ),
  OTHER_FILE_MATCHES: ({ file }) =>
    bilingual(`the file ${file} matches the stamp`, `${file} はタイムスタンプと一致します`),
  STAMP_OF_OTHER_FILE: ({ stampFile, file }) =>
    bilingual(
      `the token ${stampFile} is not for this file, but for ${file}`,
      `${stampFile} の対象は、このファイルではなく ${file} です`,
    ),
  NAMED_STAMP_IN_PERIOD: ({ stampFile, at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `it is listed because ${bidiIsolate(stampFile)}, of ${en}, bears its name and does not match it; the document may have been changed and stamped again`,
      `名前が対応する ${bidiIsolate(stampFile)}（${ja}）と一致しないため、この期間に表示しています。文書は、変更された後にタイムスタンプを付与し直された可能性があります`,
    );
  },
  PART_UNDER_OTHER_NAME: ({ format }) => {
    const name = format === 'pdf' ? 'PDF' : 'CAdES';
    return bilingual(
      `the stamp covers only a part of this ${name} file, and the program that its name calls for may show other bytes`,
      `タイムスタンプの対象はこの ${name} ファイルの一部だけです。拡張子に対応するプログラムは、対象外の内容を表示するおそれがあります`,
    );
  },
  RENAME_AND_LOOK: ({ ending }) =>
    bilingual(
      `give the file the extension ${ending}, look at what it shows, and check it again`,
      `拡張子を ${ending} に変更して内容を確認し、もう一度検証してください`,
    ),
  STAMP_OF_OTHER_SIGNATURE: () =>
    bilingual('the stamp is not for this signature', 'この署名に対するタイムスタンプではありません'),
  SIGNED_AS_TEXT: () =>
    bilingual(
      'it was signed as text, so LF and CR LF count as the same',
      'テキストとして署名されているため、改行コード（LF と CR LF）の違いは区別しません',
    ),
  BINARY_SIGNED_AS_TEXT: () =>
    bilingual(
      'a binary file was signed as text, which leaves some of its bytes unsigned',
      'バイナリファイルがテキストとして署名されており、署名の対象でないバイトがあります',
    ),
  SIGNER_CERTIFICATE_MISSING: () =>
    bilingual(
      "the file lacks the signer's certificate, which ties the stamp to the document",
      'タイムスタンプと文書の対応を確認するための署名者の証明書がありません',
    ),
  SIGNER_KEY_REPLACEABLE: () =>
    bilingual(
      'the signature does not cover its certificate, so the stamp could be of another document',
      '署名が証明書を保護していないため、別の文書のタイムスタンプである可能性を否定できません',
    ),
  ARCHIVE_STAMP_UNMATCHED: () =>
    bilingual(
      'the data under this archive time-stamp could not be reconstructed',
      'アーカイブタイムスタンプの対象データを再構成できません',
    ),
  ALGORITHM_NOT_JUDGED: ({ algorithm }) =>
    bilingual(
      `it rests on ${algorithm}, which is not judged`,
      `判定の対象外のアルゴリズム（${algorithm}）が使われています`,
    ),
  STAMP_OF_ZIP: () =>
    bilingual('the answer is given by the stamp of its ZIP file', 'ZIP ファイルのタイムスタンプによります'),
  ZIP_CONTENTS: ({ count }) =>
    bilingual(`it holds ${counted(count, 'file')}`, `${count} 個のファイルを含みます`),
  ZIP_PARTLY_UNPACKED: () =>
    bilingual(
      'not all could be unpacked, for example because of a password',
      'パスワードなどのため、展開していないものがあります',
    ),
  ANOTHER_STAMP: ({ at, quoted }, { quote }) => {
    const time = dateText(at);
    const { en, ja } = quote(quoted);
    return bilingual(
      `there is another stamp, of ${time.en} (${en})`,
      `${time.ja}の別のタイムスタンプがあります（${ja}）`,
    );
  },
  ANOTHER_SIGNATURE: ({ quoted }, { quote }) => {
    const { en, ja } = quote(quoted);
    return bilingual(
      `there is another stamp or signature (${en})`,
      `別のタイムスタンプまたは署名があります（${ja}）`,
    );
  },
  PRESENT_VERSION_STAMPED: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the present version was stamped on ${en}`,
      `現在の版には ${ja}のタイムスタンプがあります`,
    );
  },
} satisfies Partial<Sentences>;
