/** Tests the agent's gate between a client and a scripted TSA, on clocks that the test sets. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { parseAgentConfig, type GateConfig } from '#agent/config.js';
import { TsaAvailability } from '#agent/core/availability.js';
import { statusAt, type SdkState, type TokenStatus } from '#agent/core/status.js';
import { TokenCheck } from '#agent/core/token-check.js';
import { NOT_RECORDED, SYSTEM_FAILURE, TIME_NOT_AVAILABLE } from '#agent/core/tokens.js';
import { Gate } from '#agent/gate.js';
import type { AgentEvent } from '#agent/log.js';
import type { GateOutcome } from '#agent/core/health.js';
import { Recorder, unpackBatch } from '#agent/tokens/recorder.js';
import { nodeVerifier } from '#base/crypto.js';
import { integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { openEnvelope, type TokenEnvelope } from '#evidence/token/envelope.js';
import { until } from '../../support/cluster/until.js';
import { QUERY_HEADERS, post } from '../../support/agent/setup.js';
import { NOON_MS, clocksAt, granted, snapshotOf, stopped, timeOf } from '../../support/agent/snapshots.js';
import { inBer } from '../../support/evidence/token-maker.js';
import { skipPauses } from '../../support/skipped-pauses.js';

const QUERY = Buffer.from('a request');
const RAW_REQUEST =
  'POST / HTTP/1.1\r\nHost: gate\r\nContent-Type: application/timestamp-query\r\nContent-Length: 1\r\n\r\n?';
const TOKEN = granted('20261124120000Z');
const NOT_AVAILABLE = Buffer.from(TIME_NOT_AVAILABLE);

async function portOf(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

async function setUp(t: ExecutionContext, change: Partial<GateConfig> = {}, path = '') {
  const scene = {
    clocks: clocksAt(0),
    snapshot: snapshotOf(clocksAt(0)),
    answer: (response: ServerResponse): unknown => response.end(TOKEN),
    received: [] as { readonly request: IncomingMessage; readonly body: Buffer }[],
    outcomes: [] as GateOutcome[],
    events: [] as AgentEvent[],
    batches: [] as Uint8Array[],
    record(refusal: NonNullable<TokenStatus['recording']>['refusal'] = null): void {
      const recording = { isActive: true, waiting: 0, recorded: 0, expired: 0, refusal };
      scene.snapshot = { ...scene.snapshot, tokens: { closed: null, findings: [], recording } };
    },
    publish(state: Partial<SdkState>): void {
      scene.snapshot = snapshotOf(scene.clocks, state, scene.snapshot);
    },
  };
  const tsa = createServer((request, response) => {
    void buffer(request).then((body) => {
      scene.received.push({ request, body });
      scene.answer(response);
    });
  });
  const limits = { timeoutMs: 60_000, maxRequestBytes: 1_000, maxResponseBytes: 10_000, maxConnections: 100 };
  const addresses = {
    listen: { host: '127.0.0.1', port: 0 },
    tsa: `http://127.0.0.1:${await portOf(t, tsa)}${path}`,
  };
  const defaults = parseAgentConfig('agent.yaml', "gate: { listen: 127.0.0.1:1, tsa: 'http://127.0.0.1:2' }")
    .gate as GateConfig;
  const recorder = new Recorder(
    (batch) => scene.batches.push(batch),
    limits.timeoutMs,
    () => undefined,
  );
  const availability = new TsaAvailability(() => scene.clocks.wallMs);
  const check = new TokenCheck({ every: 0n, timeout: 0n, requireRegisteredUnit: false }, nodeVerifier);
  const gate = new Gate(
    { ...defaults, ...addresses, ...limits, ...change },
    {
      recorder,
      availability,
      keyPair: null,
      shared: {
        observe: () => ({ ...scene, status: statusAt(scene.snapshot, scene.clocks) }),
        count: (outcome) => void scene.outcomes.push(outcome),
      },
      check,
      log: (event) => scene.events.push(event),
    },
  );
  const port = await portOf(t, gate.server);
  const url = `http://127.0.0.1:${port}`;
  const send = (init: RequestInit = {}, target = '/'): Promise<Response> =>
    fetch(url + target, { method: 'POST', headers: QUERY_HEADERS, body: QUERY, redirect: 'manual', ...init });
  return { scene, gate, check, recorder, availability, tsa, port, send, stamp: () => post(url, QUERY) };
}

test('request, token and authentication pass the gate unchanged', async (t) => {
  const { scene, send } = await setUp(t);
  scene.answer = (response) =>
    response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="tsa"' }).end('Who?');
  const challenge = await send();
  t.deepEqual([challenge.status, challenge.headers.get('www-authenticate')], [401, 'Basic realm="tsa"']);
  scene.answer = (response) => {
    response.setHeader('Set-Cookie', 'a=b').write(TOKEN.subarray(0, 9));
    response.end(TOKEN.subarray(9));
  };
  const headers = { ...QUERY_HEADERS, Authorization: 'Basic dTpw' };
  const response = await send({ headers }, '/tsa?policy=1');
  t.deepEqual(Buffer.from(await response.arrayBuffer()), TOKEN);
  t.is(response.headers.get('set-cookie'), 'a=b');
  t.deepEqual(scene.received[1]?.body, QUERY);
  t.like(scene.received[1]?.request, {
    url: '/tsa?policy=1',
    headers: {
      authorization: 'Basic dTpw',
      'accept-encoding': undefined,
    },
  });
  t.deepEqual(scene.outcomes, ['rejectedByTsa', 'granted']);
});

test('the gate withholds a token for another hash or nonce than the request', async (t) => {
  const { scene, send } = await setUp(t);
  const unit = createUnit('TSA', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
  const requestOf = (byte: number, ...rest: readonly Uint8Array[]): Uint8Array => {
    const imprint = sequence(sequence(oid(oids.sha256)), octetString(new Uint8Array(32).fill(byte)));
    return sequence(integer(1), imprint, ...rest);
  };
  const isPassed = async (asked: Uint8Array, answered: Uint8Array): Promise<boolean> => {
    const token = answerTimeStampRequest(answered, unit, BigInt(NOON_MS) * 1_000_000n);
    scene.answer = (response) => response.end(token);
    const given = Buffer.from(await (await send({ body: Buffer.from(asked) })).arrayBuffer());
    t.true(given.equals(token) || given.equals(SYSTEM_FAILURE));
    return given.equals(token);
  };
  const withoutSignByte = Uint8Array.of(0x02, 1, 0x80);
  t.true(await isPassed(requestOf(1, integer(7)), requestOf(1, integer(7))));
  t.true(await isPassed(requestOf(1), requestOf(1)));
  t.true(await isPassed(requestOf(1, withoutSignByte), requestOf(1, integer(0x80))));
  t.false(await isPassed(requestOf(1, integer(7)), requestOf(2, integer(7))));
  t.false(await isPassed(requestOf(1, oid('1.2.3'), integer(7)), requestOf(1, integer(8))));
  t.false(await isPassed(requestOf(1, integer(7)), requestOf(1)));
  t.deepEqual(scene.outcomes, [...Array<string>(3).fill('granted'), ...Array<string>(3).fill('unreadable')]);
  t.regex(scene.events.at(-1)?.message ?? '', /serial number .* another hash or nonce/);
});

test('the gate drops hop-by-hop headers, and a client cannot forge its own address', async (t) => {
  const { scene, port } = await setUp(t);
  scene.answer = (response) =>
    response.writeHead(200, { Connection: 'X-Secret', 'X-Secret': '1', 'X-Kept': '1' }).end(TOKEN);
  const sent = [
    ...['Host: gate', 'Content-Type: application/timestamp-query', 'Content-Type: text/plain'],
    ...[
      'X-Hop: 1',
      'Connection: close ,x-hop',
      'Connection: X-Other, Content-Type',
      'x-other: 1',
      'X-Kept: 1',
    ],
    ...['Forwarded: for=192.0.2.9', 'X-Forwarded-For: 192.0.2.9', 'X_Forwarded_For: 192.0.2.9'],
    ...['X-Forwarded-Host: a.example', 'X-Forwarded-Proto: https', 'X-Real-IP: 192.0.2.9'],
  ];
  const socket = connect(port, '127.0.0.1');
  socket.write(`POST / HTTP/1.1\r\n${sent.join('\r\n')}\r\n\r\n`);
  const response = await text(socket);
  t.deepEqual([response.includes('X-Kept'), response.includes('X-Secret')], [true, false]);
  const { host, ...received } = scene.received[0]?.request.headersDistinct ?? {};
  t.notDeepEqual(host, ['gate']);
  t.deepEqual(received, {
    'x-kept': ['1'],
    'content-type': ['application/timestamp-query'],
    'x-forwarded-for': ['127.0.0.1'],
    'x-forwarded-proto': ['http'],
    via: ['1.1 taa-agent'],
    'content-length': ['0'],
    connection: ['keep-alive'],
  });
});

test('behind a trusted proxy the TSA sees the address of the client, which still cannot forge it', async (t) => {
  const seenBehind = async (trustedProxies: readonly string[], forwardedFor?: string): Promise<string> => {
    const { scene, send } = await setUp(t, { trustedProxies });
    const forwarded = forwardedFor && { 'X-Forwarded-For': forwardedFor, 'X-Forwarded-Proto': 'http, HTTPS' };
    await send({ headers: { ...QUERY_HEADERS, ...forwarded, 'X-Real-IP': '192.0.2.66' } });
    const headers = scene.received[0]?.request.headers ?? {};
    return [headers['x-forwarded-for'], headers['x-forwarded-proto'], headers['x-real-ip']].join(' ').trim();
  };
  const chain = ['127.0.0.0/8', '10.0.5.0/24', '2001:db8:5::/48'];
  for (const [trusted, sent, seen] of [
    [['10.0.5.1'], '192.0.2.9', '127.0.0.1 http'],
    [['127.0.0.1'], '192.0.2.66, 192.0.2.9', '192.0.2.9 https'],
    [['127.0.0.1'], undefined, '127.0.0.1 http'],
    [chain, '10.0.5.2,192.0.2.9:4711, ::ffff:10.0.5.1, 2001:db8:5::1', '192.0.2.9 https'],
    [chain, '[2001:db8::9]:4711', '2001:db8::9 https'],
    [chain, '192.0.2.66, <script>, 10.0.5.1', '10.0.5.1 https'],
  ] as const)
    t.is(await seenBehind(trusted, sent), seen, sent);
});

test('a trusted proxy is an IP address or a network, and never the whole Internet', (t) => {
  const proxiesIn = (list: string): readonly string[] | undefined =>
    parseAgentConfig('agent.yaml', `gate: { listen: 127.0.0.1:1, tsa: 'http://127.0.0.1:2', ${list} }`).gate
      ?.trustedProxies;
  t.deepEqual(proxiesIn(''), []);
  t.deepEqual(proxiesIn('trustedProxies: []'), []);
  t.deepEqual(proxiesIn("trustedProxies: [10.0.5.0/24, '::1']"), ['10.0.5.0/24', '::1']);
  for (const wrong of ['balancer.example.jp', '10.0.5.0/33', '10.0.5.0/', '10.0.5.1:80'])
    t.throws(() => proxiesIn(`trustedProxies: ['${wrong}']`), {
      message: /neither an IP address nor a network/,
    });
  t.throws(() => proxiesIn('trustedProxies: [0.0.0.0/0]'), { message: /every client/ });
});

test('the log names the cause if the URL says https and the TSA speaks HTTP', async (t) => {
  const { scene, send } = await setUp(t, { tsa: `https://127.0.0.1:${await portOf(t, createServer())}` });
  t.is((await send()).status, 502);
  t.regex(scene.events[0]?.message ?? '', /answers without TLS.*write http:\/\/ instead/);
});

test('a failed request of a client makes the agent ask, and never declares the TSA down', async (t) => {
  const cases: readonly (readonly [(response: ServerResponse) => unknown, string | null])[] = [
    [(response) => response.writeHead(500).end(), 'refusal'],
    [(response) => response.end(SYSTEM_FAILURE), 'refusal'],
    [(response) => response.end(TIME_NOT_AVAILABLE), 'refusal'],
    [(response) => response.writeHead(404).end(), 'refusal'],
    [(response) => response.end('<h1>Maintenance</h1>'), 'refusal'],
    [(response) => response.destroy(), 'noResponse'],
    [(response) => response.writeHead(401).end(), null],
    [(response) => response.end(Buffer.alloc(20_000)), null],
    [(response) => response.end(TOKEN), null],
  ];
  for (const [answer, reason] of cases) {
    const { scene, availability, stamp } = await setUp(t);
    scene.answer = answer;
    await stamp();
    scene.clocks = clocksAt(5_000);
    t.deepEqual([availability.reasonToAsk, availability.outage], [reason, null], String(answer));
  }
});

test('a file name that is not ASCII passes in a header', async (t) => {
  const { scene, send } = await setUp(t);
  const disposition = Buffer.from('attachment; filename="契約.tsq"').toString('latin1');
  const response = await send({ headers: { ...QUERY_HEADERS, 'Content-Disposition': disposition } });
  t.deepEqual(Buffer.from(await response.arrayBuffer()), TOKEN);
  t.is(scene.received[0]?.request.headers['content-disposition'], disposition);
});

test('if the TSA’s URL has a path, the gate forwards requests to that path only', async (t) => {
  const { scene, send } = await setUp(t, {}, '/process?workerName=Stamps');
  await send({}, '/process?workerName=Status');
  t.is(scene.received[0]?.request.url, '/process?workerName=Stamps');
});

test('a closed gate answers timeNotAvailable, and does not ask the TSA', async (t) => {
  const { scene, stamp } = await setUp(t);
  scene.publish({ interlock: stopped });
  const response = await stamp();
  t.deepEqual(response, NOT_AVAILABLE);
  t.regex(JSON.stringify(readToken(response)), /rejection.*timeNotAvailable/);
  t.is(scene.received.length, 0);
});

test('a gate that a wrong probe has closed does not ask the TSA, although the interlock is open', async (t) => {
  const { scene, check, stamp } = await setUp(t);
  check.probing.restore({ isClosed: true, trustedAt: null });
  t.deepEqual(await stamp(), NOT_AVAILABLE);
  t.is(scene.received.length, 0);
});

test('a token is withheld if the agent closed while it was made, however briefly', async (t) => {
  const { scene, stamp } = await setUp(t);
  const meanwhile = [
    () => scene.publish({ interlock: stopped }),
    () => [{ interlock: stopped }, {}].forEach((state) => scene.publish(state)),
    () => (scene.clocks = clocksAt(2_000)),
  ];
  for (const happen of meanwhile) {
    scene.publish({});
    scene.answer = (response) => [happen(), response.end(TOKEN)];
    t.deepEqual(await stamp(), NOT_AVAILABLE);
  }
  t.deepEqual(scene.outcomes, ['closedMeanwhile', 'closedMeanwhile', 'closedMeanwhile']);
});

test('a token is withheld exactly if its genTime is certainly beyond the limit', async (t) => {
  const { scene, stamp } = await setUp(t);
  // It is 12:00:00.000 ± 1 ms, and the limit is 500 ms.
  const passes = {
    '20261124120000.499Z': true,
    '20261124120000.502Z': false,
    '20261124115959.501Z': true,
    '20261124115959.497Z': false,
    '20261124115959Z': true,
    '20261124115958Z': false,
    '20261124120001Z': false,
    '20261124210000Z': false,
  };
  for (const [genTime, expected] of Object.entries(passes)) {
    const token = granted(genTime);
    scene.answer = (response) => response.end(token);
    t.deepEqual(await stamp(), expected ? token : NOT_AVAILABLE, genTime);
  }
  t.is(scene.events.length, 5, 'each withheld token is logged');
  t.regex(scene.events[0]?.message ?? '', /0x01 and genTime 20261124120000.502Z .* at least 500 ms ahead/);
});

test('a wrong token is found in BER, in Base64 and behind any HTTP status', async (t) => {
  const { scene, stamp } = await setUp(t);
  const wrong = granted('20261124130000Z');
  const forms = [
    [200, inBer(wrong.subarray(9), 'indefinite')],
    [200, wrong.toString('base64')],
    [500, wrong],
  ] as const;
  for (const [status, body] of forms) {
    scene.answer = (response) => response.writeHead(status).end(body);
    t.deepEqual(await stamp(), NOT_AVAILABLE);
  }
});

test('the gate passes a rejection by the TSA, and withholds a response that it cannot check', async (t) => {
  const { scene, stamp } = await setUp(t);
  const rejection = Buffer.from(sequence(sequence(integer(2))));
  scene.answer = (response) => response.end(rejection);
  t.deepEqual(await stamp(), rejection);
  const withToken = sequence(sequence(integer(2)), TOKEN.subarray(9));
  const unreadable = [
    '',
    '<html>',
    TOKEN.subarray(0, 200),
    Buffer.concat([TOKEN, TOKEN]),
    withToken,
    granted('20261124120000+0900'),
  ];
  for (const body of unreadable) {
    scene.answer = (response) => response.end(body);
    t.deepEqual(await stamp(), Buffer.from(SYSTEM_FAILURE));
  }
  t.true(scene.events.some(({ code }) => code === 'RESPONSE_UNREADABLE'));
});

test('only time-stamp requests of limited size reach the TSA', async (t) => {
  const { scene, send } = await setUp(t);
  const refused: readonly (readonly [number, RequestInit])[] = [
    [405, { method: 'GET', body: null }],
    [415, { headers: { 'Content-Type': 'application/x-www-form-urlencoded' } }],
    [413, { body: new Uint8Array(1_001) }],
    [501, { headers: { ...QUERY_HEADERS, Authorization: 'NTLM abc' } }],
  ];
  for (const [status, init] of refused) t.is((await send(init)).status, status);
  t.is(scene.received.length, 0);
});

test('a request that Node could not send on is refused, and the gate goes on', async (t) => {
  const { port, stamp } = await setUp(t);
  const heads = [
    '/a\tb HTTP/1.1',
    'http://127.0.0.1/ HTTP/1.1',
    '/ HTTP/1.1\r\nA: \x01',
    '/ HTTP/1.1\r\nA b: c',
  ];
  for (const head of heads) {
    const socket = connect(port, '127.0.0.1');
    socket.write(`POST ${head}\r\nHost: gate\r\nContent-Type: application/timestamp-query\r\n\r\n`);
    t.regex(await text(socket), /^HTTP\/1.1 400/, head);
  }
  t.deepEqual(await stamp(), TOKEN);
});

test('the gate answers 502 if the TSA redirects, sends too much, breaks off or is down', async (t) => {
  const { scene, send, tsa } = await setUp(t);
  const faults: readonly (typeof scene.answer)[] = [
    (response) => response.writeHead(307, { Location: '/past-the-gate' }).end(),
    (response) => response.end(new Uint8Array(10_001)),
    (response) => response.write(TOKEN.subarray(0, 50), () => response.destroy()),
    () => tsa.close().closeAllConnections(),
  ];
  for (const fault of faults) {
    scene.answer = fault;
    t.is((await send()).status, 502);
  }
  t.is((await send()).status, 502);
  t.true(scene.events.some(({ code }) => code === 'TSA_FAILED'));
});

test('the gate times out on a silent TSA and on a silent client', async (t) => {
  const { scene, send, port } = await setUp(t, { timeoutMs: 500 });
  scene.answer = () => undefined;
  const silent = connect(port, '127.0.0.1');
  silent.write('POST / HTTP/1.1\r\nHost: gate\r\n');
  const [response, ended] = await Promise.all([send(), text(silent)]);
  t.is(response.status, 504);
  t.regex(ended, /^(HTTP\/1.1 408|$)/);
});

test('a request succeeds although the TSA has closed the kept-alive connection', async (t) => {
  const { scene, stamp } = await setUp(t);
  await stamp();
  scene.answer = (response) => (scene.received.length === 2 ? response.destroy() : response.end(TOKEN));
  t.deepEqual(await stamp(), TOKEN);
  t.is(scene.received.length, 3);
});

/** A connection whose one request has been answered. */
async function idleConnection(port: number): Promise<{ readonly socket: Socket; readonly response: string }> {
  const socket = connect(port, '127.0.0.1');
  socket.write(RAW_REQUEST);
  const [response] = (await once(socket, 'data')) as [Buffer];
  return { socket, response: response.toString('latin1') };
}

