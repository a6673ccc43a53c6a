/** Tests the `taactl` commands with which auditors read records, certificates and the log, from running nodes and from a copied data directory. */

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import test from 'ava';
import { runTaactl } from '../../../cmd/taactl/program.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { type TsaClient } from '#sdk/index.js';
import { DirectoryAuditor } from '#operations/auditor/offline/auditor.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { decodeReceipt, encodeReceipt, type ReceiptBundle } from '#evidence/log/receipt.js';
import { parseTlogProof } from '#evidence/log/tlog-proof.js';
import { seeded } from '../../support/node/store/harness.js';
import { circularT, nictRow } from '../../support/base/time/transfer-files.js';
import { runInShell, runnableBlocks } from '../../support/taactl/documents.js';
import { taactl, type Ran } from '../../support/taactl/run.js';
import { commandLine, connection } from '../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';

let directory: string;
let cluster: LabCluster;
let asAdmin: ReturnType<typeof commandLine>;
let tsa: TsaClient;
let device = '';
const auditor = new DirectoryAuditor();

const file = (name: string): string => join(directory, name);

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'taactl-evidence-'));
  cluster = await LabCluster.start({ directory: file('cluster'), policy: LAB_POLICY });
  asAdmin = commandLine(cluster);
});

test.after.always(async () => {
  auditor.close();
  await (tsa as TsaClient | undefined)?.close();
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

test.serial('records are read, proven, and their detached bodies fetched', async (t) => {
  const details = '株式会社タイムスタンプ 担当: 山田\n';
  writeFileSync(file('details.txt'), details);
  const { files } = cluster.files.enrol('client', 'tsa-1');
  const who = [
    '--client-cert',
    files.certificate,
    '--subscriber',
    's-0001',
    '--details',
    file('details.txt'),
    // A few audits are enough: every record of this log is verified some three hundred times below.
    ...['--interval', '10s', '--lease', '10m'],
  ];
  device = (await asAdmin('client', 'register', ...who, '-o', 'json')).json()['device'] as string;
  for (const act of ['stop', 'release'])
    t.is((await asAdmin('client', act, device, '--reason', '点検')).code, 0);

  const tail = (await asAdmin('audit', 'tail', '--lines', '500', '-o', 'json')).json();
  const records = tail['records'] as { leafIndex: string; record: { type: string; details?: string } }[];
  const registration = records.find(({ record }) => record.type === 'registration');
  t.truthy(registration);
  t.deepEqual(
    records
      .filter(({ record }) => record.type === 'stopOrder' || record.type === 'stopRelease')
      .map((r) => r.record.type),
    ['stopOrder', 'stopRelease'],
  );
  t.regex((await asAdmin('audit', 'tail')).out, /^ *LEAF +CLUSTER TIME \(UTC\) +TYPE/);

  const leaf = registration?.leafIndex ?? '';
  writeFileSync(file('body'), '', { mode: 0o644 });
  const got = await asAdmin('audit', 'get', leaf, '--body', file('body'), '-o', 'json');
  t.is(got.code, 0, got.err);
  t.is(statSync(file('body')).mode & 0o777, 0o600, 'it names people');
  t.is(readFileSync(file('body'), 'utf8'), details);
  t.true(readFileSync(file('body.statement')).includes('registerClient'), 'what was signed is one as well');
  t.regex((await asAdmin('audit', 'get', leaf)).out, /^type +registration$/m);

  const proof = await asAdmin('audit', 'prove', leaf);
  t.is(proof.code, 0, proof.err);
  t.is(parseTlogProof(new TextEncoder().encode(proof.out)).index, Number(leaf));
  t.true((await asAdmin('audit', 'prove', leaf, '-o', 'json')).json()['quorumVerified']);

  const stop = new AbortController();
  const { code, out } = await taactl(
    [
      'audit',
      'tail',
      '--follow',
      '--from',
      '0',
      '-o',
      'json',
      ...connection(cluster.files.administrator, cluster.ports),
    ],
    {},
    stop.signal,
    (program, surroundings) => {
      const write = (text: string): void => {
        surroundings.stdout.write(text);
        stop.abort();
      };
      return runTaactl(program, { ...surroundings, stdout: { write } });
    },
  );
  t.is(code, 0, 'an interruption is how following ends');
  t.is((JSON.parse(out.split('\n')[0] ?? '') as { record: { type: string } }).record.type, 'genesis');
});

test.serial('a certificate is fetched, shown and verified; without its receipt it is refused', async (t) => {
  tsa = cluster.connectTsa(cluster.files.enrol('client', 'tsa-1'), { store: file('tsa') });
  const sequence = String((await tsa.permitted(TIMEOUT_MS)).sequence);
  // Only the node of a session knows of it. While the TSA moves away from a slow node, none or two are shown.
  await until('the one node that has the session', async () => {
    const { connectedTo } = (await asAdmin('client', 'show', device, '-o', 'json')).json();
    return (connectedTo as string[]).length === 1;
  });
  // The node that is asked may not know yet that the audit is published.
  await until(
    'the certificate',
    async () => (await asAdmin('cert', 'get', device, sequence, '--out', file('audit'))).code === 0,
  );
  t.is(
    (await asAdmin('cert', 'get', device, sequence, '--out', file('audit'))).code,
    2,
    'nothing is overwritten',
  );
  const byName = await asAdmin('cert', 'get', 'tsa-1', sequence, '--out', file('by-name'));
  t.is(byName.code, 0, byName.err);
  t.deepEqual(readFileSync(file('by-name.p7m')), readFileSync(file('audit.p7m')));
  const unknown = await asAdmin('cert', 'get', 'tsa-9', sequence, '--out', file('unknown'));
  t.regex(unknown.err, /there is no device tsa-9/, 'the log is not searched for it');

  const { genesisFile } = cluster.files;
  const verify = (...args: string[]): Promise<Ran> =>
    taactl(['cert', 'verify', ...args, '--genesis', genesisFile]);
  const statement = (await taactl(['cert', 'show', file('audit.p7m'), '-o', 'json'])).json()['statement'];
  t.like(statement, { verdict: 'pass', audited: { device }, sequence: Number(sequence) });
  t.regex((await taactl(['cert', 'show', file('audit.receipt')])).out, /statement\.legs\.tsaMinusTaa\.delay/);

  // Values that are published weeks later are shown beside the certificate, and never replace its own.
  const values = ['1.0', '1.1', '1.2', '1.3', '1.4', '1.5', '1.6'];
  const today = Math.floor(Date.now() / 86_400_000) + 40_587;
  writeFileSync(file('cirt.467'), circularT('present', 467, today - 13, [{ ...nictRow, values }]));
  t.is((await asAdmin('clock', 'import', 'circular-t', '--file', file('cirt.467'))).code, 0);
  const beside = (await asAdmin('cert', 'show', file('audit.p7m'), '--later', '-o', 'json')).json();
  t.deepEqual(beside['statement'], statement);
  const later = beside['later'] as { confirmedBy: string; corrections: { what: string; from: string }[] };
  t.true(['reference', 'peers'].includes(later.confirmedBy));
  t.deepEqual(
    later.corrections.map(({ what, from }) => `${what} by ${from}`),
    Array.from({ length: 2 }, () => 'UTC - UTC(NICT) by BIPM Circular T 467'),
  );
  t.regex(
    (await asAdmin('cert', 'show', file('audit.receipt'), '--later')).out,
    /corrections +2 \(they change no certificate\)[^]*Circular T 467; known later/,
  );

  t.is((await verify(file('audit.receipt'))).code, 0);
  const both = await verify(file('audit.p7m'), '--receipt', file('audit.receipt'), '-o', 'json');
  t.is(both.code, 0, both.err);
  t.true((both.json()['cosignedBy'] as string[]).length >= 2);

  const missing = await verify(file('audit.p7m'), '-o', 'json');
  t.is(missing.code, 4);
  t.deepEqual(missing.json()['reasons'], ['RECEIPT_MISSING']);
  const late = await verify(file('audit.receipt'), '--at', '2001-01-01T00:00:00Z', '-o', 'json');
  t.deepEqual([late.code, late.json()['answer']], [6, 'notShown']);
  t.is((await verify(file('audit.receipt'), '--at', 'noon')).code, 2);

  const receipt = decodeReceipt(new Uint8Array(readFileSync(file('audit.receipt'))));
  for (const [code, altered] of tampered(receipt)) {
    writeFileSync(file('tampered'), encodeReceipt(altered));
    const refused = await verify(file('tampered'), '-o', 'json');
    t.is(refused.code, 4, code);
    t.true((refused.json()['reasons'] as string[]).includes(code), `${code}: ${refused.out}`);
  }
});

const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ 1 : byte));

