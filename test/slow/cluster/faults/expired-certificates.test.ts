/** Tests a cluster of real processes whose nodes' X.509 certificates have expired. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { certificateFor, filesOf } from '../../../support/node/core/node-certificate.js';
import { statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { withShortTimers } from '../../../support/cluster/short-timers.js';

/** Longer than a dead connection between nodes is noticed. */
const PAUSE_MS = 5_000;

const nowSeconds = (): number => Math.floor(Date.now() / 1000);
const pause = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));

function metricsOf(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port, path: '/metrics' }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => resolve(text));
    }).on('error', reject);
  });
}

test('a paused node comes back although the certificates have expired', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-expired-'));
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, process: withShortTimers() });
  t.teardown(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const journal = (name: string): string => readFileSync(cluster.logFile(name), 'utf8');
  const issue = (validity: { readonly notBefore: number; readonly notAfter: number }): void => {
    for (const name of cluster.names) {
      const { certificate, key } = filesOf(cluster.files, name);
      writeFileSync(certificate, certificateFor(cluster.files, name, key, validity));
    }
  };
  /** People cannot connect to a node whose certificate has ended: its metrics tell. */
  const isWhole = async (): Promise<boolean> => {
    const metrics = await Promise.all(
      cluster.names.map((name) => metricsOf(cluster.ports.get(name)?.metrics ?? 0)),
    );
    const activeAtLeader = metrics.flatMap((text) => text.match(/^taa_raft_peer_active\{.*\} 1$/gm) ?? []);
    return metrics.every((text) => /^taa_raft_has_leader 1$/m.test(text)) && activeAtLeader.length === 2;
  };

  // All have met while their certificates were valid. Then nobody renewed them, and the power failed.
  await until('every node follows', isWhole);
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
  issue({ notBefore: nowSeconds() - 600, notAfter: nowSeconds() - 1 });
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  await until('every node follows', isWhole);
  for (const name of cluster.names.slice(0, 2)) {
    cluster.process(name).signal('SIGSTOP');
    await pause(PAUSE_MS);
    cluster.process(name).signal('SIGCONT');
    await until('every node follows', isWhole);
  }
  const [first = '', ...others] = cluster.names;
  await cluster.process(first).stop();
  await cluster.startNode(first);
  await until('every node follows', isWhole);
  const alarm = `"alarm","code":"CERTIFICATE_ENDS","message":"the TLS certificate of ${first} ended`;
  for (const name of others) await until(`the alarm of ${name}`, () => journal(name).includes(alarm));

  await t.throwsAsync(statusOf(cluster, first), undefined, 'people need a valid certificate');
  issue({ notBefore: nowSeconds() - 600, notAfter: nowSeconds() + 86_400 });
  await until('the new certificates are in use', () =>
    cluster.names.every((name) => journal(name).includes('"CERTIFICATE_RENEWED"')),
  );
  // An election impairs a node for a moment.
  await until('no impairment', async () => (await statusOf(cluster, first)).impairments.length === 0);
});
