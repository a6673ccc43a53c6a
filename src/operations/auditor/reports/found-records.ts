/**
 * Lets `taactl` find the records that a monthly report needs through a node's search index over the log. Reading the whole log over a connection
 * would take hours after some years.
 */

import type { ReportLog } from '#reporting/reports/derive.js';
import { firstAt } from '#reporting/reports/scan.js';
import {
  eachRecord,
  findRecords,
  LEAVES_PER_CALL,
  type IndexedLeaf,
  type Log,
} from '../../cluster-client/log/log.js';
import { indexOrScan, scanning, WHOLE_LOG } from '../scanning.js';

/** @param scanned the same log, as the rules of reports read it leaf by leaf */
export const withIndexedRecords = (scanned: ReportLog, log: Log): ReportLog => ({
  ...scanned,
  records: async function* (types, from) {
    const start = 'leaf' in from ? from.leaf : await firstAt(scanned.leaf, from.time, scanned.size);
    yield* eachRecord(scanning(log, WHOLE_LOG), { types }, start, scanned.size, LEAVES_PER_CALL);
  },
  firstRecords: (type, searches) => {
    const searchEach = async (): Promise<readonly IndexedLeaf[]> => {
      const found: IndexedLeaf[] = [];
      for (const { device, start } of searches) {
        const search = { filter: { type, device }, start, end: scanned.size, limit: 1 };
        found.push(...(await findRecords(log, search)));
      }
      return found;
    };
    // Without an index, one pass serves all devices.
    return indexOrScan(log, searchEach, () => scanned.firstRecords(type, searches));
  },
});
