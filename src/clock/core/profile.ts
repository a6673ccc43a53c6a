/**
 * Profiles: how each kind of reference is polled, and how many samples are enough. All tuning constants of the clock are in
 * this file (those of the comparison among peers in ./peers.ts), each with its unit and the reason for its value.
 */

import { min } from '#base/time/arithmetic.js';
import { NS_PER_MS, NS_PER_S, NS_PER_US, MINUTE } from '#base/time/types.js';

export type ProfileName = 'public-nict' | 'leased' | 'lab';

export interface ClockProfile {
  readonly name: ProfileName;
  /** Polling interval of one source once the clock is synchronised. */
  readonly pollNs: bigint;
  /** Polling interval of one address while there are too few samples. */
  readonly startPollNs: bigint;
  /** Whether these intervals can exceed the rate that a server allows (./sources/rate-limit.ts). */
  readonly mayMeetRateLimit: boolean;
  /** Jitter of each interval, parts per thousand of it, so that nodes do not poll at the same instants. */
  readonly jitterPermille: number;
  /** Average number of requests an hour to one source, over all of its addresses. */
  readonly budgetPerHour: number;
  /** Capacity of the token bucket, in requests. */
  readonly budgetBurst: number;
  /** Part of the burst that is reserved for starts. Near it, normal polling slows down to refill the bucket. */
  readonly budgetStartShare: number;
  /** Number of samples needed before the clock can be synchronised. */
  readonly samplesNeeded: number;
  /** Number of different addresses that these samples must come from. */
  readonly addressesNeeded: number;
  /** Without a sample for this long the clock is in holdover. */
  readonly staleAfterNs: bigint;
  /** Response timeout: a later response is ignored. */
  readonly windowNs: bigint;
  /** A longer round trip is refused even if authenticated, because an attacker may have delayed one direction. */
  readonly maxDelayNs: bigint;
  /** Limit for the error that the server states: rootDelay / 2 + rootDispersion. */
  readonly maxRootDistanceNs: bigint;
  /** UTC(NICT) is stratum 1 only; a leased line may end at an operator's stratum 2. */
  readonly maxStratum: number;
  /** Whether a server may run on its own clock. That is normal in a laboratory; anywhere else it has lost its reference. */
  readonly mayFollowNothing: boolean;
  /** Assumed rate error of the oscillator until `coldForNs` have passed with `samplesNeeded` samples. */
  readonly rhoColdPpb: bigint;
  /** Smallest rate error that is ever assumed. */
  readonly rhoFloorPpb: bigint;
  readonly coldForNs: bigint;
  /** An innovation (a sample's distance from the prediction) below this is never suspicious. */
  readonly innovationFloorNs: bigint;
}

const publicNict: ClockProfile = {
  name: 'public-nict',
  // NICT allows 480 requests a day, and 16 s between two requests to the same server. chronyd takes 42, and a full bucket with a day's
  // refill is the other 438. This interval leaves part of the refill for following up doubtful samples.
  pollNs: 240n * NS_PER_S,
  startPollNs: 16n * NS_PER_S,
  mayMeetRateLimit: false,
  jitterPermille: 50,
  budgetPerHour: 16,
  budgetBurst: 54,
  // Three starts: two rounds of reboots, and then a power cut.
  budgetStartShare: 24,
  samplesNeeded: 8,
  addressesNeeded: 2,
  staleAfterNs: 3n * 240n * NS_PER_S,
  windowNs: NS_PER_S,
  maxDelayNs: 200n * NS_PER_MS,
  maxRootDistanceNs: 10n * NS_PER_MS,
  maxStratum: 1,
  mayFollowNothing: false,
  rhoColdPpb: 50_000n,
  rhoFloorPpb: 15_000n,
  coldForNs: 30n * MINUTE,
  innovationFloorNs: NS_PER_MS,
};

const leased: ClockProfile = {
  ...publicNict,
  name: 'leased',
  pollNs: 16n * NS_PER_S,
  startPollNs: 2n * NS_PER_S,
  mayMeetRateLimit: true,
  budgetPerHour: 400,
  budgetBurst: 60,
  budgetStartShare: 20,
  addressesNeeded: 1,
  staleAfterNs: 3n * 16n * NS_PER_S,
  maxDelayNs: 50n * NS_PER_MS,
  maxStratum: 2,
};

const lab: ClockProfile = {
  ...publicNict,
  name: 'lab',
  pollNs: 250n * NS_PER_MS,
  startPollNs: 100n * NS_PER_MS,
  jitterPermille: 50,
  budgetPerHour: 40_000,
  budgetBurst: 1000,
  budgetStartShare: 100,
  addressesNeeded: 1,
  // Three polls would be 0.75 s. A busy laboratory host exceeds that although nothing is wrong with the clock.
  staleAfterNs: 2n * NS_PER_S,
  maxRootDistanceNs: 100n * NS_PER_MS,
  maxStratum: 15,
  mayFollowNothing: true,
  coldForNs: MINUTE,
  // Scheduling on a shared two-core host delays whole threads by milliseconds.
  innovationFloorNs: 5n * NS_PER_MS,
};

export const profiles: Readonly<Record<ProfileName, ClockProfile>> = {
  'public-nict': publicNict,
  leased,
  lab,
};

/**
 * Monitors may have any stratum and be on the other side of the world, because they never steer the clock. They are usually
 * public servers, even if the reference is on a leased line, and are polled no more often than public servers allow.
 */
