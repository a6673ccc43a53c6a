/** Tests that this program and the last release verify each other's `compliance export`, because a TAA and its examiner may run different releases. */

import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster, subscriberOf } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { connection } from '../../../support/cluster/command-line.js';
import { TIMEOUT_MS } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';

type Program = (args: readonly string[]) => Promise<Ran>;

test('this taactl and the last release verify the exports of each other, and notice a changed page', async (t) => {
  t.timeout(10 * 60_000);
  const release = await releasedProgram(LAST_RELEASE);
  const today: Program = (args) => taactl(args);
  const released: Program = (args) => taactl(args, {}, undefined, release.taactl.runTaactl);

  const directory = directoryFor(t, 'taa-released-export-');
  const file = (...names: string[]): string => join(directory, ...names);
  const cluster = await LabCluster.start({ directory: file('cluster'), policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const tsa = cluster.connectTsa(await cluster.register('tsa'));
  tsa.on('error', () => undefined);
  await tsa.permitted(TIMEOUT_MS).finally(() => tsa.close());
  const asAdministrator = connection(cluster.files.administrator, cluster.ports);
  writeFileSync(file('組織図.txt'), 'The time service reports to the board.\n'.repeat(5));
  const paper = ['organisation-chart', '--title', '組織図', '--file', file('組織図.txt')];
  t.is((await today(['register', 'open', ...paper, ...asAdministrator])).code, 0);

  for (const [folder, applicant, examiner, flags] of [
    [file('new'), today, released, ['--sample', subscriberOf('tsa')]],
    [file('old'), released, today, []],
  ] as const) {
    const exported = await applicant([
      'compliance',
      'export',
      folder,
      ...flags,
      '-o',
      'json',
      ...asAdministrator,
    ]);
    t.is(exported.code, 0, exported.err);
    t.like(exported.json(), { documents: 1 });
    const checksum = String(exported.json()['fingerprint']);
    const trusted = ['--genesis', cluster.files.genesisFile, '--fingerprint', checksum];
    const verify = (): Promise<Ran> => examiner(['compliance', 'verify', folder, ...trusted, '-o', 'json']);

    const intact = await verify();
    t.deepEqual([intact.code, intact.json()['result']], [0, 'verified'], intact.out);
    appendFileSync(join(folder, 'index.html'), ' ');
    const changed = await verify();
    t.is(changed.code, exitCodes.verificationFailed);
    t.like(changed.json(), { faults: [{ file: 'index.html' }] });
  }
  t.true(existsSync(file('new', 'samples', 'certificate.ja.pdf')));
});
