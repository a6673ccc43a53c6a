/**
 * Sends the large responses on one connection one at a time. A distant client asks for several pages of results at once. If that client
 * stops reading, the node buffers only one page, and the client's other calls wait without a response.
 */

import { RpcError } from '#platform/wire/rpc-error.js';

export class ConnectionTurns {
  /** The open calls of each connection, oldest first. Each function starts its call. */
  readonly #queues = new Map<string, Set<() => void>>();

  /**
   * Waits for the earlier calls of the connection. A call ends when its answer has left the process, so a turn takes no round trip.
   * @param signal aborted when the call ends
   * @throws RpcError CANCELLED if the call ends before its turn
   */
  async take(connection: string, signal: AbortSignal): Promise<void> {
    if (!signal.aborted) await new Promise<void>((start) => this.#enqueue(connection, start, signal));
    if (signal.aborted) throw new RpcError('CANCELLED');
  }

  #enqueue(connection: string, start: () => void, signal: AbortSignal): void {
    const queue = this.#queues.getOrInsert(connection, new Set());
    queue.add(start);
    if (queue.size === 1) start();
    signal.addEventListener('abort', () => {
      start();
      queue.delete(start);
      const [oldest] = queue;
      if (oldest === undefined) this.#queues.delete(connection);
      else oldest();
    });
  }
}
