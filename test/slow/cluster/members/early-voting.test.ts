/** Tests that a cluster which lost two of three real nodes issues certificates again while a new second member is still fetching the old records. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { recover, recoveryOutline } from '#node/runtime/backup/recover.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { leaderOf } from '../../../support/cluster/one-node.js';
import { EAGER_TRIMMING, trimPast } from '../../../support/cluster/trimming.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

/** At the lowest rate, these records take over three minutes. */
const ENTRIES = 420;
const RECORD_BYTES = 60_000;

test.serial(
  'a recovered cluster certifies while its second member fetches history, which later verifies',
  async (t) => {
    t.timeout(15 * 60_000);
    const directory = directoryFor(t);
    const file = (name: string): string => join(directory, name);
    const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, store: EAGER_TRIMMING });
    t.teardown(() => cluster.close());
    const [survivor, ...lost] = cluster.names as readonly [string, string, string];
    const ports = new Map([...cluster.ports].filter(([name]) => name === survivor));
    const admin = commandLine(cluster, { ports });
    const run = async (...args: string[]): Promise<string> => {
      const { code, out, err } = await admin(...args);
      if (code !== 0) throw new Error(`${args.join(' ')}: ${out}${err}`);
      return out;
    };
    const registered = await cluster.register('tsa');
    const certified: string[] = [];
    const connect = (store: string, endpoints: ReturnType<LabCluster['clientEndpoints']>) => {
      const tsa = cluster.connectTsa(registered, { endpoints, store: file(store) });
      tsa.on('certificate', () => certified.push(store));
      tsa.on('error', () => undefined);
      t.teardown(() => tsa.close());
      return tsa;
    };
    const earlier = connect('before', cluster.clientEndpoints());
    await until('a certificate of before', () => certified.includes('before'));
    await earlier.close();
    // One node is lost first, so that the records are written only twice.
    await cluster.process(lost[1]).kill();
    await until('a leader', async () => (await leaderOf(cluster)) !== lost[1]);
    await append(cluster, survivor, ENTRIES, RECORD_BYTES);
    // A snapshot carries the last records, which must be small.
    await append(cluster, survivor, 32, 10);
    await trimPast(cluster, Number((await cluster.status()).value.lastIndex));
    await Promise.all([survivor, lost[0]].map((name) => cluster.process(name).kill()));

    const configuration = cluster.files.configurations.get(survivor) as string;
    writeFileSync(file('outline'), await recoveryOutline(configuration));
    await run('recovery', 'order', file('outline'), '--reason', 'fire', '--out', file('recovery'));
    for (const member of [survivor, lost[0]])
      await run(
        'recovery',
        'sign',
        file('recovery'),
        '--member',
        member,
        '--keys',
        file(`nodes/${member}/keys`),
      );
    await recover(configuration, file('recovery'));
    cluster.launch(survivor);

    const nagoya = await newNode(cluster, 'nagoya', 'nagoya', [survivor]);
    const startNagoya = (pullMiBPerSecond: number) => {
      const path = file('nodes/nagoya/taad.yaml');
      const settings = parse(readFileSync(path, 'utf8')) as object;
      writeFileSync(path, stringify({ ...settings, store: { ...EAGER_TRIMMING, pullMiBPerSecond } }));
      const started = nagoya.process();
      t.teardown(() => started.kill());
      return started;
    };
    const slow = startNagoya(1);
    await until(
      'the order',
      async () => (await run('node', 'add', nagoya.memberFile, '--address', nagoya.address)) !== '',
    );
    // The new member comes first, so that each question about an old record goes to the wrong node.
    const survivorPorts = [...ports];
    ports.clear();
    for (const [name, own] of [['nagoya', nagoya.ports], ...survivorPorts] as const) ports.set(name, own);
    await slow.ready(180_000);
    const confirm = /--confirm (\S+)/.exec(await run('recovery', 'review', '--no-ask'))?.[1] ?? '';
    await run('recovery', 'release', '--all', '--confirm', confirm, '--reason', 'checked');
    connect('afterwards', [{ node: 'nagoya', address: `127.0.0.1:${nagoya.ports.clients}` }]);
    await until('a certificate of afterwards', () => certified.includes('afterwards'));

    t.regex((await admin('status')).out, /FETCHING_HISTORY: \d+ of \d+ old records have arrived/);
    const doctor = await admin('doctor');
    t.not(doctor.code, 0);
    t.regex(
      doctor.out.replaceAll(/\s+/g, ' '),
      new RegExp(`missing at nagoya, and only ${survivor} has them all`),
    );
    t.regex(
      (await admin('node', 'remove', survivor, '--reason', 'closes', '--force')).err,
      /LAST_COMPLETE_COPY/,
    );
    await run('cert', 'get', 'tsa', '1', '--out', file('first'));

    const atNagoya = commandLine(cluster, { ports: new Map([['nagoya', nagoya.ports]]) });
    t.regex(
      (await atNagoya('client', 'history', 'tsa')).err,
      /^taactl: this node is still fetching old records/,
    );
    t.regex(await run('node', 'list'), new RegExp(`not ${survivor}: it has the last complete copy`));

    await slow.stop();
    await startNagoya(4096).ready(180_000);
    await until(
      'all records',
      async () => !/FETCHING_HISTORY|LAST_COMPLETE_COPY/.test((await admin('status')).out),
    );
    const audited = await atNagoya('audit', 'verify');
    t.is(audited.code, 0, `${audited.out}${audited.err}`);
    t.notRegex(nagoya.log(), /LEDGER_DAMAGED|SCRUB_FAILED|COVERAGE_FAILED|REPORT_FAILED/);
  },
);
