/** Tests the drill that rehearses a stop order, and the accreditation criterion that depends on this drill, with a real agent. */

import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { BackgroundLog } from '#reporting/reports/core/background.js';
import { commonOf, recordAs } from '#state-machine/records/index.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { directoryFor } from '../../support/directory-for.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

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
  const entry = /add --entry (\d+)/.exec(failed.err)?.[1] ?? '';
  const passed = await admin('drill', 'stop', 'tsa-1', '--entry', entry);
  t.is(passed.code, 0, passed.err);
  t.regex(passed.out, /^target +tsa-1 \(subscriber /m);
  t.regex(await criterion(), /acknowledged a stop within a year/);

  // A report would take every stop and incident of both attempts for a drill's, and not the stop that follows them.
  // Older programs let a person type the drill's reason.
  const { clients } = (await cluster.access.connection.call('ListClients', {})).value;
  await cluster.order({ command: 'stopClient', device: clients[0]?.device ?? '', reason: DRILL_REASON });
  const reader = openLog(cluster.access.connection);
  const size = await reader.size();
  const background = new BackgroundLog();
  const stops: number[] = [];
  for await (const { index, leaf } of reader.leaves(0, size)) {
    const record = recordOf(leaf) ?? new Map();
    background.add(index, record);
    const { type = '', signer } = commonOf(record);
    const isOrdered = signer !== undefined && ['stopOrder', 'serviceSuspended'].includes(type);
    if (isOrdered || recordAs('incident', record)?.cause === 'emergencyStop') stops.push(index);
  }
  t.is(stops.length, 8);
  t.deepEqual(background.of('s-1', size).drillRecords, stops.slice(0, -2));
});
