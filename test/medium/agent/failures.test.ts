/** Tests the codes with which the agent reports wrong files and failures of its environment. People search their logs for these codes. */

import { generateKeyPairSync } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { checkHost, checkHostFiles, checkOwnFiles, checkTokens } from '#agent/check.js';
import { parseAgentConfig, readAgentConfig } from '#agent/config.js';
import { failureOf } from '#agent/core/availability.js';
import { tokenFindings } from '#agent/core/findings.js';
import { Inbox } from '#agent/inbox.js';
import { readCertificates } from '#agent/network.js';
import { announcedFolder, readUnitFile, storeAnnouncedUnit, tokenFiles } from '#agent/tokens/files.js';
import { taiNs } from '#base/time/types.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { directoryFor } from '../../support/directory-for.js';
import { text } from '../../support/evidence/random.js';
import { unitCertificate } from '../../support/evidence/token-maker.js';
import { RealCluster, clientOptions } from '../../support/sdk/real-cluster.js';

test('a file without a certificate is refused, for TLS and as a time-stamping unit', (t) => {
  const file = join(directoryFor(t), 'letter.txt');
  writeFileSync(file, 'Dear operator');
  t.throws(() => readCertificates(file), { code: 'TLS_FILE_INVALID' });
  t.throws(() => readUnitFile(file), { code: 'UNIT_INVALID' });
});

test('a unit whose tokens would get no Yes is refused, and an announced one is an alarm', (t) => {
  const directory = directoryFor(t);
  const file = join(announcedFolder(directory), 'unit.crt');
  mkdirSync(announcedFolder(directory));
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'secp256k1' });
  writeFileSync(file, unitCertificate(privateKey));
  t.throws(() => readUnitFile(file), { code: 'UNIT_INVALID', message: /whose tokens are not judged/ });
  writeFileSync(file, createUnit('TSU', { notBefore: 1e9, notAfter: 1.1e9 }).certificate);
  t.throws(() => readUnitFile(file), { code: 'UNIT_INVALID', message: /expired at 2004/ });
  const codes: string[] = [];
  t.deepEqual(tokenFiles(directory, ({ code }) => codes.push(code)).announcedUnits([]), []);
  t.deepEqual(codes, ['UNIT_INVALID']);
});

test('the check gives no ok while the agent has not loaded an announced unit', async (t) => {
  const directory = directoryFor(t);
  const probing = { isClosed: false, trustedAt: null };
  const state = { probing, faults: [], findings: [], writtenMs: Date.now() };
  writeFileSync(join(directory, 'tokens.json'), JSON.stringify(state));
  storeAnnouncedUnit(directory, createUnit('TSU').certificate);
  const findings = await checkTokens(parseAgentConfig(join(directory, 'agent.yaml'), 'directory: .'));
  t.deepEqual(
    findings.map(({ level, code }) => `${level} ${code}`),
    ['note UNIT_AWAITS_APPROVAL'],
  );
});

test('the check names each file of the gate, the probes and SignServer that the agent could not use', async (t) => {
  const directory = directoryFor(t);
  const options = clientOptions(t, new RealCluster(), [{ node: 'n1', address: '127.0.0.1:1' }]);
  writeFileSync(join(directory, 'letter.txt'), 'Dear operator');
  const checkWith = (settings: object) =>
    checkOwnFiles(readAgentConfig(writeAgentFiles(directory, options, settings)));
  const tsa = 'https://127.0.0.1:2/tsa';
  const gate = { listen: '127.0.0.1:1', tsa };
  const signServer = { url: tsa, worker: 'Status' };
  const pair = { certificate: 'tsa.crt', key: 'tsa.key' };
  t.like(await checkWith({ gate: { ...gate, ...pair }, signServer }), { level: 'ok' });
  for (const settings of [
    { gate: { ...gate, ...pair, key: 'letter.txt' } },
    { probe: { tsa, headersFile: 'letter.txt' } },
    { signServer: { ...signServer, ca: 'letter.txt' } },
  ]) {
    const { level, message } = await checkWith(settings);
    t.is(level, 'problem');
    t.regex(message, /letter\.txt/);
  }
});

