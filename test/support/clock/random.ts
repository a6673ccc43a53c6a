/** Generates seeded random numbers for the tests of the clock: the same seed gives the same run. */

import { Prng } from '#raft/core/prng.js';

export class Random {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  /** In [0, 1). */
  unit(): number {
    return this.#prng.between(0, 1);
  }

  /** Whole number in [0, below). */
  below(below: number): number {
    return Math.floor(this.unit() * below);
  }

  /** Whole nanoseconds in [lo, hi]. */
  ns(lo: bigint, hi: bigint): bigint {
    return lo + BigInt(Math.floor(this.unit() * Number(hi - lo + 1n)));
  }

  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  pick<T>(from: readonly T[]): T {
    const value = from[this.below(from.length)];
    if (value === undefined) throw new RangeError('nothing to pick from');
    return value;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.below(256));
  }
}
