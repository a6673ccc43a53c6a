/** Tests three real nodes and two TSAs when the network route to the reference changes, and the reference's time jumps just afterwards. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { CborMap } from '#base/cbor.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { NS_PER_S } from '#base/time/types.js';
import { clockOf, recordsOf } from '../../../support/cluster/one-node.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';

const JUMP_NS = 2n * NS_PER_S;
const DETOUR_MS = 80;
/** Two samples show a change of route. The next one is then the first of the jump, however slow this machine is. */
const REQUESTS_BEFORE_JUMP = 2;

/** One node's path to the reference. It has a detour on the way back, and after `change` on the way there. */
async function startRoute(ports: { right: number; jumped: number }) {
  const socket = createSocket('udp4').unref();
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  /** Each request comes from a port of its own. Its answer repeats its transmit time stamp. */
  const askers = new Map<bigint, number>();
  let sinceChange: number | null = null;
  const send = (packet: Uint8Array, port: number, hasDetour: boolean): void =>
    void setTimeout(() => socket.send(packet, port, '127.0.0.1'), hasDetour ? DETOUR_MS : 0);
  socket.on('message', (packet, { port }) => {
    const isRequest = ((packet[0] ?? 0) & 7) === 3;
    if (!isRequest) return send(packet, askers.get(packet.readBigUInt64BE(24)) ?? port, sinceChange === null);
    askers.set(packet.readBigUInt64BE(40), port);
    const hasJumped = sinceChange !== null && ++sinceChange > REQUESTS_BEFORE_JUMP;
    send(packet, hasJumped ? ports.jumped : ports.right, sinceChange !== null);
  });
  return { port: socket.address().port, change: () => void (sinceChange = 0) };
}

test('after a change of route and a jump, real nodes wait, and a TSA with the jumped time gets no certificate', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'taa-route-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const policy = new Map(Object.entries({ taaAlarm: 100e6, taaStop: 200e6 }));
  const cluster = await LabCluster.prepare({ directory, policy });
  t.teardown(() => cluster.close());
  const jumped = await startReferenceServer({});
  t.teardown(() => jumped.stop());
  jumped.setOffset(JUMP_NS);
  const routes = [];
  for (const file of cluster.files.configurations.values()) {
    const route = await startRoute({ right: cluster.reference.port, jumped: jumped.port });
    writeFileSync(file, readFileSync(file, 'utf8').replace(`:${cluster.reference.port}`, `:${route.port}`));
    routes.push(route);
  }
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  const right = await cluster.register('right');
  const wrong = await cluster.register('wrong');
  const rightTsa = cluster.connectTsa(right, { auditEveryNs: NS_PER_S, clock: cluster.hostClock() });
  t.teardown(() => rightTsa.close());
  await rightTsa.permitted(TIMEOUT_MS);

  for (const route of routes) route.change();
  for (const name of cluster.names)
    await until(
      `${name} to wait`,
      async () => BigInt((await clockOf(cluster, name)).referenceJumpNs) > NS_PER_S,
    );
  const wrongTsa = cluster.connectTsa(wrong, { auditEveryNs: NS_PER_S, clock: cluster.hostClock(JUMP_NS) });
  t.teardown(() => wrongTsa.close());
  await t.throwsAsync(wrongTsa.permitted(5000));

  jumped.setOffset(0n);
  const verdictsOf = async (device: string): Promise<readonly unknown[]> =>
    (await recordsOf(cluster, 'tokyo'))
      .filter((record) => record.get('type') === 'measurement' && record.get('device') === device)
      .map((record) => (record.get('judgement') as CborMap).get('verdict'));
  await until('the audits to resume without a release', async () =>
    (await verdictsOf(wrong.device)).includes('fail'),
  );
  t.false((await verdictsOf(wrong.device)).includes('pass'));
  t.false((await verdictsOf(right.device)).includes('fail'));
});
