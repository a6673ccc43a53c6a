/** Commands, groups of commands, and the options that orders have in common. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import type { GlobalFlags, Session } from './settings.js';
import { needed } from '../../shared/options.js';

/** Of an order. */
export const reason = needed('reason for the audit log, at most 256 bytes');

/** For a command whose only effects are orders (`submitOrder`) and the documents that they name (`sendAll`): both obey it. */
export const withDryRun = <Flags>(cli: Argv<Flags>) =>
  cli.option('dry-run', {
    type: 'boolean',
    nargs: 0,
    describe: 'show what would be signed and what would change; sign and send nothing',
  });

/** Adds itself to a command line. */
export type Command = (cli: Argv<GlobalFlags>, session: Session) => unknown;

/**
 * @param name with its arguments
 * @param options adds them and the options
 */
export const command =
  <Flags>(
    name: string | readonly string[],
    describe: string,
    options: (cli: Argv<GlobalFlags>) => Argv<Flags>,
    run: (flags: ArgumentsCamelCase<Flags>, session: Session) => unknown,
  ): Command =>
  (cli, session) =>
    cli.command(name, describe, options, async (flags) => {
      await run(flags, session);
    });

/**
 * @param path the name behind those of the groups around it
 * @param names of the commands, for somebody who names none
 */
export const group =
  (path: string, describe: string, names: string, commands: readonly Command[]): Command =>
  (cli, session) =>
    cli.command(path.slice(path.lastIndexOf(' ') + 1), describe, (inner) => {
      for (const command of commands) command(inner, session);
      return inner.demandCommand(1, `give one of: ${path} ${names}`);
    });
