/** Streams the log of one node as it grows. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { RpcError } from '#platform/wire/rpc-error.js';

const CANCELLED = 1;

/**
 * Follows the first node that has the record at `start`; a node may still be fetching old records. Ends when `signal` aborts.
 * @throws RpcError if the node ends the stream, or if no node has that record
 */
export async function followLog(
  connection: Connection,
  start: number,
  signal: AbortSignal,
  take: (record: { readonly index: number; readonly leaf: Uint8Array }) => void,
): Promise<void> {
  let hasBegun = false;
  for (const [i, node] of connection.inCallOrder().entries()) {
    const call = node.log.Tail({ start });
    const cancel = (): void => call.cancel();
    signal.addEventListener('abort', cancel);
    if (signal.aborted) cancel();
    try {
      for await (const message of call as AsyncIterable<{ index: string; leaf: Uint8Array }>) {
        hasBegun = true;
        take({ index: Number(message.index), leaf: new Uint8Array(message.leaf) });
      }
      return;
    } catch (caught) {
      const error = RpcError.from(caught);
      if (signal.aborted && error.status === CANCELLED) return;
      if (hasBegun || !error.retryable || i === connection.nodes.length - 1) throw error;
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }
}
