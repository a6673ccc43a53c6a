/**
 * Computes what the node's clock reads at a given instant, for every thread that needs the time. The clock's
 * own thread, the *worker*, publishes its state from time to time, and a reader extrapolates from the last
 * published state.
 *
 * The computation runs on every call of `reading()`, so it is pure and cheap. Because each reader does the
 * computation itself, the error bound keeps growing and the state gets worse even if the worker has stalled
 * or died.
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

/** What the worker publishes for the readers. `ClockReading` explains the fields that have the same names. */
export interface PublishedClockState {
  readonly state: ClockState;
  readonly epoch: number;
  readonly samples: number;
  /** Null until the first sample of an epoch. */
  readonly known: {
    /** The interval that contains TAI − monotonic time, and how fast that interval grows. */
    readonly bound: Bound;
    /** Gives the best estimate, which is the time that is served. */
    readonly overlay: Overlay;
    readonly lastSampleMono: MonoNs;
    /**
     * The rate error that is assumed for the frequency standard. Present only if the standard has narrowed
     * the bound since the last sample.
     */
    readonly standardPpb?: number;
  } | null;
  readonly limits: MachineLimits;
  readonly leap: LeapState;
  readonly unmonitored: boolean;
  readonly anomaly: ReferenceAnomaly;
  readonly peers: PeerVerdict;
  /** Number of rounds since start in which a majority of the cluster agreed with this clock. */
  readonly peerRounds: number;
  /** Present while an answer of the reference contradicts the clock, and the matter is undecided. */
  readonly isQuestioned?: true;
}

/**
 * After this time without a heartbeat, which is seven missed heartbeats, the worker counts as stalled, and a
 * reading is in `holdover` at best. This time plus the check interval of ../stall-monitor.ts is less than a
 * second.
 */
export const WORKER_STALL_NS = 700_000_000n;

const EARLIEST_UNKNOWN = taiNs(-(2n ** 63n));
const LATEST_UNKNOWN = taiNs(2n ** 63n - 1n);

/** The reading of a clock that has no sample: its interval contains every instant. */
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
 * The earliest, best and latest time at the instant `mono`. If `best` lies outside the bound, the interval is
 * widened to include it; `best` is never moved.
 */
export function knownAt(
  known: NonNullable<PublishedClockState['known']>,
  mono: MonoNs,
): { earliest: TaiNs; best: TaiNs; latest: TaiNs } {
  // Another thread may have read `mono` just before the worker published this bound. Use the bound's own
  // instant then.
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

/**
 * The largest possible error of `best`, which is the bound on TAA − UTC(NICT) that the policy limits. It is
 * the longer side of the interval, since `best` need not be the middle. For example, an interval from 2 ms
 * before `best` to 5 ms after it gives 5 ms.
 */
export function halfWidthOf(reading: { earliest: TaiNs; best: TaiNs; latest: TaiNs }): bigint {
  const below = reading.best - reading.earliest;
  const above = reading.latest - reading.best;
  return below > above ? below : above;
}

/**
 * Predicts until when the half-width stays within `limitNs` if no further sample arrives. The result is exact
 * to a second, and never before `from`.
 */
export function lastWithin(
  known: NonNullable<PublishedClockState['known']>,
  from: MonoNs,
  limitNs: bigint,
): MonoNs {
  const isWithin = (mono: bigint): boolean => halfWidthOf(knownAt(known, monoNs(mono))) <= limitNs;
  // The half-width is a convex function of time while the served time is slewed, and again afterwards. So it
  // crosses the limit at most once in each of the two parts, and a binary search in the right part finds the
  // crossing.
  const slewEnds = known.overlay.untilMono;
  const endsInSlew = slewEnds > from && !isWithin(slewEnds);
  let within: bigint = slewEnds > from && !endsInSlew ? slewEnds : from;
  // The interval grows by the rate error ρ on either side, whatever the served time does. So the limit is
  // exceeded after limit / ρ at the latest.
  let beyond = endsInSlew ? slewEnds : within + (limitNs * NS_PER_S) / known.bound.rhoPpb + NS_PER_S;
  while (beyond - within > NS_PER_S) {
    const middle = (within + beyond) / 2n;
    if (isWithin(middle)) within = middle;
    else beyond = middle;
  }
  return monoNs(within);
}

/**
 * The reading of the clock at the instant `mono`.
 * @param heartbeat the monotonic time of the worker's last heartbeat
 * @param floor the last time that was served in this epoch, or null. `best` is never earlier, so the time
 *   never goes back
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
    // A reader may only make the state worse. Only the worker may improve the state, because that change must
    // be recorded.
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
