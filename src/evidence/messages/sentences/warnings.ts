/** The sentences that have no reason code: the warnings about a document. */

import { bidiIsolate, bilingual, counted } from '../text.js';
import { partNames } from './files.js';
import { dateText, type Sentences } from './sentence.js';

const unseen = bilingual('so earlier changes would not be seen', '以前に変更されていても検出できません');

export const warningSentences = {
  SIGNATURE_MISMATCH: () =>
    bilingual(
      'a signature no longer matches, so the document was changed or saved anew after it was signed',
      '文書と一致しない署名があります。署名の後に、文書が変更されたか、保存し直されています',
    ),
  CHANGED_AFTER_SIGNATURE: ({ quoted }, { quote }) => {
    const { en, ja } = quote(quoted);
    return bilingual(
      `the document was changed after it was signed (${en})`,
      `署名の後に文書が変更されています（${ja}）`,
    );
  },
  STAMP_MISMATCH: ({ file }) =>
    bilingual(
      `${bidiIsolate(file)} bears the name of this document, but is damaged or for other contents, so the document may have been changed and stamped again`,
      `この文書の名前が付いた ${bidiIsolate(file)} は、破損しているか、別の内容に対するものです。文書が変更された後に、タイムスタンプが付与し直された可能性があります`,
    ),
  NOT_COMPARED: () =>
    bilingual(
      `another stamp or signature cannot be compared with the document, ${unseen.en}`,
      `別のタイムスタンプまたは署名を文書と照合できないため、${unseen.ja}`,
    ),
  NOT_SEARCHED: ({ part }) =>
    bilingual(
      `${partNames[part].en} was not searched for stamps, ${unseen.en}`,
      `${partNames[part].ja}にあるタイムスタンプは調べていないため、${unseen.ja}`,
    ),
  STAMP_MAY_COVER_TEXT: () =>
    bilingual(
      'a later time-stamp draws on a page, and may cover text',
      '後のタイムスタンプがページに描画しており、本文を覆い隠している可能性があります',
    ),
  FIELD_MAY_COVER_TEXT: () =>
    bilingual(
      'a later signature field holds no signature that could be checked, but can draw on a page and cover text',
      '後から追加された署名欄に、照合できる署名がありません。この署名欄の表示が本文を覆い隠している可能性があります',
    ),
  STOLEN_KEY_MAY_BE_REFUSED: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the TSA's key was reported stolen on ${en}, so other programs may already refuse this stamp`,
      `TSA の鍵の盗難が ${ja}に報告されており、ほかのツールでは、証明書の期限前でも無効とされることがあります`,
    );
  },
  KEEP_PROOF_FILE: () =>
    bilingual(
      'its record still proves the date, so keep a proof file with the document',
      '日付は記録により証明できるため、証明ファイルを文書と一緒に保管してください',
    ),
  IN_PACKED_FILES: ({ file, others, quoted }, { quote }) => {
    const { en, ja } = quote(quoted);
    return bilingual(
      `${bidiIsolate(file)}${others === 0 ? '' : ` and ${counted(others, 'other file')}`}: ${en}`,
      `${bidiIsolate(file)}${others === 0 ? '' : ` ほか ${others} 個`}：${ja}`,
    );
  },
} satisfies Partial<Sentences>;
