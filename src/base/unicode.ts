/** Decodes UTF-8 and UTF-16 text without guessing at legacy encodings, for files such as keys, passwords, configurations and evidence in PEM. */

/** A byte order mark of UTF-8 or UTF-16, as editors on Windows put it before a text. */
export const hasByteOrderMark = ([first, second, third]: Uint8Array): boolean =>
  (first === 0xff && second === 0xfe) ||
  (first === 0xfe && second === 0xff) ||
  (first === 0xef && second === 0xbb && third === 0xbf);

/**
 * Decodes UTF-8 or UTF-16, with or without a byte order mark (Windows PowerShell redirects output as UTF-16). Text has no NUL characters,
 * so a zero in the first two bytes identifies UTF-16 without a mark. Damaged bytes become U+FFFD.
 */
export function textOf(bytes: Uint8Array): string {
  const [first = 1, second = 1] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  return new TextDecoder(isLittle ? 'utf-16le' : isBig ? 'utf-16be' : 'utf-8').decode(bytes);
}

/** Shows in decoded text that its bytes were not Unicode. ISO-2022-JP is valid UTF-8 byte for byte, and only its escape characters tell it apart. */
// oxlint-disable-next-line no-control-regex -- the escape character is what it looks for
export const NOT_UNICODE = /[\ufffd\0\x1b]/;
