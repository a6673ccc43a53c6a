/** The ways in which people ask any of the programs for help. */

/** Rewrites `-h` and `help WORD…` to `--help`, which is all that the parsers know. */
export function withHelpFlag(args: readonly string[]): readonly string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const own = args.slice(0, end).map((arg) => (arg === '-h' ? '--help' : arg));
  return [...(own[0] === 'help' ? [...own.slice(1), '--help'] : own), ...args.slice(end)];
}
