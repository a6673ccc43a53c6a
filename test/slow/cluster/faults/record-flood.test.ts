/** Tests that `taactl doctor` names a TSA which asks for ten audits a second instead of one a minute, and that another TSA keeps its lease. */

import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { durNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { jsonOf } from '../../../../cmd/taactl/cli/answers.js';

const policyOf = (interval: bigint, lease: bigint) => ({
  interval: durNs(interval * NS_PER_S),
  lease: durNs(lease * NS_PER_S),
});

test('doctor names only the TSA that fills the ledger, and another TSA keeps its lease', async (t) => {
  const cluster = await LabCluster.start({ directory: directoryFor(t, 'record-flood-'), policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const admin = commandLine(cluster);
  const connect = async (
    name: string,
    options: Parameters<LabCluster['connectTsa']>[1],
    policy = policyOf(60n, 180n),
  ) => {
    const tsa = cluster
      .connectTsa(await cluster.register(name, policy), options)
      .on('error', () => undefined);
    t.teardown(() => tsa.close());
    return tsa;
  };
  // A finding takes at least a minute, so this lease must be renewed during the flood.
  const sound = await connect('sound', {}, policyOf(5n, 45n));
  await sound.permitted(120_000);
  const refusals = new Set<string>();
  const issuing = setInterval(() => {
    try {
      sound.assertMayIssue();
    } catch (error) {
      refusals.add(String(error));
    }
  }, 50);
  t.teardown(() => clearInterval(issuing));
  await connect('wrong', { clock: cluster.hostClock(5n * NS_PER_S) });
  await connect('stopped', {});
  t.is((await admin('client', 'stop', 'stopped', '--reason', 'repair')).code, 0);
  await connect('noisy', { auditEveryNs: 100n * NS_PER_MS });

  const metrics = `http://127.0.0.1:${cluster.ports.get('tokyo')?.metrics}/metrics`;
  await until(
    'the finding',
    async () => JSON.stringify(jsonOf(await cluster.statusOf('tokyo'))).includes('DEVICE_FILLS_LEDGER'),
    400_000,
  ).catch(async (error: unknown) => {
    t.log((await admin('status')).out, (await admin('audit', 'tail', '-n', '50')).out);
    throw error;
  });
  t.regex(
    await (await fetch(metrics)).text(),
    /^taa_node_findings{code="DEVICE_FILLS_LEDGER",level="problem"} 1$/m,
  );
  const { code, out } = await admin('doctor');
  t.not(code, 0);
  t.regex(out, / noisy causes about \d+ records an hour, where its policy implies 180\. .* GB on every node/);
  t.regex(
    (await admin('audit', 'tail', '--device', 'noisy', '-n', '100')).out,
    /measurement +\w+ +\w+ found the clock of noisy .* Audit \d+/,
  );
  t.deepEqual([...refusals], []);
});
