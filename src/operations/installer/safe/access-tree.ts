/**
 * Writes the off-site credentials from a safe (a node's offline recovery copy) below a separate directory, each file under its original path.
 * restic then uses only these files, so that a safe can be tested, and the credentials of two safes never mix.
 *
 *    ROOT/etc/taad-offsite/ca.crt    a file that a variable names
 *    ROOT/var/lib/taad/.ssh/         the account's files for ssh
 *    ROOT/bin/ssh, ROOT/ssh_config   point ssh at those files, because ssh ignores HOME and restic has no variable for ssh options
 */

import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { basename, delimiter, dirname, join, posix } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { pathsIn, type Variables } from '#node/runtime/backup/offsite-access.js';
import { variablesOf } from '../environment-file.js';
import { contentsOf } from '../installed-files.js';
import { ACCOUNT, run, type Machine } from '../machine.js';
import type { Files, OffsiteAccess } from './format.js';

/** What systemd gives a unit. */
const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const DEFAULT_KEYS = ['id_rsa', 'id_ecdsa', 'id_ed25519'];
/** The keywords of ssh_config(5) that name files. */
const FILE_DIRECTIVE = /^([ \t]*(IdentityFile|CertificateFile|\w+KnownHostsFile|Include)[ \t=]+)(.*)/gim;
/** A comment, or one argument of such a keyword. ssh takes both kinds of quotes anywhere in an argument. */
const ARGUMENT = /#.*|(?:\\["'\\ ]|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^ \t])+/g;
const HOME_PREFIX = new RegExp(`^(~(${ACCOUNT})?|%d|\\$\\{HOME\\})(?=/)`);
const HEADING = '# The files of this access are in ';
/**
 * Waits a second after ssh has failed, because restic drops all unread error output as soon as the wrapper ends. Only the last message of
 * ssh says whether the key was refused or the server is down.
 */
const SSH_WRAPPER = [
  '#!/bin/sh',
  'PATH=${PATH#*:}',
  'ssh -F "${0%/*}/../ssh_config" "$@" && exit',
  'status=$?',
  'sleep 1 2>/dev/null',
  'exit $status',
  '',
].join('\n');

export interface Place {
  readonly root: string;
  /** The home of the node's account. */
  readonly home: string;
  /** In a trial, a file that the safe lacks is missing. In a restore, people may have brought that file by hand. */
  readonly isTrial: boolean;
}

export interface AccessTree {
  /** By path. */
  readonly files: Files;
  /** They take the place of the variables of the access. */
  readonly variables: Variables;
}

export const sshProgramIn = (root: string): string => join(root, 'bin', 'ssh');

/**
 * Keeps every byte that `edit` leaves alone, whatever the encoding. A file in UTF-8 is edited as such, so that a path like /keys/加算 equals
 * the name of that file. Any other file, such as one with a comment in Shift_JIS, is edited byte by byte.
 */
function edited(bytes: Uint8Array, edit: (text: string) => string): Uint8Array {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  return Buffer.from(edit(Buffer.from(bytes).toString(encoding)), encoding);
}

/** @param searchPath where restic finds its helper programs */
export function layOutAccess(access: OffsiteAccess, place: Place, searchPath?: string): AccessTree {
  const { root, home, isTrial } = place;
  const given = variablesOf(access.environment);
  const below = (path: string): string => join(root, posix.resolve('/', path));
  const moved = (written: string): string => {
    const path = written.replace(HOME_PREFIX, home);
    return isTrial || access.files.has(path) || dirname(path) === join(home, '.ssh') ? below(path) : written;
  };
  const files = new Map<string, Uint8Array>();
  const variables = new Map<string, string>();
  for (const [name, path] of given) {
    const bytes = access.files.get(path);
    if (bytes === undefined) continue;
    variables.set(name, below(path));
    files.set(
      below(path),
      name === 'RCLONE_CONFIG'
        ? edited(bytes, (text) => text.replaceAll(/(?<=_file *= *)[~/].*/g, moved))
        : bytes,
    );
  }
  if (isTrial) variables.set('HOME', below(home));
  else if (access.ssh.size === 0) return { files, variables };

  const ssh = below(`${home}/.ssh`);
  for (const [name, bytes] of access.ssh)
    files.set(
      join(ssh, basename(name)),
      edited(bytes, (text) => withMovedFiles(text, moved)),
    );
  files.set(join(root, 'ssh_config'), bytesOf(sshConfiguration(ssh, isTrial)));
  files.set(sshProgramIn(root), bytesOf(SSH_WRAPPER));
  variables.set('PATH', [join(root, 'bin'), searchPath ?? given.get('PATH') ?? SYSTEM_PATH].join(delimiter));
  return { files, variables };
}

