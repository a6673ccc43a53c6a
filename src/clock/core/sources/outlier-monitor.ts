/**
 * Determines whether the server or the host's oscillator was at fault when a sample contradicted the bound. Later samples decide this. If
 * most other addresses contradict the suspect address, its server was wrong and is excluded for a day; otherwise it would disrupt the clock
 * at every poll until the clock is quarantined. If the oscillator jumped, the other addresses agree with the suspect.
 *
 * A majority may be wrong too, so an exclusion never lasts longer than a day, and each one is recorded.
 */

import { boundFromSample, intersectSample, type Bound } from '../bound.js';
import type { Sample } from '../sample.js';

/** This many other addresses must contradict the suspect one. So at least this many stay in use. */
export const OTHERS_NEEDED = 2;

interface SuspectAddress {
  readonly source: string;
  readonly address: string;
  readonly said: Bound;
}

export interface Outlier {
  readonly source: string;
  readonly address: string;
  /** The addresses that contradict it. */
  readonly others: readonly string[];
}

export class OutlierMonitor {
  readonly #rhoPpb: bigint;
  #suspect: SuspectAddress | null = null;
  readonly #against = new Set<string>();
  readonly #agreeing = new Set<string>();

  /** @param rhoPpb bound of the rate error of any oscillator */
  constructor(rhoPpb: bigint) {
    this.#rhoPpb = rhoPpb;
  }

  /** Too few other addresses have answered since one became suspect. */
  get lacksOthers(): boolean {
    return this.#suspect !== null && this.#against.size + this.#agreeing.size < OTHERS_NEEDED;
  }

  /** A sample of this address contradicted the bound. */
  markSuspect(source: string, address: string, sample: Sample): void {
    this.forget();
    this.#suspect = { source, address, said: boundFromSample(sample, sample.m4, 0n, this.#rhoPpb) };
  }

  /** Drops the suspicion: earlier samples cannot be compared with later ones. */
  forget(): void {
    this.#suspect = null;
    this.#against.clear();
    this.#agreeing.clear();
  }

  /**
   * Takes every accepted sample.
   *
   * @param answering number of addresses that answer, including the suspect one
   * @returns the wrong address, once it is known to be wrong; otherwise null
   */
  onSample(address: string, sample: Sample, answering: number): Outlier | null {
    const suspect = this.#suspect;
    if (suspect === null) return null;
    if (address === suspect.address) {
      this.forget();
      return null;
    }
    const contradicts = intersectSample(suspect.said, sample) === null;
    (contradicts ? this.#against : this.#agreeing).add(address);
    const others = [...this.#against];
    // A majority of all addresses that answer, not only of those that have answered since. Two that are wrong in the same way
    // may come first, and their time would then be served.
    const isMost = 2 * others.length > Math.max(answering, others.length + this.#agreeing.size + 1);
    if (others.length < OTHERS_NEEDED || !isMost) return null;
    this.forget();
    return { source: suspect.source, address: suspect.address, others };
  }
}
