/**
 * Remembers which clock measurements this process made itself. The log names the measuring node, but does not prove that this node proposed
 * the entry. Without this memory, an attacker with the keys of another node could make this node confirm and sign a measurement that it never
 * made.
 */

import { encodeCommand } from '#state-machine/commands/commands.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { type DurNs, type MonoNs, NS_PER_S } from '#base/time/types.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';

/** A measurement that was never applied is forgotten after this long. */
const RETENTION = (24n * 3600n * NS_PER_S) as DurNs;
const FORGET_EVERY = 1024;

export class OwnMeasurements {
  readonly #mono: () => MonoNs;
  /** When each was measured, oldest first. */
  readonly #facts = new Map<string, MonoNs>();

  constructor(mono: () => MonoNs) {
    this.#mono = mono;
  }

  add(facts: MeasurementFacts): void {
    this.#facts.set(fingerprint(facts), this.#mono());
    if (this.#facts.size % FORGET_EVERY === 0) this.#forget();
  }

  has(facts: MeasurementFacts): boolean {
    return this.#facts.has(fingerprint(facts));
  }

  /** The audit has its outcome, or was refused. */
  ended(facts: MeasurementFacts): void {
    this.#facts.delete(fingerprint(facts));
  }

  #forget(): void {
    const now = this.#mono();
    for (const [name, since] of this.#facts) {
      if (now - since < RETENTION) return;
      this.#facts.delete(name);
    }
  }
}

const none = new Uint8Array(16);

/** The facts in the replicated state are one immutable object from the measurement to the outcome, and are looked up at each step. */
const fingerprints = new WeakMap<MeasurementFacts, string>();

/** The hash of all facts of a measurement, in the encoding that apply reads. */
function fingerprint(facts: MeasurementFacts): string {
  const known = fingerprints.get(facts) ?? hexOf(sha256(encodeCommand('', none, { kind: 'measure', facts })));
  fingerprints.set(facts, known);
  return known;
}
