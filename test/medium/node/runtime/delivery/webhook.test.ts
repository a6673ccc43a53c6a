/** Tests sending notices to a subscriber's webhook, directly and through a proxy, all on loopback. */

import { generateKeyPairSync, sign, verify } from 'node:crypto';
import test from 'ava';
import { proxyFor, type EnvironmentVariables } from '#platform/wire/http/proxy.js';
import type { DeliveryAttempt } from '#node/runtime/delivery/transport.js';
import { WebhookTransport } from '#node/runtime/delivery/webhook.js';
import { freePorts } from '#lab/ports.js';
import { directoryFor } from '../../../../support/directory-for.js';
import {
  httpServer,
  proxyServer,
  type Answer,
  type ReceivedRequest,
} from '../../../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../../../support/node/runtime/delivery/private-ca.js';
import { rootsOf } from '../../../../support/node/runtime/delivery/secrets.js';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');

/** Answers each path with the status that it names. */
const asNamed = ({ url }: ReceivedRequest): Answer => [
  Number(url.slice(1)),
  { Location: '/200' },
  'x'.repeat(100_000),
];

const send = (
  address: string,
  ca: string | null = null,
  variables: EnvironmentVariables = {},
): Promise<DeliveryAttempt> =>
  new WebhookTransport({
    cluster: 'taa.example',
    node: 'tokyo1',
    sign: (message) => Promise.resolve(new Uint8Array(sign(null, message, privateKey))),
    now: () => '2026-12-23T20:00:00.000000000Z',
    roots: rootsOf(ca),
    variables,
  }).send({
    letter: {
      notice: 42,
      topic: 'deviceStopped',
      subject: '停止',
      text: '"a"\n',
      values: { device: 'd-1' },
      recordedTime: 'notBefore',
    },
    subscriber: 's-1',
    details: '01',
    address,
    language: 'ja',
    files: [],
  });

const causeOf = (attempt: DeliveryAttempt): string => ('cause' in attempt ? attempt.cause : attempt.kind);

test('a request says what happened, and anybody who has the log key of the node can verify it', async (t) => {
  const { requests, origin } = await httpServer(t, asNamed);
  const address = `${origin}/200`;
  t.deepEqual(await send(address), { kind: 'delivered', reply: '200' });
  const [{ headers, body }] = requests as [ReceivedRequest];
  t.deepEqual(JSON.parse(body.toString()), {
    cluster: 'taa.example',
    notice: 42,
    topic: 'deviceStopped',
    subscriber: 's-1',
    subject: '停止',
    text: '"a"\n',
    values: { device: 'd-1' },
    recordedTime: 'notBefore',
    to: address,
    node: 'tokyo1',
    sent: '2026-12-23T20:00:00.000000000Z',
  });
  t.like(headers, { 'taa-node': 'tokyo1', 'content-length': String(body.length) });
  const signature = Buffer.from(String(headers['taa-signature']), 'base64');
  t.true(verify(null, Buffer.concat([Buffer.from('taa notice v1\0'), body]), publicKey, signature));
});

test('a redirection is not followed, and only an answer that would always be the same is final', async (t) => {
  const { requests, origin } = await httpServer(t, asNamed);
  for (const status of [302, 307]) {
    const attempt = await send(`${origin}/${status}`);
    t.like(attempt, { kind: 'deferred', reply: String(status) });
    t.regex(causeOf(attempt), /redirects are not followed.*taactl subscriber set$/);
  }
  for (const status of [401, 404, 429, 503])
    t.like(await send(`${origin}/${status}`), {
      kind: 'deferred',
      reply: String(status),
      cause: `the webhook answers HTTP ${status}`,
    });
  t.deepEqual(await send(`${origin}/410`), { kind: 'refused', reply: '410' });
  t.is(requests.length, 7);
});

test('Retry-After is read as seconds or as a date by the clock of that server', async (t) => {
  const date = 'Wed, 21 Oct 2015 07:00:00 GMT';
  const { origin } = await httpServer(t, ({ url }) => [
    429,
    { Date: date, 'Retry-After': decodeURIComponent(url.slice(1)) },
  ]);
  for (const [value, retryAfterMs] of [
    ['3600', 3_600_000],
    ['Wed, 21 Oct 2015 09:00:00 GMT', 7_200_000],
    ['Wed, 21 Oct 2015 06:00:00 GMT', undefined],
    ['0', undefined],
    ['-5', undefined],
    ['120.5', undefined],
    ['soon', undefined],
  ] as const)
    t.like(await send(`${origin}/${encodeURIComponent(value)}`), { kind: 'deferred', retryAfterMs }, value);
});

