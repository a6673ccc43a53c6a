/**
 * Defines a *concern*: an event that affects a subscriber, such as a stop, a stolen key or an incident. src/state-machine/concerns/table.ts
 * lists the kinds.
 */

import type { ConcernKind } from '#state-machine/concerns/table.js';
import type { RecordType } from '#state-machine/records.js';
import type { CborMap } from '#base/cbor.js';
import type { TaiNs } from '#base/time/types.js';

export interface Concern {
  readonly kind: ConcernKind;
  /** The leaf of the record that began the concern. */
  readonly leaf: number;
  /** Empty unless it is about one device, one node or one site. */
  readonly device: string;
  readonly node: string;
  readonly site: string;
  /** The number by which people name an incident or a doubt; 0 for the other kinds. */
  readonly number: number;
  /** A code from src/state-machine/concerns/titles.ts, or empty. */
  readonly cause: string;
  /** The reason in the order that began it, as the notice gives it, or empty. */
  readonly reason: string;
  /** Null if unknown. It lies in the future for an interruption that is only announced. */
  readonly since: TaiNs | null;
  /** Null if the concern has not ended. */
  readonly until: TaiNs | null;
  readonly reported: TaiNs;
  /** Whether the concern applies now. A doubt applies until it is withdrawn, even after its period. */
  readonly open: boolean;
  /** Whether the concern was cancelled, withdrawn, or closed as a mistake. */
  readonly withdrawn: boolean;
  /** The leaf of the last record that changed what the concern says about the past. An ordinary end is not such a change. */
  readonly revised: number;
}

/**
 * The mutable form of a concern, used while the log is read. A concern that names a device belongs to that device's subscriber, whatever
 * `audience` says.
 */
export type TrackedConcern = { -readonly [K in Exclude<keyof Concern, 'kind'>]: Concern[K] } & {
  audience: readonly string[] | 'all';
};

export interface LogRecord {
  readonly leaf: number;
  readonly type: RecordType;
  readonly time: TaiNs;
  readonly map: CborMap;
}

/** Follows the concerns of one kind. It is given the records that the table lists for that kind, in the order of the log. */
export interface ConcernReader {
  add(record: LogRecord): void;
  all(): Iterable<TrackedConcern>;
}

/** An open concern that begins with this record. */
export const beginConcern = (
  { leaf, time }: Pick<LogRecord, 'leaf' | 'time'>,
  more: Partial<TrackedConcern>,
): TrackedConcern => ({
  leaf,
  audience: 'all',
  device: '',
  node: '',
  site: '',
  number: 0,
  cause: '',
  reason: '',
  since: time,
  until: null,
  reported: time,
  open: true,
  withdrawn: false,
  revised: leaf,
  ...more,
});

export function endConcern(concern: TrackedConcern | undefined, time: TaiNs): void {
  if (concern === undefined || concern.until !== null) return;
  concern.until = time;
  concern.open = false;
}
