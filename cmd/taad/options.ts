/** The command line of `taad`, by Node's own parser: to load the one of `taactl` takes a tenth of the start of a node. */

import { parseArgs, type ParseArgsConfig } from 'node:util';

export const usageError = (message: string): Error => Object.assign(new Error(message), { usage: true });

export function parsed<T extends ParseArgsConfig>(config: T): ReturnType<typeof parseArgs<T>> {
  try {
    return parseArgs(config);
  } catch (error) {
    // What follows the first sentence is about arguments that begin with a dash.
    throw usageError(`${(error as Error).message.split('. ', 1).join('')}: see taad --help`);
  }
}
