/** Tests that the SDK of the last release follows a node replacement that two administrators sign with smart cards. SoftHSM2 stands in for the cards. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { until } from '../../../support/cluster/until.js';
import { SoftHsm, hasSoftHsm } from '../../../support/hsm/softhsm.js';
import { needs } from '../../../support/needs.js';
import { generateSigner } from '../../../support/platform/pki/generate-signer.js';
import type { Ran } from '../../../support/taactl/run.js';

const withCards = hasSoftHsm ? test : needs('SoftHSM', test.skip);

function succeeded(ran: Ran): Ran {
  if (ran.code !== 0) throw new Error(ran.err + ran.out);
  return ran;
}

withCards('a node replacement that two cards sign is followed by the SDK of the last release', async (t) => {
  t.timeout(15 * 60_000);
  const base = mkdtempSync(join(tmpdir(), 'taa-cards-'));
  t.teardown(() => rmSync(base, { recursive: true, force: true }));
  // The release may have to be built first, and no node need run meanwhile.
  const { sdk } = await releasedProgram(LAST_RELEASE);
  const hsm = new SoftHsm(join(base, 'hsm'));
  const cluster = await LabCluster.start({ directory: join(base, 'cluster'), policy: LAB_POLICY });
  t.teardown(() => cluster.close());

  const personOf = (holder: CertificateHolder) => {
    const card = hsm.initToken(holder.name);
    const uri = card.uri('orders');
    generateSigner(uri, 'ecdsa-p256');
    const withFile = commandLine(cluster, { holder });
    const withCard = (...args: string[]) => withFile(...args, '--signing-key', uri);
    const rotate = () =>
      withFile('person', 'rotate', holder.files.certificate, '--new-signing-key', uri, '--reason', 'a card');
    return { name: holder.name, card, withFile, withCard, rotate };
  };
  const second = cluster.files.enrol('admin', 'second');
  const ada = personOf(cluster.files.administrator);
  const bob = personOf(second);
  const approve = async (approver: typeof ada, proposal: Ran): Promise<void> => {
    t.is(proposal.code, 7, proposal.err);
    const number = /approval show (\d+)/.exec(proposal.out + proposal.err)?.[1] ?? '';
    const hash =
      /--sha256 (\w{64})/.exec((await approver.withCard('approval', 'show', number)).out)?.[1] ?? '';
    succeeded(await approver.withCard('approval', 'approve', number, '--sha256', hash, '--force'));
  };

  succeeded(await ada.rotate());
  const register = ['person', 'register', second.files.certificate];
  t.regex((await ada.withFile(...register)).err, /SIGNATURE_INVALID.*--signing-key/);
  ada.card.unplug();
  t.regex(succeeded(await ada.withCard('person', 'list', '-o', 'json')).out, /"tlsKeySha256": "\w{64}"/);
  t.regex((await ada.withCard(...register)).err, /token/);
  ada.card.plugIn();
  succeeded(await ada.withCard(...register));
  writeFileSync(join(base, 'two.yaml'), 'approvals: { permits: 2 }\n');
  succeeded(await ada.withCard('policy', 'change', join(base, 'two.yaml'), '--based-on', '1'));
  // Once for the TLS key, and once for the card.
  await approve(ada, await bob.rotate());
  await approve(ada, await bob.rotate());

  // Minutes count only with the registered keys, which are now those on the cards.
  const minutes = join(base, 'minutes');
  generateSigner(join(base, 'old.key'), 'ed25519');
  const destroy = [
    'ceremony',
    'destroy',
    '--people',
    ada.name,
    bob.name,
    '--place',
    'here',
    '--out',
    minutes,
  ];
  const refusalOf = async (key: string) => (await ada.withCard(...destroy, '--keys', key)).err;
  t.regex(await refusalOf(bob.card.uri('orders')), /KEY_IN_USE.* is the key of second/);
  t.regex(await refusalOf(second.files.key), /KEY_IN_USE.* is the TLS key of second/);
  const confirm = /--confirm (\w+)/.exec(await refusalOf(join(base, 'old.key')))?.[1] ?? '';
  succeeded(await ada.withCard(...destroy, '--keys', join(base, 'old.key'), '--confirm', confirm));
  succeeded(await ada.withCard('ceremony', 'sign', minutes, ada.name));
  succeeded(await bob.withFile('ceremony', 'sign', minutes, bob.name));
  t.regex((await ada.withCard('ceremony', 'enter', minutes)).err, /MINUTES_NOT_SIGNED.*second/);
  succeeded(await bob.withCard('ceremony', 'sign', minutes, bob.name));
  succeeded(await ada.withCard('ceremony', 'enter', minutes));

  const holder = cluster.files.enrol('client', 'tsa-1');
  succeeded(
    await ada.withCard('client', 'register', '--client-cert', holder.files.certificate, '--subscriber', 's'),
  );
  const client = sdk.connect({
    cluster: cluster.files.plan.clusterId,
    trust: cluster.files.genesis,
    endpoints: cluster.clientEndpoints(),
    tls: holder.pem,
    store: join(base, 'store'),
  });
  t.teardown(() => client.close());
  const errors: string[] = [];
  client.on('error', ({ code }) => errors.push(code));
  await client.permitted();

  const node = await newNode(cluster, 'osaka-2', 'osaka');
  const process = node.process();
  t.teardown(() => process.kill());
  const replace = [
    'node',
    'replace',
    'osaka',
    node.memberFile,
    '--address',
    node.address,
    '--reason',
    'a new host',
  ];
  // On a busy machine the leader may take a member for silent, and taactl would then refuse.
  await approve(bob, await ada.withCard(...replace, '--force'));
  const step = () => decodeReceipt(client.lastCertificate()?.receipt ?? new Uint8Array(0)).members?.[0];
  await until('a verified certificate under the new members', () => step()?.note != null);
  t.is(step()?.people?.length, 3, 'the receipt carries the appointment and both rotations');
  t.false(errors.includes('VERIFICATION_FAILED'));
  await client.close();
  // The replaced node stops by itself, but stays among the endpoints, as it does in people's contexts.
  await cluster.process('osaka').exited;
  succeeded(await commandLine(cluster)('audit', 'verify'));
});
