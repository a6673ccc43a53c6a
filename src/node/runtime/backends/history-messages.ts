/** The messages between a node and the worker thread that maintains its history index. */

import type { ClockSum } from '#reporting/history/clock-sums.js';
import type { AuditAnswer, AuditQuery } from '#reporting/history/past-audits.js';
import type { ClockQuery } from '#reporting/history/past-clocks.js';
import type { RecordAnswer, RecordQuery } from '#reporting/history/past-records.js';
import type { TrendAnswer, TrendQuery, TrendStep } from '#reporting/history/trend.js';

export type HistoryQuery =
  | {
      readonly kind: 'audits';
      readonly audits: AuditQuery;
      readonly size: number;
      readonly isPartial: boolean;
    }
  /** Audits as decoded rows, for use inside this node. */
  | { readonly kind: 'rows'; readonly audits: AuditQuery }
  | { readonly kind: 'records'; readonly records: RecordQuery }
  | { readonly kind: 'clocks'; readonly clocks: ClockQuery }
  | { readonly kind: 'trend'; readonly trend: TrendQuery; readonly earlier: readonly TrendStep[] };

export interface EncodedAudits {
  /** A ListAuditsResponse. */
  readonly encoded: Uint8Array;
  readonly count: number;
  readonly next: number | null;
}

/** Null if the worker needs more bundles first. */
export type HistoryAnswer =
  | EncodedAudits
  | AuditAnswer
  | RecordAnswer
  | readonly ClockSum[]
  | TrendAnswer
  | null;

export type ToHistoryWorker =
  /** The requested bundle: encoded, or in the form that the ledger's database stores. */
  | { readonly kind: 'bundle'; readonly index: number; readonly bytes: Uint8Array; readonly stored: boolean }
  /** Discard the index files, because they belong to another log. */
  | { readonly kind: 'forget' }
  /** Answered in kind, to show that the thread still works. */
  | { readonly kind: 'ping' }
  | {
      readonly kind: 'ask';
      readonly id: number;
      readonly question: HistoryQuery;
      /** The leaves after the last bundle that the worker received, encoded as a bundle. */
      readonly rest: Uint8Array;
      /** Index of the first leaf in `rest`. */
      readonly from: number;
    };

/** The worker's request for the next bundle, sent at its start, after each bundle and after `forget`. */
export interface BundleRequest {
  readonly kind: 'wants';
  readonly leaf: number;
  /** The last leaf in the index files, and its hash; null if there are no files. */
  readonly kept: { readonly leaf: number; readonly hash: Uint8Array } | null;
  /** Why the last bundle could not be indexed; null on success. */
  readonly problem: string | null;
}

export type FromHistoryWorker =
  | BundleRequest
  | { readonly kind: 'ping' }
  | { readonly kind: 'answer'; readonly id: number; readonly answer: HistoryAnswer }
  | { readonly kind: 'failed'; readonly id: number; readonly problem: string };
