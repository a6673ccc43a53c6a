/** Follows the README against a real laboratory: its commands, and the laboratory's controls that steal a key, end the month and stop a site. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { labState } from '#console/view/lab/api.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { enrol, requestEnrolment } from '#sdk/index.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { blocksOf } from '../../../sites/support/guides.js';
import { callConsole, pullLever } from '../../../support/cluster/lab-console.js';
import { until } from '../../../support/cluster/until.js';
import { hasOpenssl } from '../../../support/openssl.js';
import { runInShell, runnableBlocks, type ScriptResult } from '../../../support/taactl/documents.js';

const root = findPackageRoot();
const readme = readFileSync(join(root, 'README.md'), 'utf8');
const [status = '', stamp = '', check = '', change = '', print = ''] = runnableBlocks('../README.md');
const hasCurl = spawnSync('curl', ['--version']).status === 0;
const scene = hasOpenssl && hasCurl ? test.serial : test.serial.skip;

const directory = mkdtempSync(join(tmpdir(), 'taa-readme-'));
let printed = '';
let stop = (): Promise<unknown> => Promise.resolve();

test.before(async () => {
  const args = [join(root, 'dist/cmd/taad.js'), 'lab', '--dir', join(directory, 'lab')];
  const laboratory = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(laboratory, 'exit');
  stop = () => {
    laboratory.kill('SIGINT');
    return exited;
  };
  laboratory.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  await until('the first certificate', () => /tsa-honest +certificate \d+ by/.test(printed));
});

test.after.always(async () => {
  await stop();
  rmSync(directory, { recursive: true, force: true });
});

const run = (script: string): ScriptResult =>
  runInShell(`${/export TAACTL_.*/.exec(printed)?.[0] ?? ''}\n${script}`, directory);

function runOnTerminal(script: string): ScriptResult {
  const program = `'${process.execPath}' '${join(root, 'dist/cmd/taactl.js')}'`;
  const ran = run(`taactl() { script -qec "stty cols 100; ${program} $*" /dev/null </dev/null; }\n${script}`);
  return { ...ran, out: ran.out.replaceAll('\r', '') };
}

/** On a busy machine an audit may be inconclusive, and the gate closed for a moment. @returns the token's genTime */
async function stampFile(): Promise<string> {
  const token = () => readTimeStampToken(readFileSync(join(directory, 'stamp.tsr')));
  await until('a token', () => run(stamp).code === 0 && token() !== null);
  return token()?.genTime ?? '';
}

/** What the reader's two seconds are for. */
async function waitForNextAudit(): Promise<void> {
  const newest = async (): Promise<number> =>
    (await callConsole(printed, labState, {})).honest.certificate ?? 0;
  const before = await newest();
  await until('an audit after the token', async () => (await newest()) >= before + 2);
}

const withoutTimes = (text: string): string => text.replaceAll(/\d{4}-\d\d-\d\d(\s+[:\d]+\s+UTC)?/g, 'TIME');

scene('the three commands of the README lead to the answer that it shows', async (t) => {
  await stampFile();
  const checked = run(
    'openssl ts -verify -data stamp.txt -in stamp.tsr -CAfile lab/clients/tsa-honest/unit-root.crt',
  );
  t.is(checked.code, 0, checked.err);
  await waitForNextAudit();
  // On a busy machine, the token's list may reach the log only after that audit.
  await until('the record of the token', () => /on\s+record\s+since/.test(run(check).out));
  const [shown = ''] = /(?<=taactl check stamp.txt\n```\n\n```text\n)[^`]+/.exec(readme) ?? [];
  const unchanged = runOnTerminal(check);
  t.is(unchanged.code, 0, unchanged.out + unchanged.err);
  t.is(withoutTimes(unchanged.out), withoutTimes(shown));
  const altered = runOnTerminal(change);
  t.is(altered.code, 4, altered.out + altered.err);
  t.regex(altered.out, /^Altered: stamp\.txt/);
});

