// Command lines of scripts that run before anything is compiled; the compiled programs have test/support/command-line.ts.
import { parseArgs } from 'node:util';

/** Parses the command line. Prints the usage and ends the process if that is asked for, or if an option does not exist. */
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
