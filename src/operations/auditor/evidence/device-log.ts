/**
 * Caches the searches in one device's records, so that tokens whose times lie between the same two records share the reads. The search for
 * each token still runs in full, but reads that repeat those for an earlier token are answered from memory. So each token gets the same
 * evidence as without the cache.
 */

import { commonOf } from '#state-machine/records/index.js';
import { HOUR } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { MAX_CACHED, memoize } from './cached-log.js';
import type { Log, IndexedLeaf, RecordSearch } from '../../cluster-client/log/log.js';

/** Longer pages are rare, and would fill the memory. */
const MAX_CACHED_PAGE = 32;
/** A search that starts much earlier than it must could reach its limit earlier. */
const MAX_GAP = HOUR;

/** Times without a record of the device between them. They include `until`, but not `after`. */
interface Gap {
  readonly after: bigint;
  readonly until: bigint;
}

const timeOf = ({ leaf }: IndexedLeaf): bigint | undefined => commonOf(recordOf(leaf)).time;

/** Its `firstAt` may answer too early, but never before the device's last record with an earlier time. */
export function deviceLog(log: Log, device: string): Log {
  /** By a leaf at which a search for such a time can start. */
  const gaps = new Map<number, Gap>();
  const noteGap = (leaf: number, after: bigint | undefined, until: bigint | undefined): void => {
    if (after === undefined || until === undefined || after >= until) return;
    if (gaps.size >= MAX_CACHED) gaps.delete(gaps.keys().next().value as number);
    gaps.set(leaf, { after, until: until < after + MAX_GAP ? until : after + MAX_GAP });
  };
  const fetchPage = memoize(
    async (search: RecordSearch) => {
      const page = await log.findPage(search);
      const times = page.entries.map(timeOf);
      for (const [at, { index }] of page.entries.entries()) noteGap(index + 1, times[at], times[at + 1]);
      return page;
    },
    (search) => JSON.stringify(search),
  );
  /** The node's last answer to `firstAt`. The search that starts there shows how long the gap lasts. */
  let told: { readonly leaf: number; readonly time: bigint } | undefined;
  return {
    ...log,
    findPage: async (search) => {
      const { filter, tokens, limit, start, end, newest } = search;
      if (filter.device !== device || tokens !== undefined || limit > MAX_CACHED_PAGE)
        return log.findPage(search);
      const page = await fetchPage(search);
      const [first] = page.entries;
      const isLast = page.next === null && end === (await log.size());
      if (!newest && start === told?.leaf)
        noteGap(start, told.time - 1n, first ? timeOf(first) : isLast ? told.time + MAX_GAP : undefined);
      return page;
    },
    firstAt: async (time, size) => {
      for (const [leaf, { after, until }] of gaps)
        if (after < time && time <= until) return Math.min(leaf, size);
      const leaf = await log.firstAt(time, size);
      told = { leaf, time };
      if (leaf === size) noteGap(leaf, time - 1n, time + MAX_GAP);
      return leaf;
    },
  };
}
