/** Parses the command line of `taad` with the parser built into Node.js. Loading yargs would take a tenth of a node's start-up time. */

import { parseArgs, type ParseArgsConfig } from 'node:util';

export type { Action } from '../shared/output/standard-output.js';

export const usageError = (message: string): Error => Object.assign(new Error(message), { usage: true });

/** A usage error after which `taad` shows an example of the command. */
export const missingArgument = (message: string): Error =>
  Object.assign(usageError(message), { needsExample: true });

export function parseOptions<T extends ParseArgsConfig>(config: T): ReturnType<typeof parseArgs<T>> {
  try {
    return parseArgs(config);
  } catch (error) {
    // Keep only the first sentence; the rest is about arguments that begin with a dash.
    throw usageError(`${(error as Error).message.split('. ', 1).join('')}: see taad --help`);
  }
}
