/** Asking for the audits of a device: over a list of stretches that cover the log without a gap. */

import { instantOf, resultOf, type AuditRow } from './audit-row.js';
import type { Period, Stretch } from './stretch.js';

export interface AuditQuestion {
  readonly device: string;
  /** When they were measured. */
  readonly period: Period;
  /** Only those measured in this leaf or later ones. */
  readonly from: number;
  /** Only those that did not end with a certificate. */
  readonly failed: boolean;
  /** At most so many. */
  readonly limit: number;
}

export interface AuditAnswer {
  readonly audits: readonly AuditRow[];
  /** From which leaf on there may be more; null: these are all. */
  readonly next: number | null;
}

/** @param stretches ascending; each is read once, and only if it may have an answer */
export function auditsIn(stretches: readonly Stretch[], question: AuditQuestion): AuditAnswer {
  const audits: AuditRow[] = [];
  const next = eachAuditIn(stretches, question, (row) => audits.push(row));
  return { audits, next };
}

/**
 * The same row by row, for whoever need not keep them: the collector would copy tens of thousands again and again.
 * @returns from which leaf on there may be more; null: these were all
 */
export function eachAuditIn(
  stretches: readonly Stretch[],
  { device, period, from, failed, limit }: AuditQuestion,
  found: (row: AuditRow) => void,
): number | null {
  /** In the order of the log; the first ones whose end is known have left it. */
  const waiting = new Map<number, AuditRow>();
  let count = 0;
  let next: number | null = null;
  const take = (row: AuditRow): void => {
    const result = resultOf(row);
    if (failed && (result === 'passed' || result === 'waiting')) return;
    if (count < limit) found(row);
    else next ??= row.leaf;
    count += 1;
  };
  const settle = (isLast: boolean): void => {
    for (const [sequence, row] of waiting) {
      if (count > limit || (resultOf(row) === 'waiting' && !isLast)) return;
      waiting.delete(sequence);
      take(row);
    }
  };
  for (const stretch of stretches) {
    if (stretch.end <= from) continue;
    if (count > limit) break;
    if (waiting.size === 0 && !overlaps(stretch.measured, period)) continue;
    const isCovered = covers(period, stretch.measured);
    for (const fact of stretch.auditsOf(device)) {
      if (fact.kind === 'ended') {
        const row = waiting.get(fact.sequence);
        if (row !== undefined) waiting.set(fact.sequence, { ...row, end: fact.end });
      } else if (fact.row.leaf >= from && (isCovered || isWithin(instantOf(fact.row), period))) {
        if (waiting.size === 0 && resultOf(fact.row) !== 'waiting') take(fact.row);
        else waiting.set(fact.row.sequence, fact.row);
      }
    }
    settle(false);
  }
  settle(true);
  return next;
}

const isWithin = (at: bigint, { from, to }: Period): boolean => from <= at && at <= to;

const covers = (period: Period, measured: Period | null): boolean =>
  measured !== null && isWithin(measured.from, period) && isWithin(measured.to, period);

const overlaps = (measured: Period | null, { from, to }: Period): boolean =>
  measured !== null && measured.from <= to && from <= measured.to;
