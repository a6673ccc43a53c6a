/**
 * Computes a reading at any later instant from the state that the clock's worker last published. Pure and cheap, because it
 * runs on every call of `reading()`, in every thread. So the bound grows and the state is lowered even if the worker is dead.
 */

import { taiMinusUtcAt, type LeapTable } from '#base/time/leap-table.js';
import {
  durNs,
  monoNs,
  NS_PER_S,
  taiNs,
  type ClockReading,
  type ClockState,
  type LeapState,
  type MonoNs,
  type PeerVerdict,
  type ReferenceAnomaly,
  type TaiNs,
} from '#base/time/types.js';
import { boundAt, type Bound } from './bound.js';
import { servingState, type MachineLimits } from './machine.js';
import { overlayAt, type Overlay } from './overlay.js';

export interface PublishedClockState {
  readonly state: ClockState;
  readonly epoch: number;
  readonly samples: number;
  /** Null until the first sample of an epoch. */
  readonly known: {
    readonly bound: Bound;
    readonly overlay: Overlay;
    readonly lastSampleMono: MonoNs;
    /** Present if a frequency standard has narrowed the bound since that sample: the rate error assumed for it. */
    readonly standardPpb?: number;
  } | null;
  readonly limits: MachineLimits;
  readonly leap: LeapState;
  readonly unmonitored: boolean;
  readonly anomaly: ReferenceAnomaly;
  readonly peers: PeerVerdict;
  /** Number of rounds since start in which a majority of the cluster agreed with this clock. */
  readonly peerRounds: number;
  /** As in a reading. */
  readonly isQuestioned?: true;
}

/**
 * After this time without a heartbeat (seven missed ones) the worker counts as stalled, and readings are in holdover at best. Together with
 * the check interval in ../stall-monitor.ts it is less than a second.
 */
export const WORKER_STALL_NS = 700_000_000n;

const EARLIEST_UNKNOWN = taiNs(-(2n ** 63n));
const LATEST_UNKNOWN = taiNs(2n ** 63n - 1n);

function unknownReading(
  published: PublishedClockState,
  mono: MonoNs,
  table: LeapTable,
  rhoPpb: number,
): ClockReading {
  return {
    earliest: EARLIEST_UNKNOWN,
    best: taiNs(0n),
    latest: LATEST_UNKNOWN,
    mono,
    state: published.state,
    epoch: published.epoch,
    samples: published.samples,
    rhoPpb,
    taiMinusUtc: (table.entries.at(-1) ?? table.entries[0]).taiMinusUtc,
    leap: published.leap,
    unmonitored: published.unmonitored,
    anomaly: published.anomaly,
    peers: published.peers,
    peerRounds: published.peerRounds,
  };
}

/**
 * The instants of a reading, before its state is determined. If `best` lies outside the bound, the bound is widened; `best` is
 * never moved.
 */
export function knownAt(
  known: NonNullable<PublishedClockState['known']>,
  mono: MonoNs,
): { earliest: TaiNs; best: TaiNs; latest: TaiNs } {
  // Another thread may have read its clock just before the worker published. Then the instant of the bound counts.
  const at = mono > known.bound.mono ? mono : known.bound.mono;
  const { lo, hi } = boundAt(known.bound, at);
  const best = overlayAt(known.overlay, at);
  const earliest = at + lo;
  const latest = at + hi;
  return {
    earliest: taiNs(earliest < best ? earliest : best),
    best,
    latest: taiNs(latest > best ? latest : best),
  };
}

/** The bound on TAA − UTC(NICT) that the policy limits: the longer side of the interval, since `best` need not be its middle. */
export function halfWidthOf(reading: { earliest: TaiNs; best: TaiNs; latest: TaiNs }): bigint {
  const below = reading.best - reading.earliest;
  const above = reading.latest - reading.best;
  return below > above ? below : above;
}

/** The last instant, to a second and not before `from`, up to which the half-width stays within `limitNs` without further samples. */
export function lastWithin(
  known: NonNullable<PublishedClockState['known']>,
  from: MonoNs,
  limitNs: bigint,
): MonoNs {
  const isWithin = (mono: bigint): boolean => halfWidthOf(knownAt(known, monoNs(mono))) <= limitNs;
  // The half-width is convex while the served time is slewed, and again afterwards. So it crosses the limit once in each part at most.
  const slewEnds = known.overlay.untilMono;
  const endsInSlew = slewEnds > from && !isWithin(slewEnds);
  let within: bigint = slewEnds > from && !endsInSlew ? slewEnds : from;
  // The interval grows by ρ on either side, whatever the served time does.
  let beyond = endsInSlew ? slewEnds : within + (limitNs * NS_PER_S) / known.bound.rhoPpb + NS_PER_S;
  while (beyond - within > NS_PER_S) {
    const middle = (within + beyond) / 2n;
    if (isWithin(middle)) within = middle;
    else beyond = middle;
  }
  return monoNs(within);
}

/**
 * @param heartbeat the worker's last heartbeat, monotonic
 * @param floor the last time served in this epoch, a lower limit for the reading; null if none
 */
export function readingAt(
  published: PublishedClockState,
  mono: MonoNs,
  heartbeat: MonoNs,
  table: LeapTable,
  floor: TaiNs | null,
): ClockReading {
  const { known, limits } = published;
  if (known === null) return unknownReading(published, mono, table, 0);
  let instants = knownAt(known, mono);
  if (floor !== null && instants.best < floor) {
    instants = { ...instants, best: floor, latest: instants.latest > floor ? instants.latest : floor };
  }
  let state = published.state;
  const ageNs = durNs(mono - known.lastSampleMono);
  const stalled = mono - heartbeat > WORKER_STALL_NS;
  if (state === 'synchronised' || state === 'holdover') {
    const serving = servingState(ageNs <= limits.staleAfterNs, halfWidthOf(instants), limits).state;
    // A reader only lowers the state. Only the worker raises it, with a record.
    if (serving === 'outOfTolerance' || state === 'synchronised') state = serving;
    if (state === 'synchronised' && stalled) state = 'holdover';
  }
  const reading: ClockReading = {
    earliest: instants.earliest,
    best: instants.best,
    latest: instants.latest,
    mono,
    state,
    epoch: published.epoch,
    samples: published.samples,
    rhoPpb: Number(known.bound.rhoPpb),
    taiMinusUtc: taiMinusUtcAt(instants.best, table),
    leap: published.leap,
    unmonitored: published.unmonitored,
    anomaly: published.anomaly,
    // A stalled worker hears nothing from its peers, so its last verdict is out of date.
    peers: stalled ? 'unknown' : published.peers,
    peerRounds: published.peerRounds,
    ...(published.isQuestioned && { isQuestioned: true }),
  };
  const { standardPpb = null } = known;
  if (ageNs <= limits.staleAfterNs && standardPpb === null) return reading;
  return { ...reading, outage: { ageNs, standardPpb } };
}
