/** Aborts a download that stalls, but sets no limit on its total time. A server that sends a byte now and then would otherwise block a check for ever. */

const STALL_SECONDS = 15;
const STALL_BYTES = 16_384;

/** @param work must end when the signal aborts, and tells the size of each part that arrives */
export async function unlessStalled<T>(
  work: (signal: AbortSignal, onData: (bytes: number) => void) => Promise<T>,
): Promise<T> {
  const stall = new AbortController();
  let seconds = 0;
  let received = 0;
  // Ticks are counted, and not the time, because nothing can arrive while the program is busy or the machine sleeps.
  const timer = setInterval(() => {
    if (++seconds >= STALL_SECONDS)
      stall.abort(new Error(`the server has sent next to nothing for ${STALL_SECONDS} s`));
  }, 1_000);
  const onData = (bytes: number): void => {
    received += bytes;
    if (received < STALL_BYTES) return;
    received = 0;
    seconds = 0;
  };
  try {
    return await work(stall.signal, onData);
  } finally {
    clearInterval(timer);
  }
}
