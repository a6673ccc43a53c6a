/**
 * Searches the history index in short turns. A turn reads a bounded number of files, so a search through ten years does not delay other
 * searches for long. A search whose caller has gone ends at its next turn.
 */

import { concat } from '#base/bytes.js';
import type { AuditQuery } from '#reporting/history/past-audits.js';
import type { RecordAnswer } from '#reporting/history/past-records.js';
import type { TrendAnswer, TrendQuery, TrendStep } from '#reporting/history/trend.js';
import type { RecordSearch, SearchOptions } from '#rpc/backend.js';
import type { EncodedAudits, HistoryAnswer, HistoryQuery } from './history-messages.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** Has `answerTurn` run on the thread of the index. @param query gets the present size of the log */
export type AskIndex = (query: (size: number) => HistoryQuery) => Promise<HistoryAnswer>;

/** @returns a ListAuditsResponse */
export async function searchAudits(
  ask: AskIndex,
  query: AuditQuery,
  { signal, isPartial = false }: SearchOptions = {},
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for (let audits = query; ;) {
    requireCaller(signal);
    const { encoded, count, next } = (await ask((size) => ({
      kind: 'audits',
      audits,
      size,
      isPartial,
    }))) as EncodedAudits;
    parts.push(encoded);
    if (next === null || isPartial || count === audits.limit)
      return parts.length === 1 ? encoded : concat(parts);
    audits = { ...audits, from: next, limit: audits.limit - count };
  }
}

export async function searchRecords(
  ask: AskIndex,
  query: RecordSearch,
  { signal, isPartial = false }: SearchOptions = {},
): Promise<RecordAnswer & { readonly size: number }> {
  let leaves: readonly number[] = [];
  let size = 0;
  for (let rest = query; ;) {
    requireCaller(signal);
    const { leaves: found, next } = (await ask((now) => {
      // The answer holds for the size at the first turn, since a search from the end never sees later records.
      size ||= now;
      return { kind: 'records', records: { ...rest, end: Math.min(rest.end ?? size, size) } };
    })) as RecordAnswer;
    leaves = query.newest ? [...found, ...leaves] : [...leaves, ...found];
    if (next === null || isPartial || leaves.length === query.limit) return { leaves, next, size };
    rest = {
      ...rest,
      ...(query.newest ? { end: next } : { start: next }),
      limit: query.limit - leaves.length,
    };
  }
}

export async function searchTrend(
  ask: AskIndex,
  query: TrendQuery,
  signal?: AbortSignal,
): Promise<readonly TrendStep[]> {
  let earlier: readonly TrendStep[] = [];
  for (let trend = query; ;) {
    requireCaller(signal);
    const { steps, next } = (await ask(() => ({ kind: 'trend', trend, earlier }))) as TrendAnswer;
    if (next === null) return steps;
    earlier = steps;
    trend = { ...query, from: next };
  }
}

function requireCaller(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw new RpcError('CANCELLED');
}
