/**
 * The command tree of taactl. Everything that a command needs from its process comes in as `Surroundings`, and the exit
 * code goes out, so that tests run commands in their own process.
 */

import yargs from 'yargs';
import type { Argv } from 'yargs';
import { safeLines, safeText } from '../../src/base/safe-text.js';
import { loadCommands } from './commands.js';
import { aboutModes, declareWatch, isWatchable, requirePlainDryRun } from './cli/modes.js';
import type { Command } from './cli/options.js';
import { exitCodeOf, messageOf } from '../shared/outcome.js';
import { globalOptions, type Session, type Surroundings } from './cli/settings.js';
import { commandLine } from './words.js';
import { exitCodes, usageError } from '../../src/operator/errors.js';

export interface ProgramOptions {
  readonly arguments: readonly string[];
  readonly version: string;
}

/** For an unknown command yargs only suggests a similar one, or reports an unknown argument. */
function withCommand(said: string, given: readonly string[]): string {
  const [first = ''] = given;
  if (said.startsWith('Not enough non-option arguments'))
    return 'an argument is missing; the same command with --help names it';
  const guess = said.startsWith('Did you mean ') ? `; d${said.slice(1)}` : null;
  if (guess === null && said !== `Unknown argument: ${first}`) return said;
  return `there is no command ${given.join(' ')}${guess ?? ';'} taactl --help lists them`;
}

/** yargs makes a list of an option that is given twice; its command expects one value. @throws CliError usage */
function requireOnce(flags: object, lists: readonly string[]): true {
  const twice = Object.entries(flags)
    .filter(([name, value]) => name !== '_' && Array.isArray(value) && !lists.includes(name))
    .map(([name]) => name)
    // yargs also sets the short alias and the camelCase name.
    .find((name) => name.length > 1 && !/[A-Z]/.test(name));
  if (twice !== undefined) throw usageError(`--${twice} is given more than once; give it once`);
  return true;
}

/** To the nodes an empty id means all devices; it comes from a shell variable that is not set. @throws CliError usage */
function requireDevice(flags: object): true {
  if ('device' in flags && flags.device === '')
    throw usageError('the device id is empty; taactl client list shows the ids');
  return true;
}

/** Whenever yargs runs a command it lays out its help, to show it after a failure. That is never done here, and is slow. */
function skipUnaskedHelp(cli: Argv): void {
  const inside = cli as unknown as {
    getInternalMethods(): { getUsageInstance(): { cacheHelpMessage(): void } };
  };
  inside.getInternalMethods().getUsageInstance().cacheHelpMessage = () => undefined;
}

/**
 * These commands with their options. A command line that it refuses is thrown as a usage error.
 * @param words of the command that is going to be parsed
 */
export function commandTree(
  version: string,
  session: Session,
  commands: readonly Command[],
  words: readonly string[],
): Argv {
  const cli = globalOptions(yargs())
    .scriptName('taactl')
    .locale('en')
    .version(version)
    .usage(
      '$0 COMMAND\n\nAdministers and audits a Time Assessment Authority: nodes that measure the clocks of time-stamping services\n' +
        '(TSAs) against UTC(NICT), and certify what they measured. "taad lab" starts one on this machine, to try it.',
    )
    .exitProcess(false)
    .showHelpOnFail(false)
    .strict()
    .recommendCommands()
    .demandCommand(1, 'give a command; taactl --help lists them')
    .wrap(110)
    .epilogue(
      'Exit codes: 0 ok, 1 failed, 2 usage, 3 not reachable, 4 verification failed, 5 denied, 6 not fully checked, 7 waits for more signatures',
    )
    .fail((message: string | null, error: unknown) => {
      const said = (message ?? 'the command line cannot be understood').replaceAll(/\s*\n\s*/g, ' ');
      const given = cli.parsed === false ? [] : cli.parsed.argv._;
      // The text that a check returns arrives both as message and as error.
      throw error instanceof Error ? error : usageError(withCommand(aboutModes(said), given.map(String)));
    })
    // The type declarations still describe an older second argument.
    .check((flags, { array }: { readonly array?: unknown }) => requireOnce(flags, array as readonly string[]))
    .check(requireDevice);
  skipUnaskedHelp(cli);
  declareWatch(cli, words);
  for (const command of commands) command(cli, session);
  return cli;
}

/** Runs one command line. @returns the exit code; never throws */
export function runTaactl(options: ProgramOptions, surroundings: Surroundings): Promise<number> {
  return reported(surroundings, async () => {
    const line = commandLine(options.arguments);
    const commands = await loadCommands(line.words[0]);
    requirePlainDryRun(line.args);
    const run = async (given: Omit<Session, 'exitCode'>): Promise<number> => {
      // Warnings and questions quote names and reasons, too.
      const stderr = { write: (text: string) => given.stderr.write(safeLines(text)) };
      const session: Session = { ...given, stderr, exitCode: exitCodes.ok };
      const cli = commandTree(options.version, session, commands, line.words);
      let help = '';
      await cli.parseAsync([...line.args], {}, (_error, _argv, output) => {
        help = output;
      });
      if (help !== '') session.stdout.write(`${help}\n`);
      return session.exitCode;
    };
    const isWatched =
      isWatchable(line.words) && line.args.includes('--watch') && !line.args.includes('--help');
    if (!isWatched) return run(surroundings);
    const { watch } = await import('./cli/watch.js');
    return watch((given) => reported(given, () => run(given)), surroundings);
  });
}

async function reported({ stderr }: Surroundings, work: () => Promise<number>): Promise<number> {
  try {
    return await work();
  } catch (error) {
    stderr.write(`taactl: ${safeText(messageOf(error))}\n`);
    return exitCodeOf(error);
  }
}
