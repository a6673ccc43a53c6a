/**
 * Makes text that users wrote (names, reasons, titles) safe to show in a terminal, a spreadsheet, an e-mail or a page. It is applied
 * on output only: what is signed, recorded or hashed keeps the text as it was given. This file imports nothing, because the console
 * also serves it to the browser.
 */

/**
 * Embeddings, overrides and isolates (Unicode UAX #9) reorder the text that follows them. The marks U+200E, U+200F and U+061C
 * stay: they act like a letter of their direction, and Arabic and Hebrew names need them.
 */
const REORDERING = /[\u202a-\u202e\u2066-\u2069]/g;
const LINE_BREAK = /\r\n|[\n\v\f\r\u0085\u2028\u2029]/g;
const CONTROL = /[^\P{Cc}\t]|[\ufffe\uffff]|\p{Surrogate}/gu;

/**
 * The text as one line that reads in the order in which it is stored. Line breaks and tabs become spaces, controls of direction are
 * dropped, and other control characters become U+FFFD.
 */
export const safeText = (text: string): string => safeLines(text).replace(/[\t\n]/g, ' ');

/** Like {@link safeText}, for text that may have several lines: tabs stay, and every kind of line break becomes a line feed. */
export function safeLines(text: string): string {
  if (/^[\n -~]*$/.test(text)) return text;
  return text
    .replace(REORDERING, '')
    .split(LINE_BREAK)
    .map((line) => line.replace(CONTROL, '\ufffd'))
    .join('\n');
}

/** Characters that JSON and YAML may leave unescaped in a string, although a terminal would interpret them. */
const UNSAFE_IN_JSON = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g;

export const needsEscape = (text: string): boolean => text.search(UNSAFE_IN_JSON) !== -1;

/** Escapes these characters, because machine-readable output must be lossless. They must occur only inside double-quoted strings. */
export const safeJson = (json: string): string =>
  json.replace(UNSAFE_IN_JSON, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

const escapes: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Also replaces control characters, and removes the bidirectional overrides that could reorder a name. */
export const escapeHtml = (text: string): string =>
  text
    .replace(/[\u202a-\u202e]/g, '')
    .replace(/[^\P{Cc}\t\n]|[\ufffe\uffff]|\p{Surrogate}/gu, '\ufffd')
    .replace(/[&<>"']/g, (char) => escapes[char] ?? char);

/** Quotes text as one word of a POSIX shell, unless it needs no quotes. zsh would expand a word that begins with `=`. */
export const shellQuote = (text: string): string =>
  /^(?!=)[\p{L}\p{N}_./@%+,:=-]+$/u.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
