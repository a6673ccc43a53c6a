/**
 * V8 garbage-collector flags for a node. Messages live in off-heap buffers. The next young collection frees them, but they count against
 * the old heap, which is small here: by default every 32 MiB of messages caused a full collection.
 *
 * So the old heap may grow to four times its live size. Collection is single-threaded: for a heap of this size that beats several threads
 * waking each other on busy processors. Each thread also caches the memory that it frees, and it is the main thread that needs the next
 * buffer.
 *
 * The V8 of Node 24 has a separate limit for such buffers that ignores heap growth, and causes constant full collections under load. Its
 * next release counts them with the heap again, and on Node 24 a flag does so, but only with concurrent marking and buffer sweeping.
 */

const BUFFERS_COUNT_AS_HEAP = 'external-memory-accounted-in-global-limit';
/** Less than this in a second is no transfer. */
const TRANSFER_BYTES = 128 << 10;
const QUIET_SECONDS = 30;

export const isNode24 = (version: string): boolean => Number.parseInt(version, 10) === 24;

/**
 * The flags for any process that handles many messages. They make V8 reject the compiled code of Node's own modules, so a node sets them
 * only after its start.
 * @param version as in `process.versions.node`
 */
export const messageGcFlags = (version: string): readonly string[] => [
  '--heap-growing-percent=300',
  ...(isNode24(version) ? [`--${BUFFERS_COUNT_AS_HEAP}`] : []),
];

/** The further flags of a node, which it sets before the collector has begun any work on another thread. */
export const threadGcFlags = (version: string): readonly string[] => [
  '--no-parallel-scavenge',
  '--no-concurrent-sweeping',
  ...(isNode24(version) ? [] : ['--no-concurrent-marking', '--no-concurrent-array-buffer-sweeping']),
];

/**
 * Restores Node 24's separate limit for buffers while a ledger is fetched or served. A transfer allocates many buffers and few objects, so
 * without that limit collections become ever rarer: after 600 MB, both nodes held half a gigabyte of garbage.
 */
export class TransferCollection {
  readonly #transferredBytes: () => number;
  readonly #setFlag: (flag: string) => void;
  readonly #timer = setInterval(() => this.check(), 1_000).unref();
  #lastBytes = 0;
  #secondsLeft = 0;

  /** @param transferredBytes the total that was sent and received on the bulk lanes */
  constructor(transferredBytes: () => number, setFlag: (flag: string) => void) {
    this.#transferredBytes = transferredBytes;
    this.#setFlag = setFlag;
  }

  check(): void {
    const bytes = this.#transferredBytes();
    const isTransferring = bytes - this.#lastBytes >= TRANSFER_BYTES;
    this.#lastBytes = bytes;
    if (isTransferring) {
      if (this.#secondsLeft === 0) this.#setFlag(`--no-${BUFFERS_COUNT_AS_HEAP}`);
      this.#secondsLeft = QUIET_SECONDS;
    } else if (this.#secondsLeft > 0 && --this.#secondsLeft === 0)
      this.#setFlag(`--${BUFFERS_COUNT_AS_HEAP}`);
  }

  close(): void {
    clearInterval(this.#timer);
    if (this.#secondsLeft > 0) this.#setFlag(`--${BUFFERS_COUNT_AS_HEAP}`);
  }
}
