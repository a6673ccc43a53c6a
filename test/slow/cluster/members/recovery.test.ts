/**
 * Tests a recovery with real nodes. Two of three nodes seem to be lost for good. The third continues alone, on an administrator's order
 * that is also signed with members' keys. Two new nodes join, and audit certificates are issued again. Old and new certificates must verify
 * from the genesis. Finally the two lost nodes, a majority of the old cluster, turn up and are started.
 *
 * The cluster runs state machine version 6, which does not put devices on hold after a recovery, so the nodes must enforce the hold outside
 * the state machine.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { TaadProcess } from '#lab/taad-process.js';
import { type TsaClient, type VerifiedCertificate } from '#sdk/index.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { BLOCKS_END, blockKey } from '#node/store/raft-log/outline.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { taactl } from '../../../support/taactl/run.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

function taad(...args: string[]): Ended {
  const ran = spawnSync(process.execPath, [join(process.cwd(), 'dist/cmd/taad.js'), ...args], {
    encoding: 'utf8',
  });
  return { code: ran.status, out: ran.stdout, err: ran.stderr };
}

/** Makes a hole in the log of a copied directory. */
async function removeOneBlock(path: string): Promise<void> {
  const database = await openKeyValueStore(journalEngine(join(path, 'raft')));
  const keys: Uint8Array[] = [];
  await database.iterate({ gte: blockKey(0), lt: BLOCKS_END }, (key) => keys.push(key.slice()) > 0);
  await database.batch([{ type: 'del', key: keys[keys.length >> 1] as Uint8Array }], true);
  await database.close();
}

