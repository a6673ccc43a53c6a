/** The commands that must not wait for a quorum: those that restrict in an emergency, and those that examine or recover a broken cluster. */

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
