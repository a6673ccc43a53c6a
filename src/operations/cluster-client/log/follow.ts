/**
 * Streams the log as it grows.
 *
 * Invariant: every record arrives once and in order. If the stream is silent for any reason other than a lack of new records, the caller is warned.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '../connection.js';
import type { Node } from '../node-pool.js';
import { possiblyOldWarning } from '../possibly-old.js';
import type { IndexedLeaf } from './log.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** A node that is cut off from its peers keeps its stream open. It admits that its state is old once it has failed for five seconds. */
const CHECK_EVERY_MS = 5_000;

export interface FollowOptions {
  /** Told when no node can prove any more that it is current, and when one can again. */
  readonly warn?: (text: string) => void;
  readonly checkEveryMs?: number;
}

/**
 * Follows a current node from the record at `start` on, and changes to another node if that one fails or falls behind. Ends when `signal`
 * aborts.
 * @throws RpcError if a node refuses the reader, or if no node gives the next record
 */
export async function followLog(
  connection: Connection,
  start: number,
  signal: AbortSignal,
  take: (record: IndexedLeaf) => void,
  { warn = () => undefined, checkEveryMs = CHECK_EVERY_MS }: FollowOptions = {},
): Promise<void> {
  let next = start;
  let isOld = connection.possiblyOld !== null;
  /** The nodes whose stream has failed since the last sign that the cluster serves. */
  const failed = new Set<Node>();

  async function read(node: Node, ended: AbortSignal): Promise<'ended'> {
    const call = node.log.Tail({ start: next });
    ended.addEventListener('abort', () => call.cancel());
    for await (const message of call as AsyncIterable<{ index: string; leaf: Uint8Array }>) {
      // A cancelled stream may still hold records, which the next stream brings again.
      if (ended.aborted) break;
      next = Number(message.index) + 1;
      take({ index: next - 1, leaf: new Uint8Array(message.leaf) });
      failed.clear();
    }
    return 'ended';
  }

  /** Resolves when the stream is silent, and another node gives the better answer to a current read. */
  async function watch({ endpoint }: Node, ended: AbortSignal): Promise<'superseded'> {
    for (;;) {
      const before = next;
      await delay(checkEveryMs, null, { signal: ended });
      if (next > before && !isOld) continue;
      const task = connection.forTask();
      const { node } = await task.call('GetStatus', {}, undefined, 'current');
      ended.throwIfAborted();
      if (task.possiblyOld !== null && !isOld)
        warn(possiblyOldWarning(task.possiblyOld, connection.isOfSubscriber));
      if (task.possiblyOld === null && isOld) warn(`${node} is current, and the log is followed there`);
      isOld = task.possiblyOld !== null;
      failed.clear();
      if (node !== endpoint.node) return 'superseded';
    }
  }

  while (!signal.aborted) {
    const node = connection.inCallOrder().find((one) => !failed.has(one));
    if (node === undefined) throw new RpcError('UNREACHABLE', 'no endpoint was given');
    const turn = new AbortController();
    const ended = AbortSignal.any([signal, turn.signal]);
    try {
      if ((await Promise.race([read(node, ended), watch(node, ended)])) === 'ended') return;
    } catch (caught) {
      if (ended.aborted) return;
      const error = RpcError.from(caught);
      failed.add(node);
      if (!error.retryable || connection.nodes.every((one) => failed.has(one))) throw error;
    } finally {
      turn.abort();
    }
  }
}
