/** A view of a cluster's log that caches reads, so that data which many tokens need is fetched once. The log's size stays fixed after the first read. */

import { LruCache } from '#audit/lru-cache.js';
import { hexOf } from '#base/bytes.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { FIRST_PAGE } from './device-search.js';
import { ListBatches } from './lists/list-batches.js';
import { searchOfToken } from './lists/token-lists.js';
import type { Log, FetchedCheckpoint } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Connection } from '../../cluster-client/connection.js';
import { findLists } from '../../cluster-client/log/cluster-log.js';

/** Documents in one folder were often stamped together, and share their audits and their list. */
export const MAX_CACHED = 1_024;
/** Enough for the pages of the tokens that are being fetched. */
const MAX_PROOFS_OF_PAGES = 128;

/** Remembers the newest results by their keys, also those that are still awaited, but no failure. */
export function memoize<Args extends readonly unknown[], T>(
  fetch: (...args: Args) => Promise<T>,
  keyOf: (...args: Args) => string = (...args) => args.join(),
  capacity = MAX_CACHED,
): (...args: Args) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (...args) => {
    const key = keyOf(...args);
    const known = results.get(key);
    if (known !== undefined) return known;
    const result = fetch(...args);
    result.catch(() => results.delete(key));
    if (results.size >= capacity) results.delete(results.keys().next().value as string);
    results.set(key, result);
    return result;
  };
}

interface CachedLog extends Log {
  /** Names the device's tokens whose lists may be sought next, in their order. */
  readonly expect: (tokens: readonly TimeStampToken[]) => void;
}

export function cachedLog(connection: Connection, device: string): CachedLog {
  const reader = openLog(connection, device);
  const batches = new ListBatches((tokens, end) => findLists(connection, device, tokens, end));
  let newest: FetchedCheckpoint | undefined;
  const proofsOfPages = new LruCache<string, Awaited<ReturnType<Log['inclusionProof']>>>(MAX_PROOFS_OF_PAGES);
  return {
    ...reader,
    size: memoize(() => reader.size()),
    checkpoint: async (minSize = 0) =>
      newest !== undefined && newest.size >= minSize ? newest : (newest = await reader.checkpoint(minSize)),
    inclusionProof: memoize(
      async (index: number, size: number) =>
        proofsOfPages.get(`${index}/${size}`) ?? reader.inclusionProof(index, size),
    ),
    body: memoize((hash: Uint8Array) => reader.body(hash), hexOf),
    expect: (tokens) => batches.expect(tokens.flatMap((token) => searchOfToken(token) ?? [])),
    findPage: async (search) => {
      const hash = search.filter.device === device && search.start === 0 ? search.tokens?.hash : undefined;
      const lists = hash && (await batches.listsOf(hash, search.end));
      if (lists) return { entries: lists, next: null };
      if (newest === undefined || search.limit > FIRST_PAGE || search.tokens !== undefined)
        return reader.findPage(search);
      // A bracket proves five records of its first pages. Proofs that come with the pages halve the calls, which a node rations.
      const proofSize = newest.size;
      const { entries, next } = await reader.findPage({ ...search, proofSize });
      for (const { index, leaf, path } of entries)
        if (path) proofsOfPages.set(`${index}/${proofSize}`, { leaf, path });
      return { entries: entries.map(({ index, leaf }) => ({ index, leaf })), next };
    },
  };
}
