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
import { recordOf } from '../../verify/audit-records.js';

export interface Question {
  readonly filter: RecordFilter & { readonly type?: RecordType };
  /** So many of the newest. */
  readonly limit: number;
  /** None before this leaf. */
  readonly start: number;
}

export interface Leaf {
  readonly index: number;
  readonly leaf: Uint8Array;
}

export interface PastRecord {
  readonly leaf: number;
  readonly time: PosixSeconds;
  readonly fields: CborReader;
}

/** Days are compared here: a leap second that this program does not know of changes nothing. */
export const secondsOf = (tai: bigint): PosixSeconds =>
  Number(posixNsFromTai(taiNs(tai), builtinLeapTable) / NS_PER_S);

const keyOf = ({ filter: { type, node, device, person }, limit, start }: Question): string =>
  JSON.stringify([type, node, device, person, limit, start]);

export class Past {
  readonly #answers = new Map<string, readonly PastRecord[]>();
  readonly #open = new Map<string, Question>();

  /** The newest first. */
  records(filter: Question['filter'], limit: number, start = 0): readonly PastRecord[] {
    const key = keyOf({ filter, limit, start });
    const answer = this.#answers.get(key);
    if (answer === undefined) this.#open.set(key, { filter, limit, start });
    return answer ?? [];
  }

  newest(filter: Question['filter']): PastRecord | undefined {
    return this.records(filter, 1)[0];
  }

  get unanswered(): readonly Question[] {
    return [...this.#open.values()];
  }

  /** @param leaves ascending @throws CborError for a leaf that is no record */
  answer(question: Question, leaves: readonly Leaf[]): void {
    const records = leaves.map(({ index, leaf }) => {
      const fields = new CborReader(recordOf(leaf) ?? new Map(), `leaf ${index}`);
      return { leaf: index, time: secondsOf(fields.int64('time')), fields };
    });
    this.#answers.set(keyOf(question), records.reverse());
    this.#open.delete(keyOf(question));
  }
}
