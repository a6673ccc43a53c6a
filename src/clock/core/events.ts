/** The clock's events, each of which can become an audit record. Offsets are TAA − reference. */

import type { ClockState, DurNs, MonoNs, TaiInterval, TaiNs } from '#base/time/types.js';
import type { LeapChange, LeapVotes } from '#base/time/leap-votes.js';
import type { TransitionReason } from './machine.js';
import type { HostTest } from './host-clock/host-report.js';
import type { PeerNoteCode } from './peers.js';
import type { PacketTest } from './packet-tests.js';

export type SourceRole = 'reference' | 'monitor' | 'standard';

/** Why a request gave no sample: a failed test of the packet or host report, an improbable offset, or no response. */
export type RejectionTest = PacketTest | HostTest | 'innovation' | 'answered';

/** Why a source cannot be polled at all. */
export type SourceFaultCode = 'sourceUnresolved' | 'keysNotEstablished';

/** The time of an event: on the monotonic clock, and in TAI if that was known. */
export interface EventTime {
  readonly mono: MonoNs;
  readonly tai: TaiInterval | null;
  readonly epoch: number;
}

export interface TransitionEvent extends EventTime {
  readonly kind: 'transition';
  readonly from: ClockState;
  readonly to: ClockState;
  readonly reason: TransitionReason;
  /** Human-readable explanation. For an empty intersection it states both intervals. */
  readonly detail: string;
}

/**
 * TAA − UTC(reference), measured by one accepted sample; monitors are measured in the same way and steer nothing. A frequency standard is
 * compared only while it carries the clock, and its time is then the time that it carries.
 */
export interface ComparisonEvent extends EventTime {
  readonly kind: 'comparison';
  readonly source: string;
  readonly address: string;
  readonly role: SourceRole;
  readonly authenticated: boolean;
  /** Served TAA time minus the source's time, nanoseconds. */
  readonly offset: DurNs;
  /** The true difference lies within offset ± uncertainty. */
  readonly uncertainty: DurNs;
  /** Round-trip time. */
  readonly delay: DurNs;
  readonly state: ClockState;
  /** Number of the accepted reference sample; 0 for any other source. */
  readonly sample: number;
  /** TAI − UTC that was used to convert the source's time stamp. */
  readonly taiMinusUtc: number;
}

/** The time that the clock carried through an outage, against the reference. */
export interface OutageComparison {
  /** Middle of the carried bound minus the reference's time. */
  readonly offset: DurNs;
  /** The true difference lies within offset ± uncertainty. */
  readonly uncertainty: DurNs;
  /** Half the width of the carried bound at the end. */
  readonly bound: DurNs;
}

export interface OutageEnd {
  /** The last reference sample from which the clock served before the outage. */
  readonly lastSample: TaiNs;
  /** By the reference, which may be wrong. */
  readonly ended: TaiNs;
  readonly source: string;
  readonly address: string;
  /** Null if no time was carried, because the host has rebooted and no standard has brought the time back. */
  readonly comparison: OutageComparison | null;
  /** Several answers agree that the reference lies outside the carried bound. */
  readonly contradicted: boolean;
}

/** The reference answers again after it was stale, also if the clock has stopped or the node has restarted meanwhile. */
export interface OutageEvent extends EventTime, OutageEnd {
  readonly kind: 'outageEnded';
}

export type AnomalyCode =
  | 'suspectSample'
  /** Samples in a row fit the bound but not the estimate, which begins anew. */
  | 'routeChanged'
  /** `addressOutvoted`: most addresses contradict this one, which is excluded. `addressReadmitted`: it agrees again. */
  | 'addressOutvoted'
  | 'addressReadmitted'
  | 'leapContradiction'
  | 'leapTableExpired'
  | 'leapTableExpiring'
  | 'smearSuspected'
  | 'referenceSuspected'
  | 'referenceConfirmed'
  | 'referenceCleared'
  /** `referenceJumped`: the clock waits, because it follows no jump. `jumpResolved`: that wait has ended. */
  | 'referenceJumped'
  | 'jumpResolved'
  | 'highWaterAhead'
  | 'wallClockStepped'
  | 'workerStalled'
  | 'workerStopped'
  | 'budgetExhausted'
  /** Fewer addresses give samples than the profile requires, or no majority of them agrees. */
  | 'tooFewAddresses'
  | 'memoryRejected'
  /** The memory file cannot be written. A restart would then forget latches and the polling budget. */
  | 'persistFailed'
  | 'persistRecovered'
  | 'sourceRoleChanged'
  /** `sourceRefused`: no response of the source was usable for at least 30 s. `sourceUsable`: a response is usable again. */
  | 'sourceRefused'
  | 'sourceUsable'
  | SourceFaultCode
  /** This node's threads were paused while the oscillator ran on. */
  | 'processPaused'
  | 'released'
  | 'peerSocketFailed'
  /** The frequency standard has begun to carry the clock. */
  | 'standardCarries'
  /** The frequency standard has stepped, or runs outside its declared rate. Nothing shows that a wrong time was served. */
  | 'standardDropped'
  /** Other clocks contradict the time that the frequency standard has carried, so a wrong time may have been served. */
  | 'standardDisproved'
  | PeerNoteCode;

export interface AnomalyEvent extends EventTime {
  readonly kind: 'anomaly';
  readonly code: AnomalyCode;
  readonly source: string | null;
  readonly detail: string;
}

export interface SampleRejectedEvent extends EventTime {
  readonly kind: 'sampleRejected';
  readonly source: string;
  readonly address: string;
  readonly test: RejectionTest;
}

export interface KissEvent extends EventTime {
  readonly kind: 'kod';
  readonly source: string;
  readonly address: string;
  /** The four-letter kiss code. */
  readonly code: string;
  readonly authenticated: boolean;
}

/**
 * `dailyCheck`: the list's vote and remaining validity, once per UTC day. `preset`: a leap second is decided for the coming midnight.
 * `executed`: the clock has passed that leap second. `doubtful`: a midnight in doubt has passed.
 */
export type LeapPhase = 'dailyCheck' | 'preset' | 'executed' | 'doubtful';

export interface LeapEvent extends EventTime {
  readonly kind: 'leap';
  readonly phase: LeapPhase;
  /** 00:00:00 UTC after the leap second, or after the next possible one. */
  readonly midnight: TaiNs;
  readonly change: LeapChange;
  readonly votes: LeapVotes;
  /** Check word of the list that this node uses. */
  readonly tableHash: string;
  /** Whole days until that list expires; negative afterwards. */
  readonly daysLeft: number;
}

export type ClockEvent =
  | TransitionEvent
  | ComparisonEvent
  | OutageEvent
  | AnomalyEvent
  | SampleRejectedEvent
  | KissEvent
  | LeapEvent;
