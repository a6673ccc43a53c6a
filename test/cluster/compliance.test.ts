/** Day 1 of a new TAA, by the remedies of its table; then an examiner gets the export, and a copy gives the same table. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { encodeManifest, summaryOf } from '../../src/compliance/core/manifest.js';
import type { jsonOf } from '../../src/compliance/core/table-json.js';
import { LabCluster } from '../../src/lab/lab-cluster.js';
import { LAB_POLICY } from '../../src/lab/laboratory.js';
import type { TsaClient } from '../../src/sdk/index.js';
import { taactl, type Ran } from '../taactl/run.js';
import { commandLine } from './command-line.js';

type Table = ReturnType<typeof jsonOf>;

const directory = mkdtempSync(join(tmpdir(), 'compliance-'));
const file = (name: string): string => join(directory, name);
const today = new Date().toISOString().slice(0, 10);
let cluster: LabCluster;
let tsa: TsaClient;
let admin: (...args: string[]) => Promise<Ran>;

test.before(async () => {
  cluster = await LabCluster.start({ directory: file('cluster'), policy: LAB_POLICY });
  admin = commandLine(cluster);
  tsa = cluster.connectTsa(await cluster.register('tsa'));
  await tsa.permitted(120_000);
});

test.after.always(async () => {
  await (tsa as TsaClient | undefined)?.close();
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function rowOf(id: string, run = admin): Promise<Table['rows'][number]> {
  const ran = await run('compliance', 'status', id, '-o', 'json');
  const [row] = ran.out === '' ? [] : (ran.json() as unknown as Table).rows;
  if (row === undefined) throw new Error(ran.err);
  return row;
}

async function until(isSo: () => Promise<boolean>): Promise<boolean> {
  for (const end = Date.now() + 120_000; Date.now() < end;) {
    if (await isSo()) return true;
    await delay(300);
  }
  return false;
}

test.serial('papers, daily reports and a stop drill turn their rows green', async (t) => {
  const first = await admin('compliance', 'status');
  t.is(first.code, 1, first.err);
  t.regex(first.out, /^F5 .* - +RED +RED +RED/m);
  t.regex(first.out, /taactl compliance papers > papers\.csv/);
  t.is((await admin('compliance', 'status', 'O11')).code, 2);
  for (const node of cluster.names) process.kill(cluster.process(node).pid, 'SIGHUP');

  writeFileSync(file('<i>検査 済証.txt'), 'inspected\nand found in order\n');
  const list = (await admin('compliance', 'papers')).out;
  writeFileSync(
    file('papers.csv'),
    list.replaceAll(',,,,\r\n', `,administrator,${today},,<i>検査 済証.txt\r\n`),
  );
  const imported = await admin('register', 'import', file('papers.csv'));
  t.is(imported.code, 0, imported.err);
  t.deepEqual((await rowOf('F5')).sites, { fukuoka: 'green', osaka: 'green', tokyo: 'green' });

  const [drill = ''] = (await rowOf('T3')).findings[0]?.remedy ?? [];
  const held = await admin(...drill.split(' ').slice(1));
  t.is(held.code, 0, held.err);
  t.true(await until(async () => (await rowOf('T3')).colour === 'green'));

  t.true(await until(async () => (await rowOf('T2')).colour === 'green'));
  t.regex((await rowOf('O10.2')).findings[0]?.says.en ?? '', /in the clear/);
  t.is((await rowOf('T1')).colour, 'amber');
});

test.serial('an examiner changes one byte of the export, and is told where', async (t) => {
  const folder = file('export');
  const auditor = commandLine(cluster, { holder: cluster.files.enrol('auditor', 'examiner') });
  const exported = await auditor('compliance', 'export', folder, '-o', 'json');
  t.is(exported.code, 0, exported.err);
  t.is((await auditor('compliance', 'export', folder)).code, 2);
  const fingerprint = ['--fingerprint', String(exported.json()['fingerprint'])];
  const verify = (...more: string[]) =>
    taactl(['compliance', 'verify', folder, '--genesis', cluster.files.genesisFile, ...more]);
  t.deepEqual([(await verify(...fingerprint)).code, (await verify()).code], [0, 6]);
  execFileSync('sha256sum', ['--quiet', '-c', 'SHA256SUMS'], { cwd: folder });
  const page = readFileSync(join(folder, 'index.html'), 'utf8');
  t.false(page.includes('<i>'));
  t.true(page.includes('未収録'), 'a contract is only for the team');
  for (const [, path = ''] of page.matchAll(/href="([^"#]+)"/g))
    statSync(join(folder, decodeURIComponent(path)));

  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path !== 'MANIFEST' && statSync(join(folder, path)).isFile(),
  );
  const read = (path: string): Buffer => readFileSync(join(folder, path));
  const manifest = read('MANIFEST');
  const forgeries = [
    [paths.find((path) => path.startsWith('documents/')) ?? '', /not a document that record \d+ names/],
    ['records/0.cbor', /not this record of the signed log/],
    ['records/0.json', /does not say what it says/],
    ['index.html', /another fingerprint/],
  ] as const;
  for (const [path, evenSo] of forgeries) {
    const genuine = read(path);
    writeFileSync(join(folder, path), genuine.with(12, (genuine[12] ?? 0) ^ 1));
    const told = await verify(...fingerprint);
    t.is(told.code, 4);
    t.true(told.out.startsWith(`${path}: the byte at offset 12 `), told.out);
    writeFileSync(
      join(folder, 'MANIFEST'),
      encodeManifest(new Map(paths.map((one) => [one, summaryOf(read(one))]))),
    );
    t.regex((await verify(...fingerprint)).out, evenSo);
    writeFileSync(join(folder, path), genuine);
    writeFileSync(join(folder, 'MANIFEST'), manifest);
  }
});

test.serial(
  'a copied directory gives the table of the running node, and an export that verifies',
  async (t) => {
    await tsa.close();

    const live = (await admin('compliance', 'status', '-o', 'json')).json() as unknown as Table;
    await cluster.operator.call('GetCheckpoint', { minSize: live.size });
    for (const node of cluster.names) await cluster.process(node).stop();
    const copy = ['--data-dir', cluster.dataDirectory(cluster.names.at(-1) ?? '')];
    const copied = (await taactl(['compliance', 'status', ...copy, '-o', 'json'])).json() as unknown as Table;
    // The clocks were compared again in between.
    const lasting = ({ rows }: Table) =>
      rows.map((row) => ({
        ...row,
        findings: row.findings.filter(({ says }) => !/TAA clock − |^last |^starts/.test(says.en)),
      }));
    t.deepEqual(lasting(copied), lasting(live));
    t.is((await taactl(['compliance', 'export', file('again'), ...copy])).code, 0);
    t.is(
      (await taactl(['compliance', 'verify', file('again'), '--genesis', cluster.files.genesisFile])).code,
      6,
    );
  },
);
