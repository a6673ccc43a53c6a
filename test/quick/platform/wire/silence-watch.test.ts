/** Tests when a silent gRPC connection counts as dead, on virtual time. test/medium/network/grpc.test.ts shows the same rule on real sockets. */

import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { SilenceWatch } from '#platform/wire/silence-watch.js';
import { mockTimers } from '../../../support/mock-timers.js';

const WINDOW_BYTES = 4 << 20;

function watched(t: ExecutionContext) {
  mockTimers(t, { apis: ['setInterval'] });
  const socket = Object.assign(new EventEmitter(), { bytesRead: 0, bytesWritten: 0 });
  let isClosed = false;
  const watch = new SilenceWatch(socket as unknown as Socket, () => (isClosed = true), WINDOW_BYTES);
  /** @returns the second in which the connection was closed; null if it is still open */
  const wait = (seconds: number): number | null => {
    for (let second = 1; second <= seconds; second++) {
      mock.timers.tick(1_000);
      if (isClosed) return second;
    }
    return null;
  };
  return { socket, watch, wait };
}

test.serial('a connection lives on a byte every 15 s, and is closed when the bytes stop', (t) => {
  const { socket, wait } = watched(t);
  for (let ping = 0; ping < 5; ping++) {
    socket.bytesRead += 1;
    t.is(wait(15), null);
  }
  t.is(wait(60), 1);
});

for (const [what, bytes, seconds] of [
  ['a ping', 17, 15],
  ['1 MB, which a slow line takes 16 s to carry', 1e6, 30],
  ['far more than the window, of which the rest has arrived', 1e9, 82],
] as const)
  test.serial(`the other side has ${seconds} s to answer after it was sent ${what}`, (t) => {
    const { socket, wait } = watched(t);
    socket.bytesWritten = bytes;
    t.is(wait(600), seconds);
  });

test.serial(
  'a connection is silent after a whole second without a byte, and only until the next byte',
  (t) => {
    const { socket, watch, wait } = watched(t);
    t.false(watch.isSilent);
    socket.bytesRead += 1;
    wait(1);
    t.false(watch.isSilent);
    wait(1);
    t.true(watch.isSilent);
    socket.bytesRead += 1;
    t.false(watch.isSilent);
  },
);

test.serial('a closed socket is watched no longer', (t) => {
  const { socket, wait } = watched(t);
  socket.emit('close');
  t.is(wait(60), null);
});
