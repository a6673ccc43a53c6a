/** Tests that a node finds out by itself that a CA has revoked a unit, even one that its TSA has already removed. */

import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { startCaServer } from '../../../support/evidence/ca-server.js';
import { date, Holder, UNIT } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { jsonOf } from '../../../../cmd/taactl/cli/answers.js';

test('a node finds the revocation of a unit by itself, and the command in its finding ends that finding', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'revoked-unit-');
  const server = await startCaServer(t);
  const ca = new Holder('CA');
  const unit = ca.issueUnit('Unit', {
    extensions: [...UNIT, `crlDistributionPoints=URI:${server.address}/ca.crl`],
  });
  const revoked = [{ holder: unit, at: date('2021-01-01'), reason: 'keyCompromise' }];
  server.files.set('/ca.crl', ca.crl({ from: date('2021-01-01'), until: date('2099-01-01'), revoked }));
  const cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const admin = commandLine(cluster);
  await cluster.register('east');
  const chain = join(directory, 'chain.pem');
  writeFileSync(chain, unit.pem + ca.pem);
  const added = await admin('client', 'add-unit', 'east', chain, '--no-record-tokens');
  t.is(added.code, 0, added.err);
  t.is((await admin('client', 'remove-unit', 'east', hexOf(sha256(unit.certificate)))).code, 0);

  // The other nodes keep the default, and so never ask the server on loopback.
  await cluster.process('tokyo').stop();
  appendFileSync(
    cluster.files.configurations.get('tokyo') as string,
    '\nrevocation:\n  privateAddresses: true\n',
  );
  // With a terminal, SIGHUP would stop the node.
  await cluster.startNode('tokyo', { wrapper: ['setsid'] });
  const statusText = async (): Promise<string> => JSON.stringify(jsonOf(await cluster.statusOf('tokyo')));
  await until('the finding', async () => (await statusText()).includes('UNIT_REVOKED'), 200_000);
  t.deepEqual(server.requests, ['GET /ca.crl']);
  cluster.process('tokyo').signal('SIGHUP');
  await until('a request after the reload', () => Promise.resolve(server.requests.length === 2), 200_000);
  const metrics = await fetch(`http://127.0.0.1:${cluster.ports.get('tokyo')?.metrics}/metrics`);
  t.regex(await metrics.text(), /^taa_node_findings{code="UNIT_REVOKED",level="problem"} 1$/m);

  t.regex((await admin('client', 'show', 'east')).out, /^REVOKED +the CA has revoked .*keyCompromise/m);
  const { out } = await admin('doctor');
  t.log(out);
  const [, hash = ''] = /compromise\s+([\da-f]{16})/.exec(out) ?? [];
  const reported = await admin('key', 'compromise', hash, '--reason', 'revoked', '--out', directory);
  t.is(reported.code, 0, reported.err);
  await until('the end of the finding', async () => !(await statusText()).includes('UNIT_REVOKED'), 200_000);
});
