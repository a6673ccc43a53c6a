/** Generates seeded random values for property tests: the same seed gives the same test. */

import { Prng } from '#raft/core/prng.js';

export class Random {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  /** Uniform in 0 … below − 1; `below` ≤ 2^32. */
  below(below: number): number {
    return Math.floor(this.#prng.between(0, below));
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.below(256));
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}

export const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
export const unhex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
export const text = (value: string): Uint8Array => new TextEncoder().encode(value);
