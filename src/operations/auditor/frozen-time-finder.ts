/** Finds the records that were written while cluster time was frozen, without asking a node: in a stored log, or among newly streamed records. */

import { recordOf } from '#evidence/log/audit-records.js';
import { ClockOutages } from '#reporting/history/clock-outages.js';
import { timeAt, type Log, type IndexedLeaf } from '../cluster-client/log/log.js';

/** Takes consecutive records, from any place in the log. The records that show an outage bear its frozen time themselves. */
export class FrozenTimeFinder {
  readonly #outages = new ClockOutages();

  add({ index, leaf }: IndexedLeaf): void {
    this.#outages.add(index, recordOf(leaf) ?? new Map());
  }

  get times(): ReadonlySet<bigint> {
    return new Set(this.#outages.upTo().map(({ frozenTime }) => frozenTime));
  }
}

/** Reads only the part of a stored log that has the times of these records. @param shown in the order of the log */
export async function readFrozenTimes(
  log: Log,
  shown: readonly Pick<IndexedLeaf, 'index'>[],
): Promise<ReadonlySet<bigint>> {
  const [first] = shown;
  const last = shown.at(-1);
  if (first === undefined || last === undefined) return new Set();
  const size = await log.size();
  const start = await log.firstAt(await timeAt(log, first.index), size);
  const end = await log.firstAt((await timeAt(log, last.index)) + 1n, size);
  const finder = new FrozenTimeFinder();
  // The genesis bears the time at which it was written, which may be later than that of the next records.
  for await (const leaf of log.leaves(Math.min(start, first.index), Math.max(end, last.index + 1)))
    finder.add(leaf);
  return finder.times;
}
