/** Lists each HTTP and SMTP client of the product, with a server on loopback and a task to perform against that server. */

import type { ExecutionContext } from 'ava';
import { Upstream } from '#agent/upstream.js';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import type { SmtpConfig } from '#node/runtime/config/notices.js';
import { SmtpClient } from '#node/runtime/delivery/smtp-client.js';
import { SmtpTransport } from '#node/runtime/delivery/smtp.js';
import type { Envelope, Transport } from '#node/runtime/delivery/transport.js';
import { WebhookTransport } from '#node/runtime/delivery/webhook.js';
import { TsaClient } from '#node/runtime/tsa/client.js';
import { readingOnce } from '#node/runtime/tsa/credentials.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { httpServer, proxyServer } from '../node/runtime/delivery/http-servers.js';
import { rootsOf, withSecrets } from '../node/runtime/delivery/secrets.js';
import { SmtpServer } from '../node/runtime/delivery/smtp-server.js';
import type { ServerIdentity } from '../node/runtime/delivery/private-ca.js';
import type { Cell } from './cells.js';

export interface Scene extends Cell {
  /** What the client is told. It leads through the faulty network to the port that `serve` was given. */
  readonly address: HostPort;
  readonly tls: ServerIdentity;
  readonly ca: string;
  readonly serve: (port: number) => void;
  /** The cell changes the timeout, so a client must take this very object as its options. */
  readonly limit: { timeoutMs: number };
  /** A connection for mail keeps the timeouts with which it began. Default: those of the product. */
  readonly mailTimeouts?: { readonly greetingMs: number; readonly replyMs: number };
  /** Is told what the client says about a failed attempt. */
  readonly failed?: (message: string) => void;
}

export interface Client {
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

function sending(scene: Scene, transport: Transport, address: string): Client {
  const letter = {
    notice: 1,
    topic: 'deviceStopped',
    subject: 's',
    text: 't',
    values: {},
    recordedTime: 'exact',
  } as const;
  const envelope: Envelope = { letter, subscriber: 's-1', details: '01', language: 'en', files: [], address };
  return {
    attempt: async () => {
      const result = await transport.send(envelope);
      if ('cause' in result) scene.failed?.(result.cause);
      return result.kind === 'delivered';
    },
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
    const config = withSecrets({ server: scene.address, tls, ca: scene.ca, ...account });
    const client = new SmtpClient(config, {}, scene.mailTimeouts);
    return {
      ...sending(scene, new SmtpTransport(config, 'taa.example', client), 'desk@tsa.example'),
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
      scene,
      new WebhookTransport(Object.assign(scene.limit, sender, { roots: rootsOf(scene.ca), variables })),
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
        readingOnce({
          url,
          ca: scene.ca,
          accountFile: null,
          clientCertificate: null,
          clientKey: null,
          passphraseFile: null,
        }),
      ],
      variables,
    );
    const attempt = (): Promise<boolean> =>
      new Promise((resolve) => {
        client.connect(url, durNs(BigInt(scene.limit.timeoutMs) * NS_PER_MS), (connection) => {
          if ('failure' in connection) {
            scene.failed?.(connection.cause ?? connection.detail);
            resolve(false);
          } else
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
      Object.assign(scene.limit, { url, ca: scene.ca, caSetting: 'gate.ca', maxResponseBytes: 99 }),
    );
    const attempt = (): Promise<boolean> =>
      new Promise(
        (resolve) =>
          void tsa.post('/', [], new Uint8Array(1), (result) => {
            if (result instanceof Error) scene.failed?.(result.message);
            resolve(!(result instanceof Error));
          }),
      );
    return { attempt, close: () => tsa.close(), keepsOne: true };
  };

export const requestClients: Readonly<Record<string, (scene: Scene) => Promise<Client>>> = {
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
