/** Parses the command lines of the developers' programs. `--help` or a mistake prints the usage, without a stack trace. */

import { parseArgs, type ParseArgsConfig } from 'node:util';

export class CommandLine {
  readonly #usage: string;

  constructor(usage: string) {
    this.#usage = usage;
  }

  /** What was given; ends the process if it was `--help`, or an option that does not exist. */
  read<const Config extends ParseArgsConfig>(config: Config): ReturnType<typeof parseArgs<Config>> {
    if (process.argv.includes('--help')) {
      process.stdout.write(`${this.#usage}\n`);
      process.exit(0);
    }
    try {
      return parseArgs(config);
    } catch (error) {
      // What follows the first sentence is about arguments that begin with a dash.
      return this.refuse((error as Error).message.split('. ', 1).join(''));
    }
  }

  number(name: string, text: string, isPossible: (value: number) => boolean): number {
    const value = text.trim() === '' ? NaN : Number(text);
    return isPossible(value) ? value : this.refuse(`--${name} ${text} is not possible`);
  }

  wholeNumber(name: string, text: string, least = 0): number {
    return this.number(name, text, (value) => Number.isSafeInteger(value) && value >= least);
  }

  /** Ends the process. */
  refuse(problem: string): never {
    process.stderr.write(`${problem}\n${this.#usage}\n`);
    process.exit(2);
  }
}
