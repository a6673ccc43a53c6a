/**
 * A cluster of a release, as its users have it: its own laboratory, configuration files, SDK and taactl. Under load, its nodes are
 * replaced one by one by this program, and the state machine is raised to the newest version. Whatever was written against the
 * release goes on working.
 */

import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { connect, type VerifiedCertificate } from '#sdk/index.js';
import { taactl, type Ran } from '../taactl/run.js';
import { Appender } from './appender.js';
import { commandLine, connection } from './command-line.js';
import { wholeLog } from './one-node.js';
import { missingPaths } from './json-paths.js';
import { setTiming } from './builds/other-builds.js';
import { releasedProgram, RELEASES, type Release, type ReleasedProgram } from './builds/released-program.js';
import { TIMEOUT_MS, until } from './until.js';

const onlyNew = { program: join(process.cwd(), 'dist', 'cmd', 'taad.js') };

export interface Stage {
  readonly released: ReleasedProgram;
  readonly cluster: LabCluster;
  readonly device: string;
  readonly certificates: VerifiedCertificate[];
  readonly admin: (...args: string[]) => Promise<Ran>;
  /** The released taactl. */
  readonly oldAdmin: (...args: string[]) => Promise<Ran>;
  /** Waits for one more certificate. */
  readonly another: (when: string) => Promise<void>;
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

/**
 * Declares the hooks and tests of one file.
 * @param version of the state machine that the release has
 * @returns the upgraded cluster, for further serial tests of that file
 */
export function testUpgradeFrom(
  version: keyof typeof RELEASES,
  release: Release = RELEASES[version],
): () => Stage {
  const isRaised = version < SUPPORTED_VERSION;
  let directory: string;
  let stage: Stage;
  /** A device whose key was reported to the release as stolen, and a moment at which it was certified. */
  let stolen: { readonly device: string; readonly at: string } | undefined;
  const ends: (() => Promise<void> | void)[] = [];

  test.before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'taa-upgrade-'));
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
    const registered = await cluster.register('tsa');
    const certificates: VerifiedCertificate[] = [];
    const tsa = cluster.connectTsa(registered);
    ends.push(() => tsa.close());
    tsa.on('certificate', (certificate) => certificates.push(certificate));
    tsa.on('error', () => undefined);
    const another = async (when: string): Promise<void> => {
      const before = certificates.length;
      await until(`a certificate ${when}`, () => certificates.length > before);
    };
    const flags = [
      ...connection(cluster.files.administrator, cluster.ports),
      '--genesis',
      cluster.files.genesisFile,
    ];
    stage = {
      released,
      cluster,
      device: registered.device,
      certificates,
      admin: commandLine(cluster),
      oldAdmin: (...args) => taactl([...args, ...flags], {}, undefined, released.taactl.runTaactl),
      another,
      closeTsa: () => tsa.close(),
    };
  });

  test.after.always(async () => {
    for (const end of ends.reverse()) await end();
    rmSync(directory, { recursive: true, force: true });
  });

  test.serial(
    'a TSA with the new SDK is audited by nodes of the release, also after the loss of one',
    async (t) => {
      const { cluster } = stage;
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
    },
  );

  test.serial(
    `three nodes of the release are replaced one by one under load, then ${isRaised ? 'the version is raised' : 'one goes back'}`,
    async (t) => {
      const { cluster, released, device, admin, oldAdmin, another, certificates } = stage;
      const [first, second, last] = cluster.names as readonly [string, string, string];
      const order = [first, second, last];
      await another('of the release');
      const number = String(certificates[0]?.sequence);
      t.is((await oldAdmin('cert', 'get', device, number, '--out', join(directory, 'old'))).code, 0);
      if (version >= 6) stolen = await reportTheft(stage, join(directory, 'then'));
      const answersBefore = new Map<string, unknown>();
      for (const question of questions(device)) {
        const { code, err, out } = await oldAdmin(...question, '-o', 'json');
        t.is(code, 0, `${question.join(' ')}: ${err}`);
        answersBefore.set(question.join(' '), JSON.parse(out));
      }
      const stop = new AbortController();
      // Otherwise the load would keep the process alive after a failure.
      t.teardown(() => stop.abort());
      const loaded = load(cluster, stop.signal);
      const raise = (to = version + 1) => admin('node', 'raise-version', String(to));
      const expectRefusedRaise = async (i: number): Promise<void> => {
        let refused = await raise();
        const replaced = order.slice(0, i);
        // A node records the versions that it supports right after its start.
        await until('the record of the start', async () => {
          refused = await raise();
          // During an election the order may get no verdict at all.
          const isJudged = refused.code === 0 || refused.err.includes('VERSION_NOT_ALLOWED');
          return isJudged && !replaced.some((other) => refused.err.includes(`${other} (program`));
        });
        t.is(refused.code, 1, refused.out);
        t.true(
          refused.err.includes(`VERSION_NOT_ALLOWED: version ${version + 1} is not supported yet by`),
          refused.err,
        );
        for (const [n, other] of order.entries())
          t.is(refused.err.includes(`${other} (program`), n >= i, `${other} in ${refused.err}`);
      };
      for (const [i, name] of order.entries()) {
        if (isRaised) await expectRefusedRaise(i);
        await cluster.process(name).stop();
        if (i === 0) cpSync(cluster.dataDirectory(name), join(directory, 'copy'), { recursive: true });
        await cluster.startNode(name, onlyNew);
        await another(`with ${i + 1} new programs`);
      }
      const trusted = ['--genesis', cluster.files.genesisFile];
      const copied = await taactl(['audit', 'verify', '--data-dir', join(directory, 'copy'), ...trusted]);
      t.is(
        copied.code,
        0,
        `a directory of the release, verified by this program: ${copied.err}${copied.out}`,
      );

      for (let to = version + 1; to <= SUPPORTED_VERSION; to++)
        await until(`version ${to}`, async () => (await raise(to)).code === 0);
      t.regex((await admin('node', 'list')).out, new RegExp(`state machine +version ${SUPPORTED_VERSION}`));
      await another('after the raise');
      await another('that was measured after the raise');

      for (const [question, before] of answersBefore) {
        for (const [whose, ask] of [
          ['released', oldAdmin],
          ['new', admin],
        ] as const) {
          const { code, err, out } = await ask(...question.split(' '), '-o', 'json');
          t.is(code, 0, `${whose} taactl ${question}: ${err}`);
          // The keys of `rejections` are data: the reasons for which this process has rejected samples so far.
          const missing = missingPaths(before, JSON.parse(out)).filter(
            (path) => !path.includes('.rejections.'),
          );
          t.deepEqual(missing, [], `${whose} taactl ${question} lacks keys`);
        }
      }

      await cluster.process(last).kill();
      if (isRaised) {
        // Killed right after the version was raised, the node may have no image of the new version on its disk: then its log must
        // tell. With the first compressed bundle after it, the directory itself does.
        const back = cluster.launch(last);
        t.not((await back.exited).code, 0);
        t.regex(
          readFileSync(cluster.logFile(last), 'utf8'),
          new RegExp(
            `STATE_NEWER: the (cluster has raised its state machine to|state image has (format|state machine)) version \\d+.*newer program|DIRECTORY_NEWER_VERSION".*Install the newer release`,
          ),
        );
      } else {
        await cluster.startNode(last);
        // With another node down, no certificate is issued without the node that went back.
        await cluster.process(first).stop();
        await another('after the way back');
        await another('that was measured after the way back');
        await cluster.startNode(first, onlyNew);
        await cluster.process(last).stop();
      }
      await cluster.startNode(last, onlyNew);
      await another('with everybody back');
      stop.abort();
      t.true((await loaded) > 0);
      await stage.closeTsa();

      const logs = await Promise.all(cluster.names.map((name) => wholeLog(cluster, name)));
      const common = Math.min(...logs.map(({ length }) => length));
      const texts = logs.map((log) => Buffer.concat(log.slice(0, common)).toString('hex'));
      t.is(new Set(texts).size, 1, 'released and new programs made the same records');
      const { trustOfGenesis, verifyGenesis, verifyCertificateBundle, nodeVerifier } = released.verify;
      const trust = trustOfGenesis(verifyGenesis(cluster.files.genesis, nodeVerifier).genesis);
      for (const { receipt } of certificates) {
        const verdict = verifyCertificateBundle(null, receipt, trust, nodeVerifier);
        t.true(verdict.ok, verdict.ok ? '' : `the released verifier: ${verdict.message}`);
      }
    },
  );

  test.serial(
    'evidence is read across the upgrade in both directions, and an earlier theft becomes a doubt',
    async (t) => {
      const { cluster, admin, oldAdmin, device, certificates } = stage;
      const trusted = ['--genesis', cluster.files.genesisFile];
      const { sequence } = certificates.at(-1) as VerifiedCertificate;
      const fetched = await admin('cert', 'get', device, String(sequence), '--out', join(directory, 'new'));
      t.is(fetched.code, 0, fetched.err);
      const byRelease = await oldAdmin('cert', 'verify', join(directory, 'new.receipt'));
      t.is(byRelease.code, 0, byRelease.out + byRelease.err);
      const old = await taactl(['cert', 'verify', join(directory, 'old.receipt'), ...trusted]);
      t.is(old.code, 0, old.out + old.err);

      const entered = await admin('doubt', 'enter');
      t.is(entered.code, 0, entered.out + entered.err);
      if (stolen !== undefined) {
        const { device, at } = stolen;
        await admin('cert', 'get', device, '--at', at, '--out', join(directory, 'now'));
        const answer = (bracket: string) =>
          taactl([
            'cert',
            'verify',
            join(directory, bracket),
            '--at',
            at,
            '--doubts',
            join(directory, 'now.doubts'),
            ...trusted,
          ]);
        for (const bracket of ['then.bracket', 'now.bracket']) {
          const { code, out, err } = await answer(bracket);
          t.is(code, 6, out + err);
          t.regex(out, /^In doubt.*reported stolen/is);
        }
        const refused = await oldAdmin('cert', 'verify', join(directory, 'now.bracket'), '--at', at);
        t.not(refused.code, 0, 'the release must not say yes to a bracket with a doubt');
      }
      const audited = await admin('audit', 'verify');
      t.is(audited.code, 0, audited.out + audited.err);
    },
  );

  return () => stage;
}
