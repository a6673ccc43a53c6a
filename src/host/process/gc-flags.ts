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

const isNode24 = (version: string): boolean => Number.parseInt(version, 10) === 24;

/**
 * The flags for any process that handles many messages. They make V8 reject the compiled code of Node's own modules, so a node sets them
 * only after its start.
 * @param version as in `process.versions.node`
 */
export const messageGcFlags = (version: string): readonly string[] => [
  '--heap-growing-percent=300',
  ...(isNode24(version) ? ['--external-memory-accounted-in-global-limit'] : []),
];

/** The further flags of a node, which it sets before the collector has begun any work on another thread. */
export const threadGcFlags = (version: string): readonly string[] => [
  '--no-parallel-scavenge',
  '--no-concurrent-sweeping',
  ...(isNode24(version) ? [] : ['--no-concurrent-marking', '--no-concurrent-array-buffer-sweeping']),
];
