/** Tests that a flood of NTP requests at the leader causes no election. This file runs alone, because the load of other tests could cause one. */

import { createSocket } from 'node:dgram';
import { join } from 'node:path';
import { setImmediate as pause } from 'node:timers/promises';
import test from 'ava';
import { appendMac, encodeRequest } from '#clock/core/packets/ntp-packet.js';
import { makeMac } from '#clock/mac.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

test('a flood of valid NTP requests at the leader costs no election', async (t) => {
  const directory = join(directoryFor(t), 'cluster');
  const cluster = await LabCluster.start({ directory, policy: new Map(), ntp: true });
  const socket = createSocket('udp4');
  t.teardown(() => cluster.close().then(() => void socket.close()));
  const { device } = await cluster.register('appliance');
  const { leader, term } = (await cluster.status()).value;
  const { value } = await cluster.ask(leader, (node) => node.call('IssueNtpKey', { device }));
  const plain = encodeRequest(1n);
  const request = appendMac(plain, makeMac({ id: value.keyId, secret: value.key }, plain));
  let answered = 0;
  socket.on('message', () => (answered += 1));
  await until('a response', () => {
    socket.send(request, value.port, '127.0.0.1');
    return answered > 0;
  });
  for (let sent = 0; sent < 200_000; sent += 500) {
    for (let i = 0; i < 500; i++) socket.send(request, value.port, '127.0.0.1');
    await pause();
  }
  await until('responses to the flood', () => answered > 100);
  t.is((await cluster.status()).value.term, term);
});
