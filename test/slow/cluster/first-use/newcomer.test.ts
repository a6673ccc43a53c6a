/**
 * Tests that a node which was down, and a node which joined meanwhile, form a quorum although they have never met. Each knows the other
 * only from an administrator's order. While node 1 of three real nodes is down, node 2 is replaced by a new node, and then node 3 dies.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { TaadProcess } from '#lab/taad-process.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';

test.serial('a node that was away follows one that joined meanwhile', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-newcomer-'));
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
  let newcomer: TaadProcess | null = null;
  const register = (name: string): Promise<boolean> =>
    cluster.register(name).then(
      () => true,
      () => false,
    );
  const membership = async () => (await cluster.status()).value;
  try {
    await until('service', () => register('before'));
    await cluster.process('tokyo').kill();
    const sapporo = await newNode(cluster, 'sapporo', 'sapporo');
    newcomer = sapporo.process();
    await signAndSubmit(cluster.operator, cluster.files.administrator, {
      command: 'replaceNode',
      node: 'osaka',
      member: sapporo.member,
      reason: 'its site closes',
    });
    await until('the replacement', async () => Number((await membership()).membershipVersion) === 1);
    await cluster.process('osaka').exited;
    await cluster.process('fukuoka').kill();

    cluster.launch('tokyo');
    await until('a command of the two that know each other by the order alone', () => register('afterwards'));
    // On a busy host they may be electing again.
    await until('one of them leads', async () => ['tokyo', 'sapporo'].includes((await membership()).leader));
    t.is(Number((await membership()).membershipVersion), 1);

    // Once the third is back, the change is attested, and certificates are issued again.
    await cluster.startNode('fukuoka');
    await until('the attestation', async () => (await membership()).membershipAttested);
  } finally {
    await newcomer?.kill();
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
