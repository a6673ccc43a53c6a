/** Holds the lock of a store (./store-lock.ts) while a client runs, and reports when another program has it. */

import { messageOf } from '#base/thrown.js';
import type { StoreLock } from './store-lock.js';

export class StoreLockHolder {
  readonly #lock: StoreLock;
  readonly #changed: (other: string | null) => void;
  #other: string | null = null;
  #timer: NodeJS.Timeout | undefined;
  readonly #closing = new AbortController();
  /** The lock operation in progress. */
  #pending: Promise<unknown> = Promise.resolve();
  #onAcquired: () => void = () => undefined;

  /** @param changed called with the name of another program that uses the store, and with null once it does not any more */
  constructor(lock: StoreLock, changed: (other: string | null) => void) {
    this.#lock = lock;
    this.#changed = changed;
  }

  /** Resolves when this program first holds the lock. Never resolves if it is closed before. */
  start(): Promise<void> {
    return new Promise((resolve) => {
      this.#onAcquired = resolve;
      this.#next(() => this.#take());
    });
  }

  /** Releases the lock. Never rejects. */
  async close(): Promise<void> {
    this.#closing.abort();
    clearTimeout(this.#timer);
    await this.#pending;
    if (this.#other === null) await this.#lock.release();
  }

  get #closed(): boolean {
    return this.#closing.signal.aborted;
  }

  #next(operation: () => Promise<void>): void {
    if (!this.#closed) this.#pending = operation();
  }

  async #take(): Promise<void> {
    let other: string | null;
    try {
      other = await this.#lock.take(this.#closing.signal);
    } catch (error) {
      other = `another program, as far as this one can tell (${messageOf(error)}),`;
    }
    this.#setOtherHolder(other);
    if (other === null && !this.#closed) this.#onAcquired();
  }

  async #beat(): Promise<void> {
    // A transient disk error does not mean that another program has the lock.
    this.#setOtherHolder(await this.#lock.beat().catch(() => null));
  }

  #setOtherHolder(other: string | null): void {
    if (this.#closed) {
      this.#other = other;
      return;
    }
    const isNew = other !== this.#other;
    this.#other = other;
    this.#timer = setTimeout(
      () => this.#next(() => (other === null ? this.#beat() : this.#take())),
      this.#lock.beatMs,
    );
    if (isNew) this.#changed(other);
  }
}
