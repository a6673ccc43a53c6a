/**
 * Tests real nodes with planted bugs. A bug in serving one client must affect only that client. After a bug in the state machine's `apply`,
 * both remedies of the guide must work: a mended program, and a restore.
 */

import { execFile } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import type { TsaClient } from '#sdk/index.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { IN_APPLY, IN_SESSION, plantedBugs } from '../../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../../support/cluster/builds/altered-build.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

const faulty = alteredBuild(plantedBugs);
test.after.always(() => faulty.remove());

const taad = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)(process.execPath, [faulty.taad, ...args])).stdout;

function wrongTimes(cluster: LabCluster, offset: bigint) {
  const at = (cluster.hostClock().now() ?? 0n) - NS_PER_S;
  return { at, from: at, until: at, offset };
}

const nextCertificate = (tsa: TsaClient): Promise<unknown> =>
  new Promise((resolve) => tsa.on('certificate', resolve));

async function startFaulty(t: ExecutionContext) {
  t.timeout(10 * 60_000);
  const directory = directoryFor(t);
  const audit = new Map([
    ['interval', 3n * NS_PER_S],
    ['lease', 60n * NS_PER_S],
    ['maxDelay', 400n * NS_PER_MS],
  ]);
  const cluster = await LabCluster.start({
    directory,
    policy: new Map([['audit', audit]]),
    process: { program: faulty.taad },
  });
  t.teardown(() => cluster.close());
  const connect = async (name: string) => {
    const holder = await cluster.register(name);
    const errors: string[] = [];
    const notices: string[] = [];
    const tsa = cluster.connectTsa(holder);
    tsa.on('error', ({ code }) => errors.push(code)).on('notice', ({ subject }) => notices.push(subject));
    t.teardown(() => tsa.close());
    await tsa.permitted(TIMEOUT_MS);
    return { tsa, device: holder.device, errors, notices };
  };
  const logged = (code: string) =>
    cluster.names
      .flatMap((name) => readFileSync(cluster.logFile(name), 'utf8').split('\n'))
      .filter((line) => line.includes(`"code":"${code}"`))
      .map((line) => JSON.parse(line) as { node: string; message: string; stack: string });
  const unlucky = await connect('unlucky');
  const other = await connect('other');
  /** Restarts the nodes as systemd would, until each has met the entry. */
  const crash = async (): Promise<void> => {
    unlucky.tsa.reportTokenFault(wrongTimes(cluster, IN_APPLY));
    await until('every node has crashed', () => {
      if (new Set(logged('FATAL').map(({ node }) => node)).size === cluster.names.length) return true;
      for (const name of cluster.names) if (!cluster.isRunning(name)) cluster.launch(name);
      return false;
    });
    await Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
  };
  return { directory, cluster, unlucky, other, logged, crash };
}

test.serial(
  'bugs in a notice, a session, a query, reports and mail end no node, and a second TSA keeps its lease',
  async (t) => {
    const { cluster, unlucky, other, logged } = await startFaulty(t);
    const admin = commandLine(cluster);
    const refusals: unknown[] = [];
    const issuing = setInterval(() => {
      try {
        other.tsa.assertMayIssue();
      } catch (error) {
        refusals.push(error);
      }
    }, 50);
    t.teardown(() => clearInterval(issuing));

    unlucky.tsa.reportWrongTokens({ ...wrongTimes(cluster, NS_PER_S), count: 1 });
    await until('the bare notice', () => unlucky.notices.includes('Notice from your TAA: wrongTokens'));
    await nextCertificate(unlucky.tsa);
    t.false(unlucky.errors.includes('INTERNAL'));
    t.regex((await admin('subscriber', 'list')).err, /INTERNAL/);

    unlucky.tsa.reportTokenFault(wrongTimes(cluster, IN_SESSION));
    const sessions = () =>
      logged('INTERNAL_ERROR').filter(({ message }) => message.startsWith('the session'));
    await until('the TSA has carried its report to a second node', () => sessions().length > 1);
    t.regex(sessions()[0]?.stack ?? '', /planted\n +at \S*SessionReports.received/);
    for (const job of [
      `wording a notice wrongTokens about ${unlucky.device}`,
      `/client/unlucky (${unlucky.device})`,
      `ListSubscribers of ${cluster.files.administrator.identity}`,
      'scheduling the monthly reports',
      'scheduling the coverage statements',
      'the delivery of notices',
    ])
      await until(job, () =>
        logged('INTERNAL_ERROR').some(({ message }) => message.includes(`${job} failed`)),
      );
    const { out } = await admin('doctor');
    t.notRegex(JSON.stringify(logged('INTERNAL_ERROR')), /TimeService\/Session/, 'one finding for a session');
    t.regex(out, new RegExp(`\\[service\\] [\\w, ]+: INTERNAL_ERROR: .*${unlucky.device}`));

    await nextCertificate(other.tsa);
    t.deepEqual([logged('FATAL'), refusals], [[], []]);
    t.false(other.errors.includes('INTERNAL'));
  },
);

