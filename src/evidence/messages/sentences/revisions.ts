/** The sentences that describe how later revisions changed a PDF. No sentence repeats text from the PDF. */

import { bilingual, type Bilingual } from '../text.js';
import type { Addition } from '../../reasons/table.js';
import { dateText, type Sentences } from './sentence.js';

const additionNames: Readonly<Record<Addition, Bilingual>> = {
  stamp: bilingual('a time-stamp', 'タイムスタンプ'),
  signature: bilingual('a signature', '署名'),
  visibleSignature: bilingual('a visible signature', '可視署名'),
  visibleStamp: bilingual('a visible time-stamp', '可視タイムスタンプ'),
  visibleField: bilingual('a visible signature field', '表示のある署名欄'),
  signatureField: bilingual('a signature field', '署名欄'),
  validationData: bilingual('validation data', '検証情報'),
  metadata: bilingual('metadata', 'メタデータ'),
};

export const revisionSentences = {
  LATER_ADDITIONS: ({ additions }) => {
    const names = additions.map((one) => additionNames[one]);
    return bilingual(
      `the file has later additions: ${names.map(({ en }) => en).join(', ')}`,
      `後から${names.map(({ ja }) => ja).join('、')}が追加されています`,
    );
  },
  VISIBLE_SIGNATURE_UNSTAMPED: () =>
    bilingual(
      'a visible signature was added, which can show anything, and no stamp with a Yes covers it',
      '任意の内容を表示できる可視署名が追加されており、それを対象とする確認済みのタイムスタンプがありません',
    ),
  VISIBLE_SIGNATURE_STAMPED: () =>
    bilingual(
      'only a visible signature was added, and a later stamp covers it',
      '追加されたのは可視署名だけで、後のタイムスタンプがそれを対象としています',
    ),
  VISIBLE_SIGNATURE_ADDED: ({ after }) => {
    const stamped = after === null ? null : dateText(after);
    return bilingual(
      `a visible signature was added after ${stamped ? `the earlier stamp of ${stamped.en}` : 'an earlier signature'}`,
      `${stamped ? `${stamped.ja}のタイムスタンプ` : '先の署名'}の後に、可視署名が追加されています`,
    );
  },
  // A revision of a PDF is the beginning of its file, and is a PDF by itself.
  EARLIER_VERSION: ({ length, stampedAt }) => {
    const stamped = stampedAt === null ? null : dateText(stampedAt);
    return bilingual(
      `compare with the ${stamped ? `version of ${stamped.en}` : 'earlier version'}, which is the first ${length} bytes of the file`,
      `${stamped ? `${stamped.ja}の版` : '以前の版'}（ファイルの先頭 ${length} バイト）と見比べてください`,
    );
  },
  LATER_STAMP_DRAWS: () =>
    bilingual(
      'a later time-stamp draws on a page, so the document is unchanged only since a later stamp',
      '後のタイムスタンプがページに描画しているため、変更がないと言えるのは後のタイムスタンプ以降です',
    ),
  LATER_FIELD_DRAWS: () =>
    bilingual(
      'a later signature field can draw on a page, so the document is unchanged only since a later stamp',
      '後から追加された署名欄がページに描画できるため、変更がないと言えるのは後のタイムスタンプ以降です',
    ),
  PAGE_DIFFERS: ({ page }) => bilingual(`page ${page} differs`, `${page} ページ目が異なります`),
  PAGE_TREE_DIFFERS: () =>
    bilingual(
      'the list of pages, or what they share, differs',
      'ページの構成、またはページに共通の設定が異なります',
    ),
  FORM_DIFFERS: () => bilingual('the form differs', 'フォームが異なります'),
  ENCRYPTION_DIFFERS: () => bilingual('the encryption differs', '暗号化の設定が異なります'),
  CATALOG_DIFFERS: () =>
    bilingual(
      'attachments, layers, tags or other settings of the document differ',
      '添付ファイル、レイヤー、タグなど、文書全体の設定が異なります',
    ),
  PDF_MALFORMED: ({ detail }) =>
    bilingual(`the PDF is malformed (${detail})`, `PDF の形式が正しくありません（${detail}）`),
  PDF_STRAY_BYTES: ({ offset }) =>
    bilingual(
      `the bytes from offset ${offset} on are not part of a revision`,
      `オフセット ${offset} 以降に、PDF の版に属さないデータがあります`,
    ),
  PDF_AMBIGUOUS: ({ detail }) =>
    bilingual(
      `viewers may read the later revisions differently (${detail})`,
      `後から追加された部分の解釈が、閲覧ソフトによって異なる可能性があります（${detail}）`,
    ),
  PDF_SHARED_FONT_ADDED: () =>
    bilingual(
      'a font was added to resources that the form and the pages share, so a page may use it',
      'フォームとページが共有するリソースにフォントが追加されており、ページの表示に影響する可能性があります',
    ),
  PDF_NEEDS_PASSWORD: () =>
    bilingual(
      'the parts of the PDF that must be compared are encrypted with a password',
      '比較が必要な部分が、パスワードで暗号化されています',
    ),
  PDF_NOT_DECRYPTED: () =>
    bilingual(
      'the parts of the PDF that must be compared are encrypted in a way that is unusual or wrong',
      '比較が必要な部分の暗号化が、一般的でない方式か、正しくありません',
    ),
  PDF_EXCEEDS_LIMIT: ({ limit }) =>
    bilingual(`the PDF exceeds the limit of ${limit}`, `上限（${limit}）を超えています`),
} satisfies Partial<Sentences>;
