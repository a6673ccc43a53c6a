/** Asking for the audits of a device: over a list of stretches that cover the log without a gap. */

import { instantOf, resultOf, type AuditFact, type AuditRow } from './audit-row.js';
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
  question: AuditQuestion,
  found: (row: AuditRow) => void,
): number | null {
  const page = new Page(question, found);
  for (const stretch of stretches) {
    if (page.isFull) break;
    page.read(stretch);
  }
  return page.finish();
}

class Page {
  readonly #question: AuditQuestion;
  readonly #found: (row: AuditRow) => void;
  /** In the order of the log; the first ones whose end is known have left it. */
  readonly #waiting = new Map<number, AuditRow>();
  #count = 0;
  #next: number | null = null;

  constructor(question: AuditQuestion, found: (row: AuditRow) => void) {
    this.#question = question;
    this.#found = found;
  }

  /** It is known where the next one begins, too. */
  get isFull(): boolean {
    return this.#next !== null;
  }

  read(stretch: Stretch): void {
    const { device, period, from } = this.#question;
    if (stretch.end <= from) return;
    if (this.#waiting.size === 0 && !overlaps(stretch.measured, period)) return;
    this.#add(stretch.auditsOf(device), covers(period, stretch.measured));
    this.#settle(false);
  }

  finish(): number | null {
    this.#settle(true);
    return this.#next;
  }

  #add(facts: readonly AuditFact[], areInPeriod: boolean): void {
    const [{ period, from }, waiting] = [this.#question, this.#waiting];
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
    const { failed, limit } = this.#question;
    if (failed && ['passed', 'waiting'].includes(resultOf(row))) return;
    if (this.#count++ < limit) this.#found(row);
    else this.#next ??= row.leaf;
  }
}

const isWithin = (at: bigint, { from, to }: Period): boolean => from <= at && at <= to;

const covers = (period: Period, measured: Period | null): boolean =>
  measured !== null && isWithin(measured.from, period) && isWithin(measured.to, period);

const overlaps = (measured: Period | null, { from, to }: Period): boolean =>
  measured !== null && measured.from <= to && from <= measured.to;
