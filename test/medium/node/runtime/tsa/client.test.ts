import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer, type ServerOptions } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { rootSection } from '#platform/program/config-section.js';
import { readTsaAccess } from '#node/runtime/config/tsa-access.js';
import { MAX_RESPONSE_BYTES, TsaClient, TsaError } from '#node/runtime/tsa/client.js';
import { readingOnce, tsaAccessWarnings } from '#node/runtime/tsa/credentials.js';
import type { TsaConnection, TsaProblem } from '#node/core/token-audits/transport.js';
import { durNs, MINUTE } from '#base/time/types.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { httpServer, proxyServer } from '../../../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../../../support/node/runtime/delivery/private-ca.js';

const REQUEST = Uint8Array.of(0x30, 0);
const LONG = 60_000;

const accessIn = (directory: string, entries: readonly object[]) =>
  readTsaAccess(rootSection(join(directory, 'taad.yaml'), JSON.stringify({ tsaAccess: entries })));

/** The response as text, or the code and the detail of the failure. */
const outcomeOf = (client: TsaClient, url: string, timeoutMs = LONG): Promise<string> =>
  client.request(url, REQUEST, timeoutMs).then(
    (body) => Buffer.from(body).toString(),
    (error: unknown) => (error instanceof TsaError ? `${error.code}: ${error.detail}` : String(error)),
  );

async function serve(t: ExecutionContext, listener: RequestListener, tls?: ServerOptions) {
  const server: Server = tls === undefined ? createHttpServer(listener) : createHttpsServer(tls, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return { server, url: `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}/` };
}

test('a password goes to exactly its URL, and no redirect is followed', async (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'account'), '\ufefftaa\r\npass: wörd\r\n');
  const { origin, requests } = await httpServer(t, ({ url }) =>
    url === '/moved' ? [307, { location: '/other' }] : [200, {}, 'token'],
  );
  const entries = [`${origin.toUpperCase()}/tsa?worker=A`, `${origin}/moved`].map((url) => ({
    url,
    accountFile: 'account',
  }));
  const client = new TsaClient(accessIn(directory, entries).map(readingOnce), {});
  for (const path of ['/tsa?worker=A', '/tsa?worker=B', '/tsa'])
    t.is(await outcomeOf(client, origin + path), 'token');
  t.is(await outcomeOf(client, `${origin}/moved`), 'TSA_HTTP_ERROR: HTTP 307, a redirect');
  const basic = `Basic ${Buffer.from('taa:pass: wörd').toString('base64')}`;
  t.deepEqual(
    requests.map(({ url, headers }) => [url, headers.authorization]),
    [
      ['/tsa?worker=A', basic],
      ['/tsa?worker=B', undefined],
      ['/tsa', undefined],
      ['/moved', basic],
    ],
  );
  t.like(requests[0], {
    headers: { 'content-type': 'application/timestamp-query' },
    body: Buffer.from(REQUEST),
  });
});

const misbehaviours: Readonly<Record<string, readonly [RequestListener, RegExp, timeoutMs?: number]>> = {
  'refuses the account': [(_, response) => response.writeHead(401).end(), /^TSA_ACCESS_DENIED: HTTP 401/],
  'is overloaded': [(_, response) => response.writeHead(503).end(), /^TSA_HTTP_ERROR: HTTP 503/],
  'limits its requests': [
    (_, response) => response.writeHead(429, { 'Retry-After': '90' }).end(),
    /HTTP 429, too many requests, retry after 90 s$/,
  ],
  'names a date by its own clock': [
    (_, response) =>
      response
        .writeHead(503, {
          Date: 'Mon, 01 Jan 2001 00:00:00 GMT',
          'Retry-After': 'Mon, 01 Jan 2001 00:20:00 GMT',
        })
        .end(),
    /HTTP 503, retry after 1200 s$/,
  ],
  'names no usable time': [
    (_, response) => response.writeHead(429, { 'Retry-After': '-1' }).end(),
    /too many requests$/,
  ],
  'never answers': [() => undefined, /^TSA_TIMEOUT/, 100],
  'never ends its response': [(_, response) => response.write('a'), /^TSA_TIMEOUT/, 100],
  'hangs up': [({ socket }) => socket.destroy(), /^TSA_UNREACHABLE/],
  'cuts its response off': [
    ({ socket }) => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\na'),
    /^TSA_UNREACHABLE/,
  ],
  'speaks no HTTP': [
    ({ socket }) => socket.end('SSH-2.0\r\n'),
    /^TSA_BAD_RESPONSE: the response is not HTTP/,
  ],
  'sends too much': [
    (_, response) => response.write(Buffer.alloc(MAX_RESPONSE_BYTES + 1)),
    /^TSA_BAD_RESPONSE: .*256 KiB/,
  ],
};

