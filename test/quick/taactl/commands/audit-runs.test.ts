/** Tests where `taactl client history`, which collapses consecutive audits into one row, begins a new row under policies other than the default. */

import test from 'ava';
import { NS_PER_S } from '#base/time/types.js';
import type { AuditRow } from '#reporting/history/audit-row.js';
import { runsOf } from '../../../../cmd/taactl/commands/client/audit-runs.js';

const INTERVAL_S = 60;

function runLengths(leaseS: number, timesS: readonly number[]): readonly number[] {
  const ns = (seconds: number): bigint => BigInt(seconds) * NS_PER_S;
  const audits = timesS.map(
    (time, sequence) =>
      ({
        sequence,
        found: null,
        recorded: ns(time),
        lease: ns(leaseS),
        interval: ns(INTERVAL_S),
      }) as AuditRow,
  );
  return runsOf(audits, () => 'passed').map(({ length }) => length);
}

test('a run of audits ends where a lease ran out, even within three intervals', (t) => {
  t.deepEqual(runLengths(90, [0, 90, 181]), [2, 1]);
});

test('a run of audits ends after three intervals, without a lease or under a long one', (t) => {
  for (const leaseS of [0, 3_600]) t.deepEqual(runLengths(leaseS, [0, 180, 361]), [2, 1]);
});

test('a run of audits ends where the time goes back', (t) => {
  t.deepEqual(runLengths(180, [60, 120, 0]), [2, 1]);
});
