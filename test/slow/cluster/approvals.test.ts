/** Tests in a running cluster that one administrator's order waits until a second administrator has seen and signed it. */

import { execFileSync } from 'node:child_process';
import { createPrivateKey, createPublicKey } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { readCertificateFile } from '#operations/cluster-client/credentials.js';
import { taactl } from '../../support/taactl/run.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { fingerprintOf } from '#operations/cluster-client/answers.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';

let directory: string;
let cluster: LabCluster;
let bob: CertificateHolder;

const file = (name: string): string => join(directory, name);
/** Of the order that `approval show` has shown. */
const hashIn = (shown: string): string => /--sha256 ([0-9a-f]{64})$/m.exec(shown)?.[1] ?? '';

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'approvals-'));
  cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    process: withShortTimers(),
  });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

test.serial(
  'a node gets a new certificate for its issuing key, and nothing on its host changes',
  async (t) => {
    const asAdmin = commandLine(cluster);
    const [name = ''] = cluster.names;
    const key = readFileSync(join(file('cluster'), 'nodes', name, 'keys', 'issuing.key'));
    const publicKey = createPublicKey(createPrivateKey(key)).export({ type: 'spki', format: 'pem' });
    writeFileSync(file('issuing.pub'), publicKey);
    const authority = ['--authority', file('cluster'), '--cluster', cluster.files.plan.clusterId, '--lab'];
    const made = await taactl([
      'ca',
      'renew-issuing',
      file('issuing.pub'),
      '--name',
      name,
      '--out',
      directory,
      ...authority,
    ]);
    t.is(made.code, 0, made.err);
    const renewed = await asAdmin('node', 'renew-issuing', file(`${name}-issuing.crt`));
    t.is(renewed.code, 0, renewed.err);
    const wrong = await asAdmin('node', 'renew-issuing', cluster.files.administrator.files.certificate);
    t.regex(wrong.err, /MEMBER_UNKNOWN/);

    const out = file('new-key');
    const fresh = await taactl(['ca', 'renew-issuing', '--name', name, '--out', out, ...authority]);
    t.is(fresh.code, 0, fresh.err);
    const keys = join(file('cluster'), 'nodes', name, 'keys');
    copyFileSync(join(out, `${name}-issuing.key`), join(keys, 'issuing.next.key'));
    const replaced = await asAdmin('node', 'renew-issuing', join(out, `${name}-issuing.crt`));
    t.is(replaced.code, 0, replaced.err);
    await until('the old key to be gone', () => !readdirSync(keys).includes('issuing.next.key'));
    await until('the record of that', async () =>
      (await asAdmin('audit', 'tail', '--type', 'keyDestroyed')).out.includes('keyDestroyed'),
    );
    t.deepEqual(readdirSync(keys).sort(), ['issuing.key', 'log.key', 'tls.key']);
    t.deepEqual(readFileSync(join(keys, 'issuing.key')), readFileSync(join(out, `${name}-issuing.key`)));
    const status = await asAdmin('status', '-o', 'json');
    t.notRegex(status.out, /NO_ISSUING_KEY/);
    t.regex((await asAdmin('node', 'renew-issuing', file(`${name}-issuing.crt`))).err, /KEY_USED/);
  },
);

