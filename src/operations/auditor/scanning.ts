/**
 * Searches a log that has no history index, by reading its leaves. A log that is read from files, such as a backup, never has that index, and
 * a cluster has none for hours after a restore. Only this file chooses between the index and a scan.
 *
 * The caller says how much of a cluster's log may be read. A search that reaches this limit throws the error with which the nodes refused the
 * indexed search, which says how much of their index is built. The search never returns what it has found so far, because "nothing found"
 * would become a wrong verdict.
 */

import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  factIn,
  instantOf,
  resultOf,
  rowsOf,
  type AuditFact,
  type AuditRow,
} from '#reporting/history/audit-row.js';
import { matchesFilter, subjectOf } from '#reporting/history/subject.js';
import { commonOf } from '#state-machine/records/index.js';
import {
  bisectByTime,
  findRecords,
  type AuditQuery,
  type IndexedLeaf,
  type Log,
  type RecordPage,
  type RecordSearch,
} from '../cluster-client/log/log.js';
import { withinRate } from '../cluster-client/retry.js';
import { isCatchingUp } from '../cluster-client/refusals.js';

/** The budget of a search whose user would rather wait than go without. A subscriber cannot read the whole log, and gets the refusal. */
export const WHOLE_LOG = Infinity;
/** The budget of a search for records that lie close to its start: fourteen hours of 100 TSAs that are audited once a minute. */
export const NEARBY_LEAVES = 1_024 * SCAN_LEAVES;

/** A scan backwards reads this many leaves at a time. A scan forwards reads no further than this beyond the first match of a page. */
const STRETCH = 4_096;

/**
 * Asks the index, or scans if there is none. A search that has a faster scan of its own than `scanning` calls this directly.
 * @param scan gets the nodes' refusal, or null for a stored log
 */
export async function indexOrScan<T>(
  log: Log,
  ask: () => Promise<T>,
  scan: (refusal: RpcError | null) => Promise<T>,
): Promise<T> {
  if (log.isStored) return scan(null);
  try {
    return await ask();
  } catch (error) {
    if (!isCatchingUp(error)) throw error;
    return scan(error);
  }
}

/**
 * The same log, whose searches also work without an index.
 * @param budget how many leaves of a cluster's log all searches of the result may read together. A stored log costs no node anything, and
 * is read as far as needed
 * @param onScan called before the first scan, which may be slow
 */
export function scanning(log: Log, budget: number, onScan?: () => void): Log {
  const allowed = log.isPartial && budget === WHOLE_LOG ? 0 : budget;
  let scanned = 0;
  /** Set by the first scan. An index takes hours, so later searches do not ask for it again. */
  let cause: RpcError | null | undefined;
  /** @returns how many leaves may still be read @throws the refusal if that is less than `needed` */
  const beginScan = (refusal: RpcError | null, needed: number): number => {
    if (refusal !== null && allowed < scanned + needed) throw refusal;
    if (cause === undefined) onScan?.();
    cause = refusal;
    return refusal === null ? Infinity : allowed - scanned;
  };
  const scan = async (search: RecordSearch, refusal: RpcError | null): Promise<RecordPage> => {
    const { start, end, newest } = search;
    const page = await scanPage(log, search, beginScan(refusal, 1));
    scanned += newest ? end - (page.next ?? start) : (page.next ?? end) - start;
    return page;
  };
  const ask = (search: RecordSearch): Promise<RecordPage> =>
    log.findPage(search).catch((error: unknown) => {
      // Unlike a search, a scan goes on with another node when this one lags.
      const isLagging = error instanceof RpcError && error.reason === 'BEYOND_LOG';
      if (isLagging && search.requiresEnd === true) return scan(search, error);
      throw error;
    });
  return {
    ...log,
    findPage: (search) =>
      cause === undefined
        ? indexOrScan(
            log,
            () => ask(search),
            (refusal) => scan(search, refusal),
          )
        : scan(search, cause),
    audits: (query) =>
      indexOrScan(
        log,
        () => log.audits(query),
        (refusal) => {
          beginScan(refusal, WHOLE_LOG);
          return scanAudits(log, query);
        },
      ),
  };
}

