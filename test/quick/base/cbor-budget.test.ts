import test from 'ava';
import { encode } from '#base/cbor.js';
import { decodedSize, decodeFile, exceedsBudget } from '#base/cbor/budget.js';

const LIMITS = { maxBytes: 1 << 26, maxDepth: 6 };
const hashes = (count: number) => Array.from({ length: count }, () => new Uint8Array(32));
const proven = (leafBytes: number, path: number) => ({
  leaf: new Uint8Array(leafBytes),
  index: 1e9,
  path: hashes(path),
});

test('a file of a megabyte of empty maps is refused before it is decoded', (t) => {
  const file = encode({ items: Array.from({ length: 1 << 20 }, () => ({})) });
  t.throws(() => decodeFile(file, 'file', () => t.fail(), LIMITS), { code: 'tooLarge' });
});

test('the largest genuine files stay within the budget', (t) => {
  const day = encode({ record: proven(200, 34), statement: proven(1_000, 12) });
  const list = encode(proven(8_500, 34));
  t.false(exceedsBudget(...Array.from({ length: 30 * 366 }, () => day)));
  t.false(exceedsBudget(...Array.from({ length: (1 << 26) / list.length }, () => list)));
});

test('parts that are held together share one budget', (t) => {
  const part = encode(Array.from({ length: 300_000 }, () => ({})));
  t.false(exceedsBudget(part));
  t.true(exceedsBudget(part, part));
});

test('the contents of a byte string are not taken for items, and a false length weighs nothing', (t) => {
  t.is(decodedSize(encode(new Uint8Array(100_000).fill(0xa0))), decodedSize(encode(new Uint8Array(1))));
  t.is(decodedSize(Uint8Array.of(0x7a, 0xff, 0xff, 0xff, 0xff)), 0);
});