test('the gate keeps an idle connection for longer than the ten minutes of a load balancer', async (t) => {
  const { port } = await setUp(t, { timeoutMs: 10_000 });
  t.regex((await idleConnection(port)).response, /^Keep-Alive: timeout=620\r$/m);
});

test('at the limit, the connection that has been idle for longest gives way to a new client', async (t) => {
  const { port } = await setUp(t, { maxConnections: 3 });
  const sockets: Socket[] = [];
  for (let i = 0; i < 3; i++) sockets.push((await idleConnection(port)).socket);
  for (const oldest of sockets) {
    t.false(oldest.closed);
    const closed = once(oldest, 'close');
    t.regex((await idleConnection(port)).response, /^HTTP\/1.1 200/);
    await closed;
  }
});

test('a gate that is full of requests turns a client away and logs that, but admits one once they are answered', async (t) => {
  const { scene, port } = await setUp(t, { maxConnections: 3 });
  const held: ServerResponse[] = [];
  scene.answer = (response) => held.push(response);
  const burst = [idleConnection(port), idleConnection(port), idleConnection(port)];
  await until('three requests at the TSA', () => held.length === 3);
  await once(connect(port, '127.0.0.1').resume(), 'close');
  t.like(scene.events, [{ severity: 'warning', code: 'GATE_FULL' }]);
  scene.answer = (response) => response.end(TOKEN);
  for (const response of held) response.end(TOKEN);
  for (const { response } of await Promise.all(burst)) t.regex(response, /^HTTP\/1.1 200/);
  t.regex((await idleConnection(port)).response, /^HTTP\/1.1 200/);
});

