/**
 * Makes sure that the hash of each token is on disk before the gate passes the token on. The SDK on the main thread writes the hashes, so
 * this class sends them there in batches. One batch is under way at a time, and the next batch fills meanwhile, so a token waits for at most
 * two syncs.
 *
 * A token is passed on only after the main thread has confirmed that the token's hash is durable.
 */

import type { TokenEntry } from '#sdk/core/tokens/token-entry.js';
import type { AcceptedTokens, TokenRefusal } from '#sdk/core/tokens/token-log.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';

/** Gets null if the token may leave. */
type Callback = (refusal: TokenRefusal | null) => void;

type CheckedEntry = Required<TokenEntry>;

/** The hash, and four integers of 64 bits. */
const ENTRY_BYTES = HASH_BYTES + 32;

/** One array passes between threads far faster than an object for each token. */
function packBatch(entries: readonly CheckedEntry[]): Uint8Array {
  const batch = new Uint8Array(ENTRY_BYTES * entries.length);
  const view = new DataView(batch.buffer);
  for (const [i, { hash, time, check }] of entries.entries()) {
    const integers = ENTRY_BYTES * i + HASH_BYTES;
    batch.set(hash, ENTRY_BYTES * i);
    view.setBigInt64(integers, time);
    view.setBigInt64(integers + 8, check.at);
    view.setBigInt64(integers + 16, check.time);
    view.setBigInt64(integers + 24, check.limit);
  }
  return batch;
}

export function unpackBatch(batch: Uint8Array): readonly TokenEntry[] {
  const view = new DataView(batch.buffer, batch.byteOffset);
  return Array.from({ length: batch.length / ENTRY_BYTES }, (_, i) => {
    const integers = ENTRY_BYTES * i + HASH_BYTES;
    return {
      hash: batch.slice(ENTRY_BYTES * i, integers),
      time: view.getBigInt64(integers),
      check: {
        at: view.getBigInt64(integers + 8),
        time: view.getBigInt64(integers + 16),
        limit: view.getBigInt64(integers + 24),
      },
    };
  });
}

export class Recorder {
  readonly #send: (batch: Uint8Array) => void;
  readonly #timeoutMs: number;
  readonly #onStall: (isStalled: boolean) => void;
  readonly #entries: CheckedEntry[] = [];
  readonly #waiting: Callback[] = [];
  /** Those of the batch under way; null if there is none. */
  #sent: Callback[] | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isStalled = false;

  /**
   * @param send must lead to one call of `stored`
   * @param onStall is told of each change of `isStalled`
   */
  constructor(send: (batch: Uint8Array) => void, timeoutMs: number, onStall: (isStalled: boolean) => void) {
    this.#onStall = onStall;
    this.#send = send;
    this.#timeoutMs = timeoutMs;
  }

  /** The disk has not finished a batch in time. Until it has, every token is refused at once. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  record(entry: CheckedEntry, done: Callback): void {
    if (this.#isStalled) {
      done('TOKEN_NOT_STORED');
      return;
    }
    this.#entries.push(entry);
    this.#waiting.push(done);
    // After the other responses that have arrived in this turn of the event loop.
    if (this.#sent === null && this.#entries.length === 1) setImmediate(() => this.#sendBatch());
  }

  stored({ accepted, refusal }: AcceptedTokens): void {
    const callbacks = this.#sent ?? [];
    clearTimeout(this.#timer);
    this.#sent = null;
    if (this.#isStalled) this.#setStalled(false);
    // First, so that the disk works while the clients are answered.
    if (this.#entries.length > 0) this.#sendBatch();
    for (const [i, done] of callbacks.entries()) done(i < accepted ? null : (refusal ?? 'TOKEN_NOT_STORED'));
  }

  #setStalled(isStalled: boolean): void {
    this.#isStalled = isStalled;
    this.#onStall(isStalled);
  }

  #sendBatch(): void {
    const sent = this.#waiting.splice(0);
    this.#sent = sent;
    this.#timer = setTimeout(() => {
      this.#setStalled(true);
      this.#entries.length = 0;
      for (const done of [...sent.splice(0), ...this.#waiting.splice(0)]) done('TOKEN_NOT_STORED');
    }, this.#timeoutMs);
    this.#send(packBatch(this.#entries.splice(0)));
  }
}
