/** Suggests what the user probably meant when a command line names no known command or lacks an argument. */

import {
  commandNamed,
  everyCommand,
  withExample,
  type CommandDescription,
} from '../shared/help/description.js';
import { aliases } from './aliases.js';

/** Words that other programs have as commands, and where that task is done here. */
const pointers: readonly (readonly [readonly string[], string])[] = [
  [
    ['log', 'logs', 'tail', 'events'],
    'taactl audit tail shows the audit log, and journalctl -u taad the messages of a node',
  ],
  [
    ['init', 'setup', 'install'],
    'taad lab starts a cluster to try, and taactl ceremony --help or taactl ca --help leads to a real one',
  ],
  [
    ['login', 'config', 'context', 'auth'],
    'taactl person enrol writes your profile, ~/.config/taactl/config.yaml, and --context chooses among its entries',
  ],
  [
    ['whoami'],
    'you are the holder of the certificate in --cert, TAACTL_CERT or ~/.config/taactl/config.yaml, and taactl person list shows the roles',
  ],
  [
    ['backup', 'restore', 'snapshot'],
    'run taad backup or taad restore on the machine of a node; taactl doctor checks the backups',
  ],
  [
    ['verify'],
    'taactl check verifies a stamped document, taactl cert verify a certificate, and taactl audit verify the log',
  ],
  [
    ['member', 'members', 'site', 'sites'],
    'taactl node list shows the members, and taactl node --help how to change them',
  ],
  [
    ['endpoint', 'health', 'cluster', 'cluster-info', 'info', 'top'],
    'taactl status shows the cluster, and taactl doctor checks it',
  ],
  [['alarm', 'alarms'], 'taactl doctor shows every finding'],
  [['move-leader'], 'use taactl node transfer-leader'],
  [['user', 'users', 'role', 'roles'], 'taactl person list shows the people and their roles'],
  [
    ['device', 'devices', 'lease', 'leases'],
    'taactl client list shows the TSAs, and which of them may issue',
  ],
  [['watch'], 'use taactl status --watch, or taactl audit tail --follow'],
  [
    ['cordon', 'uncordon', 'drain'],
    'taactl service suspend takes a site out of service, and taactl service resume brings it back',
  ],
  [
    ['apply', 'edit', 'patch', 'put'],
    'taactl policy change alters the rules of the cluster, and taactl client set-policy those of one TSA',
  ],
  [['defrag', 'compaction'], 'the audit log is never compacted; taactl doctor checks the disk space'],
];

/** Verbs of kubectl and others, each with our verbs that may be meant, the likeliest first. */
const verbs: readonly (readonly [theirs: readonly string[], ours: readonly string[]])[] = [
  [
    ['get', 'list', 'ls', 'status'],
    ['list', 'status', 'show'],
  ],
  [
    ['describe', 'show', 'info'],
    ['show', 'list', 'status'],
  ],
  [
    ['create', 'add', 'new', 'enroll'],
    ['add', 'enrol', 'register', 'set'],
  ],
  [
    ['delete', 'del', 'remove', 'rm'],
    ['remove', 'retire', 'suspend'],
  ],
  [
    ['start', 'resume'],
    ['resume', 'release'],
  ],
];

const nouns = new Map(
  Object.entries({
    ...aliases,
    member: 'node',
    members: 'node',
    user: 'person',
    users: 'person',
    device: 'client',
    devices: 'client',
  }),
);

/** The command of the group that does what the verb says. */
function commandFor(group: CommandDescription | undefined, verb: string): CommandDescription | undefined {
  const ours = verbs.find(([theirs]) => theirs.includes(verb))?.[1] ?? [];
  return [verb, ...ours].flatMap(
    (word) => group?.commands.find(({ words }) => words.at(-1) === word) ?? [],
  )[0];
}

const lineOf = ({ words }: CommandDescription): string => ['taactl', ...words].join(' ');

/** How many commands a message offers, so that it stays readable. */
const MAX_OFFERED = 3;

/** Null if the words are no known guess. The parser then offers a command with a similar spelling. */
export function pointerFor(
  program: CommandDescription,
  [first = '', second = '']: readonly string[],
): string | null {
  const groupOf = (noun: string): CommandDescription | undefined =>
    program.commands.find(({ words: [word] }) => word === (nouns.get(noun) ?? noun) || `${word}s` === noun);
  const meant = commandFor(groupOf(first), second) ?? commandFor(groupOf(second), first);
  if (meant !== undefined) return `there is no command ${first} ${second}; use ${lineOf(meant)}`;
  if (commandNamed(program, [first]) !== program) return null;
  const pointer = pointers.find(([words]) => words.includes(first))?.[1];
  if (pointer !== undefined) return `there is no command ${first}; ${pointer}`;
  const common = ['client', 'node'].flatMap((noun) => commandFor(groupOf(noun), first) ?? []);
  const offered =
    common.length > 0 ? common : everyCommand(program).filter(({ words }) => words.at(-1) === first);
  if (offered.length === 0) return null;
  return `there is no command ${first}; the subject comes first, as in ${offered.slice(0, MAX_OFFERED).map(lineOf).join(' or ')}`;
}

/** Null unless the parser's message is about a missing argument or flag. */
export function explainMissing(command: CommandDescription, parserMessage: string): string | null {
  const [, given] = /^Not enough non-option arguments: got (\d+)/.exec(parserMessage) ?? [];
  if (given !== undefined) {
    const [name = ''] = /[\w-]+/.exec(command.synopsis.split(' ')[Number(given)] ?? '') ?? [];
    return withExample(name === 'device' ? 'name a TSA' : `the argument <${name}> is missing`, command);
  }
  const flags = /^Missing required arguments?: (.*)$/.exec(parserMessage)?.[1]?.split(', ');
  if (flags === undefined) return null;
  return withExample(`--${flags.join(' and --')} ${flags.length === 1 ? 'is' : 'are'} missing`, command);
}