/** Receipts that are wrong in one way each, with the reason for which they must be refused. */
function tampered(receipt: ReceiptBundle): readonly (readonly [code: string, altered: ReceiptBundle])[] {
  const note = Buffer.from(receipt.checkpoint).toString('utf8');
  const [head = '', lines = ''] = note.split('\n\n');
  const origin = head.split('\n')[0] ?? '';
  const signatures = lines.split('\n').filter((line) => line !== '');
  const isPlain = (line: string): boolean => line.startsWith(`— ${origin} `);
  const firstPlain = signatures.find(isPlain) ?? '';
  const withNote = (text: string): ReceiptBundle => ({
    ...receipt,
    checkpoint: new TextEncoder().encode(text),
  });
  const withLines = (kept: readonly string[]): ReceiptBundle => withNote(`${head}\n\n${kept.join('\n')}\n`);
  const { issuance, measurement, certificate } = receipt;
  // The last characters of a signature line are signature, not key id.
  const forged = firstPlain.replace(
    /(.)(.{10})$/,
    (_all, one: string, rest: string) => (one === 'A' ? 'B' : 'A') + rest,
  );
  return [
    ['OTHER_LOG', withNote(note.replace(origin, `other.${origin}`))],
    ['BELOW_QUORUM', withLines(signatures.filter((line) => !isPlain(line) || line === firstPlain))],
    ['NO_INDEPENDENT_TIME', withLines(signatures.filter(isPlain))],
    ['CHECKPOINT_FORGED', withLines(signatures.map((line) => (line === firstPlain ? forged : line)))],
    ['NOT_IN_LOG', { ...receipt, issuance: { ...issuance, leaf: flipped(issuance.leaf, 60) } }],
    ['NOT_IN_LOG', { ...receipt, measurement: { ...measurement, index: measurement.index - 1 } }],
    ['OTHER_POLICY', { ...receipt, policyVersion: receipt.policyVersion + 1 }],
    ['SIGNATURE_WRONG', { ...receipt, certificate: flipped(certificate, certificate.length - 5) }],
  ];
}

