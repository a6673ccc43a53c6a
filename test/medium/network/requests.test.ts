/**
 * Takes each client of HTTP and SMTP through a silent server and a changed address, on real sockets. The old connections stay silent for
 * ever. In each cell the attempt must end, the next one must use a new connection, and no socket may be left.
 */

import assert from 'node:assert/strict';
import test, { type ExecutionContext } from 'ava';
import { Upstream } from '#agent/upstream.js';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import { LinkProxy } from '#lab/link-proxy.js';
import type { SmtpConfig } from '#node/runtime/config/notices.js';
import { SmtpClient } from '#node/runtime/delivery/smtp-client.js';
import { SmtpTransport } from '#node/runtime/delivery/smtp.js';
import type { Envelope, Transport } from '#node/runtime/delivery/transport.js';
import { WebhookTransport } from '#node/runtime/delivery/webhook.js';
import { TsaClient } from '#node/runtime/tsa/client.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { testCells, type Cell } from '../../support/network/cells.js';
import { countSocketsTo } from '../../support/network/kernel-sockets.js';
import { nameFor } from '../../support/network/names.js';
import { httpServer, proxyServer } from '../../support/node/runtime/delivery/http-servers.js';
import { privateCa, type ServerIdentity } from '../../support/node/runtime/delivery/private-ca.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';

/** The clients' own timeouts range from 10 s to 10 minutes. Here they are short in a silence, and otherwise allow for a busy machine. */
const IN_SILENCE_MS = 1_000;
const PATIENCE_MS = 90_000;
/** A connection for mail keeps the timeouts with which it began. An attempt that a busy machine lets fail is repeated. */
const MAIL_TIMEOUTS = { greetingMs: 4_000, replyMs: 4_000 };

const ca = privateCa(directoryFor({ teardown: (remove) => test.after.always(() => remove()) }));

interface Scene extends Cell {
  /** What the client is told. It leads through the faulty network to the port that `serve` was given. */
  readonly address: HostPort;
  readonly tls: ServerIdentity;
  readonly ca: string;
  readonly serve: (port: number) => void;
  /** The cell changes the timeout, so a client must take this very object as its options. */
  readonly limit: { timeoutMs: number };
}

interface Client {
  /** Resolves with whether the job was done. */
  attempt(): Promise<boolean>;
  close(): void;
  /** Whether it keeps a connection for the next attempt. */
  readonly keepsOne?: boolean;
}

type Route = 'HTTP' | 'HTTPS' | 'a proxy';

async function serveHttp(scene: Scene, route: Route) {
  const context = scene as unknown as ExecutionContext;
  const { host, port } = scene.address;
  const server = await httpServer(
    context,
    () => [200, {}, 'token'],
    route === 'HTTP' ? undefined : scene.tls,
  );
  scene.serve(route === 'a proxy' ? (await proxyServer(context)).port : server.port);
  return route === 'a proxy'
    ? { url: `https://${host}:${server.port}/`, variables: { HTTPS_PROXY: `http://${host}:${port}` } }
    : { url: `${route.toLowerCase()}://${host}:${port}/`, variables: {} };
}

function sending(transport: Transport, address: string): Client {
  const letter = { notice: 1, topic: 'deviceStopped', subject: 's', text: 't', values: {} } as const;
  const envelope: Envelope = { letter, subscriber: 's-1', details: '01', language: 'en', files: [], address };
  return {
    attempt: async () => (await transport.send(envelope)).kind === 'delivered',
    close: () => transport.close(),
  };
}

const mail =
  (tls: SmtpConfig['tls']) =>
  async (scene: Scene): Promise<Client> => {
    const server = await SmtpServer.start({ tls: { ...scene.tls, isImplicit: tls === 'implicit' } });
    scene.teardown(() => server.close());
    scene.serve(server.port);
    const account = { greeting: null, accountFile: null, oauth2: null, sender: 'notices@taa.example' };
    const config: SmtpConfig = { server: scene.address, tls, ca: scene.ca, ...account };
    const client = new SmtpClient(config, {}, MAIL_TIMEOUTS);
    return {
      ...sending(new SmtpTransport(config, 'taa.example', client), 'desk@tsa.example'),
      keepsOne: true,
    };
  };

const webhook =
  (route: Route) =>
  async (scene: Scene): Promise<Client> => {
    const { url, variables } = await serveHttp(scene, route);
    const sender = {
      cluster: 'taa.example',
      node: 'n1',
      now: () => '',
      sign: () => Promise.resolve(new Uint8Array(64)),
    };
    return sending(
      new WebhookTransport(Object.assign(scene.limit, sender, { ca: scene.ca, variables })),
      url,
    );
  };

/** Audits by token and anchors use the client in the same two steps. */
const timeStamps =
  (route: Route) =>
  async (scene: Scene): Promise<Client> => {
    const { url, variables } = await serveHttp(scene, route);
    const client = new TsaClient(
      [
        {
          url,
          ca: scene.ca,
          accountFile: null,
          clientCertificate: null,
          clientKey: null,
          passphraseFile: null,
        },
      ],
      variables,
    );
    const attempt = (): Promise<boolean> =>
      new Promise((resolve) => {
        client.connect(url, durNs(BigInt(scene.limit.timeoutMs) * NS_PER_MS), (connection) => {
          if ('failure' in connection) resolve(false);
          else
            connection.exchange(new Uint8Array(1), (answer) => {
              connection.close();
              resolve(answer instanceof Uint8Array);
            });
        });
      });
    return { attempt, close: () => client.close() };
  };

const gate =
  (route: Route) =>
  async (scene: Scene): Promise<Client> => {
    const url = new URL((await serveHttp(scene, route)).url);
    const tsa = new Upstream(
      Object.assign(scene.limit, { url, ca: scene.ca, tls: null, maxResponseBytes: 99 }),
    );
    const attempt = (): Promise<boolean> =>
      new Promise(
        (resolve) =>
          void tsa.post('/', [], new Uint8Array(1), (result) => resolve(!(result instanceof Error))),
      );
    return { attempt, close: () => tsa.close(), keepsOne: true };
  };

const clients: Readonly<Record<string, (scene: Scene) => Promise<Client>>> = {
  'mail with STARTTLS': mail('starttls'),
  'mail with implicit TLS': mail('implicit'),
  'a webhook': webhook('HTTPS'),
  'a webhook through a proxy': webhook('a proxy'),
  'an audit by token or an anchor over HTTP': timeStamps('HTTP'),
  'an audit by token or an anchor over HTTPS': timeStamps('HTTPS'),
  'an audit by token or an anchor through a proxy': timeStamps('a proxy'),
  'the gate over HTTP': gate('HTTP'),
  'the gate over HTTPS': gate('HTTPS'),
};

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
  start: (typeof clients)[string],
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
  Object.entries(clients).flatMap(([client, start]) =>
    Object.entries(faults).map(
      ([what, fault]) =>
        [`${client} goes on after ${what}`, (cell: Cell) => run(cell, start, fault)] as const,
    ),
  ),
);
