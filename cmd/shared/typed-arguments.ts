/**
 * Normalises a command line before a program parses it, for example by expanding `~`. Bash leaves the `~` in `--out=~/ca` as it is, and the shells of
 * Windows never expand `~`. A CA's key would then land in a folder named `~`, and removing that with `rm -r ~` would delete the home directory.
 */

import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * The flags whose value is a person's own words, which are signed and recorded unchanged. No id, time or number begins with `~/`, so every
 * other value that does is a path, and a new flag for a path needs no entry anywhere.
 */
export const TEXT_FLAGS: readonly string[] = [
  '--applicant',
  '--email',
  '--issuer',
  '--message',
  '--name',
  '--note',
  '--organization',
  '--people',
  '--place',
  '--reason',
  '--reference',
  '--responsible',
  '--source',
  '--subscriber-name',
  '--summary',
  '--text',
  '--title',
];

/** A URL or a PKCS#11 URI, but no path with a drive letter. */
const URI = /^(--[\w-]+=)?[a-z][a-z\d+.-]+:/i;
/** Such as `-o`, `--dry-run`, `--node=tokyo` or `--`. */
const FLAG = /^--?([a-z][\w-]*(=|$)|$)/i;

/** Replaces a leading `~` by the home folder. @param home defaults to that of the account */
export function expandHome(path: string, home?: string): string {
  return /^~([/\\]|$)/.test(path) ? join(home ?? homedir(), path.slice(1)) : path;
}

/** Expands `~/` in every path, and keeps a text that begins with a dash, such as `-2 s offset`, from being read as flags. */
export function asTyped(args: readonly string[], home?: string): readonly string[] {
  const result: string[] = [];
  let previous = '';
  for (const arg of args) {
    if (!TEXT_FLAGS.includes(previous) || FLAG.test(arg)) result.push(withHome(arg, previous, home));
    else if (arg.startsWith('-')) result.splice(-1, 1, `${previous}=${arg}`);
    else result.push(arg);
    previous = arg;
  }
  return result;
}

function withHome(arg: string, previous: string, home: string | undefined): string {
  if (URI.test(arg) || TEXT_FLAGS.some((flag) => arg.startsWith(`${flag}=`))) return arg;
  // A `~` that belongs to no flag is what the shell has made of `*` beside a folder of that name.
  if (arg === '~' && !previous.startsWith('--')) return arg;
  // A path may also follow a `=`, as in `--out=~/ca` and `--keys old.key=~/old.pass`.
  return arg
    .split('=')
    .map((part) => expandHome(part, home))
    .join('=');
}
