/** One passphrase, many encodings: editors, keyboards and programs differ in the bytes that they make of the same text. */

import { textOf } from '../files/named-file.js';

/** OWASP's figure for PBKDF2-HMAC-SHA-256 (2023); about 0.2 s a key. */
export const minIterations = 600_000;

/** A byte order mark of UTF-8 or UTF-16, as editors on Windows put it before a text. */
const hasMark = ([first, second, third]: Uint8Array): boolean =>
  (first === 0xff && second === 0xfe) ||
  (first === 0xfe && second === 0xff) ||
  (first === 0xef && second === 0xbb && third === 0xbf);

/** The passphrase as somebody would type it, in UTF-8: without the marks of the editor that saved it. */
export const typedPassphrase = (passphrase: Uint8Array): Uint8Array =>
  hasMark(passphrase) ? Buffer.from(textOf(passphrase).replace(/\r?\n$/, '')) : passphrase;

/**
 * What another program may have made of the same passphrase, the most likely first: macOS takes accents apart in some places, and
 * earlier versions of this program took the mark of an editor for a part of the passphrase.
 */
export function passphraseSpellings(passphrase: Uint8Array): readonly Uint8Array[] {
  const typed = typedPassphrase(passphrase);
  const text = textIn(typed);
  const normal = text === null ? [] : [text.normalize('NFC'), text.normalize('NFD')];
  const all = [typed, ...normal.map((each) => Buffer.from(each)), passphrase];
  return all.filter((each, i) => all.findIndex((other) => Buffer.compare(each, other) === 0) === i);
}

/** NIST SP 800-63B asks this length of a password that is the only factor, as it is for whoever has copied a key file. */
const MIN_CHARACTERS = 15;
const MIN_DIFFERENT = 6;

/**
 * Why a passphrase is too weak to protect a new key, or null. A test can find only what is plainly weak: passing it does not show that
 * a passphrase is hard to guess.
 */
export function weaknessOf(passphrase: Uint8Array): string | null {
  const typed = typedPassphrase(passphrase);
  const text = (textIn(typed)?.normalize('NFC') ?? Buffer.from(typed).toString('latin1')).trim();
  const characters = Array.from(text);
  if (characters.length < MIN_CHARACTERS) return `it has fewer than ${MIN_CHARACTERS} characters`;
  if (new Set(characters).size < MIN_DIFFERENT)
    return `it has fewer than ${MIN_DIFFERENT} different characters`;
  // A text occurs inside its own doubling exactly if it is a shorter text repeated.
  return (text + text).indexOf(text, 1) < text.length ? 'it repeats a shorter text' : null;
}

/** Null for bytes that are no UTF-8. */
export function textIn(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}
