/**
 * V8 garbage-collector flags for a node. Left alone, V8 lets the heap of each thread grow to several times its live size, although audits
 * make little garbage. So a node usually keeps its heaps small, and lets them grow only under a heavy load.
 *
 * Messages live in off-heap buffers. The next young collection frees them, but they count against the old heap, which is small here: by
 * default every 32 MiB of messages caused a full collection. So under a heavy load the old heap may grow to four times its live size.
 *
 * Collection is single-threaded: for a heap of this size that beats several threads waking each other on busy processors. Each thread also
 * caches the memory that it frees, and it is the main thread that needs the next buffer.
 *
 * The V8 of Node 24 has a separate limit for such buffers that ignores heap growth, and causes constant full collections under load. Its
 * next release counts them with the heap again, and on Node 24 a flag does so, but only with concurrent marking and buffer sweeping.
 */

const BUFFERS_COUNT_AS_HEAP = 'external-memory-accounted-in-global-limit';
/** V8 reads the limits of a heap only when it creates one, but it reads these factors at every collection. */
const SMALL_HEAPS = ['--heap-growing-percent=30', '--semi-space-growth-factor=1'];
const LARGE_HEAPS = ['--heap-growing-percent=300', '--semi-space-growth-factor=2'];
/** Less than this in a second is no transfer. */
const TRANSFER_BYTES = 128 << 10;
/** About 33 audits a second. Collecting small heaps takes a further 4 % of the processor time, which a node at this rate may lack. */
const HEAVY_RECORDS_PER_SECOND = 100;
/** Records beyond that rate which are still no heavy load, such as those of 100 TSAs that connect at once. */
const BURST_RECORDS = 500;
const QUIET_SECONDS = 30;

export const isNode24 = (version: string): boolean => Number.parseInt(version, 10) === 24;

const bufferFlags = (version: string): readonly string[] =>
  isNode24(version) ? [`--${BUFFERS_COUNT_AS_HEAP}`] : [];

/**
 * The flags for any process that handles many messages.
 * @param version as in `process.versions.node`
 */
export const messageGcFlags = (version: string): readonly string[] => [
  ...LARGE_HEAPS,
  ...bufferFlags(version),
];

/** The usual flags of a node. They make V8 reject the compiled code of Node's own modules, so a node sets them only after its start. */
export const usualGcFlags = (version: string): readonly string[] => [...SMALL_HEAPS, ...bufferFlags(version)];

/** The further flags of a node, which it sets before the collector has begun any work on another thread. */
export const threadGcFlags = (version: string): readonly string[] => [
  '--no-parallel-scavenge',
  '--no-concurrent-sweeping',
  ...(isNode24(version) ? [] : ['--no-concurrent-marking', '--no-concurrent-array-buffer-sweeping']),
];

/** A kind of work that needs other flags than the usual ones. */
export interface GcPhase {
  /** Whether the last second had such work. Called once a second. */
  readonly isActive: () => boolean;
  readonly flags: readonly string[];
  readonly usualFlags: readonly string[];
}

/** @param records the size of the ledger, which measures the load whatever the speed of the host */
export function heavyLoad(records: () => number): GcPhase {
  let last = records();
  let excess = 0;
  return {
    isActive: () => {
      const added = records() - last;
      last += added;
      excess = Math.max(0, Math.min(excess, BURST_RECORDS) + added - HEAVY_RECORDS_PER_SECOND);
      return excess > BURST_RECORDS;
    },
    flags: LARGE_HEAPS,
    usualFlags: SMALL_HEAPS,
  };
}

/**
 * Restores Node 24's separate limit for buffers while a ledger is fetched or served. A transfer allocates many buffers and few objects, so
 * without that limit collections become ever rarer: after 600 MB, both nodes held half a gigabyte of garbage.
 * @param transferredBytes the total that was sent and received on the bulk lanes
 */
export function ledgerTransfer(transferredBytes: () => number): GcPhase {
  let last = 0;
  return {
    isActive: () => {
      const added = transferredBytes() - last;
      last += added;
      return added >= TRANSFER_BYTES;
    },
    flags: [`--no-${BUFFERS_COUNT_AS_HEAP}`],
    usualFlags: [`--${BUFFERS_COUNT_AS_HEAP}`],
  };
}

/** Sets the flags of a phase from its first second until half a minute after its last. */
export class GcPhaseWatch {
  readonly #phase: GcPhase;
  readonly #setFlag: (flag: string) => void;
  readonly #timer = setInterval(() => this.check(), 1_000).unref();
  #secondsLeft = 0;

  constructor(phase: GcPhase, setFlag: (flag: string) => void) {
    this.#phase = phase;
    this.#setFlag = setFlag;
  }

  check(): void {
    if (this.#phase.isActive()) {
      if (this.#secondsLeft === 0) this.#set(this.#phase.flags);
      this.#secondsLeft = QUIET_SECONDS;
    } else if (this.#secondsLeft > 0 && --this.#secondsLeft === 0) this.#set(this.#phase.usualFlags);
  }

  close(): void {
    clearInterval(this.#timer);
    if (this.#secondsLeft > 0) this.#set(this.#phase.usualFlags);
  }

  #set(flags: readonly string[]): void {
    for (const flag of flags) this.#setFlag(flag);
  }
}