test.serial('one command refuses a stolen key everywhere', async (t) => {
  const asAdmin = commandLine(cluster);
  const tsa = cluster.files.enrol('client', 'tsa-1').files.certificate;
  const mika = cluster.files.enrol('operator', 'mika').files.certificate;
  const unit = ['-keyout', file('unit.key'), '-out', file('unit.pem'), '-subj', '/CN=Time-stamping unit 7'];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...unit], { stdio: 'ignore' });
  chmodSync(file('unit.key'), 0o600);
  t.is((await asAdmin('client', 'register', '--client-cert', tsa, '--subscriber', 's-1')).code, 0);
  t.is((await asAdmin('client', 'add-unit', 'tsa-1', file('unit.pem'))).code, 0);
  t.is((await asAdmin('person', 'register', mika)).code, 0);
  const report = (key: string, ...more: readonly string[]) =>
    asAdmin('key', 'compromise', key, '--reason', 'the safe was open', '-o', 'json', ...more);

  const out = file('requests');
  const ofUnit = await report(file('unit.pem'), '--private-key', file('unit.key'), '--out', out);
  t.is(ofUnit.code, 0, ofUnit.err);
  t.is(readdirSync(out).length, 2, 'a letter and a proof for the authority that issued it');
  t.deepEqual(ofUnit.json()['notAppliedYet'], []);
  t.regex((await asAdmin('client', 'add-unit', 'tsa-1', file('unit.pem'))).err, /KEY_COMPROMISED/);

  const ofDevice = await report(tsa, '--since', '2026-01-01');
  t.is(ofDevice.code, 0, ofDevice.err);
  const commands = (ran: typeof ofDevice) =>
    (ran.json()['orders'] as readonly { readonly command: string }[]).map(({ command }) => command);
  t.deepEqual(commands(ofDevice), ['revokeCredential', 'compromiseKey']);
  t.deepEqual(ofDevice.json()['revocationRequest'], [], 'the cluster’s own authority issued it');
  const again = await report(tsa);
  t.is(again.code, 0, 'whoever was interrupted gives it again');

  t.deepEqual(commands(await report(mika)), ['compromiseKey', 'suspendPerson']);
  t.regex((await asAdmin('person', 'restore', 'mika', '--reason', 'back')).err, /KEY_COMPROMISED/);

  const [name = ''] = cluster.names;
  const key = readFileSync(join(file('cluster'), 'nodes', name, 'keys', 'issuing.key'));
  const publicKey = createPublicKey(createPrivateKey(key)).export({ type: 'spki', format: 'pem' });
  writeFileSync(file('present.pub'), publicKey);
  const ofNode = await report(file('present.pub'));
  t.is(ofNode.code, 0, ofNode.err);
  t.regex((await asAdmin('status')).out, /NO_ISSUING_KEY/);
  t.is((await report('no-such-file')).code, 2);
  t.regex((await report(tsa, '--since', '2999-01-01')).err, /--since/);
});

test.serial(
  'an order waits for the other administrator, who sees what it would change, and signs or rejects it',
  async (t) => {
    const asAdmin = commandLine(cluster);
    bob = cluster.files.enrol('admin', 'bob');
    const asBob = commandLine(cluster, { holder: bob });
    t.is((await asAdmin('person', 'register', bob.files.certificate)).code, 0);
    writeFileSync(file('two.yaml'), 'approvals:\n  permits: 2\n');
    const two = await asAdmin('policy', 'change', file('two.yaml'), '--based-on', '1');
    t.is(two.code, 0, two.err);
    t.regex((await asBob('policy', 'show')).out, /signatures: permits +2, approved by admin/);

    writeFileSync(file('limit.yaml'), 'audit:\n  limit: 400ms\n');
    const order = await asAdmin('policy', 'change', file('limit.yaml'), '--based-on', '2', '-o', 'json');
    t.is(order.code, 7, order.err);
    t.is(order.json()['missingSignatures'], 1);
    t.deepEqual(order.json()['approvers'], ['bob']);
    const number = order.json()['waiting'] as string;
    t.regex((await asBob('approval', 'list')).out, new RegExp(`${number} +setClusterPolicy +\\S+ +- +2`));
    const shown = await asBob('approval', 'show', number);
    t.regex(shown.out, /limit +500 ms → 400 ms/);
    const seen = ['approval', 'approve', number, '--sha256', hashIn(shown.out)];
    t.regex((await asAdmin(...seen)).err, /SIGNED_ALREADY/);
    t.regex((await asBob(...seen.slice(0, -1), '00'.repeat(32))).err, /OTHER_ORDER/);
    const approved = await asBob(...seen);
    t.is(approved.code, 0, approved.err);
    t.regex((await asBob('policy', 'show')).out, /version +3/);
    t.is((await asBob(...seen)).code, 1, 'it is over');
    t.regex((await asBob('approval', 'show', number)).out, /waits +no longer/);

    const olga = cluster.files.enrol('operator', 'olga');
    const appointed = await asBob('person', 'register', olga.files.certificate);
    t.regex(
      appointed.out,
      /waits for +1 more signature: taactl approval show \d+\nwho can approve +administrator\nwaits until +20/,
    );
    t.notRegex(appointed.out, /^person/m, 'nobody is appointed yet');
    const [, next = ''] = /show (\d+)/.exec(appointed.out) ?? [];
    const fingerprint = fingerprintOf(readCertificateFile(olga.files.certificate).certificate.spki);
    const key = (await asAdmin('approval', 'show', next)).out;
    t.regex(
      key,
      new RegExp(`^name +olga\nrole +operator\nkey +SHA-256 ${fingerprint}$`, 'm'),
      'whose key it is',
    );
    t.is((await asAdmin('approval', 'reject', next, '--reason', 'who is she?')).code, 0);
    t.notRegex((await asAdmin('person', 'list')).out, /olga/);
    t.is((await asAdmin('approval', 'show', '0')).code, 1);
  },
);

