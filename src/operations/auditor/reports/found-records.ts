/**
 * Lets `taactl` find the records that a report needs through a node's history index. Reading the whole log over a connection would take
 * hours after some years.
 */

import { fromHistory, type LogReader } from '../../cluster-client/log-reader.js';
import type { DeviceSearch, PlacedLeaf, ReportLog } from '#reporting/reports/derive.js';
import { firstAt } from '#reporting/reports/scan.js';

/** Records of one type that are held at a time. The token lists of a month can take gigabytes. */
const PAGE = 1_000;

/** @param scanned the same log, scanned as a fallback if no node has its history ready */
export const withIndexedRecords = (scanned: ReportLog, reader: Pick<LogReader, 'find'>): ReportLog => ({
  ...scanned,
  records: async function* (types, from) {
    let start = 'leaf' in from ? from.leaf : await firstAt(scanned.leaf, from.time, scanned.size);
    // Records of several types are sorted together, and are few.
    const limit = types.length === 1 ? PAGE : Infinity;
    for (;;) {
      const page = await findIndexed(reader, types, { start, end: scanned.size, limit });
      yield* page ?? scanned.records(types, { leaf: start });
      const last = page?.length === limit ? page.at(-1) : undefined;
      if (last === undefined) return;
      start = last.index + 1;
    }
  },
  firstRecords: async (type, searches) =>
    (await findFirstRecords(reader, type, searches, scanned.size)) ?? scanned.firstRecords(type, searches),
});

const findIndexed = (
  reader: Pick<LogReader, 'find'>,
  types: readonly string[],
  range: Readonly<{ start: number; end: number; limit: number }>,
): Promise<readonly PlacedLeaf[] | null> =>
  fromHistory(async () => {
    const all: (readonly PlacedLeaf[])[] = [];
    for (const type of types) all.push(await reader.find({ filter: { type }, ...range, newest: false }));
    return all.flat().sort((a, b) => a.index - b.index);
  });

const findFirstRecords = (
  reader: Pick<LogReader, 'find'>,
  type: string,
  searches: readonly DeviceSearch[],
  end: number,
): Promise<readonly PlacedLeaf[] | null> =>
  fromHistory(async () => {
    const found: PlacedLeaf[] = [];
    for (const { device, start } of searches) {
      const filter = { type, device };
      found.push(...(await reader.find({ filter, start, end, limit: 1, newest: false })));
    }
    return found;
  });