test('an announced unit is announced until it is registered, which is logged', (t) => {
  const directory = directoryFor(t);
  const { certificate } = createUnit('TSU');
  const file = join(announcedFolder(directory), 'unit.crt');
  mkdirSync(announcedFolder(directory));
  writeFileSync(file, encodePem('CERTIFICATE', certificate));
  const codes: string[] = [];
  const files = tokenFiles(directory, ({ code }) => codes.push(code));
  t.is(files.announcedUnits([]).length, 1);
  t.deepEqual(files.announcedUnits([certificate]), []);
  t.deepEqual(codes, ['UNIT_REGISTERED']);
  t.false(existsSync(file));
});

test('the check names a missing credential, and a missing folder of the status file', async (t) => {
  const settings = 'directory: .\nstatusFile: missing/status.json\nchrony: { configuration: chrony.conf }';
  const config = parseAgentConfig(join(directoryFor(t), 'agent.yaml'), settings);
  t.like(await checkOwnFiles(config), { level: 'problem', code: 'CREDENTIAL' });
  t.true(
    (await checkHostFiles(config)).some(({ level, code }) => level === 'note' && code === 'STATUS_FILE'),
  );
});

test('a monthly report that cannot be fetched is an alarm, and is stored at the next try', async (t) => {
  const directory = directoryFor(t);
  mkdirSync(join(directory, 'pending-reports'));
  writeFileSync(join(directory, 'pending-reports', '2026-11-1'), '');
  let isReachable = false;
  const report = (): Promise<never> =>
    isReachable
      ? Promise.resolve({ bytes: text('report'), receipt: text('receipt') } as never)
      : Promise.reject(new Error('no node answers'));
  const codes: string[] = [];
  const inbox = new Inbox(directory, directory, { report }, ({ code }) => codes.push(code));
  await inbox.catchUp();
  isReachable = true;
  await inbox.catchUp();
  t.deepEqual(codes, ['INBOX_FAILED', 'REPORT_STORED']);
  t.true(existsSync(join(directory, 'report-2026-11-1.cbor')));
});

test('a TSA that refuses the connection is told from one that gives no response', (t) => {
  const failureWith = (code: string) => failureOf(Object.assign(new Error(code), { code }));
  t.is(failureWith('ECONNREFUSED'), 'noConnection');
  t.is(failureWith('ETIMEDOUT'), 'noResponse');
});

test('the check asks for care if the agent serves NTP and no chronyd says what it follows', async (t) => {
  const silent = createSocket('udp4');
  t.teardown(() => void silent.close());
  await once(silent.bind(0, '127.0.0.1'), 'listening');
  const chrony = `{ configuration: chrony.conf, commandPort: ${silent.address().port} }`;
  const settings = `directory: .\nntp: 127.0.0.1:1123\nchrony: ${chrony}`;
  const findings = await checkHost(parseAgentConfig(join(directoryFor(t), 'agent.yaml'), settings));
  t.like(findings.at(-1), { level: 'note', code: 'CHRONY_SOURCES' });
});

test('a plain clock for which a unit is registered is a problem', (t) => {
  const findingsWith = (registered: readonly Uint8Array[]): readonly string[] => {
    const device = {
      kind: 'deviceState',
      registered,
      announced: [],
      signerProblem: '',
      lastFault: taiNs(0n),
      takesReports: true,
    } as const;
    const facts = { device, isPlainClock: true, tsa: null, awaitedUnits: [], unrecordedFaults: 0, now: 0 };
    return tokenFindings(facts).map(({ level, code }) => `${level} ${code}`);
  };
  t.deepEqual(findingsWith([]), []);
  t.deepEqual(findingsWith([createUnit('TSU').certificate]), ['problem PLAIN_CLOCK_HAS_UNIT']);
});
