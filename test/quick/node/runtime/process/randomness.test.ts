import test from 'ava';
import { randomness } from '#node/runtime/process/randomness.js';

test('random byte strings never overlap, whatever their lengths', (t) => {
  const all = Array.from({ length: 2_000 }, (_, i) => randomness(16 + (i % 50 === 0 ? 5_000 : i % 7)));
  t.true(all.every((bytes, i) => bytes.length === 16 + (i % 50 === 0 ? 5_000 : i % 7)));
  t.is(new Set(all.map((bytes) => Buffer.from(bytes.subarray(0, 16)).toString('hex'))).size, all.length);
  t.is(new Set(all.map((bytes) => Buffer.from(bytes.subarray(-16)).toString('hex'))).size, all.length);
  t.is(new Set(all.map(({ buffer }) => buffer)).size, all.length, 'each may change its own');
});
