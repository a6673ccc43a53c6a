/** Tests that two hosts with one time-stamping unit become a group when a real cluster is raised from state machine version 7 while they run. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { generateKey } from '#platform/pki/signer.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { makeToken, unitCertificate } from '../../support/evidence/token-maker.js';

test('hosts that share a unit become a group at version 8, and a stop of one costs the other nothing', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'taa-pair-');
  const file = (name: string): string => join(directory, name);
  const cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    stateMachineVersion: 7,
  });
  t.teardown(() => cluster.close());
  const admin = commandLine(cluster);
  const key = generateKey('ecdsa-p256');
  writeFileSync(file('unit.der'), unitCertificate(key));
  for (const name of ['east', 'west']) {
    const holder = cluster.files.enrol('client', name);
    await admin(
      'client',
      'register',
      '--client-cert',
      holder.files.certificate,
      '--subscriber',
      's-1',
      '--lease',
      '10m',
    );
    t.is((await admin('client', 'add-unit', name, file('unit.der'))).code, 0);
    const tsa = cluster.connectTsa(holder, { store: file(name) });
    t.teardown(() => tsa.close());
  }
  await until('version 8', async () => (await admin('node', 'raise-version', '8')).code === 0);
  const newTokenIsCovered = (states: string): Promise<void> =>
    until(`a token whose group is ${states}`, async () => {
      const genTime = new Date().toISOString().replace(/[-:T]/g, '');
      writeFileSync(file(`${genTime}.tst`), makeToken(key, { genTime }));
      const got = await admin('cert', 'get', '--token', file(`${genTime}.tst`), '-o', 'json');
      const group = got.json()['group'] as readonly { readonly state: string }[];
      return (
        got.code === 0 &&
        group
          .map(({ state }) => state)
          .sort()
          .join() === states
      );
    });
  await newTokenIsCovered('vouched,vouched');
  await admin('client', 'stop', 'west', '--reason', 'maintenance');
  await newTokenIsCovered('closed,vouched');

  await cluster.register('rival');
  t.regex(
    (await admin('client', 'add-unit', 'rival', file('unit.der'))).err,
    /UNIT_OF_ANOTHER_SUBSCRIBER.*same --subscriber/,
  );
  const audited = await admin('audit', 'verify');
  t.is(audited.code, 0, audited.out + audited.err);
});
