import { route, type Nothing } from '../api.js';
import type { ClockLimits, ClockNow } from '../clock-state.js';
import type { DeviceState } from '../devices.js';

export interface Member {
  readonly name: string;
  readonly site: string;
  /** Null: it has not answered the console. */
  readonly clock: ClockNow | null;
}

/** Between two members. `unknown`: neither of them has told. */
export interface Link {
  readonly between: readonly [string, string];
  readonly state: 'up' | 'down' | 'unknown';
}

export type TroubledState = Extract<DeviceState, 'failed' | 'expired' | 'stopped'>;

/** Something that needs a person. */
export type Concern =
  | { readonly kind: 'noLeader' }
  | { readonly kind: 'silent' | 'notAsked'; readonly node: string }
  | { readonly kind: 'cut'; readonly between: Link['between'] }
  | { readonly kind: 'fragile'; readonly sites: readonly string[] }
  | { readonly kind: 'clock'; readonly node: string; readonly state: string }
  | { readonly kind: 'uncertain'; readonly node: string }
  /** In the node's own words, which include the remedy. */
  | { readonly kind: 'impaired' | 'warning'; readonly node: string; readonly says: string }
  | {
      readonly kind: 'devices';
      readonly state: TroubledState;
      readonly count: number;
      readonly first: readonly { readonly id: string; readonly name: string }[];
    }
  | { readonly kind: 'interrupted'; readonly reason: string }
  | { readonly kind: 'orders'; readonly count: number };

/** The last two are for subscribers, who see their own devices and not the cluster. */
export type Verdict =
  'noMajority' | 'noTime' | 'interrupted' | 'fragile' | 'attention' | 'well' | 'ownAttention' | 'ownWell';

export interface Overview {
  /** Null while the cluster has never known the time. */
  readonly now: string | null;
  readonly laboratory: boolean;
  readonly verdict: Verdict;
  readonly leader: string | null;
  readonly members: readonly Member[];
  /** Null for a subscriber. */
  readonly links: readonly Link[] | null;
  readonly limits: ClockLimits | null;
  readonly devices: { readonly all: number; readonly issuing: number };
  readonly records: number;
  /** The gravest first. */
  readonly concerns: readonly Concern[];
}

export const overview = route<Nothing, Overview>('overview');
