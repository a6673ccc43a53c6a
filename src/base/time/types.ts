/**
 * The types for instants, durations and clock readings that all modules share.
 *
 * There are two time scales. An instant (`TaiNs`) counts nanoseconds of International Atomic Time (TAI),
 * which has no leap seconds, since 1970-01-01T00:00:00 TAI. Monotonic time (`MonoNs`) counts on the host's
 * own oscillator, and means nothing outside the process that read it. Both are bigints at run time. Their
 * types carry a brand, so the compiler refuses a `MonoNs` where a `TaiNs` is expected.
 */

declare const brand: unique symbol;

/** Nanoseconds of International Atomic Time since 1970-01-01T00:00:00 TAI. Range ±2^63. */
export type TaiNs = bigint & { readonly [brand]: 'TaiNs' };

/** Nanoseconds on this process's monotonic clock. Never stored, never sent to another process. */
export type MonoNs = bigint & { readonly [brand]: 'MonoNs' };

/** A signed length of time in nanoseconds. */
export type DurNs = bigint & { readonly [brand]: 'DurNs' };

/** Marks a number of nanoseconds since 1970-01-01T00:00:00 TAI as an instant. It converts nothing. */
export const taiNs = (value: bigint): TaiNs => value as TaiNs;
export const monoNs = (value: bigint): MonoNs => value as MonoNs;
export const durNs = (value: bigint): DurNs => value as DurNs;

/** `value`, limited to the range from `least` to `most`. */
export const clamp = <T extends bigint>(value: T, least: T, most: T): T =>
  value < least ? least : value > most ? most : value;

export const NS_PER_S = 1_000_000_000n;
export const NS_PER_MS = 1_000_000n;
export const NS_PER_US = 1_000n;

/**
 * These lengths are in nanoseconds, like every length of time whose name states no unit. `DAY` has no leap
 * second.
 */
export const MINUTE = 60n * NS_PER_S;
export const HOUR = 60n * MINUTE;
export const DAY = 24n * HOUR;
export const SECONDS_PER_DAY = 86_400n;

/** Lengths in seconds and milliseconds, for POSIX times and timers, which are numbers and not bigints. */
export const HOUR_S = 3_600;
export const DAY_S = 24 * HOUR_S;
export const HOUR_MS = 1_000 * HOUR_S;
export const DAY_MS = 24 * HOUR_MS;

/** An instant that is only known to lie between two bounds: `earliest ≤ truth ≤ latest`. */
export interface TaiInterval {
  readonly earliest: TaiNs;
  readonly latest: TaiNs;
}

/**
 * The states of a node's clock (docs/internals/clock.md). The node serves time only in `synchronised` and
 * `holdover`.
 *
 * Datagrams, shared memory and audit certificates carry a state as its index in this list, so a new state
 * must go at the end. The same holds for `leapStates`, `peerVerdicts` and `referenceAnomalies`.
 */
export const clockStates = [
  'unsynchronised',
  'acquiring',
  'synchronised',
  'holdover',
  'outOfTolerance',
  'disrupted',
  'quarantined',
] as const;
export type ClockState = (typeof clockStates)[number];

/**
 * The error reason for a clock state in which no time is served, or null if time is served. A node whose
 * clock serves no time neither measures nor certifies.
 */
export function clockReason(state: ClockState) {
  switch (state) {
    case 'synchronised':
    case 'holdover':
      return null;
    case 'unsynchronised':
    case 'acquiring':
      return 'CLOCK_NOT_SYNCHRONISED';
    case 'outOfTolerance':
      return 'CLOCK_OUT_OF_TOLERANCE';
    case 'disrupted':
      return 'CLOCK_DISRUPTED';
    case 'quarantined':
      return 'CLOCK_QUARANTINED';
  }
}

/**
 * Whether the peers, or an address of the reference, contradict a clock that still serves time. A node with
 * such a clock must not vouch for any other clock: it certifies nothing, and answers neither NTP nor
 * `GetTime`. TSAs that have a session with the node still get its time, because they compare that time with a
 * second site.
 */
export const isContradicted = ({ peers, isQuestioned }: ClockReading): boolean =>
  peers === 'disagree' || isQuestioned === true;

/**
 * What a clock can know about the next leap second.
 * - `infoStale`: the clock cannot tell whether the next possible leap second will take place.
 * - `doubtful`: the clock still cannot tell, and the midnight in question is near or has passed. Nothing may
 *   be issued.
 */
export const leapStates = ['none', 'announced', 'inProgress', 'infoStale', 'doubtful'] as const;
/** What a clock knows about the next leap second. While it is `doubtful`, nothing may be issued. */
export type LeapState = (typeof leapStates)[number];

/** The verdict of a majority of the nodes on this node's clock; `unknown` while too few answer. */
export const peerVerdicts = ['unknown', 'agree', 'disagree'] as const;
export type PeerVerdict = (typeof peerVerdicts)[number];

/**
 * What the monitors say about the reference. The *reference* is the time source that steers the clock, and a
 * *monitor* is a time source that only checks the clock.
 * - `none`: no monitor contradicts the reference.
 * - `suspected`: at least one monitor contradicts the reference.
 * - `confirmed`: several authenticated monitors agree with each other and contradict the reference. The clock
 *   is then quarantined.
 */
export const referenceAnomalies = ['none', 'suspected', 'confirmed'] as const;
export type ReferenceAnomaly = (typeof referenceAnomalies)[number];

/**
 * One reading of a node's disciplined clock, with everything that an audit certificate has to say about that
 * clock.
 */
export interface ClockReading extends TaiInterval {
  /** Best estimate; `earliest ≤ best ≤ latest`. */
  readonly best: TaiNs;
  /** The monotonic instant for which the reading holds. */
  readonly mono: MonoNs;
  readonly state: ClockState;
  /** Grows by one at every disruption; two readings of different epochs must not be compared. */
  readonly epoch: number;
  /**
   * The number of samples of the reference that the clock has accepted since its start. A later sample in the
   * same epoch confirms a measurement.
   */
  readonly samples: number;
  /** Assumed bound of the oscillator's rate error, parts per billion. */
  readonly rhoPpb: number;
  /** TAI − UTC in whole seconds at `best`. */
  readonly taiMinusUtc: number;
  readonly leap: LeapState;
  /** No monitor source has answered recently, so nothing confirms the reference. */
  readonly unmonitored: boolean;
  readonly anomaly: ReferenceAnomaly;
  readonly peers: PeerVerdict;
  /**
   * The number of comparisons with the peers, since the start, in which a majority agreed with this clock.
   * Two later rounds confirm a measurement.
   */
  readonly peerRounds: number;
  /**
   * Present while an answer from one address of the reference contradicts the clock, and the other addresses
   * have not yet decided which is right. The node audits nobody meanwhile.
   */
  readonly isQuestioned?: true;
  /** Present while the reference is silent. */
  readonly outage?: ReferenceOutage;
}

export interface ReferenceOutage {
  /** Time since the last accepted sample of the reference, which an earlier run of the node may have taken. */
  readonly ageNs: DurNs;
  /**
   * The rate error, in parts per billion, that is assumed for the frequency standard on which the error bound
   * rests. Null if the bound rests on the host's oscillator alone.
   */
  readonly standardPpb: number | null;
}

/** Deferred work, on real or simulated time. */
export interface Timers {
  /** Calls `task` once after at least `delay`; the returned function cancels it. */
  after(delay: DurNs, task: () => void): () => void;
}
