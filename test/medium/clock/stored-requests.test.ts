/** Tests that a request to a public NTP server is counted on disk before it is sent, so that a crash loop cannot exceed the rate limit. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { profiles } from '#clock/core/profile.js';
import { startClock } from '#clock/index.js';
import { StoredRequests } from '#clock/stored-requests.js';
import { NS_PER_S } from '#base/time/types.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

function gate() {
  const state = {
    second: 0n,
    tickets: [] as number[],
    timeouts: [] as (() => void)[],
    outcomes: [] as string[],
  };
  const requests = new StoredRequests({
    mono: () => state.second * NS_PER_S,
    later: (_ms, task) => state.timeouts.push(task),
    store: (ticket) => state.tickets.push(ticket),
  });
  const hold = (second: bigint): number => {
    state.second = second;
    requests.hold({
      source: 'nict',
      profile: profiles['public-nict'],
      send: () => state.outcomes.push(`sent at ${second}`),
      drop: () => state.outcomes.push(`dropped at ${second}`),
    });
    return state.tickets.at(-1) ?? 0;
  };
  return { state, requests, hold };
}

test('a request waits until the budget is stored, and leaves once', (t) => {
  const { state, requests, hold } = gate();
  const ticket = hold(0n);
  t.deepEqual(state.outcomes, []);
  requests.onStored(ticket, true);
  for (const timeout of state.timeouts) timeout();
  t.deepEqual(state.outcomes, ['sent at 0']);
});

test('while the disk fails or hangs, requests leave only as fast as the budget refills', (t) => {
  const { state, requests, hold } = gate();
  for (const second of [0n, 224n, 228n, 244n]) requests.onStored(hold(second), false);
  hold(460n);
  state.timeouts.at(-1)?.();
  t.deepEqual(state.outcomes, [
    'dropped at 0',
    'dropped at 224',
    'sent at 228',
    'dropped at 244',
    'sent at 460',
  ]);
});

/** A clock with the profile of the public servers, whose server is a socket of the test. */
async function publicClock(t: ExecutionContext, memoryPath: string, onRequest: () => void) {
  const server = createSocket('udp4').bind(0, '127.0.0.1').on('message', onRequest);
  await once(server, 'listening');
  const source = { name: 'nict', host: '127.0.0.1', port: server.address().port, role: 'reference' } as const;
  const clock = await startClock({ sources: [source], profile: 'public-nict', memoryPath });
  t.teardown(() => clock.stop().then(() => void server.close()));
  return clock;
}

test('the state file has paid for the first request when the server receives it', async (t) => {
  const file = join(directoryFor(t), 'clock');
  const stored: string[] = [];
  await publicClock(t, file, () => stored.push(readFileSync(file, 'utf8')));
  await until('a request', () => stored.length > 0);
  t.regex(stored[0] ?? '', /"milliTokens":"53\d\d\d"/);
});

test('a node that cannot write its state file sends no request at its start', async (t) => {
  const file = join(directoryFor(t), 'clock');
  mkdirSync(file);
  let requests = 0;
  const clock = await publicClock(t, file, () => requests++);
  await until('a dropped request', async () => ((await clock.status()).sources[0]?.unanswered ?? 0) > 0);
  t.is(requests, 0);
});
