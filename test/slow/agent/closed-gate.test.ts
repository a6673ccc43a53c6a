/**
 * Tests that the TAA's staff, the TSA's subscriber and the metrics of every node see when an agent closes its gate although its audits
 * pass. The cause here is an unsafe chrony configuration.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

test('the TAA and the subscriber see a closed gate, until it opens again', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'taa-closed-gate-');
  const cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: new Map() });
  t.teardown(() => cluster.close());
  const staff = commandLine(cluster);
  const { files, pem: tls } = cluster.files.enrol('client', 'tsa-1');
  await staff('client', 'register', '--client-cert', files.certificate, '--subscriber', 's-1');
  const other = cluster.files.enrol('client', 'tsa-2').files.certificate;
  await staff('client', 'register', '--client-cert', other, '--subscriber', 's-2');
  const personOf = async (subscriber: string) => {
    const holder = cluster.files.enrol('subscriber', `owner-of-${subscriber}`);
    await staff('person', 'register', holder.files.certificate, '--subscriber', subscriber);
    return commandLine(cluster, { holder });
  };
  const owner = await personOf('s-1');
  const stranger = await personOf('s-2');

  const access = { trust: cluster.files.genesis, tls, endpoints: cluster.clientEndpoints() };
  const agent = new AgentProcess(
    writeAgentFiles(join(directory, 'agent'), access, { statusFile: 'status.json' }),
  );
  t.teardown(() => agent.kill());
  await agent.logged('OPEN');
  const everyNodeCounts = (state: string): Promise<void> =>
    until(`every node to count a TSA as ${state}`, async () => {
      const pages = await Promise.all(
        [...cluster.ports.values()].map(async ({ metrics }) =>
          (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text(),
        ),
      );
      return pages.every((page) => page.includes(`taa_audit_devices{state="${state}"} 1`));
    });

  const chronyFile = join(directory, 'agent', 'chrony.conf');
  writeFileSync(chronyFile, 'makestep 1 3\n');
  await agent.logged('CHRONY_SLEW');
  await everyNodeCounts('closed');
  for (const taactl of [staff, owner]) {
    const { out } = await taactl('client', 'list');
    t.regex(out, /^tsa-1 .* closed .* pass$/m);
    t.regex(out, /Cause: CHRONY_SLEW\./);
  }
  t.regex((await staff('client', 'show', 'tsa-1')).out, /^closed by +CHRONY_SLEW$/m);
  for (const command of ['status', 'doctor'])
    t.regex((await staff(command)).out, /Cause: CHRONY_SLEW\./, command);
  t.like((await staff('doctor', '-o', 'json')).json(), {
    tsas: [{ name: 'tsa-1', state: 'closed', closure: 'CHRONY_SLEW' }],
  });
  t.regex((await staff('status')).out, /0 of 2 may issue/);
  const { out: ofStranger } = await stranger('client', 'list');
  t.regex(ofStranger, /^tsa-2 /m);
  t.notRegex(ofStranger, /tsa-1|CHRONY_SLEW/);

  writeFileSync(chronyFile, 'maxslewrate 500\n');
  await everyNodeCounts('certified');
  t.regex((await owner('client', 'list')).out, /^tsa-1 .* active /m);
});
