/** Tests that, before state machine version 7, a node derives from the log which devices are on hold after a recovery. */

import test from 'ava';
import { LedgerError } from '#audit/errors.js';
import type { Order } from '#state-machine/orders/index.js';
import { Holds } from '#node/core/recovery/holds.js';
import { taiNs } from '#base/time/types.js';
import { bornAt, factsOf, S } from '../../../support/state-machine/cluster.js';
import { recoveryFile } from '../../../support/state-machine/people-story.js';

function recovered(version: number) {
  const cluster = bornAt(version);
  cluster.configure(['n1', 'n2', 'w1']);
  const device = cluster.device('a');
  cluster.measure('n1', factsOf(device, 'a', 1, 0n));
  const order = (command: 'stopClient' | 'releaseClient') =>
    cluster.order('ada', { command, device, reason: 'so' });
  // A release from before the recovery counts for nothing.
  order('stopClient');
  order('releaseClient');
  cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster) });
  cluster.configure(['n1']);
  const ledger = { isComplete: true };
  /** As a node that has just started. */
  const start = (): Holds => {
    const holds = new Holds(cluster.stateMachine, {
      get size() {
        return cluster.leaves.length;
      },
      leaves: (from, count, done) =>
        ledger.isComplete
          ? done(null, cluster.leaves.slice(from, from + count))
          : done(new LedgerError('missing', 'not fetched yet')),
    });
    holds.advance();
    return holds;
  };
  return { cluster, device, order, ledger, start };
}

for (const version of [5, 6]) {
  test(`under version ${version}, a recovery holds each existing device until people release it, and holds no new device`, (t) => {
    const { cluster, device, order, start } = recovered(version);
    const running = start();
    const other = cluster.device('b');
    order('stopClient');
    running.advance();
    t.deepEqual([running.isHeld(device), running.isHeld(other)], [true, false]);
    order('releaseClient');
    running.advance();
    t.deepEqual([running.isHeld(device), start().isHeld(device)], [false, false]);
  });
}

test('a device stays held after a recovery when an interruption of the service ends', (t) => {
  const { cluster, device, start } = recovered(6);
  const scope = { of: 'all', name: '' } as const;
  const interruption: Order = {
    command: 'suspendService',
    scope,
    from: null,
    until: taiNs(cluster.now + S),
    reason: 'power',
  };
  t.true(cluster.order('ada', interruption).accepted);
  cluster.now += 2n * S;
  cluster.propose('n1', { kind: 'checkpoint' });
  t.is(cluster.stateMachine.device(device)?.stop, null);
  t.true(start().isHeld(device));
});

test('a node treats a device as held until the node has fetched the record of the release', (t) => {
  const { device, order, ledger, start } = recovered(6);
  order('stopClient');
  order('releaseClient');
  ledger.isComplete = false;
  const holds = start();
  t.deepEqual([holds.isHeld(device), holds.isCurrent], [true, false]);
  ledger.isComplete = true;
  holds.advance();
  t.deepEqual([holds.isHeld(device), holds.isCurrent], [false, true]);
});

test('an upgrade does not hold devices that have worked since a recovery by an earlier release', (t) => {
  const { cluster, device, ledger, start } = recovered(6);
  cluster.measure('n1', factsOf(device, 'a', 2, 0n));
  ledger.isComplete = false;
  t.false(start().isHeld(device));
});
