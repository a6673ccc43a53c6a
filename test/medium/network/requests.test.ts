/**
 * Tests each HTTP and SMTP client on real sockets when its server stops responding, or moves to another address. Connections that were open
 * stay silent for ever. The pending request must end, the next request must use a new connection, and no socket may leak.
 */

import assert from 'node:assert/strict';
import test from 'ava';
import { LinkProxy } from '#lab/link-proxy.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { testCells, type Cell } from '../../support/network/cells.js';
import { countSocketsTo } from '../../support/network/kernel-sockets.js';
import { nameFor } from '../../support/network/names.js';
import { requestClients, type Client } from '../../support/network/request-clients.js';
import { privateCa } from '../../support/node/runtime/delivery/private-ca.js';

/** The clients' own timeouts range from 10 s to 10 minutes. Here they are short in a silence, and otherwise allow for a busy machine. */
const IN_SILENCE_MS = 1_000;
const PATIENCE_MS = 90_000;
/** A connection for mail keeps the timeouts with which it began. An attempt that a busy machine lets fail is repeated. */
const MAIL_TIMEOUTS = { greetingMs: 4_000, replyMs: 4_000 };

const ca = privateCa(directoryFor({ teardown: (remove) => test.after.always(() => remove()) }));

interface Network {
  readonly proxy: LinkProxy;
  /** Gives the name a new address. @returns the way to it */
  readonly move: () => Promise<LinkProxy>;
}

const fails = async (client: Client): Promise<void> => assert.equal(await client.attempt(), false);

/** Each lets one attempt fail, and returns the way that works afterwards. */
const faults: Readonly<Record<string, (network: Network, client: Client) => Promise<LinkProxy>>> = {
  'a silent server': async ({ proxy }, client) => {
    proxy.cut();
    await fails(client);
    proxy.forget();
    return proxy;
  },
  'a server that falls silent in the middle of an exchange': async ({ proxy }, client) => {
    // The second answer from now on comes after the TLS greeting, or inside a proxy's tunnel.
    let answers = 0;
    proxy.cutAt(({ turn }) => turn % 2 === 0 && ++answers === 2);
    await until(
      'an attempt to meet the silence',
      async () => !(await client.attempt()) && proxy.isCut,
      PATIENCE_MS,
    );
    proxy.forget();
    return proxy;
  },
  'a new address, while the old one is silent': async ({ proxy, move }, client) => {
    proxy.cut();
    await fails(client);
    return move();
  },
};

async function run(
  cell: Cell,
  start: (typeof requestClients)[string],
  fault: (typeof faults)[string],
): Promise<void> {
  const name = nameFor('127.0.0.1');
  let serverPort = 0;
  const open = async (address: HostPort): Promise<LinkProxy> => {
    const opened = await LinkProxy.start(() => serverPort, address);
    cell.teardown(() => opened.close());
    return opened;
  };
  const proxy = await open({ host: '127.0.0.1', port: 0 });
  const { port } = proxy;
  const limit = { timeoutMs: PATIENCE_MS / 3 };
  const client = await start({
    limit,
    mailTimeouts: MAIL_TIMEOUTS,
    ...cell,
    address: { host: name.host, port },
    tls: ca.issue({ dnsNames: [name.host] }),
    ca: ca.file,
    serve: (listening) => void (serverPort = listening),
  });
  cell.teardown(() => client.close());
  // Several at once, so that a pool holds several connections.
  const together = () => Promise.all([client.attempt(), client.attempt(), client.attempt()]);
  await until('work on a sound network', async () => (await together()).every(Boolean), PATIENCE_MS);

  const move = (): Promise<LinkProxy> => {
    name.moveTo('127.0.0.2');
    return open({ host: '127.0.0.2', port });
  };
  limit.timeoutMs = IN_SILENCE_MS;
  const way = await fault({ proxy, move }, client);
  limit.timeoutMs = PATIENCE_MS / 3;
  const before = way.accepted;
  const isDone = await client.attempt();
  await until('the next attempt to take the way that works', () => way.accepted > before, IN_SILENCE_MS);
  if (!isDone) await until('the work to go on', () => client.attempt(), PATIENCE_MS);
  const kept = client.keepsOne === true ? 1 : 0;
  await until('the silent sockets to be closed', () => countSocketsTo(port, 'tcp') <= kept, PATIENCE_MS);
  client.close();
  await until('the last socket to be closed', () => countSocketsTo(port, 'tcp') === 0, PATIENCE_MS);
}

testCells(
  Object.entries(requestClients).flatMap(([client, start]) =>
    Object.entries(faults).map(
      ([what, fault]) =>
        [`${client} goes on after ${what}`, (cell: Cell) => run(cell, start, fault)] as const,
    ),
  ),
);
