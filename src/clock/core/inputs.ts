/** The inputs and effects of the clock's pure core (./discipline.ts). */

import type { MonoNs } from '#base/time/types.js';
import type { ClockEvent, SourceFaultCode } from './events.js';
import type { HostReport } from './host-clock/host-report.js';
import type { HostView } from './host-clock/host-sync.js';
import type { PeerExchange } from './peer-relation.js';
import type { PeersConfig, QuietChange } from './peers.js';
import type { LeapKnowledge } from './leap/leap-policy.js';
import type { BoundLimits, PolicyLimits } from './machine.js';
import type { ClockProfile } from './profile.js';
import type { SourceConfig } from './sources/source.js';
import type { Exchange } from './packet-tests.js';

export interface DisciplineConfig {
  readonly sources: readonly SourceConfig[];
  /** Profile of the references, with the requirements for being synchronised. */
  readonly profile: ClockProfile;
  /** The limits for a clock whose memory has none. */
  readonly limits: BoundLimits;
  readonly leap: LeapKnowledge;
  /** Seed for the jitter that spreads the polls of nodes that start together. */
  readonly seed: number;
  /** The other nodes of the cluster; left out where there are none. */
  readonly peers?: PeersConfig;
  /** Whether `hostView` inputs come for as long as the clock waits for the host's chronyd. */
  readonly hasChronyd?: boolean;
}

/** The time at which an input happened. */
export interface InputTime {
  readonly mono: MonoNs;
  /** Host's wall clock, POSIX ns: for budgets and back-off only. */
  readonly wallNs: bigint;
}

export type ReleaseWhat = 'latch' | 'highWater' | 'leap';

/** An operator's recorded release. `number` increases with each release for this node. */
export interface ClockReleaseOrder {
  readonly what: ReleaseWhat;
  readonly number: number;
}

export type ClockInput = InputTime &
  (
    | { readonly kind: 'tick' }
    | { readonly kind: 'addresses'; readonly source: string; readonly addresses: readonly string[] }
    | {
        readonly kind: 'answer';
        readonly source: string;
        readonly address: string;
        readonly exchange: Exchange;
      }
    | { readonly kind: 'noAnswer'; readonly source: string; readonly address: string }
    /** The request could not leave the host, for example for lack of a route. */
    | { readonly kind: 'notSent'; readonly source: string; readonly address: string }
    /** The host's chronyd has answered a query. */
    | {
        readonly kind: 'hostReport';
        readonly source: string;
        readonly address: string;
        readonly report: HostReport;
      }
    /** What the chronyd that disciplines the host says during a first start; null if it does not answer. */
    | { readonly kind: 'hostView'; readonly view: HostView | null }
    /** A source cannot be polled. The fault ends when the source has addresses again. */
    | {
        readonly kind: 'trouble';
        readonly source: string;
        readonly code: SourceFaultCode;
        readonly detail: string;
      }
    | {
        readonly kind: 'peerAnswer';
        readonly peer: string;
        readonly round: number;
        readonly exchange: PeerExchange;
      }
    /** The peer socket can neither send nor receive. */
    | { readonly kind: 'peerSocketFailed'; readonly detail: string }
    /** The members of the cluster have changed. */
    | { readonly kind: 'peers'; readonly peers: PeersConfig }
    /** A caller needs this many peer rounds without the usual pause. */
    | { readonly kind: 'peerRounds'; readonly rounds: number }
    | { readonly kind: 'suspended'; readonly forNs: bigint }
    /** The hypervisor's disruption marker has changed. */
    | { readonly kind: 'machineDisrupted'; readonly detail: string }
    /** The clock's thread was not run for this long, while the oscillator ran on. */
    | { readonly kind: 'paused'; readonly forNs: bigint }
    | { readonly kind: 'wallStepped'; readonly byNs: bigint }
    /** A release whose `number` is not larger than the last one has already been carried out. */
    | ({ readonly kind: 'release' } & ClockReleaseOrder)
    /**
     * The releases that were on the node's disk when it started. A clock that does not know which of them it has carried out
     * treats all of them as done, so that its latches need a new release.
     */
    | { readonly kind: 'releasesOnRecord'; readonly releases: readonly ClockReleaseOrder[] }
    /** The policy has changed. */
    | { readonly kind: 'limits'; readonly limits: PolicyLimits }
    | { readonly kind: 'leapKnowledge'; readonly leap: LeapKnowledge }
  );

/** An input without its time stamp, which is added when the input is handled. */
export type WithoutInputTime<T> = T extends unknown ? Omit<T, keyof InputTime> : never;

export type ClockEffect =
  | { readonly kind: 'ask'; readonly source: string; readonly address: string }
  | { readonly kind: 'askPeers'; readonly round: number; readonly peers: readonly string[] }
  /** A peer round that a caller waits for has ended. */
  | { readonly kind: 'peerRound' }
  | ({ readonly kind: 'peerQuiet' } & QuietChange)
  | { readonly kind: 'event'; readonly event: ClockEvent }
  /** State that must survive a restart has changed and must be written. */
  | { readonly kind: 'remember' };
