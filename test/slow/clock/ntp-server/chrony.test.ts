/** Tests the steps of docs/guides/ntp.md on three real nodes, with chrony as the client. chronyd runs with -Q, which never sets the host's clock. */

import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import {
  appendMac,
  decodeNtp,
  encodeRequest,
  nsFromShort,
  posixNsFromNtp,
  type NtpPacket,
} from '#clock/core/packets/ntp-packet.js';
import { makeMac } from '#clock/mac.js';
import { readWall } from '#clock/monotonic.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { rebootHost } from '#lab/skipped-time/rebooted-host.js';
import { DAY, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { chronydPath } from '../../../support/clock/chronyd-launcher.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { followReference } from '../../../support/cluster/moved-reference.js';
import { until } from '../../../support/cluster/until.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** The cluster's time minus this host's. */
const AHEAD = 40n * NS_PER_S;

interface Server {
  readonly node: string;
  readonly port: number;
  readonly keyId: number;
  readonly key: string;
}

const directory = mkdtempSync(join(tmpdir(), 'taa-ntp-'));
let cluster: LabCluster;
let device: string;
const taactl = (...args: string[]) => commandLine(cluster)(...args);
const chronyScene = chronydPath === undefined ? test.serial.skip : test.serial;

test.before(async () => {
  cluster = await LabCluster.start({ directory, policy: new Map(), ahead: AHEAD, ntp: true });
  ({ device } = await cluster.register('appliance'));
});

test.after.always(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Each run puts at most one record for each node into the log. */
let keyFetches = 0;

/** Runs the command again if a node gave no key: an election may outlast the deadline of its call. */
async function fetchKeys(...flags: string[]) {
  for (let attempt = 1; ; attempt++) {
    keyFetches += 1;
    const ran = await taactl('client', 'ntp-keys', 'appliance', ...flags);
    if (ran.code === 0) return ran;
    if (attempt === 5 || !ran.err.includes('gave no key')) throw new Error(ran.err);
  }
}

async function servers(...flags: string[]): Promise<readonly [Server, ...Server[]]> {
  const { json } = await fetchKeys('-o', 'json', ...flags);
  return json()['servers'] as [Server, ...Server[]];
}

/** Empty for a folder, and for a temporary file that a running node has renamed since it was listed. */
function contentsOf(path: string): Buffer {
  try {
    return statSync(path).isFile() ? readFileSync(path) : Buffer.alloc(0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
}

function requestOf({ keyId, key }: Server): Uint8Array {
  const plain = encodeRequest(1n);
  return appendMac(plain, makeMac({ id: keyId, secret: Buffer.from(key, 'hex') }, plain));
}

/** @throws if no response comes */
async function ask(server: Server, request = requestOf(server)): Promise<NtpPacket> {
  const socket = createSocket('udp4');
  try {
    socket.send(request, server.port, '127.0.0.1');
    const [bytes] = (await once(socket, 'message', { signal: AbortSignal.timeout(1_000) })) as [Buffer];
    const decoded = decodeNtp(bytes);
    if (!decoded.ok) throw new Error(decoded.reason);
    return decoded.packet;
  } finally {
    socket.close();
  }
}

const untilServing = (all: readonly Server[]): Promise<void> =>
  until('time from every node', async () =>
    (await Promise.all(all.map((server) => ask(server)))).every(({ leap }) => leap === 0),
  );

async function counted(node: string, outcome: string): Promise<number> {
  const metrics = await fetch(`http://127.0.0.1:${cluster.ports.get(node)?.metrics ?? 0}/metrics`);
  const pattern = new RegExp(`^taa_clock_ntp_requests_total\\{outcome="${outcome}"\\} (\\d+)`, 'm');
  return Number(pattern.exec(await metrics.text())?.[1]);
}

/** What chronyd prints with the two blocks of lines that taactl printed. */
function chronyWith(name: string, lines: string): Promise<string> {
  const [keys = '', sources = ''] = lines.split('\n\n');
  const keyFile = join(directory, `${name}.keys`);
  const configuration = join(directory, `${name}.conf`);
  writeFileSync(keyFile, `${keys}\n`, { mode: 0o600 });
  writeFileSync(configuration, `keyfile ${keyFile}\npidfile ${join(directory, `${name}.pid`)}\n${sources}`);
  const args = ['-Q', '-t', '60', '-u', userInfo().username, '-f', configuration];
  return new Promise((resolve) => execFile(chronydPath ?? '', args, (_error, _out, err) => resolve(err)));
}

async function recordsOf(type: string): Promise<readonly Record<string, unknown>[]> {
  const reader = openLog(cluster.operator);
  const range = { start: 0, end: await reader.size(), limit: 100, newest: false };
  const found = await findRecords(reader, { filter: { type }, ...range });
  return found.map(({ leaf }) => Object.fromEntries(recordOf(leaf) ?? []));
}

test.serial(
  'each node has a key of its own for the device, and the log has who fetched it but not the key',
  async (t) => {
    const all = await servers();
    t.is(new Set(all.map(({ key }) => key)).size, 3);
    t.deepEqual(await servers(), all);
    await until('six records', async () => (await recordsOf('ntpKeyIssued')).length >= 6);
    const records = await recordsOf('ntpKeyIssued');
    t.true(records.length <= 3 * keyFetches, `${records.length} records of ${keyFetches} runs`);
    const [first] = records;
    t.like(first, { device, identity: cluster.files.administrator.identity, fresh: true });
    const holding = ({ key }: Server): string[] =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => {
        const bytes = contentsOf(join(directory, name));
        return bytes.includes(Buffer.from(key, 'hex')) || bytes.includes(key);
      });
    for (const server of all) t.deepEqual(holding(server), [join('nodes', server.node, 'keys', 'ntp-keys')]);
    const auditor = commandLine(cluster, { holder: cluster.files.enrol('auditor', 'auditor') });
    t.regex((await auditor('client', 'ntp-keys', 'appliance')).err, /ROLE_NOT_ALLOWED/);
    const stranger = commandLine(cluster, { holder: cluster.files.enrol('admin', 'stranger') });
    t.regex((await stranger('client', 'ntp-keys', 'appliance', '--renew')).err, /CREDENTIAL_NOT_REGISTERED/);
    t.deepEqual(await servers(), all);
  },
);

test.serial('an operator who is not registered may list the devices, but gets no NTP key', async (t) => {
  const visitor = commandLine(cluster, { holder: cluster.files.enrol('operator', 'visitor') });
  t.regex((await visitor('client', 'list')).out, /appliance/);
  const { code, err } = await visitor('client', 'ntp-keys', 'appliance');
  t.not(code, 0);
  t.regex(err, /CREDENTIAL_NOT_REGISTERED.*only a registered person gets NTP keys/);
});

test.serial('the true time lies within the root dispersion of a node', async (t) => {
  const all = await servers();
  await untilServing(all);
  for (const server of all) {
    let exchange: readonly [bigint, NtpPacket, bigint] | undefined;
    await until(
      'a response',
      async () => (exchange = [readWall(), await ask(server), readWall()])[1].leap === 0,
    );
    if (exchange === undefined) throw new Error('no response');
    const [before, { transmit, rootDispersion, stratum }, after] = exchange;
    const onHost = posixNsFromNtp(transmit) - AHEAD;
    const bound = nsFromShort(rootDispersion);
    t.true(before <= onHost + bound && onHost - bound <= after + NS_PER_MS);
    t.is(stratum, 2);
  }
});

chronyScene(
  'chrony takes the time of the cluster with the printed lines, and none with other secrets',
  async (t) => {
    const { out } = await fetchKeys();
    const wrong = out.replaceAll(/HEX:\w+/g, `HEX:${'AB'.repeat(16)}`);
    const [withKeys, withOthers] = await Promise.all([chronyWith('right', out), chronyWith('wrong', wrong)]);
    t.regex(withKeys, /System clock wrong by (39\.9|40\.0)\d+ seconds/);
    t.regex(withOthers, /No suitable source/);
  },
);

test.serial(
  'the lines for NTPsec have its key format, trust each key, and name the redirected port',
  async (t) => {
    const all = await servers();
    const lines = (await fetchKeys('--ntpsec')).out.split('\n');
    t.true(lines.includes(`trustedkey ${all.map(({ keyId }) => keyId).join(' ')}`));
    for (const { keyId, key, port } of all) {
      t.true(lines.includes(`${keyId} AES-128 ${key}`));
      t.regex(
        lines[lines.indexOf(`server 127.0.0.1 key ${keyId} iburst`) - 1] ?? '',
        new RegExp(`123 to ${port}\\.$`),
      );
    }
  },
);

test.serial('a renewed key replaces the old one, and a request without a key gets no time', async (t) => {
  const [old] = await servers();
  const renewed = await servers('--renew');
  await untilServing(renewed);
  const before = await counted(old.node, 'unauthenticated');
  await Promise.all([t.throwsAsync(ask(old)), t.throwsAsync(ask(old, encodeRequest(1n)))]);
  await until('both are counted', async () => (await counted(old.node, 'unauthenticated')) >= before + 2);
});

test.serial('status names a deleted key file, until the device has a new key', async (t) => {
  const [{ node }] = await servers();
  const isNamed = async (): Promise<boolean> =>
    (await taactl('status')).out.includes(`ntp-keys lacks the key of ${device}`);
  t.false(await isNamed());
  await cluster.process(node).stop();
  rmSync(join(directory, 'nodes', node, 'keys', 'ntp-keys'));
  await cluster.launch(node).ready();
  await until('the warning', isNamed);
  await untilServing(await servers());
  await until('its end', async () => !(await isNamed()));
});

test.serial(
  'a node without time answers with leap indicator 3, and its day is on record after a restart',
  async (t) => {
    const all = await servers();
    const [server] = all;
    await cluster.process(server.node).stop();
    const partly = await taactl('client', 'ntp-keys', 'appliance');
    t.not(partly.code, 0);
    t.regex(partly.err, new RegExp(`${server.node} gave no key`));
    await cluster.reference.stop();
    // After a mere restart, the clock would resume within a second, without its reference.
    rebootHost(cluster.dataDirectory(server.node));
    cluster.launch(server.node);
    await until('leap indicator 3', async () => (await ask(server)).leap === 3);
    cluster.jumpReference(AHEAD + DAY);
    await cluster.reference.start();
    await followReference(cluster);
    const nodesOnRecord = async (): Promise<number> =>
      new Set((await recordsOf('ntpServed')).map(({ node }) => node)).size;
    await until('a summary from every node', async () => (await nodesOnRecord()) === 3);
    for (const record of await recordsOf('ntpServed')) t.is(record['device'], device);
    const audit = await taactl('audit', 'verify');
    t.is(audit.code, 0, audit.out + audit.err);
  },
);

test.serial('the keys of a deregistered device stop working', async (t) => {
  const all = await servers();
  await untilServing(all);
  const before = await Promise.all(all.map(({ node }) => counted(node, 'unauthenticated')));
  t.is((await taactl('client', 'deregister', 'appliance', '--reason', 'retired')).code, 0);
  for (const [at, server] of all.entries())
    await until(`a refusal by ${server.node}`, async () => {
      await ask(server).catch(() => null);
      return (await counted(server.node, 'unauthenticated')) > (before[at] ?? 0);
    });
});
