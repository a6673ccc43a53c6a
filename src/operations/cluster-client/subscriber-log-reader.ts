/** A subscriber's view of the log: only the records of one of its devices. */

import { min } from '#base/time/arithmetic.js';
import { DAY } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { OWN_AUDITS_DAYS } from '#platform/wire/past-audits.js';
import type { Connection } from './connection.js';
import { LogReader, type RecordSearch } from './log-reader.js';
import { commonOf } from '#state-machine/records/index.js';

/** Most searches want only the next record, so pages start small. */
const FIRST_PAGE = 4;
const PAGE = 256;

export class SubscriberLogReader extends LogReader {
  readonly #connection: Connection;
  readonly #device: string;

  constructor(connection: Connection, device: string) {
    super(connection);
    this.#connection = connection;
    this.#device = device;
  }

  /** Yields the device's records among the leaves `start` … `end − 1`. */
  override async *leaves(start: number, end: number): AsyncGenerator<{ index: number; leaf: Uint8Array }> {
    for (let next = start, limit = FIRST_PAGE; ; limit = Math.min(4 * limit, PAGE)) {
      const page = await this.#find(next, end, limit);
      yield* page;
      const last = page[limit - 1];
      if (last === undefined) return;
      next = last.index + 1;
    }
  }

  /** Searches up to `SCAN_LEAVES` leaves, which a node answers also without its index. */
  scan(filter: RecordSearch['filter'], start: number, end: number): ReturnType<LogReader['find']> {
    return this.find({ filter, start, end, limit: end - start, newest: false, requiresEnd: true });
  }

  /** Without the node's index, this finds the index after the device's last record before `time`, which is the same for this device. */
  override async firstAt(time: bigint, size: number): Promise<number> {
    const told = await super.firstAt(time, size, this.#device);
    if (told !== null) return told;
    let low = 0;
    let high = size;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const [next] = await this.#find(middle, high, 1);
      if (next !== undefined && (commonOf(recordOf(next.leaf)).time ?? 0n) < time) low = next.index + 1;
      else high = middle;
    }
    return low;
  }

  /** Splits the period, because a node serves a subscriber at most `OWN_AUDITS_DAYS` per call. */
  override async audits(query: Parameters<LogReader['audits']>[0]): ReturnType<LogReader['audits']> {
    const { value } = await this.#connection.call('GetStatus', {});
    // No audit is dated much ahead of cluster time.
    const last = min(query.period.to, BigInt(value.clusterTimeTaiNs) + DAY);
    const span = BigInt(OWN_AUDITS_DAYS) * DAY;
    const parts: Awaited<ReturnType<LogReader['audits']>>[] = [];
    for (let from = query.period.from; from <= last; from += span)
      parts.push(await super.audits({ ...query, period: { from, to: min(from + span - 1n, last) } }));
    return parts.flat().sort((a, b) => a.leaf - b.leaf);
  }

  #find(start: number, end: number, limit: number): ReturnType<LogReader['find']> {
    return this.find({ filter: { device: this.#device }, start, end, limit, newest: false });
  }
}
