/** Helpers that declare commands and groups of commands, and the options that all orders share. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import type { GlobalFlags, Session } from './settings.js';
import type { CommandHelp } from '../../shared/help/description.js';
import { requiredString } from '../../shared/options.js';

/** The --reason option of an order. */
export const reason = requiredString('reason for the audit log, at most 256 bytes');
/** The same for an order whose record or statement becomes part of receipts and brackets. */
export const publicReason = requiredString(
  'reason for the audit log, at most 256 bytes. Holders of evidence will read it, so write nothing confidential',
);

/** Adds --dry-run. Use it only on commands whose sole effects are `submitOrder` and `sendDocuments`, which both honour it. */
export const withDryRun = <Flags>(cli: Argv<Flags>) =>
  cli.option('dry-run', {
    type: 'boolean',
    nargs: 0,
    describe: 'show what would be signed and what would change; sign and send nothing',
  });

type Register = (cli: Argv<GlobalFlags>, session: Session) => unknown;

/** A function that registers a command with the parser, and the word that calls the command. */
export type Command = Register & { readonly word: string };

export const named = (word: string, register: Register): Command => Object.assign(register, { word });

/**
 * @param name the command's name with its positional arguments
 * @param options declares the arguments and options
 */
export const command = <Flags>(
  name: string | readonly string[],
  help: CommandHelp,
  options: (cli: Argv<GlobalFlags>) => Argv<Flags>,
  run: (flags: ArgumentsCamelCase<Flags>, session: Session) => unknown,
): Command =>
  named([name].flat().join(' ').replace(/ .*/, ''), (cli, session) =>
    // The parser has no place for the help, so it travels with the function that declares the options.
    cli.command(
      name,
      help.summary,
      Object.assign((sub: Argv<GlobalFlags>) => options(sub), { help }),
      async (flags) => {
        await run(flags, session);
      },
    ),
  );

/**
 * @param path the group's name, preceded by the names of its parent groups
 * @param summary one line that begins with a verb
 */
export function group(path: string, summary: string, commands: readonly Command[]): Command {
  const word = path.slice(path.lastIndexOf(' ') + 1);
  const choices = commands.map((one) => one.word).join(', ');
  return named(word, (cli, session) =>
    cli.command(word, summary, (inner) => {
      for (const command of commands) command(inner, session);
      return inner.demandCommand(1, `give one of: ${path} ${choices}`);
    }),
  );
}
