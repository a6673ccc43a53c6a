/** Tests the `taactl` commands that register and change audited TSAs, their keys and their policy, in a real cluster. */

import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { isOneSentence, taactl, type Ran } from '../../../support/taactl/run.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { cluster, newFolder } from '../../../support/cluster/shared-cluster.js';

const file = newFolder();
const asAdmin = (...args: string[]): Promise<Ran> => commandLine(cluster)(...args);
let device: string;

test.serial('a device is registered, listed, shown, stopped and released', async (t) => {
  const holder = cluster.files.enrol('client', 'tsa-1');
  writeFileSync(file('details.txt'), '株式会社タイムスタンプ 担当: 山田\n');
  const registered = await asAdmin(
    ...['client', 'register', '--client-cert', holder.files.certificate, '--subscriber', 's-0001'],
    ...['--details', file('details.txt'), '--limit', '250ms', '--certificate-life', '24h', '-o', 'json'],
  );
  t.is(registered.code, 0, registered.err);
  device = registered.json()['device'] as string;
  t.regex(device, /^d-[0-9a-f]{16}$/);

  const shown = (await asAdmin('client', 'show', device, '-o', 'json')).json();
  t.like(shown, {
    device,
    subscriber: 's-0001',
    identity: holder.identity,
    stopped: false,
    lastVerdict: null,
  });
  t.like(shown['policy'], { limitNs: '250000000', certificateLifeNs: '86400000000000' });
  t.regex((await asAdmin('client', 'show', device)).out, /^limit +±250 ms$/m);
  t.regex(
    (await asAdmin('client', 'list')).out,
    new RegExp(`^\\S+ +${device} +s-0001 +not audited yet`, 'm'),
  );

  const stop = await asAdmin('client', 'stop', device, '--reason', '点検');
  t.is(stop.code, 0, stop.err);
  t.like((await asAdmin('client', 'show', device, '-o', 'json')).json(), {
    stopped: true,
    stopReason: '点検',
  });
  t.is((await asAdmin('client', 'stop', device, '--reason', 'again')).code, 1, 'it stands already');
  t.is((await asAdmin('client', 'release', device, '--reason', 'done')).code, 0);

  const again = await asAdmin(
    'client',
    'register',
    '--client-cert',
    holder.files.certificate,
    '--subscriber',
    'x',
  );
  t.is(again.code, 1);
  t.regex(again.err, /ALREADY_REGISTERED/);
});

test.serial('a device that was registered by mistake is taken off the register', async (t) => {
  const { files } = cluster.files.enrol('client', 'tsa-mistaken');
  const register = (): Promise<Ran> =>
    asAdmin(
      ...['client', 'register', '--client-cert', files.certificate, '--subscriber', 's-0002', '-o', 'json'],
    );
  const mistaken = (await register()).json()['device'] as string;
  const taken = await asAdmin('client', 'deregister', mistaken, '--reason', '登録誤り');
  t.is(taken.code, 0, taken.err);
  t.false((await asAdmin('client', 'list')).out.includes(mistaken));
  t.regex((await asAdmin('client', 'deregister', mistaken, '--reason', 'x')).err, /DEVICE_UNKNOWN/);
  t.is((await register()).code, 0, 'the name is free again');
});

