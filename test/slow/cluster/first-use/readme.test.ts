/** Follows the README against a real laboratory: its three commands, and the lever that ends the month. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { TOKEN_HEADER, type Route } from '../../../../src/console/view/api.js';
import { labState, useControl } from '../../../../src/console/view/lab/api.js';
import { findPackageRoot } from '../../../../src/files/package-root.js';
import { readTimeStampToken } from '../../../../src/verify/time-stamp-token.js';
import { until } from '../../../support/cluster/until.js';
import { hasOpenssl } from '../../../support/openssl.js';
import { runInShell, runnableBlocks, type ScriptResult } from '../../../support/taactl/documents.js';

const root = findPackageRoot();
const [stamp = '', get = '', verify = ''] = runnableBlocks('../README.md');
const hasCurl = spawnSync('curl', ['--version']).status === 0;
const scene = hasOpenssl && hasCurl ? test.serial : test.serial.skip;

const directory = mkdtempSync(join(tmpdir(), 'taa-readme-'));
let printed = '';
let stop = (): Promise<unknown> => Promise.resolve();

test.before(async () => {
  copyFileSync(join(root, 'README.md'), join(directory, 'README.md'));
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

async function callConsole<Query extends Readonly<Record<string, string>>, Answer>(
  { name }: Route<Query, Answer>,
  query: Query,
): Promise<Answer> {
  const [, origin = '', token = ''] = /(http:\S+)\/#token=(\S+)/.exec(printed) ?? [];
  // A kept connection would time out unnoticed while a shell blocks this process.
  const headers = { origin, [TOKEN_HEADER]: token, 'content-type': 'application/json', connection: 'close' };
  const response = await fetch(`${origin}/api/${name}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(query),
  });
  return ((await response.json()) as { readonly answer: Answer }).answer;
}

/** On a busy machine an audit may be inconclusive, and the gate closed for a moment. @returns the token's genTime */
async function stampFile(): Promise<string> {
  const token = () => readTimeStampToken(readFileSync(join(directory, 'stamp.tsr')));
  await until('a token', () => run(stamp).code === 0 && token() !== null);
  return token()?.genTime ?? '';
}

/** What the reader's two seconds are for. */
async function waitForNextAudit(): Promise<void> {
  const newest = async (): Promise<number> => (await callConsole(labState, {})).honest.certificate ?? 0;
  const before = await newest();
  await until('an audit after the token', async () => (await newest()) >= before + 2);
}

/** The answer's first words, and the label of each further line. Ids and times differ between runs, and so does whether an earlier audit gave the permission. */
const shapeOf = (output: string): readonly string[] => [
  output.slice(0, output.indexOf('.')),
  ...new Set(output.match(/(?<=\n)(?!permission )\S+/g)),
];

scene('the three commands of the README lead to the answer that it shows', async (t) => {
  await stampFile();
  const checked = run(
    'openssl ts -verify -data README.md -in stamp.tsr -CAfile lab/clients/tsa-honest/unit-root.crt',
  );
  t.is(checked.code, 0, checked.err);
  await waitForNextAudit();
  const [fetched, verified] = [run(get), run(`unset TAACTL_ENDPOINTS\n${verify}`)];
  t.deepEqual([fetched.code, verified.code], [0, 0], fetched.err + verified.err);
  const [, shown = ''] =
    /the answer:\n\n```text\n([^`]*)```/.exec(readFileSync(join(root, 'README.md'), 'utf8')) ?? [];
  t.deepEqual(shapeOf(verified.out), shapeOf(shown));
  t.is(shapeOf(fetched.out)[0], shapeOf(shown)[0]);
});

scene(
  'the lever ends the month with a confirmed report, and the TSA follows into the next month',
  async (t) => {
    const before = await stampFile();
    await waitForNextAudit();
    await until(
      'the lever',
      async () => (await callConsole(useControl, { lever: 'end-month' })).hindrance === null,
    );
    const story = async () => (await callConsole(labState, {})).stories[0];
    await until('its end', async () => (await story())?.ending !== 'watching');
    const told = (await story())?.sentences.map(({ en }) => en).join('\n') ?? '';
    t.is((await story())?.ending, 'goesOn', told);
    const report = run(`${/taactl report get .*/.exec(told)?.[0] ?? ''} --format csv --out report.csv`);
    t.is(report.code, 0, report.err);
    t.regex(
      readFileSync(join(directory, 'report.csv'), 'utf8'),
      /^device,d-\w+,tsa-honest,[^,]+,[^,]+,[1-9]/m,
    );
    const later = run('taactl cert get --token stamp.tsr --out later --final');
    t.regex(later.out, /^Yes: /, later.out + later.err);
    t.true((await stampFile()).slice(0, 6) > before.slice(0, 6));
  },
);
