/** The sentences about files that cannot be checked. */

import { bilingual, type Bilingual } from '../text.js';
import type { UnsearchedPart } from '../../reasons/table.js';
import type { Sentences } from './sentence.js';

export const partNames: Readonly<Record<UnsearchedPart, Bilingual>> = {
  email: bilingual('this e-mail', 'この電子メール'),
  innerZip: bilingual('this ZIP file within another', 'ZIP ファイルの中の ZIP ファイル'),
  archive: bilingual('this archive', 'この圧縮ファイル'),
  envelope: bilingual('this envelope of a document and its token', '文書とトークンをまとめたこのファイル'),
  signedFile: bilingual('the file within this signature', 'この署名の中のファイル'),
  attachment: bilingual('an attachment of the PDF', 'PDF の添付ファイル'),
  closedPdfPart: bilingual(
    'a part of the PDF that has a password or is malformed',
    'パスワードや形式の誤りのために開けない部分',
  ),
  officeSignature: bilingual('the signature of this office document', 'このオフィス文書の署名'),
  packedFile: bilingual('a file that could not be unpacked', '展開できないファイル'),
};

const onlyAttachment = bilingual(
  'the PDF has no stamp, and its attachment',
  'この PDF 自体にタイムスタンプはなく、添付ファイル',
);

export const fileSentences = {
  FILE_NOT_FOUND: () =>
    bilingual(
      'the file does not exist; check its name and folder',
      'ファイルが見つかりません。ファイル名とフォルダを確認してください',
    ),
  FILE_MOVED: () =>
    bilingual(
      'the file was changed or moved after it was added; add it again',
      '追加した後に、ファイルが変更または移動されました。もう一度追加してください',
    ),
  FILE_UNREADABLE: ({ detail }) =>
    bilingual(`the file cannot be read (${detail})`, `ファイルを読み取れません（${detail}）`),
  FILE_EXCEEDS_LIMIT: ({ limit }) =>
    bilingual(`the file exceeds the limit of ${limit}`, `上限（${limit}）を超えています`),
  FORMAT_NOT_SUPPORTED: ({ format }) =>
    bilingual(`${format} is not supported`, `${format} には対応していません`),
  CONTAINER_NOT_OPENED: ({ container }) => {
    const { en, ja } = container === 'attachment' ? onlyAttachment : partNames[container];
    return bilingual(
      `${en} was not opened; save the documents in it as files, and check those`,
      `${ja}は開いていません。中の文書をファイルとして保存してから検証してください`,
    );
  },
  PRINTED_CERTIFICATE: () =>
    bilingual(
      'the attachments are named like those of a printed audit certificate, which taactl cert verify checks; the verification page takes such a PDF only by itself',
      '添付ファイルの名前から、印刷用の時刻差証明書と思われます。taactl cert verify で検証するか、検証ページにこの PDF を単独で指定してください',
    ),
  PDF_NOT_OPENED: () =>
    bilingual(
      'no time-stamp was found, but parts of the PDF could not be opened',
      'タイムスタンプは見つかりませんが、PDF に開けない部分があります',
    ),
  OFFICE_SIGNATURE_NOT_OPENED: () =>
    bilingual(
      'the signature of this office document was not opened; check it in the office program',
      'このオフィス文書の署名は開いていません。作成したアプリケーションで確認してください',
    ),
  NOT_A_PDF: () =>
    bilingual('the file is named like a PDF, but is none', '拡張子は PDF ですが、PDF ファイルではありません'),
  PDF_CUT_OFF: () =>
    bilingual(
      'the PDF is cut off before its end, as after an interrupted download; get the whole file again',
      'PDF が途中で切れています。ダウンロードの中断などが考えられるため、完全なファイルを入手し直してください',
    ),
  CADES_NAMED_PDF: () =>
    bilingual(
      'the file is named like a PDF, but is a CAdES signature, and a viewer may show what was not signed',
      '拡張子は PDF ですが、CAdES 署名のファイルです。ビューアーが署名されていない内容を表示するおそれがあります',
    ),
  NOT_CADES: () =>
    bilingual(
      'the file is not a CAdES signature in DER, BER, PEM or Base64',
      'CAdES 署名（DER、BER、PEM、Base64）ではありません',
    ),
  SIGNATURE_MALFORMED: ({ detail }) =>
    bilingual(`a signature is malformed (${detail})`, `署名の形式が正しくありません（${detail}）`),
  SIGNATURE_NOT_HEX: () =>
    bilingual(
      'the /Contents of a signature is not a hexadecimal string',
      '署名の /Contents が 16 進文字列ではありません',
    ),
  SIGNATURE_EMPTY: () =>
    bilingual('the space for a signature or a time-stamp is empty', '署名またはタイムスタンプの領域が空です'),
} satisfies Partial<Sentences>;
