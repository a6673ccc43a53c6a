/** Handles `--watch` and `--dry-run`, which change how a whole command runs. A command that does not support one of them refuses it before acting. */

import type { Argv } from 'yargs';
import { usageError } from '#operations/cluster-client/errors.js';

/** Commands that only show a state, and so are safe to repeat. */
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

/** @param words the words of a command, optionally followed by its arguments */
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

/**
 * @param parserMessage the parser's error message
 * @returns that message, or a clearer one if the command does not support the mode
 */
export function explainModeError(parserMessage: string): string {
  const [, mode] = /^Unknown arguments?: (?:.*, )?(watch|dry-run)(?:,|$)/.exec(parserMessage) ?? [];
  return mode === undefined ? parserMessage : `--${mode} is for ${meantFor[mode]}; nothing was done`;
}

/**
 * Rejects spellings of --dry-run that the parser would ignore or read as false, so that the order would really be submitted.
 * @throws CliError usage
 */
export function requirePlainDryRun(args: readonly string[]): void {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  if (args.some((arg, i) => /^--dry-?run/i.test(arg) && (arg.includes('=') || i > end)))
    throw usageError('--dry-run takes no value, and must come before any --; nothing was done');
}
