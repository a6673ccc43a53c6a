/** Tests that this program reads the TAA policy that release 0.12 published, and publishes its successor. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { RELEASE_0_12, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { filledIn } from '../../../support/reporting/practice/samples.js';
import { taactl } from '../../../support/taactl/run.js';

const THIS_PROGRAM = { program: join(process.cwd(), 'dist', 'cmd', 'taad.js') };

test.serial(
  'a policy of release 0.12 is mentioned for its hash, until its successor is published',
  async (t) => {
    t.timeout(600_000);
    const released = await releasedProgram(RELEASE_0_12);
    const directory = directoryFor(t, 'taa-released-practice-');
    const cluster = await released.lab.LabCluster.start({
      directory: join(directory, 'cluster'),
      sites: ['tokyo'],
      policy: new Map(),
    });
    t.teardown(() => cluster.close());
    const { genesis } = cluster.files;
    const fingerprint = hexOf(verifyGenesis(genesis, nodeVerifier).hash);
    const fileHash = hexOf(sha256(genesis));
    const today = commandLine(cluster);
    const earlier = (...args: string[]) =>
      taactl(
        [...args, ...connection(cluster.files.administrator, cluster.ports)],
        {},
        undefined,
        released.taactl.runTaactl,
      );

    const publish = async (run: typeof today, name: string, ...flags: readonly string[]) => {
      const draft = join(directory, name);
      await run('practice', 'draft', '--out', draft);
      for (const file of readdirSync(draft).map((one) => join(draft, one)))
        writeFileSync(file, filledIn(readFileSync(file, 'utf8')));
      const published = await run('practice', 'publish', draft, ...flags);
      t.is(published.code, 0, published.err);
    };
    const exportedPage = async (): Promise<string> => {
      await today('practice', 'export', '--out', join(directory, 'www'));
      return readFileSync(join(directory, 'www', 'index.html'), 'utf8');
    };
    const rowOnceExamined = async (version: number) => {
      const row = () => today('compliance', 'status', 'D1.7');
      const isExamined = async () => (await row()).out.includes(`version ${version} has all items`);
      await until(`the node to examine version ${version}`, isExamined);
      return row();
    };

    await publish(earlier, 'first', '--url', 'http://127.0.0.1:9/', '--responsible', 'administrator');
    await cluster.process('tokyo').stop();
    const copied = await taactl([
      'compliance',
      'status',
      'D1.7',
      '--data-dir',
      cluster.dataDirectory('tokyo'),
    ]);
    t.regex(copied.out, /SHA-256 of the genesis file/, copied.err);

    await cluster.startNode('tokyo', THIS_PROGRAM);
    await until('the node to answer again', async () => (await today('practice', 'list')).code === 0);
    t.true((await exportedPage()).includes(fileHash));
    const listed = await today('practice', 'list', '-o', 'json');
    t.like(listed.json(), { outdated: [], statesFileHash: true, fingerprint });
    t.regex((await today('practice', 'list')).out, /states the SHA-256 of the genesis file/);
    t.regex((await rowOnceExamined(1)).out, /SHA-256 of the\s+genesis\s+file/);

    await publish(today, 'second', '--summary', 'Numbered articles');
    const second = await exportedPage();
    t.deepEqual([second.includes(fingerprint), second.includes(fileHash)], [true, false]);
    t.like((await today('practice', 'list', '-o', 'json')).json(), { outdated: [], statesFileHash: false });
    t.notRegex((await rowOnceExamined(2)).out, /SHA-256/);
    t.false(readFileSync(cluster.logFile('tokyo'), 'utf8').includes('PRACTICE_OUTDATED'));
  },
);
