/** Tests that each developer program behind `npm run` prints its usage for `--help` and for a wrong option. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';

const root = findPackageRoot();
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly scripts: Readonly<Record<string, string>>;
};

/** Without the build before it, for which nobody waits here. */
const programs = Object.entries(scripts).flatMap(([name, command]) => {
  const [, program = ''] = /^node (?:scripts\/run\.js )?(\S+)$/.exec(command) ?? [];
  return program === '' || ['build', 'clean', 'prepare'].includes(name) ? [] : [[name, program] as const];
});

for (const [name, program] of programs) {
  test(`npm run ${name} answers --help and a wrong option with its usage`, (t) => {
    const run = (option: string) =>
      spawnSync(process.execPath, [join(root, program), option], { cwd: root, encoding: 'utf8' });
    const asked = run('--help');
    t.is(asked.status, 0, asked.stderr);
    t.regex(asked.stdout, /^(usage|Options):/);
    const mistaken = run('--no-such-option');
    t.is(mistaken.status, 2, mistaken.stderr);
    t.regex(mistaken.stderr, /^(usage|Options):/m);
    t.notRegex(mistaken.stderr, /\n\s+at /);
  });
}
