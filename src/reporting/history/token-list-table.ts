/**
 * The table in the history index that finds a device's token lists by the times of their tokens. A list may be recorded days after its
 * tokens were issued, so the list's position in the log does not show those times.
 */

import { recordOf } from '#evidence/log/audit-records.js';
import { tokenListIn } from '#evidence/token-lists.js';
import { extendPeriod, overlaps, type Period } from './period.js';

/** A row is three 64-bit integers: the leaf, and the ends of the period. */
const ROW_BYTES = 24;

/** What the contents of a segment say about its lists. */
export interface TokenListContents extends Period {
  /** In the order of their parts. */
  readonly devices: readonly string[];
}

export class TokenListTables {
  readonly #rows = new Map<string, (Period & { readonly leaf: number })[]>();
  #period: Period | null = null;

  /** Undefined without lists, so that such a segment has the bytes that earlier releases wrote. */
  get contents(): TokenListContents | undefined {
    return this.#period === null ? undefined : { ...this.#period, devices: [...this.#rows.keys()] };
  }

  add(leaf: number, record: Uint8Array): void {
    const list = tokenListIn(recordOf(record));
    if (list === null) return;
    // The window keeps a device from making every search read this segment.
    const from = list.earliest > list.since ? list.earliest : list.since;
    const to = list.latest < list.until ? list.latest : list.until;
    if (from > to) return;
    const rows = this.#rows.get(list.device) ?? [];
    this.#rows.set(list.device, rows);
    rows.push({ leaf, from, to });
    this.#period = extendPeriod(extendPeriod(this.#period, from), to);
  }

  find(device: string, period: Period): readonly number[] {
    return (this.#rows.get(device) ?? []).filter((row) => overlaps(row, period)).map(({ leaf }) => leaf);
  }

  /** One part for each device. */
  encode(): readonly Uint8Array[] {
    return [...this.#rows.values()].map((rows) => {
      const view = new DataView(new ArrayBuffer(rows.length * ROW_BYTES));
      rows
        .flatMap(({ leaf, from, to }) => [BigInt(leaf), from, to])
        .forEach((value, i) => view.setBigInt64(8 * i, value));
      return new Uint8Array(view.buffer);
    });
  }
}

/** `find` in an encoded part. @throws RangeError if it is cut short */
export function findTokenLists(part: Uint8Array, period: Period): readonly number[] {
  const view = new DataView(part.buffer, part.byteOffset, part.length);
  const leaves: number[] = [];
  for (let at = 0; at < part.length; at += ROW_BYTES)
    if (overlaps({ from: view.getBigInt64(at + 8), to: view.getBigInt64(at + 16) }, period))
      leaves.push(Number(view.getBigInt64(at)));
  return leaves;
}
