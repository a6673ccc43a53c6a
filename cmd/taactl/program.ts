/**
 * The command tree of taactl. A command accesses the process only through a `ProcessContext` and returns an exit code, so that tests can run
 * commands inside the test process.
 */

import yargs from 'yargs';
import type { Argv } from 'yargs';
import { safeLines, safeText } from '#base/safe-text.js';
import { isCommandName, loadCommands } from './commands.js';
import { explainModeError, declareWatch, isWatchable, requirePlainDryRun } from './cli/modes.js';
import type { Command } from './cli/options.js';
import { exitCodeOf, messageOf } from '../shared/outcome.js';
import { globalOptions, type Session, type ProcessContext } from './cli/settings.js';
import { normaliseCommandLine, type CommandLine } from './aliases.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { DRILL_REASON_REFUSAL, isDrillReason } from '#reporting/notices/drill-reason.js';
import { columnsOf, fitMessage } from '../shared/output/layout.js';
import { asTyped } from '../shared/typed-arguments.js';

export interface ProgramOptions {
  readonly arguments: readonly string[];
  readonly version: string;
}

/** The parser refused the command line, so no command has run. */
class ParserError extends CliError {}

/** Rewrites the message for an unknown command, for which yargs only suggests a similar one or reports an unknown argument. */
function explainParserError(parserMessage: string, given: readonly string[]): string {
  const [first = ''] = given;
  const guess = parserMessage.startsWith('Did you mean ') ? `; d${parserMessage.slice(1)}` : null;
  if (guess === null && parserMessage !== `Unknown argument: ${first}`) return parserMessage;
  return `there is no command ${given.join(' ')}${guess ?? ';'} taactl --help lists them`;
}

/** Rewrites the message for a value that is not among the choices, such as `-o jsno`. */
function explainInvalidChoice(parserMessage: string): string {
  const [, name, given, choices] =
    /^Invalid values: Argument: (\S+), Given: (.*?), Choices: (.*?)(?: Argument: |$)/.exec(parserMessage) ??
    [];
  if (choices === undefined) return parserMessage;
  return `the ${name} cannot be ${given}; choose one of: ${choices.replaceAll('"', '')}`;
}

/**
 * Rejects a repeated option: yargs would turn it into a list, but the command expects one value.
 * @throws CliError usage
 */
function requireOnce(flags: object, lists: readonly string[]): true {
  const twice = Object.entries(flags)
    .filter(([name, value]) => name !== '_' && Array.isArray(value) && !lists.includes(name))
    .map(([name]) => name)
    // yargs also sets the short alias and the camelCase name.
    .find((name) => name.length > 1 && !/[A-Z]/.test(name));
  if (twice !== undefined) throw usageError(`--${twice} is given more than once; give it once`);
  return true;
}

/**
 * Rejects an empty device id, as from an unset shell variable, which the nodes would read as all devices.
 * @throws CliError usage
 */
function requireDevice(flags: object): true {
  if ('device' in flags && flags.device === '')
    throw usageError('the device id is empty; taactl client list shows the ids');
  return true;
}

/** @throws CliError usage */
function refuseDrillReason(flags: object): true {
  if ('reason' in flags && typeof flags.reason === 'string' && isDrillReason(flags.reason))
    throw usageError(`--reason: ${DRILL_REASON_REFUSAL}`);
  return true;
}

/** What the parser outputs in place of its own help. */
const HELP_WANTED = 'help wanted';

/** yargs lays out its help on every run, to show it after a failure. That is slow, and taactl prints a help of its own. */
function disableParserHelp(cli: Argv): void {
  const inside = cli as unknown as { getInternalMethods(): { getUsageInstance(): object } };
  Object.assign(inside.getInternalMethods().getUsageInstance(), {
    cacheHelpMessage: () => undefined,
    help: () => HELP_WANTED,
  });
}

async function helpOf(words: readonly string[], columns: number): Promise<string> {
  const { describeProgram } = await import('./description.js');
  const { helpText } = await import('../shared/help/text.js');
  return helpText(await describeProgram(words[0]), words, columns);
}

/** @throws CliError usage with the command that was probably meant */
async function refuseKnownGuess(words: readonly string[]): Promise<void> {
  const { describeProgram } = await import('./description.js');
  const pointer = (await import('./guesses.js')).pointerFor(await describeProgram(words[0]), words);
  if (pointer !== null) throw usageError(pointer);
}

