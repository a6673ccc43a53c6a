/** What a node does and reports while a client certificate of `tsaAccess` ages, and is replaced. */

import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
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
import { rootSection } from '#platform/program/config-section.js';
import { directoryFor } from '../../../support/directory-for.js';
import { privateCa } from '../../../support/node/runtime/delivery/private-ca.js';

const DAY_S = 86_400;
const PEM_FILES = { clientCertificate: 'own.crt', clientKey: 'own.key' };

const serialOf = (cert: string): string => new X509Certificate(cert).serialNumber;
const endOf = (cert: string): number => Date.parse(new X509Certificate(cert).validTo) / 1000;

/** A TSA that demands a client certificate, and answers with its serial number. */
async function setUp(t: ExecutionContext, entry: object) {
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
  const client = new TsaClient(access, {});
  const board = new FindingBoard({ notify: () => undefined });
  const clock = { now: Math.floor(Date.now() / 1000) };
  const monitor = new TsaCertificateMonitor(client, board, () => clock.now);
  t.teardown(() => monitor.close());
  const check = (): readonly string[] => {
    monitor.check();
    return board.shown.map(({ subject, isNote }) => `${isNote ? 'note' : 'problem'} ${subject}`);
  };
  const presented = async (): Promise<string> =>
    Buffer.from(await client.request(url, Uint8Array.of(0x30, 0), 60_000)).toString();
  const write = (name: string, contents: string | Buffer): void =>
    writeFileSync(join(directory, name), contents);
  return { directory, ca, access, clock, monitor, check, presented, write };
}

test('a node warns before a client certificate of tsaAccess ends, and reports its end until it is renewed', async (t) => {
  const { ca, access, clock, monitor, check, write } = await setUp(t, PEM_FILES);
  // It lives for twelve days.
  const { cert, key } = ca.issue({ daysLeft: 3 });
  write('own.crt', cert);
  write('own.key', key);
  t.deepEqual(check(), []);
  t.deepEqual(tsaAccessWarnings(access, clock.now), []);
  t.like(monitor.ends, [{ notAfter: endOf(cert) }]);

  clock.now += 2 * DAY_S;
  t.deepEqual(check(), ['note TSA_ACCESS_CERTIFICATE_ENDS']);
  t.regex(tsaAccessWarnings(access, clock.now).join(), /own\.crt of tsaAccess expires at .*renew/);
  clock.now += 2 * DAY_S;
  t.deepEqual(check(), ['problem TSA_ACCESS_CERTIFICATE_EXPIRED']);

  const renewed = ca.issue({ daysLeft: 9 });
  write('own.crt', renewed.cert);
  write('own.key', renewed.key);
  t.deepEqual(check(), []);
  t.like(monitor.ends, [{ notAfter: endOf(renewed.cert) }]);
});

test('a node presents its old client certificate until the new one and its key fit, and then the new one', async (t) => {
  const { ca, access, check, presented, write } = await setUp(t, PEM_FILES);
  t.deepEqual(check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE'], 'missing files stop nothing');
  const old = ca.issue({ daysLeft: 5 });
  write('own.crt', old.cert);
  write('own.key', old.key);
  t.is(await presented(), serialOf(old.cert));

  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  write('own.key', rsa.export({ type: 'pkcs8', format: 'pem' }));
  t.deepEqual(check(), ['note TSA_ACCESS_CERTIFICATE_UNUSABLE']);
  t.regex(tsaAccessWarnings(access).join(), /own\.crt does not belong to the key/);
  t.is(await presented(), serialOf(old.cert));

  const next = ca.issue({ daysLeft: 5 });
  write('own.key', next.key);
  write('own.crt', next.cert);
  t.deepEqual(check(), []);
  t.is(await presented(), serialOf(next.cert));
});

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
const opensslTest = hasOpenssl ? test : test.skip;
const reason = hasOpenssl ? '' : ' (it needs openssl)';

opensslTest(`a node knows the end of a client certificate in a PKCS#12 file${reason}`, async (t) => {
  const entry = { clientCertificate: 'own.p12', passphraseFile: 'passphrase' };
  const { directory, ca, monitor, check, presented, write } = await setUp(t, entry);
  const { cert, key } = ca.issue({ daysLeft: 1 });
  write('both.pem', cert + key);
  write('passphrase', 'open sesame\n');
  const command = 'pkcs12 -export -in both.pem -certfile ca.crt -passout file:passphrase -out own.p12';
  t.is(spawnSync('openssl', command.split(' '), { cwd: directory }).status, 0);
  t.deepEqual(check(), ['note TSA_ACCESS_CERTIFICATE_ENDS']);
  t.like(monitor.ends, [{ notAfter: endOf(cert) }]);
  t.is(await presented(), serialOf(cert));
});
