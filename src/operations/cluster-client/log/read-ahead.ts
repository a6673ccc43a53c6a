/** Keeps a few requests in flight, so that a long download does not wait a round trip for each page. */

/** Pages of 250 kB then flow at 50 MB/s through a round trip of 20 ms. */
export const MAX_IN_FLIGHT = 4;

/** A slower page shows that the line is the limit. More requests would then only delay other calls, and be lost with the connection. */
const SLOW_MS = 500;

/**
 * Yields the results of `fetch(first)` … `fetch(end − 1)` in order. It begins with one request, so a caller that wants only the first page
 * pays for no other. Only the caller's reading starts requests, and none is left running when the caller leaves.
 */
export async function* readAhead<T>(
  first: number,
  end: number,
  fetch: (index: number) => Promise<T>,
  now: () => number = () => performance.now(),
): AsyncGenerator<T> {
  const pending: Promise<T>[] = [];
  let depth = 1;
  const start = (index: number): void => {
    const startedMs = now();
    const result = fetch(index);
    result.then(
      () => (depth = now() - startedMs > SLOW_MS ? 1 : Math.min(depth + 1, MAX_IN_FLIGHT)),
      // The caller gets the error when its turn comes.
      () => (depth = 1),
    );
    pending.push(result);
  };
  try {
    for (let next = first; next < end || pending.length > 0;) {
      while (next < end && pending.length < depth) start(next++);
      yield await (pending.shift() as Promise<T>);
    }
  } finally {
    await Promise.allSettled(pending);
  }
}