test.serial(
  'after the loss of the majority, one node continues only with a signed order and enough log keys',
  async (t) => {
    t.timeout(10 * 60_000);
    const directory = mkdtempSync(join(tmpdir(), 'taa-recovery-'));
    const file = (name: string): string => join(directory, name);
    const started: TaadProcess[] = [];
    const clients: TsaClient[] = [];
    const certificates: VerifiedCertificate[] = [];
    const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, stateMachineVersion: 6 });
    const registered = await cluster.register('tsa');
    const errors: string[] = [];
    const connected = (endpoints: ReturnType<LabCluster['clientEndpoints']>): void => {
      const store = mkdtempSync(file('store-'));
      const tsa = cluster.connectTsa(registered, { endpoints, store });
      tsa.on('certificate', (certificate) => certificates.push(certificate));
      tsa.on('error', ({ code }) => errors.push(code));
      clients.push(tsa);
    };
    const ports = new Map(cluster.ports);
    const admin = commandLine(cluster, { ports });
    const answering = (answers: readonly string[], ...args: string[]) =>
      taactl(
        [...args, ...connection(cluster.files.administrator, ports)],
        {},
        undefined,
        (program, surroundings) =>
          runTaactl(program, { ...surroundings, stdin: Readable.from(answers.map((line) => `${line}\n`)) }),
      );
    const [survivor, ...lost] = cluster.names as readonly [string, string, string];
    const configuration = cluster.files.configurations.get(survivor) as string;
    const keysOf = (name: string): string => join(directory, 'nodes', name, 'keys');
    try {
      connected(cluster.clientEndpoints());
      await until('a certificate of before', () => certificates.length > 0);
      t.regex(
        taad('recover', '--config', configuration).err,
        /DIRECTORY_LOCKED: .*Stop the other node process/,
      );

      // The safe keeps a copy of each node's keys; two sites burn (and their disks are found in the ashes, later).
      cpSync(keysOf(lost[0]), file('safe'), { recursive: true });
      await clients[0]?.close();
      await Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
      for (const name of lost) renameSync(join(directory, 'nodes', name), file(`ashes-${name}`));
      for (const name of lost) ports.delete(name);

      const outline = taad('recover', '--config', configuration);
      t.is(outline.code, 0, outline.err);
      const told = parse(outline.out) as { lost: string[]; needs: object; cluster: string };
      t.deepEqual([told.lost.sort(), told.needs], [[...lost].sort(), { keys: 2, sites: 2 }]);
      writeFileSync(file('outline'), outline.out);
      writeFileSync(file('elsewhere'), stringify({ ...told, cluster: 'other.test' }));
      for (const name of ['outline', 'elsewhere']) {
        const made = await admin(
          'recovery',
          'order',
          file(name),
          '--reason',
          'fire',
          '--out',
          file(`${name}.taa`),
        );
        t.is(made.code, 0, made.err);
      }
      const sign = (member: string, keys: string, out = 'outline.taa') =>
        admin('recovery', 'sign', file(out), '--member', member, '--keys', keys);
      const recover = (name = 'outline.taa', config = configuration) =>
        taad('recover', '--config', config, '--recovery', file(name));

      const signed = await sign(survivor, keysOf(survivor));
      t.is(signed.code, 0, signed.err);
      t.regex(recover().err, /RECOVERY_NOT_ALLOWED: .*2 keys from 2 sites, it carries 1 from 1/);
      t.regex(recover('elsewhere.taa').err, /RECOVERY_ELSEWHERE: .*cluster other\.test/);
      t.regex(
        (await sign(lost[1], file('safe'))).err,
        /RECOVERY_INPUT: by the genesis the key is the log key of/,
      );
      t.is((await sign(lost[0], file('safe'))).code, 0);
      t.regex(
        (await admin('recovery', 'show', file('outline.taa'))).out,
        new RegExp(`the keys of ${survivor}, `),
      );

      // A member whose log is damaged must not be the one that goes on.
      const damaged = file('damaged');
      cpSync(cluster.dataDirectory(survivor), damaged, { recursive: true });
      await removeOneBlock(damaged);
      const model = parse(readFileSync(configuration, 'utf8')) as object;
      writeFileSync(file('damaged.yaml'), stringify({ ...model, dataDirectory: damaged }));
      t.regex(
        recover('outline.taa', file('damaged.yaml')).err,
        /RECOVERY_NODE_SUSPECT: .*recover another member/,
      );

      const done = recover();
      t.is(done.code, 0, done.err);
      t.regex(done.out, /goes on alone after entry/);
      t.regex(recover().err, /RECOVERY_DONE: .*start the node/);

      // Alone it never becomes ready.
      cluster.launch(survivor);
      for (const [name, site] of [
        ['nagoya', 'nagoya'],
        ['sapporo', 'sapporo'],
      ] as const) {
        const node = await newNode(cluster, name, site, [survivor]);
        started.push(node.process());
        ports.set(name, node.ports);
        await until(`the order of ${name}`, async () => {
          const added = await admin('node', 'add', node.memberFile, '--address', node.address);
          return added.code === 0;
        });
      }
      await until('three members', async () => {
        const list = (await admin('node', 'list', '-o', 'json')).json() as {
          membership: { version: string; attested: boolean };
        };
        return Number(list.membership.version) === 3 && list.membership.attested;
      });
      const before = certificates.length;
      connected([...ports].map(([node, { clients: port }]) => ({ node, address: `127.0.0.1:${port}` })));
      await until('the hold', () => errors.includes('CLIENT_HELD'));
      const guided = (...answers: string[]) => answering(answers, 'recovery', 'review', '--ask');
      const broken = await guided('', '', 'no', 'no');
      t.regex(broken.err, /the input ended before the last question; no device was released/);
      t.regex((await guided('', '', 'yes')).err, /taactl key compromise .* no device was released/);
      t.is(certificates.length, before);
      const released = await guided('nobody', '', '', 'no', 'maybe', 'no', 'ｙｅｓ', 'all');
      t.log(released.err, released.out);
      t.regex(released.err, /nobody is not in the table[^]*type yes or no/);
      t.deepEqual([released.code, released.out], [0, 'hold ended  tsa (subscriber subscriber-of-tsa)\n']);
      t.regex(
        (await admin('recovery', 'review')).out,
        /held +0 of 1 devices\nincident +1, for all subscribers/,
      );
      await until('a certificate of afterwards', () => certificates.length > before);

      const trust = trustOfGenesis(verifyGenesis(cluster.files.genesis, nodeVerifier).genesis);
      const boundaries = certificates.map(({ receipt }) => {
        const verdict = verifyCertificateBundle(null, receipt, trust, nodeVerifier);
        if (!verdict.ok) throw new Error(verdict.message);
        return verdict.recoveries.map(({ node }) => node);
      });
      t.deepEqual(boundaries[0], []);
      t.deepEqual(boundaries.at(-1), [survivor]);
      const audited = await admin('audit', 'verify');
      t.is(audited.code, 0, `${audited.out}${audited.err}`);
      t.regex(audited.out, new RegExp(`recovery +${survivor} went on alone after entry .* fire; ordered by`));

      for (const name of lost) renameSync(file(`ashes-${name}`), join(directory, 'nodes', name));
      const found = lost.map((name) => cluster.launch(name));
      const ends = await Promise.all(found.map(({ exited }) => exited));
      t.deepEqual(
        ends.map(({ code }) => code),
        [0, 0],
      );
      for (const name of lost) {
        const said = new RegExp(
          `NODE_REMOVED.*recovered without ${name}: ${survivor} went on alone .*fire; ordered by`,
        );
        t.regex(readFileSync(cluster.logFile(name), 'utf8'), said);
      }
    } finally {
      await Promise.all(clients.map((tsa) => tsa.close()));
      await Promise.all(started.map((process) => process.kill()));
      await cluster.close();
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
