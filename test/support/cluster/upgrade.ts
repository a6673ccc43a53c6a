/**
 * Defines the tests that upgrade a cluster from an earlier release to this checkout. The earlier release sets up the cluster with its own
 * laboratory, configuration files, SDK and taactl. For every release, all nodes are stopped, and this checkout takes over their data. For
 * the last release, the nodes are also upgraded and rolled back under load, so that both versions run side by side.
 */

import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { OLDEST_SUPPORTED_RELEASE } from '#operations/operator/doctor/versions.js';
import { connect, type TsaClient, type VerifiedCertificate } from '#sdk/index.js';
import { RELEASE } from '#verifier/documents/output/report/release.js';
import { taactl, type Ran } from '../taactl/run.js';
import { Appender } from './appender.js';
import { commandLine, connection } from './command-line.js';
import { wholeLog } from './one-node.js';
import { missingPaths } from './json-paths.js';
import { setTiming } from './builds/other-builds.js';
import {
  LAST_RELEASE,
  releasedProgram,
  RELEASES,
  type Release,
  type ReleasedProgram,
} from './builds/released-program.js';
import { TIMEOUT_MS, until } from './until.js';

const onlyNew = { program: join(process.cwd(), 'dist', 'cmd', 'taad.js'), wrapper: [] };

export interface Stage {
  readonly directory: string;
  readonly released: ReleasedProgram;
  readonly cluster: LabCluster;
  readonly device: string;
  readonly certificates: VerifiedCertificate[];
  readonly admin: (...args: string[]) => Promise<Ran>;
  /** The released taactl. */
  readonly oldAdmin: (...args: string[]) => Promise<Ran>;
  /** Waits for one more certificate. */
  readonly another: (when: string) => Promise<void>;
  /** Starts the TSA with this SDK or that of the release, always on the same store. */
  readonly startTsa: (sdk: { readonly connect: typeof connect }) => TsaClient;
  readonly closeTsa: () => Promise<void>;
}

/** Without a pause the load would take all processor time, and the checks afterwards would read a log of any length. */
const LOAD_PAUSE_MS = 100;

/** Appends one entry after the other through whichever node answers. Resolves with their number once it is stopped. */
async function load(cluster: LabCluster, stop: AbortSignal): Promise<number> {
  const isOver = (): boolean => stop.aborted;
  let entries = 0;
  for (let turn = 0; !isOver(); turn += 1) {
    const appender = new Appender(cluster, cluster.names[turn % cluster.names.length] as string);
    try {
      for (; !isOver(); entries += 1) {
        await appender.append([Buffer.from(`record ${entries}`)]);
        await delay(LOAD_PAUSE_MS);
      }
    } catch {
      // Its node is being replaced: the next one takes over.
      await delay(LOAD_PAUSE_MS);
    } finally {
      appender.close();
    }
  }
  return entries;
}

/** With the release alone: a TSA is certified, a bracket is fetched, and then the TSA's key is reported as stolen. */
async function reportTheft({ cluster, oldAdmin }: Stage, out: string) {
  const registered = await cluster.register('robbed');
  const { device } = registered;
  const tsa = cluster.connectTsa(registered);
  tsa.on('error', () => undefined);
  const { sequence } = await tsa.permitted(TIMEOUT_MS);
  const at = new Date().toISOString();
  await until('its next audit', () => (tsa.lastCertificate()?.sequence ?? 0) > sequence + 1);
  await tsa.close();
  for (const command of [
    ['cert', 'get', device, '--at', at, '--out', out],
    ['key', 'compromise', registered.files.certificate, '--reason', 'stolen'],
  ]) {
    const ran = await oldAdmin(...command);
    if (ran.code !== 0) throw new Error(ran.out + ran.err);
  }
  return { device, at };
}

