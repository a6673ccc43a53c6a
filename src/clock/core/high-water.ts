/**
 * The high-water mark: the highest time ever served, kept over restarts so that the clock never serves an earlier time. After a forward
 * jump (a false reference, a manipulated file) the mark lies in the future and blocks service. This is reported once per occurrence, and an
 * operator's recorded release clears the mark.
 *
 * A process may die at any moment, and readings are not written to disk. So the stored mark leads the served time by a short lease, which
 * is renewed long before it ends. After a crash the next run waits until the lease has passed.
 */

/** The mark is written every second (./discipline.ts). The extra second is a reserve for a slow disk. */
export const LEASE_NS = 2_000_000_000n;

/** A mark further ahead than this results from a forward jump, not from the lease, and needs an operator. */
const SUSPECT_NS = LEASE_NS + 1_000_000_000n;

export class HighWater {
  #mark: bigint;
  #reported = false;

  /** @param mark TAI nanoseconds; 0 if nothing was ever served */
  constructor(mark: bigint) {
    this.#mark = mark;
  }

  /** The mark to store. @param serving whether time will be served after this was written */
  memory(serving: boolean): bigint {
    return serving ? this.#mark + LEASE_NS : this.#mark;
  }

  /** Whether `tai` may be served without going back. */
  allows(tai: bigint): boolean {
    return tai >= this.#mark;
  }

  served(tai: bigint): void {
    this.#reported = false;
    if (tai > this.#mark) this.#mark = tai;
  }

  /** Returns how far the mark is ahead of `tai` if that is too far to wait for, once per occurrence; otherwise null. */
  takeExcessLead(tai: bigint): bigint | null {
    const ahead = this.#mark - tai;
    if (this.#reported || ahead <= SUSPECT_NS) return null;
    this.#reported = true;
    return ahead;
  }

  /** True if the mark is so far ahead that only an operator's release can clear it. */
  get waitsForRelease(): boolean {
    return this.#reported;
  }

  release(): void {
    this.#mark = 0n;
    this.#reported = false;
  }
}
