/**
 * The clock's state, which the clock's worker thread publishes in shared memory under a sequence lock. An odd generation number means that a
 * write is in progress. If the number is even and the same before and after a read, the values read are consistent. Other threads never
 * block on the worker: if the worker died during a write, they keep using the last consistent state, whose error bound goes on growing.
 */

import { deserialize, serialize } from 'node:v8';
import { monoNs, type MonoNs } from '#base/time/types.js';
import type { PublishedClockState } from './core/reading.js';

/** Capacity for the state, in 8-byte words. A state takes little more than half of this. */
const STATE_WORDS = 128;
const HEADER_BYTES = 8;

/** Attempts to read during writes, before the last consistent state is used again. */
const MAX_SPINS = 1000;

export function createSharedState(): SharedArrayBuffer {
  return new SharedArrayBuffer(HEADER_BYTES + 8 * (STATE_WORDS + 1));
}

const views = (buffer: SharedArrayBuffer) => ({
  generation: new Int32Array(buffer, 0, 1),
  words: new BigInt64Array(buffer, HEADER_BYTES, STATE_WORDS),
  heartbeat: new BigInt64Array(buffer, HEADER_BYTES + 8 * STATE_WORDS),
});

export class SharedStateWriter {
  readonly #shared: ReturnType<typeof views>;
  #last: Buffer | null = null;

  constructor(buffer: SharedArrayBuffer) {
    this.#shared = views(buffer);
  }

  /** Publishes the state unless it is unchanged, as after most ticks, so that readers need not decode it again. */
  publish(published: PublishedClockState): void {
    const { generation, words } = this.#shared;
    const bytes = serialize(published);
    if (this.#last?.equals(bytes) === true) return;
    this.#last = bytes;
    const state = new BigInt64Array(STATE_WORDS);
    new Uint8Array(state.buffer).set(bytes);
    Atomics.add(generation, 0, 1);
    state.forEach((word, at) => Atomics.store(words, at, word));
    Atomics.add(generation, 0, 1);
  }

  /** Writes the worker's heartbeat, which is outside the sequence lock. */
  heartbeat(mono: MonoNs): void {
    Atomics.store(this.#shared.heartbeat, 0, mono);
  }
}

const nothingPublished: PublishedClockState = {
  state: 'unsynchronised',
  epoch: 0,
  samples: 0,
  known: null,
  limits: { samplesNeeded: 0, addressesNeeded: 0, staleAfterNs: 0n, syncNs: 0n, holdNs: 0n },
  leap: 'none',
  unmonitored: true,
  anomaly: 'none',
  peers: 'unknown',
  peerRounds: 0,
};

export class SharedStateReader {
  readonly #shared: ReturnType<typeof views>;
  /** Generation of `#last`; −1 before the first read. */
  #seen = -1;
  #last: PublishedClockState = nothingPublished;

  constructor(buffer: SharedArrayBuffer) {
    this.#shared = views(buffer);
  }

  /** The newest consistent state. It is decoded only when it has changed. */
  read(): PublishedClockState {
    const { generation, words } = this.#shared;
    if (Atomics.load(generation, 0) === this.#seen) return this.#last;
    for (let spin = 0; spin < MAX_SPINS; spin++) {
      const before = Atomics.load(generation, 0);
      if (before % 2 !== 0) continue;
      const state = words.map((_, at) => Atomics.load(words, at));
      if (Atomics.load(generation, 0) !== before) continue;
      // At first, generation 0 means that nothing was published yet. After some years the counter wraps around to it.
      const isFirst = before === 0 && this.#seen === -1;
      this.#last = isFirst
        ? nothingPublished
        : (deserialize(new Uint8Array(state.buffer)) as PublishedClockState);
      this.#seen = before;
      break;
    }
    return this.#last;
  }

  heartbeat(): MonoNs {
    return monoNs(Atomics.load(this.#shared.heartbeat, 0));
  }
}