/** What scripts read. */
const questions = (device: string): readonly (readonly string[])[] => [
  ['status'],
  ['node', 'list'],
  ['client', 'list'],
  ['client', 'show', device],
  ['policy', 'show'],
  ['person', 'list'],
  ['clock', 'status'],
  ['clock', 'sources'],
  ['audit', 'get', '0'],
];

/** @param ends gets what must be closed afterwards */
async function startRelease(
  release: Release,
  directory: string,
  ends: (() => Promise<void>)[],
): Promise<Stage> {
  const released = await releasedProgram(release);
  // The laboratory of the first release starts its nodes at once, so they keep `timing: lan`.
  const isFirst = release === RELEASES[5];
  const cluster = await released.lab.LabCluster[isFirst ? 'start' : 'prepare']({
    directory,
    policy: released.laboratory.LAB_POLICY,
  });
  ends.push(() => cluster.close());
  if (!isFirst) {
    setTiming(cluster, 'wan');
    await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  }
  const { device, pem } = await cluster.register('tsa');
  const certificates: VerifiedCertificate[] = [];
  let tsa: TsaClient | undefined;
  const closeTsa = async (): Promise<void> => tsa?.close();
  ends.push(closeTsa);
  const flags = [
    ...connection(cluster.files.administrator, cluster.ports),
    '--genesis',
    cluster.files.genesisFile,
  ];
  return {
    directory,
    released,
    cluster,
    device,
    certificates,
    admin: commandLine(cluster),
    oldAdmin: (...args) => taactl([...args, ...flags], {}, undefined, released.taactl.runTaactl),
    another: async (when) => {
      const before = certificates.length;
      await until(`a certificate ${when}`, () => certificates.length > before);
    },
    startTsa: (sdk) => {
      tsa = sdk.connect({
        cluster: cluster.files.plan.clusterId,
        trust: cluster.files.genesis,
        endpoints: cluster.clientEndpoints(),
        tls: pem,
        store: join(directory, 'store'),
      });
      tsa.on('certificate', (certificate) => certificates.push(certificate));
      tsa.on('error', () => undefined);
      return tsa;
    },
    closeTsa,
  };
}

/** Stops the TSA and all nodes, and starts this program and this SDK on their data. */
async function upgradeAtOnce(t: ExecutionContext, stage: Stage): Promise<void> {
  const { directory, cluster, admin, another, certificates } = stage;
  const { out, err } = await admin('doctor', '-o', 'json');
  t.regex(out + err, /NODE_TOO_OLD/, 'the nodes of the release are flagged');

  await stage.closeTsa();
  const stored = certificates.at(-1)?.sequence ?? 0;
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
  cpSync(cluster.dataDirectory(cluster.names[0] as string), join(directory, 'copy'), { recursive: true });
  await Promise.all(cluster.names.map((name) => cluster.startNode(name, onlyNew)));

  const errors: string[] = [];
  const tsa = stage.startTsa({ connect });
  tsa.on('error', ({ code }) => errors.push(code));
  await another('of this program');
  await tsa.permitted(TIMEOUT_MS);
  t.true((tsa.lastCertificate()?.sequence ?? 0) > stored);
  t.deepEqual(
    errors.filter((code) => /STORE|VERIFICATION|LOG_/.test(code)),
    [],
  );
}

async function areLinksSound(ask: Stage['admin']): Promise<boolean> {
  const { out } = await ask('doctor', '-o', 'json');
  return out !== '' && (JSON.parse(out) as { areas: { links: string } }).areas.links === 'ok';
}

