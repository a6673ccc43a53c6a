/** Folds the audits of `taactl client history` into runs, so that a day of audits fits on a screen. */

import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import { instantOf, type AuditRow } from '#reporting/history/audit-row.js';

/** Consecutive audits with the same outcome. */
export type AuditRun<Row> = readonly [Row, ...Row[]];

/** A run ends where the lease ran out, or where two audits lie too far apart. Otherwise one row of "passed" would hide an outage. */
function followsAtOnce(earlier: AuditRow, later: AuditRow): boolean {
  // A number is missing after a recovery, and where `--failed` has left out a passed audit.
  if (later.sequence !== earlier.sequence + 1) return false;
  const pause = instantOf(later) - instantOf(earlier);
  const outlastsLease = earlier.lease > 0n && pause > earlier.lease;
  return pause >= 0n && pause <= MAX_INTERVALS_APART * earlier.interval && !outlastsLease;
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