test.serial(
  'the log of the running nodes verifies, and still contains the checkpoint kept before',
  async (t) => {
    const first = await asAdmin('audit', 'verify', '--save-checkpoint', file('kept'), '-o', 'json');
    t.is(first.code, 0, first.out + first.err);
    t.like(first.json(), { verdict: 'intact', findings: [] });
    t.true(Number((first.json()['records'] as { certificates: string }).certificates) >= 1);
    const second = await asAdmin('audit', 'verify', '--checkpoint', file('kept'));
    t.is(second.code, 0, second.out);
    t.regex(second.out, /^verdict +intact$/m);
    t.regex(second.out, /^period +20\d\d-.*Z – 20\d\d-.*Z$/m);
    t.regex(second.out, /^genesis +[0-9a-f]{64}$/m);

    const note = readFileSync(file('kept'), 'utf8').split('\n');
    writeFileSync(
      file('forged'),
      note.map((line, i) => (i === 2 ? Buffer.alloc(32).toString('base64') : line)).join('\n'),
    );
    const forged = await asAdmin('audit', 'verify', '--checkpoint', file('forged'));
    t.is(forged.code, 4);
    t.regex(forged.out, /checkpointInvalid/);
  },
);

test.serial('the commands of docs/guides/audit/auditor.md run as written', async (t) => {
  const auditorFiles = connection(cluster.files.enrol('auditor', 'auditor-2'), cluster.ports);
  const [, endpoints = '', , ca = '', , cert = '', , key = ''] = auditorFiles;
  cpSync(cluster.files.genesisFile, file('genesis'));
  const [certificates = '', printing = '', verifying = '', offline = '', running = '', resumed = ''] = [
    'guides/audit/auditor.md',
    'guides/audit/verify-log.md',
  ].flatMap((page) => runnableBlocks(page));
  const environment = { TAACTL_ENDPOINTS: endpoints, TAACTL_CA: ca, TAACTL_CERT: cert, TAACTL_KEY: key };
  for (const script of [certificates, printing, verifying, running]) {
    const ran = runInShell(script, directory, environment);
    t.is(ran.code, 0, ran.err + ran.out);
  }
  t.true(readFileSync(file('audit.pdf')).includes('/EmbeddedFile'));
  t.is(parseTlogProof(new Uint8Array(readFileSync(file('leaf-0.proof')))).index, 0);
  await tsa.close();
  // The nodes are not needed from here on.
  await cluster.close();
  cpSync(cluster.dataDirectory('osaka'), file('copy'), { recursive: true });
  const ran = runInShell(offline, directory);
  t.is(ran.code, 0, ran.err + ran.out);
  const again = runInShell(resumed, directory);
  t.is(again.code, 0, again.err + again.out);
  t.regex(again.out, /not read again +the first \d+ leaves/);
  rmSync(file('copy'), { recursive: true });
});

