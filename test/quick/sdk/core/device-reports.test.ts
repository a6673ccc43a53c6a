/** Tests that a TSA sends only the reports that the cluster's state machine version accepts. */

import test from 'ava';
import { HOUR, taiNs } from '#base/time/types.js';
import { interlockOfReadings } from '#evidence/device-statements.js';
import { scene } from '../../../support/sdk/scene.js';
import { S, run } from '../../../support/sdk/virtual-cluster.js';

function reportedTo(takesWrongTokens: boolean, takesProbedOffset = false) {
  const { cluster, tsa } = scene();
  const node = cluster.node('n1');
  const at = taiNs(cluster.truth);
  node.deviceState = { takesWrongTokens, takesWrongClock: takesProbedOffset };
  node.takesProbedOffset = takesProbedOffset;
  const fault = { at, from: at, until: at + 9n * HOUR, offset: 9n * HOUR };
  const wrong = { at, from: at - S, until: at, offset: S, count: 106 };
  tsa.handle({ kind: 'tokenFault', fault });
  tsa.handle({ kind: 'wrongTokens', report: { ...wrong, clock: { from: at - HOUR, low: S, high: 2n * S } } });
  run(cluster, S);
  const readings = node.heard.find((message) => message.kind === 'signedReadings');
  return { cluster, tsa, fault, wrong, interlock: readings && interlockOfReadings(readings.statement) };
}

test('a cluster of version 8 gets neither the checks nor withheld tokens, and no fault beyond the next hour', (t) => {
  const { cluster, fault, interlock } = reportedTo(false);
  t.is(interlock, null);
  t.deepEqual(cluster.reports, [{ report: 'tokenFault', ...fault, until: fault.at + HOUR }]);
});

test('a cluster of version 10 also gets the errors that probes and withheld tokens have shown', (t) => {
  const { cluster, interlock } = reportedTo(true, true);
  t.like(cluster.reports[1], { clock: { low: S, high: 2n * S } });
  t.like(interlock, {
    probedOffset: { low: 5n, high: 7n },
    wrongProbe: { low: 8n, high: 9n },
  });
});

test('a program can request the next audit before it is due', (t) => {
  const { cluster, tsa } = scene();
  const audits = () => cluster.node('n1').heard.filter(({ kind }) => kind === 'signedReadings').length;
  run(cluster, S / 2n);
  tsa.handle({ kind: 'auditNow' });
  t.is(audits(), 1);
  run(cluster, S / 4n);
  t.is(audits(), 2);
});

test('a cluster of version 9 gets the checks with the first audit, and each report until it is on record', (t) => {
  const { cluster, tsa, fault, wrong, interlock } = reportedTo(true);
  t.deepEqual(interlock, { checks: 'clock', probed: false, records: true });
  t.deepEqual(cluster.reports, [
    { report: 'tokenFault', ...fault },
    { report: 'wrongTokens', ...wrong },
  ]);
  run(cluster, 6n * S);
  t.deepEqual([cluster.reports.length, tsa.storedFaults], [4, [fault]]);
  cluster.node('n2').deviceState = { takesWrongTokens: true, lastFault: fault.at, lastWrongTokens: wrong.at };
  cluster.node('n1').kill();
  run(cluster, 12n * S);
  t.deepEqual([cluster.reports.length, tsa.storedFaults], [4, []]);
});

test('a fault that is reported again with a longer period replaces the one that waits', (t) => {
  const { tsa } = scene();
  const first = { at: 9n * S, from: 5n * S, until: 6n * S, offset: S };
  const earlier = { ...first, from: 4n * S };
  const later = { ...earlier, until: 7n * S };
  for (const fault of [first, earlier, later]) {
    tsa.handle({ kind: 'tokenFault', fault });
    t.deepEqual(tsa.storedFaults, [fault]);
  }
  const second = { ...later, at: 8n * S };
  tsa.handle({ kind: 'tokenFault', fault: second });
  t.deepEqual(tsa.storedFaults, [second, later]);
});