scene('the commands of the README print an audit certificate with its evidence attached', (t) => {
  const [, number = ''] = /tsa-honest +certificate (\d+) by/.exec(printed) ?? [];
  const { code, out, err } = run(print.replace('tsa-honest 1 ', `tsa-honest ${number} `));
  t.is(code, 0, out + err);
  t.regex(readFileSync(join(directory, 'audit.pdf'), 'latin1'), /^%PDF-[^]*\/EmbeddedFile/);
});

scene('the sample PDF of the laboratory is vouched for', async (t) => {
  await until('the sample', () => printed.includes('taactl check '));
  await waitForNextAudit();
  const { code, out, err } = run(`${/taactl check .*/.exec(printed)?.[0] ?? ''} --final`);
  t.regex(out, /sample-invoice\.pdf .* Provisional\s/, err);
  t.is(code, 6);
});

scene(
  'a backdated invoice gets no yes, and the genuine one keeps its own after the theft is reported',
  async (t) => {
    const told = await pullLever(printed, 'steal-key');
    t.regex(told, /Nobody knows of the theft yet.*“Not shown”/);
    const { code, out, err } = run(/taactl check .*/.exec(told)?.[0] ?? '');
    t.is(code, 6, err);
    t.regex(
      out,
      /genuine-invoice\.pdf +Unchanged since .* Provisional\n.*\n +Warning: .* stolen[^]*on\s+record\s+since/,
    );
    t.regex(out, /forged-invoice\.pdf +Matches its stamp.* In doubt\s/);
  },
);

scene(
  'the lever ends the month with a confirmed report, and the TSA follows into the next month',
  async (t) => {
    const before = await stampFile();
    const told = await pullLever(printed, 'end-month');
    const report = run(`${/taactl report get .*/.exec(told)?.[0] ?? ''} --format csv --out report.csv`);
    t.is(report.code, 0, report.err);
    t.regex(
      readFileSync(join(directory, 'report.csv'), 'utf8'),
      /^device,d-\w+,tsa-honest,[^,]+,[^,]+,[1-9]/m,
    );
    const later = run('taactl check stamp.txt lab/sample-invoice.pdf lab/genuine-invoice.pdf --final');
    // A busy machine may answer too late to confirm a token.
    t.regex(later.out, /^3 documents: (3 Yes|\d Yes; \d Yes, by audits)\./m, later.out + later.err);
    t.true((await stampFile()).slice(0, 6) > before.slice(0, 6));
  },
);

/** The lines of `taactl status` about the TSAs and the nodes, without the roles and counters, which differ from run to run. */
const statesIn = (output: string): string =>
  (output.match(/^(?:The service|TSAs|tokyo) .*|^(osaka|fukuoka) +\1 .*/gm) ?? [])
    .join('\n')
    .replaceAll(/ +(?:(?:leader|follower|-)(?: +[-\d]+)* +|\d+ +(?=ok))?/g, ' ');

scene('with Tokyo stopped, the other sites go on certifying, as the README shows', async (t) => {
  const [reason = 'no reason in the README'] = /The certificates go on because .*?\./.exec(readme) ?? [];
  const told = await pullLever(printed, 'stop-node');
  t.true(told.includes(reason), told);
  const shown = statesIn(readme);
  t.is(shown.split('\n').length, 6);
  await until('the status that the README shows', () => statesIn(runOnTerminal(status).out) === shown);
  await waitForNextAudit();
});

test.serial('the README’s example of the SDK gives the time to a TSA that has joined', (t) => {
  const tsa = join(directory, 'my-tsa');
  requestEnrolment({ directory: tsa, name: 'my-tsa' });
  const registered = run(
    'taactl client enrol my-tsa/tsa.csr --subscriber s-1 --authority lab --out my.enrolment',
  );
  t.is(registered.code, 0, registered.err);
  enrol({ directory: tsa, file: join(directory, 'my.enrolment') });

  const [example = ''] = blocksOf(readme, 'js');
  const input = `${example.replace('/var/lib/my-tsa', tsa)} console.log(genTime); await client.close();`;
  const ran = spawnSync(process.execPath, ['--input-type=module'], { cwd: root, input, encoding: 'utf8' });
  t.regex(ran.stdout, /^\d{4}-\d\d-\d\dT/, ran.stderr);
});
