/**
 * Tests a cluster whose nodes and people join by enrolment requests. Every party has a directory of its own, and the parties exchange files
 * only through a shared folder, `post`. If SoftHSM2 is installed, the node Tokyo keeps its keys on a PKCS#11 token.
 */

import { randomInt } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { freePorts } from '#lab/ports.js';
import { startReferenceServer, type ReferenceServer } from '#lab/reference-server.js';
import { TaadProcess } from '#lab/taad-process.js';
import { tokenKeyAt } from '#platform/pki/signers/index.js';
import { until } from '../../../support/cluster/until.js';
import { hasSoftHsm, SoftHsm } from '../../../support/hsm/softhsm.js';
import '../../../support/platform/pki/decryption-cache.js';
import { taactl } from '../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-by-request-'));
const at = (...names: readonly string[]): string => join(directory, ...names);
const network = `127.${randomInt(2, 250)}.${randomInt(2, 250)}`;
const nodes = new Map<string, TaadProcess>();
const authority = '--authority @root/ca --authority-passphrase-file @root/ca.pass';
let reference: ReferenceServer;

test.after.always(async () => {
  await Promise.all([...nodes.values()].map((node) => node.kill()));
  await reference.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** A word that begins with @ is a path in the test's directory. An order that waits for approval counts as a success. */
async function run<T = Record<string, string>>(party: string, line: string): Promise<T> {
  const args = line.split(' ').map((word) => (word.startsWith('@') ? at(word.slice(1)) : word));
  const { code, out, err } = await taactl([...args, '-o', 'json'], { HOME: at(party) });
  if (code !== 0 && code !== 7) throw new Error(`${line}: ${out}${err}`);
  return JSON.parse(out) as T;
}

async function orderWithApproval(line: string): Promise<void> {
  const { leaf = '' } = await run('yamada', line);
  const { sha256 } = await run('suzuki', `approval show ${leaf}`);
  await run('suzuki', `approval approve ${leaf} --sha256 ${sha256}`);
}

async function request(node: string, folder: string, options: string): Promise<void> {
  await run(node, `node request --name ${node} --directory @${node} ${options}`);
  mkdirSync(at('post', folder), { recursive: true });
  copyFileSync(at(node, `${node}.csr`), at('post', folder, `${node}.csr`));
}

/** Changes only what a shared machine needs, and with `host` what an operator changes to move the node. */
async function start(node: string, host?: string): Promise<void> {
  const [metricsPort = 0, noChronyd] = await freePorts(2);
  const configuration = at(node, 'taad.yaml');
  const written = parse(readFileSync(configuration, 'utf8')) as { readonly listen: object };
  const moved = { peers: `${host}:7401`, clients: `${host}:7402`, administration: `${host}:7403` };
  const listen = { ...(host === undefined ? written.listen : moved), metrics: `127.0.0.1:${metricsPort}` };
  const clock = {
    profile: 'leased',
    sources: [{ name: 'reference', address: `127.0.0.1:${reference.port}`, role: 'reference' }],
    hostClock: { chronyd: `127.0.0.1:${noChronyd}` },
  };
  writeFileSync(configuration, stringify({ ...written, dataDirectory: 'data', listen, clock }));
  const process = new TaadProcess({ name: node, configuration, metricsPort, logFile: at(`${node}.log`) });
  nodes.set(node, process);
  await process.ready();
}

async function move(node: string, host: string): Promise<void> {
  await nodes.get(node)?.stop();
  await start(node, host);
}

/** For each peer, the sum of a node's samples about it. */
async function metricOf(node: string, name: string, peers: readonly string[]): Promise<readonly number[]> {
  const page = await (await fetch(`http://127.0.0.1:${nodes.get(node)?.options.metricsPort}/metrics`)).text();
  return peers.map((peer) =>
    [...page.matchAll(new RegExp(`^taa_${name}\\{.*peer="${peer}".*\\} (\\d+)$`, 'gm'))].reduce(
      (sum, [, value]) => sum + Number(value),
      0,
    ),
  );
}

interface Status {
  readonly nodes: readonly { readonly node: string; readonly reachable: boolean }[];
}

/** Until `taactl` reaches exactly these members, all their links carry entries, and all pairs compare their clocks. */
async function untilWhole(members: readonly string[], person = 'yamada'): Promise<void> {
  await until(`the members ${members.join(', ')}`, async () => {
    const status = await run<Status>(person, 'status');
    const reached = status.nodes.map(({ node, reachable }) => (reachable ? node : `not ${node}`));
    return reached.sort().join() === [...members].sort().join();
  });
  const hearsAll = async (node: string): Promise<void> => {
    const peers = members.filter((peer) => peer !== node);
    const answers = (): Promise<readonly number[]> => metricOf(node, 'clock_peer_answers_total', peers);
    const before = await answers();
    await until(`the links of ${node}`, async () =>
      (await metricOf(node, 'rpc_peer_receiving', peers)).every((lanes) => lanes === 3),
    );
    await until(`the clocks that ${node} asks`, async () =>
      (await answers()).every((count, i) => count > (before[i] ?? 0)),
    );
  };
  await Promise.all(members.map(hearsAll));
}

let genesisHash = '';

test.serial('three sites and two administrators form a cluster from public files alone', async (t) => {
  t.timeout(300_000);
  reference = await startReferenceServer();
  const token = hasSoftHsm ? new SoftHsm(at('hsm')).initToken('tokyo') : null;
  const onToken =
    token === null ? '' : ` --issuing-key ${token.uri('issuing')} --log-key ${token.uri('log')}`;
  mkdirSync(at('root'));
  await run('root', 'ca init --out @root/ca --name root --passphrase-file @root/ca.pass --new-passphrase');
  await request('tokyo', 'requests', `--address ${network}.1${onToken}`);
  await request('osaka', 'requests', `--address ${network}.2`);
  await request('fukuoka', 'requests', `--address ${network}.3`);
  const people = ['yamada', 'suzuki'];
  for (const name of people) await run(name, `person request --name ${name} --out @post/requests`);
  const made = await run(
    'root',
    `ca enrol @post/requests --cluster taa.example.jp --one-root ${authority} --out @post/answers`,
  );
  genesisHash = made['genesisHash'] ?? '';
  for (const name of people) await run(name, `person enrol @post/answers --genesis-hash ${genesisHash}`);
  copyFileSync(at('yamada/.config/taactl/genesis'), at('post/genesis'));
  const sites = ['tokyo', 'osaka', 'fukuoka'];
  for (const site of sites)
    await run(site, `node enrol @post/answers --directory @${site} --genesis-hash ${genesisHash}`);
  await Promise.all(sites.map((site) => start(site)));
  await untilWhole(sites);
  for (const key of ['issuing', 'log']) t.is(tokenKeyAt(at(`tokyo/keys/${key}.key`)) !== null, hasSoftHsm);
});

test.serial('the other nodes and taactl follow a node to its new address without a restart', async (t) => {
  t.timeout(300_000);
  await move('osaka', `${network}.12`);
  await t.notThrowsAsync(untilWhole(['tokyo', 'osaka', 'fukuoka']));
});

test.serial('a node that moves later still finds the one that moved before it', async (t) => {
  t.timeout(300_000);
  await move('tokyo', `${network}.11`);
  await t.notThrowsAsync(untilWhole(['tokyo', 'osaka', 'fukuoka'], 'suzuki'));
});

test.serial('a replacement finds the members at their present addresses, and taactl finds it', async (t) => {
  t.timeout(300_000);
  await nodes.get('fukuoka')?.kill();
  await request('fukuoka-2', 'later', `--site fukuoka --address ${network}.13`);
  await run('root', `ca enrol @post/later --genesis @post/genesis ${authority} --out @post/later-answers`);
  // None of the addresses in the administrators' configurations is in use any more.
  await orderWithApproval('node replace fukuoka @post/later-answers/fukuoka-2.member.yaml --reason lost');
  await run(
    'fukuoka-2',
    `node enrol @post/later-answers --directory @fukuoka-2 --genesis-hash ${genesisHash}`,
  );
  await start('fukuoka-2');
  await t.notThrowsAsync(untilWhole(['tokyo', 'osaka', 'fukuoka-2']));
});

test.serial('a later person is registered under the fingerprint of their request', async (t) => {
  const { fingerprint = '' } = await run('sven', 'person request --name sven --role auditor --out @post');
  await run('root', `ca enrol @post/sven.csr --genesis @post/genesis ${authority} --out @post/sven`);
  await orderWithApproval('person register @post/sven/sven.crt');
  await run(
    'sven',
    `person enrol @post/sven/sven.enrolment --genesis-hash ${genesisHash} --endpoints ${network}.12:7403`,
  );
  await untilWhole(['tokyo', 'osaka', 'fukuoka-2'], 'sven');
  t.regex(JSON.stringify(await run('sven', 'person list')), new RegExp(fingerprint));
});

test.serial('no private key and no passphrase has left the directory that made it', async (t) => {
  await Promise.all([...nodes.values()].map((node) => node.stop()));
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => ({ name: relative(directory, path), text: readFileSync(path, 'latin1') }));
  const keysOf = (node: string): readonly string[] =>
    (node === 'tokyo' && hasSoftHsm ? ['tls'] : ['issuing', 'log', 'tls']).map(
      (key) => `${node}/keys/${key}.key`,
    );
  t.deepEqual(
    files.flatMap(({ name, text }) => (text.includes('PRIVATE KEY') ? [name] : [])).sort(),
    [
      'root/ca/ca.key',
      ...[...nodes.keys()].flatMap(keysOf),
      ...['yamada', 'suzuki', 'sven'].map((name) => `${name}/.config/taactl/${name}.key`),
    ].sort(),
  );
  for (const passphrase of files.filter(({ name }) => name.endsWith('.pass')))
    t.deepEqual(
      files.flatMap(({ name, text }) => (text.includes(passphrase.text.trim()) ? [name] : [])),
      [passphrase.name],
    );
});
