/** Notices to a server of the subscriber, which checks who sent them. */

import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '../../../src/lab/ports.js';
import type { Attempt } from '../../../src/host/delivery/dispatcher.js';
import { WebhookTransport } from '../../../src/host/delivery/webhook.js';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');

interface Call {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** A server that answers each path with the status that it names. */
async function receiver(t: ExecutionContext) {
  const calls: Call[] = [];
  const server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const { url = '', headers } = request;
      calls.push({ url, headers, body: Buffer.concat(parts) });
      response.writeHead(Number(url.slice(1)), { Location: '/200' });
      response.end('x'.repeat(100_000));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { calls, port };
}

const way = new WebhookTransport({
  cluster: 'taa.example',
  node: 'tokyo1',
  sign: (message) => Promise.resolve(new Uint8Array(sign(null, message, privateKey))),
  now: () => '2026-12-23T20:00:00.000000000Z',
});

const send = (address: string): Promise<Attempt> =>
  way.send({
    letter: { notice: 42, topic: 'deviceStopped', subject: '停止', text: '"a"\n', values: { device: 'd-1' } },
    subscriber: 's-1',
    address,
    language: 'ja',
    files: [],
  });

test('a request says what happened, and anybody who has the log key of the node can verify it', async (t) => {
  const { calls, port } = await receiver(t);
  const address = `http://127.0.0.1:${port}/200`;
  t.deepEqual(await send(address), { kind: 'delivered', reply: '200' });
  const [{ headers, body }] = calls as [Call];
  t.deepEqual(JSON.parse(body.toString()), {
    cluster: 'taa.example',
    notice: 42,
    topic: 'deviceStopped',
    subscriber: 's-1',
    subject: '停止',
    text: '"a"\n',
    values: { device: 'd-1' },
    to: address,
    node: 'tokyo1',
    sent: '2026-12-23T20:00:00.000000000Z',
  });
  t.is(headers['taa-node'], 'tokyo1');
  const signature = Buffer.from(String(headers['taa-signature']), 'base64');
  t.true(verify(null, Buffer.concat([Buffer.from('taa notice v1\0'), body]), publicKey, signature));
});

test('a redirection is not followed, and only an answer that would always be the same is final', async (t) => {
  const { calls, port } = await receiver(t);
  const answers: Attempt[] = [];
  for (const status of [302, 307, 404, 503, 410])
    answers.push(await send(`http://127.0.0.1:${port}/${status}`));
  t.deepEqual(answers, [
    { kind: 'later', why: 'HTTP 302', reply: '302' },
    { kind: 'later', why: 'HTTP 307', reply: '307' },
    { kind: 'later', why: 'HTTP 404', reply: '404' },
    { kind: 'later', why: 'HTTP 503', reply: '503' },
    { kind: 'refused', reply: '410' },
  ]);
  t.is(calls.length, 5);
});

test('nobody listens: later', async (t) => {
  const [port = 0] = await freePorts(1);
  t.is((await send(`http://127.0.0.1:${port}/200`)).kind, 'later');
});
