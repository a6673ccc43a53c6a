/** Reads the node's clock from any thread. Each instance remembers the last time that it returned, and never returns an earlier time. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { ClockReading, MonoNs, TaiNs } from '#base/time/types.js';
import { readingAt, type PublishedClockState } from './core/reading.js';
import { readMono } from './monotonic.js';
import { SharedStateReader } from './shared-state.js';

export interface ClockHandle {
  readonly shared: SharedArrayBuffer;
  readonly table: LeapTable;
}

export class ClockReader {
  #table: LeapTable;
  readonly #state: SharedStateReader;
  #floor: TaiNs | null = null;
  #floorEpoch = -1;

  constructor(handle: ClockHandle) {
    this.#table = handle.table;
    this.#state = new SharedStateReader(handle.shared);
  }

  /** Sets a new leap table. The clock's worker has to be given it separately. */
  set table(table: LeapTable) {
    this.#table = table;
  }

  /** The time now with its bound. Never blocks, never throws; check `state` before use. */
  reading(): ClockReading {
    // Read the state before the clock: if this thread is preempted in between, the bound only grows to the later instant.
    const published = this.#state.read();
    const heartbeat = this.#state.heartbeat();
    if (published.epoch !== this.#floorEpoch) {
      this.#floor = null;
      this.#floorEpoch = published.epoch;
    }
    const reading = readingAt(published, readMono(), heartbeat, this.#table, this.#floor);
    if (reading.state === 'synchronised' || reading.state === 'holdover') this.#floor = reading.best;
    return reading;
  }

  /** The last published state, for events. */
  published(): PublishedClockState {
    return this.#state.read();
  }

  /** The last heartbeat of the clock's worker. */
  heartbeat(): MonoNs {
    return this.#state.heartbeat();
  }
}
