/** Tests `taactl` with command lines as people type them: with `~/` where no shell expands it, and with texts that look like flags. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { everyCommand, type OptionDescription } from '../../../cmd/shared/help/description.js';
import { asTyped, TEXT_FLAGS } from '../../../cmd/shared/typed-arguments.js';
import { agent } from '../../../cmd/taa-agent/help.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { taad } from '../../../cmd/taad/help.js';
import { directoryFor } from '../../support/directory-for.js';
import { taactl } from '../../support/taactl/run.js';

const HOME = '/home/ops';

async function declaredFlags(): Promise<readonly OptionDescription[]> {
  const programs = [await describeProgram(), taad, agent];
  return programs.flatMap(everyCommand).flatMap(({ options }) => options);
}

const speaksOfPath = ({ describe }: OptionDescription): boolean =>
  /\b(files?|folders?|director(y|ies)|PEM|YAML|paths?)\b/.test(describe);

test('~/ is the home folder in every flag whose help speaks of a file or a folder', async (t) => {
  const flags = (await declaredFlags()).filter(speaksOfPath);
  t.true(flags.length > 100);
  for (const { name } of flags) {
    t.deepEqual(asTyped([`--${name}=~/a b`], HOME), [`--${name}=/home/ops/a b`]);
    t.deepEqual(asTyped([`--${name}`, '~/a b'], HOME), [`--${name}`, '/home/ops/a b']);
  }
});

test('every flag whose help speaks of a text, a reason or a title keeps its value', async (t) => {
  const flags = (await declaredFlags()).filter(
    (flag) =>
      flag.value !== null &&
      flag.choices === undefined &&
      !speaksOfPath(flag) &&
      /^(\w+ )?(text|reason|why|title)\b/.test(flag.describe),
  );
  t.true(flags.length > 20);
  for (const { name } of flags) {
    t.deepEqual(asTyped([`--${name}=~/a=~/b`], HOME), [`--${name}=~/a=~/b`]);
    t.deepEqual(asTyped([`--${name}`, '~/a'], HOME), [`--${name}`, '~/a']);
  }
});

test('no switch is listed as a text, because a path may follow a switch', async (t) => {
  const switches = (await declaredFlags()).filter(({ value }) => value === null);
  t.deepEqual(
    switches.filter(({ name }) => TEXT_FLAGS.includes(`--${name}`)),
    [],
  );
});

test('only a ~ that begins a path is expanded', (t) => {
  for (const [given, meant = given] of [
    ['--out=~', '--out=/home/ops'],
    ['--out ~', '--out /home/ops'],
    ['check ~/a.pdf', 'check /home/ops/a.pdf'],
    ['--keys a.key=~/a.pass ~/b.key', '--keys a.key=/home/ops/a.pass /home/ops/b.key'],
    ['check a.pdf ~ ~$a.docx ./~/a.pdf ~ops/a.pdf'],
    ['--url https://tsa.example/?from=~/a --webhook=https://tsa.example/?from=~/a'],
    ['--signing-key pkcs11:token=a?pin-source=~/pin'],
  ] as const)
    t.is(asTyped(given.split(' '), HOME).join(' '), meant);
});

test('taactl finds a file through ~/ in a flag, an argument and a variable', async (t) => {
  const home = directoryFor(t);
  writeFileSync(join(home, 'a.txt'), 'invoice');
  writeFileSync(join(home, 'config.yaml'), 'current-context: lost');
  const checked = await taactl(['check', '~/a.txt', '-o', 'json'], { HOME: home });
  t.like(checked.json(), { documents: [{ file: join(home, 'a.txt'), answer: 'noStamp' }] });
  const byFlag = await taactl(['status', '--config=~/config.yaml'], { HOME: home });
  const byVariable = await taactl(['status'], { HOME: home, TAACTL_CONFIG: '~/config.yaml' });
  for (const { err } of [byFlag, byVariable]) t.regex(err, /config\.yaml has no context "lost"/);
});

test('a text may begin with a dash, but a flag is never taken for a text', async (t) => {
  for (const text of ['-2 s offset', '--force was used', '- first\n- second']) {
    t.deepEqual(asTyped(['--reason', text, '-o', 'json']), [`--reason=${text}`, '-o', 'json']);
    t.regex((await taactl(['client', 'stop', 'tsa-1', '--reason', text])).err, /--endpoints is missing/);
  }
  for (const flag of ['--dry-run', '-h', '--node=tokyo', '--'])
    t.deepEqual(asTyped(['--reason', flag]), ['--reason', flag]);
});

test('a value that is read as options is quoted whole, with the way to give it', async (t) => {
  for (const [line, advice] of [
    ['audit tail --since -2h', 'write --since=-2h\n'],
    ['client stop tsa-1 --reason -NTP', 'write --reason=-NTP\n'],
    ['check a.pdf --final -x', 'Unknown argument: x\n'],
  ] as const) {
    const { code, err } = await taactl(line.split(' '));
    t.is(code, 2);
    t.true(err.endsWith(advice), err);
  }
});

test('a mistyped choice is answered with the choices', async (t) => {
  t.like(await taactl(['status', '-o', 'jsno']), {
    code: 2,
    err: 'taactl: the output cannot be "jsno"; choose one of: table, wide, json, yaml\n',
  });
});
