/** Tests a node while the client certificate with which it reaches a TSA (`tsaAccess`) expires or is replaced, or while its file hangs. */

import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, renameSync, rmdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { readTsaAccess } from '#node/runtime/config/tsa-access.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { TsaCertificateMonitor } from '#node/runtime/tsa/certificate-monitor.js';
import { TsaClient } from '#node/runtime/tsa/client.js';
import { tsaAccessWarnings } from '#node/runtime/tsa/credentials.js';
import { WatchedAccess } from '#node/runtime/tsa/watched-access.js';
import { rootSection } from '#platform/program/config-section.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { privateCa } from '../../../../support/node/runtime/delivery/private-ca.js';
import { hangFile } from '../../../../support/platform/hung-file.js';
import { manualWatcher } from '../../../../support/platform/manual-watcher.js';

const DAY_S = 86_400;
const HANG_MS = 1_000;
const PEM_FILES = { clientCertificate: 'own.crt', clientKey: 'own.key' };

const serialOf = (cert: string): string => new X509Certificate(cert).serialNumber;
const endOf = (cert: string): number => Date.parse(new X509Certificate(cert).validTo) / 1000;

/** A TSA that demands a client certificate, and answers with its serial number. */
async function setUp(t: ExecutionContext, entry: object, hangMs?: number) {
  const directory = directoryFor(t);
  const ca = privateCa(directory);
  const tls = { ...ca.issue(), ca: readFileSync(ca.file), requestCert: true };
  const server = createServer(tls, ({ socket }, response) =>
    response.end((socket as TLSSocket).getPeerCertificate().serialNumber),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const settings = JSON.stringify({ tsaAccess: [{ url, ca: 'ca.crt', ...entry }] });
  const access = readTsaAccess(rootSection(join(directory, 'taad.yaml'), settings));
  const { watcher, settle } = manualWatcher(t, hangMs);
  const board = new FindingBoard({ notify: () => undefined });
  const clock = { now: Math.floor(Date.now() / 1000) };
  const start = () => {
    const watched = access.map((each) => new WatchedAccess(each, watcher, board, () => clock.now));
    const client = new TsaClient(watched, {});
    const monitor = new TsaCertificateMonitor(watched, board, () => clock.now);
    const check = async (): Promise<readonly string[]> => {
      await settle();
      monitor.check();
      return board.shown.map(({ subject, isNote }) => `${isNote ? 'note' : 'problem'} ${subject}`);
    };
    const presented = async (timeoutMs = 60_000): Promise<string> =>
      Buffer.from(await client.request(url, Uint8Array.of(0x30, 0), timeoutMs)).toString();
    const context = async () => (await watched[0]?.credentials())?.secureContext;
    return { monitor, check, presented, context };
  };
  const write = (name: string, contents: string | Buffer): void =>
    writeFileSync(join(directory, name), contents);
  /** @returns the serial number */
  const install = (daysLeft: number, daysOld = 9): string => {
    const { cert, key } = ca.issue({ daysLeft, daysOld });
    write('own.crt', cert);
    write('own.key', key);
    return serialOf(cert);
  };
  return { directory, ca, access, clock, watcher, write, install, start };
}

test('a node warns before a client certificate of tsaAccess ends, and reports its end until it is renewed', async (t) => {
  const { ca, access, clock, write, start } = await setUp(t, PEM_FILES);
  const { monitor, check } = start();
  // It lives for twelve days.
  const { cert, key } = ca.issue({ daysLeft: 3 });
  write('own.crt', cert);
  write('own.key', key);
  t.deepEqual(await check(), []);
  t.deepEqual(tsaAccessWarnings(access, clock.now), []);
  t.like(monitor.ends, [{ notAfter: endOf(cert) }]);

  clock.now += 2 * DAY_S;
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_ENDS']);
  t.regex(tsaAccessWarnings(access, clock.now).join(), /own\.crt of tsaAccess expires at .*renew/);
  clock.now += 2 * DAY_S;
  t.deepEqual(await check(), ['problem TSA_ACCESS_CERTIFICATE_EXPIRED']);

  const renewed = ca.issue({ daysLeft: 9 });
  write('own.crt', renewed.cert);
  write('own.key', renewed.key);
  t.deepEqual(await check(), []);
  t.like(monitor.ends, [{ notAfter: endOf(renewed.cert) }]);
});

test('a node presents its old client certificate until the new one and its key fit, and then the new one', async (t) => {
  const { ca, access, write, start } = await setUp(t, PEM_FILES);
  const { check, presented } = start();
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE'], 'missing files stop nothing');
  const old = ca.issue({ daysLeft: 5 });
  write('own.crt', old.cert);
  write('own.key', old.key);
  t.deepEqual(await check(), []);
  t.is(await presented(), serialOf(old.cert));

  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  write('own.key', rsa.export({ type: 'pkcs8', format: 'pem' }));
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE']);
  t.regex(tsaAccessWarnings(access).join(), /own\.crt does not belong to the key/);
  t.is(await presented(), serialOf(old.cert));

  const next = ca.issue({ daysLeft: 5 });
  write('own.key', next.key);
  write('own.crt', next.cert);
  t.deepEqual(await check(), []);
  t.is(await presented(), serialOf(next.cert));
});

test('a valid client certificate stays in use if its renewal has expired, also at SIGHUP', async (t) => {
  const { watcher, install, start } = await setUp(t, PEM_FILES);
  const old = install(5);
  const { check, presented } = start();
  t.is(await presented(), old, 'the first request waits for the first read');
  install(-1);
  await watcher.readNow();
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE']);
  t.is(await presented(), old);
});

test('a renewal that is not valid yet takes over at its first day, with no change to the files', async (t) => {
  const { clock, install, start } = await setUp(t, PEM_FILES);
  // Both are valid for the TSA, whose clock is not put back.
  clock.now -= 5 * DAY_S;
  const old = install(5);
  const { check, presented } = start();
  t.deepEqual(await check(), []);
  const next = install(6, 1);
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE']);
  t.is(await presented(), old);
  clock.now += 5 * DAY_S;
  t.deepEqual(await check(), []);
  t.is(await presented(), next);
});

test('a renewal whose read has failed is taken as soon as the files can be read', async (t) => {
  const { directory, install, start } = await setUp(t, PEM_FILES);
  const old = install(5);
  const { check, presented } = start();
  await check();
  const next = install(6);
  const key = join(directory, 'own.key');
  renameSync(key, `${key}.away`);
  mkdirSync(key);
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE']);
  t.is(await presented(), old);
  rmdirSync(key);
  renameSync(`${key}.away`, key);
  t.deepEqual(await check(), []);
  t.is(await presented(), next);
});

test('a pair is opened again only for new bytes, and a new CA counts although a renewal waits', async (t) => {
  const { directory, ca, write, install, start } = await setUp(t, { ...PEM_FILES, accountFile: 'account' });
  const old = install(5);
  write('account', 'taa\nold\n');
  const { check, presented, context } = start();
  const first = await context();
  write('account', 'taa\nnew\n');
  await check();
  t.is(await context(), first);

  const trusted = readFileSync(ca.file);
  write('own.key', ca.issue().key);
  mkdirSync(join(directory, 'other'));
  write('ca.crt', readFileSync(privateCa(join(directory, 'other')).file));
  await check();
  await t.throwsAsync(presented(), { code: 'TSA_UNREACHABLE' });
  write('ca.crt', trusted);
  await check();
  t.is(await presented(), old);
  t.is(await context(), await context());
});

test('a node presents its client certificate while the files hang, and still watches its end', async (t) => {
  const { directory, clock, install, start } = await setUp(t, PEM_FILES, HANG_MS);
  const old = install(5);
  const { check, presented } = start();
  await check();
  t.teardown(hangFile(join(directory, 'own.key')));
  t.deepEqual(await check(), []);
  t.is(await presented(), old);
  clock.now += 6 * DAY_S;
  t.deepEqual(await check(), ['problem TSA_ACCESS_CERTIFICATE_EXPIRED']);
});

test('a file that hangs from the start is named, and is no timeout of the TSA', async (t) => {
  const { directory, install, start } = await setUp(t, PEM_FILES, HANG_MS);
  install(5);
  t.teardown(hangFile(join(directory, 'own.key')));
  await t.throwsAsync(start().presented(HANG_MS / 10), { code: 'TSA_ACCESS_DENIED', message: /own\.key/ });
});

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
const opensslTest = hasOpenssl ? test : test.skip;
const reason = hasOpenssl ? '' : ' (it needs openssl)';

opensslTest(`a node knows the end of a client certificate in a PKCS#12 file${reason}`, async (t) => {
  const entry = { clientCertificate: 'own.p12', passphraseFile: 'passphrase' };
  const { directory, ca, write, start } = await setUp(t, entry);
  const { cert, key } = ca.issue({ daysLeft: 1 });
  write('both.pem', cert + key);
  write('passphrase', 'open sesame\n');
  const command = 'pkcs12 -export -in both.pem -certfile ca.crt -passout file:passphrase -out own.p12';
  t.is(spawnSync('openssl', command.split(' '), { cwd: directory }).status, 0);
  const { monitor, check, presented } = start();
  t.deepEqual(await check(), ['note TSA_ACCESS_CERTIFICATE_ENDS']);
  t.like(monitor.ends, [{ notAfter: endOf(cert) }]);
  t.is(await presented(), serialOf(cert));
});