test.serial(
  'the copied data directory of a stopped node verifies offline; one changed byte is named',
  async (t) => {
    const copy = file('copy');
    cpSync(cluster.dataDirectory('fukuoka'), copy, { recursive: true });
    const verify = (...args: string[]): Promise<Ran> =>
      taactl(['audit', 'verify', '--data-dir', copy, ...args]);
    const kept = ['--checkpoint', file('kept')];
    const trusted = await verify('--genesis', cluster.files.genesisFile, ...kept, '-o', 'json');
    t.is(trusted.code, 0, trusted.out + trusted.err);
    t.like(trusted.json(), { verdict: 'intact', findings: [], directory: { node: 'fukuoka' } });
    t.true(Number((trusted.json()['records'] as { certificates: string }).certificates) >= 1);
    // Without any node: certificates can be shown, and fetched from the copied directory.
    const shown = (await taactl(['cert', 'show', file('audit.p7m'), '-o', 'json'])).json();
    const { sequence } = shown['statement'] as { sequence: number };
    const from = ['--data-dir', copy, '--out', file('late')];
    const got = await taactl(['cert', 'get', 'tsa-1', String(sequence), ...from]);
    t.is(
      (await taactl(['cert', 'get', device, '1', '--data-dir', file('tsa'), '--out', file('no')])).code,
      2,
    );
    t.is(got.code, 0, got.err);
    t.deepEqual(readFileSync(file('late.p7m')), readFileSync(file('audit.p7m')));
    t.is(
      (await taactl(['cert', 'verify', file('late.receipt'), '--genesis', cluster.files.genesisFile])).code,
      0,
    );

    const read = (...args: string[]): Promise<Ran> =>
      taactl(['audit', ...args, '--data-dir', copy, '-o', 'json']);
    const { records } = (await read('tail', '--from', '0', '-n', '500')).json() as {
      readonly records: readonly { readonly leafIndex: string; readonly record: object }[];
    };
    const leaf = records.find(({ record }) => 'statementHash' in record)?.leafIndex ?? '';
    t.is((await read('get', leaf, '--body', file('statement'))).code, 0);
    t.true(readFileSync(file('statement')).length > 0);
    const proven = await read('prove', leaf, '--genesis', cluster.files.genesisFile);
    t.like(proven.json(), { quorumVerified: true });
    const { size } = trusted.json() as { readonly size: string };
    const beyond = await read('get', size, '--raw', file('beyond'));
    t.is(beyond.code, 1);
    t.regex(beyond.err, /BEYOND_LOG/);
    t.false(existsSync(file('beyond')), 'an empty record was written');
    t.is((await read('tail', '--follow')).code, 2);
    t.is((await taactl(['audit', 'tail', '--data-dir', file('tsa')])).code, 2, 'no data directory');

    const untrusted = await verify();
    t.is(untrusted.code, 6);
    t.regex(untrusted.out, /^taaNotNamed /m);
    t.regex(untrusted.out, /^consensus log +replayed to entry \d+ of \d+$/m);

    const genesis = readFileSync(join(copy, 'genesis'));
    genesis[40] = (genesis[40] ?? 0) ^ 4;
    writeFileSync(join(copy, 'genesis'), genesis);
    const damaged = await verify();
    t.is(damaged.code, 4);
    t.regex(damaged.out, /DIRECTORY_DAMAGED.*genesis/);
    t.is((await taactl(['audit', 'verify', '--data-dir', file('tsa')])).code, 2, 'no data directory');
  },
);