for (const [name, [listener, expected, timeoutMs]] of Object.entries(misbehaviours))
  test(`a TSA that ${name} gets a named outcome`, async (t) => {
    const { url } = await serve(t, listener);
    t.regex(await outcomeOf(new TsaClient([], {}), url, timeoutMs), expected);
  });

test('an https URL of a TSA that speaks HTTP is named as the cause, for audits by token and anchors alike', async (t) => {
  const { url } = await serve(t, (_, response) => response.end('token'));
  await t.throwsAsync(new TsaClient([], {}).request(url.replace('http:', 'https:'), REQUEST, LONG), {
    code: 'TSA_UNREACHABLE',
    message: /answers without TLS.*write http:\/\/ instead/,
  });
});

test('a connection to a TSA waits for its request, and says so if the TSA has closed it meanwhile', async (t) => {
  const { server, url } = await serve(t, (_, response) => response.end('token'));
  const client = new TsaClient([], {});
  const connect = async (): Promise<{ connection: TsaConnection; socket: Socket }> => {
    const accepted = once(server, 'connection');
    const connection = await new Promise<TsaConnection | TsaProblem>((done) =>
      client.connect(url, durNs(MINUTE), done),
    );
    if ('failure' in connection) throw new Error(connection.detail);
    return { connection, socket: (await accepted)[0] as Socket };
  };
  const exchange = (connection: TsaConnection) =>
    new Promise<Uint8Array | TsaProblem>((done) => connection.exchange(REQUEST, done));
  t.deepEqual(await exchange((await connect()).connection), new Uint8Array(Buffer.from('token')));
  const closed = await connect();
  await once(closed.socket.end(), 'close');
  t.like(await exchange(closed.connection), { failure: 'TSA_UNREACHABLE' });
  const idle = await connect();
  client.close();
  await once(idle.socket, 'close');
});

test('a TSA with a private CA and client certificates is reached, also through a proxy', async (t) => {
  const directory = directoryFor(t);
  const ca = privateCa(directory);
  const tls = { ...ca.issue(), ca: readFileSync(ca.file), requestCert: true };
  const { url } = await serve(t, (_, response) => response.end('token'), tls);
  const clientWith = (entry: object, variables = {}) =>
    new TsaClient(accessIn(directory, [{ url, ...entry }]).map(readingOnce), variables);
  t.is(await outcomeOf(clientWith({}), url), 'TSA_UNREACHABLE: unknown CA');
  t.regex(await outcomeOf(clientWith({ ca: 'ca.cer' }), url), /^TSA_(ACCESS_DENIED|UNREACHABLE)/);

  const entry = {
    ca: 'ca.cer',
    clientCertificate: 'own.pem',
    clientKey: 'own.key',
    passphraseFile: 'passphrase',
  };
  t.is(await outcomeOf(clientWith(entry), url), 'TSA_ACCESS_DENIED: a file of tsaAccess cannot be used');
  const { cert, key } = ca.issue();
  const encrypted = {
    format: 'der',
    type: 'pkcs8',
    cipher: 'aes-256-cbc',
    passphrase: 'open sesame',
  } as const;
  writeFileSync(join(directory, 'own.pem'), cert.replaceAll('\n', '\r\n'));
  writeFileSync(join(directory, 'own.key'), createPrivateKey(key).export(encrypted));
  writeFileSync(join(directory, 'passphrase'), 'wrong\n');
  t.regex(
    tsaAccessWarnings(accessIn(directory, [{ url, ...entry }])).join(),
    /own\.key holds no private key that opens/,
  );
  writeFileSync(join(directory, 'passphrase'), 'open sesame\r\n');
  t.is(await outcomeOf(clientWith(entry), url), 'token');

  writeFileSync(join(directory, 'both.pem'), key + cert);
  const proxy = await proxyServer(t);
  t.is(
    await outcomeOf(
      clientWith({ ca: 'ca.crt', clientCertificate: 'both.pem' }, { HTTPS_PROXY: proxy.origin }),
      url,
    ),
    'token',
  );
  t.deepEqual(proxy.tunnels, [new URL(url).host]);
});

