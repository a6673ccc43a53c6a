/** Builds the compliance table by answering the checks' log queries and evaluating again, until no new query arises. */

import type { ClusterFacts } from './core/cluster-facts.js';
import { Past, type Leaf, type Question } from './core/past.js';
import type { Scheme } from './core/scheme.js';
import { tableOf, type Table } from './core/table.js';

/** Returns the records that match a query, in ascending order. All calls must read a log of the same size. */
export type FindRecords = (question: Question) => Promise<readonly Leaf[]>;

/** Concurrent queries. A node allows each person 32 concurrent calls. */
const AT_ONCE = 8;

export const gatherTable = (scheme: Scheme, facts: ClusterFacts, find: FindRecords): Promise<Table> =>
  gather(find, (past) => tableOf(scheme, facts, past));

/** @param derive a pure function of the log */
export async function gather<T>(find: FindRecords, derive: (past: Past) => T): Promise<T> {
  const past = new Past();
  for (;;) {
    const derived = derive(past);
    const { unanswered } = past;
    if (unanswered.length === 0) return derived;
    const questions = unanswered.values();
    const answerNext = async (): Promise<void> => {
      for (const question of questions) past.answer(question, await find(question));
    };
    await Promise.all(Array.from({ length: AT_ONCE }, answerNext));
  }
}
