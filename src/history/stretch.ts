/**
 * The history of a node is kept in stretches of the log. What is in one follows from its leaves alone: it never changes, is the same at
 * every node, and can be made again at any time.
 */

import type { CborMap } from '../base/cbor.js';
import { Picker, Repetitions } from '../base/cbor-pick.js';
import { leafHash } from '../verify/log/merkle.js';
import { auditKeys, factIn, instantOf, type AuditFact } from './audit-row.js';
import { AuditTables } from './audit-table.js';
import {
  ClockSums,
  comparisonIn,
  comparisonKeys,
  encodeClockSums,
  type ClockSum,
  type Grain,
} from './clock-sums.js';
import { mentionsOf } from './mentions.js';
import { encodeContents } from './stretch-contents.js';
import { subjectKeys, subjectOf, type RecordFilter, type Subject } from './subject.js';
import { encodeSubjects, matching, SubjectList } from './subject-list.js';

/** Leaves of a whole one: some minutes of a busy cluster, some days of a quiet one. */
export const STRETCH = 1 << 16;

/** What can be asked of one. */
export interface Stretch {
  /** Its first leaf, and the one behind its last. */
  readonly first: number;
  readonly end: number;
  /** When the first and the last of its audits were measured; null without any. */
  readonly measured: Period | null;
  /** In the order of the log, but for the ends, which follow. */
  auditsOf(device: string): readonly AuditFact[];
  /** The leaves of the records that are meant, ascending. */
  leavesAbout(filter: RecordFilter): readonly number[];
  /** @param grain days, unless it is given */
  clocks(grain?: Grain): readonly ClockSum[];
}

/** Both instants belong to it. */
export interface Period {
  readonly from: bigint;
  readonly to: bigint;
}

const subjects = new Picker(subjectKeys);
const audits = new Picker(auditKeys);
const comparisons = new Picker(comparisonKeys);

/**
 * Its leaves are read when something is asked of it: most questions end before they reach the newest. A record that cannot be read
 * is then a plain Error, which nobody takes for the damage of a file.
 * @param stretch what was read of the same leaves for an earlier question
 */
export function stretchOf(
  first: number,
  leaves: readonly Uint8Array[],
  stretch = new GrowingStretch(first),
): Stretch {
  const read = (): GrowingStretch => {
    try {
      for (const leaf of leaves.slice(stretch.end - first)) stretch.add(leaf);
    } catch (cause) {
      throw new Error(`record ${stretch.end} cannot be read`, { cause });
    }
    return stretch;
  };
  return {
    first,
    end: first + leaves.length,
    get measured() {
      return read().measured;
    },
    auditsOf: (device) => read().auditsOf(device),
    leavesAbout: (filter) => read().leavesAbout(filter),
    clocks: (grain) => read().clocks(grain),
  };
}

/** One that is being read. */
export class GrowingStretch implements Stretch {
  readonly first: number;
  readonly #audits = new Map<string, AuditFact[]>();
  readonly #subjects = new SubjectList();
  readonly #clocks = { day: new ClockSums(), minutes: new ClockSums() };
  readonly #repetitions = new Repetitions();
  #subject: Subject | null = null;
  #measured: Period | null = null;
  #last: Uint8Array = new Uint8Array(0);

  constructor(first: number) {
    this.first = first;
  }

  get end(): number {
    return this.first + this.#subjects.places.length;
  }

  get measured(): Period | null {
    return this.#measured;
  }

  /** RFC 6962 leaf hash of its last leaf. */
  get lastHash(): Uint8Array {
    return leafHash(this.#last);
  }

  /** @throws CborError for a record of an audit or a comparison that cannot be read */
  add(leaf: Uint8Array): void {
    // Most records of a busy laboratory are like the one before them and about no device: one look is enough.
    if (!this.#repetitions.isRepeatedBy(leaf)) this.#subject = null;
    const subject = (this.#subject ??= subjectOf(subjects.pick(leaf)));
    const fact = subject.device === '' ? null : factIn(this.end, audits.pick(leaf));
    if (subject.type === 'clockComparison') this.#addComparison(comparisons.pick(leaf));
    this.#subjects.add(subject);
    this.#last = leaf;
    if (fact === null) return;
    const device = fact.kind === 'measured' ? fact.row.device : fact.device;
    const known = this.#audits.get(device);
    if (known === undefined) this.#audits.set(device, [fact]);
    else known.push(fact);
    if (fact.kind === 'measured') this.#measured = including(this.#measured, instantOf(fact.row));
  }

  #addComparison(record: CborMap): void {
    this.#clocks.day.add(comparisonIn(this.end, record, 'day'));
    this.#clocks.minutes.add(comparisonIn(this.end, record, 'minutes'));
  }

  auditsOf(device: string): readonly AuditFact[] {
    return this.#audits.get(device) ?? [];
  }

  leavesAbout(filter: RecordFilter): readonly number[] {
    return matching(this.#subjects, filter).map((record) => this.first + record);
  }

  clocks(grain: Grain = 'day'): readonly ClockSum[] {
    return this.#clocks[grain].all;
  }

  /** Its contents, subjects and clocks, and the audits of each device: what src/store keeps as the parts of one file. */
  encode(): readonly Uint8Array[] {
    const tables = new AuditTables();
    const audits = [...this.#audits.values()].map((facts) => tables.encode(facts));
    const contents = encodeContents({
      first: this.first,
      end: this.end,
      lastHash: this.lastHash,
      measured: this.#measured,
      mentions: mentionsOf(this.#subjects.subjects),
      devices: [...this.#audits.keys()],
      ...tables.inCommon,
    });
    const clocks = [this.clocks('day'), this.clocks('minutes')].map(encodeClockSums);
    return [contents, encodeSubjects(this.#subjects), ...clocks, ...audits];
  }
}

const including = (period: Period | null, at: bigint): Period => ({
  from: period === null || at < period.from ? at : period.from,
  to: period === null || at > period.to ? at : period.to,
});
