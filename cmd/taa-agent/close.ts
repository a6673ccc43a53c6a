/** `taa-agent close`: closes every output in place of an agent that has ended. */

import { closeAfterEnd } from '#agent/closing.js';
import { log } from './log.js';

/** @returns the exit code */
export const close = async (file: string | null, directory: string | undefined): Promise<number> =>
  (await closeAfterEnd(file, directory, log)) ? 0 : 1;