const filesBelow = (root: string): string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .sort();

const digest = (root: string): readonly string[] =>
  filesBelow(root).map(
    (name) => `${name} ${Buffer.from(sha256(readFileSync(join(root, name)))).toString('hex')}`,
  );

test.serial('verification writes nothing into the directory', async (t) => {
  const copy = file('untouched');
  cpSync(cluster.dataDirectory('fukuoka'), copy, { recursive: true });
  const before = digest(copy);
  t.is((await auditor.audit({ path: copy, genesis: null })).verdict, 'intact');
  t.deepEqual(digest(copy), before);
});

test.serial(
  'each of 300 flipped bits over all files is reported, or leaves every record unchanged',
  async (t) => {
    const copy = file('flips');
    cpSync(cluster.dataDirectory('fukuoka'), copy, { recursive: true });
    const genesis = verifyGenesis(cluster.files.genesis, nodeVerifier);
    const original = await auditor.audit({ path: copy, genesis });
    t.is(original.verdict, 'intact');
    const names = filesBelow(copy).filter((name) => statSync(join(copy, name)).size > 0);
    const random = seeded(20261124);
    const counts = { reported: 0, unchanged: 0 };
    const perFile = new Map<string, number>();
    for (let i = 0; i < FLIPS; i++) {
      const name = names[i % names.length] as string;
      const path = join(copy, name);
      const bytes = readFileSync(path);
      const at = random(bytes.length);
      const bit = random(8);
      const altered = Buffer.from(bytes);
      altered[at] = (altered[at] ?? 0) ^ (1 << bit);
      writeFileSync(path, altered);
      const report = await auditor.audit({ path: copy, genesis, threads: 0 });
      writeFileSync(path, bytes);
      const where = `${name} byte ${at} bit ${bit}`;
      if (report.verdict === 'intact') {
        counts.unchanged += 1;
        t.is(report.head.size, original.head.size, where);
        t.deepEqual(report.head.root, original.head.root, where);
        t.deepEqual(report.records, original.records, where);
      } else {
        counts.reported += 1;
        perFile.set(name, (perFile.get(name) ?? 0) + 1);
        t.true(report.findings.length > 0, where);
      }
    }
    t.log(JSON.stringify(counts), [...perFile].map(([name, count]) => `${name}: ${count}`).join(', '));
    // Every byte of the identity and the genesis is covered: no flip there may go undetected.
    for (const name of ['identity', 'genesis']) t.is(perFile.get(name), namedFlips(names, name));
    t.is((await auditor.audit({ path: copy, genesis })).verdict, 'intact', 'every flip was taken back');
  },
);

const FLIPS = 312;
const namedFlips = (names: readonly string[], name: string): number =>
  Array.from({ length: FLIPS }, (_, i) => names[i % names.length]).filter((chosen) => chosen === name).length;

test.serial('the program itself ends with the exit codes', (t) => {
  const program = join(import.meta.dirname, '../../../cmd/taactl.js');
  const run = (...args: string[]) => spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' });
  const copy = file('flips');
  t.is(run('audit', 'verify', '--data-dir', copy, '--genesis', cluster.files.genesisFile).status, 0);
  writeFileSync(join(copy, 'guard'), 'x');
  const damaged = run('audit', 'verify', '--data-dir', copy);
  t.is(damaged.status, 4);
  t.regex(damaged.stdout, /GUARD_DAMAGED/);
  t.is(run('stauts').status, 2);
  t.is(run('--version').stdout.trim(), '0.18.0');
});