test('a client that pipelines its requests gets no more of them to the TSA than the limit', async (t) => {
  const { scene, port } = await setUp(t, { maxConnections: 2 });
  const socket = connect(port, '127.0.0.1');
  socket.write(RAW_REQUEST.repeat(3));
  await until('three answers', () => scene.outcomes.length === 3);
  t.deepEqual(scene.outcomes, ['refused', 'granted', 'granted']);
  t.deepEqual((await text(socket)).match(/(?<=HTTP\/1.1 )\d+/g), ['200', '200', '503']);
});

test.serial('a gate that stops gives up on a client that never ends its request', async (t) => {
  const { gate, port } = await setUp(t);
  const socket = connect(port, '127.0.0.1');
  t.teardown(() => socket.destroy());
  socket.write(RAW_REQUEST.slice(0, -1));
  await once(gate.server, 'request');
  const pauses = skipPauses(t);
  await gate.drain();
  t.true(pauses.length > 0);
  t.false(socket.closed);
});

test('a client that closes its side after the request gets its token', async (t) => {
  const { port } = await setUp(t);
  const socket = connect(port, '127.0.0.1');
  socket.end(
    'POST / HTTP/1.1\r\nHost: gate\r\nContent-Type: application/timestamp-query\r\nContent-Length: 1\r\n\r\n?',
  );
  t.deepEqual((await buffer(socket)).subarray(-TOKEN.length), TOKEN);
});

