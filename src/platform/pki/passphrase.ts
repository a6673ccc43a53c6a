/** Normalises passphrases and checks their strength. Editors, keyboards and programs encode the same text as different bytes. */

import { hasByteOrderMark, textOf } from '#base/unicode.js';
import { faultOfNewPassphrase, weaknessOfText } from '../files/encrypted-key.js';

export { minIterations } from '../files/encrypted-key.js';

/** Drops the one line end that an editor or a terminal adds to a passphrase or PIN. */
export function withoutLineEnd(line: Uint8Array): Uint8Array {
  if (line.at(-1) !== 0x0a) return line;
  return line.subarray(0, line.at(-2) === 0x0d ? -2 : -1);
}

/** The text of a passphrase in UTF-8 or UTF-16, without its line end. */
export const decodePassphrase = (bytes: Uint8Array): string =>
  Buffer.from(withoutLineEnd(Buffer.from(textOf(bytes)))).toString();

/** The passphrase as somebody would type it, in UTF-8, without the byte order mark and line end that an editor added. */
export const typedPassphrase = (passphrase: Uint8Array): Uint8Array =>
  hasByteOrderMark(passphrase) ? Buffer.from(decodePassphrase(passphrase)) : passphrase;

/** Without the spaces and empty lines at its ends, which nobody sees in a file or on paper. */
export function trimmedPassphrase(passphrase: Uint8Array): Uint8Array {
  const typed = typedPassphrase(passphrase);
  const text = decodeUtf8OrNull(typed)?.trim() ?? '';
  return text === '' ? typed : Buffer.from(text);
}

/**
 * The spellings that may have been meant by this passphrase, the most likely first. macOS sometimes decomposes accents, and earlier
 * versions of this program kept the byte order mark. Whoever retypes a passphrase may add spaces and empty lines at its ends, or with a
 * Japanese keyboard type full-width letters.
 */
export function passphraseSpellings(passphrase: Uint8Array): readonly Uint8Array[] {
  const typed = typedPassphrase(passphrase);
  const normal = [typed, trimmedPassphrase(typed)].flatMap((bytes) => {
    const text = decodeUtf8OrNull(bytes);
    return text === null ? [] : [text, ...['NFC', 'NFD', 'NFKC'].map((form) => text.normalize(form))];
  });
  const all = [typed, ...normal.map((each) => Buffer.from(each)), passphrase];
  return all.filter((each, i) => all.findIndex((other) => Buffer.compare(each, other) === 0) === i);
}

/** Why a passphrase is plainly weak, or null. */
export function passphraseWeakness(passphrase: Uint8Array): string | null {
  const typed = typedPassphrase(passphrase);
  return weaknessOfText(decodeUtf8OrNull(typed) ?? Buffer.from(typed).toString('latin1'));
}

/** Why a passphrase must not protect its first key, as a phrase that follows "the passphrase"; null if it may. */
export const newPassphraseFault = (passphrase: Uint8Array): string | null =>
  faultOfNewPassphrase(Buffer.from(typedPassphrase(passphrase)).toString());

/** Null if the bytes are not valid UTF-8. */
export function decodeUtf8OrNull(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}
