/**
 * Tests the commands that the state machine refuses when one of its tables is full. Each test fills a table completely by applying
 * commands. All releases must agree on the tables' sizes, so the tests state those sizes as literal numbers instead of importing them.
 * test/slow has the large tables.
 */

import test from 'ava';
import { Cluster, factsOf, MS, type Step } from '../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../support/state-machine/token-device.js';

test('a device has at most 64 audits under way, and a finished one makes room', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('busy');
  const measure = (request: number): Step => cluster.measure('n1', factsOf(device, 'busy', request, 0n));
  for (let request = 1; request <= 64; request++) t.true(measure(request).accepted);
  t.is(measure(65).reason, 'TOO_MANY_PENDING');

  const other = cluster.device('other');
  t.true(cluster.measure('n1', factsOf(other, 'other', 1, 0n)).accepted, 'another device');
  cluster.propose('n1', { kind: 'void', device, sequence: 1, reason: 'SIGNING_FAILED' });
  t.true(measure(65).accepted);
});

test('64 audits by token that are under way keep out a further pass, but never a failure', (t) => {
  const tsa = new TokenAuditedDevice();
  const measure = (offset: bigint): Step => tsa.cluster.measure('n1', tsa.facts({ offset }));
  for (let count = 0; count < 64; count++) t.true(measure(0n).accepted);
  t.is(measure(0n).reason, 'TOO_MANY_PENDING');
  t.true(measure(900n * MS).accepted);
});
