/** `taa-agent close`: after the agent has ended, sets all of the agent's configured outputs to "closed", which tells the TSA not to issue. */

import { closeAfterEnd } from '#agent/closing.js';
import { log } from './log.js';

/** @returns the exit code */
export const close = async (file: string | null, directory: string | undefined): Promise<number> =>
  (await closeAfterEnd(file, directory, log)) ? 0 : 1;
