/** A job that runs shortly after the node's start and then once a day, and is retried until it succeeds. */

import { DAY_MS } from '#base/time/types.js';

/** The delay keeps a node in a crash loop from filling the log, and gives the clock time to synchronise. */
const FIRST_DELAY_MS = 60_000;
const RETRY_MS = 60_000;

export class DailyJob {
  readonly #work: (closed: AbortSignal) => Promise<boolean>;
  readonly #closed = new AbortController();
  /** Null while the job is running. */
  #timer: NodeJS.Timeout | null = null;
  #isWantedAgain = false;
  readonly #retryMs: number;

  /** @param work resolves with true if it is done for today; never rejects */
  constructor(work: (closed: AbortSignal) => Promise<boolean>, retryMs = RETRY_MS) {
    this.#work = work;
    this.#retryMs = retryMs;
    this.#schedule(FIRST_DELAY_MS);
  }

  /** Runs the job now or, if it is running, once more afterwards, because that run may have missed the change. */
  runAgain(): void {
    if (this.#timer === null) this.#isWantedAgain = true;
    else this.#schedule(0);
  }

  close(): void {
    this.#closed.abort();
    clearTimeout(this.#timer ?? undefined);
  }

  #schedule(ms: number): void {
    clearTimeout(this.#timer ?? undefined);
    if (!this.#closed.signal.aborted) this.#timer = setTimeout(() => void this.#run(), ms);
  }

  async #run(): Promise<void> {
    this.#timer = null;
    const isDone = await this.#work(this.#closed.signal);
    this.#schedule(this.#isWantedAgain ? 0 : isDone ? DAY_MS : this.#retryMs);
    this.#isWantedAgain = false;
  }
}
