/** Tests backups of real nodes while a TSA is audited. Every site is then lost, and the TAA is restored from a backup and the keys in it. */

import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { TsaClient, VerifiedCertificate } from '#sdk/index.js';
import { directoryFor } from '../../support/directory-for.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { newNode } from '../../support/cluster/new-node.js';
import { LAST_RELEASE, releasedProgram } from '../../support/cluster/builds/released-program.js';
import { until } from '../../support/cluster/until.js';
import { hasRestic, resticRepository } from '../../support/node/runtime/restic.js';
import '../../support/platform/pki/decryption-cache.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';

const program = join(import.meta.dirname, '../../../cmd/taad.js');

async function taad(...args: string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args]);
  return stderr + stdout;
}

/** A TSA's program, and all that its SDK has told it. */
function watched(client: TsaClient) {
  const seen = { client, audits: [] as number[], errors: [] as string[], topics: [] as string[] };
  client.on('certificate', ({ sequence }) => seen.audits.push(sequence));
  client.on('error', ({ message }) => seen.errors.push(message));
  client.on('notice', ({ topic }) => seen.topics.push(topic));
  return seen;
}

test('a backup brings the authority back when every site is lost', async (t) => {
  t.timeout(10 * 60_000);
  const directory = directoryFor(t, 'taa-backups-');
  const at = (...names: string[]): string => join(directory, ...names);
  const store = { trimSeconds: 2, syncSeconds: 1 };
  const cluster = await LabCluster.start({
    directory,
    policy: LAB_POLICY,
    store,
    process: withShortTimers(),
  });
  t.teardown(() => cluster.close());
  const ports = new Map(cluster.ports);
  const run = commandLine(cluster, { ports });
  const admin = async (...args: string[]): Promise<string> => {
    const { code, out, err } = await run(...args);
    if (code !== 0) throw new Error(`taactl ${args.join(' ')}: ${out}${err}`);
    return out;
  };
  const config = (node: string): string[] => ['--config', at('nodes', node, 'taad.yaml')];
  const backUp = (node: string, ...more: string[]): Promise<string> =>
    taad('backup', ...config(node), '--to', at(`backup-${node}`), ...more);
  const certificates: VerifiedCertificate[] = [];
  const plain = await cluster.register('tsa');
  const current = await cluster.register('new-sdk');
  const earlier = await cluster.register('old-sdk');
  const { sdk } = await releasedProgram(LAST_RELEASE);
  const storeOf = (name: string): string => at('clients', name, 'store');
  mkdirSync(storeOf('old-sdk'), { recursive: true });
  const connectBoth = (endpoints = cluster.clientEndpoints()) => {
    const trust = { cluster: cluster.files.plan.clusterId, trust: cluster.files.genesis };
    const both = [
      watched(cluster.connectTsa(current, { endpoints })),
      watched(sdk.connect({ ...trust, endpoints, tls: earlier.pem, store: storeOf('old-sdk') })),
    ] as const;
    for (const { client } of both) t.teardown(() => client.close());
    return both;
  };
  const tsa = cluster.connectTsa(plain);
  t.teardown(() => tsa.close());
  tsa.on('certificate', (certificate) => certificates.push(certificate));
  tsa.on('error', () => undefined);
  writeFileSync(at('plan.pdf'), 'the plan');
  writeFileSync(at('list.csv'), 'kind,title,files\ntraining,Training,plan.pdf\n');
  await admin('register', 'import', at('list.csv'));
  await until('a certificate', () => certificates.length > 0);

  writeFileSync(at('safe.pass'), 'a long sentence\n', { mode: 0o600 });
  const withKeys = ['--keys-passphrase-file', at('safe.pass')];
  for (const said of await Promise.all(['tokyo', 'osaka'].map((node) => backUp(node, ...withKeys))))
    t.regex(said, /and 2 documents\n/);
  t.notRegex(await backUp('osaka'), /log keys/);
  t.regex(await admin('audit', 'tail', '--type', 'backupMade'), /backupMade/);
  t.regex(await admin('audit', 'verify', '--data-dir', at('backup-osaka')), /intact[^]*from the snapshot/);

  await t.throwsAsync(taad('backup', ...config('osaka'), '--to', at('unmounted/backup')));
  await until('the alarm about the failed backup', async () =>
    /^backups .*osaka \d+ min \(the last run failed\)[^]*osaka: BACKUP_FAILED: .*BACKUP_PLACE_UNFIT/m.test(
      await admin('status'),
    ),
  );
  const metrics = await fetch(`http://127.0.0.1:${ports.get('osaka')?.metrics}/metrics`);
  t.regex(await metrics.text(), /^taa_storage_backup_failed\{kind="local"\} 1$/m);
  const doctor = await run('doctor', '--bundle', at('support.json'));
  t.is(doctor.code, 1, doctor.err);
  t.regex(doctor.out, /^backups +PROBLEM[^]*^\[backups\] osaka: BACKUP_FAILED/m);
  t.notRegex(readFileSync(at('support.json'), 'utf8'), /127\.0\.0\.1|unmounted|-sdk|BEGIN/);

  const safes = ['tokyo', 'osaka'].map((node) => at(`backup-${node}/keys`, node));
  const drill = ['drill', 'restore', '--from', at('backup-osaka'), ...withKeys];
  const failed = await run(...drill, '--keys', ...safes.slice(1));
  t.regex(failed.err, /FAILED: .*2 voters at 2 sites, not only of osaka\n.*add --entry 2\n/);
  await admin(...drill, '--keys', ...safes, '--entry', '2');
  t.like(JSON.parse(await admin('register', 'show', '2', '-o', 'json')), {
    kind: 'drill-restore',
    stage: 'held',
    standing: 'closed',
    documents: [{ name: 'protocol-1.txt' }, { name: 'protocol-2.txt' }],
  });

  cpSync(at('backup-osaka'), at('damaged'), { recursive: true });
  const key = at('damaged/keys/osaka/log.key');
  writeFileSync(
    key,
    readFileSync(key).map((byte, i) => (i === 200 ? byte ^ 1 : byte)),
  );
  const damaged = await run(
    'drill',
    'restore',
    '--from',
    at('damaged'),
    ...withKeys,
    '--keys',
    at('damaged/keys/osaka'),
  );
  t.regex(damaged.err, /FAILED: the backup is damaged: \S+keys\/osaka\/log\.key does not match its checksum/);

  writeFileSync(
    at('unit.der'),
    createUnit('Unit', { notBefore: 1_700_000_000, notAfter: 4_000_000_000 }).certificate,
  );
  await admin('client', 'add-unit', 'tsa', at('unit.der'));
  const backedUp = Number(/holds (\d+) records/.exec(await backUp('tokyo'))?.[1]);
  for (const node of ['tokyo', 'osaka'])
    cpSync(at(`backup-${node}/keys`, node), at('safe', node), { recursive: true });
  // With restic, the site's backup is lost too, and only the repository and the safe are left.
  const repository = hasRestic ? await resticRepository(at('repository')) : null;
  if (repository !== null) {
    const paths = ['--data-dir', at('nodes/tokyo/data'), '--from', at('backup-tokyo')];
    await promisify(execFile)(process.execPath, [program, 'offsite', ...paths, '--keep-days', '28'], {
      env: repository.remote,
    });
    for (const lost of ['backup-tokyo', 'backup-osaka', 'repository.cache'])
      rmSync(at(lost), { recursive: true });
  }
  for (const order of ['stop', 'release']) await admin('client', order, 'tsa', '--reason', 'a drill');
  // A busy TSA may still be fetching older certificates, so their number says nothing.
  const isLater = ({ serial }: VerifiedCertificate): boolean => serial >= backedUp;
  const afterOrders = Number((await cluster.status()).value.logSize);
  await until('certificates that no backup has', () => certificates.filter(isLater).length > 1);
  // Both may be older than the orders, of which only a later one tells.
  await until('a certificate after the orders', () =>
    certificates.some(({ serial }) => serial >= afterOrders),
  );

  const stopped = connectBoth();
  await until('their certificates', () => stopped.every(({ audits }) => audits.length > 0));
  const isStopped = (name: string): boolean => existsSync(join(storeOf(name), 'STOP'));
  await admin('client', 'stop', 'new-sdk', '--reason', 'contract ended');
  await until('a stop that no backup has', () => isStopped('new-sdk'));

  await admin('key', 'compromise', at('unit.der'), '--reason', 'theft', '--out', directory);
  await admin(
    'doubt',
    'add',
    '--device',
    'tsa',
    '--since',
    '2026-01-01',
    '--until',
    '2026-01-02',
    '--reason',
    'a wrong clock',
  );
  mkdirSync(at('kept'));
  await admin('cert', 'get', 'tsa', '--doubts-only', '--out', at('kept/tsa'));
  await admin('archive', 'export', at('kept/archive'));
  writeFileSync(at('kept/notes.txt'), 'flooded');

  await Promise.all([tsa, ...stopped.map(({ client }) => client)].map((client) => client.close()));
  await Promise.all(cluster.names.map((node) => cluster.process(node).kill()));
  for (const node of ['osaka', 'fukuoka']) ports.delete(node);
  for (const name of ['data', 'keys']) rmSync(at('nodes/tokyo', name), { recursive: true });
  cpSync(at('safe/tokyo'), at('nodes/tokyo/keys'), { recursive: true });
  await repository?.restic('restore', 'latest', '--target', at('backup-tokyo'));
  // Its configuration is made from that of tokyo, whose keys are about to become encrypted.
  const nagoya = await newNode(cluster, 'nagoya', 'nagoya', ['tokyo']);
  const model = parse(readFileSync(at('nodes/tokyo/taad.yaml'), 'utf8')) as object;
  const keys = { directory: 'keys', passphraseFile: at('safe.pass'), tlsCertificate: 'keys/tls.crt' };
  writeFileSync(at('nodes/tokyo/taad.yaml'), stringify({ ...model, keys }));
  const receipts = readdirSync(at('clients/tsa/store'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.receipt'))
    .map((name) => at('clients/tsa/store', name));
  const restored = await taad(
    'restore',
    ...config('tokyo'),
    '--from',
    at('backup-tokyo'),
    '--checkpoint',
    ...receipts,
  );
  t.regex(restored, /contained: [^]*LOST: records \d+ to \d+\. \S+\.receipt/);

  await t.throwsAsync(cluster.startNode('tokyo'), { message: /DIRECTORY_AWAITS_RECOVERY/ });
  writeFileSync(at('outline.yaml'), await taad('recover', ...config('tokyo')));
  await admin('recovery', 'order', at('outline.yaml'), '--reason', 'flood', '--out', at('recovery.taa'));
  for (const node of ['tokyo', 'osaka']) {
    const safe = ['--keys', at('safe', node), ...withKeys];
    await admin('recovery', 'sign', at('recovery.taa'), '--member', node, ...safe);
  }
  t.regex(await taad('recover', ...config('tokyo'), '--recovery', at('recovery.taa')), /goes on alone/);
  cluster.launch('tokyo');
  await until('the start of the survivor', async () =>
    /recovery +tokyo went on alone/.test(await admin('audit', 'verify')),
  );
  t.regex(await admin('register', 'list'), /Training/);

  // The survivor is not ready, and says why to operators and TSAs.
  const endpoints = cluster.clientEndpoints().filter(({ node }) => node === 'tokyo');
  const [newSdk, oldSdk] = connectBoth(endpoints);
  const hasHeard = (tsa: typeof newSdk, text: RegExp): boolean =>
    tsa.errors.some((error) => text.test(error));
  await until('the reason', () => [newSdk, oldSdk].every((each) => hasHeard(each, /^SECOND_MEMBER_NEEDED/)));
  const ready = await fetch(`http://127.0.0.1:${cluster.ports.get('tokyo')?.metrics}/readyz`);
  t.is(ready.status, 503);
  t.regex(await ready.text(), /SECOND_MEMBER_NEEDED/);
  t.regex((await run('status')).out, /add a second member/);
  const joining = nagoya.process();
  t.teardown(() => joining.kill());
  t.teardown(() => {
    for (const file of t.passed ? [] : [cluster.logFile('tokyo'), joining.options.logFile])
      t.log(readFileSync(file, 'utf8').slice(-2_000));
  });
  await until(
    'the order of nagoya',
    async () => (await run('node', 'add', nagoya.memberFile, '--address', nagoya.address)).code === 0,
  );
  ports.set('nagoya', nagoya.ports);

  // Both are held before Welcome, and the stop stays.
  await until('the hold', () => [newSdk, oldSdk].every((each) => hasHeard(each, /^CLIENT_HELD/)));
  t.true(isStopped('new-sdk'));

  // The archive and the doubts file each bring the lost reports back, and nothing is released without them.
  t.regex((await run('status')).out, /may have lost doubts/);
  const bothReports =
    /LOST REPORT +key \w+ was reported stolen.*\nLOST REPORT +the clock of d-\w+ was in doubt/;
  for (const file of ['archive', 'tsa.doubts'])
    t.regex(await admin('recovery', 'review', '--receipts', at('kept', file)), bothReports);
  const reentered = await admin(
    'recovery',
    'reenter',
    '--receipts',
    at('kept/tsa.doubts'),
    at('kept/notes.txt'),
    at('backup-tokyo'),
  );
  t.regex(
    reentered,
    /not used +\S+notes.txt: it is not a receipt.*\nnot used +\S+backup-tokyo: it holds no record/,
  );
  t.notRegex(await admin('recovery', 'review', '--receipts', at('kept')), /LOST REPORT/);
  const [, added = ''] = /unitKey +tsa.*\n *(\d+) +wrongTime +tsa/.exec(await admin('doubt', 'list')) ?? [];
  await admin('doubt', 'confirm', added, '--reason', 'checked');
  t.regex(await admin('doubt', 'show', added), /confirmed at[^]*Every token of the device/);

  const review = await admin('recovery', 'review', '--receipts', at('clients'));
  t.regex(review, /held +3 of 3 devices\nincident +\d+, for all subscribers/);
  t.regex(review, /new-sdk +held .*OBEYS A LOST STOP \(order \d+: contract ended\)/);
  t.regex(review, /old-sdk +held .*reports no lost stop/);
  t.regex(
    review,
    /\ntsa +held .*\d+ lost receipts, audits \d+ to \d+.*LOST STOPS, RELEASES OR REFUSED KEYS: 2/,
  );
  const release = ['recovery', 'release', '--reason', 'checked', '--confirm'];
  t.regex((await run(...release, '0000-0000', '--all')).err, /--confirm is not the code/);
  release.push(/--confirm (\S+)/.exec(review)?.[1] ?? '');
  t.regex((await run(...release, '--all')).err, /the same --receipts/);
  release.splice(2, 0, '--receipts', at('clients'));
  t.regex((await run('client', 'release', 'tsa', '--reason', 'habit')).err, /DEVICE_HELD/);
  writeFileSync(at('devices.csv'), '\ufeff機器,備考\r\nＴＳＡ,東京\r\nold-sdk,\r\nnew-sdk,\r\n');
  t.regex(
    await admin(...release, '--list', at('devices.csv'), '--dry-run'),
    /releaseHeld[^]*nothing was signed/,
  );
  writeFileSync(at('excel.csv'), '\x8b\x40\x8a\xed\r\nold-sdk\r\n', 'latin1');
  const fromExcel = [...release, '--list', at('excel.csv'), '--dry-run'];
  t.regex((await run(...fromExcel)).err, /not Unicode at line 1/);
  t.regex(await admin(...fromExcel, '--encoding', 'shift_jis'), /releaseHeld/);
  const partly = await run(...release, '--list', at('devices.csv'));
  t.regex(
    partly.out,
    /hold ended +tsa \(.*\nhold ended +old-sdk \(.*\nnot released +new-sdk: it obeys a lost stop/,
  );
  t.is(partly.code, 6);
  t.like(JSON.parse(await admin('doubt', 'list', '-o', 'json')), { complete: true });

  // The released SDK works again, under numbers that it has never seen, and hears of the loss.
  await until(
    'its certificate and the notice',
    () => oldSdk.audits.length > 0 && oldSdk.topics.includes('recordsLost'),
  );
  t.true((oldSdk.audits[0] ?? 0) > 1_000_000);

  // The lost stop ends only by a release of its own.
  await admin('client', 'stop', 'new-sdk', '--reason', 'entered again');
  await admin(...release, 'new-sdk');
  await until('the new stop', () =>
    /entered again/.test(readFileSync(join(storeOf('new-sdk'), 'STOP'), 'latin1')),
  );
  t.deepEqual(newSdk.audits, []);
  await admin('client', 'release', 'new-sdk', '--reason', 'renewed');
  await until('its certificate', () => newSdk.audits.length > 0 && !isStopped('new-sdk'));
  t.regex(await admin('audit', 'verify'), /recovery +tokyo went on alone/);
});
