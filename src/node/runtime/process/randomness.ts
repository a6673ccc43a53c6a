/** Supplies random bytes for nonces. Every record of the log has a nonce. */

import { randomFillSync } from 'node:crypto';

/** Random bytes are fetched in blocks, because this size costs hardly more than 16 bytes. */
const DRAW_BYTES = 4096;

let drawn = new Uint8Array(0);
let used = 0;

/** Fresh random bytes; no byte is handed out twice. */
export function randomness(length: number): Uint8Array {
  if (used + length > drawn.length) {
    drawn = randomFillSync(new Uint8Array(Math.max(length, DRAW_BYTES)));
    used = 0;
  }
  used += length;
  return drawn.slice(used - length, used);
}
