/** Tests `taactl`, `taad` and `taa-agent` when standard output is a file on a disk that is full or fills up. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { actionOf as agentAction } from '../../../cmd/taa-agent/commands.js';
import { actionOf as taadAction } from '../../../cmd/taad/commands.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

const testWithShell = process.platform === 'win32' ? needs('a POSIX shell', test.skip) : test;

const built = (path: string): string => join(import.meta.dirname, '../../../cmd', path);

/** A limit on the size of files stands for the disk: the kernel then writes a part, and reports no error for that write. */
function runIntoFile(
  t: ExecutionContext,
  blocks: number | 'unlimited',
  nodeArguments: readonly string[],
  redirection = '',
) {
  const file = join(directoryFor(t), 'output');
  const script = `ulimit -f ${blocks}; exec "$@" > "$0" ${redirection}`;
  const { status, stderr } = spawnSync('sh', ['-c', script, file, process.execPath, ...nodeArguments], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], NODE_DISABLE_COMPILE_CACHE: '1' },
  });
  return { status, stderr, written: readFileSync(file, 'utf8') };
}

// `taad completion` ends with `process.exit`, and the others let the process run out.
for (const line of ['taactl --help', 'taad --help', 'taad completion bash', 'taa-agent --help'])
  testWithShell(`${line} writes all of its output to a file, or fails`, (t) => {
    const [program = '', ...words] = line.split(' ');
    const whole = runIntoFile(t, 'unlimited', [built(`${program}.js`), ...words]);
    t.like(whole, { status: 0, stderr: '' });
    const cut = runIntoFile(t, 1, [built(`${program}.js`), ...words]);
    t.true(cut.written.length > 0 && cut.written.length < whole.written.length);
    t.true(whole.written.startsWith(cut.written));
    t.is(cut.status, 1);
    t.regex(cut.stderr, new RegExp(`^${program}: the output could not be written: EFBIG[^\\n]*\\n$`));
  });

testWithShell('a command finishes its work although its messages go to the same full disk', (t) => {
  const finished = join(directoryFor(t), 'finished');
  const backup = `
    import { mkdirSync } from 'node:fs';
    import { setImmediate } from 'node:timers/promises';
    import { runAction } from ${JSON.stringify(built('shared/output/standard-output.js'))};
    await runAction('backup', async () => {
      process.stdout.write('begun');
      await setImmediate();
      mkdirSync(${JSON.stringify(finished)});
      return 0;
    });`;
  t.is(runIntoFile(t, 0, ['--input-type=module', '--eval', backup], '2>&1').status, 1);
  t.true(existsSync(finished));
});

testWithShell('a program whose output is a log goes on when the log is lost', (t) => {
  const service = `
    import { logging, runAction } from ${JSON.stringify(built('shared/output/standard-output.js'))};
    await runAction('service', logging(async () => {
      for (const line of ['one', 'two']) await new Promise((done) => process.stdout.write(line, done));
      process.stderr.write('still running');
      return null;
    }));`;
  t.deepEqual(runIntoFile(t, 0, ['--input-type=module', '--eval', service]), {
    status: 0,
    stderr: 'still running',
    written: '',
  });
});

test('the output of a node, an agent and the laboratory is a log, and that of their checks is a result', async (t) => {
  for (const line of ['--config taad.yaml', 'lab'])
    t.true((await taadAction(line.split(' '))).writesLog, line);
  for (const word of ['run', 'close']) t.true(agentAction([word]).writesLog, word);
  t.falsy((await taadAction(['--check-config', 'taad.yaml'])).writesLog);
  t.falsy(agentAction(['check']).writesLog);
});