test.serial(
  'a bug in apply names its entry at every node, and a mended program goes on without a loss',
  async (t) => {
    const { cluster, unlucky, other, logged, crash } = await startFaulty(t);
    const admin = commandLine(cluster);
    await crash();
    await unlucky.tsa.close();
    const cause = new RegExp(
      `APPLY_FAILED: entry \\d+ cannot be applied: the command deviceReport about device ${unlucky.device} \\(\\S+/unlucky\\)`,
    );
    for (const { message, stack } of logged('FATAL')) {
      t.regex(message, cause);
      t.regex(stack, /planted\n +at applyDeviceReport/);
    }
    t.regex((await admin('doctor')).err, /no node answers.*journalctl -u taad -g FATAL at each site/);
    const configuration = cluster.files.configurations.get(logged('FATAL')[0]?.node ?? '') ?? '';
    await t.throwsAsync(taad('recover', '--config', configuration), { message: cause });

    const program = join(process.cwd(), 'dist/cmd/taad.js');
    await Promise.all(cluster.names.map((name) => cluster.startNode(name, { program })));
    await nextCertificate(other.tsa);
    t.regex(
      (await admin('doubt', 'list')).out,
      new RegExp(`unlucky|${unlucky.device}`),
      'the report took effect',
    );
    t.regex((await admin('audit', 'verify')).out, /verdict +intact/);
  },
);

test.serial(
  'after a bug in apply, the same program serves the other TSAs from a backup while the device is held',
  async (t) => {
    const { directory, cluster, unlucky, other, logged, crash } = await startFaulty(t);
    await crash();
    const crashes = logged('FATAL').length;
    const file = (name: string): string => join(directory, name);
    const config = ['--config', cluster.files.configurations.get('tokyo') ?? ''];
    const ports = new Map([...cluster.ports].filter(([name]) => name === 'tokyo'));
    const admin = async (...args: string[]): Promise<string> => {
      const { code, out, err } = await commandLine(cluster, { ports })(...args);
      if (code !== 0) throw new Error(out + err);
      return out;
    };

    await taad('backup', ...config, '--to', file('backup'));
    renameSync(cluster.dataDirectory('tokyo'), file('crashed'));
    await taad('restore', ...config, '--from', file('backup'));
    writeFileSync(file('outline'), await taad('recover', ...config));
    await admin('recovery', 'order', file('outline'), '--reason', 'a bug', '--out', file('recovery.taa'));
    for (const member of ['tokyo', 'osaka'])
      await admin(
        'recovery',
        'sign',
        file('recovery.taa'),
        '--member',
        member,
        '--keys',
        file(`nodes/${member}/keys`),
      );
    await taad('recover', ...config, '--recovery', file('recovery.taa'));
    cluster.launch('tokyo');
    const second = await newNode(cluster, 'osaka-2', 'osaka', ['tokyo']);
    const joined = second.process({ program: faulty.taad });
    t.teardown(() => joined.kill());
    await until('the order of a second member', async () =>
      Boolean(await admin('node', 'add', second.memberFile, '--address', second.address)),
    );
    await until('the hold', () => other.errors.includes('CLIENT_HELD'));

    const code = /--confirm (\S+)/.exec(await admin('recovery', 'review', '--no-ask'))?.[1] ?? '';
    await admin(
      'recovery',
      'release',
      'other',
      '--confirm',
      code,
      '--reason',
      'all but the device that met the bug',
    );
    await nextCertificate(other.tsa);
    unlucky.errors.length = 0;
    await until('the held TSA has tried again', () => unlucky.errors.includes('CLIENT_HELD'));
    await nextCertificate(other.tsa);
    t.is(logged('FATAL').length, crashes);
    t.regex(await admin('audit', 'verify'), /verdict +intact/);
  },
);
