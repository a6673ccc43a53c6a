import { deflateRawSync } from 'node:zlib';
import test from 'ava';
import { inflate } from '#base/inflate.js';
import { Random } from '../../support/clock/random.js';

test('inflate undoes zlib at each level, up to exactly its limit', (t) => {
  const random = new Random(1);
  for (const level of [0, 1, 9])
    for (const size of [1, 16_379, 400_000]) {
      const data = Buffer.from(random.bytes(size).map((byte, i) => (i & 0x2_0000 ? byte & 3 : byte)));
      const deflated = deflateRawSync(data, { level });
      t.true(data.equals(inflate(deflated, size) as Uint8Array));
      t.is(inflate(deflated, size - 1), 'tooLarge');
      t.is(inflate(deflated.subarray(0, deflated.length >> 1), size), 'damaged');
    }
});

test('inflate refuses an empty input, and a long tail after the last block', (t) => {
  t.deepEqual(inflate(deflateRawSync(''), 0), new Uint8Array(0));
  t.is(inflate(new Uint8Array(0), 9), 'damaged');
  t.is(inflate(Buffer.concat([deflateRawSync('a'), Buffer.alloc(1e6)]), 9), 'damaged');
});
