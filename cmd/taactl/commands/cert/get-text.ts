/** The English and Japanese messages of `taactl cert get` about the files that it writes or cannot write. Scripts read the English field names. */

import { bilingual, type Line } from '#evidence/messages/text.js';
import { detail } from './moment-text.js';

const labels = {
  receipt: bilingual('receipt', '受領証'),
  certificate: bilingual('certificate', '時刻差証明書'),
  bracket: bilingual('bracket', 'ブラケット'),
  supplement: bilingual('supplement', '補足ファイル'),
  tokens: bilingual('tokens', '一覧ファイル'),
  anchors: bilingual('anchors file', 'アンカーファイル'),
  doubts: bilingual('doubts file', '疑義ファイル'),
} as const;

export const fileLine = (kind: keyof typeof labels, file: string): Line => detail(labels[kind], file);

export const noDeviceFound = bilingual(
  'no device was found whose time-stamping unit signed this token, so there is no evidence to write',
  'このトークンに署名したタイムスタンプユニットを持つ機器が見つからないため、保存できる証拠はありません',
);

export const nameTheDevice = bilingual(
  'if you know the device, name it: taactl cert get DEVICE --token FILE',
  '機器が分かる場合は、taactl cert get DEVICE --token FILE で指定してください',
);

export const bracketNotWritten = detail(labels.bracket, bilingual('not written', '保存していません'));

/** @param message in English, because it may come from a node */
export const doubtsNotWritten = (message: string): Line =>
  detail(labels.doubts, bilingual(`not written. ${message}`, `保存していません。詳細（英語）：${message}`));

export const doubtsBesideKept = (file: string, kept: string): Line =>
  detail(
    labels.doubts,
    bilingual(
      `${file}; ${kept} is kept, because it is newer or has a doubt that this one lacks. Pass on both`,
      `${file}（既存の ${kept} は、より新しいか、このファイルにない疑義を含むため、残してあります。相手には両方を渡してください）`,
    ),
  );

interface FreeTextInFile {
  readonly file: string;
  /** Null for an order about the cluster. */
  readonly leaf: number | null;
  readonly text: string;
}

export function freeTextLine({ file, leaf, text }: FreeTextInFile): Line {
  const record =
    leaf === null
      ? bilingual('an order about the cluster', 'クラスタに関する指示')
      : bilingual(`record ${leaf}`, `記録 ${leaf} `);
  return detail(
    bilingual('free text', '自由記述'),
    bilingual(
      `Whoever gets ${file} can read the reason of ${record.en}: "${text}"`,
      `${file} を受け取った人は、${record.ja}の理由を読めます：「${text}」`,
    ),
  );
}
