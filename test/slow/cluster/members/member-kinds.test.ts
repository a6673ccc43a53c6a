/**
 * Tests with real processes that a standby has no vote until an administrator promotes it, and then leads when ordered to. A witness
 * votes, but is not given the leadership.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { TaadProcess } from '#lab/taad-process.js';
import type { MemberRole } from '#evidence/members/membership.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';

interface Listed {
  readonly membership: { readonly version: string; readonly attested: boolean };
  readonly leader: string | null;
  readonly nodes: readonly { readonly node: string; readonly kind: string }[];
}

test.serial('a standby is promoted and made the leader, a witness votes: by commands alone', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-kinds-'));
  const started: TaadProcess[] = [];
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
  const ports = new Map(cluster.ports);
  const admin = commandLine(cluster, { ports });
  const ordered = async (...args: string[]): Promise<void> => {
    const ran = await admin('node', ...args);
    t.is(ran.code, 0, ran.err);
  };
  const listed = async (): Promise<Listed> =>
    (await admin('node', 'list', '-o', 'json')).json() as unknown as Listed;
  const comesAbout = (version: number): Promise<void> =>
    until(`change ${version} of the members`, async () => {
      const { membership } = await listed();
      return Number(membership.version) === version && membership.attested;
    });
  const takeIn = async (name: string, kind: MemberRole): Promise<void> => {
    const node = await newNode(cluster, name, name, cluster.names, kind);
    started.push(node.process());
    ports.set(name, node.ports);
    await ordered('add', node.memberFile, '--address', node.address);
  };
  const kindOf = async (name: string): Promise<string | undefined> =>
    (await listed()).nodes.find(({ node }) => node === name)?.kind;
  try {
    await takeIn('nagoya', 'standby');
    await comesAbout(1);
    t.is(await kindOf('nagoya'), 'standby');
    t.not((await admin('node', 'transfer-leader', 'nagoya')).code, 0, 'it has no vote');

    await ordered('promote', 'nagoya');
    await comesAbout(2);
    t.is(await kindOf('nagoya'), 'full');
    // On a busy machine a transfer may be refused or time out, and an election may undo it or come before it.
    const leads = async (): Promise<boolean> => (await listed()).leader === 'nagoya';
    let isTransferred = false;
    await until('it leads by order', async () => {
      if (await leads()) {
        if (isTransferred) return true;
        await admin('node', 'transfer-leader');
      }
      if ((await admin('node', 'transfer-leader', 'nagoya')).code === 0) isTransferred = true;
      return isTransferred && (await leads());
    });

    await takeIn('sapporo', 'witness');
    await comesAbout(3);
    t.is(await kindOf('sapporo'), 'witness');
    t.not((await admin('node', 'transfer-leader', 'sapporo')).code, 0, 'it measures nothing');
  } finally {
    await Promise.all(started.map((process) => process.kill()));
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
