/** Tests which state a lagging node's download keeps, and which it discards, when the node switches to another peer. */

import test from 'ava';
import { BulkRequest, PULL_RATE } from '#node/core/catch-up/bulk-request.js';
import { ReadAhead } from '#node/core/catch-up/read-ahead.js';
import type { SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { monoNs, NS_PER_S } from '#base/time/types.js';
import { newLife, Scheduler } from '../../../../support/simulation/scheduler.js';

const REQUEST: SnapshotMessage = { kind: 'askCompressedBundle', index: 0 };
const answerOf = (byte: number): SnapshotMessage => ({
  kind: 'compressedBundle',
  index: 0,
  bytes: Uint8Array.of(byte),
});

test('a late answer of the former peer is not taken for the answer of the peer that is asked now', (t) => {
  const delivered: (readonly [string, SnapshotMessage])[] = [];
  const ahead = new ReadAhead(
    { send: () => true, mono: () => monoNs(0n) },
    () => null,
    (from, answer) => delivered.push([from, answer]),
  );
  for (const peer of ['n2', 'n3']) {
    ahead.send(peer, REQUEST);
    ahead.deliverNext();
  }
  t.deepEqual([ahead.receive('n2', answerOf(2)), ahead.receive('n3', answerOf(3))], [false, true]);
  t.deepEqual(delivered, [['n3', answerOf(3)]]);
});

test('a broken connection does not shorten the timeout that a slow line has earned', (t) => {
  const asked: string[] = [];
  let seconds = 0n;
  const request = new BulkRequest(
    {
      peers: () => ['n2', 'n3', 'n4'],
      mono: () => monoNs(seconds * NS_PER_S),
      timers: new Scheduler().timersFor(newLife(), 1),
      rate: PULL_RATE,
      send: (to) => asked.push(to) > 0,
    },
    () => REQUEST,
  );
  request.sendNext();
  // An answer after 10 s sets the timeout to 20 s.
  seconds = 10n;
  request.answered(0);
  request.lost('n2');
  const requestsBy = (time: bigint): number => {
    seconds = time;
    request.tick();
    return asked.length;
  };
  t.deepEqual([10n, 29n, 30n].map(requestsBy), [3, 3, 4]);
});
