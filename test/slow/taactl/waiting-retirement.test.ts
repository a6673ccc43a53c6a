import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { directoryFor } from '../../support/directory-for.js';

test('while `client retire --now` awaits approval, status points to the approval and not to the suspended key', async (t) => {
  const directory = directoryFor(t, 'waiting-retirement-');
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const taactl = commandLine(cluster);
  const policyFile = join(directory, 'two-people.yaml');
  writeFileSync(policyFile, 'approvals: { permits: 2 }\n');
  await cluster.register('gone');
  await cluster.register('leaving');
  for (const order of [
    ['person', 'register', cluster.files.enrol('admin', 'second').files.certificate],
    ['policy', 'change', policyFile, '--based-on', '1'],
  ])
    t.is((await taactl(...order)).code, 0);

  await taactl('client', 'retire', 'gone', '--now', '--reason', 'switched off');
  await taactl('client', 'retire', 'leaving', '--reason', 'served until the end');
  const { out } = await taactl('status');
  t.regex(out, /^waiting orders +2,[^]*^One TSA whose retirement awaits approval: gone\.$/m);
  t.notRegex(out, /restore-key/);
});
