/**
 * The clock's state machine: a pure reducer that gives a reason for every change. Restrictions take effect at once. A clock
 * that was disrupted or out of tolerance serves again only after it has acquired time anew, in a new epoch.
 *
 *   unsynchronised ─sample→ acquiring ─ready→ synchronised ⇄ holdover ─bound→ outOfTolerance ─sample→ acquiring
 *   any ─disruption→ disrupted ─sample→ acquiring;  three disruptions within an hour, or a confirmed anomaly of the
 *   reference ─→ quarantined ─operator→ unsynchronised;  a dispute among peers ─→ disrupted, left only after an
 *   operator's release and then a fresh sample, or on the word of monitors (./continuity/jump-monitor.ts)
 */

import type { ClockState } from '#base/time/types.js';
import { tuning } from './profile.js';

export type DisruptionReason =
  | 'emptyIntersection'
  | 'innovation'
  | 'suspended'
  /** The virtual machine was paused, migrated or restored, or the kernel switched its clocksource. */
  | 'machineDisrupted'
  /** A majority of the cluster agrees on a time that contradicts this clock. */
  | 'outvoted'
  /** Another clock contradicts this one, and no majority decides which is right. */
  | 'disputed'
  /** Comparisons with peers show that this host's oscillator moved, or may have. All comparisons start afresh. */
  | 'oscillatorDoubted';

/** Why a clock that goes on serving begins a new epoch: the reference has not confirmed the bound of its latest measurements. */
export type RevisionReason = 'referenceJumped' | 'addressOutvoted';

export type TransitionReason =
  | DisruptionReason
  | RevisionReason
  | 'firstSample'
  | 'acquired'
  | 'noSamples'
  | 'boundAboveSyncLimit'
  | 'boundAboveHoldLimit'
  | 'recovered'
  | 'excessRate'
  /** A past leap second became known: the samples were converted with a wrong TAI − UTC. */
  | 'leapLearnt'
  | 'reacquiring'
  | 'repeatedDisruption'
  | 'referenceAnomaly'
  | 'released';

export interface ClockMachine {
  readonly state: ClockState;
  readonly epoch: number;
  /** Wall-clock instants of the disruptions within the last hour; kept over restarts. */
  readonly disruptions: readonly bigint[];
  /** Latch: the measured rate is impossible for an oscillator, so the clock stays out of tolerance until an operator releases it. */
  readonly rateHeld: boolean;
  /** Latch: disrupted by a dispute that no majority decides, until an operator releases the clock or monitors end the dispute. */
  readonly disputed: boolean;
}

/** The facts from which an `assess` event decides the state. */
export interface Assessment {
  readonly samples: number;
  readonly addresses: number;
  /** Time since the last accepted reference sample. */
  readonly ageNs: bigint;
  /** max(latest − best, best − earliest). */
  readonly halfWidthNs: bigint;
  /** The time is not below the high-water mark, so serving it would not go backwards. */
  readonly aboveHighWater: boolean;
  /** This clock's bound and the bound that a peer serves contradict each other. */
  readonly inDoubt: boolean;
  /** A frequency standard has narrowed the bound since the last reference sample. That bound needs no samples of this epoch. */
  readonly isCarried?: boolean;
  /** The bound goes on from the previous run, and rests on that run's samples. */
  readonly isResumed?: boolean;
  /** The reference has jumped, so its samples do not keep the served time fresh. */
  readonly waitsAfterJump?: boolean;
}

export interface BoundLimits {
  /** Half-width above which the clock is in holdover: `taaAlarm` of the policy. */
  readonly syncNs: bigint;
  /** Half-width above which the clock is out of tolerance: `taaStop` of the policy. */
  readonly holdNs: bigint;
}

/** The limits of one version of the cluster's policy. */
export interface PolicyLimits extends BoundLimits {
  readonly policyVersion: number;
  /** The cluster's state machine version lets a frequency standard carry the clock. */
  readonly mayCarry?: boolean;
}

export interface MachineLimits extends BoundLimits {
  readonly samplesNeeded: number;
  readonly addressesNeeded: number;
  readonly staleAfterNs: bigint;
  /** Version of the policy that the limits were last taken from; absent while the clock has those of its start. */
  readonly policyVersion?: number;
  readonly mayCarry?: boolean;
}

export type MachineEvent =
  | { readonly kind: 'sample' }
  | { readonly kind: 'assess'; readonly facts: Assessment }
  | { readonly kind: 'disruption'; readonly reason: DisruptionReason; readonly wallNs: bigint }
  /**
   * The oscillator seems to have moved while no time is served. This is not a disruption, but begins a new epoch so that all peers compare
   * afresh.
   */
  | { readonly kind: 'moved' }
  /** `isWitness`: the dispute was not this clock's fault, and no longer counts among its disruptions. */
  | { readonly kind: 'disputeEnded'; readonly isWitness: boolean }
  /** The samples so far are outvoted or outdated. This is not a disruption, because no served time is shown to be wrong. */
  | { readonly kind: 'reacquire' }
  /** A serving clock keeps its time, in a new epoch. */
  | { readonly kind: 'revised'; readonly reason: RevisionReason }
  /** The samples so far were converted with a wrong TAI − UTC. */
  | { readonly kind: 'leapLearnt' }
  | { readonly kind: 'excessRate' }
  | { readonly kind: 'referenceAnomaly' }
  /** `inDoubt`: in the last round this clock's bound contradicted a peer's. */
  | { readonly kind: 'released'; readonly inDoubt: boolean };

export interface MachineStep {
  readonly machine: ClockMachine;
  /** The reason for the transition; null if nothing changed. */
  readonly reason: TransitionReason | null;
}

