/** Tests how an NTP request ends: whether the kernel reports that the packet left the host, and that the socket is closed. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mock } from 'node:test';
import test from 'ava';
import { sendNtpRequest } from '#clock/exchange.js';
import { unprotected } from '#clock/protection.js';
import type { SocketEvents } from '#clock/request-socket.js';
import { monoNs } from '#base/time/types.js';
import { mockTimers } from '../../support/mock-timers.js';
import { needs } from '../../support/needs.js';

const IN_NAMESPACE = ['--user', '--map-root-user', '--net'];
const canIsolate = spawnSync('unshare', [...IN_NAMESPACE, 'ip', 'link', 'set', 'lo', 'up']).status === 0;
const isolatedTest = canIsolate ? test : needs('network namespaces and iproute2', test.skip);

isolatedTest('a request without a route counts as not sent, and one to a closed port as unanswered', (t) => {
  const module = (path: string): string => new URL(`../../../src/clock/${path}.js`, import.meta.url).href;
  const ask = `
    import { profiles } from '${module('core/profile')}';
    import { unprotected } from '${module('protection')}';
    import { PendingRequests } from '${module('source-link')}';
    for (const address of ['2001:db8::1', '192.0.2.1', '127.0.0.1'])
      await new Promise((resolve) => {
        const host = { handle: ({ kind }) => resolve(console.log(kind)), later: () => {} };
        new PendingRequests('nict', { ...profiles.lab, windowNs: 60_000_000_000n }, host).ask(address, 123, unprotected);
      });`;
  const node = [process.execPath, '--input-type=module', '-e', ask];
  const output = execFileSync('unshare', [
    ...IN_NAMESPACE,
    'sh',
    '-c',
    'ip link set lo up && exec "$0" "$@"',
    ...node,
  ]);
  t.deepEqual(output.toString().trim().split('\n'), ['notSent', 'notSent', 'noAnswer']);
});

const WINDOW_MS = 1_000;

interface Pending {
  readonly events: SocketEvents;
  readonly cancel: () => void;
  /** The server copies the request's transmit time into the origin field of its response. */
  readonly response: Uint8Array;
}

const receive = ({ events }: Pending, bytes: Uint8Array): void =>
  events.onDatagram({ m1: monoNs(0n), m4: monoNs(1n), bytes });

const endings: readonly [ending: string, end: (pending: Pending) => void, silences: number][] = [
  ['its response', (pending) => receive(pending, pending.response), 0],
  ['the end of its window', () => mock.timers.tick(WINDOW_MS), 1],
  ['an error of the network', ({ events }) => events.onFailure(), 1],
  ['its cancellation', ({ cancel }) => cancel(), 0],
  [
    'a flood of other datagrams',
    (pending) => {
      for (let left = 4; left > 0; left--) receive(pending, new Uint8Array(48));
    },
    1,
  ],
];

for (const [ending, end, silences] of endings)
  test.serial(`the socket of an NTP request is closed once after ${ending}`, (t) => {
    mockTimers(t, { apis: ['setTimeout'] });
    const counts = { closes: 0, silences: 0 };
    const sent: Omit<Pending, 'cancel'>[] = [];
    const cancel = sendNtpRequest(
      { address: '127.0.0.1', family: 4, port: 123, protect: unprotected, windowMs: WINDOW_MS },
      { onAnswer: () => undefined, onSilence: () => counts.silences++ },
      (_to, packet, events) => {
        sent.push({ events, response: Uint8Array.from(packet).copyWithin(24, 40, 48) });
        return { wasSent: () => true, close: () => counts.closes++ };
      },
    );
    for (const request of sent) end({ ...request, cancel });
    t.deepEqual(counts, { closes: 1, silences });
    mock.timers.tick(WINDOW_MS);
    cancel();
    t.deepEqual(counts, { closes: 1, silences });
  });
