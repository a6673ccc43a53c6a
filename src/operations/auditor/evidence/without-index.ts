/**
 * Searches a cluster's log while no node has its history index. After a restore, that lasts for hours. The evidence of a token lies close
 * to the token's time, so a bounded scan usually finds it. A search that the bound ends must throw the nodes' refusal, which says how far
 * the index is: "nothing found" would become a wrong verdict.
 */

import { recordOf } from '#evidence/log/audit-records.js';
import { isWorthRepeating, SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { matchesFilter, subjectOf } from '#reporting/history/subject.js';
import type { IndexedLeaf, RecordSearch } from '../../cluster-client/log-reader.js';
import { withinRate } from '../../cluster-client/retry.js';
import type { SearchedLog } from './device-search.js';
import { pastRecords } from './history-queries.js';

/** Fourteen hours of 100 TSAs that are audited once a minute. */
export const MAX_SCANNED_LEAVES = 1_024 * SCAN_LEAVES;

/**
 * @returns the answer of the index, or the nodes' refusal; null for a copy of a log
 * @throws RpcError also if no node has the old records, so that no index will come
 */
export async function askIndex<T>(ask: () => Promise<T> | undefined): Promise<T | RpcError | null> {
  try {
    return (await ask()) ?? null;
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    if (error.reason === 'CATCHING_UP' && isWorthRepeating(error)) return error;
    throw error;
  }
}

/** Null unless this is the log of a cluster whose nodes all refuse searches. */
export async function indexRefusalOf(log: Pick<SearchedLog, 'find'>): Promise<RpcError | null> {
  const answer = await askIndex(() => log.find?.({ filter: {}, start: 0, end: 1, limit: 1, newest: false }));
  return answer instanceof RpcError ? answer : null;
}

/** Reads up to `SCAN_LEAVES` leaves. The result has all records that match the filter, and may have others. */
export function scanLeaves(
  log: SearchedLog,
  filter: RecordSearch['filter'],
  start: number,
  end: number,
): Promise<readonly IndexedLeaf[]> {
  if (log.scan !== undefined) return log.scan(filter, start, end);
  return withinRate(async () => {
    const entries: IndexedLeaf[] = [];
    for await (const entry of log.leaves(start, end)) entries.push(entry);
    return entries;
  });
}

/** The first records that match a filter, for a caller who expects them soon after `start`. @throws RpcError */
export async function nextRecords(
  log: SearchedLog,
  { filter, start, end, limit }: Pick<RecordSearch, 'filter' | 'start' | 'end' | 'limit'>,
): Promise<readonly IndexedLeaf[]> {
  const search = { filter, start, end, limit, newest: false };
  const indexed = await askIndex(() => log.find?.(search));
  if (indexed === null) return pastRecords(log, search, () => undefined);
  if (!(indexed instanceof RpcError)) return indexed;
  const found: IndexedLeaf[] = [];
  for (let from = start; from < end && found.length < limit; from += SCAN_LEAVES) {
    if (from - start >= MAX_SCANNED_LEAVES) throw indexed;
    const entries = await scanLeaves(log, filter, from, Math.min(end, from + SCAN_LEAVES));
    found.push(
      ...entries.filter(({ leaf }) => matchesFilter(subjectOf(recordOf(leaf) ?? new Map()), filter)),
    );
  }
  return found.slice(0, limit);
}