/** Replaces one node after the other under load, takes each back, and replaces them again. The TSA keeps the SDK of the release. */
async function upgradeNodeByNode(t: ExecutionContext, stage: Stage): Promise<void> {
  const { directory, cluster, device, admin, oldAdmin, another } = stage;
  const answersBefore = new Map<readonly string[], unknown>();
  for (const question of questions(device)) {
    const { code, err, out } = await oldAdmin(...question, '-o', 'json');
    t.is(code, 0, `${question.join(' ')}: ${err}`);
    answersBefore.set(question, JSON.parse(out));
  }
  const askBoth = async (when: string): Promise<void> => {
    for (const [question, before] of answersBefore)
      for (const [whose, ask] of Object.entries({ released: oldAdmin, new: admin })) {
        const asked = `${whose} taactl ${question.join(' ')} ${when}`;
        const { code, err, out } = await ask(...question, '-o', 'json');
        t.is(code, 0, `${asked}: ${err}`);
        // The keys of `rejections` are data: the reasons for which this process has rejected samples so far.
        const missing = missingPaths(before, JSON.parse(out)).filter(
          (path) => !path.includes('.rejections.'),
        );
        t.deepEqual(missing, [], `${asked} lacks keys`);
      }
  };
  await askBoth('before the upgrade');
  t.notRegex((await admin('doctor', '-o', 'json')).out, /NODE_TOO_OLD/);

  const stop = new AbortController();
  // Otherwise the load would keep the process alive after a failure.
  t.teardown(() => stop.abort());
  const loaded = load(cluster, stop.signal);
  const replaceEach = async (step: string, program?: typeof onlyNew): Promise<void> => {
    for (const name of cluster.names) {
      await cluster.process(name).stop();
      const copy = join(directory, 'copy');
      if (!existsSync(copy)) cpSync(cluster.dataDirectory(name), copy, { recursive: true });
      await cluster.startNode(name, program);
      const { version } = await cluster.retry(() => cluster.statusOf(name));
      t.is(version, program === undefined ? OLDEST_SUPPORTED_RELEASE : RELEASE, name);
      await another(`after the ${step} of ${name}`);
      // Here both releases run side by side, except after the last node.
      for (const ask of [oldAdmin, admin])
        await until(`sound links after the ${step} of ${name}`, () => areLinksSound(ask));
    }
  };
  await replaceEach('upgrade', onlyNew);
  await askBoth('after the upgrade');
  await replaceEach('rollback');
  await another('that was measured after the rollback');
  await replaceEach('second upgrade', onlyNew);
  stop.abort();
  t.true((await loaded) > 0);
}

/** A TSA may upgrade before its TAA does. */
async function checkNewSdk(t: ExecutionContext, { directory, cluster }: Stage): Promise<void> {
  const { pem } = await cluster.register('tsa-with-new-sdk');
  const client = connect({
    cluster: cluster.files.plan.clusterId,
    trust: cluster.files.genesis,
    endpoints: cluster.clientEndpoints(),
    tls: pem,
    store: join(directory, 'new-sdk'),
  });
  t.teardown(() => client.close());
  await client.permitted(TIMEOUT_MS);
  // The interlock also opens while the TSA moves to another node.
  let serving = '';
  await until('a session', () => {
    const { connection } = client.state();
    if (connection.kind === 'connected') serving = connection.node;
    return serving !== '';
  });
  await cluster.process(serving).kill();
  await until('a certificate of another node', () => {
    const node = client.lastCertificate()?.node;
    return node !== undefined && node !== serving;
  });
  // On a busy machine the lease of before is over by now, and the new certificate covers tokens from the next full second on.
  await t.notThrowsAsync(client.permitted(TIMEOUT_MS));
  await cluster.startNode(serving);
}

/**
 * Declares the hooks and tests of one file.
 * @param version of the state machine that the release has
 * @returns the upgraded cluster, for further serial tests of that file
 */
