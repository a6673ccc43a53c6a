/** Tests the limit on the evidence in one ZIP file. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { ZipBudget } from '#verifier/examination/zip-budget.js';

const padded = (number: number, megabytes: number): Uint8Array =>
  encode({ v: 1, type: 'coverage', number, padding: new Uint8Array(megabytes << 20) });

test('padding counts against the budget, although it is one item', (t) => {
  const budget = new ZipBudget();
  t.deepEqual(
    [1, 2, 3].map((number) => budget.admit(padded(number, 40))),
    [true, true, false],
  );
});

test('one file within its own limits fits', (t) => {
  const items = Array.from({ length: 400_000 }, () => ({}));
  t.true(new ZipBudget().admit(encode({ v: 1, type: 'coverage', items, padding: new Uint8Array(30 << 20) })));
});
