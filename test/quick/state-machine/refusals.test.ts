/** Tests those refusals of the state machine that need little set-up. Each test also shows the nearest case that is accepted. */

import test from 'ava';
import { builtinLeapTable, withExpiry } from '#base/time/leap-table.js';
import { parseMonth } from '#base/time/month.js';
import { leapSecondsList } from '../../support/base/time/transfer-files.js';
import { text } from '../../support/evidence/random.js';
import { approve, orderWith } from '../../support/state-machine/clock-evidence-story.js';
import { Cluster, eventsOf, factsOf, S, sessionId, type Step } from '../../support/state-machine/cluster.js';

test('a leap-seconds.list is refused if it was updated before the approved one', (t) => {
  const cluster = new Cluster();
  const approveUpdated = (secondsLater: bigint): Step => {
    const updatedPosix = builtinLeapTable.updatedPosix + secondsLater;
    // `withExpiry` computes the hash of the list anew.
    const table = withExpiry({ ...builtinLeapTable, updatedPosix }, builtinLeapTable.expiresPosix, 'IERS');
    const list = leapSecondsList(table);
    return orderWith(cluster, 'ada', approve('IERS'), text(list));
  };
  t.true(approveUpdated(10n).accepted);
  t.is(approveUpdated(9n).reason, 'LEAP_TABLE_OLDER');
  t.true(approveUpdated(10n).accepted, 'the same list again');
});

test('a special note for a report has 1 to 4,000 bytes', (t) => {
  const cluster = new Cluster();
  const month = parseMonth('2026-11');
  if (month === null) throw new Error('the month is not read');
  const cases = [
    [0, 'REPORT_NOTE_TOO_LONG'],
    [1, ''],
    [4_000, ''],
    [4_001, 'REPORT_NOTE_TOO_LONG'],
  ] as const;
  for (const [bytes, reason] of cases) {
    const step = orderWith(
      cluster,
      'olga',
      (details) => ({ command: 'noteForReport', subscriber: '', month, details }),
      text('x'.repeat(bytes)),
    );
    t.like(step, { accepted: reason === '', reason }, `${bytes} bytes`);
  }
});

test('a confirmed audit whose certificate comes after the deadline is voided as not issued in time', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n));
  cluster.confirm(cluster.audit(device, 1));
  const confirmed = cluster.audit(device, 1);
  cluster.now += 301n * S;
  t.false(cluster.issue(confirmed).accepted);
  t.like(cluster.audit(device, 1).outcome, { kind: 'voided', reason: 'NOT_ISSUED_IN_TIME' });
});

test('only the reason CLIENT_SHUT_DOWN makes the end of a session a shutdown', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const shutdownsAfter = (reason: string): number => {
    const step = cluster.propose('n1', { kind: 'sessionClose', device, session: sessionId('tsa1'), reason });
    return eventsOf(step, 'shutDown').length;
  };
  t.is(shutdownsAfter('CLIENT_SHUT_DOWN'), 1);
  t.is(shutdownsAfter('ANOTHER_REASON'), 0);
});
