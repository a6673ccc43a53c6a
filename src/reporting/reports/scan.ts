/** Finds the records for a monthly report by scanning a log without a search index, such as a copied data directory. A node uses ./indexed.ts. */

import { setImmediate as pause } from 'node:timers/promises';
import { CborKeyPicker } from '#base/cbor/pick.js';
import type { CborMap } from '#base/cbor.js';
import { auditKeys, factIn } from '../history/audit-row.js';
import { ClockSums, comparisonIn, comparisonKeys } from '../history/clock-sums.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { AuditQueue } from './core/audit-queue.js';
import type { PlacedLeaf, ReportLog } from './derive.js';
import { commonOf } from '#state-machine/records/index.js';

/** Reads between one and `count` leaves from `start`. */
export type ReadLeaves = (start: number, count: number) => Promise<readonly Uint8Array[]>;

const PAGE = 64;

const audit = new CborKeyPicker(auditKeys);
const comparison = new CborKeyPicker(comparisonKeys);
const typeIn = new CborKeyPicker(['type']);
const deviceIn = new CborKeyPicker(['device']);
const timeIn = new CborKeyPicker(['time']);

/** @param size the number of leaves in the view */
export function scannedLog(read: ReadLeaves, size: number): ReportLog {
  const leaf = async (index: number): Promise<Uint8Array> => (await read(index, 1))[0] as Uint8Array;
  const records: ReportLog['records'] = async function* (types, from) {
    const start = 'leaf' in from ? from.leaf : await firstAt(leaf, from.time, size);
    yield* leavesOf(read, start, size, new Set(types));
  };
  return {
    size,
    leaf,
    records,
    audits: async (devices, window, take) => {
      const queues = new Map(devices.map((device) => [device, new AuditQueue(take)]));
      const areEmpty = (): boolean => [...queues.values()].every(({ isEmpty }) => isEmpty);
      const types = ['measurement', 'certificate', 'voided'];
      for await (const { index, leaf: bytes } of records(types, { time: window.from })) {
        const record = audit.pick(bytes);
        const isLate = timeOf(record) >= window.to;
        if (isLate && areEmpty()) break;
        const { type, device = '' } = commonOf(record);
        const queue = queues.get(device);
        // After the window, new measurements are skipped, but the outcomes of earlier audits may still follow.
        if (queue === undefined || (isLate && type === 'measurement')) continue;
        const fact = factIn(index, record);
        if (fact !== null) queue.add(fact);
      }
      for (const queue of queues.values()) queue.finish();
    },
    firstRecords: async (type, searches) => {
      const found: PlacedLeaf[] = [];
      let open = searches;
      for await (const record of records([type], {
        leaf: Math.min(size, ...open.map(({ start }) => start)),
      })) {
        const { device } = commonOf(deviceIn.pick(record.leaf));
        const unanswered = open.filter((search) => search.device !== device || search.start > record.index);
        if (unanswered.length < open.length) found.push(record);
        open = unanswered;
        if (open.length === 0) break;
      }
      return found;
    },
    clocks: async ({ from, to }) => {
      const sums = new ClockSums();
      const start = await firstAt(leaf, from, size);
      const end = await firstAt(leaf, to, size);
      for await (const found of leavesOf(read, start, end, new Set(['clockComparison'])))
        sums.add(comparisonIn(found.index, comparison.pick(found.leaf)));
      return sums.all;
    },
  };
}

const timeOf = (record: CborMap): TaiNs => taiNs(commonOf(record).time ?? 0n);

export const timeOfLeaf = (leaf: Uint8Array): TaiNs => timeOf(timeIn.pick(leaf));

async function* leavesOf(
  read: ReadLeaves,
  start: number,
  end: number,
  types: ReadonlySet<unknown>,
): AsyncGenerator<PlacedLeaf> {
  for (let next = start; next < end;) {
    const leaves = await read(next, Math.min(PAGE, end - next));
    for (const leaf of leaves.slice(0, end - next)) {
      if (types.has(commonOf(typeIn.pick(leaf)).type)) yield { index: next, leaf };
      next += 1;
    }
    // Yields to the event loop, so that a scan inside a node does not block other work.
    await pause();
  }
}

/** Finds the first leaf recorded at or after `time` by binary search, as cluster time never goes back. */
export async function firstAt(
  leaf: (index: number) => Promise<Uint8Array>,
  time: TaiNs,
  size: number,
): Promise<number> {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (timeOfLeaf(await leaf(middle)) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}
