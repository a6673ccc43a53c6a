/** The errors and the limits of the PDF parser. No error message repeats text from the file. */

import type { Reason } from '#evidence/reasons/reason.js';

export class PdfError extends Error {
  readonly code: 'malformed' | 'encrypted' | 'limit' | 'ambiguous';
  readonly reason: Reason;

  constructor(code: PdfError['code'], reason: Reason) {
    super(JSON.stringify(reason));
    this.code = code;
    this.reason = reason;
  }
}

export const malformed = (detail: string): PdfError =>
  new PdfError('malformed', { code: 'PDF_MALFORMED', detail });

export const ambiguous = (detail: string): PdfError =>
  new PdfError('ambiguous', { code: 'PDF_AMBIGUOUS', detail });

export const needsPassword = (): PdfError => new PdfError('encrypted', { code: 'PDF_NEEDS_PASSWORD' });

export const notDecrypted = (): PdfError => new PdfError('encrypted', { code: 'PDF_NOT_DECRYPTED' });

export const sharedFontAdded = (): PdfError => new PdfError('ambiguous', { code: 'PDF_SHARED_FONT_ADDED' });

export const unexplained = (offset: number): PdfError =>
  new PdfError('malformed', { code: 'PDF_STRAY_BYTES', offset });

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
  throw new PdfError('limit', { code: 'PDF_EXCEEDS_LIMIT', limit });
}
