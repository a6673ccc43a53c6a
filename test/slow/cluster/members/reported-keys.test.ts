/** Tests that the nodes treat a person's key as `taactl key compromise` says they will, once that key is reported as stolen. */

import { once } from 'node:events';
import test, { type ExecutionContext } from 'ava';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { directoryFor } from '../../../support/directory-for.js';
import { endOf } from '../../../support/rpc/fake-node.js';

async function start(t: ExecutionContext) {
  const cluster = await LabCluster.start({
    directory: directoryFor(t, 'reported-keys-'),
    sites: ['tokyo'],
    policy: LAB_POLICY,
  });
  t.teardown(() => cluster.close());
  const as = (holder: CertificateHolder) => commandLine(cluster, { holder });
  return {
    cluster,
    as,
    admin: cluster.files.administrator,
    reads: async (holder: CertificateHolder) => (await as(holder)('subscriber', 'list')).code === 0,
    report: (by: CertificateHolder, { files }: CertificateHolder) =>
      as(by)('key', 'compromise', files.certificate, '--reason', 'stolen'),
    appoint: async (role: 'admin' | 'security-officer' | 'auditor', name: string, keyOf = name) => {
      const holder = cluster.files.enrol(role, keyOf);
      await cluster.order({ command: 'registerPerson', name, role, spki: holder.signer.spki });
      return holder;
    },
  };
}

test.serial('an auditor who was never registered reads until the key is reported', async (t) => {
  const { cluster, admin, reads, report } = await start(t);
  const guest = cluster.files.enrol('auditor', 'guest');
  const colleague = cluster.files.enrol('auditor', 'other');
  t.true(await reads(guest));
  const connection = cluster.connect(guest);
  t.teardown(() => connection.close());
  const tails = connection.nodes.map(({ log }) => log.Tail({ start: 0 }));
  const ends = Promise.all(tails.map(endOf));
  await Promise.all(tails.map((tail) => once(tail, 'data')));
  t.regex((await report(admin, guest)).out, /every node: the key is no longer accepted/);
  t.deepEqual([await reads(guest), await reads(colleague)], [false, true]);
  t.is((await ends)[0]?.reason, 'CREDENTIAL_SUSPENDED');
});

test.serial('people who report their own key are locked out, except the last administrator', async (t) => {
  const { as, admin, reads, report, appoint } = await start(t);
  const bob = await appoint('admin', 'bob');
  const own = await report(bob, bob);
  t.is(own.code, 0, own.err);
  t.regex(own.out, /they refuse you from now on/);
  t.false(await reads(bob));
  t.notRegex((await as(admin)('status')).out, /SUSPENSION_OUTSTANDING/);

  const last = await report(admin, admin);
  t.is(last.code, 1);
  t.regex(last.err, /LAST_ADMINISTRATOR.*STILL WORKS.*taactl person rotate/);
  t.regex((await as(admin)('doctor')).out, /SUSPENSION_OUTSTANDING/);
});

test.serial(
  'the administrators outvote an officer who reports all their keys, and get new keys',
  async (t) => {
    const { cluster, as, admin, reads, report, appoint } = await start(t);
    const bob = await appoint('admin', 'bob');
    const cleo = await appoint('admin', 'cleo');
    const officer = await appoint('security-officer', 'sven');
    const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
    await cluster.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
    const warned = async () =>
      Array.from((await as(admin)('status')).out.matchAll(/reported key of (\w+)/g), ([, name]) => name);
    const approve = async (leaf: unknown): Promise<void> => {
      const { sha256 } = (await as(bob)('approval', 'show', String(leaf), '-o', 'json')).json();
      t.is((await as(bob)('approval', 'approve', String(leaf), '--sha256', String(sha256))).code, 0);
    };

    t.regex((await report(officer, cleo)).out, /none\nSTILL ACCEPTED .*until the suspension is confirmed/);
    for (const holder of [bob, admin])
      t.regex((await report(officer, holder)).out, /WAITS.*\n.*none\nSTILL ACCEPTED .*is not suspended/);
    t.deepEqual(await Promise.all([admin, bob, cleo].map(reads)), [true, true, true]);
    t.deepEqual(await warned(), [admin.name, 'bob', 'cleo']);

    await cluster.order({ command: 'suspendPerson', name: 'sven', reason: '' });
    const { spki } = cluster.files.enrol('admin', 'next-key').signer;
    await approve((await cluster.order({ command: 'rotatePerson', name: 'cleo', spki, reason: '' })).leaf);
    t.deepEqual([await reads(officer), await reads(cleo)], [false, false]);
    t.deepEqual(await warned(), [admin.name, 'bob']);
  },
);
