/** Messages that explain to a lay reader why the page cannot answer yet. */

import { said, type Said } from '../verify/answer/text.js';
import type { FileKind, Lack } from './examination.js';

export const kindWords: Readonly<Record<FileKind, Said>> = {
  genesis: said('Genesis', 'ジェネシス'),
  receipt: said('Receipt', '受領証'),
  bracket: said('Bracket', 'ブラケット'),
  doubts: said('Doubts file', '疑義ファイル'),
  certificate: said('Certificate', '時刻差証明書'),
  token: said('Time-stamp token', 'タイムスタンプトークン'),
  status: said('Status of a TAA', 'TAA の稼働状況'),
  unknown: said('Not recognised', '種類を判別できません'),
  tooLarge: said('Larger than 10 MB', '10 MB を超えています'),
  unreadable: said('Cannot be read', '読み込めません'),
};

export const lackWords: Readonly<Record<Lack, readonly [title: Said, remedy: Said]>> = {
  knownFiles: [
    said('A file is not understood', '扱えないファイルがあります'),
    said(
      'The marked file is damaged, of a newer version, or no evidence of a TAA. Remove it to verify the others.',
      '印の付いたファイルは、破損しているか、新しい版の形式であるか、TAA の証拠ではありません。一覧から外すと、残りを検証します。',
    ),
  ],
  evidence: [
    said('Nothing to verify yet', '検証するものがまだありません'),
    said(
      'Give a receipt or a bracket, and the genesis of the TAA that issued it.',
      '受領証またはブラケットと、それを発行した TAA のジェネシスを指定してください。',
    ),
  ],
  genesis: [
    said('The genesis is missing', 'ジェネシスがありません'),
    said(
      'Add the genesis of the TAA. It names the keys, and all trust starts from it.',
      'TAA のジェネシスを追加してください。鍵が記載された、信頼の起点となるファイルです。',
    ),
  ],
  moment: [
    said('Which moment?', '時点を指定してください'),
    said(
      'A bracket, or several receipts, answer for a moment. Add the time-stamp token, or type the moment.',
      'ブラケットや複数の受領証は、ある時点について回答します。タイムスタンプトークンを追加するか、時点を入力してください。',
    ),
  ],
  oneQuestion: [
    said('A token or a moment, not both', 'トークンと時点は、どちらか一方です'),
    said(
      'A token says itself when it was made. Remove it, or clear the moment.',
      'トークンには作成時刻が含まれています。トークンを外すか、時点の入力を消してください。',
    ),
  ],
  oneOfEach: [
    said('Too many files', 'ファイルが多すぎます'),
    said(
      'Give one genesis, at most one certificate and one token; and a status with the genesis alone.',
      'ジェネシス、時刻差証明書、トークンは、それぞれ 1 つまでです。稼働状況は、ジェネシスとだけ組み合わせてください。',
    ),
  ],
  readableMoment: [
    said('The moment is not understood', '時点を解釈できません'),
    said(
      'Write a date that exists, the year first: 2026-11-24 21:00:00 JST. Without a zone it is UTC.',
      '実在する日時を、2026-11-24 21:00:00 JST のように年から書いてください。タイムゾーンを省くと UTC とみなします。',
    ),
  ],
  readableHash: [
    said('The hash is not understood', 'ハッシュを解釈できません'),
    said(
      'It has 64 characters: digits, and letters from a to f.',
      'ハッシュは、数字と a〜f からなる 64 文字です。',
    ),
  ],
};
