/** Tests the limit on open connections under HTTPS, where a request's TLS socket differs from the accepted TCP socket. The gate's tests cover plain HTTP. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { connect as connectTcp, type AddressInfo } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import test from 'ava';
import { limitConnections } from '#platform/wire/http/connection-limit.js';
import { directoryFor } from '../../../support/directory-for.js';
import { privateCa } from '../../../support/node/runtime/delivery/private-ca.js';

test('under HTTPS too, a new client takes the place of an idle connection, and never that of a request under way', async (t) => {
  const authority = privateCa(directoryFor(t));
  const server = createServer(authority.issue({}));
  let refused = 0;
  limitConnections(server, { maxConnections: 1, isSilentIdle: false, onRefused: () => (refused += 1) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const ask = async (): Promise<{ readonly client: TLSSocket; readonly response: ServerResponse }> => {
    const client = connect({ ...address, ca: readFileSync(authority.file) });
    client.write('GET / HTTP/1.1\r\nHost: server\r\n\r\n');
    const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
    return { client, response };
  };

  const first = await ask();
  await once(connectTcp(address).resume(), 'close');
  t.is(refused, 1);

  first.response.end('the first answer');
  await Promise.all([once(first.response, 'close'), once(first.client, 'data')]);
  const closed = once(first.client, 'close');
  const second = await ask();
  second.response.end('the second answer');
  t.regex(String(await once(second.client, 'data')), /the second answer/);
  await closed;
  t.is(refused, 1);
});
