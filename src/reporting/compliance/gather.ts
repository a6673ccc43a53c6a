/** Builds the compliance table by answering the checks' log queries and evaluating again, until no new query arises. */

import type { ClusterFacts } from './core/cluster-facts.js';
import { PastRecords, type Leaf, type PastQuery } from './core/past-records.js';
import type { Scheme } from './core/scheme.js';
import { tableOf, type Table } from './core/table.js';

/** Returns the records that match a query, in ascending order. All calls must read a log of the same size. */
export type FindRecords = (query: PastQuery) => Promise<readonly Leaf[]>;

/** Concurrent queries. A node allows each person 32 concurrent calls. */
const CONCURRENCY = 8;

export const gatherTable = (scheme: Scheme, facts: ClusterFacts, find: FindRecords): Promise<Table> =>
  gather(find, (past) => tableOf(scheme, facts, past));

/** @param derive a pure function of the log */
export async function gather<T>(find: FindRecords, derive: (past: PastRecords) => T): Promise<T> {
  const past = new PastRecords();
  for (;;) {
    const derived = derive(past);
    const { unanswered } = past;
    if (unanswered.length === 0) return derived;
    const queries = unanswered.values();
    const answerNext = async (): Promise<void> => {
      for (const query of queries) past.answer(query, await find(query));
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, answerNext));
  }
}
