/**
 * Tests that each kind of outgoing TLS connection refuses a certificate from a foreign CA, even while NODE_TLS_REJECT_UNAUTHORIZED is 0.
 * Each test first connects to a server with a certificate from the right CA, to rule out other causes of the refusal.
 */

import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Client, type ChannelCredentials } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { messageOf } from '#base/thrown.js';
import { establishKeys } from '#clock/nts/key-establishment.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { httpExchange } from '#platform/wire/http/http-client.js';
import { requestToken } from '#node/runtime/delivery/oauth2.js';
import { SmtpClient } from '#node/runtime/delivery/smtp-client.js';
import { encodePem } from '#platform/pki/pem.js';
import { channelOptions, clientCredentials, secureContextOptions } from '#platform/pki/tls.js';
import { listenOn } from '#rpc/connections.js';
import { MemberChannelCredentials } from '#rpc/peers/member-credentials.js';
import { credentialsFor, openCredential } from '#sdk/tls.js';
import { directoryFor } from '../../support/directory-for.js';
import { NtsServer } from '../../support/network/nts-server.js';
import { requestClients } from '../../support/network/request-clients.js';
import { httpServer, proxyServer } from '../../support/node/runtime/delivery/http-servers.js';
import { privateCa, type ServerIdentity } from '../../support/node/runtime/delivery/private-ca.js';
import { withSecrets } from '../../support/node/runtime/delivery/secrets.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';
import { clusterId, testCluster } from '../../support/platform/pki/material.js';

const HOST = '127.0.0.1';

interface Scene {
  readonly t: ExecutionContext;
  readonly isForeign: boolean;
  /** What the server shows. */
  readonly tls: ServerIdentity;
  /** The file with the root that the client trusts. */
  readonly ca: string;
}

/** Resolves with null if the client has done its job, and otherwise with what it says. */
type Attempt = (scene: Scene) => Promise<string | null>;

const refusalOf = (job: Promise<unknown>): Promise<string | null> => job.then(() => null, messageOf);

const request =
  (name: string): Attempt =>
  async ({ t, tls, ca }) => {
    let serverPort = 0;
    let refusal = '';
    const link = await LinkProxy.start(() => serverPort, { host: HOST, port: 0 });
    t.teardown(() => link.close());
    const client = await (requestClients[name] as (typeof requestClients)[string])({
      teardown: (task) => t.teardown(task as () => void),
      address: { host: HOST, port: link.port },
      tls,
      ca,
      serve: (port) => void (serverPort = port),
      limit: { timeoutMs: 60_000 },
      failed: (message) => void (refusal = message),
    });
    t.teardown(() => client.close());
    return (await client.attempt()) ? null : refusal;
  };

const nts: Attempt = async ({ t, tls, ca }) => {
  const { keyServer } = new NtsServer(tls, 123);
  const port = await listenOn(keyServer, { host: HOST, port: 0 });
  t.teardown(() => void keyServer.close());
  const result = await establishKeys({ server: HOST, port, ca: readFileSync(ca, 'utf8') });
  return result.ok ? null : result.detail;
};

const mailRecipient: Attempt = async ({ t, tls, ca }) => {
  const server = await SmtpServer.start({ tls: { ...tls, isImplicit: false } });
  t.teardown(() => server.close());
  const account = { greeting: null, accountFile: null, oauth2: null, sender: 'notices@taa.example' };
  const config = withSecrets({ server: { host: HOST, port: server.port }, tls: 'starttls', ca, ...account });
  return refusalOf(new SmtpClient(config, {}).tryRecipient('desk@tsa.example'));
};

const accessToken: Attempt = async ({ t, tls, ca }) => {
  const { origin } = await httpServer(t, () => [200, {}, '{"access_token":"a"}'], tls);
  const config = { tokenUrl: origin, clientId: 'taa', scope: 'mail', user: 'u', clientSecretFile: '' };
  return refusalOf(requestToken(config, 'secret', { ca: [readFileSync(ca, 'utf8')], variables: {} }));
};

/** Only the proxy has the certificate of the scene. */
const httpsProxy: Attempt = async ({ t, tls, ca }) => {
  const own = privateCa(directoryFor(t));
  const { origin } = await httpServer(t, () => [200], own.issue());
  const proxy = await proxyServer(t, { tls });
  return refusalOf(
    httpExchange(new URL(origin), {
      method: 'GET',
      maxResponseBytes: 0,
      signal: AbortSignal.timeout(60_000),
      ca: [ca, own.file].map((file) => readFileSync(file, 'utf8')),
      variables: { HTTPS_PROXY: proxy.origin },
    }),
  );
};

const cluster = testCluster();
const tokyo = { clusterId, role: 'node', name: 'tokyo' } as const;

