/** Tests how the verifier handles a web server's HTTP status codes when it fetches evidence, and when it retries a request. */

import test from 'ava';
import { ServerVisit } from '#verifier/fetching/server-visit.js';
import { withRetries, type Reply } from '#verifier/fetching/transport.js';

const INDEX = 'evidence.index';
const lists = [10, 11, 12, 13, 14].map((hour) => `tsa.2026-12-01T${hour}.tokens`);

const reply = (status: number, retryAfter: string | null = null): Reply => ({
  status,
  header: (name) => (name === 'retry-after' ? retryAfter : null),
  bytes: Uint8Array.of(0xa0),
});

function scriptedServer(answer: (name: string, earlier: number) => Reply) {
  const asked: string[] = [];
  const pauses: number[] = [];
  const transport = withRetries(
    (name) => Promise.resolve(answer(name, asked.push(name) - 1)),
    (seconds) => Promise.resolve(void pauses.push(seconds)),
  );
  return { visit: new ServerVisit(transport), asked, pauses };
}

test('after a 403 for lists, the index is asked for once, and only its refusal makes them failures', async (t) => {
  for (const [ofIndex, kind] of [
    [200, 'notPublished'],
    [403, 'failed'],
  ] as const) {
    const { visit, asked } = scriptedServer((name) => reply(name === INDEX ? ofIndex : 403));
    for (const download of await Promise.all(lists.map((name) => visit.get(name))))
      t.like(download, { kind, fault: { status: 403 } });
    t.deepEqual(asked, [...lists, INDEX]);
  }
});

test('429 and 503 are tried again twice, after at most 5 s, and no other status is', async (t) => {
  for (const [first, expected] of [
    [reply(429), [1, 2]],
    [reply(503, '3'), [3, 3]],
    [reply(503, '3600'), [5, 5]],
    [reply(503, 'Fri, 01 Jan 2100 00:00:00 GMT'), [5, 5]],
    [reply(500, '1'), []],
  ] as const) {
    const { visit, asked, pauses } = scriptedServer(() => first);
    t.like(await visit.get(INDEX), { kind: 'failed', fault: { status: first.status } });
    t.deepEqual(pauses, [...expected]);
    t.is(asked.length, 1 + expected.length);
  }
  const { visit } = scriptedServer((_name, earlier) => reply(earlier < 2 ? 503 : 200));
  t.like(await visit.get(INDEX), { kind: 'file' });
});

test('a server that stays busy costs its pauses once, and is left alone after three failures', async (t) => {
  const { visit, asked, pauses } = scriptedServer(() => reply(503));
  const causes = [];
  for (const name of lists) {
    const download = await visit.get(name);
    causes.push('fault' in download && download.fault.cause);
  }
  t.deepEqual(causes, ['busy', 'busy', 'busy', 'notAsked', 'notAsked']);
  t.deepEqual(pauses, [1, 2]);
  t.is(asked.length, 5);
});
