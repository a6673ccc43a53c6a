/** Tests that the manifest of a compliance export locates a single changed byte. */

import test from 'ava';
import { changeIn, encodeManifest, readManifest, summaryOf } from '#reporting/compliance/core/manifest.js';
import { Random, text } from '../../../../support/evidence/random.js';

test('one changed byte is found, wherever it is in a file whose sums overflow', (t) => {
  const bytes = new Random(3).bytes(200_000);
  const summary = summaryOf(bytes);
  t.is(changeIn(bytes, summary), null);
  for (const at of [0, 1, 77_777, 199_999])
    for (const mask of [1, 0x80, 0xff]) {
      const was = bytes[at] ?? 0;
      t.like(changeIn(bytes.with(at, was ^ mask), summary), { kind: 'byte', at, was, is: was ^ mask });
    }
});

test('two changes whose sums look like one are not taken for one', (t) => {
  const summary = summaryOf(text('bbb'));
  t.deepEqual(
    ['cbc', 'cba', 'bb'].map((changed) => changeIn(text(changed), summary)?.kind),
    ['more', 'more', 'length'],
  );
});

test('a changed byte of the manifest itself is found, too', (t) => {
  const files = new Map([
    ['documents/1/1-検査 済証.pdf', summaryOf(text('a'))],
    ['index.html', summaryOf(text('b'))],
  ]);
  const manifest = encodeManifest(files);
  t.deepEqual(readManifest(manifest), files);
  for (const [at, was] of manifest.entries())
    t.like(readManifest(manifest.with(at, was ^ 1)), { kind: 'byte', at, was });
  t.like(readManifest(new Uint8Array(0)), { kind: 'more' });
});
