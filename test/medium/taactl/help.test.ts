/** Tests the help of `taactl`, `taad` and `taa-agent`. The examples of taad and taa-agent are run in test/slow/taactl/examples.test.ts. */

import test from 'ava';
import { everyCommand, examplesOf, usageOf } from '../../../cmd/shared/help/description.js';
import { agent } from '../../../cmd/taa-agent/help.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { taad } from '../../../cmd/taad/help.js';
import { refusalOf, wordsOf } from '../../support/taactl/documented-commands.js';
import { taactl } from '../../support/taactl/run.js';
import { helpText } from '../../../cmd/shared/help/text.js';

const allCommands = async () =>
  [await describeProgram(), taad, agent].flatMap((owner) =>
    everyCommand(owner).map((command) => ({
      ...command,
      name: usageOf(owner, { ...command, synopsis: '' }),
    })),
  );

/** Add a verb here when a new summary needs it. */
const verbs =
  `Accept Add Administer Announce Answer Approve Ask Certify Change Check Choose Close Compile Confirm
Continue Copy Correct Create Declare Destroy Download Draw End Enrol Enter Erase Export Fetch Generate
Hand Have Hold Import Inspect Install Interrupt Issue Keep Let Lift List Make Manage Move Open Print
Publish Put Raise Read Record Recover Register Reject Remove Renew Replace Report Request Restore Review
Run Send Set Show Sign Start Stop Store Suspend Take Test Time-stamp Try Undo Upload Verify Watch
Withdraw Write`.split(/\s+/);

const helpOf = async (line: string): Promise<string> => (await taactl([...wordsOf(line), '--help'])).out;

test('the summary of every command is one short line that begins with a verb', async (t) => {
  const wrong = (await allCommands()).filter(
    ({ summary }) =>
      !verbs.includes(summary.split(/[ ,]/)[0] ?? '') || summary.length > 80 || summary.endsWith('.'),
  );
  t.deepEqual(
    wrong.map(({ name, summary }) => `${name}: ${summary}`),
    [],
  );
});

test('every command has an example of itself, and explains each of its arguments and flags', async (t) => {
  for (const command of await allCommands()) {
    t.true(
      examplesOf(command).some((example) => `${example} `.includes(`${command.name} `)),
      command.name,
    );
    for (const { name, describe } of [...command.positionals, ...command.options])
      t.regex(describe, /^(?!of )\S+ \S/, `${command.name}: ${name}`);
  }
});

test('the parser of taactl accepts every example in its help', async (t) => {
  for (const example of everyCommand(await describeProgram()).flatMap(({ examples }) => examples)) {
    const text = example.split('\n').at(-1) ?? '';
    t.is(await refusalOf({ text, args: wordsOf(text).slice(1), isWhole: true }), null, text);
  }
});

test('the overview lists commands by task, and shows the commonest tasks', async (t) => {
  const help = await helpOf('');
  t.regex(help, /^SERVE TSAS AND SUBSCRIBERS\n {2}client +Enrol/m);
  for (const task of ['client stop', 'expiry', 'check contract.pdf', 'node replace'])
    t.true(help.includes(`  taactl ${task}`), task);
  t.regex(help, /^EXIT CODES\n[^]*^ {2}6 +the answer is no, in doubt or not fully checked$/m);
});

test('the help fits into 100 columns, except for the commands of its examples', async (t) => {
  const lines = `${await helpOf('')}${await helpOf('ca issue')}`.split('\n');
  t.deepEqual(
    lines.filter((line) => line.length > 100 && !line.startsWith('  taactl ')),
    [],
  );
});

test('the help of every command fits a terminal of 80 columns, except for its examples', async (t) => {
  for (const program of [await describeProgram(), taad, agent])
    for (const { words } of everyCommand(program)) {
      const help = helpText(program, words, 80).replace(/^EXAMPLES\n(.+\n)+/m, '');
      // A Japanese character takes two columns.
      t.notRegex(help.replaceAll(/[\u3000-\u9fff\uff01-\uff60]/g, '..'), /.{81}/);
    }
});

test("a command's help shows its own flags, then its examples, then one line for the shared flags", async (t) => {
  const help = await helpOf('clients stop');
  t.deepEqual(help.match(/^[A-Z ]+$/gm), ['USAGE', 'ARGUMENTS', 'FLAGS', 'EXAMPLES']);
  t.regex(help, /\n\nRun "taactl --help" for the shared flags, such as -o json.*\n$/);
  t.notRegex(help, /--genesis|--passphrase-file/);
});

test('the overview lists the shared flags, and spells an alias with one dash', async (t) => {
  const help = await helpOf('');
  t.regex(help, /^CONNECTION FLAGS\n {2}--endpoints /m);
  t.regex(help, /^ {2}-o, --output /m);
});

test('the help of a command that verifies evidence, or whose example names a genesis, explains --genesis', async (t) => {
  const program = await describeProgram();
  const withExample = everyCommand(program)
    .filter(({ commands, examples }) => commands.length === 0 && examples.join(' ').includes('--genesis '))
    .map(({ words }) => words.join(' '));
  const verifying = ['cert get', 'audit prove', 'report get', 'archive renew', 'recovery review', 'console'];
  for (const line of [...withExample, ...verifying])
    t.regex(helpText(program, line.split(' ')), /^ {2}--genesis /m, line);
});

test('the help of node list says that it tells whether a restart is safe', async (t) => {
  t.regex(await helpOf('node'), /^ {2}list +.*safe to restart/m);
});

test('an offline command shows only the connection flags that it reads, and accepts the others', async (t) => {
  const help = await helpOf('cert verify');
  t.regex(help, /^ {2}--genesis /m);
  t.notRegex(help + (await helpOf('ca')), /--endpoints/);
  t.is(
    await refusalOf({ text: '', args: wordsOf('cert verify a.p7m --endpoints 127.0.0.1:1'), isWhole: true }),
    null,
  );
});

test('a group without a command names all its commands', async (t) => {
  const { commands } = await describeProgram();
  // These two have a default command.
  const groups = commands
    .flatMap(everyCommand)
    .filter(({ words, commands: own }) => own.length > 0 && !/^(expiry|clock leap)$/.test(words.join(' ')));
  for (const { words, commands: own } of groups) {
    const names = own.map((command) => command.words.at(-1)).join(', ');
    t.is((await taactl(words)).err, `taactl: give one of: ${words.join(' ')} ${names}\n`);
  }
});
