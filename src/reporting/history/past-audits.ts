/** Queries a device's audits in the history index, whose segments (./segment.ts) cover the log without a gap. */

import { instantOf, resultOf, type AuditFact, type AuditRow } from './audit-row.js';
import { neverSpent, type Period, type Segment } from './segment.js';
import { segmentsIn, type Segments } from './segment-group.js';
import type { SegmentSummary } from './stored-segment.js';
import { overlaps } from './period.js';

export interface AuditQuery {
  readonly device: string;
  /** The period in which the audits were measured. */
  readonly period: Period;
  /** Only audits measured at this leaf or later. */
  readonly from: number;
  /** If true, only audits that ended without a certificate. */
  readonly failed: boolean;
  /** The maximum number of results. */
  readonly limit: number;
}

export interface AuditAnswer {
  readonly audits: readonly AuditRow[];
  /** The leaf at which the next page begins; null if there are no more audits. */
  readonly next: number | null;
}

/** @param segments ascending; each is read at most once, and only if it may contain a match */
export function queryAudits(segments: Segments, query: AuditQuery, isSpent = neverSpent): AuditAnswer {
  const audits: AuditRow[] = [];
  const next = forEachAudit(segments, query, (row) => audits.push(row), isSpent);
  return { audits, next };
}

/**
 * Like `queryAudits`, but row by row, so that the garbage collector need not keep copying tens of thousands of rows.
 * @returns the leaf at which the next page begins; null if there are no more audits
 */
export function forEachAudit(
  segments: Segments,
  query: AuditQuery,
  found: (row: AuditRow) => void,
  isSpent = neverSpent,
): number | null {
  const page = new Page(query, found);
  const mayMatch = (group: SegmentSummary): boolean =>
    page.needs(group) && group.hasAuditsOf?.(query.device) !== false;
  for (const segment of segmentsIn(segments, { start: query.from, end: Infinity }, mayMatch)) {
    if (page.isFull) break;
    // An audit whose outcome is not known yet belongs to the next page, which must begin later than this one.
    const next = page.firstWaiting ?? segment.first;
    if (isSpent() && next > query.from) return next;
    page.read(segment);
  }
  return page.finish();
}

class Page {
  readonly #query: AuditQuery;
  readonly #found: (row: AuditRow) => void;
  /** Rows held back, in log order, until the outcome of the oldest is known. */
  readonly #waiting = new Map<number, AuditRow>();
  #count = 0;
  #next: number | null = null;

  constructor(query: AuditQuery, found: (row: AuditRow) => void) {
    this.#query = query;
    this.#found = found;
  }

  /** True once the page is full and the start of the next page is known. */
  get isFull(): boolean {
    return this.#next !== null;
  }

  get firstWaiting(): number | undefined {
    return this.#waiting.values().next().value?.leaf;
  }

  /** The outcome of an audit may be recorded after the period. */
  needs(part: Pick<Segment, 'measured'>): boolean {
    return this.#waiting.size > 0 || overlaps(part.measured, this.#query.period);
  }

  read(segment: Segment): void {
    const { device, period } = this.#query;
    if (!this.needs(segment)) return;
    this.#add(segment.auditsOf(device), covers(period, segment.measured));
    this.#settle(false);
  }

  finish(): number | null {
    this.#settle(true);
    return this.#next;
  }

  #add(facts: readonly AuditFact[], areInPeriod: boolean): void {
    const { period, from } = this.#query;
    const waiting = this.#waiting;
    for (const fact of facts) {
      if (fact.kind === 'ended') {
        const row = waiting.get(fact.sequence);
        if (row !== undefined) waiting.set(fact.sequence, { ...row, end: fact.end });
      } else if (fact.row.leaf >= from && (areInPeriod || isWithin(instantOf(fact.row), period))) {
        if (waiting.size === 0 && resultOf(fact.row) !== 'waiting') this.#take(fact.row);
        else waiting.set(fact.row.sequence, fact.row);
      }
    }
  }

  #settle(isLast: boolean): void {
    for (const [sequence, row] of this.#waiting) {
      if (this.isFull || (resultOf(row) === 'waiting' && !isLast)) return;
      this.#waiting.delete(sequence);
      this.#take(row);
    }
  }

  #take(row: AuditRow): void {
    const { failed, limit } = this.#query;
    if (failed && ['passed', 'waiting'].includes(resultOf(row))) return;
    if (this.#count++ < limit) this.#found(row);
    else this.#next ??= row.leaf;
  }
}

const isWithin = (at: bigint, { from, to }: Period): boolean => from <= at && at <= to;

const covers = (period: Period, measured: Period | null): boolean =>
  measured !== null && isWithin(measured.from, period) && isWithin(measured.to, period);
