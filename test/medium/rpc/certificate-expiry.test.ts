/** Tests that calls and streams on an open connection end when the caller's certificate expires, unless the caller is a node. */

import test from 'ava';
import type { Role } from '#evidence/identity.js';
import { whenExpired } from '#rpc/certificate-expiry.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { nowSeconds } from '../../support/platform/pki/material.js';
import { answerOf, cluster, clusterId, endOf, startFake, until } from '../../support/rpc/fake-node.js';

const LIFE_S = 6;

test('calls and streams end when the caller’s certificate expires, unless the caller is a node', async (t) => {
  const { node, client } = await startFake(t);
  const notAfter = nowSeconds() + LIFE_S;
  const brief = (role: Role, name: string) => cluster.material(role, name, { notAfter });
  const time = client('taa.v1.TimeService', 'clients', brief('client', 'tsa-1'));
  const log = client('taa.v1.LogService', 'administration', brief('auditor', 'eve'));
  const health = client('grpc.health.v1.Health', 'peers', brief('node', 'n2'));
  const session = time.Session();
  session.write({ hello: { session: Buffer.alloc(16), software: 'test' } });
  const tail = log.Tail({ start: 0 });
  const watch = health.Watch({ service: '' });
  let watched = 0;
  watch.on('error', () => (watched = -1)).on('data', () => (watched += 1));
  const ends = [endOf(session), endOf(tail)];
  await until(() => node.sessions.length === 1 && watched === 1, 'the streams');
  t.false((await answerOf((done) => time.GetTime({ nonce: Buffer.alloc(16) }, done))) instanceof RpcError);

  for (const error of await Promise.all(ends)) t.is(error?.reason, 'CERTIFICATE_EXPIRED');
  t.true(nowSeconds() >= notAfter);
  t.is(node.sessions[0]?.closedTimes, 1);
  const refused = await answerOf((done) => time.GetTime({ nonce: Buffer.alloc(16) }, done));
  t.regex((refused as RpcError).message, /^CERTIFICATE_EXPIRED: .*tsa-1 ended at .*taactl ca renew/);
  t.is(watched, 1);
  t.true(node.denials.every(({ reason }) => reason === 'CERTIFICATE_EXPIRED'));
  t.deepEqual(
    node.denials.map(({ identity }) => identity).sort(),
    ['auditor/eve', 'client/tsa-1', 'client/tsa-1'].map((name) => `taa://${clusterId}/${name}`),
  );
});

test('a stream stays open if the caller’s certificate is valid for ten more years', async (t) => {
  let ended = false;
  const giveUp = whenExpired(nowSeconds() + 10 * 365 * 86_400, () => {
    ended = true;
  });
  await new Promise((resolve) => setTimeout(resolve, 100));
  giveUp();
  t.false(ended);
});
