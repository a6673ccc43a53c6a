import { route, type EmptyQuery } from '../api.js';
import type { ClockLimits, ClockNow } from '../clock-state.js';
import type { HistoryAnswer } from '../history-panel.js';
import type { Bilingual } from '../language.js';
import type { Window } from '../window.js';

/** Lengths are in ns. */
export interface ClockSourceView {
  readonly name: string;
  readonly role: string;
  /** Null before the first sample. */
  readonly last: { readonly offset: number; readonly uncertainty: number; readonly ageS: number } | null;
  /** Null for a subscriber. */
  readonly way: {
    readonly address: string;
    readonly authenticated: boolean;
    readonly delay: number;
    /** How many of the last eight queries gave a sample. */
    readonly used: number;
  } | null;
}

export interface NodeClock extends ClockNow {
  readonly sourceName: Bilingual;
  readonly sources: readonly ClockSourceView[];
}

export interface Clocks {
  /** `clock` is null if the node does not answer. */
  readonly nodes: readonly { readonly name: string; readonly clock: NodeClock | null }[];
  readonly limits: ClockLimits | null;
}

export const clocks = route<EmptyQuery, Clocks>('clocks');

/** One comparison with a reference, or the aggregate of all comparisons in a step. */
export interface ClockPoint {
  /** Unit: POSIX ms. */
  readonly at: number;
  readonly label: string;
  readonly lowest: number;
  readonly highest: number;
  /** Of one comparison; null for an aggregate. */
  readonly uncertainty: number | null;
  readonly bound: number | null;
}

export type ClockEvent = {
  readonly leaf: number;
  readonly node: string;
  readonly at: number;
  readonly label: string;
  /** Present if `label` is a cluster time that may have stood still. */
  readonly isFrozen?: true;
} & (
  | { readonly kind: 'transition'; readonly to: string; readonly code: string; readonly detail: string }
  | {
      readonly kind: 'anomaly' | 'recovery';
      readonly code: string;
      readonly source: string;
      readonly detail: string;
    }
  | { readonly kind: 'started' }
);

export interface ClockHistory extends HistoryAnswer {
  readonly clocks: readonly { readonly node: string; readonly points: readonly ClockPoint[] }[];
  /** Newest first. */
  readonly events: readonly ClockEvent[];
  /** True if the period also has older events. */
  readonly hasMoreEvents: boolean;
}

/** An empty `node` means all nodes. */
export const clockHistory = route<Window & { node: string }, ClockHistory>('clocks/past');
