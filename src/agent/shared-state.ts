/**
 * The memory that the threads of the agent share: the main thread's newest snapshot of the SDK's state, and the counters of the gate.
 *
 * There are two slots for snapshots. The writer fills the slot that is not current and then raises the version, so a reader never waits, not
 * even for a writer that hangs in the middle of a write.
 */

import { deserialize, serialize } from 'node:v8';
import { monotonicNow } from '#sdk/local-clocks.js';
import { gateOutcomes, type GateOutcome } from './core/health.js';
import { statusAt, type AgentStatus, type HostClocks, type Snapshot } from './core/status.js';

/** A snapshot has about 1 kB; its texts are cut to length, and its error codes come from a closed list. */
const SLOT_BYTES = 16_384;
const COUNTERS_AT = 8;
const SLOTS_AT = COUNTERS_AT + 8 * gateOutcomes.length;

/** A snapshot as one thread judges it at one moment. */
export interface Observation {
  readonly snapshot: Snapshot;
  readonly clocks: HostClocks;
  readonly status: AgentStatus;
}

export const readHostClocks = (): HostClocks => ({
  before: monotonicNow(),
  wallMs: Date.now(),
  after: monotonicNow(),
});

export class SharedState {
  readonly buffer: SharedArrayBuffer;
  readonly #version: Int32Array;
  readonly #counters: BigUint64Array;
  #cached: { readonly version: number; readonly snapshot: Snapshot } | null = null;

  /** @param buffer that of another thread's instance */
  constructor(buffer = new SharedArrayBuffer(SLOTS_AT + 2 * SLOT_BYTES)) {
    this.buffer = buffer;
    this.#version = new Int32Array(buffer, 0, 1);
    this.#counters = new BigUint64Array(buffer, COUNTERS_AT, gateOutcomes.length);
  }

  /** Only the main thread calls it, for the first time before it starts another thread. */
  publish(snapshot: Snapshot): void {
    const version = Atomics.load(this.#version, 0) + 1;
    this.#slot(version).set(serialize(snapshot));
    Atomics.store(this.#version, 0, version);
  }

  observe(): Observation {
    const snapshot = this.#read();
    const clocks = readHostClocks();
    return { snapshot, clocks, status: statusAt(snapshot, clocks) };
  }

  count(outcome: GateOutcome): void {
    Atomics.add(this.#counters, gateOutcomes.indexOf(outcome), 1n);
  }

  counted(outcome: GateOutcome): number {
    return Number(Atomics.load(this.#counters, gateOutcomes.indexOf(outcome)));
  }

  #read(): Snapshot {
    for (;;) {
      const version = Atomics.load(this.#version, 0);
      if (version === this.#cached?.version) return this.#cached.snapshot;
      const bytes = this.#slot(version).slice();
      // Adding 0 is a full barrier. After a plain load, a processor could still be copying from a slot that is being written again.
      if (Atomics.add(this.#version, 0, 0) === version)
        this.#cached = { version, snapshot: deserialize(bytes) as Snapshot };
    }
  }

  #slot(version: number): Uint8Array {
    return new Uint8Array(this.buffer, SLOTS_AT + (version & 1) * SLOT_BYTES, SLOT_BYTES);
  }
}
