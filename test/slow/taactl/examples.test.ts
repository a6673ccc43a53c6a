/** Runs the examples in the help of `taad` and `taa-agent`, to test that they parse. The examples get paths at which nothing can be read or written. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { everyCommand, flagsOf } from '../../../cmd/shared/help/description.js';
import { agent } from '../../../cmd/taa-agent/help.js';
import { taad } from '../../../cmd/taad/help.js';
import { directoryFor } from '../../support/directory-for.js';
import { wordsOf } from '../../support/taactl/documented-commands.js';

/** A path below a file. */
const nowhere = join(import.meta.filename, 'nowhere');

/** Further arguments, which end a command that would otherwise use its defaults and set to work. */
const brakes: Readonly<Record<string, readonly string[]>> = {
  'taad lab': ['--dir', nowhere],
  'taad build-rocksdb': ['--help'],
  // These would change the machine that runs the test.
  'taad request': ['--help'],
  'taad up': ['--help'],
  'taad fill-safe': ['--help'],
  'taad unpack-safe': ['--help'],
  'taa-agent': ['--config', nowhere, '--directory', nowhere],
};

for (const program of [taad, agent]) {
  test(`${program.name} accepts every example in its help, and the examples use every flag`, (t) => {
    const cwd = directoryFor(t);
    const run = (args: readonly string[]) =>
      spawnSync(process.execPath, [join(import.meta.dirname, `../../../cmd/${program.name}.js`), ...args], {
        cwd,
        env: {},
        encoding: 'utf8',
      });
    t.is(run(['--no-such-flag']).status, 2);
    for (const command of everyCommand(program)) {
      for (const { name } of flagsOf(program, command))
        t.true(command.examples.join(' ').includes(`--${name}`), name);
      const brake = brakes[program.name] ?? brakes[[program.name, ...command.words].join(' ')] ?? [];
      for (const example of command.examples) {
        const args = wordsOf(example.split('\n').at(-1) ?? '')
          .slice(1)
          .map((word, i, all) => (word.startsWith('/') || all[i - 1] === '--dir' ? nowhere : word));
        const isHarmless = args.includes(nowhere) && !brake.includes('--help');
        const { status, stderr } = run(isHarmless ? args : [...args, ...brake]);
        t.true(status === 0 || status === 1, `${example}: ${stderr}`);
      }
    }
    t.regex(run(['--help']).stdout, /^EXAMPLES$/m);
  });
}