test('a gate that stops finishes the requests under way', async (t) => {
  const { scene, gate, stamp } = await setUp(t);
  scene.answer = (response) => {
    void gate.drain().then(() => gate.server.closeAllConnections());
    setTimeout(() => response.end(TOKEN), 1_200);
  };
  t.deepEqual(await stamp(), TOKEN);
  await t.throwsAsync(stamp());
});

test('only the chosen paths can be fetched, also while the gate is closed, and never a token', async (t) => {
  const { scene, send } = await setUp(t, { publicPaths: ['/ca.pem'] }, '/tsa');
  const get = (path: string): Promise<Response> => send({ method: 'GET', body: null }, path);
  scene.publish({ interlock: stopped });
  t.is((await get('/ca.pem')).status, 502);
  scene.answer = (response) => response.end('a root');
  t.is(await (await get('/ca.pem')).text(), 'a root');
  for (const path of ['/ca.pem?a=b', '/ca.pem/x', '/admin']) t.is((await get(path)).status, 405);
  t.deepEqual(
    scene.received.map(({ request }) => `${request.method} ${request.url}`),
    ['GET /ca.pem', 'GET /ca.pem'],
  );
});

test('a token that must be recorded leaves only once its hash is durable', async (t) => {
  const { scene, recorder, stamp } = await setUp(t);
  scene.record();
  const results = [
    [{ accepted: 1, refusal: null }, TOKEN],
    [{ accepted: 0, refusal: 'TOKEN_QUOTA_EXCEEDED' }, NOT_RECORDED],
    [{ accepted: 0, refusal: 'TOKEN_NOT_STORED' }, NOT_RECORDED],
  ] as const;
  for (const [i, [result, expected]] of results.entries()) {
    const response = stamp();
    await until('the batch', () => scene.batches.length > i || scene.outcomes.length > i);
    t.is(scene.outcomes.length, i);
    recorder.stored(result);
    t.deepEqual(await response, Buffer.from(expected));
  }
  const hash = new Uint8Array(
    createHash('sha256')
      .update((openEnvelope(TOKEN) as TokenEnvelope).content)
      .digest(),
  );
  const time = timeOf(NOON_MS).best;
  const check = { at: scene.clocks.after, time, limit: scene.snapshot.sdk.limit };
  t.deepEqual(scene.batches.map(unpackBatch)[0], [{ hash, time, check }]);
  t.deepEqual(scene.outcomes, ['granted', 'overQuota', 'notRecorded']);
  t.is(scene.events.filter(({ code }) => code === 'TOKEN_WITHHELD').length, 2);
});

test('the gate records no token that it withholds, and asks for none that it could not record', async (t) => {
  const { scene, stamp } = await setUp(t);
  scene.record();
  scene.answer = (response) => response.end(granted('20261124115900Z'));
  t.deepEqual(await stamp(), NOT_AVAILABLE);
  scene.record('TOKEN_QUOTA_EXCEEDED');
  t.deepEqual(await stamp(), Buffer.from(NOT_RECORDED));
  t.deepEqual([scene.batches.length, scene.received.length], [0, 1]);
});

test('the gate asks for no token while the disk of its journal hangs', async (t) => {
  const { scene, recorder, stamp } = await setUp(t);
  scene.record();
  Object.defineProperty(recorder, 'isStalled', { value: true });
  scene.answer = (response) => response.end('The TSA was asked.');
  t.deepEqual(await stamp(), Buffer.from(NOT_RECORDED));
  t.is(scene.received.length, 0);
});