/** Completes the plain reads of a stored log to a `Log`, whose searches scan. */
export function withoutIndex(
  reads: Omit<Log, 'isPartial' | 'isStored' | 'firstAt' | 'findPage' | 'audits'>,
): Log {
  const log: Log = {
    ...reads,
    isPartial: false,
    isStored: true,
    firstAt: (time, size) => bisectByTime(reads.leaves, time, size),
    findPage: (search) => scanPage(log, search, Infinity),
    audits: (query) => scanAudits(log, query),
  };
  return log;
}

/** One page of a search, for which at most `maxLeaves` leaves are read. */
async function scanPage(log: Log, search: RecordSearch, maxLeaves: number): Promise<RecordPage> {
  const { start, end, limit, newest, withOthers = false } = search;
  if (search.tokens !== undefined) throw new RangeError('a scan cannot select token lists by their tokens');
  let count = Math.min(end - start, maxLeaves);
  if (withOthers) count = Math.min(count, limit);
  if (newest) count = Math.min(count, STRETCH);
  if (log.isPartial) count = Math.min(count, SCAN_LEAVES);
  const from = newest ? end - count : start;
  const { matches, readTo } = await withinRate(() =>
    readMatches(log, { ...search, start: from, end: from + count }),
  );
  if (newest) {
    const lastLeftOut = matches[matches.length - limit - 1];
    const next = lastLeftOut === undefined ? from : lastLeftOut.index + 1;
    return { entries: matches.slice(-limit), next: next === start ? null : next, isScanned: true };
  }
  const next = matches[limit]?.index ?? readTo;
  return { entries: matches.slice(0, limit), next: next === end ? null : next, isScanned: true };
}

/** Reads the range of the search in ascending order. @returns the matches, and the first leaf that was not read */
async function readMatches(
  log: Log,
  { filter, start, end, limit, newest, withOthers = false }: RecordSearch,
): Promise<{ readonly matches: readonly IndexedLeaf[]; readonly readTo: number }> {
  // A subscriber cannot read leaves, but a node searches so short a range also without its index.
  if (log.isPartial)
    return { matches: await findRecords(log, { filter, start, end, requiresEnd: true }), readTo: end };
  const matches: IndexedLeaf[] = [];
  let readTo = start;
  for await (const entry of log.leaves(start, end)) {
    readTo = entry.index + 1;
    if (withOthers || matchesFilter(subjectOf(recordOf(entry.leaf) ?? new Map()), filter))
      matches.push(entry);
    const isPageFull = matches.length === limit || readTo - (matches[0]?.index ?? readTo) >= STRETCH;
    if (!newest && isPageFull) return { matches, readTo };
  }
  if (readTo < end) throw new RpcError('BEYOND_LOG', `the log has ${readTo} leaves, not ${end}`);
  return { matches, readTo };
}

/** Reads the leaves of the period, and those after it until every audit of the period has its outcome. */
async function scanAudits(log: Log, { device, period, failed }: AuditQuery): Promise<readonly AuditRow[]> {
  const size = await log.size();
  const facts: AuditFact[] = [];
  const waiting = new Set<number>();
  // A record is committed a little later than the event that it describes.
  const start = await log.firstAt(period.from - DATING_TOLERANCE, size);
  for await (const { index, leaf } of log.leaves(start, size)) {
    const record = recordOf(leaf);
    if (record === null) continue;
    if (waiting.size === 0 && (commonOf(record).time ?? 0n) > period.to + DATING_TOLERANCE) break;
    if (commonOf(record).device !== device) continue;
    const fact = factIn(index, record);
    if (fact === null) continue;
    facts.push(fact);
    if (fact.kind === 'ended') waiting.delete(fact.sequence);
    else if (resultOf(fact.row) === 'waiting') waiting.add(fact.row.sequence);
  }
  return rowsOf(facts).filter((row) => {
    const at = instantOf(row);
    const result = resultOf(row);
    return period.from <= at && at <= period.to && (!failed || !['passed', 'waiting'].includes(result));
  });
}
