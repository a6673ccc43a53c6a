import test from 'ava';
import { bytesOf, equalBytes } from '#base/bytes.js';

test('byte strings differ if any one octet does, whatever their length and their place in a buffer', (t) => {
  for (const length of [1, 255, 256, 257, 259, 260]) {
    const bytes = Uint8Array.from({ length }, (_, at) => at);
    const shifted = Buffer.from([9, ...bytes, 9]).subarray(1, -1);
    t.true(equalBytes(bytes, shifted));
    t.false(equalBytes(bytes, shifted.subarray(0, -1)));
    t.false(bytes.some((octet, at) => equalBytes(bytes.with(at, octet ^ 0x80), shifted)));
  }
});

test('the octets of a text are its UTF-8, on both sides of the shortcut for short ASCII', (t) => {
  for (const text of ['', 'n1\0\x7f', 'n\x80', '東京', '\ud800', 'x'.repeat(64), 'x'.repeat(65)])
    t.deepEqual(bytesOf(text), new TextEncoder().encode(text));
});