export function monitorProfile(profile: ClockProfile): ClockProfile {
  const far = { ...profile, maxStratum: 15, maxRootDistanceNs: NS_PER_S, maxDelayNs: NS_PER_S };
  if (profile.name === 'lab') return far;
  const { pollNs, startPollNs, budgetPerHour, budgetBurst, budgetStartShare, staleAfterNs } = publicNict;
  return { ...far, pollNs, startPollNs, budgetPerHour, budgetBurst, budgetStartShare, staleAfterNs };
}

/** A frequency standard is the site's own, on its network. The bound grows by a quarter of a millisecond between two readings. */
export function standardProfile(profile: ClockProfile): ClockProfile {
  return profile.name === 'lab' ? profile : { ...leased, budgetPerHour: 4000, mayMeetRateLimit: false };
}

/** For a site's own appliance. Its budget grows with its pace, and it counts as silent no sooner than before. */
export function fasterProfile(profile: ClockProfile, pollNs: bigint): ClockProfile {
  const budgetPerHour = Math.ceil((profile.budgetPerHour * Number(profile.pollNs)) / Number(pollNs));
  return { ...profile, pollNs, budgetPerHour };
}

/** References that are each right within `leastErrorNs` may differ by twice as much. Such a difference is no step. */
export const tolerantProfile = (profile: ClockProfile, leastErrorNs: bigint): ClockProfile => ({
  ...profile,
  innovationFloorNs: profile.innovationFloorNs + 2n * leastErrorNs,
});

/** The host's own chronyd is not a network service. It can be polled often, and the budget is practically unlimited. */
export function hostProfile(profile: ClockProfile): ClockProfile {
  return {
    ...profile,
    pollNs: min(profile.pollNs, 4n * NS_PER_S),
    startPollNs: min(profile.startPollNs, NS_PER_S / 2n),
    mayMeetRateLimit: false,
    budgetPerHour: 40_000,
    budgetBurst: 1000,
    budgetStartShare: 100,
  };
}

/** Within this time every node has asked its reference, also after a lost packet, and has shown its peers what it found. */
export const everyPeerHasAskedNs = ({ staleAfterNs }: ClockProfile): bigint => staleAfterNs / 2n;

/** Constants that do not depend on the reference. */
export const tuning = {
  /** Regression window, samples (chrony: 64). */
  maxSamples: 64,
  /** Fewer points are not enough to fit a rate. */
  minRegressionSamples: 6,
  /** Minimum samples for the curvature test: fewer points can look like a curve by chance. */
  minBendSamples: 8,
  /** Minimum samples to determine in which direction of the path the delay varies. */
  minDirectionSamples: 16,
  /** After this many samples in a row that are too slow for the gate, their delay is taken as the path's new normal delay. */
  slowToAdopt: 3,
  /** Fastest correction of the served time. */
  maxSlewPpb: 100_000n,
  /** A correction is spread over at least this long. */
  minSlewNs: NS_PER_S,
  /** Allowance for the wander of the oscillator between two fits, within the assumed rate error. */
  rhoWanderPpb: 1_000n,
  /** Largest plausible rate error of a server's oscillator. A larger one means that something else is wrong. */
  maxRatePpb: 200_000,
  /**
   * Number of fits in a row with an impossible rate before the clock waits for an operator. Responses read late on a busy host
   * can cause a single one.
   */
  absurdToHold: 4,
  /** Server processing longer than this makes the exchange meaningless (chrony: 4 s). */
  maxTurnroundNs: 4n * NS_PER_S,
  /** A server that has not been updated itself for 2^17 s is not used. */
  maxReferenceAgeNs: (1n << 17n) * NS_PER_S,
  /** Smallest error of a sample: its time stamps are rounded, and taken by software. */
  minSampleErrorNs: NS_PER_US,
  /** Samples this close to a leap second are not used, because NTP time stamps are ambiguous there. */
  leapGuardNs: 5n * NS_PER_S,
  /** Issuing stops this long before a midnight about which there is doubt. */
  leapDoubtNs: 3600n * NS_PER_S,
  /** Days before the end of the leap-second list at which warnings begin. */
  leapWarningDays: 60,
  /** Longest time before and after a leap second over which it is smeared. */
  smearWindowNs: 86_400n * NS_PER_S,
  /** One second over a day is 11.6 ppm. Temperature does not change an oscillator this much within a day. */
  smearRatePpb: 8_000,
  /** Largest error of a smeared time. */
  smearMaxNs: NS_PER_S,
  /** Number of disruptions within `disruptionWindowNs` that quarantine the clock. */
  disruptionsToLatch: 3,
  disruptionWindowNs: 3600n * NS_PER_S,
  /** How long an address is not asked after DENY or RSTR. */
  denyBackOffNs: 24n * 3600n * NS_PER_S,
  /** How long an address that gave a wrong time is not asked. Its turn then comes within the day. */
  retestAfterNs: 22n * 3600n * NS_PER_S,
  /**
   * Longest polling interval after RATE: seven or eight requests an hour, less than half of what NICT allows. With a much longer one, a
   * cold oscillator's bound would exceed `holdNs` between responses, and the clock would have to reacquire each time.
   */
  maxPollNs: 480n * NS_PER_S,
  /** Number of samples in a row with which a monitor must contradict the reference to confirm an anomaly. */
  monitorRoundsToConfirm: 3,
} as const;
