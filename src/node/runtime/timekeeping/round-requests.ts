/**
 * Merges requests for peer rounds, in which the clock compares itself with the clocks of the other nodes. A node asks for such rounds after
 * every measurement of a TSA, to confirm that its own clock was right. Each request wakes the clock's thread and costs datagrams to and from
 * every peer. Rounds confirm all measurements that ended before them, so one request can stand for many.
 */

/** Shorter than a busy node holds back its commands anyway (src/node/core/proposing/signed-proposals.ts). */
const WINDOW_MS = 20;

/**
 * Returns a function that passes a request on at once, unless one was passed on within the last 20 ms. Those that come meanwhile are passed
 * on as one at the end of that time.
 * @param after runs a task later, without keeping the process alive
 */
export function mergeRoundRequests(
  send: (rounds: number) => void,
  after: (ms: number, task: () => void) => void = (ms, task) => void setTimeout(task, ms).unref(),
): (rounds: number) => void {
  /** The most rounds requested within the window; null outside one. */
  let held: number | null = null;
  const request = (rounds: number): void => {
    if (held !== null) {
      held = Math.max(held, rounds);
      return;
    }
    held = 0;
    send(rounds);
    after(WINDOW_MS, () => {
      const wanted = held ?? 0;
      held = null;
      if (wanted > 0) request(wanted);
    });
  };
  return request;
}
