/**
 * Tests membership changes in a cluster of real processes. A fourth node is added, and becomes a voter without a further order. Another
 * node is lost for good and replaced. Audit certificates are issued throughout, and verify from the genesis alone. The cluster refuses a
 * member whose data directory was wiped, and a node that no order has added.
 */

import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { TaadProcess } from '#lab/taad-process.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { type VerifiedCertificate } from '#sdk/index.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { newNode, type NewNode } from '../../../support/cluster/new-node.js';
import { clockOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import type { Status } from '#operations/cluster-client/messages.js';

/** For one step: far more than any takes, because the machine may be busy. */
const TIMEOUT_MS = 180_000;

const order = (cluster: LabCluster, act: MembershipOrder) =>
  signAndSubmit(cluster.operator, cluster.files.administrator, act);

/** The nodes whose clocks agree with this node's. */
async function comparedBy(cluster: LabCluster, node: string): Promise<readonly string[]> {
  const { clockPeers } = await clockOf(cluster, node);
  return clockPeers.flatMap(({ name, verdict }) => (verdict === 'agree' ? [name] : []));
}

async function statusOf(cluster: LabCluster): Promise<Status> {
  return (await cluster.status()).value;
}

test.serial(
  'a node is added, one is lost and replaced, and every certificate verifies from the genesis',
  async (t) => {
    t.timeout(10 * 60_000);
    const directory = mkdtempSync(join(tmpdir(), 'taa-membership-'));
    const started: TaadProcess[] = [];
    const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
    const registered = await cluster.register('tsa');
    const certificates: VerifiedCertificate[] = [];
    const tsa = cluster.connectTsa(registered);
    tsa.on('certificate', (certificate) => certificates.push(certificate));
    tsa.on('error', () => undefined);
    const more = async (when: string): Promise<void> => {
      const before = certificates.length;
      await until(`a certificate ${when}`, () => certificates.length > before);
    };
    const launch = (node: NewNode): TaadProcess => {
      const process = node.process();
      started.push(process);
      return process;
    };
    try {
      await more('of the first members');

      // Started before it is ordered, it is refused and says what to do. Once ordered, it joins, catches up and becomes a voter
      // by itself.
      const nagoya = await newNode(cluster, 'nagoya', 'nagoya');
      const fourth = launch(nagoya);
      await until('the refusal', () => nagoya.log().includes('NOT_A_MEMBER')).catch((error: unknown) => {
        throw new Error(`${String(error)}; nagoya says: ${nagoya.log().slice(-2000)}`);
      });
      t.regex(nagoya.log(), /once an administrator has run taactl node add/);
      await order(cluster, { command: 'addNode', member: nagoya.member });
      await until('the fourth member', async () => {
        const { membershipVersion, membershipAttested } = await statusOf(cluster);
        return Number(membershipVersion) === 1 && membershipAttested;
      });
      await fourth.ready(TIMEOUT_MS);
      await more('of four members');
      // No configuration names it: its clock is compared because it is a member.
      await until('its clock to be compared', async () =>
        (await comparedBy(cluster, 'tokyo')).includes('nagoya'),
      );

      // Lost for good, and replaced while it is away.
      await cluster.process('osaka').kill();
      rmSync(cluster.dataDirectory('osaka'), { recursive: true, force: true });
      const sapporo = await newNode(cluster, 'sapporo', 'osaka');
      launch(sapporo);
      await order(cluster, {
        command: 'replaceNode',
        node: 'osaka',
        member: sapporo.member,
        reason: 'its disk is lost',
      });
      await until('the replacement', async () => {
        const { membershipVersion, membershipAttested } = await statusOf(cluster);
        return Number(membershipVersion) === 2 && membershipAttested;
      });
      await more('after the replacement');
      await until('the clock of the new one to be compared, that of the old one no more', async () => {
        const compared = await comparedBy(cluster, 'tokyo');
        return compared.includes('sapporo') && !compared.includes('osaka');
      });

      const { nodes } = await statusOf(cluster);
      t.deepEqual(nodes.map(({ node }) => node).sort(), ['fukuoka', 'nagoya', 'sapporo', 'tokyo']);
      // A leader counts a member that is silent for a moment as down.
      await until('no critical site', async () => (await statusOf(cluster)).criticalSites.length === 0);

      // The lost one comes back with an empty directory: it is told that it is no longer a member, and ends by itself.
      const lost = cluster.launch('osaka');
      t.deepEqual(await lost.exited, { code: 0, signal: null });
      t.regex(readFileSync(cluster.logFile('osaka'), 'utf8'), /NODE_REMOVED/);

      // A member whose directory was wiped is told so by its peers, and ends with an error.
      await cluster.process('fukuoka').kill();
      rmSync(cluster.dataDirectory('fukuoka'), { recursive: true, force: true });
      const wiped = cluster.launch('fukuoka');
      t.not((await wiped.exited).code, 0);
      t.regex(readFileSync(cluster.logFile('fukuoka'), 'utf8'), /MEMBER_EMPTIED.*taactl node replace/);
      await more('with one member down');

      const trust = trustOfGenesis(verifyGenesis(cluster.files.genesis, nodeVerifier).genesis);
      for (const { receipt } of certificates) {
        const verdict = verifyCertificateBundle(null, receipt, trust, nodeVerifier);
        t.true(verdict.ok, verdict.ok ? '' : verdict.message);
      }
      const last = decodeReceipt(certificates.at(-1)?.receipt ?? new Uint8Array(0));
      t.is(last.members?.length, 2, 'the last one carries both changes');
    } finally {
      await tsa.close();
      await Promise.all(started.map((process) => process.kill()));
      await cluster.close();
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
