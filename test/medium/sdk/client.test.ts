/** Tests the SDK as a TSA embeds it, over real TLS, real files and real receipts. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Server } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { secureContextOptions } from '#platform/pki/tls.js';
import { serveWithTls } from '../../support/rpc/tls-server.js';
import {
  CertificateStore,
  InterlockClosedError,
  SdkError,
  builtinLeapTable,
  connect,
  taiFromPosixNs,
  taiNs,
} from '#sdk/index.js';
import type { ConnectOptions, TaiNs, TsaClient, VerifiedCertificate } from '#sdk/index.js';
import { LONGEST_GAP } from '#sdk/core/interlock.js';
import { readReceipt, verifyClaim } from '#sdk/core/receipts.js';
import { NS_PER_MS } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import type { SessionResponse } from '#platform/wire/gen/taa/v1/SessionResponse.js';
import { until } from '../../support/rpc/fake-node.js';
import { genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

function open(t: ExecutionContext, options: ConnectOptions): TsaClient & { readonly errors: SdkError[] } {
  const client = connect(options);
  t.teardown(() => client.close());
  const errors: SdkError[] = [];
  client.on('error', (error) => errors.push(error));
  return Object.assign(client, { errors });
}

const closedBecause = (client: TsaClient): string => {
  const { interlock } = client.state();
  return interlock.open ? 'open' : interlock.code;
};

test.serial('a TSA connects, is audited, gets time and certificates, and may issue', async (t) => {
  const { cluster, options } = await startCluster(t);
  const client = open(t, options);
  t.throws(() => client.assertMayIssue(), { instanceOf: InterlockClosedError, code: 'NOT_CONFIRMED' });
  t.is(client.lastCertificate(), null);

  const permission = await client.permitted(60_000);
  t.true(permission.until > process.hrtime.bigint());
  const current = client.assertMayIssue();
  // The certificates of one second begin to cover tokens at almost the same instant, so a later one may have taken over.
  if (current.sequence === permission.sequence) t.deepEqual(current, permission);
  else t.true(current.sequence > permission.sequence && current.until > permission.until);
  const time = client.now();
  if (time.state === 'unsynchronised') return t.fail(time.reason);
  t.true(time.earliest <= time.best && time.best <= time.latest);
  // With a wider interval, no clock could be known to be within the limit of 500 ms.
  t.true(time.latest - time.earliest < 1_000n * NS_PER_MS);
  t.is(time.taiMinusUtc, 37);

  await until(() => (client.lastCertificate()?.sequence ?? 0) >= 3, 'three certificates');
  const stored = [...new CertificateStore(options.store).list()];
  t.deepEqual(stored.map(({ sequence }) => sequence).slice(0, 3), [1, 2, 3]);
  for (const { file } of stored) {
    // Verified again from the file alone, as an auditor would.
    readReceipt(readFileSync(file), trustOfGenesis(cluster.fixture.genesis), nodeVerifier);
  }
  t.deepEqual(client.errors, []);
  await client.close();
  t.throws(() => client.assertMayIssue(), { code: 'CLIENT_CLOSED' });
});

test.serial(
  'when its node is lost the TSA goes on with another, without a gap in its sequence',
  async (t) => {
    const { servers, options } = await startCluster(t, ['n1', 'n2', 'n3']);
    const client = open(t, options);
    const certificates: VerifiedCertificate[] = [];
    client.on('certificate', (certificate) => certificates.push(certificate));
    await client.permitted(60_000);
    const { connection } = client.state();
    if (connection.kind !== 'connected') return t.fail();
    await servers.get(connection.node)?.close(0);
    const before = certificates.length;
    // Behind a slow disk some that the lost node had issued become durable only now.
    const fromAnother = (): boolean => certificates.at(-1)?.node !== connection.node;
    await until(() => certificates.length >= before + 3 && fromAnother(), 'certificates from another node');
    t.deepEqual(
      certificates.map((c) => c.sequence),
      certificates.map((_, i) => i + 1),
    );
  },
);

test.serial(
  'a stop order is stored, acknowledged with a signature, and survives the restart of the TSA',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const client = open(t, options);
    await client.permitted(60_000);
    const stops: unknown[] = [];
    client.on('stop', (stop) => stops.push(stop));
    cluster.order('contract suspended');
    await until(() => cluster.acknowledged.length > 0, 'acknowledgement');
    t.deepEqual(cluster.acknowledged, [{ order: 77, signed: true }]);
    t.throws(() => client.assertMayIssue(), { code: 'STOPPED', message: /contract suspended/ });
    await client.close();

    const second = open(t, options);
    t.throws(() => second.assertMayIssue(), { code: 'STOPPED' }, 'before any node was reached');
    await until(() => second.state().connection.kind === 'connected', 'session');
    t.is(closedBecause(second), 'STOPPED');
    second.on('stop', (stop) => stops.push(stop));
    cluster.release();
    await second.permitted(60_000);
    t.deepEqual(stops, [{ order: 77, reason: 'contract suspended' }, null]);
    await second.close();
    t.false(readdirSync(options.store).includes('STOP'));
  },
);

test.serial(
  'a standby that has waited long for the store reports no clock jump, and no other program once it has the store',
  async (t) => {
    const { options } = await startCluster(t);
    const first = open(t, options);
    await first.storeLocked();
    const standby = open(t, options);
    await delay(Number(LONGEST_GAP / NS_PER_MS) + 500);
    await first.close();
    await standby.storeLocked();
    t.is(closedBecause(standby), 'NOT_CONFIRMED');
    await standby.permitted(60_000);
    t.false(standby.errors.some(({ code }) => code === 'CLOCK_JUMPED'));
  },
);

test.serial('a second program with the same store stays closed with STORE_IN_USE', async (t) => {
  const { options } = await startCluster(t);
  const first = open(t, options);
  await first.permitted(60_000);
  const second = open(t, options);
  await until(() => second.errors.length > 0, 'the second to be told');
  t.is(second.errors[0]?.code, 'STORE_IN_USE');
  t.is(closedBecause(second), 'STORE_IN_USE');
  await delay(300);
  t.deepEqual(second.state().connection, { kind: 'disconnected' });
  // Its lease may have lapsed while this process stood still.
  await first.permitted(60_000);
  t.notThrows(() => first.assertMayIssue());
  await first.close();
  // Once nobody else uses it, without a restart.
  await second.permitted(60_000);
});

test.serial('a damaged stop file keeps the TSA closed, whatever the nodes say', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  writeFileSync(join(options.store, 'STOP'), 'nonsense');
  const client = open(t, options);
  await until(() => client.lastCertificate() !== null, 'a certificate');
  t.throws(() => client.assertMayIssue(), { code: 'STOP_STORE_DAMAGED', message: /STOP/ });
  await t.throwsAsync(client.permitted(50), { code: 'NOT_PERMITTED_IN_TIME', message: /STOP_STORE_DAMAGED/ });
});

test.serial('waiting for permission tells an unregistered TSA that it is not registered', async (t) => {
  const { cluster, options } = await startCluster(t);
  cluster.registered = false;
  const client = open(t, options);
  await until(() => client.errors.length > 0, 'refusal');
  await t.throwsAsync(client.permitted(1), {
    code: 'NOT_PERMITTED_IN_TIME',
    message: /NOT_CONFIRMED: .*CLIENT_NOT_REGISTERED/,
  });
  cluster.registered = true;
  await client.permitted(60_000);
  await client.close();
  const late = await t.throwsAsync(client.permitted(), { instanceOf: SdkError });
  t.notRegex(late.message, /CLIENT_NOT_REGISTERED/, 'what was mended is not told again');
  t.false(late.retryable, 'a closed client never opens');
});

test.serial('many callers can wait for permission, even for months', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const warnings: Error[] = [];
  const heard = (warning: Error): unknown => warnings.push(warning);
  process.on('warning', heard);
  t.teardown(() => process.off('warning', heard));
  const client = open(t, options);
  await Promise.all(Array.from({ length: 12 }, () => client.permitted(3e9)));
  t.deepEqual(warnings, []);
});

test.serial('receipts that do not verify are given up after a few, and not read at every call', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const month = join(options.store, 'certificates', 'd-1', '2026', '11');
  mkdirSync(month, { recursive: true });
  for (let i = 10; i < 30; i += 1) writeFileSync(join(month, `${i}.receipt`), 'nonsense');
  const client = open(t, options);
  t.is(client.lastCertificate(), null);
  t.is(client.errors.length, 3);
  t.is(client.lastCertificate(), null);
  t.is(client.errors.length, 3);
  await client.permitted(60_000);
  t.not(client.lastCertificate(), null);
});

test.serial('a receipt with one bit flipped closes the interlock and is not stored', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  cluster.forge = (receipt) => receipt.map((byte, i) => (i === 400 ? byte ^ 1 : byte));
  const client = open(t, options);
  await until(() => closedBecause(client) === 'VERIFICATION_FAILED', 'closing');
  t.true(client.errors.some(({ code }) => code === 'VERIFICATION_FAILED'));
  t.deepEqual([...new CertificateStore(options.store).list()], []);
  cluster.forge = (receipt) => receipt;
  await t.notThrowsAsync(client.permitted(60_000));
});

test.serial('an old receipt shown again opens nothing', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const client = open(t, options);
  await client.permitted(60_000);
  const old = client.lastCertificate()?.receipt;
  if (old === undefined) return t.fail();
  const trust = trustOfGenesis(cluster.fixture.genesis);
  const claim = {
    device: 'd-1',
    sequence: client.lastCertificate()?.sequence ?? 0,
    statements: [Uint8Array.of(1)],
  };
  t.throws(
    () => verifyClaim(old, claim, trust, nodeVerifier),
    { message: /shown again/ },
    'of the same number',
  );
  t.throws(() => verifyClaim(old, { ...claim, device: 'd-2' }, trust, nodeVerifier), {
    message: /of the device/,
  });
  cluster.forge = () => old;
  await until(() => closedBecause(client) === 'VERIFICATION_FAILED', 'closing');
  t.true(client.errors.some(({ message }) => message.includes('of audit')));
});

test.serial('a TSA whose own clock is 700 ms off never gets permission to issue', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const start = { tai: 0n, mono: 0n };
  const distributed = open(t, { ...options, store: join(options.store, 'first') });
  await distributed.permitted(60_000);
  const time = distributed.now();
  if (time.state === 'unsynchronised') return t.fail();
  Object.assign(start, { tai: time.best, mono: process.hrtime.bigint() });
  const client = open(t, {
    ...options,
    store: join(options.store, 'second'),
    clock: {
      timescale: 'tai',
      now: () => taiNs(start.tai + (process.hrtime.bigint() - start.mono) + 700n * NS_PER_MS),
    },
  });
  await until(() => closedBecause(client) === 'CLOCK_DISAGREES', 'closing');
  await t.throwsAsync(client.permitted(800), { message: /at least [5-7]\d\d ms/ });
});

test.serial(
  'a TSA clock that throws or gives no TAI closes the interlock at once, is reported once, and can recover',
  async (t) => {
    const { options } = await startCluster(t, ['n1']);
    const right = (): TaiNs => taiFromPosixNs(BigInt(Date.now()) * NS_PER_MS, builtinLeapTable);
    let now: () => unknown = right;
    const client = open(t, { ...options, clock: { timescale: 'tai', now: () => now() as TaiNs } });
    await client.permitted(60_000);
    const failures: (() => unknown)[] = [
      () => {
        throw new Error('the HSM is gone');
      },
      () => Date.now(),
      () => right() * 1_000n,
    ];
    for (const failure of failures) {
      // Between two audits: one that is under way would wait for readings until it is given up, longer than this lease is.
      const last = client.lastCertificate()?.sequence ?? 0;
      await until(() => (client.lastCertificate()?.sequence ?? 0) > last, 'the end of an audit');
      now = failure;
      const known = client.errors.length;
      await until(() => client.errors.length > known, 'the error');
      t.throws(() => client.assertMayIssue(), { code: 'CLOCK_UNREADABLE' });
      await delay(500);
      t.is(closedBecause(client), 'CLOCK_UNREADABLE');
      now = right;
      await client.permitted(60_000);
    }
    // An audit that was under way may be told as well: without a reading it made no progress.
    const told = client.errors.filter(({ code }) => code === 'CLOCK_UNREADABLE');
    t.is(told.length, failures.length);
    t.regex(told[0]?.message ?? '', /the HSM is gone/);
    t.regex(told[1]?.message ?? '', /number/);
    t.regex(told[2]?.message ?? '', /64 bits/);
  },
);

test.serial(
  'the newest certificate in the store is known after a restart, before any node is reached',
  async (t) => {
    const { options, servers } = await startCluster(t, ['n1']);
    const client = open(t, options);
    await client.permitted(60_000);
    await client.close();
    await servers.get('n1')?.close(0);
    const second = open(t, options);
    t.true((second.lastCertificate()?.sequence ?? 0) >= 1);
    t.is(closedBecause(second), 'NOT_CONFIRMED', 'it is evidence, not a permission');
  },
);

test.serial(
  'the last certificate is the newest one, also of a TSA that was another device before, and old years are not read',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const client = open(t, options);
    await until(() => (client.lastCertificate()?.sequence ?? 0) >= 3, 'three certificates');
    await client.close();
    const last = client.lastCertificate();
    const store = new CertificateStore(options.store);
    const [first] = store.list();
    if (last === null || first === undefined) return t.fail();
    await store.store({ ...last, device: 'd-9', sequence: 9_999, receipt: store.read(first.file) });
    // A link to itself: it cannot be listed.
    symlinkSync('2001', join(store.directory, 'd-1', '2001'));

    // Registered anew, its audits are counted from 1 again.
    Object.assign(cluster, { device: 'd-2', sequence: 0 });
    const second = open(t, options);
    t.is(second.lastCertificate()?.sequence, last.sequence);
    const seen: unknown[] = [];
    second.on('certificate', () => seen.push(second.lastCertificate()?.sequence));
    await until(() => seen.length > 0, 'the first certificate of the new device');
    t.is(seen[0], 1);
    t.deepEqual(second.errors, []);
  },
);

test.serial(
  'a directory of certificates that cannot be read gives an error event, and the TSA goes on',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const { directory } = new CertificateStore(options.store);
    mkdirSync(join(directory, 'd-1'), { recursive: true });
    // A link to itself: nobody can list it, root included.
    symlinkSync('2099', join(directory, 'd-1', '2099'));
    // Those before it are looked for in the store.
    cluster.sequence = 5;
    const client = open(t, options);
    t.is(client.lastCertificate(), null);
    t.is(client.errors.length, 1);
    await client.permitted(60_000);
    await until(() => client.errors.length > 1, 'the error of the search');
    t.deepEqual(new Set(client.errors.map(({ code }) => code)), new Set(['STORE_UNUSABLE']));
  },
);

test.serial('close waits until the certificates that the disk had held up are durable', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const inTheWay = join(options.store, 'certificates');
  writeFileSync(inTheWay, '');
  const client = open(t, options);
  await until(() => cluster.sequence >= 4, 'audits');
  t.is(closedBecause(client), 'CERTIFICATE_NOT_STORED');
  rmSync(inTheWay);
  const first = client.close();
  await client.close();
  const stored = [...new CertificateStore(options.store).list()].map(({ sequence }) => sequence);
  t.deepEqual(stored.slice(0, 3), [1, 2, 3], 'also for a second call');
  await first;
});

test.serial(
  'certificates of audits that ended while the TSA was down are fetched, but for those that have none',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    cluster.auditsUpTo = 8;
    const client = open(t, options);
    await until(() => (client.lastCertificate()?.sequence ?? 0) >= 8, 'eight certificates');
    await client.close();
    const store = new CertificateStore(options.store);
    const files = [...store.list()];
    // It never received these; the third audit did not pass, and what a node shows of the fifth is of another audit.
    for (const { file, sequence } of files) if (sequence >= 3 && sequence !== 7) rmSync(file);
    cluster.receipts.delete(3);
    cluster.receipts.set(5, cluster.receipts.get(4) as Uint8Array);

    // Only the last eight audits are fetched, and the fourth must stay among them.
    cluster.auditsUpTo = 11;
    const second = open(t, options);
    const events: number[] = [];
    second.on('certificate', ({ sequence }) => events.push(sequence));
    const stored = (): readonly number[] => [...store.list()].map(({ sequence }) => sequence);
    await until(() => events.includes(8) && events.length >= 4, 'what was missed');
    t.deepEqual(stored().slice(0, 6), [1, 2, 4, 6, 7, 8]);
    t.deepEqual(
      second.errors.map(({ code }) => code),
      ['VERIFICATION_FAILED'],
    );
    cluster.auditsUpTo = Infinity;
    // It is evidence: no permission rests on it, nor ends with it.
    await second.permitted(60_000);
    for (const { file } of store.list())
      readReceipt(store.read(file), trustOfGenesis(cluster.fixture.genesis), nodeVerifier);
  },
);

test.serial('a program that closes its client at the first event ends', async (t) => {
  const { options } = await startCluster(t, ['n1', 'n2']);
  const program = `
    import { connect } from '${join(import.meta.dirname, '../../../src/sdk/index.js')}';
    const options = JSON.parse(process.argv[1]);
    const client = connect({ ...options, trust: Buffer.from(options.trust, 'base64') });
    client.on('state', () => void client.close());`;
  const given = JSON.stringify({ ...options, trust: Buffer.from(options.trust).toString('base64') });
  const result = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program, given], {
    timeout: 120_000,
  }).catch((error: unknown) => error as { killed: boolean; stderr: string });
  t.false('killed' in result && result.killed);
  t.is(result.stderr, '');
});

test.serial('a client that a listener closes reports last that it is closed', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const client = open(t, options);
  const states: string[] = [];
  client.on('certificate', () => void client.close());
  client.on('state', ({ interlock, connection }) =>
    states.push(`${interlock.open ? 'open' : interlock.code} ${connection.kind}`),
  );
  await until(() => client.lastCertificate() !== null, 'a certificate');
  await client.close();
  t.is(states.at(-1), 'CLIENT_CLOSED disconnected');
  t.false(states.some((state) => state.startsWith('open')));
  t.deepEqual(client.state().connection, { kind: 'disconnected' });
});

test.serial('an error in a listener of the program does not hurt the client', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const client = open(t, options);
  const thrown: unknown[] = [];
  const listeners = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  process.on('uncaughtException', (error) => thrown.push(error));
  let verdicts = 0;
  client.on('verdict', () => {
    verdicts += 1;
    throw new Error('the program is wrong');
  });
  await client.permitted(60_000);
  await client.close();
  // An error that is thrown after the next two lines would end this process.
  await until(() => verdicts > 0 && thrown.length === verdicts, 'the errors');
  process.removeAllListeners('uncaughtException');
  for (const listener of listeners) process.on('uncaughtException', listener);
  t.regex(String(thrown[0]), /the program is wrong/);
});

// ---- what cannot work ------------------------------------------------------------------------------------------------

test.serial('a server that is another node, or no node, is not spoken to', async (t) => {
  const { options, servers } = await startCluster(t, ['n1', 'n2']);
  const port = (name: string): number => servers.get(name)?.ports.clients ?? 0;
  const swapped = open(t, {
    ...options,
    endpoints: [{ node: 'n1', address: `127.0.0.1:${port('n2')}` }],
  });
  await until(() => swapped.errors.length > 0, 'refusal');
  t.is(swapped.errors[0]?.code, 'WRONG_NODE');
  t.regex(swapped.errors[0]?.message ?? '', /the server is \S+\/n2, expected \S+\/n1/);
  t.is(closedBecause(swapped), 'NOT_CONFIRMED');
});

test.serial('an unknown message of a newer node does not end the session', async (t) => {
  const { cluster, options } = await startCluster(t, []);
  const server = new Server();
  t.teardown(() => server.forceShutdown());
  const { Session } = serviceDefinition('taa.v1.TimeService');
  server.addService(
    { Session },
    {
      Session: (call: ServerDuplexStream<unknown, SessionResponse>) => {
        // Without the fields that a program knows, its message is empty.
        call.write({});
        call.write({ stopOrder: { order: 5, reason: 'the next message' } });
      },
    },
  );
  const { port, close } = await serveWithTls(server, secureContextOptions(cluster.material('node', 'n1')));
  t.teardown(close);
  const client = open(t, { ...options, endpoints: [{ node: 'n1', address: `127.0.0.1:${port}` }] });
  await until(() => closedBecause(client) === 'STOPPED', 'the next message');
  t.deepEqual(client.errors, []);
});

test.serial('a server that falls silent in the handshake is left for another', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const sockets = new Set<{ destroy(): void }>();
  const silent = createServer((socket) => sockets.add(socket.on('error', () => undefined)));
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    silent.close();
  });
  const { port } = silent.address() as AddressInfo;
  const client = open(t, {
    ...options,
    endpoints: [{ node: 'n2', address: `127.0.0.1:${port}` }, ...options.endpoints],
  });
  await client.permitted(60_000);
  t.is(client.lastCertificate()?.node, 'n1');
});

test.serial('nodes with another genesis of the same cluster name are not trusted', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const other = genesisFixture();
  const client = open(t, { ...options, trust: signGenesis(other.genesis, other.admin) });
  await until(() => client.errors.length > 0, 'refusal');
  t.is(closedBecause(client), 'NOT_CONFIRMED');
});
