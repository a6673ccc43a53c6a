/**
 * Gives compliance checks synchronous access to the log. A query that has no cached result returns nothing and is noted; ../gather.ts then runs the
 * noted queries and evaluates the compliance table again.
 */

import type { PosixSeconds } from '#base/calendar.js';
import type { CborMap } from '#base/cbor.js';
import { CborReader } from '#base/cbor-reader.js';
import type { RecordType } from '#state-machine/records.js';
import type { RecordFilter } from '../../history/subject.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';

export interface PastQuery {
  readonly filter: RecordFilter & { readonly type?: RecordType };
  /** The maximum number of records, counted from the newest. */
  readonly limit: number;
  /** The first leaf to consider. */
  readonly start: number;
  /** Counts `limit` from the oldest record instead. */
  readonly oldest?: boolean;
}

export interface Leaf {
  readonly index: number;
  readonly leaf: Uint8Array;
}

export interface PastRecord {
  readonly leaf: number;
  readonly time: PosixSeconds;
  readonly fields: <T extends RecordType>(type: T) => StrictRecord<T>;
  /** For the parsers that records share with node commands and orders. */
  readonly reader: CborReader;
  /** For the rules that the compliance table shares with monthly reports. */
  readonly map: CborMap;
}

/** Converts TAI ns to POSIX seconds. Checks compare days, so a leap second missing from the built-in table does not matter. */
export const secondsOf = (tai: bigint): PosixSeconds =>
  Number(posixNsFromTai(taiNs(tai), builtinLeapTable) / NS_PER_S);

const FEW_RECORDS = 4;
/** Records per device in one round of audits, with a margin. */
const ROUND = 1.25;

const keyOf = ({ filter: { type, node, device, person }, limit, start, oldest }: PastQuery): string =>
  JSON.stringify([type, node, device, person, limit, start, oldest]);

export class PastRecords {
  readonly #answers = new Map<string, readonly PastRecord[]>();
  readonly #open = new Map<string, PastQuery>();

  /** The newest first. */
  records(filter: PastQuery['filter'], limit: number, start = 0): readonly PastRecord[] {
    return this.#lookUp({ filter, limit, start });
  }

  /** The oldest match among the first `most` records from leaf `start`. A small query is tried first, as it nearly always suffices. */
  firstWhere(
    filter: PastQuery['filter'],
    start: number,
    most: number,
    matches: (record: PastRecord) => boolean,
  ): PastRecord | undefined {
    const among = (limit: number) => this.#lookUp({ filter, limit, start, oldest: true });
    const few = among(FEW_RECORDS);
    return few.findLast(matches) ?? (few.length < FEW_RECORDS ? undefined : among(most).findLast(matches));
  }

  #lookUp(query: PastQuery): readonly PastRecord[] {
    const answer = this.#answers.get(keyOf(query));
    if (answer === undefined) this.#open.set(keyOf(query), query);
    return answer ?? [];
  }

  newest(filter: PastQuery['filter']): PastRecord | undefined {
    return this.records(filter, 1)[0];
  }

  /** The newest match among the last `most` records. A small query is tried first: it nearly always suffices, and records may be sparse. */
  newestWhere(
    filter: PastQuery['filter'],
    most: number,
    matches: (record: PastRecord) => boolean,
  ): PastRecord | undefined {
    const few = this.records(filter, FEW_RECORDS);
    return (
      few.find(matches) ?? (few.length < FEW_RECORDS ? undefined : this.records(filter, most).find(matches))
    );
  }

  /** Like `newest`, per device. Devices are audited in turn, so one query for the last round covers nearly all of them. */
  newestOfEach(type: RecordType, devices: number): (device: string) => PastRecord | undefined {
    const limit = Math.ceil(devices * ROUND);
    const round = this.records({ type }, limit);
    const newest = new Map(round.toReversed().map((record) => [record.reader.text('device'), record]));
    return (device) =>
      newest.get(device) ?? (round.length < limit ? undefined : this.newest({ type, device }));
  }

  get unanswered(): readonly PastQuery[] {
    return [...this.#open.values()];
  }

  /** @param leaves ascending @throws CborError for a leaf that is no record */
  answer(query: PastQuery, leaves: readonly Leaf[]): void {
    const records = leaves.map(({ index, leaf }) => {
      const record = recordOf(leaf) ?? new Map<string, never>();
      const fields: PastRecord['fields'] = (type) => strictFieldsOf(type, record, index);
      const reader = new CborReader(record, `leaf ${index}`);
      return { leaf: index, time: secondsOf(reader.int64('time')), fields, reader, map: record };
    });
    this.#answers.set(keyOf(query), records.reverse());
    this.#open.delete(keyOf(query));
  }
}
