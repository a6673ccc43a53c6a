/** Tests that `sharingBerReader`, with which the state machine parses time-stamp tokens, accepts exactly the same inputs as `berReader`. */

import test from 'ava';
import { berReader, sharingBerReader } from '#base/ber.js';
import { hexOf } from '#base/bytes.js';

function elementsBy(open: typeof berReader, bytes: Uint8Array): readonly string[] {
  const found: string[] = [];
  try {
    for (const reader = open(bytes); !reader.done;) found.push(hexOf(reader.any().bytes));
  } catch (error) {
    found.push(String(error));
  }
  return found;
}

/** With each form of the length, right or wrong. */
function encodingsOf(tag: number, length: number): readonly (readonly number[])[] {
  const content = Array.from({ length }, (_, i) => (i % 2 === 0 ? 0x04 : 0));
  const headers = [[length], [0x81, length], [0x82, length >> 8, length], [0x83, 0, length >> 8, length]];
  return [...headers.map((header) => [tag, ...header, ...content]), [tag, 0x80, ...content, 0, 0]];
}

test('BER gives the same elements and errors whether or not its bytes are shared', (t) => {
  for (const tag of [0, 0x02, 0x04, 0x1f, 0x24, 0x30])
    for (const element of [0, 2, 127, 128, 255, 256].flatMap((length) => encodingsOf(tag, length)))
      for (const bytes of [Uint8Array.from(element), Uint8Array.of(0x05, 0, ...element, 0x05, 0)])
        t.deepEqual(elementsBy(sharingBerReader, bytes), elementsBy(berReader, bytes));
});
