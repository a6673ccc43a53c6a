import test from 'ava';
import { encode, oid, sequence, setOf, Tag } from '#base/der.js';
import { readName } from '#evidence/validity/names.js';

const keyOf = (organisation: string): string =>
  readName(sequence(setOf(sequence(oid('2.5.4.10'), encode(Tag.utf8String, Buffer.from(organisation)))))).key;

test('case, width, spaces and invisible characters make no other name', (t) => {
  for (const spelling of ['BAD  CO', 'Ｂａｄ Co', 'Bad\tCo', 'Ba\u00add Co', 'B\u200bad Co', 'Bad\x01 Co'])
    t.is(keyOf(spelling), keyOf('Bad Co'), JSON.stringify(spelling));
  t.not(keyOf('BadCo'), keyOf('Bad Co'));
});
