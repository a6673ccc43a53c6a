/** Lists the commands that a subscriber's staff may use. The nodes would refuse any other command too, but only halfway through and less clearly. */

import { CliError, exitCodes } from '#operations/cluster-client/errors.js';

/** Lists only commands that contact a node; offline commands need no certificate. */
const usable: Readonly<Record<string, readonly string[]>> = {
  client: ['list', 'show', 'history'],
  cert: ['get'],
  report: ['list', 'get', 'verify'],
  notice: ['list', 'show'],
  subscriber: ['list', 'show'],
  document: ['list', 'get'],
  clock: ['status'],
  doubt: ['list', 'show'],
};

/**
 * @param words the words of the command, without its arguments
 * @throws CliError denied
 */
export function requireForSubscribers(words: readonly (string | number)[]): void {
  const [group = '', command = ''] = words.map(String);
  if (group === 'console' || group === 'check') return;
  if (Object.hasOwn(usable, group) && usable[group]?.includes(command)) return;
  const all = Object.entries(usable).map(([name, commands]) => `${name} ${commands.join('|')}`);
  throw new CliError(
    exitCodes.denied,
    'ROLE_NOT_ALLOWED',
    `${['taactl', ...words].join(' ')} is only for the staff and auditors of the TAA; with a subscriber's certificate you can use: ${all.join(', ')}, check, console`,
  );
}