export function testUpgradeFrom(
  version: keyof typeof RELEASES,
  release: Release = RELEASES[version],
): () => Stage {
  const isLast = release === LAST_RELEASE;
  let directory: string;
  let stage: Stage;
  /** A device whose key was reported to the release as stolen, and a moment at which it was certified. */
  let stolen: { readonly device: string; readonly at: string } | undefined;
  const ends: (() => Promise<void>)[] = [];
  const file = (name: string): string => join(directory, name);
  const offline = (...args: string[]) => taactl([...args, '--genesis', stage.cluster.files.genesisFile]);

  test.before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'taa-upgrade-'));
    stage = await startRelease(release, directory, ends);
    stage.startTsa(stage.released.sdk);
  });

  test.after.always(async () => {
    for (const end of ends.reverse()) await end();
    rmSync(directory, { recursive: true, force: true });
  });

  if (isLast) {
    test.serial('the last release is the oldest one that doctor accepts', (t) => {
      const manifest = readFileSync(join(stage.released.directory, 'package.json'), 'utf8');
      t.like(JSON.parse(manifest), { version: OLDEST_SUPPORTED_RELEASE });
    });
    test.serial(
      'a TSA with the new SDK is audited by nodes of the release, also after the loss of one',
      (t) => checkNewSdk(t, stage),
    );
  }

  const how = isLast ? 'node by node under load, and is rolled back' : 'after a stop of all nodes';
  test.serial(`a cluster of the release is upgraded ${how}`, async (t) => {
    const { cluster, device, admin, oldAdmin, another, certificates } = stage;
    await another('of the release');
    t.is(
      (await oldAdmin('cert', 'get', device, String(certificates[0]?.sequence), '--out', file('old'))).code,
      0,
    );
    if (version >= 6) stolen = await reportTheft(stage, file('then'));
    await (isLast ? upgradeNodeByNode : upgradeAtOnce)(t, stage);

    for (let to = version + 1; to <= SUPPORTED_VERSION; to++)
      await until(`version ${to}`, async () => (await admin('node', 'raise-version', String(to))).code === 0);
    t.regex((await admin('node', 'list')).out, new RegExp(`state machine +version ${SUPPORTED_VERSION}`));
    await another('at the newest version');
    await another('that was measured at the newest version');
    await stage.closeTsa();

    const logs = await Promise.all(cluster.names.map((name) => wholeLog(cluster, name)));
    const common = Math.min(...logs.map(({ length }) => length));
    const texts = logs.map((log) => Buffer.concat(log.slice(0, common)).toString('hex'));
    t.is(new Set(texts).size, 1, 'all nodes hold the same records');
  });

  test.serial(
    'the directory, the evidence and the log of the release verify, and its theft becomes a doubt',
    async (t) => {
      const { admin, device, certificates } = stage;
      for (const { code, out, err } of [
        await offline('audit', 'verify', '--data-dir', file('copy')),
        await admin('cert', 'get', device, String(certificates[0]?.sequence), '--out', file('again')),
        await admin('doubt', 'enter'),
        await admin('audit', 'verify'),
      ])
        t.is(code, 0, out + err);
      // The first two releases wrote no doubts file, without which the answer has exit code 6.
      const old = await offline('cert', 'verify', file('old.receipt'), '-o', 'json');
      t.like(old.json(), { verified: true });
      t.is(old.code, version >= 7 ? 0 : 6, old.out + old.err);
      if (stolen === undefined) return;
      const { at } = stolen;
      await admin('cert', 'get', stolen.device, '--at', at, '--out', file('now'));
      for (const bracket of ['then.bracket', 'now.bracket']) {
        const { code, out, err } = await offline(
          'cert',
          'verify',
          file(bracket),
          '--at',
          at,
          '--doubts',
          file('now.doubts'),
        );
        t.is(code, 6, out + err);
        t.regex(out, /^In doubt.*reported stolen/is);
      }
    },
  );

  if (isLast)
    test.serial(
      'the taactl of the release verifies the evidence of this program, and heeds its doubts',
      async (t) => {
        const { admin, oldAdmin, device, certificates } = stage;
        await admin('cert', 'get', device, String(certificates.at(-1)?.sequence), '--out', file('new'));
        const { code, out, err } = await oldAdmin('cert', 'verify', file('new.receipt'));
        t.is(code, 0, out + err);
        t.is((await oldAdmin('cert', 'verify', file('now.bracket'), '--at', stolen?.at ?? '')).code, 6);
      },
    );

  return () => stage;
}