test('a webhook that cannot be reached is deferred with its cause, directly and through a proxy', async (t) => {
  const ca = privateCa(directoryFor(t));
  const proxy = await proxyServer(t);
  for (const [identity, trusted, reply, cause] of [
    [ca.issue(), null, 'unknown CA', /unable to verify.*notices\.webhook\.ca$/],
    [ca.issue({ daysLeft: -1 }), ca.file, 'certificate expired', /has expired/],
    [ca.issue({ ipAddresses: [] }), ca.file, 'certificate mismatch', /does not match/],
    [undefined, ca.file, 'TLS failure', /SSL/],
  ] as const)
    for (const variables of [{}, { HTTPS_PROXY: proxy.origin }]) {
      const { port, requests } = await httpServer(t, asNamed, identity);
      const attempt = await send(`https://127.0.0.1:${port}/200?key=private`, trusted, variables);
      t.like(attempt, { kind: 'deferred', reply });
      t.regex(causeOf(attempt), cause);
      t.notRegex(causeOf(attempt), /private/);
      t.deepEqual(requests, []);
    }
  t.is(proxy.tunnels.length, 4);
  const [port = 0] = await freePorts(1);
  t.like(await send(`http://127.0.0.1:${port}/200`), { kind: 'deferred', reply: 'connection refused' });
});

test('a server that switches protocols does not hold the attempt for ever', async (t) => {
  const { origin } = await httpServer(t, () => [101, { Connection: 'Upgrade', Upgrade: 'websocket' }]);
  t.like(await send(origin), { kind: 'deferred' });
});

test('HTTPS_PROXY carries the request, with its account, and the subscriber sees none of that', async (t) => {
  const ca = privateCa(directoryFor(t));
  const { port, requests } = await httpServer(
    t,
    asNamed,
    ca.issue({ dnsNames: ['localhost'], ipAddresses: [] }),
  );
  const address = `https://localhost:${port}/204`;
  for (const tls of [undefined, ca.issue()]) {
    const proxy = await proxyServer(t, { account: 'CORP\\taa:p@ss%', ...(tls && { tls }) });
    const HTTPS_PROXY = proxy.origin.replace('//', '//CORP%5Ctaa:p%40ss%25@');
    t.deepEqual(await send(address, ca.file, { HTTPS_PROXY }), { kind: 'delivered', reply: '204' });
    t.deepEqual(proxy.tunnels, [`localhost:${port}`]);
  }
  t.like(requests[0]?.headers, { host: `localhost:${port}`, 'proxy-authorization': undefined });
});

test('NO_PROXY makes the request go directly', async (t) => {
  const ca = privateCa(directoryFor(t));
  const { origin } = await httpServer(t, asNamed, ca.issue());
  const proxy = await proxyServer(t);
  t.like(await send(`${origin}/200`, ca.file, { HTTPS_PROXY: proxy.origin, NO_PROXY: '127.0.0.1' }), {
    kind: 'delivered',
  });
  t.deepEqual(proxy.tunnels, []);
});

test('a failure of the proxy never refuses a notice, and never shows its password', async (t) => {
  const [closed = 0] = await freePorts(1);
  const answering = async (status: number) => (await proxyServer(t, { account: 'taa:hidden', status })).port;
  for (const [proxy, kind, reply] of [
    [`http://taa:hidden@127.0.0.1:${await answering(400)}`, 'deferred', 'proxy 400'],
    [`http://taa:hidden@127.0.0.1:${await answering(403)}`, 'blocked', 'proxy 403'],
    [`http://taa:hidden@127.0.0.1:${await answering(502)}`, 'deferred', 'proxy 502'],
    [`http://other:hidden@127.0.0.1:${await answering(200)}`, 'blocked', 'proxy 407'],
    [`taa:hidden@127.0.0.1:${closed}`, 'deferred', 'proxy connection refused'],
    [`socks5://taa:hidden@127.0.0.1:${closed}`, 'blocked', 'proxy misconfigured'],
    // A URL's host ends at these characters, so each of these reads like the address of a proxy.
    ...['#', '/', '?', '\\'].map(
      (mark) =>
        [
          `http://127.0.0.1:${closed}${mark}hidden@127.0.0.1:${closed}`,
          'blocked',
          'proxy misconfigured',
        ] as const,
    ),
  ] as const) {
    const attempt = await send(`https://127.0.0.1:${closed}/200`, null, { https_proxy: proxy });
    t.like(attempt, { kind, reply });
    t.notRegex(causeOf(attempt), /hidden/);
  }
});

test('NO_PROXY names domains with their subdomains, addresses, ranges and ports', (t) => {
  for (const [url, NO_PROXY, isDirect] of [
    ['https://tsa.example/', '', false],
    ['https://tsa.example/', '*', true],
    ['https://tsa.example/', 'other.example, TSA.example', true],
    ['https://a.tsa.example/', 'tsa.example', true],
    ['https://a.tsa.example/', '.tsa.example', true],
    ['https://a.tsa.example/', '*.tsa.example', true],
    ['https://mytsa.example/', 'tsa.example,,', false],
    ['https://tsa.example/', 'tsa.example:443', true],
    ['https://tsa.example:8443/', 'tsa.example:443', false],
    ['https://192.0.2.7/', '192.0.2.0/24', true],
    ['https://192.0.2.7/', '2.7,198.51.100.0/24,192.0.2.0/99,::/0', false],
    ['https://[2001:db8::1]/', '2001:db8::1', true],
    ['https://[2001:db8::1]:8443/', '[2001:db8::1]:8443', true],
    ['https://[2001:db8::1]/', '2001:db8::/32', true],
    ['http://tsa.example/', '', true],
  ] as const)
    t.is(
      proxyFor(new URL(url), { HTTPS_PROXY: 'proxy.example:3128', NO_PROXY }) === null,
      isDirect,
      `${url} ${NO_PROXY}`,
    );
});
