/** Reads PEM (RFC 7468) and bare Base64, the text forms of keys, certificates and evidence. */

import { fromBase64 } from './base64.js';
import { textOf } from './unicode.js';

export interface PemBlock {
  readonly label: string;
  /** Empty if the block is damaged, so that the parser of the contents refuses it. */
  readonly der: Uint8Array;
}

const LABEL = '[A-Z0-9 #]{1,40}';
const SPACES = String.raw`[^\S\r\n\u2028\u2029]*`;
const BLOCK = new RegExp(`-----BEGIN (${LABEL})-----([^-]+)-----END`, 'g');

/** The rest of an END line, and a block that begins on that line. Its BEGIN has no line to take a `#`, so a `#` on its other lines counts. */
const JOINED_BLOCK = ` ${LABEL}-----${SPACES}-----BEGIN ${LABEL}-----[^-#]+-----END`;
const ACTIVE_BLOCKS = new RegExp(`^${SPACES}(?:${BLOCK.source}|-----END)(?:${JOINED_BLOCK})*`, 'gm');

/**
 * The blocks of a file of keys or certificates, in order. A block counts only if nothing but white space precedes its BEGIN on that line,
 * because people switch a root off by writing `#` there, and OpenSSL honours that. An END that is not commented out may precede it too,
 * because `cat` puts it there when a file lacks its last line break.
 */
export const decodePem = (text: string): readonly PemBlock[] =>
  (text.match(ACTIVE_BLOCKS) ?? []).flatMap(decodePastedPem);

/**
 * Also finds the blocks that a mail has quoted. Use this only for contents that are verified afterwards, never for what is trusted.
 * Text between the blocks is ignored, and so is what is not Base64 within a block (RFC 7468 §2).
 */
export function decodePastedPem(text: string): readonly PemBlock[] {
  return Array.from(text.matchAll(BLOCK), ([, label = '', body = '']) => ({
    label,
    der: decodeCopiedBase64(body.replace(/[^A-Za-z0-9+/=]/g, '')) ?? new Uint8Array(0),
  }));
}

/** The DER of each block of one label, e.g. all certificates of a bundle. */
export const pemContents = (text: string, label: string): readonly Uint8Array[] =>
  decodePem(text)
    .filter((block) => block.label === label)
    .map((block) => block.der);

/** Base64 as people copy it: in lines, without its padding, or in the alphabet of URLs. Null for any other text. */
export function decodeCopiedBase64(text: string): Uint8Array | null {
  const digits = text.replace(/\s+/g, '').replaceAll('-', '+').replaceAll('_', '/');
  return fromBase64(digits.padEnd(Math.ceil(digits.length / 4) * 4, '='));
}

/** Extracts the bytes of evidence from PEM or Base64, in UTF-8 or UTF-16. Any other file is returned as it is. */
export function withoutArmour(bytes: Uint8Array): Uint8Array {
  const text = textOf(bytes);
  return decodePastedPem(text)[0]?.der ?? fromBase64(text.replace(/\s+/g, '')) ?? bytes;
}