/** The parser reads a value such as `-2h` as the options `-2` and `-h`, and names only those letters. @returns null for another error */
function explainDashedValue(parserMessage: string, args: readonly string[]): string | null {
  if (!parserMessage.startsWith('Unknown argument')) return null;
  for (const [i, value] of args.entries()) {
    const flag = args[i - 1] ?? '';
    if (/^--[^=]+$/.test(flag) && /^-(\d.*[a-z]|[a-z]{2})/i.test(value))
      return `${value} is read as options, because it begins with a dash; if it is the value of ${flag}, write ${flag}=${value}`;
  }
  return null;
}

async function withAdvice(error: ParserError, { args, words }: CommandLine): Promise<CliError> {
  const dashedValue = explainDashedValue(error.message, args);
  if (dashedValue !== null) return usageError(dashedValue);
  const { describeProgram } = await import('./description.js');
  const { commandNamed } = await import('../shared/help/description.js');
  const { explainMissing, pointerFor } = await import('./guesses.js');
  const program = await describeProgram(words[0]);
  const command = commandNamed(program, words);
  const isUnknown = command.commands.length > 0 && command.words.length === 1;
  const advice = isUnknown ? pointerFor(program, words) : explainMissing(command, error.message);
  return advice === null ? error : usageError(advice);
}

/**
 * Builds the parser for these commands. It throws a usage error for a command line that it refuses.
 * @param words the words of the command that will be parsed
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
    .exitProcess(false)
    .showHelpOnFail(false)
    .strict()
    .recommendCommands()
    .demandCommand(1, 'give a command; taactl --help lists them')
    .fail((message: string | null, error: unknown) => {
      const parserMessage = (message ?? 'the command line cannot be understood').replaceAll(/\s*\n\s*/g, ' ');
      const given = cli.parsed === false ? [] : cli.parsed.argv._;
      // The text that a check returns arrives both as message and as error.
      throw error instanceof Error
        ? error
        : new ParserError(
            exitCodes.usage,
            'USAGE',
            explainParserError(explainInvalidChoice(explainModeError(parserMessage)), given.map(String)),
          );
    })
    // The type declarations still describe an older second argument.
    .check((flags, { array }: { readonly array?: unknown }) => requireOnce(flags, array as readonly string[]))
    .check(requireDevice)
    .check(refuseDrillReason);
  disableParserHelp(cli);
  declareWatch(cli, words);
  for (const command of commands) command(cli, session);
  return cli;
}

/** Runs one command line. @returns the exit code; never throws */
export function runTaactl(options: ProgramOptions, processContext: ProcessContext): Promise<number> {
  return withErrorReporting(processContext, async () => {
    const line = normaliseCommandLine(asTyped(options.arguments, processContext.environment['HOME']));
    const [word = ''] = line.words;
    if (word !== '' && !isCommandName(word)) await refuseKnownGuess(line.words);
    const commands = await loadCommands(word);
    requirePlainDryRun(line.args);
    const run = async (given: Omit<Session, 'exitCode'>): Promise<number> => {
      // Sanitise stderr as well, because warnings and prompts quote names and reasons.
      const stderr = {
        write: (text: string) =>
          given.stderr.write(fitMessage(safeLines(text), given.stderr, given.environment)),
      };
      const session: Session = { ...given, stderr, exitCode: exitCodes.ok };
      const cli = commandTree(options.version, session, commands, line.words);
      let parserOutput = '';
      try {
        await cli.parseAsync([...line.args], {}, (_error, _argv, output) => {
          parserOutput = output;
        });
      } catch (error) {
        throw error instanceof ParserError ? await withAdvice(error, line) : error;
      }
      if (parserOutput === HELP_WANTED)
        session.stdout.write(await helpOf(line.words, columnsOf(session.stdout, session.environment)));
      else if (parserOutput !== '') session.stdout.write(`${parserOutput}\n`);
      return session.exitCode;
    };
    const isWatched =
      isWatchable(line.words) && line.args.includes('--watch') && !line.args.includes('--help');
    if (!isWatched) return run(processContext);
    const { watch } = await import('./cli/watch.js');
    return watch((given) => withErrorReporting(given, () => run(given)), processContext);
  });
}

async function withErrorReporting(
  { stderr, environment }: ProcessContext,
  work: () => Promise<number>,
): Promise<number> {
  try {
    return await work();
  } catch (error) {
    stderr.write(fitMessage(`taactl: ${safeText(messageOf(error))}\n`, stderr, environment));
    return exitCodeOf(error);
  }
}
