/** Tests that the commands which the laboratory prints for use in another terminal work there, in every kind of installation. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { shellQuote } from '#base/safe-text.js';
import { shellCommand } from '#lab/shell-command.js';
import { directoryFor } from '../../support/directory-for.js';

test('a path with a blank is quoted as one word for the shell', (t) => {
  for (const text of [
    '/srv/taa/ca.crt',
    '/home/yamada/my lab/ca.crt',
    '/srv/研究所/ca.crt',
    "it's $HOME `x`",
    '',
  ])
    t.is(execFileSync('sh', ['-c', `printf %s ${shellQuote(text)}`], { encoding: 'utf8' }), text);
  t.is(shellQuote('tokyo=127.0.0.1:7403,osaka=127.0.0.1:7407'), 'tokyo=127.0.0.1:7403,osaka=127.0.0.1:7407');
});

test('a program is called by its name where that leads to it, by npx in its project, else by its path', (t) => {
  const folder = directoryFor(t, 'taa-command-');
  const made = (...path: readonly string[]): string => {
    const made_ = join(folder, ...path);
    mkdirSync(made_, { recursive: true });
    return made_;
  };
  const program = join(made('release', 'dist'), 'taactl.js');
  writeFileSync(program, '');
  const global = made('bin');
  symlinkSync(program, join(global, 'taactl'));
  const local = made('project', 'node_modules', '.bin');
  symlinkSync(program, join(local, 'taactl'));
  const other = made('other');
  writeFileSync(join(other, 'taactl'), '');

  const from = (directory: string, ...path: readonly string[]): string =>
    shellCommand('taactl', program, { directory: join(folder, directory), path: path.join(':') });
  t.is(from('other', '/nowhere', global), 'taactl');
  t.is(from('project', local), 'npx taactl');
  t.is(from('release', local), 'node dist/taactl.js', 'npm has its folder on the path, a terminal has not');
  t.is(from('other', other, global), `node ${shellQuote(program)}`, 'another program has that name');
});
