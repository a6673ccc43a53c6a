/** Tests a node's NTP service with its worker thread, beside a scripted node whose clock serves no time. */

import { createSocket } from 'node:dgram';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { appendMac, encodeRequest } from '#clock/core/packets/ntp-packet.js';
import { makeMac } from '#clock/mac.js';
import { ClockReader } from '#clock/reader.js';
import { createSharedState } from '#clock/shared-state.js';
import { readNtpKeys, writeNtpKeys } from '#node/runtime/ntp/key-file.js';
import { generateDeviceKey } from '#node/runtime/ntp/keys.js';
import { NtpService, type NtpServiceOptions } from '#node/runtime/ntp/service.js';
import { freePorts } from '#lab/ports.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

const key = generateDeviceKey('d-1', []);

async function fileInTheClear(t: ExecutionContext) {
  const file = { path: join(directoryFor(t), 'ntp-keys'), passphrase: null };
  await writeNtpKeys(file, [key]);
  return file;
}

test('unencrypted NTP keys are encrypted once the node has a passphrase, and then need it', async (t) => {
  const plain = await fileInTheClear(t);
  const file = { ...plain, passphrase: Buffer.from('the passphrase of tokyo') };
  t.true(readFileSync(file.path).includes(Buffer.from(key.secret)));
  t.deepEqual(await readNtpKeys(file), await readNtpKeys(file));
  t.false(readFileSync(file.path).includes(Buffer.from(key.secret)));
  await t.throwsAsync(readNtpKeys(plain), { message: /keys.passphraseFile/ });
});

async function startService(
  t: ExecutionContext,
  keys: NtpServiceOptions['keys'],
  logger: NtpServiceOptions['logger'],
) {
  const [port = 0] = await freePorts(1);
  const clock = { shared: createSharedState(), leapTable: builtinLeapTable };
  const reader = new ClockReader({ ...clock, table: builtinLeapTable });
  const clients = [key.device];
  const impairments: string[] = [];
  const node = {
    stateMachine: { device: () => ({}), stateMachineVersion: () => 5 },
    impairments: () => impairments,
  };
  const service = new NtpService({
    listen: { host: '127.0.0.1', port },
    keys,
    usageFile: `${keys.path}.usage`,
    clientsOnRecord: () => clients,
    node: node as unknown as NtpServiceOptions['node'],
    clock: { ...clock, reading: () => reader.reading() },
    logger,
  });
  await service.start();
  t.teardown(() => service.close());
  return { service, port, impairments, clients };
}

test('NTP keys that cannot be read raise an alarm that status shows', async (t) => {
  const keys = await fileInTheClear(t);
  writeFileSync(keys.path, 'damaged');
  const logged: string[] = [];
  const { service } = await startService(t, keys, {
    notify: ({ severity, code }) => logged.push(`${severity} ${code}`),
  });
  t.deepEqual(logged, ['alarm NTP_FAILED']);
  t.regex(JSON.stringify(service.warnings), /"NTP_FAILED: .*ntp-keys cannot be used .*no device gets time/);
});

test('a key that is on record but not in the file raises an alarm, until none is missing', async (t) => {
  const { service, clients } = await startService(t, await fileInTheClear(t), { notify: () => undefined });
  clients.push('d-2', 'd-3');
  await until('the alarm', () => service.warnings.length > 0);
  t.regex(
    JSON.stringify(service.warnings),
    /ntp-keys lacks the key of d-2 \(and 1 more\).*taactl client ntp-keys d-2/,
  );
  clients.splice(1);
  await until('its end', () => service.warnings.length === 0);
});

test('a node stops answering NTP when it learns that it was removed', async (t) => {
  const keys = await fileInTheClear(t);
  const { service, port, impairments } = await startService(t, keys, {
    notify: ({ message }) => t.fail(message),
  });
  const socket = createSocket('udp4');
  t.teardown(() => void socket.close());
  const plain = encodeRequest(1n);
  const askUntilMore = (outcome: 'unsynchronised' | 'unauthenticated'): Promise<void> => {
    const before = service.counts[outcome];
    return until(outcome, () => {
      socket.send(appendMac(plain, makeMac(key, plain)), port, '127.0.0.1');
      return service.counts[outcome] > before;
    });
  };
  await askUntilMore('unsynchronised');
  impairments.push('NODE_REMOVED');
  await t.notThrowsAsync(askUntilMore('unauthenticated'));
});

test('a node answers NTP only to a request with the key of a device', async (t) => {
  const { service, port } = await startService(t, await fileInTheClear(t), {
    notify: ({ message }) => t.fail(message),
  });
  const socket = createSocket('udp4');
  t.teardown(() => void socket.close());
  const answered = new Set<bigint>();
  // A response repeats the transmit time of its request as its origin time.
  socket.on('message', (response) => answered.add(response.readBigUInt64BE(24)));
  const unkeyed = encodeRequest(1n);
  const forged = encodeRequest(2n);
  const keyed = encodeRequest(3n);
  const guessed = { ...key, secret: generateDeviceKey('d-2', []).secret };
  const requests = [
    unkeyed,
    appendMac(forged, makeMac(guessed, forged)),
    appendMac(keyed, makeMac(key, keyed)),
  ];
  await until('an answer to the keyed request', () => {
    for (const request of requests) socket.send(request, port, '127.0.0.1');
    return answered.has(3n) && service.counts.unauthenticated >= 2;
  });
  t.deepEqual([...answered], [3n]);
});

test('no NTP key is issued while the state machine has a version that cannot record it', async (t) => {
  const { service } = await startService(t, await fileInTheClear(t), { notify: () => undefined });
  const error = await t.throwsAsync(service.issueKey(key.device, false, 'taa://taa.test/admin/ada'), {
    message: /taactl node raise-version/,
  });
  t.like(error, { reason: 'NTP_KEY_NOT_ISSUED' });
});
