/** A TAA policy across an upgrade: nodes of release 0.12 examine what this taactl publishes, and this taactl reads what that release published. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type * as SourceModule from '#reporting/practice/source.js';
import type * as TermsModule from '#reporting/practice/terms.js';
import type * as VersionModule from '#reporting/practice/version.js';
import { encodeVersion, nextVersion } from '#reporting/practice/version.js';
import { importFrom } from '../../../support/cluster/builds/other-builds.js';
import { RELEASE_0_12, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { filledIn, said, terms, written } from '../../../support/reporting/practice/samples.js';
import { taactl } from '../../../support/taactl/run.js';

test.serial(
  'the parser of release 0.12 finds the new policy complete, and none of its values outdated',
  async (t) => {
    t.timeout(600_000);
    const { directory } = await releasedProgram(RELEASE_0_12);
    const load = <Module>(name: string) => importFrom<Module>(directory, `src/reporting/practice/${name}.js`);
    const { faultsOf, readSource } = await load<typeof SourceModule>('source');
    const { findOutdatedVariables } = await load<typeof TermsModule>('terms');
    const { decodeVersion, isComplete } = await load<typeof VersionModule>('version');

    for (const { source } of written) t.deepEqual(faultsOf(readSource(source)), []);
    const version = nextVersion(null, said, written, terms);
    const read = decodeVersion(encodeVersion({ ...version, page: new Uint8Array(32), before: null }));
    if (read === null) throw new Error('the release cannot read the version');
    t.true(isComplete(read));
    // That release knows only the hash of the file.
    const releasedTerms = { ...terms, genesis: terms.genesis.fileHash } as unknown as typeof terms;
    t.deepEqual(findOutdatedVariables(read.stated, releasedTerms), []);
  },
);

test.serial(
  'a policy of release 0.12 is mentioned for its hash, and the nodes of that release accept its successor',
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
      await today('practice', 'export', '--out', join(directory, 'www'));
      return readFileSync(join(directory, 'www', 'index.html'), 'utf8');
    };
    const rowOnceExamined = async (version: number) => {
      const row = () => today('compliance', 'status', 'D1.7');
      const isExamined = async () => (await row()).out.includes(`version ${version} has all items`);
      await until(`the node to examine version ${version}`, isExamined);
      return row();
    };

    const first = await publish(
      earlier,
      'first',
      '--url',
      'http://127.0.0.1:9/',
      '--responsible',
      'administrator',
    );
    t.true(first.includes(fileHash));
    const listed = await today('practice', 'list', '-o', 'json');
    t.like(listed.json(), { outdated: [], statesFileHash: true, fingerprint });
    t.regex((await today('practice', 'list')).out, /states the SHA-256 of the genesis file/);
    t.regex((await rowOnceExamined(1)).out, /SHA-256 of the\s+genesis\s+file/);
    await cluster.process('tokyo').stop();
    const copied = await taactl([
      'compliance',
      'status',
      'D1.7',
      '--data-dir',
      cluster.dataDirectory('tokyo'),
    ]);
    t.regex(copied.out, /SHA-256 of the genesis file/, copied.err);
    await cluster.startNode('tokyo');
    await until('the node to answer again', async () => (await today('practice', 'list')).code === 0);

    const second = await publish(today, 'second', '--summary', 'Numbered articles');
    t.deepEqual([second.includes(fingerprint), second.includes(fileHash)], [true, false]);
    t.like((await today('practice', 'list', '-o', 'json')).json(), { outdated: [], statesFileHash: false });
    t.notRegex((await rowOnceExamined(2)).out, /SHA-256/);
    t.false(readFileSync(cluster.logFile('tokyo'), 'utf8').includes('PRACTICE_OUTDATED'));
  },
);
