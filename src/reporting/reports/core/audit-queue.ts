import { rowsOf, type AuditFact, type AuditRow } from '../../history/audit-row.js';

/**
 * Assembles one device's audits from the log, where an audit's outcome follows its measurement, often after the next measurement. Rows are
 * emitted in sequence order, as soon as no earlier audit is still waiting for its outcome.
 */
export class AuditQueue {
  /** In sequence order, which a Map preserves. */
  readonly #rows = new Map<number, AuditRow>();
  readonly #done: (row: AuditRow) => void;

  constructor(done: (row: AuditRow) => void) {
    this.#done = done;
  }

  add(fact: AuditFact): void {
    if (fact.kind === 'measured') this.#rows.set(fact.row.sequence, fact.row);
    else {
      const measured = this.#rows.get(fact.sequence);
      if (measured === undefined) return;
      for (const row of rowsOf([{ kind: 'measured', row: measured }, fact]))
        this.#rows.set(row.sequence, row);
    }
    for (const [sequence, row] of this.#rows) {
      if (isWaiting(row)) return;
      this.#rows.delete(sequence);
      this.#done(row);
    }
  }

  get isEmpty(): boolean {
    return this.#rows.size === 0;
  }

  /** Called at the end of the log; emits the remaining audits, including those without an outcome. */
  finish(): void {
    for (const row of this.#rows.values()) this.#done(row);
    this.#rows.clear();
  }
}

const isWaiting = ({ verdict, end }: AuditRow): boolean => verdict === 'pass' && end === null;
