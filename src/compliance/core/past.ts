/**
 * The log as checks see it: they ask for the newest records of some kind, and never wait. A question without an answer gives nothing and
 * is noted; whoever can read the log answers those, and has the table made again (../gather.ts).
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
  /** So many of the newest. */
  readonly limit: number;
  /** None before this leaf. */
  readonly start: number;
  /** So many of the oldest instead. */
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

/** Days are compared here: a leap second that this program does not know of changes nothing. */
export const secondsOf = (tai: bigint): PosixSeconds =>
  Number(posixNsFromTai(taiNs(tai), builtinLeapTable) / NS_PER_S);

const FEW_RECORDS = 4;
/** Records for each device that make a round, with some to spare. */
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

  /** The oldest of the first `most` from a leaf on that is meant. It is nearly always among the first few. */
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

  /** The newest of the last `most` that is meant. It is nearly always among the last few, and each may lie far from the next. */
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

  /** As `newest`, for so many devices. They take turns, so that one question for the last round answers for nearly all. */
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
