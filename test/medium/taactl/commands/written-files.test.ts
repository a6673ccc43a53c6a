/** Tests how the commands that sign a text file handle a file that is not in a Unicode encoding. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

const TAKAHASHI = '\xfb\xfc\x8b\xb4';
const TRAINING = '\x8c\x50\x97\xfb';

async function scene(t: ExecutionContext) {
  const keyed = keyedCluster();
  const { appoint } = await serveCluster(t, keyed);
  const run = commandLineOf(appoint('ann', 'admin'));
  const directory = directoryFor(t);
  const recordsBefore = keyed.cluster.leaves.length;
  return {
    run,
    directory,
    newRecords: (): number => keyed.cluster.leaves.length - recordsBefore,
    titles: async () => {
      const { entries } = (await run('register list -o json')).json() as { entries: { title: string }[] };
      return entries.map(({ title }) => title);
    },
    /** @param bytes one character for each byte */
    save: (name: string, bytes: string): string => {
      writeFileSync(join(directory, name), bytes, 'latin1');
      return join(directory, name);
    },
  };
}

const listOf = (...titles: readonly string[]): string =>
  ['kind,title,responsible,from', ...titles.map((title) => `training,${title},ann,2020-01-01`)].join('\r\n');

test.serial(
  'without a terminal, no command signs a text that is not Unicode, and each names the flag',
  async (t) => {
    const { run, save, directory, newRecords } = await scene(t);
    save('policy.ja.md', `# ${TAKAHASHI}\n`);
    for (const line of [
      `notice text set deviceStopped en ${save('notice.txt', 'Stopped\nThe TSA\x92s clock\n')}`,
      `register import ${save('list.csv', listOf(TAKAHASHI))}`,
      `register import ${save('list.yaml', `- kind: training\n  title: ${TAKAHASHI}\n`)}`,
      `practice check ${directory}`,
      `practice publish ${directory}`,
    ]) {
      const { code, err } = await run(line);
      t.is(code, 2, line);
      t.regex(err, /is\s+not\s+Unicode[^]*--encoding/, line);
      t.regex((await run(`${line} --encoding euc-jp`)).err, /or\s+is\s+not\s+in\s+euc-jp/, line);
    }
    t.is(newRecords(), 0);
  },
);

test.serial('a list is signed in the encoding that --encoding names', async (t) => {
  const { run, save, titles } = await scene(t);
  const list = save('list.csv', listOf('The TSA\x92s clock'));
  t.regex((await run(`register import ${list} --encoding cp-1252`)).err, /there is no encoding "cp-1252"/);
  t.is((await run(`register import ${list} --encoding windows-1252`)).code, 0);
  t.deepEqual(await titles(), ['The TSA’s clock']);
});

test.serial('a person at a terminal sees every line that is not ASCII, and only a yes signs', async (t) => {
  const { run, save, titles, newRecords } = await scene(t);
  const line = `register import ${save('list.csv', listOf(TAKAHASHI, 'Plain', TRAINING))}`;
  for (const answer of ['no\n', '\n', '']) {
    const { code, out, err } = await run(line, answer);
    t.is(code, 6);
    t.regex(out, /\n2: training,髙橋,ann,2020-01-01\n4: training,訓練,ann,2020-01-01\nIs every line right/);
    t.regex(err, /--encoding/);
  }
  t.is(newRecords(), 0);
  t.is((await run(line, 'yes\n')).code, 0);
  t.deepEqual(await titles(), ['髙橋', 'Plain', '訓練']);
});

test.serial(
  'nobody is asked about a text that cannot be Shift_JIS, or when the output is for a program',
  async (t) => {
    const { run, save, newRecords } = await scene(t);
    for (const [title, flags] of [
      ['Caf\xe9', ''],
      ['\x1b$B$*CN$i$;\x1b(B', ''],
      [TAKAHASHI, ' -o json'],
    ] as const)
      t.like(await run(`register import ${save('list.csv', listOf(title))}${flags}`, 'yes\n'), {
        code: 2,
        out: '',
      });
    t.is(newRecords(), 0);
  },
);
