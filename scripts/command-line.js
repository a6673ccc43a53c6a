// Argument parsing for scripts that run before compilation. Compiled programs use test/support/command-line.ts.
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

export function wrongUse(usage, problem) {
  console.error(`${problem}\n${usage}`);
  process.exit(2);
}
