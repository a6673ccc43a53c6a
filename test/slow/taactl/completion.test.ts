/** Tests the programs' shell completion scripts by calling them in bash, as the Tab key would. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { rememberNames } from '../../../cmd/taactl/cli/known-names.js';
import { directoryFor } from '../../support/directory-for.js';

function completer(program: string, HOME = '/nonexistent'): (line: string) => string {
  const file = join(import.meta.dirname, '../../../cmd', `${program}.js`);
  const script = execFileSync(process.execPath, [file, 'completion', 'bash'], { encoding: 'utf8' });
  const tab = `COMP_WORDS=(${program} "$@"); COMP_CWORD=$#; _${program}; echo "\${COMPREPLY[*]}"`;
  return (line) =>
    execFileSync('bash', ['-s', '--', ...line.split(' ')], {
      env: { PATH: process.env['PATH'], HOME },
      input: `${script}\n${tab}`,
      encoding: 'utf8',
    }).trim();
}

test('taactl completes commands, options and their choices', (t) => {
  const complete = completer('taactl');
  t.is(complete('no'), 'notice node');
  t.is(complete('clock leap '), 'show approve enter');
  t.is(complete('nodes ls --w'), '--watch');
  t.is(complete('client stop tsa-1 --d'), '--dry-run');
  t.is(complete('drill stop tsa-1 --d'), '');
  t.is(complete('status --output = w'), 'wide');
  t.is(complete('--context node --endpoints n1 = host : 7403 client sh'), 'show');
  t.is(complete('--cert '), '', 'left to the names of files');
});

test('taactl completes the names that it saw last, and only where a name belongs', (t) => {
  const HOME = directoryFor(t, 'completion-');
  const complete = completer('taactl', HOME);
  const see = (kind: 'device' | 'node', names: readonly string[], isComplete = true, cluster = 'a'): void =>
    rememberNames({ HOME }, { cluster, kind, names, isComplete });
  t.is(complete('client stop '), '');
  see('device', ['gone']);
  see('node', ['tokyo', 'osaka']);
  see('device', ['tsa-1', '$(echo x)', 'a\ndevice b']);
  see('device', ['tsa-2'], false);
  for (const line of [
    'client stop ',
    'tsa retire --now t',
    'service suspend --device = t',
    'recovery release x ',
  ])
    t.is(complete(line), 'tsa-1 tsa-2', line);
  for (const line of ['node remove t', 'audit tail --node t']) t.is(complete(line), 'tokyo', line);
  for (const line of ['client add-unit tsa-1 ', 'client stop --reason ', 'check '])
    t.is(complete(line), '', line);
  see('node', ['nagoya'], true, 'b');
  t.is(complete('client stop '), '', 'those TSAs belong to another cluster');
});

test('taad completes what its help names', (t) => {
  const complete = completer('taad');
  t.is(complete('re'), 'request ready restore recover');
  t.is(complete('backup --k'), '--keys-passphrase-file');
  t.is(complete('completion '), 'bash zsh');
});
