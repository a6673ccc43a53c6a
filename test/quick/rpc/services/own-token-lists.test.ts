/** Tests that a TSA finds only its own token lists, and that only a node that holds every record answers the search. */

import test from 'ava';
import { RpcError } from '#platform/wire/rpc-error.js';
import { answerOf, cluster as pki } from '../../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';

test('a TSA finds only its own token lists, and only at a node that holds every record', async (t) => {
  const world = new TwoSubscribers();
  const servers = await world.serve(t);
  const { log, history } = servers.node.backend;
  servers.node.refuse = () => null;
  const service = servers.client('taa.v1.LogService', 'clients', pki.material('client', world.name));
  const ask = (device: string, toTaiNs = '2') =>
    answerOf((done) => service.FindOwnTokenLists({ device, fromTaiNs: '1', toTaiNs }, done));
  t.like(await ask(world.device), { entries: [], next: '0' });
  for (const device of [world.rivalDevice, 'd-0']) t.like(await ask(device), { reason: 'NOT_YOUR_RECORD' });
  t.like(await ask(world.device, '0'), { reason: 'MALFORMED_MESSAGE' });
  history.records = () => Promise.reject(new RpcError('CATCHING_UP'));
  t.like(await ask(world.device), { reason: 'CATCHING_UP' });
  log.current = () => Promise.reject(new RpcError('NO_QUORUM'));
  t.like(await ask(world.device), { reason: 'NO_QUORUM' });
});
