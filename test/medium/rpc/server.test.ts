/** Tests that a stopping node waits for its open gRPC calls to finish. ./connections.test.ts covers a call that never ends. */

import test from 'ava';
import type { GetEntriesResponse__Output } from '#platform/wire/gen/taa/v1/GetEntriesResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { socketsAt } from '../../support/network/open-sockets.js';
import { answerOf, startFake, until } from '../../support/rpc/fake-node.js';

const GRACE_MS = 600_000;

test('closing the listeners refuses new callers, and waits until a slow call has its answer', async (t) => {
  const { node, servers, client } = await startFake(t);
  const held: (() => void)[] = [];
  node.backend.log.entries = () => new Promise((resolve) => held.push(() => resolve([Uint8Array.of(1)])));
  const read = (name: string) => {
    const log = client('taa.v1.LogService', 'administration', ['auditor', name]);
    return answerOf<GetEntriesResponse__Output>((done) => log.GetEntries({ start: 0, count: 1 }, done));
  };
  const slow = read('early');
  await until(() => held.length === 1, 'the slow call');
  let isClosed = false;
  const closed = servers.close(GRACE_MS).then(() => (isClosed = true));

  t.like(await read('late'), { reason: 'UNREACHABLE' });
  await t.throwsAsync(fetch(`http://127.0.0.1:${servers.ports.metrics}/livez`));
  t.false(isClosed);
  held[0]?.();
  t.false((await slow) instanceof RpcError);
  await closed;
  t.deepEqual(socketsAt(servers.ports.administration), []);
});
