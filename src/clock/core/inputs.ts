/** Inputs and effects of the clock's pure part. */

import type { MonoNs } from '../../time/types.js';
import type { ClockEvent, TroubleCode } from './events.js';
import type { HostReport } from './host-clock/host-report.js';
import type { PeerExchange } from './peer-relation.js';
import type { PeersConfig } from './peers.js';
import type { LeapKnowledge } from './leap/leap-policy.js';
import type { ClockProfile } from './profile.js';
import type { SourceConfig } from './sources/source.js';
import type { Exchange } from './verdict.js';

export interface DisciplineConfig {
  readonly sources: readonly SourceConfig[];
  /** Profile of the references, with the requirements for being synchronised. */
  readonly profile: ClockProfile;
  /** Half-width above which the clock is in holdover, and above which it is out of tolerance. */
  readonly limits: { readonly syncNs: bigint; readonly holdNs: bigint };
  readonly leap: LeapKnowledge;
  /** Seed for the jitter that spreads the polls of nodes that start together. */
  readonly seed: number;
  /** The other nodes of the cluster; left out where there are none. */
  readonly peers?: PeersConfig;
}

/** When an input happened. */
export interface Moment {
  readonly mono: MonoNs;
  /** Host's wall clock, POSIX ns: for budgets and back-off only. */
  readonly wallNs: bigint;
}

export type ReleaseWhat = 'latch' | 'highWater' | 'leap';

/** An operator's recorded decision; `number` grows with every one of this node. */
export interface ClockReleaseOrder {
  readonly what: ReleaseWhat;
  readonly number: number;
}

export type ClockInput = Moment &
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
    /** The host's chronyd was asked and has answered. */
    | {
        readonly kind: 'hostReport';
        readonly source: string;
        readonly address: string;
        readonly report: HostReport;
      }
    /** A source cannot be asked. This ends when it has addresses. */
    | {
        readonly kind: 'trouble';
        readonly source: string;
        readonly code: TroubleCode;
        readonly detail: string;
      }
    | {
        readonly kind: 'peerAnswer';
        readonly peer: string;
        readonly round: number;
        readonly exchange: PeerExchange;
      }
    /** The peers can neither be asked nor answered. */
    | { readonly kind: 'peerSocketFailed'; readonly detail: string }
    /** The members of the cluster have changed. */
    | { readonly kind: 'peers'; readonly peers: PeersConfig }
    /** This many rounds among the peers are needed without the usual pause. */
    | { readonly kind: 'peerRounds'; readonly rounds: number }
    | { readonly kind: 'suspended'; readonly forNs: bigint }
    /** The hypervisor's disruption marker has changed. */
    | { readonly kind: 'machineDisrupted'; readonly detail: string }
    /** The clock's thread was not run for this long, while the oscillator ran on. */
    | { readonly kind: 'paused'; readonly forNs: bigint }
    | { readonly kind: 'wallStepped'; readonly byNs: bigint }
    /** `number` grows with every release of this node. One that is not larger than the last has been carried out already. */
    | ({ readonly kind: 'release' } & ClockReleaseOrder)
    /**
     * The releases that were on the node's disk when it started. A clock that does not know which of them it has carried out
     * treats all of them as done, so that its latches need a new release.
     */
    | { readonly kind: 'releasesOnRecord'; readonly releases: readonly ClockReleaseOrder[] }
    | { readonly kind: 'leapKnowledge'; readonly leap: LeapKnowledge }
  );

/** An input without its time stamp, which is added when the input is handled. */
export type WithoutMoment<T> = T extends unknown ? Omit<T, keyof Moment> : never;

export type ClockEffect =
  | { readonly kind: 'ask'; readonly source: string; readonly address: string }
  | { readonly kind: 'askPeers'; readonly round: number; readonly peers: readonly string[] }
  /** A round among the peers is over that somebody waits for. */
  | { readonly kind: 'peerRound' }
  | { readonly kind: 'event'; readonly event: ClockEvent }
  /** Something that must survive a restart has changed. */
  | { readonly kind: 'remember' };
