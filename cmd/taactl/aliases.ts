/** Finds the command that a command line names, before any command is loaded, and expands `ls`, synonyms and plurals. */

import { withHelpFlag } from '../shared/help/request.js';

/** Plural aliases of commands. A plural on its own runs the command that lists its items. */
const plurals: Readonly<Record<string, string>> = {
  nodes: 'node',
  clocks: 'clock',
  clients: 'client',
  tsas: 'client',
  subscribers: 'subscriber',
  notices: 'notice',
  people: 'person',
  persons: 'person',
  approvals: 'approval',
  documents: 'document',
  reports: 'report',
};

/** Every other spelling of a command's first word. */
export const aliases: Readonly<Record<string, string>> = { ...plurals, tsa: 'client' };

export interface CommandLine {
  readonly args: readonly string[];
  /** The first three arguments that are neither options nor their values. */
  readonly words: readonly string[];
}

/** Of the options that all commands have, only these take no value. */
const switches = ['--help', '--version', '--watch', '--dry-run'];

const takesValue = (arg: string): boolean => /^(-o|--[^=]+)$/.test(arg) && !switches.includes(arg);

/** The parser fills no argument from what follows `--`, so the paths of `check` are rewritten to need no `--`. */
function withPlainPaths(args: readonly string[]): readonly string[] {
  const end = args.indexOf('--');
  if (end === -1) return args;
  const paths = args.slice(end + 1).map((path) => (/^(-.*|ls|help)$/s.test(path) ? `./${path}` : path));
  return [...args.slice(0, end), ...paths];
}

export function normaliseCommandLine(given: readonly string[]): CommandLine {
  let args = [...withHelpFlag(given)];
  const places = () =>
    args.flatMap((arg, i) => (arg.startsWith('-') || takesValue(args[i - 1] ?? '') ? [] : [i])).slice(0, 3);
  const [first, second] = places();
  if (first === undefined) return { args, words: [] };
  const word = args[first] ?? '';
  if (word === 'version' && second === undefined) return { args: args.with(first, '--version'), words: [] };
  const name = (Object.hasOwn(aliases, word) ? aliases[word] : undefined) ?? word;
  if (name === 'check') args = [...withPlainPaths(args)];
  // `client help stop`. A last `help` is understood by the parser, and one after `check` may be a file.
  else if (second !== undefined && args[second] === 'help' && places().length > 2) args[second] = '--help';
  const listing = name === 'clock' ? 'status' : 'list';
  if (second !== undefined && args[second] === 'ls') args[second] = listing;
  const isLonePlural = second === undefined && !args.includes('--help') && Object.hasOwn(plurals, word);
  args.splice(first, 1, name, ...(isLonePlural ? [listing] : []));
  return { args, words: places().map((i) => args[i] ?? '') };
}
