/** Why the reader gives up on a PDF, and its limits. No message repeats text from the file. */

import { bilingual, type Bilingual } from '#evidence/answer/text.js';

export class PdfError extends Error {
  readonly code: 'malformed' | 'encrypted' | 'limit' | 'ambiguous';
  readonly reason: Bilingual;

  constructor(code: PdfError['code'], en: string, ja: string) {
    super(en);
    this.code = code;
    this.reason = bilingual(en, ja);
  }
}

export const malformed = (detail: string): PdfError =>
  new PdfError('malformed', `the PDF is malformed (${detail})`, `PDF の形式が正しくありません（${detail}）`);

export const ambiguous = (detail: string): PdfError =>
  new PdfError(
    'ambiguous',
    `viewers may read the later revisions differently (${detail})`,
    `後から追加された部分の解釈が、閲覧ソフトによって異なる可能性があります（${detail}）`,
  );

export const needsPassword = (): PdfError =>
  new PdfError(
    'encrypted',
    'the parts of the PDF that must be compared are encrypted with a password',
    '比較が必要な部分が、パスワードで暗号化されています',
  );

export const notDecrypted = (): PdfError =>
  new PdfError(
    'encrypted',
    'the parts of the PDF that must be compared are encrypted in a way that is unusual or wrong',
    '比較が必要な部分の暗号化が、一般的でない方式か、正しくありません',
  );

export const sharedFontAdded = (): PdfError =>
  new PdfError(
    'ambiguous',
    'a font was added to resources that the form and the pages share, so a page may use it',
    'フォームとページが共有するリソースにフォントが追加されており、ページの表示に影響する可能性があります',
  );

export const unexplained = (offset: number): PdfError =>
  new PdfError(
    'malformed',
    `the bytes from offset ${offset} on are not part of a revision`,
    `オフセット ${offset} 以降に、PDF の版に属さないデータがあります`,
  );

/** Each holds for one file, however many stamps it has. */
export const limits = {
  'cross-reference sections': 1_000,
  'cross-reference entries': 500_000,
  'levels of nesting': 100,
  'bytes in one object': 24_000_000,
  'values in one object': 250_000,
  /** Nested objects are held together, so large ones could fill the memory within the other limits. */
  'bytes of memory for large objects': 400_000_000,
  'inflated bytes': 64_000_000,
  /** A step reads or compares one value, or 64 bytes. This bounds the time, whatever the objects share. */
  steps: 50_000_000,
} as const;

export function requireWithin(name: keyof typeof limits, count: number): void {
  if (count <= limits[name]) return;
  const limit = `${limits[name]} ${name}`;
  throw new PdfError('limit', `the PDF exceeds the limit of ${limit}`, `上限（${limit}）を超えています`);
}