const stay = (machine: ClockMachine): MachineStep => ({ machine, reason: null });
const go = (machine: ClockMachine, state: ClockState, reason: TransitionReason): MachineStep => ({
  machine: { ...machine, state },
  reason,
});
const goNewEpoch = (machine: ClockMachine, state: ClockState, reason: TransitionReason): MachineStep =>
  go({ ...machine, epoch: machine.epoch + 1 }, state, reason);

function onSample(machine: ClockMachine): MachineStep {
  switch (machine.state) {
    case 'unsynchronised':
      return go(machine, 'acquiring', 'firstSample');
    case 'disrupted':
      // The new epoch began when service stopped.
      return machine.disputed ? stay(machine) : go(machine, 'acquiring', 'reacquiring');
    case 'outOfTolerance':
      return machine.rateHeld ? stay(machine) : goNewEpoch(machine, 'acquiring', 'reacquiring');
    case 'acquiring':
    case 'synchronised':
    case 'holdover':
    case 'quarantined':
      return stay(machine);
  }
}

/** The state of a serving clock by its bound, and by whether it has fresh samples. Readers apply it to every reading, even if the worker is dead. */
export function servingState(
  isFresh: boolean,
  halfWidthNs: bigint,
  limits: MachineLimits,
): { state: 'synchronised' | 'holdover' | 'outOfTolerance'; reason: TransitionReason } {
  if (halfWidthNs > limits.holdNs) return { state: 'outOfTolerance', reason: 'boundAboveHoldLimit' };
  if (halfWidthNs > limits.syncNs) return { state: 'holdover', reason: 'boundAboveSyncLimit' };
  if (!isFresh) return { state: 'holdover', reason: 'noSamples' };
  return { state: 'synchronised', reason: 'recovered' };
}

function onAssess(machine: ClockMachine, facts: Assessment, limits: MachineLimits): MachineStep {
  const { isCarried = false, isResumed = false, waitsAfterJump = false } = facts;
  const enough =
    isResumed || (facts.samples >= limits.samplesNeeded && facts.addresses >= limits.addressesNeeded);
  // A clock that its standard has started stays in holdover until it has as many samples as any start needs.
  const isFresh = enough && !isCarried && !waitsAfterJump && facts.ageNs <= limits.staleAfterNs;
  const { state, reason } = servingState(isFresh, facts.halfWidthNs, limits);
  switch (machine.state) {
    case 'acquiring':
      if (!(isFresh || isCarried || isResumed) || !facts.aboveHighWater || facts.inDoubt)
        return stay(machine);
      // With a long path to the reference the bound is never narrow. Such a clock serves in holdover, with its true width.
      return state === 'outOfTolerance' ? stay(machine) : go(machine, state, 'acquired');
    case 'synchronised':
    case 'holdover':
      return state === machine.state ? stay(machine) : go(machine, state, reason);
    case 'unsynchronised':
    case 'outOfTolerance':
    case 'disrupted':
    case 'quarantined':
      return stay(machine);
  }
}

function onDisruption(machine: ClockMachine, reason: DisruptionReason, wallNs: bigint): MachineStep {
  const recent = machine.disruptions.filter((at) => wallNs - at < tuning.disruptionWindowNs && at <= wallNs);
  const disputed = machine.disputed || reason === 'disputed';
  const next = { ...machine, disruptions: [...recent, wallNs], disputed };
  if (next.disruptions.length >= tuning.disruptionsToLatch)
    return goNewEpoch(next, 'quarantined', 'repeatedDisruption');
  return goNewEpoch(next, 'disrupted', reason);
}

export function machineStep(machine: ClockMachine, event: MachineEvent, limits: MachineLimits): MachineStep {
  if (event.kind === 'moved') return goNewEpoch(machine, machine.state, 'oscillatorDoubted');
  if (machine.state === 'quarantined' && event.kind !== 'released') return stay(machine);
  switch (event.kind) {
    case 'sample':
      return onSample(machine);
    case 'assess':
      return onAssess(machine, event.facts, limits);
    case 'disruption':
      return onDisruption(machine, event.reason, event.wallNs);
    case 'disputeEnded': {
      const disruptions = event.isWitness ? machine.disruptions.slice(0, -1) : machine.disruptions;
      // No new epoch: the samples stay, and the other clock recognises its witness by the epoch.
      return go({ ...machine, disputed: false, disruptions }, 'acquiring', 'reacquiring');
    }
    case 'reacquire':
      return goNewEpoch(
        machine,
        machine.disputed || machine.rateHeld ? machine.state : 'acquiring',
        'reacquiring',
      );
    case 'revised':
      return goNewEpoch(
        machine,
        event.reason === 'referenceJumped' ? 'holdover' : machine.state,
        event.reason,
      );
    case 'leapLearnt':
      // A disputed clock keeps waiting for an operator.
      return goNewEpoch(machine, machine.disputed ? machine.state : 'unsynchronised', 'leapLearnt');
    case 'excessRate':
      if (machine.rateHeld) return stay(machine);
      return goNewEpoch({ ...machine, rateHeld: true }, 'outOfTolerance', 'excessRate');
    case 'referenceAnomaly':
      return goNewEpoch(machine, 'quarantined', 'referenceAnomaly');
    case 'released': {
      const held = machine.state === 'quarantined' || machine.rateHeld || machine.disputed;
      // Even a clock without a latch, such as a witness's, may be in conflict with peers that compare its oscillator with an old baseline.
      // A new epoch resets that baseline.
      if (!held && !event.inDoubt && machine.state !== 'unsynchronised') return stay(machine);
      return goNewEpoch(
        { ...machine, disruptions: [], rateHeld: false, disputed: false },
        'unsynchronised',
        'released',
      );
    }
  }
}
