/** A stretch of the log whose parts lie somewhere else: only those that a question needs are read. */

import { auditTypes, type AuditFact } from './audit-row.js';
import { decodeAudits } from './audit-table.js';
import { decodeClockSums, type ClockSum, type Grain } from './clock-sums.js';
import { mayBeAbout } from './mentions.js';
import { decodeContents, type Contents } from './stretch-contents.js';
import type { Period, Stretch } from './stretch.js';
import { decodeSubjects, matching } from './subject-list.js';
import type { RecordFilter } from './subject.js';

/** The parts before those of the devices. */
const CONTENTS = 0;
const SUBJECTS = 1;
const CLOCKS = { day: 2, minutes: 3 };
const DEVICES = 4;

/** Reads one part of what `GrowingStretch.encode` made. */
export type ReadPart = (part: number) => Uint8Array;

/** Where it lies and what it covers, to keep at hand for each of thousands. */
export type Outline = Pick<Contents, 'first' | 'end' | 'lastHash' | 'measured' | 'mentions'>;

/** @throws CborError */
export function outlineOf(read: ReadPart): Outline {
  const { first, end, lastHash, measured, mentions } = decodeContents(read(CONTENTS));
  return { first, end, lastHash, measured, mentions };
}

export class StoredStretch implements Stretch {
  readonly first: number;
  readonly end: number;
  readonly measured: Period | null;
  readonly #mentions: string;
  readonly #read: ReadPart;

  /** Its methods throw CborError or RangeError if a part is not what was stored, and whatever `read` throws. */
  constructor({ first, end, measured, mentions }: Omit<Outline, 'lastHash'>, read: ReadPart) {
    this.first = first;
    this.end = end;
    this.measured = measured;
    this.#mentions = mentions;
    this.#read = read;
  }

  auditsOf(device: string): readonly AuditFact[] {
    const contents = decodeContents(this.#read(CONTENTS));
    const place = contents.devices.indexOf(device);
    return place < 0 ? [] : decodeAudits(this.#read(DEVICES + place), device, contents);
  }

  leavesAbout(filter: RecordFilter): readonly number[] {
    if (!mayBeAbout(this.#mentions, filter) || this.#lacksAudits(filter)) return [];
    return matching(decodeSubjects(this.#read(SUBJECTS)), filter).map((record) => this.first + record);
  }

  /** The contents are a small part: a device that was never audited must not cost the subjects of the whole log. */
  #lacksAudits({ type = '', device }: RecordFilter): boolean {
    if (device === undefined || !auditTypes.includes(type)) return false;
    return !decodeContents(this.#read(CONTENTS)).devices.includes(device);
  }

  clocks(grain: Grain = 'day'): readonly ClockSum[] {
    return decodeClockSums(this.#read(CLOCKS[grain]));
  }
}
