/** Tests which passphrases are too weak for a new key, and which variant spellings of a passphrase open an existing key. */

import test from 'ava';
import { passphraseSpellings, passphraseWeakness, trimmedPassphrase } from '#platform/pki/passphrase.js';

const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
/** Bytes that are not UTF-8, as a random generator writes them. */
const binary = (length: number): Buffer => Buffer.from(Array.from({ length }, (_, i) => 0x80 + i));

test('a passphrase is weak if what a person sees of it is short, monotonous or repeated', (t) => {
  const short = 'it has fewer than 15 characters';
  const rows: readonly (readonly [what: string, passphrase: Uint8Array, weakness: string | null])[] = [
    ['15 characters', utf8('abcdefghijklmno'), null],
    ['14 characters', utf8('abcdefghijklmn'), short],
    ['spaces at the ends', utf8(' abcdefghijklmn '), short],
    ['14 characters in UTF-16', utf16('abcdefghijklmn\r\n'), short],
    ['a decomposed accent', utf8('abcdefghijklmé'.normalize('NFD')), short],
    ['a character outside the basic plane', utf8('abcdefghijklm𠮷'), short],
    ['15 binary bytes', binary(15), null],
    ['14 binary bytes', binary(14), short],
    ['6 different characters', utf8('aaaaaaaaaabcdef'), null],
    ['5 different characters', utf8('aaaaaaaaaaabcde'), 'it has fewer than 6 different characters'],
    ['a word twice', utf8('passwordpassword'), 'it repeats a shorter text'],
  ];
  for (const [what, passphrase, weakness] of rows) t.is(passphraseWeakness(passphrase), weakness, what);
});

test('the spellings of a passphrase include the one that has encrypted the key', (t) => {
  const rows: readonly (readonly [what: string, given: Uint8Array, original: Uint8Array])[] = [
    ['decomposed accents', utf8('café１'.normalize('NFD')), utf8('café１')],
    ['composed accents', utf8('café'), utf8('café'.normalize('NFD'))],
    ['full-width letters', utf8('ｈｏｒｓｅ１'), utf8('horse1')],
    ['spaces and empty lines', utf8(' horse \n\n'), utf8('horse')],
    ['spaces that belong to it', utf8(' café '.normalize('NFD')), utf8(' café ')],
    ['UTF-16, big-endian', utf16('horse\r\n').swap16(), utf8('horse')],
    ['a byte order mark that an earlier version kept', utf8('\ufeffhorse'), utf8('\ufeffhorse')],
  ];
  for (const [what, given, original] of rows)
    t.true(
      passphraseSpellings(given).some((spelling) => Buffer.compare(spelling, original) === 0),
      what,
    );
});

// Each further spelling costs a whole key derivation.
test('a passphrase is tried as it was typed first, and in no spelling twice', (t) => {
  t.deepEqual(passphraseSpellings(utf8('horse')), [utf8('horse')]);
  t.deepEqual(passphraseSpellings(utf8('horse ')), [utf8('horse '), utf8('horse')]);
  t.deepEqual(passphraseSpellings(utf16('horse\r\n'))[0], utf8('horse'));
  t.deepEqual(passphraseSpellings(binary(20)), [binary(20)]);
});

test('trimming never empties a passphrase, and changes no binary one', (t) => {
  t.deepEqual(trimmedPassphrase(utf16(' correct horse \r\n\r\n')), utf8('correct horse'));
  const kept = [
    utf8('   '),
    Buffer.concat([binary(20), utf8(' ')]),
    // Each of these has only a part of a byte order mark.
    ...['ff41', '41fe', 'fe41', '41ff', 'efbb41', 'ef41bf', '41bbbf'].map((start) =>
      Buffer.concat([Buffer.from(start, 'hex'), binary(20)]),
    ),
  ];
  for (const passphrase of kept) t.deepEqual(trimmedPassphrase(passphrase), passphrase);
});
