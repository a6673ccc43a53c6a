/** Finds records by type through a node's history index. Scanning the whole log would take hours after some years. */

import type { LogReader } from '../../client/log-reader.js';
import type { PlacedLeaf, ReportLog } from '../../report/derive.js';
import { firstAt } from '../../report/scan.js';
import { RpcError } from '../../wire/rpc-error.js';

/** @param scanned the same log, scanned as a fallback if no node has its history ready */
export const withIndexedRecords = (scanned: ReportLog, reader: Pick<LogReader, 'find'>): ReportLog => ({
  ...scanned,
  records: async function* (types, from) {
    const start = 'leaf' in from ? from.leaf : await firstAt(scanned.leaf, from.time, scanned.size);
    yield* (await findIndexed(reader, types, start, scanned.size)) ?? scanned.records(types, { leaf: start });
  },
});

async function findIndexed(
  reader: Pick<LogReader, 'find'>,
  types: readonly string[],
  start: number,
  end: number,
): Promise<readonly PlacedLeaf[] | null> {
  try {
    const all: (readonly PlacedLeaf[])[] = [];
    for (const type of types)
      all.push(await reader.find({ filter: { type }, start, end, limit: Infinity, newest: false }));
    return all.flat().sort((a, b) => a.index - b.index);
  } catch (error) {
    if (error instanceof RpcError && ['CATCHING_UP', 'METHOD_UNKNOWN'].includes(error.reason)) return null;
    throw error;
  }
}
