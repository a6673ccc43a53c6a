/** Options that change how a whole command runs. A command that does not have one refuses it before it does anything. */

import type { Argv } from 'yargs';
import { usageError } from '../../../src/operator/errors.js';

/** They show a state, and do nothing else: each can be repeated. */
export const watchable: readonly string[] = [
  ...[
    'status',
    'node list',
    'clock status',
    'clock sources',
    'clock leap show',
    'client list',
    'client show',
  ],
  ...['subscriber list', 'subscriber show', 'notice list', 'policy show', 'person list', 'approval list'],
  ...['service list', 'register list', 'register show', 'document list'],
];

/** @param words of a command; arguments may follow them */
export const isWatchable = (words: readonly string[]): boolean =>
  watchable.some((command) => `${words.join(' ')} `.startsWith(`${command} `));

export function declareWatch(cli: Argv, words: readonly string[]): void {
  if (isWatchable(words))
    cli.option('watch', {
      type: 'boolean',
      nargs: 0,
      describe: 'ask again every two seconds and show what changes, until Ctrl-C',
    });
}

const meantFor: Readonly<Record<string, string>> = {
  watch: 'commands that show a state: status, list, show (audit tail has --follow)',
  'dry-run': 'commands that give an order to the cluster',
};

/** @param said by the parser @returns the same, or better words if it is about a mode that the command does not have */
export function aboutModes(said: string): string {
  const [, mode] = /^Unknown arguments?: (?:.*, )?(watch|dry-run)(?:,|$)/.exec(said) ?? [];
  return mode === undefined ? said : `--${mode} is for ${meantFor[mode]}; nothing was done`;
}

/** The parser would overlook these spellings, or read them as "no", and the order would be given. @throws CliError usage */
export function requirePlainDryRun(args: readonly string[]): void {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  if (args.some((arg, i) => /^--dry-?run/i.test(arg) && (arg.includes('=') || i > end)))
    throw usageError('--dry-run takes no value, and stands before any --; nothing was done');
}