test.serial('a suspension with too short a notice is refused to its author, also in a dry run', async (t) => {
  const asAdmin = commandLine(cluster);
  const suspend = (days: number, ...more: readonly string[]) => {
    const from = new Date(Date.now() + days * 86_400_000).toISOString();
    return asAdmin('service', 'suspend', '--all', '--from', from, '--reason', 'power', ...more);
  };
  for (const { code, err } of [await suspend(6, '--dry-run'), await suspend(6)])
    t.true(code === 1 && err.includes('NOTICE_TOO_SHORT'), err);
  t.notRegex((await asAdmin('approval', 'list')).out, /suspendService/);

  t.like((await suspend(8, '--dry-run', '-o', 'json')).json(), { checked: true });
  const number = (await suspend(8, '-o', 'json')).json()['waiting'] as string;
  const { out } = await asAdmin('approval', 'show', number);
  t.regex(out, /^approve by +20.*too short a notice$/m);
  t.notRegex(out, /^(expires|waits until|WOULD BE REFUSED)/m, 'there is one deadline');
  t.is((await asAdmin('approval', 'withdraw', number, '--reason', 'postponed')).code, 0);

  const needless = await asAdmin('client', 'release', 'tsa-1', '--reason', 'repaired', '-o', 'json');
  t.regex(needless.err, /would refuse this order now.*NOT_STOPPED/);
  const waiting = needless.json()['waiting'] as string;
  t.regex((await asAdmin('approval', 'show', waiting)).out, /^WOULD BE REFUSED +NOT_STOPPED/m);
  t.is((await asAdmin('approval', 'withdraw', waiting, '--reason', 'needless')).code, 0);
});

test.serial('whoever suspends herself, or replaces her own key, is told that it took effect', async (t) => {
  const asAdmin = commandLine(cluster);
  const eve = cluster.files.enrol('admin', 'eve');
  const asEve = commandLine(cluster, { holder: eve });
  const order = await asAdmin('person', 'register', eve.files.certificate, '-o', 'json');
  t.is(order.code, 7, order.err);
  const number = order.json()['waiting'] as string;
  const asBob = commandLine(cluster, { holder: bob });
  const shown = await asBob('approval', 'show', number);
  t.is((await asBob('approval', 'approve', number, '--sha256', hashIn(shown.out))).code, 0);
  const suspended = await asEve('person', 'suspend', 'eve', '--reason', 'key lost', '-o', 'json');
  t.is(suspended.code, 0, suspended.err);
  t.is(suspended.json()['command'], 'suspendPerson');
  t.is((await asEve('person', 'list')).code, 5);
});

test.serial(
  'a suspension by one person needs confirmation, and an order that would now stop all certificates cannot be approved',
  async (t) => {
    const asAdmin = commandLine(cluster);
    const asBob = commandLine(cluster, { holder: bob });
    const jun = cluster.files.enrol('admin', 'jun');
    const waitsFor = async (...order: readonly string[]): Promise<readonly string[]> => {
      const given = await asAdmin(...order);
      t.is(given.code, 7, given.err);
      const number = /show (\d+)/.exec(given.out)?.[1] ?? '';
      return [
        'approval',
        'approve',
        number,
        '--sha256',
        hashIn((await asBob('approval', 'show', number)).out),
      ];
    };
    t.is((await asBob(...(await waitsFor('person', 'register', jun.files.certificate)))).code, 0);
    const suspended = await asAdmin('person', 'suspend', 'jun', '--reason', 'key stolen');
    t.regex(suspended.out, /UNCONFIRMED +jun still votes .*: taactl person suspend jun/);
    t.regex((await asBob('person', 'list')).out, /^jun +admin +unconfirmed/m);
    t.is((await asBob(...(await waitsFor('person', 'suspend', 'jun', '--reason', 'key stolen')))).code, 0);
    t.regex((await asBob('person', 'list')).out, /^jun +admin +yes/m);

    const [, lost = '', closing = ''] = cluster.names;
    const removal = await waitsFor('node', 'remove', closing, '--reason', 'the site closes');
    await cluster.process(lost).kill();
    let refused = '';
    // Only the leader knows who is down, and only after a while; until then nothing may be approved here.
    await until('the refusal', async () => {
      const members = await asBob('node', 'list', '-o', 'json');
      const down = JSON.stringify(members.json()).includes('"recentlyActive":false');
      if (down) refused = (await asBob(...removal)).err;
      return refused.includes('TOO_FEW_SIGN');
    });
    t.regex(refused, new RegExp(`TOO_FEW_SIGN.* until ${lost} is back`));
    t.regex((await asBob('approval', 'list')).out, /removeNode/, 'it still waits');
  },
);
