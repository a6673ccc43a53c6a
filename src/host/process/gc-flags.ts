/**
 * Settings of V8's garbage collector for a node. Messages lie in buffers outside the heap. The next young collection frees them, but they
 * count against the old heap, which is small here: by default every 32 MiB of messages caused a full collection.
 *
 * So the old heap may grow to four times its live size. One thread also collects a heap of this size faster than several that wake each
 * other while all processors are busy; and each thread caches what it frees, while it is this one that needs the next buffer.
 *
 * The V8 of Node 24 has a limit of its own for such buffers, which no growth of the heap moves: a load of messages was nothing but full
 * collections. Its next release counts them with the heap again, and here a flag does; but only while other threads free the buffers and
 * mark the heap. docs/reference/benchmarks.md has the gain.
 */

const is24 = (version: string): boolean => Number.parseInt(version, 10) === 24;

/**
 * What every process needs through which messages go.
 * @param version of Node, as in `process.versions.node`
 */
export const messageFlags = (version: string): readonly string[] => [
  '--heap-growing-percent=300',
  ...(is24(version) ? ['--external-memory-accounted-in-global-limit'] : []),
];

/** What a node needs, too. */
export const collectorFlags = (version: string): readonly string[] => [
  ...messageFlags(version),
  '--no-parallel-scavenge',
  '--no-concurrent-sweeping',
  ...(is24(version) ? [] : ['--no-concurrent-marking', '--no-concurrent-array-buffer-sweeping']),
];
