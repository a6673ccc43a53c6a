/** Implements `ReportLog`, the view of the log from which monthly reports are derived, with a node's search index (src/reporting/history). */

import { setImmediate as pause } from 'node:timers/promises';
import type { ClockSum } from '../history/clock-sums.js';
import type { AuditAnswer, AuditQuery } from '../history/past-audits.js';
import type { ClockQuery } from '../history/past-clocks.js';
import type { RecordAnswer, RecordQuery } from '../history/past-records.js';
import type { PlacedLeaf, ReportLog } from './derive.js';
import { firstAt, scannedLog, type ReadLeaves } from './scan.js';
import { HOUR } from '#base/time/types.js';

export interface HistoryIndex {
  readonly rows: (query: AuditQuery) => Promise<AuditAnswer>;
  readonly records: (query: RecordQuery) => Promise<RecordAnswer>;
  readonly clocks: (query: ClockQuery) => Promise<readonly ClockSum[]>;
}

/** Rows fetched from the history thread at a time. More would delay this thread's heartbeats. */
const ROWS = 500;
const POSITIONS = 10_000;

/** @param size the number of leaves in the view */
export function indexedLog(read: ReadLeaves, history: HistoryIndex, size: number): ReportLog {
  const scanned = scannedLog(read, size);
  return {
    ...scanned,
    records: recordsFound,
    clocks: async ({ from, to }) =>
      history.clocks({
        start: await firstAt(scanned.leaf, from, size),
        end: await firstAt(scanned.leaf, to, size),
      }),
    audits: async (devices, window, take) => {
      // Between a measurement and its record lies less.
      const period = { from: window.from - HOUR, to: window.to + HOUR };
      for (const device of devices)
        for (let from: number | null = 0; from !== null;) {
          const { audits, next } = await history.rows({ device, period, from, failed: false, limit: ROWS });
          for (const row of audits) if (row.leaf < size) take(row);
          from = next;
          await pause();
        }
    },
  };

  async function* recordsFound(
    types: Parameters<ReportLog['records']>[0],
    from: Parameters<ReportLog['records']>[1],
  ): AsyncGenerator<PlacedLeaf> {
    const start = 'leaf' in from ? from.leaf : await firstAt(scanned.leaf, from.time, size);
    for (let next: number | null = start; next !== null;) {
      const query = { filter: { types }, start: next, end: size, limit: POSITIONS, newest: false };
      const page: RecordAnswer = await history.records(query);
      for (const index of page.leaves) {
        yield { index, leaf: await scanned.leaf(index) };
        await pause();
      }
      next = page.next;
    }
  }
}