const withMovedFiles = (configuration: string, moved: (path: string) => string): string =>
  configuration.replaceAll(FILE_DIRECTIVE, (_line, start: string, keyword: string, paths: string) => {
    const base = keyword.toLowerCase() === 'include' ? '~/.ssh/' : '';
    const rewritten = (path: string): string => moved(/^[/~%$]/.test(path) ? path : base + path);
    return (
      start +
      paths.replaceAll(ARGUMENT, (word) =>
        word.startsWith('#') || unquoted(word) === 'none' ? word : quoted(rewritten(unquoted(word))),
      )
    );
  });

/** Within quotes, a backslash before a space is an ordinary character. */
const unquoted = (word: string): string =>
  word.replaceAll(
    /\\(["'\\ ])|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/g,
    (_all, escaped?: string, double?: string, single?: string) =>
      escaped ?? (double ?? single ?? '').replaceAll(/\\(["'\\])/g, '$1'),
  );

const quoted = (path: string): string => `"${path.replaceAll(/["\\]/g, '\\$&')}"`;

/** ssh takes the first value of each keyword, so what follows the safe's own configuration replaces only the defaults. */
const sshConfiguration = (ssh: string, isTrial: boolean): string =>
  [
    'BatchMode yes',
    'ControlPath none',
    'UpdateHostKeys no',
    ...(isTrial ? ['IdentityAgent none'] : []),
    `Include "${ssh}/config"`,
    ...DEFAULT_KEYS.map((name) => `IdentityFile "${ssh}/${name}"`),
    `UserKnownHostsFile "${ssh}/known_hosts" "${ssh}/known_hosts2"`,
    isTrial ? 'GlobalKnownHostsFile /dev/null' : 'Include /etc/ssh/ssh_config',
    '',
  ].join('\n');

/** Gives the node's account a file in a directory of root. The file gets its name only when restic can read it. */
export async function giveFile(
  machine: Machine,
  path: string,
  bytes: Uint8Array,
  mode = 0o600,
): Promise<void> {
  const draft = `${path}.unpacked`;
  await mkdir(dirname(path), { recursive: true });
  await writeFileAtomically(draft, bytes, mode);
  await run(machine, 'chown', '--no-dereference', ACCOUNT, draft);
  await rename(draft, path);
}

/** Keeps the files that exist, which people may have corrected. @returns the text for systemd's `EnvironmentFile=` */
export async function installAccess(
  machine: Machine,
  access: OffsiteAccess,
  place: Omit<Place, 'home'>,
): Promise<string> {
  const { root } = place;
  const { files, variables } = layOutAccess(access, { ...place, home: machine.paths.data });
  if (files.size === 0) return access.environment;
  await mkdir(dirname(root), { recursive: true, mode: 0o711 });
  for (const [path, bytes] of files)
    if (!existsSync(path)) await giveFile(machine, path, bytes, path === sshProgramIn(root) ? 0o700 : 0o600);
  const lines = [...variables].map(([name, value]) => `${name}="${value.replaceAll(/["\\]/g, '\\$&')}"\n`);
  return `${access.environment}\n${HEADING}${root}\n${lines.join('')}`;
}

/** The `root` of a text that `installAccess` has returned; empty if the access has no files of its own. */
export const rootOf = (environment: string): string =>
  new RegExp(`^${HEADING}(.+)`, 'm').exec(environment)?.[1] ?? '';

/** The access of a file of variables, as a safe holds it. This undoes `installAccess`. Null if there is no such file. */
export async function accessIn(machine: Machine, file: string): Promise<OffsiteAccess | null> {
  const text = contentsOf(file)?.toString();
  if (text === undefined) return null;
  const root = rootOf(text);
  const lines = text.replace(`\n${HEADING}${root}\n`, '').split('\n');
  const environment = lines.filter((line) => root === '' || !line.includes(root)).join('\n');
  const { files, ssh } = await machine.asNode('readAccessFiles', pathsIn(variablesOf(environment)), root);
  const original = (read: Files): Files =>
    new Map([...read].map(([name, bytes]) => [name, edited(bytes, (each) => each.replaceAll(root, ''))]));
  return { environment, files: original(files), ssh: original(ssh) };
}
