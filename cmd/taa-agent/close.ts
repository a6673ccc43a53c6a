/** `taa-agent close`: after the agent has ended, sets every configured signal from the agent to its TSA (the *outputs*) to "must not issue". */

import { closeAfterEnd } from '#agent/closing.js';
import { log } from './log.js';

/** @returns the exit code */
export const close = async (file: string | null, directory: string | undefined): Promise<number> =>
  (await closeAfterEnd(file, directory, log)) ? 0 : 1;
