/** Follows docs/guides/ceremony.md against a real node. The minutes of the key ceremony must reach the log, the register and the compliance table. */

import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { recordsOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { runInShell, runnableBlocks } from '../../../support/taactl/documents.js';

test('the ceremony of the guide is entered, and the criteria list the keys of a real node', async (t) => {
  t.timeout(300_000);
  const blocks = runnableBlocks('guides/ceremony.md');
  t.deepEqual(
    runnableBlocks('ja/ceremony.md'),
    blocks.map((block) => block.replace(' --language en', '')),
  );
  const directory = directoryFor(t, 'taa-ceremony-');
  const cluster = await LabCluster.start({
    directory: join(directory, 'lab'),
    sites: ['tokyo'],
    policy: LAB_POLICY,
  });
  t.teardown(() => cluster.close());
  const taactl = commandLine(cluster);
  mkdirSync(join(directory, 'people'));
  for (const name of ['yamada', 'suzuki']) {
    const { files, signer } = cluster.files.enrol('admin', name);
    copyFileSync(files.key, join(directory, 'people', `${name}.key`));
    const order = { command: 'registerPerson', name, role: 'admin', spki: signer.spki } as const;
    await signAndSubmit(cluster.operator, cluster.files.administrator, order);
  }
  const [generate, sign] = blocks;
  const script = `${generate}for NAME in yamada suzuki; do export TAACTL_KEY=people/$NAME.key\n${sign}done`;
  const held = runInShell(script, directory);
  t.is(held.code, 0, held.err);
  const entered = await taactl('ceremony', 'enter', join(directory, 'root.minutes'));
  t.is(entered.code, 0, entered.err);
  const again = await taactl('ceremony', 'enter', join(directory, 'root.minutes'));
  t.is(again.out, entered.out, 'a repetition makes no second record or entry');
  const keys = ['log', 'issuing', 'tls'].map((name) =>
    join(directory, 'lab/nodes/tokyo/keys', `${name}.key`),
  );
  const { err } = await taactl(
    ...[
      'ceremony',
      'destroy',
      '--people',
      'yamada',
      'suzuki',
      '--place',
      'here',
      '--out',
      join(directory, 'end'),
    ],
    ...['--keys', ...keys, join(directory, 'lab/ca.key')],
  );
  t.regex(
    err,
    /KEY_IN_USE.*log key of tokyo.*issuing key of tokyo.*TLS key of tokyo.*a root that the cluster trusts/,
  );
  t.regex((await taactl('register', 'show', '1')).out, /held[^]*minutes\.txt/);
  cluster.process('tokyo').signal('SIGHUP');
  await until('a daily report', async () =>
    (await recordsOf(cluster, 'tokyo')).some((record) => record.get('type') === 'nodeReport'),
  );
  t.regex((await taactl('compliance', 'status', '-o', 'json')).out, /key tokyo log \w+: in a file/);
  const audit = await taactl('audit', 'verify');
  t.is(audit.code, 0, audit.out + audit.err);
});
