/** Backups of real nodes while a TSA is audited. Every site is lost, and the authority goes on from a backup and the keys in it. */

import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { LabCluster } from '../../src/lab/lab-cluster.js';
import { LAB_POLICY } from '../../src/lab/laboratory.js';
import type { VerifiedCertificate } from '../../src/sdk/index.js';
import { directoryFor } from '../directory-for.js';
import { commandLine } from './command-line.js';
import { until } from './until.js';

async function taad(...args: string[]): Promise<string> {
  const program = join(import.meta.dirname, '../../cmd/taad.js');
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args]);
  return stderr + stdout;
}

test('a backup brings the authority back when every site is lost', async (t) => {
  t.timeout(10 * 60_000);
  const directory = directoryFor(t, 'taa-backups-');
  const at = (...names: string[]): string => join(directory, ...names);
  const store = { trimSeconds: 2, syncSeconds: 1 };
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, store });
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
  const tsa = cluster.connectTsa(await cluster.register('tsa'));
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
  await until('a quorum of keys on record', async () => !(await backUp('osaka')).includes('log keys'));
  t.regex(await admin('audit', 'tail', '--type', 'backupMade'), /backupMade/);
  t.regex(await admin('audit', 'verify', '--data-dir', at('backup-osaka')), /intact[^]*from the snapshot/);

  const safes = ['tokyo', 'osaka'].map((node) => at(`backup-${node}/keys`, node));
  const drill = ['drill', 'restore', '--from', at('backup-osaka'), ...withKeys];
  const failed = await run(...drill, '--keys', ...safes.slice(1));
  t.regex(failed.err, /FAILED: .*2 voters at 2 sites, not only of osaka\n.*add --entry 2\n/);
  await admin(...drill, '--keys', ...safes, '--entry', '2');
  t.like(JSON.parse(await admin('register', 'show', '2', '-o', 'json')), {
    ...{ kind: 'drill-restore', stage: 'held', standing: 'closed' },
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

  await backUp('tokyo');
  const before = certificates.length;
  await until('certificates that no backup has', () => certificates.length > before + 1);

  await tsa.close();
  await Promise.all(cluster.names.map((node) => cluster.process(node).kill()));
  for (const node of ['osaka', 'fukuoka']) ports.delete(node);
  for (const name of ['data', 'keys']) rmSync(at('nodes/tokyo', name), { recursive: true });
  cpSync(at('backup-tokyo/keys/tokyo'), at('nodes/tokyo/keys'), { recursive: true });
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
    const safe = ['--keys', at(`backup-${node}/keys`, node), ...withKeys];
    await admin('recovery', 'sign', at('recovery.taa'), '--member', node, ...safe);
  }
  t.regex(await taad('recover', ...config('tokyo'), '--recovery', at('recovery.taa')), /goes on alone/);
  await cluster.startNode('tokyo');
  await until('the published recovery', async () =>
    /recovery +tokyo went on alone/.test(await admin('audit', 'verify')),
  );
  t.regex(await admin('register', 'list'), /Training/);
});
