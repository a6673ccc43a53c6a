/** The messages between a node and the thread that keeps its history. */

import type { ClockSum } from '../../history/clock-sums.js';
import type { AuditAnswer, AuditQuestion } from '../../history/past-audits.js';
import type { ClockQuestion } from '../../history/past-clocks.js';
import type { RecordAnswer, RecordQuestion } from '../../history/past-records.js';
import type { TrendQuestion, TrendStep } from '../../history/trend.js';

export type HistoryQuestion =
  | { readonly kind: 'audits'; readonly audits: AuditQuestion; readonly size: number }
  /** The same as rows, for this node itself. */
  | { readonly kind: 'rows'; readonly audits: AuditQuestion }
  | { readonly kind: 'records'; readonly records: RecordQuestion }
  | { readonly kind: 'clocks'; readonly clocks: ClockQuestion }
  | { readonly kind: 'trend'; readonly trend: TrendQuestion };

/** Null: something is missing, and is wanted first. Of audits: a ListAuditsResponse. */
export type HistoryAnswer =
  Uint8Array | AuditAnswer | RecordAnswer | readonly ClockSum[] | readonly TrendStep[] | null;

export type ToHistory =
  /** The wanted bundle: encoded, or as the ledger's database holds it. */
  | { readonly kind: 'bundle'; readonly index: number; readonly bytes: Uint8Array; readonly stored: boolean }
  /** What was kept is of another log. */
  | { readonly kind: 'forget' }
  | {
      readonly kind: 'ask';
      readonly id: number;
      readonly question: HistoryQuestion;
      /** The leaves behind the last bundle that was handed over, encoded like one. */
      readonly rest: Uint8Array;
      /** The first of them. */
      readonly from: number;
    };

/** What the thread says first, after each bundle, and when it forgot. */
export interface Wanted {
  readonly kind: 'wants';
  readonly leaf: number;
  /** The last leaf of what is kept in files, and its hash; null without any. */
  readonly kept: { readonly leaf: number; readonly hash: Uint8Array } | null;
  /** Why the last bundle could not be taken; null: it was. */
  readonly problem: string | null;
}

export type FromHistory =
  | Wanted
  | { readonly kind: 'answer'; readonly id: number; readonly answer: HistoryAnswer }
  | { readonly kind: 'failed'; readonly id: number; readonly problem: string };
