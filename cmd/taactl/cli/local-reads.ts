/** Lists the commands whose reads must not wait for a quorum: emergency orders such as a stop, and commands that examine or recover a broken cluster. */

const commands = [
  'client stop',
  'client suspend-key',
  'person suspend',
  'key compromise',
  'status',
  'doctor',
  'recovery',
];

/** @param words the words of the command, without its arguments */
export const readsLocally = (words: readonly (string | number)[]): boolean =>
  commands.some((command) => `${words.join(' ')} `.startsWith(`${command} `));
