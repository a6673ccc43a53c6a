/**
 * The time types that all modules share. Instants are TAI nanoseconds since 1970-01-01T00:00:00 TAI; the monotonic scale is a node's own
 * oscillator and means nothing outside the process that read it. Brands keep the two apart: adding a TaiNs to a MonoNs does not compile.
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

export const shorter = (a: DurNs, b: DurNs): DurNs => (a < b ? a : b);

export const NS_PER_S = 1_000_000_000n;
export const NS_PER_MS = 1_000_000n;
export const NS_PER_US = 1_000n;

/** In nanoseconds, like every length of time whose name states no unit. A day has no leap second here. */
export const MINUTE = 60n * NS_PER_S;
export const HOUR = 60n * MINUTE;
export const DAY = 24n * HOUR;
export const SECONDS_PER_DAY = 86_400n;

/** For POSIX times and timers, which are numbers. */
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
 * The states of a node's clock. Time is served only in `synchronised` and `holdover`. Datagrams, shared memory and
 * certificates carry a state as its index in this list, so it may only be appended to. The same holds for the lists below.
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

/** Why a clock in this state serves no time, so that its node neither measures nor certifies; null if it does serve. */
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
 * Whether a peer or an address of the reference contradicts a clock that still serves. Such a clock vouches for no other: it certifies
 * nothing, and answers neither NTP nor `GetTime`. Its sessions still get its time, which their clients hold against a second site.
 */
export const isContradicted = ({ peers, isQuestioned }: ClockReading): boolean =>
  peers === 'disagree' || isQuestioned === true;

/**
 * `infoStale`: it is in doubt whether the next possible leap second comes. `doubtful`: that midnight is near, or has passed
 * in doubt, and nothing may be issued.
 */
export const leapStates = ['none', 'announced', 'inProgress', 'infoStale', 'doubtful'] as const;
/** What a clock knows about the next leap second. While it is `doubtful`, nothing may be issued. */
export type LeapState = (typeof leapStates)[number];

/** The verdict of a majority of the nodes on this node's clock; `unknown` while too few answer. */
export const peerVerdicts = ['unknown', 'agree', 'disagree'] as const;
export type PeerVerdict = (typeof peerVerdicts)[number];

/**
 * What the monitor sources say of the reference. `none`: nothing against it. `suspected`: at least one contradicts it.
 * `confirmed`: several authenticated ones agree with each other and contradict it; the clock is then quarantined.
 */
export const referenceAnomalies = ['none', 'suspected', 'confirmed'] as const;
export type ReferenceAnomaly = (typeof referenceAnomalies)[number];

/** One reading of a node's disciplined clock, with everything that a certificate has to say about it. */
export interface ClockReading extends TaiInterval {
  /** Best estimate; `earliest ≤ best ≤ latest`. */
  readonly best: TaiNs;
  /** The monotonic instant for which the reading holds. */
  readonly mono: MonoNs;
  readonly state: ClockState;
  /** Grows by one at every disruption; two readings of different epochs must not be compared. */
  readonly epoch: number;
  /** Accepted reference samples since start; a measurement is confirmed by a later one in the same epoch. */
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
  /** Rounds among the peers, since start, in which a majority agreed; a measurement is confirmed by two later ones. */
  readonly peerRounds: number;
  /** Present while an answer of the reference contradicts the clock, and its other addresses have not decided. Nobody is audited meanwhile. */
  readonly isQuestioned?: true;
  /** Present while the reference is silent. */
  readonly outage?: ReferenceOutage;
}

export interface ReferenceOutage {
  /** Time since the last accepted sample of the reference, which an earlier run of the node may have taken. */
  readonly ageNs: DurNs;
  /** The rate error assumed for the frequency standard on which the bound rests, ppb; null if it rests on the host's oscillator alone. */
  readonly standardPpb: number | null;
}

/** Deferred work, on real or simulated time. */
export interface Timers {
  /** Calls `task` once after at least `delay`; the returned function cancels it. */
  after(delay: DurNs, task: () => void): () => void;
}
