/** The command tree as data, for completion and manual pages. It is recorded while the commands declare themselves. */

import type { Argv, Options } from 'yargs';
import { loadCommands } from '../../commands.js';
import { declareWatch } from '../../cli/modes.js';
import { globalOptions, type GlobalFlags, type Session } from '../../cli/settings.js';
import type { OptionDescription, CommandDescription } from '../../../shared/completion.js';

type Declare = (cli: Argv<GlobalFlags>) => unknown;

const optionOf = (name: string, given: Options): OptionDescription => ({
  name,
  alias: typeof given.alias === 'string' ? given.alias : null,
  describe: given.describe ?? '',
  takesValue: given.type !== 'boolean',
  isRequired: given.demandOption === true,
  choices: (given.choices ?? []).map(String),
  default: ['string', 'number'].includes(typeof given.default) ? String(given.default) : null,
});

function describeCommand(
  head: Pick<CommandDescription, 'words' | 'synopsis' | 'describe'>,
  declare: Declare,
): CommandDescription {
  const positionals: OptionDescription[] = [];
  const options: OptionDescription[] = [];
  const commands: CommandDescription[] = [];
  const recorders = {
    positional: (name: string, given: Options) => positionals.push(optionOf(name, given)),
    option: (name: string, given: Options) => options.push(optionOf(name, given)),
    options: (all: Record<string, Options>) =>
      options.push(...Object.entries(all).map(([name, given]) => optionOf(name, given))),
    command: (names: string | readonly string[], describe: string, inner: Declare = () => undefined) => {
      const [word = '', ...rest] = [names].flat()[0]?.split(' ') ?? [];
      commands.push(
        describeCommand({ words: [...head.words, word], synopsis: rest.join(' '), describe }, inner),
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
  return { ...head, positionals, options, commands };
}

/** A dummy session: commands are only declared, never run. */
const dummySession: Session = {
  stdout: { write: () => undefined },
  stderr: { write: () => undefined },
  environment: {},
  interrupted: () => AbortSignal.abort(),
  exitCode: 0,
};

export async function describeProgram(): Promise<CommandDescription> {
  const commands = await loadCommands();
  const describe = 'administer and audit a Time Assessment Authority';
  return describeCommand({ words: [], synopsis: 'COMMAND', describe }, (cli) => {
    globalOptions(cli)
      .option('help', { type: 'boolean', describe: 'show help' })
      .option('version', { type: 'boolean', describe: 'show the version' });
    for (const command of commands) command(cli, dummySession);
  });
}
