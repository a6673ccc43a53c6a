/** Recognises the command lines that ask `taactl`, `taad` or `taa-agent` for help. */

/** Rewrites `-h` and `help WORD…` to `--help`, which is all that the parsers know. */
export function withHelpFlag(args: readonly string[]): readonly string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const own = args.slice(0, end).map((arg) => (arg === '-h' ? '--help' : arg));
  return [...(own[0] === 'help' ? [...own.slice(1), '--help'] : own), ...args.slice(end)];
}
