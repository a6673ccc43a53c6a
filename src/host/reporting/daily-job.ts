/** Something that a node does a while after its start and then once a day, and tries again until it is done. */

import { DAY_MS } from '../../time/types.js';

/** A node that keeps crashing does not fill the log, and one that starts has its clock by then. */
const FIRST_MS = 60_000;
const RETRY_MS = 60_000;

export class DailyTurn {
  readonly #work: (closed: AbortSignal) => Promise<boolean>;
  readonly #closed = new AbortController();
  /** Null while it works. */
  #timer: NodeJS.Timeout | null = null;
  #isWantedAgain = false;

  /** @param work resolves whether it is done for today; never rejects */
  constructor(work: (closed: AbortSignal) => Promise<boolean>) {
    this.#work = work;
    this.#after(FIRST_MS);
  }

  /** Now or, if it is at work, once more afterwards: it may have looked already at what has changed. */
  again(): void {
    if (this.#timer === null) this.#isWantedAgain = true;
    else this.#after(0);
  }

  close(): void {
    this.#closed.abort();
    clearTimeout(this.#timer ?? undefined);
  }

  #after(ms: number): void {
    clearTimeout(this.#timer ?? undefined);
    if (!this.#closed.signal.aborted) this.#timer = setTimeout(() => void this.#run(), ms);
  }

  async #run(): Promise<void> {
    this.#timer = null;
    const isDone = await this.#work(this.#closed.signal);
    this.#after(this.#isWantedAgain ? 0 : isDone ? DAY_MS : RETRY_MS);
    this.#isWantedAgain = false;
  }
}