test('mistakes in tsaAccess are named, without repeating a password', (t) => {
  const directory = directoryFor(t);
  const messageOf = (...entries: readonly object[]): string =>
    t.throws(() => accessIn(directory, entries)).message;
  t.notRegex(messageOf({ url: 'https://taa:secret@tsa.example/' }), /secret/);
  t.regex(messageOf({ url: 'https://tsa.example' }, { url: 'https://TSA.example:443/' }), /is named twice/);
  t.regex(messageOf({ url: 'http://tsa.example/', ca: 'ca.pem' }), /no effect without TLS/);
  t.regex(messageOf({ url: 'https://tsa.example/', clientKey: 'own.key' }), /needs a certificate/);
  writeFileSync(join(directory, 'account'), 'taa\nsecret\n');
  t.regex(
    tsaAccessWarnings(accessIn(directory, [{ url: 'http://tsa.example/', accountFile: 'account' }])).join(),
    /sent unencrypted/,
  );
});

test('an API key goes to exactly its URL, and a malformed header file is named without its secret', async (t) => {
  const directory = directoryFor(t);
  const { origin, requests } = await httpServer(t, () => [200, {}, 'token']);
  const access = accessIn(directory, [{ url: `${origin}/tsa`, headerFile: 'headers' }]);
  for (const [text, warning] of [
    ['s3cret', /one HTTP header on each line/],
    ['Host: s3cret', /must not set the header Host/],
  ] as const) {
    writeFileSync(join(directory, 'headers'), text);
    t.regex(tsaAccessWarnings(access).join(), warning);
    t.notRegex(tsaAccessWarnings(access).join(), /s3cret/);
  }
  writeFileSync(join(directory, 'headers'), '\ufeffX-API-Key:  s3:cret \r\n\r\nX-Tenant: 7\r\n');
  for (const path of ['/tsa', '/other'])
    await outcomeOf(new TsaClient(access.map(readingOnce), {}), origin + path);
  t.deepEqual(
    requests.map(({ headers }) => [headers['x-api-key'], headers['x-tenant']]),
    [
      ['s3:cret', '7'],
      [undefined, undefined],
    ],
  );
});

test('hash, policy, spacing and the pace of anchors are read for one URL, and wrong values are refused', (t) => {
  const url = 'https://tsa.example/';
  const client = new TsaClient(
    accessIn('.', [{ url, hash: 'SHA-512', policy: '2.999.1', spacingSeconds: 15, anchorHours: 24 }]).map(
      readingOnce,
    ),
    {},
  );
  t.deepEqual(client.profileFor(url), {
    hash: 'sha512',
    policy: '2.999.1',
    spacing: 15_000_000_000n,
    anchorHours: 24,
  });
  t.is(client.profileFor(`${url}other`), undefined);
  for (const [key, value] of Object.entries({
    hash: 'sha1',
    policy: 'baseline',
    spacingSeconds: 31,
    anchorHours: 8,
  }))
    t.throws(() => accessIn('.', [{ url, [key]: value }]), { message: new RegExp(key) });
});

test('a command reads the files of a TSA once, also if a request fails', async (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'account'), 'taa\nsecret\n');
  const { origin, requests } = await httpServer(t, () => [503]);
  const client = new TsaClient(
    accessIn(directory, [{ url: origin, accountFile: 'account' }]).map(readingOnce),
    {},
  );
  await outcomeOf(client, origin);
  // As a pipe is after its first reader.
  writeFileSync(join(directory, 'account'), '');
  await outcomeOf(client, origin);
  const basic = `Basic ${btoa('taa:secret')}`;
  t.deepEqual(
    requests.map(({ headers }) => headers.authorization),
    [basic, basic],
  );
});
