/** The command tree as data, for the help, completion and manual pages. It is recorded while the commands declare themselves. */

import type { Argv, Options } from 'yargs';
import { headingOf, loadCommands } from './commands.js';
import { declareWatch } from './cli/modes.js';
import { globalOptions, type GlobalFlags, type Session } from './cli/settings.js';
import {
  helpAndVersion,
  type CommandDescription,
  type CommandHelp,
  type OptionDescription,
  type ProgramDescription,
} from '../shared/help/description.js';

type Declare = ((cli: Argv<GlobalFlags>) => unknown) & { readonly help?: CommandHelp };

const optionOf = (name: string, given: Options): OptionDescription => ({
  name,
  alias: typeof given.alias === 'string' ? given.alias : undefined,
  describe: given.describe ?? '',
  value:
    given.type === 'boolean'
      ? null
      : `${given.type === 'number' ? 'NUMBER' : 'VALUE'}${given.array === true ? '...' : ''}`,
  isRequired: given.demandOption === true,
  choices: given.choices?.map(String),
  default: ['string', 'number'].includes(typeof given.default) ? String(given.default) : undefined,
});

function describeCommand(
  head: Pick<CommandDescription, 'words' | 'synopsis' | 'summary' | 'heading'>,
  declare: Declare,
): CommandDescription {
  const positionals: OptionDescription[] = [];
  const options: OptionDescription[] = [];
  const commands: CommandDescription[] = [];
  const recorders = {
    positional: (name: string, given: Options) => positionals.push(optionOf(name, given)),
    option: (name: string, given: Options) => given.hidden === true || options.push(optionOf(name, given)),
    options: (all: Record<string, Options>) =>
      options.push(...Object.entries(all).map(([name, given]) => optionOf(name, given))),
    command: (names: string | readonly string[], summary: string, inner: Declare = () => undefined) => {
      const [word = '', ...rest] = [names].flat()[0]?.split(' ') ?? [];
      commands.push(
        describeCommand(
          {
            words: [...head.words, word],
            synopsis: rest.join(' '),
            summary,
            heading: head.words.length === 0 ? headingOf(word) : undefined,
          },
          inner,
        ),
      );
    },
  };
  // yargs cannot list what was declared, so a proxy records the calls. It ignores the methods that add nothing to the description.
  const cli = new Proxy(recorders as Record<string, ((...args: unknown[]) => unknown) | undefined>, {
    get:
      (methods, name: string) =>
      (...args: unknown[]) => {
        methods[name]?.(...args);
        return cli;
      },
  }) as unknown as Argv<GlobalFlags>;
  declare(cli);
  declareWatch(cli, head.words);
  const synopsis =
    commands.length === 0 ? head.synopsis : declare.help === undefined ? '<command>' : '[command]';
  return { ...head, synopsis, examples: [], ...declare.help, positionals, options, commands };
}

/** A dummy session: commands are only declared, never run. */
const dummySession: Session = {
  stdout: { write: () => undefined },
  stderr: { write: () => undefined },
  environment: {},
  interrupted: () => AbortSignal.abort(),
  exitCode: 0,
};

const overview = {
  name: 'taactl',
  summary: 'Administer and audit a Time Assessment Authority (TAA)',
  details:
    'The nodes of a TAA measure the clocks of time-stamping authorities (TSAs) against UTC(NICT), and certify what they measured. "taactl tsa" is the same as "taactl client". A command that changes something is an order: you sign it, and it may have to wait for the approval of others. To try everything on this machine, run "taad lab".',
  examples: [
    '# Stop a TSA\ntaactl client stop tsa-1 --reason "its clock is being checked"',
    '# See which certificates end soon, and how to renew them\ntaactl expiry',
    '# Check a time-stamped PDF\ntaactl check contract.pdf --genesis genesis',
    '# Replace a site\ntaactl node replace osaka answers/nagoya.member.yaml --reason "site lost"',
  ],
  sharedFlagsLine: 'Run "taactl --help" for the shared flags, such as -o json.',
  exitCodes: {
    0: 'ok',
    1: 'failed',
    2: 'wrong usage',
    3: 'the cluster is not reachable',
    4: 'verification failed',
    5: 'denied',
    6: 'the answer is no, in doubt or not fully checked',
    7: 'the order waits for more signatures',
  },
};

/** @param word describes only the command of this name, if there is one, which saves loading the others */
export async function describeProgram(word?: string): Promise<ProgramDescription> {
  const commands = await loadCommands(word);
  const program = describeCommand({ words: [], synopsis: '', summary: overview.summary }, (cli) => {
    globalOptions(cli);
    for (const command of commands) command(cli, dummySession);
  });
  const options = program.options.map((option): OptionDescription => ({
    ...option,
    heading: option.name === 'output' ? 'General flags' : 'Connection flags',
  }));
  return { ...program, ...overview, options: [...options, ...helpAndVersion] };
}
