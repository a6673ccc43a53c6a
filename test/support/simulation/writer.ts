/**
 * A simulated client that appends unique filler records, as cheap load and as a check of durability. An acknowledged record must stay in
 * the log for ever, at the index that the acknowledgement names. An unacknowledged record may be in the log or not.
 */
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';
import { MS } from './units.js';

export interface AppendDoor {
  /** Null while that node cannot be reached. */
  append(node: number, records: readonly Uint8Array[], done: (result: CommandResult) => void): boolean;
  readonly nodes: number;
}

export interface Acknowledged {
  readonly record: Uint8Array;
  readonly raftIndex: number;
}

export interface WritingPace {
  /** Nanoseconds from one batch to the next. */
  readonly every: number;
  /** Each append makes so many records, all alike. */
  readonly recordsAtOnce: number;
}

export class SimulatedWriter {
  readonly acknowledged: Acknowledged[] = [];
  readonly #scheduler: Scheduler;
  readonly #prng: Prng;
  readonly #door: AppendDoor;
  readonly #name: number;
  readonly #pace: WritingPace;
  #number = 0;
  #node: number;
  #stopped = false;

  constructor(scheduler: Scheduler, prng: Prng, door: AppendDoor, name: number, pace: WritingPace) {
    this.#scheduler = scheduler;
    this.#prng = prng;
    this.#door = door;
    this.#name = name;
    this.#pace = pace;
    this.#node = prng.between(0, door.nodes - 1);
  }

  start(): void {
    const tick = (): void => {
      if (this.#stopped) return;
      // Several at once become one batch of consensus.
      for (let left = this.#prng.between(1, 5); left > 0; left -= 1) this.#append();
      this.#scheduler.after(Math.floor(this.#pace.every * (0.5 + this.#prng.float())), tick);
    };
    this.#scheduler.after(400 * MS, tick);
  }

  stop(): void {
    this.#stopped = true;
  }

  #append(): void {
    const record = new Uint8Array(12);
    const view = new DataView(record.buffer);
    view.setUint32(0, this.#name);
    view.setUint32(4, (this.#number += 1));
    const records = Array.from({ length: this.#pace.recordsAtOnce }, () => record);
    const reached = this.#door.append(this.#node, records, (result) => {
      if (result.status === 'accepted') this.acknowledged.push({ record, raftIndex: result.raftIndex });
      else this.#node = (this.#node + 1) % this.#door.nodes;
    });
    if (!reached) this.#node = (this.#node + 1) % this.#door.nodes;
  }
}
