/** Tests that a node reports a peer that it cannot reach, even while a third node still leads both. */

import test from 'ava';
import { PeerMonitor } from '#node/runtime/monitors/peers.js';
import { RpcError } from '#platform/wire/rpc-error.js';

test('a peer from which nothing is heard is reported, and so is its return', (t) => {
  const told: string[] = [];
  let members = ['tokyo', 'osaka'];
  let now = 0;
  const watch = new PeerMonitor(
    () => members,
    { notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`) },
    () => now,
  );
  t.teardown(() => watch.close());
  const fails = (peer: string, lane: 'control' | 'append' = 'control'): void =>
    watch.onEvent({
      kind: 'lost',
      peer,
      lane,
      wasOpen: false,
      error: new RpcError('UNREACHABLE', 'certificate has expired'),
    });
  const after = (seconds: number): void => {
    now += seconds * 1000;
    watch.check();
  };

  fails('osaka');
  fails('tokyo', 'append');
  after(59);
  t.deepEqual([told, watch.warnings], [[], []], 'a node that is started anew is no news');
  fails('osaka');
  after(1);
  after(3600);
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /^warning PEER_UNREACHABLE nothing is heard from osaka: UNREACHABLE: certificate/);
  t.like(watch.warnings, [{ peer: 'osaka', kind: 'refused' }]);

  watch.onEvent({ kind: 'opened', peer: 'osaka', lane: 'control' });
  t.is(told[1], 'info PEER_UNREACHABLE osaka is heard again');
  t.deepEqual(watch.warnings, []);

  fails('osaka');
  members = ['tokyo'];
  after(3600);
  t.is(told.length, 2, 'who was removed is missed by nobody');
});
