/** The stop drill, and the criterion that rests on it, with a real agent. */

import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { directoryFor } from '../../support/directory-for.js';

test('the stop drill fails for an agent whose configuration stops nothing, and passes once it has an output', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'taa-stop-drill-');
  const cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  t.teardown(() => cluster.close());
  const admin = commandLine(cluster);
  const { files, pem: tls } = cluster.files.enrol('client', 'tsa-1');
  await admin('client', 'register', '--client-cert', files.certificate, '--subscriber', 's-1');
  const startAgent = async (settings: object): Promise<AgentProcess> => {
    const access = { trust: cluster.files.genesis, tls, endpoints: cluster.clientEndpoints() };
    const agent = new AgentProcess(writeAgentFiles(join(directory, 'agent'), access, settings));
    t.teardown(() => agent.kill());
    await agent.logged('OPEN');
    return agent;
  };
  const criterion = async (): Promise<string> => (await admin('compliance', 'status', 'T3')).out;

  const onlyAudited = await startAgent({});
  const failed = await admin('drill', 'stop', 'tsa-1', '--within', '3s');
  t.is(failed.code, 1);
  t.regex(failed.err, /DRILL_FAILED/);
  t.regex(failed.out + failed.err, /configuration stops nothing.*FAILED: .*acknowledge its stop/s);
  t.regex(await criterion(), /no stop acknowledged within a year/);
  await onlyAudited.kill();

  await startAgent({ statusFile: 'status.json' });
  const passed = await admin('drill', 'stop', 'tsa-1');
  t.is(passed.code, 0, passed.err);
  t.regex(passed.out, /^target +tsa-1 \(subscriber /m);
  t.regex(await criterion(), /acknowledged a stop within a year/);
});
