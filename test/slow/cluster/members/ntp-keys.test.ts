/** Tests that, after a node is replaced, the order's output and `taactl doctor` tell the operator which TSA lacks the new node's NTP key. */

import { createSocket } from 'node:dgram';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parseDocument } from 'yaml';
import { DAY } from '#base/time/types.js';
import { appendMac, decodeNtp, encodeRequest } from '#clock/core/packets/ntp-packet.js';
import { makeMac } from '#clock/mac.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { LabCluster } from '#lab/lab-cluster.js';
import type { NtpSource } from '#operations/operator/devices/ntp-keys.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

async function takeTime({ host, port, keyId, key }: NtpSource): Promise<void> {
  await using socket = createSocket('udp4');
  let hasTime = false;
  socket.on('message', (bytes) => {
    const response = decodeNtp(bytes);
    hasTime ||= response.ok && response.packet.leap === 0;
  });
  const plain = encodeRequest(1n);
  const request = appendMac(plain, makeMac({ id: keyId, secret: Buffer.from(key, 'hex') }, plain));
  await until('time by NTP', () => {
    socket.send(request, port, host);
    return hasTime;
  });
}

test('doctor notes a TSA without the NTP key of a node that has replaced another, until it is given that key', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t);
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, ntp: true });
  t.teardown(() => cluster.close());
  const ports = new Map(cluster.ports);
  const taactl = commandLine(cluster, { ports });
  const succeed = async (...args: string[]) => {
    const { promise, resolve } = Promise.withResolvers<Awaited<ReturnType<typeof taactl>>>();
    await until(args.join(' '), async () => {
      const ran = await taactl(...args);
      if (ran.code !== 0) throw new Error(ran.err);
      resolve(ran);
      return true;
    });
    return promise;
  };
  const device = await cluster.register('tsa-1');
  const keys = await succeed('client', 'ntp-keys', 'tsa-1', '-o', 'json');
  for (const server of keys.json()['servers'] as NtpSource[]) await takeTime(server);
  // The nodes record their responses after midnight.
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
  cluster.skipAhead(DAY);
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  const tsa = cluster.connectTsa(device);
  t.teardown(() => tsa.close());
  await tsa.permitted(120_000);

  const next = await newNode(cluster, 'fukuoka-2', 'fukuoka');
  const file = join(directory, 'nodes', 'fukuoka-2', 'taad.yaml');
  const settings = parseDocument(readFileSync(file, 'utf8'));
  settings.setIn(['listen', 'ntp'], `127.0.0.1:${next.ports.clients}`);
  writeFileSync(file, settings.toString());
  const order = ['replace', 'fukuoka', next.memberFile, '--address', next.address, '--reason', 'old disk'];
  t.regex((await succeed('node', ...order)).out, /taactl client ntp-keys DEVICE.*lines of fukuoka\n/s);
  const started = next.process();
  t.teardown(() => started.kill());
  await started.ready(180_000);
  ports.delete('fukuoka');
  ports.set('fukuoka-2', next.ports);

  let diagnosis = '';
  await until('the note', async () => (diagnosis = (await taactl('doctor')).out).includes('NTP_KEY_MISSING'));
  t.log(diagnosis);
  t.regex(diagnosis.replaceAll(/\s+/g, ' '), /tsa-1 takes its time by NTP, but has no key of fukuoka-2/);
  t.is(diagnosis.match(/NTP_KEY_MISSING/g)?.length, 1, 'the other nodes have given their keys');
  await succeed('client', 'ntp-keys', 'tsa-1');
  await until('its end', async () => !(await taactl('doctor')).out.includes('NTP_KEY_MISSING'));
});
