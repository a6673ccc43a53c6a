// Argument parsing for scripts that run before compilation. Compiled programs use test/support/command-line.ts.
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

/** Parses the command line. On --help or an unknown option, prints the usage and exits. */
export function readCommandLine(usage, options = {}) {
  try {
    const given = parseArgs({ allowPositionals: true, options: { ...options, help: { type: 'boolean' } } });
    if (!given.values.help) return given;
    console.log(usage);
  } catch (error) {
    wrongUse(usage, error.message.split('. ', 1).join(''));
  }
  process.exit(0);
}

/** The directory into which a script writes, by default the current one. It need not exist yet. */
export function destinationOf(usage, positionals) {
  if (positionals.length > 1) wrongUse(usage, 'give one directory');
  const destination = resolve(positionals[0] ?? '.');
  if (existsSync(destination) && !statSync(destination).isDirectory())
    wrongUse(usage, `${destination} is not a directory`);
  return destination;
}

export function wrongUse(usage, problem) {
  console.error(`${problem}\n${usage}`);
  process.exit(2);
}
