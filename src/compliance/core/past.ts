/**
 * Synchronous access to the log for compliance checks. A query that has no cached answer returns nothing and is noted; ../gather.ts then
 * answers the noted queries and evaluates the table again.
 */

import type { PosixSeconds } from '../../base/calendar.js';
import { CborReader } from '../../base/cbor-reader.js';
import type { RecordType } from '../../authority/records.js';
import type { RecordFilter } from '../../history/subject.js';
import { builtinLeapTable, posixNsFromTai } from '../../time/leap-table.js';
import { NS_PER_S, taiNs } from '../../time/types.js';
import { recordOf } from '../../verify/log/audit-records.js';
import { strictFieldsOf, type StrictRecord } from '../../authority/records/index.js';

export interface Question {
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
}

/** Converts TAI ns to POSIX seconds. Checks compare days, so a leap second missing from the built-in table does not matter. */
export const secondsOf = (tai: bigint): PosixSeconds =>
  Number(posixNsFromTai(taiNs(tai), builtinLeapTable) / NS_PER_S);

const FEW_RECORDS = 4;
/** Records per device in one round of audits, with a margin. */
const ROUND = 1.25;

const keyOf = ({ filter: { type, node, device, person }, limit, start, oldest }: Question): string =>
  JSON.stringify([type, node, device, person, limit, start, oldest]);

export class Past {
  readonly #answers = new Map<string, readonly PastRecord[]>();
  readonly #open = new Map<string, Question>();

  /** The newest first. */
  records(filter: Question['filter'], limit: number, start = 0): readonly PastRecord[] {
    return this.#ask({ filter, limit, start });
  }

  /** The oldest match among the first `most` records from leaf `start`. A small query is tried first, as it nearly always suffices. */
  firstWhere(
    filter: Question['filter'],
    start: number,
    most: number,
    isMeant: (record: PastRecord) => boolean,
  ): PastRecord | undefined {
    const among = (limit: number) => this.#ask({ filter, limit, start, oldest: true });
    const few = among(FEW_RECORDS);
    return few.findLast(isMeant) ?? (few.length < FEW_RECORDS ? undefined : among(most).findLast(isMeant));
  }

  #ask(question: Question): readonly PastRecord[] {
    const answer = this.#answers.get(keyOf(question));
    if (answer === undefined) this.#open.set(keyOf(question), question);
    return answer ?? [];
  }

  newest(filter: Question['filter']): PastRecord | undefined {
    return this.records(filter, 1)[0];
  }

  /** The newest match among the last `most` records. A small query is tried first: it nearly always suffices, and records may be sparse. */
  newestWhere(
    filter: Question['filter'],
    most: number,
    isMeant: (record: PastRecord) => boolean,
  ): PastRecord | undefined {
    const few = this.records(filter, FEW_RECORDS);
    return (
      few.find(isMeant) ?? (few.length < FEW_RECORDS ? undefined : this.records(filter, most).find(isMeant))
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

  get unanswered(): readonly Question[] {
    return [...this.#open.values()];
  }

  /** @param leaves ascending @throws CborError for a leaf that is no record */
  answer(question: Question, leaves: readonly Leaf[]): void {
    const records = leaves.map(({ index, leaf }) => {
      const record = recordOf(leaf) ?? new Map<string, never>();
      const fields: PastRecord['fields'] = (type) => strictFieldsOf(type, record, index);
      const reader = new CborReader(record, `leaf ${index}`);
      return { leaf: index, time: secondsOf(reader.int64('time')), fields, reader };
    });
    this.#answers.set(keyOf(question), records.reverse());
    this.#open.delete(keyOf(question));
  }
}
