/** Random bytes for nonces, of which every record has one. */

import { randomFillSync } from 'node:crypto';

/** A draw of this size costs hardly more than one of 16 bytes. */
const DRAW_BYTES = 4096;

let drawn = new Uint8Array(0);
let used = 0;

/** Bytes that were not given to anybody before. */
export function randomness(length: number): Uint8Array {
  if (used + length > drawn.length) {
    drawn = randomFillSync(new Uint8Array(Math.max(length, DRAW_BYTES)));
    used = 0;
  }
  used += length;
  return drawn.slice(used - length, used);
}
