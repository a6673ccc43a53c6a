/** Decompresses untrusted DEFLATE data (RFC 1951). The code is synchronous, and the same in Node and in browsers. */

import { Inflate } from 'fflate/browser';
import { concat } from './bytes.js';

/** DEFLATE expands at most 1,032 times, so one step exceeds the limit by less than 17 MB. */
const STEP_BYTES = 16_384;

/** Bytes after the last block are ignored, but only a few of them. The caller checks the checksum of its format. */
export function inflate(deflated: Uint8Array, maxBytes: number): Uint8Array | 'tooLarge' | 'damaged' {
  const parts: Uint8Array[] = [];
  let size = 0;
  let inputAtLastOutput = 0;
  const inflater = new Inflate((part) => {
    parts.push(part);
    size += part.length;
  });
  for (let at = 0; at < deflated.length; at += STEP_BYTES) {
    const sizeBefore = size;
    try {
      inflater.push(deflated.subarray(at, at + STEP_BYTES), at + STEP_BYTES >= deflated.length);
    } catch {
      return 'damaged';
    }
    if (size > maxBytes) return 'tooLarge';
    // The library copies unused input again at each step, which takes quadratic time. A stored block needs five steps at most.
    if (size > sizeBefore) inputAtLastOutput = at;
    else if (at - inputAtLastOutput > 8 * STEP_BYTES) return 'damaged';
  }
  return deflated.length === 0 ? 'damaged' : concat(parts);
}
