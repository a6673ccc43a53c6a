/** Reads a segment of the history index (./segment.ts) from a file. Only the parts that a query needs are read. */

import { auditTypes, type AuditFact } from './audit-row.js';
import { decodeAudits } from './audit-table.js';
import { decodeClockSums, type ClockSum, type ClockSumResolution } from './clock-sums.js';
import { decodeContents, type SegmentContents } from './segment-contents.js';
import type { Period, Segment } from './segment.js';
import { decodeSubjects, matchingRecords } from './subject-list.js';
import { mayMatchFilter, type RecordFilter } from './subject.js';
import { findTokenLists } from './token-list-table.js';
import { overlaps } from './period.js';

/** Part numbers. From `DEVICES` on follow one part for each audited device, and then one for each device with token lists. */
const CONTENTS = 0;
const SUBJECTS = 1;
const CLOCKS = { day: 2, minutes: 3 };
const DEVICES = 4;

/** Reads one of the parts that `SegmentBuilder.encode` made. */
export type ReadPart = (part: number) => Uint8Array;

/** A segment's position and coverage, small enough to keep in memory for thousands of segments. */
export type SegmentOutline = Pick<SegmentContents, 'first' | 'end' | 'lastHash' | 'measured' | 'mentions'> & {
  /** Whether it holds a record of an audit of this device. */
  readonly hasAuditsOf?: (device: string) => boolean;
  /** The times of the tokens in its lists. */
  readonly listed?: Period | undefined;
};

/** What a query knows about one or more segments without reading a file. */
export type SegmentSummary = Omit<SegmentOutline, 'lastHash'>;

/** Returns false only if no record can match. The years before a device joined cost no reads, because they have no audit of it. */
export function mayHoldRecords({ mentions, hasAuditsOf }: SegmentSummary, filter: RecordFilter): boolean {
  const { type, device } = filter;
  if (!mayMatchFilter(mentions, filter)) return false;
  if (device === undefined || hasAuditsOf?.(device) !== false) return true;
  const types = (type === undefined ? filter.types : [type])?.filter((one) => !auditTypes.includes(one));
  return mayMatchFilter(mentions, { ...filter, type: undefined, types });
}

/** One bit for each device, because ten years of 4,096 devices are too many ids for the memory of the thread. */
function deviceSet(devices: readonly string[], numbers: Map<string, number>): (device: string) => boolean {
  const bits = new Uint8Array(Math.ceil((numbers.size + devices.length) / 8));
  for (const device of devices) {
    const number = numbers.get(device) ?? numbers.size;
    numbers.set(device, number);
    bits[number >> 3] = (bits[number >> 3] ?? 0) | (1 << (number & 7));
  }
  return (device) => {
    const number = numbers.get(device);
    return number !== undefined && ((bits[number >> 3] ?? 0) & (1 << (number & 7))) !== 0;
  };
}

/** @param numbers of the devices, shared by the outlines of one log @throws CborError */
export function readSegmentOutline(read: ReadPart, numbers = new Map<string, number>()): SegmentOutline {
  const { first, end, lastHash, measured, mentions, devices, tokenLists } = decodeContents(read(CONTENTS));
  return {
    first,
    end,
    lastHash,
    measured,
    mentions,
    hasAuditsOf: deviceSet(devices, numbers),
    listed: tokenLists && { from: tokenLists.from, to: tokenLists.to },
  };
}

export class StoredSegment implements Segment {
  readonly first: number;
  readonly end: number;
  readonly measured: Period | null;
  readonly summary: SegmentSummary;
  readonly #read: ReadPart;

  /** The methods throw CborError or RangeError if a part is damaged, and pass on whatever `read` throws. */
  constructor(summary: SegmentSummary, read: ReadPart) {
    this.first = summary.first;
    this.end = summary.end;
    this.measured = summary.measured;
    this.summary = summary;
    this.#read = read;
  }

  auditsOf(device: string): readonly AuditFact[] {
    if (this.summary.hasAuditsOf?.(device) === false) return [];
    const contents = decodeContents(this.#read(CONTENTS));
    const place = contents.devices.indexOf(device);
    return place < 0 ? [] : decodeAudits(this.#read(DEVICES + place), device, contents);
  }

  leavesAbout(filter: RecordFilter): readonly number[] {
    if (!mayHoldRecords(this.summary, filter)) return [];
    return matchingRecords(decodeSubjects(this.#read(SUBJECTS)), filter).map((record) => this.first + record);
  }

  tokenListsOf(device: string, period: Period): readonly number[] {
    if (!overlaps(this.summary.listed, period)) return [];
    const { devices, tokenLists } = decodeContents(this.#read(CONTENTS));
    const place = tokenLists?.devices.indexOf(device) ?? -1;
    return place < 0 ? [] : findTokenLists(this.#read(DEVICES + devices.length + place), period);
  }

  clocks(grain: ClockSumResolution = 'day'): readonly ClockSum[] {
    return decodeClockSums(this.#read(CLOCKS[grain]));
  }
}
