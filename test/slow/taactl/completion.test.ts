/** The scripts that the programs print, asked by bash as a Tab would ask them. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';

function completer(program: string): (line: string) => string {
  const file = join(import.meta.dirname, '../../../cmd', `${program}.js`);
  const script = execFileSync(process.execPath, [file, 'completion', 'bash'], { encoding: 'utf8' });
  const tab = `COMP_WORDS=(${program} "$@"); COMP_CWORD=$#; _${program}; echo "\${COMPREPLY[*]}"`;
  return (line) =>
    execFileSync('bash', ['-s', '--', ...line.split(' ')], {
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

test('taad completes what its help names', (t) => {
  const complete = completer('taad');
  t.is(complete('re'), 'request ready restore recover');
  t.is(complete('backup --k'), '--keys-passphrase-file');
  t.is(complete('completion '), 'bash zsh');
});
