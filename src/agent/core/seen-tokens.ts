/**
 * Remembers the newest tokens whose time was right, so that the gate does not blame the TSA's clock when an HTTP cache returns one of them
 * again later. A token is known by the hash of its TSTInfo, because a faulty TSA can repeat serial numbers. Adding must be cheap; only a
 * token with a wrong time is looked up.
 */

import { sha256 } from '#base/crypto.js';

/** They take 4 MiB, and last a busy gate of 1,000 tokens a second for nine minutes. */
export const REMEMBERED_TOKENS = 1 << 19;
/** As many as a number holds. A new token is mistaken for a remembered one once in 500 million lookups. */
const FINGERPRINT_BYTES = 6;

/** Never 0, which marks an unused place. */
const fingerprintOf = (tstInfo: Uint8Array): number =>
  sha256(tstInfo)
    .subarray(0, FINGERPRINT_BYTES)
    .reduce((sum, byte) => sum * 256 + byte, 1);

export class SeenTokens {
  readonly #fingerprints: Float64Array;
  #next = 0;

  constructor(capacity = REMEMBERED_TOKENS) {
    this.#fingerprints = new Float64Array(capacity);
  }

  add(tstInfo: Uint8Array): void {
    this.#fingerprints[this.#next] = fingerprintOf(tstInfo);
    this.#next = (this.#next + 1) % this.#fingerprints.length;
  }

  has(tstInfo: Uint8Array): boolean {
    return this.#fingerprints.includes(fingerprintOf(tstInfo));
  }
}
