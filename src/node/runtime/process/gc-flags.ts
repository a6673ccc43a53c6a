/**
 * V8 garbage-collector flags for a node. Left alone, V8 lets the heap of each thread grow to several times its live size, although audits
 * make little garbage. So a node usually keeps its heaps small, and lets them grow only under a heavy load.
 *
 * Network messages live in off-heap buffers. The next collection of the young generation frees them, but V8 counts them against the old
 * generation, so a small heap needs many full collections. Under a heavy load the old generation is therefore allowed to grow to four times
 * its live size.
 *
 * The young generation is collected, and pages are swept, on the heap's own thread. The young generation then shrinks soon after the start,
 * and an idle node uses less processor time. Marking stays concurrent: without that, a node with 30 TSAs held 20 to 50 MiB more.
 */

/**
 * The usual flags of a node. V8 reads the limits of a heap only when it creates one, but it reads these factors at every collection.
 * The flags make V8 reject the compiled code of Node's own modules, so a node sets them only after its start.
 */
export const SMALL_HEAP_FLAGS = ['--heap-growing-percent=30', '--semi-space-growth-factor=1'];
/** The flags for any process that handles many messages. */
export const LARGE_HEAP_FLAGS = ['--heap-growing-percent=300', '--semi-space-growth-factor=2'];
/** The further flags of a node, which it sets before the collector has begun any work on another thread. */
export const SINGLE_THREAD_FLAGS = ['--no-parallel-scavenge', '--no-concurrent-sweeping'];

/** About 33 audits a second. Collecting small heaps takes a further 4 % of the processor time, which a node at this rate may lack. */
const HEAVY_RECORDS_PER_SECOND = 100;
/** Records beyond that rate which are still no heavy load, such as those of 100 TSAs that connect at once. */
const BURST_RECORDS = 500;
const QUIET_SECONDS = 30;

/** Lets the heaps grow from the first second of a heavy load until half a minute after its last. */
export class HeavyLoadWatch {
  readonly #records: () => number;
  readonly #setFlag: (flag: string) => void;
  readonly #timer = setInterval(() => this.check(), 1_000).unref();
  #lastRecords: number;
  #excess = 0;
  #secondsLeft = 0;

  /** @param records the size of the ledger, which measures the load whatever the speed of the host */
  constructor(records: () => number, setFlag: (flag: string) => void) {
    this.#records = records;
    this.#setFlag = setFlag;
    this.#lastRecords = records();
  }

  /** Called once a second. */
  check(): void {
    const added = this.#records() - this.#lastRecords;
    this.#lastRecords += added;
    this.#excess = Math.max(0, Math.min(this.#excess, BURST_RECORDS) + added - HEAVY_RECORDS_PER_SECOND);
    if (this.#excess > BURST_RECORDS) {
      if (this.#secondsLeft === 0) this.#set(LARGE_HEAP_FLAGS);
      this.#secondsLeft = QUIET_SECONDS;
    } else if (this.#secondsLeft > 0 && --this.#secondsLeft === 0) this.#set(SMALL_HEAP_FLAGS);
  }

  close(): void {
    clearInterval(this.#timer);
    if (this.#secondsLeft > 0) this.#set(SMALL_HEAP_FLAGS);
  }

  #set(flags: readonly string[]): void {
    for (const flag of flags) this.#setFlag(flag);
  }
}