/** The foreign server has the right name, under another root. */
const grpc =
  (credentials: () => ChannelCredentials): Attempt =>
  async ({ t, isForeign }) => {
    const material = (isForeign ? testCluster() : cluster).material('node', 'tokyo');
    const server = createSecureServer(secureContextOptions(material));
    let hasCall = false;
    server.on('stream', (stream: ServerHttp2Stream) => {
      hasCall = true;
      stream.respond({ 'content-type': 'application/grpc', 'grpc-status': 12 }, { endStream: true });
    });
    await once(server.listen(0, HOST), 'listening');
    t.teardown(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const client = new Client(`${HOST}:${port}`, credentials(), channelOptions(tokyo));
    t.teardown(() => client.close());
    const bytes = (value: Buffer): Buffer => value;
    const error = await new Promise((resolve) =>
      client.makeUnaryRequest('/a/b', bytes, bytes, Buffer.alloc(0), resolve),
    );
    return hasCall ? null : messageOf(error);
  };

function sdkCredentials(): ChannelCredentials {
  const { chain, key } = cluster.material('client', 'tsa');
  const cert = chain.map((der) => encodePem('CERTIFICATE', der)).join('');
  const node = { cluster: clusterId, node: 'tokyo', tlsKey: () => null, remainingRoots: () => null };
  return credentialsFor(openCredential({ cert, key }, clusterId, [cluster.rootDer]), node, () => undefined);
}

const memberCredentials = (): ChannelCredentials =>
  new MemberChannelCredentials(
    cluster.material('node', 'osaka'),
    tokyo,
    () => new Error('certificate of no member'),
  );

/** For each source file that opens TLS connections: its kinds of connection, each with what the refusal must name. */
const connections: Record<string, Record<string, readonly [Attempt, string]>> = {
  'clock/nts/key-establishment.ts': { 'an NTS time source': [nts, 'certificate'] },
  'node/runtime/delivery/smtp-client.ts': {
    'mail with STARTTLS': [request('mail with STARTTLS'), 'notices.smtp.ca'],
    'mail with implicit TLS': [request('mail with implicit TLS'), 'notices.smtp.ca'],
  },
  'node/runtime/delivery/smtp-probe.ts': { 'the question about a recipient': [mailRecipient, 'certificate'] },
  'platform/wire/http/http-client.ts': {
    'a webhook': [request('a webhook'), 'notices.webhook.ca'],
    'the OAuth endpoint of mail': [accessToken, 'notices.smtp.ca'],
  },
  'platform/wire/http/proxy.ts': {
    'a webhook through a proxy': [request('a webhook through a proxy'), 'notices.webhook.ca'],
    'the connection to an HTTPS proxy': [httpsProxy, 'certificate'],
  },
  'node/runtime/tsa/client.ts': {
    'an audit by token': [request('an audit by token or an anchor over HTTPS'), 'tsaAccess'],
    'an audit by token through a proxy': [
      request('an audit by token or an anchor through a proxy'),
      'tsaAccess',
    ],
  },
  'agent/upstream.ts': { 'the gate, the prober or SignServer': [request('the gate over HTTPS'), 'gate.ca'] },
  'platform/wire/checked-credentials.ts': {
    taactl: [grpc(() => clientCredentials(cluster.material('admin', 'sato'), tokyo)), 'certificate'],
    'the SDK': [grpc(sdkCredentials), 'certificate'],
  },
  'rpc/peers/member-credentials.ts': { 'a node towards its peer': [grpc(memberCredentials), 'certificate'] },
};

function switchOffNodesCheck(t: ExecutionContext): void {
  process.env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0';
  t.teardown(() => {
    delete process.env['NODE_TLS_REJECT_UNAUTHORIZED'];
  });
}

for (const [kind, [attempt, named]] of Object.values(connections).flatMap((kinds) => Object.entries(kinds)))
  test.serial(`${kind} refuses a foreign certificate in spite of NODE_TLS_REJECT_UNAUTHORIZED`, async (t) => {
    switchOffNodesCheck(t);
    const trusted = privateCa(directoryFor(t));
    t.is(await attempt({ t, isForeign: false, tls: trusted.issue(), ca: trusted.file }), null);

    const foreign = privateCa(directoryFor(t));
    const refusal = await attempt({ t, isForeign: true, tls: foreign.issue(), ca: trusted.file });
    t.true(refusal?.includes(named), String(refusal));
  });

/** The ways in which Node and our packages open a TLS connection. */
const OPENS_TLS = [
  /import \{[^}]*\b(connect|request|get|Agent)\b[^}]*\} from 'node:(tls|https|http2)'/,
  /import (\* as )?\w+ from 'node:(tls|https|http2)'/,
  /\bconnectTls\(/,
  /\('nodemailer/,
  /\bcredentials\.create(Ssl|FromSecureContext)\(/,
  /(?<![.#\w])(fetch\((new URL|['`]http|url\b)|WebSocket\()/,
];

test('every source file that can open a TLS connection is tried against a foreign certificate', (t) => {
  const sources = ['src', 'cmd'].flatMap((top) =>
    readdirSync(top, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => `${top}/${path.replaceAll('\\', '/')}`),
  );
  const opening = sources.filter((path) => {
    const text = readFileSync(path, 'utf8');
    return OPENS_TLS.some((pattern) => pattern.test(text));
  });
  const tried = [...Object.keys(connections), 'platform/wire/sockets/tls-client.ts'].map(
    (path) => `src/${path}`,
  );
  t.deepEqual(opening.sort(), tried.sort());
});
