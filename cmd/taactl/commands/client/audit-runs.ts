/** Collapses consecutive similar audits in `taactl client history` into one row, so that a day of audits fits on a screen. */

import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import { instantOf, type AuditRow } from '#reporting/history/audit-row.js';

/** Consecutive audits with the same outcome. */
export type AuditRun<Row> = readonly [Row, ...Row[]];

/** A time without audits. Unit: TAI ns. */
export interface Pause {
  readonly from: bigint;
  readonly to: bigint;
}

/** Whether the lease ran out meanwhile, or the next audit was long overdue. @param audit gives the policy of that time */
function isPause({ from, to }: Pause, { lease, interval }: AuditRow): boolean {
  const length = to - from;
  return length > MAX_INTERVALS_APART * interval || (lease > 0n && length > lease);
}

/** A run ends at a pause. Otherwise one row of "passed" would hide an outage. */
function followsAtOnce(earlier: AuditRow, later: AuditRow): boolean {
  // A number is missing after a recovery, and where `--failed` has left out a passed audit.
  if (later.sequence !== earlier.sequence + 1) return false;
  const between = { from: instantOf(earlier), to: instantOf(later) };
  return between.from <= between.to && !isPause(between, earlier);
}

/** @param outcomeOf the result of an audit as it is shown, with its reason and its doubts */
export function runsOf<Row extends AuditRow>(
  audits: readonly Row[],
  outcomeOf: (audit: Row) => string,
): readonly AuditRun<Row>[] {
  const runs: [Row, ...Row[]][] = [];
  for (const audit of audits) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    const continues =
      last !== undefined && outcomeOf(last) === outcomeOf(audit) && followsAtOnce(last, audit);
    if (continues) run?.push(audit);
    else runs.push([audit]);
  }
  return runs;
}

/**
 * Puts the pauses before, between and after the runs.
 * @param runs of all audits in the period, because an audit that is left out would look like a pause
 * @param period must not reach beyond what the log knows
 */
export function withPauses<Row extends AuditRow>(
  runs: readonly AuditRun<Row>[],
  period: Pause,
): readonly (AuditRun<Row> | Pause)[] {
  const first = runs[0]?.[0];
  if (first === undefined) return [];
  const rows: (AuditRun<Row> | Pause)[] = [];
  const before = { from: period.from, to: instantOf(first) };
  // No audit is missing before a TSA's very first one.
  if (first.sequence > 1 && isPause(before, first)) rows.push(before);
  for (const [i, run] of runs.entries()) {
    const last = run.at(-1) ?? run[0];
    const next = runs[i + 1]?.[0];
    const after = { from: instantOf(last), to: next === undefined ? period.to : instantOf(next) };
    rows.push(run);
    if (isPause(after, last)) rows.push(after);
  }
  return rows;
}
