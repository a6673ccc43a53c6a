/**
 * Says which bytes of a document a stamp has hashed, and under which names such a stamp dates the document.
 *
 * Anybody can change the bytes that no stamp has hashed. The checks of PDFs and of CAdES show that such bytes
 * are harmless to a PDF viewer, or to a program for CAdES. Another program may show nothing but those bytes,
 * and the name of the file decides which program opens it.
 */

import { endingOf } from './names.js';

/** The place of a `/Contents` string in a PDF. */
export interface Gap {
  readonly start: number;
  readonly end: number;
}

/** A stamp may have hashed these bytes through another hash, or through a signature that was verified. */
export type Hashed =
  | { readonly kind: 'whole' }
  /** A PDF up to `end`, except for the `gap` of a byte range. */
  | {
      readonly kind: 'pdf';
      readonly end: number;
      readonly gap?: Gap;
      /** The range ends with the file, and its gap holds nothing but the stamp and zeros. */
      readonly leavesOutOnlyItself?: boolean;
    }
  /** The document within a CAdES file, but not the certificates and unsigned attributes around it. */
  | { readonly kind: 'cades' };

export const WHOLE_FILE: Hashed = { kind: 'whole' };
export const SIGNED_CONTENT: Hashed = { kind: 'cades' };

const CADES_ENDINGS = ['p7m', 'p7s', 'pkcs7', 'csig', 'sig', 'p7', 'pk7', 'cms', 'cades'];

/** The format that people expect of a file with this name. */
export function formatByName(name: string): 'pdf' | 'cades' | 'any' | 'other' {
  const ending = endingOf(name);
  if (ending === null) return 'any';
  if (ending === 'pdf') return 'pdf';
  return CADES_ENDINGS.includes(ending) ? 'cades' : 'other';
}

/** For example, a stamp on the first revision of a PDF dates `a.pdf`, but not the same bytes as `a.html`. */
export function datesFile(hashed: Hashed, name: string): boolean {
  if (hashed.kind === 'whole') return true;
  if (hashed.kind === 'pdf' && hashed.leavesOutOnlyItself === true) return true;
  const format = formatByName(name);
  return format === 'any' || format === hashed.kind;
}

/** Whether the hashed bytes include this `/Contents` string of the same file. */
export function includesGap(hashed: Hashed, { start, end }: Gap): boolean {
  if (hashed.kind !== 'pdf') return hashed.kind === 'whole';
  const { gap } = hashed;
  const isLeftOut = gap !== undefined && gap.start < end && start < gap.end;
  return end <= hashed.end && !isLeftOut;
}
