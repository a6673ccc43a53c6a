/** Walks through some kinds of records, and reads the others only if no node has a complete history index. */

import { RpcError } from '#platform/wire/rpc-error.js';
import {
  fromHistory,
  type IndexedLeaf,
  type LogReader,
  type RecordSearch,
} from '../../cluster-client/log-reader.js';

export type WalkedLog = Pick<LogReader, 'leaves'> & Partial<Pick<LogReader, 'findPage'>>;

const PAGE = 256;

/**
 * Yields every record among the leaves `start` … `end − 1` that matches the filter. A scan yields other records too, so the
 * caller must look at each. Pages start small, because most callers want only the next match.
 */
export async function* candidateLeaves(
  log: WalkedLog,
  filter: RecordSearch['filter'],
  start: number,
  end: number,
): AsyncGenerator<IndexedLeaf> {
  for (let limit = 1; start < end; limit = Math.min(8 * limit, PAGE)) {
    const search = { filter, start, end, limit, newest: false, requiresEnd: true };
    const page = await fromHistory(() => log.findPage?.(search)).catch((error: unknown) => {
      // Unlike a search, a scan goes on with another node when this one lags.
      if (error instanceof RpcError && error.reason === 'BEYOND_LOG') return null;
      throw error;
    });
    yield* page?.entries ?? log.leaves(start, end);
    start = page?.next ?? end;
  }
}
