/** Reads between 0.9.0, whose nodes mark no answer, and this program. Osaka and Fukuoka run the release. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { LAB_POLICY } from '#lab/laboratory.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { linkedCluster } from '../../../support/cluster/linked-cluster.js';
import { handLeadershipTo } from '../../../support/cluster/one-node.js';
import { RELEASE_0_9, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

test.serial(
  'the taactl of each release reads from the nodes of the other, also without a quorum',
  async (t) => {
    t.timeout(600_000);
    const released = await releasedProgram(RELEASE_0_9);
    const directory = directoryFor(t);
    const { cluster, linksOf, close } = await linkedCluster({ directory, policy: LAB_POLICY });
    t.teardown(close);
    await Promise.all(
      cluster.names.map((name) =>
        cluster.startNode(name, name === 'tokyo' ? {} : { program: released.taad }),
      ),
    );
    const portsOf = (nodes: readonly string[]) =>
      new Map(nodes.map((node) => [node, cluster.ports.get(node) ?? { administration: 0 }]));
    const through = (...nodes: string[]) => commandLine(cluster, { ports: portsOf(nodes) });
    const readWithRelease = async (): Promise<void> => {
      const flags = [
        ...connection(cluster.files.administrator, portsOf(['tokyo'])),
        '--genesis',
        cluster.files.genesisFile,
      ];
      const run = async (...args: string[]): Promise<string> =>
        (
          await promisify(execFile)(process.execPath, [
            join(released.directory, 'dist/cmd/taactl.js'),
            ...args,
            ...flags,
          ])
        ).stdout;
      t.regex(await run('client', 'list'), /first/);
      t.regex(await run('audit', 'verify'), /verdict +intact/);
      t.regex(
        await run('cert', 'get', 'first', '--doubts-only', '--out', join(directory, 'first')),
        /first\.doubts/,
      );
    };
    await cluster.register('first');
    await handLeadershipTo(cluster, 'osaka');
    await readWithRelease();
    t.like(await through('fukuoka', 'tokyo')('audit', 'verify'), { code: 0, err: '' });

    for (const away of ['fukuoka', 'tokyo']) {
      await until('a whole cluster', async () =>
        (await Promise.all(cluster.names.map((name) => cluster.statusOf(name)))).every(
          ({ impairments }) => impairments.length === 0,
        ),
      );
      for (const link of linksOf(away)) link.cut();
      cluster.operator.preferNode('osaka');
      await cluster.register(`without-${away}`);
      const { out, err } = await through(away, 'osaka')('client', 'list');
      t.regex(out, new RegExp(`without-${away}`));
      t.is(err, '');
      if (away === 'fukuoka') for (const link of linksOf(away)) link.heal();
    }

    for (const link of linksOf('osaka')) link.cut();
    await until('no quorum', async () => (await cluster.statusOf('osaka')).leader === '');
    await readWithRelease();
    const marked = await through('tokyo', 'osaka')('client', 'list');
    t.is(marked.code, 0);
    t.regex(marked.out, /without-tokyo/, 'the longest log');
    t.regex(marked.err, /osaka\s+cannot\s+prove/);
    t.like(await through('osaka', 'tokyo')('client', 'list'), { code: 0, err: '' });
  },
);