test.serial('the keys of a TSA are added, suspended and restored', async (t) => {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(file('next.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  const issue = (name: string): Promise<Ran> =>
    taactl([
      ...[
        'ca',
        'issue',
        '--authority',
        cluster.files.plan.directory,
        '--lab',
        '--role',
        'client',
        '--name',
        name,
      ],
      ...['--cluster', cluster.files.plan.clusterId, '--public-key', file('next.pub'), '--out', file('next')],
    ]);
  for (const name of ['tsa-1', 'stranger']) t.is((await issue(name)).code, 0);
  const unknown = await asAdmin('client', 'add-key', file('next/stranger.crt'));
  t.is(unknown.code, 2);
  t.regex(unknown.err, /no device is registered as taa:.*stranger/);

  const added = await asAdmin('client', 'add-key', file('next/tsa-1.crt'), '-o', 'json');
  t.is(added.code, 0, added.err);
  t.like(added.json(), { command: 'addCredential', device });
  const keys = async () =>
    (await asAdmin('client', 'show', device, '-o', 'json')).json()['keys'] as {
      keySha256: string;
      suspended: boolean;
      compromised: boolean;
    }[];
  const [old = '', next = ''] = (await keys()).map(({ keySha256 }) => keySha256);
  const der = publicKey.export({ type: 'spki', format: 'der' });
  t.is(next, Buffer.from(sha256(new Uint8Array(der))).toString('hex'));

  const suspended = await asAdmin('client', 'suspend-key', device, next.slice(0, 8), '--reason', 'stolen');
  t.is(suspended.code, 0, suspended.err);
  t.deepEqual(await keys(), [
    { keySha256: old, suspended: false, compromised: false },
    { keySha256: next, suspended: true, compromised: false },
  ]);
  t.regex(
    (await asAdmin('client', 'show', device)).out,
    new RegExp(`^key \\(SHA-256\\) +${next} suspended$`, 'm'),
  );
  t.regex((await asAdmin('client', 'add-key', file('next/tsa-1.crt'))).err, /CREDENTIAL_EXISTS/);
  t.is((await asAdmin('client', 'restore-key', device, next, '--reason', 'found')).code, 0);
  const none = await asAdmin('client', 'suspend-key', device, '0'.repeat(64), '--reason', 'x');
  t.is(none.code, 2);
  t.regex(none.err, /no key whose SHA-256 begins with/);
  const copied = ['suspend-key', device, next, '--compromised', '--reason', 'somebody has a copy'];
  t.is((await asAdmin('client', ...copied)).code, 0);
  t.deepEqual((await keys())[1], { keySha256: next, suspended: true, compromised: true });
  t.regex((await asAdmin('client', 'restore-key', device, next, '--reason', 'x')).err, /KEY_COMPROMISED/);
});

test.serial('the policy of the cluster is changed by version, and that of a device as a whole', async (t) => {
  const before = (await asAdmin('policy', 'show', '-o', 'json')).json();
  t.is(before['version'], '1');
  const change = (text: string): Promise<Ran> => {
    writeFileSync(file('change.yaml'), text);
    return asAdmin('policy', 'change', file('change.yaml'), '--based-on', '1');
  };
  for (const [text, says] of [
    ['{}', /changes nothing/],
    ['limit: 1s', /limit is not a known key/],
    ['confirmBy: nobody', /confirmBy: one of peers, reference/],
    ['audit: { limit: 1 }', /not a length of time/],
    ['audit: { interval: 3s }', /an audit every 3 s and a lease of 3 s.*LEASE_EXPIRED/],
    ['{ taaAlarm: 1ns, taaStop: 1ns }', /3 of 3 clocks would stop at once/],
  ] as const) {
    const refused = await change(text);
    t.is(refused.code, 2, refused.err);
    t.regex(refused.err, says);
    t.true(isOneSentence(refused.err), refused.err);
  }
  const changed = await change('audit: { maxDelay: 90ms }\ntaaAlarm: 9ms\n');
  t.is(changed.code, 0, changed.err);
  t.regex(changed.out, /^policy +version 2$/m);
  t.regex((await change('taaAlarm: 8ms')).err, /POLICY_CHANGED/);
  t.deepEqual((await asAdmin('policy', 'show', '-o', 'json')).json(), {
    ...before,
    version: '2',
    versionNumber: 2,
    audit: { ...(before['audit'] as object), maxDelayNs: '90000000', maxDelaySeconds: 0.09 },
    taaAlarmNs: '9000000',
    taaAlarmSeconds: 0.009,
  });
  t.regex((await asAdmin('policy', 'show')).out, /^alarm of a clock +±9 ms$/m);

  for (const stopped of [
    ['--interval', '3s'],
    ['--lease', '1s', '--interval', '500ms'],
  ]) {
    t.regex((await asAdmin('client', 'set-policy', device, ...stopped)).err, /LEASE_EXPIRED/);
  }
  const unsaid = await asAdmin('client', 'set-policy', device);
  t.is(unsaid.code, 2, 'it took back all in which the device differed');
  t.regex(unsaid.err, /give at least one exception, e\.g\. --limit 250ms, or --none/);
  t.is((await asAdmin('client', 'set-policy', device, '--lease', '2500ms')).code, 0);
  const others = await change('audit: { interval: 2800ms }');
  t.regex(others.err, new RegExp(`a lease of 2.5 s, ${device} could not issue`), 'it keeps its own lease');
  const own = await asAdmin('client', 'set-policy', device, '--limit', '240ms');
  t.is(own.code, 0, own.err);
  t.like((await asAdmin('client', 'show', device, '-o', 'json')).json()['policy'], {
    limitNs: '240000000',
    maxDelayNs: '90000000',
    certificateLifeNs: (before['audit'] as { certificateLifeNs: string }).certificateLifeNs,
  });
});
