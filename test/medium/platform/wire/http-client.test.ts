/** Tests requests on kept connections: their number is limited, and each one ends. */

import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import test, { type ExecutionContext } from 'ava';
import { KeptConnections } from '#platform/wire/http/http-client.js';
import { listen } from '../../../support/node/runtime/delivery/http-servers.js';

const MAX_CONNECTIONS = 2;

/** The server answers at once, except for the path `/held`. */
async function scene(t: ExecutionContext) {
  const held: ServerResponse[] = [];
  const { server, origin } = await listen(t, undefined, ({ url }, response) => {
    if (url === '/held') held.push(response);
    else response.end('file');
  });
  const connections = new KeptConnections(new URL(origin), MAX_CONNECTIONS);
  t.teardown(() => connections.close());
  const get = (path: string, signal = new AbortController().signal) =>
    connections.exchange(new URL(path, origin), {
      method: 'GET',
      maxResponseBytes: 9,
      signal,
      variables: {},
    });
  const untilAllAreHeld = async (): Promise<void> => {
    while (held.length < MAX_CONNECTIONS) await once(server, 'request');
  };
  return { server, held, get, untilAllAreHeld };
}

test('many requests share the few kept connections', async (t) => {
  const { server, get } = await scene(t);
  let opened = 0;
  server.on('connection', () => opened++);
  const responses = await Promise.all(Array.from({ length: 20 }, () => get('/')));
  t.true(responses.every(({ body }) => body.toString() === 'file'));
  t.is(opened, MAX_CONNECTIONS);
});

test('all requests fail if the server stops, also those that wait for a kept connection', async (t) => {
  const { server, get, untilAllAreHeld } = await scene(t);
  await Promise.all([get('/'), get('/')]);
  const outcomes = Promise.allSettled(Array.from({ length: 8 }, () => get('/held')));
  await untilAllAreHeld();
  server.close().closeAllConnections();
  t.true((await outcomes).every(({ status }) => status === 'rejected'));
});

test('a request that waits for a kept connection ends by its signal, and the next one takes its place', async (t) => {
  const { held, get, untilAllAreHeld } = await scene(t);
  const others = [get('/held'), get('/held')];
  const patience = new AbortController();
  const waiting = get('/', patience.signal);
  const next = get('/');
  await untilAllAreHeld();
  const reason = new Error('too late');
  patience.abort(reason);
  await t.throwsAsync(waiting, { is: reason });
  for (const response of held) response.end();
  await Promise.all(others);
  t.is((await next).status, 200);
});
