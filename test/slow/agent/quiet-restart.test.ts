/** Tests that neither the nodes nor an agent log a warning for an ordinary start or a planned restart, because nobody needs to act. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { AgentEvent } from '#agent/log.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

/** This TSA has no time-stamping unit, and a busy machine may hold a thread or a disk back. */
const UNRELATED = ['NO_VALID_UNIT', 'AGENT_STALLED', 'DISK_SLOW'];

const warningsOf = (events: readonly AgentEvent[]): readonly string[] =>
  events.flatMap(({ severity, code, message }) =>
    severity === 'info' || UNRELATED.includes(code) ? [] : `${code}: ${message}`,
  );

test('a start, and a restart of one node after another, log no warning at the nodes or at an agent', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'taa-quiet-restart-');
  const cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: new Map() });
  t.teardown(() => cluster.close());
  const { files, pem: tls } = cluster.files.enrol('client', 'tsa-1');
  await commandLine(cluster)('client', 'register', '--client-cert', files.certificate, '--subscriber', 's-1');
  const access = { trust: cluster.files.genesis, tls, endpoints: cluster.clientEndpoints() };
  const agent = new AgentProcess(
    writeAgentFiles(join(directory, 'agent'), access, { statusFile: 'status.json' }),
  );
  t.teardown(() => agent.kill());
  await agent.logged('OPEN');

  for (const node of cluster.names) {
    await cluster.process(node).stop();
    await cluster.launch(node).ready();
    await until('no site to be critical', async () => {
      const statuses = await Promise.all(cluster.names.map((name) => cluster.statusOf(name)));
      return statuses.every(({ criticalSites }) => criticalSites.length === 0);
    });
  }

  const journalOf = (node: string): readonly AgentEvent[] =>
    readFileSync(cluster.logFile(node), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as AgentEvent);
  for (const node of cluster.names) t.deepEqual(warningsOf(journalOf(node)), [], node);
  // The journals are read first, because the nodes note the shutdown of a TSA within seconds.
  agent.child.kill('SIGTERM');
  await agent.exited;
  t.deepEqual(warningsOf(agent.events), []);
  t.true(agent.events.some(({ code }) => code === 'SHUTTING_DOWN'));
});
