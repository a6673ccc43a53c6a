/** Fetches a bracket without its supplement, for tests of what a bracket shows alone. */

import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';

export const bracketFromLog = async (...query: Parameters<typeof momentFilesFromLog>): Promise<Uint8Array> =>
  (await momentFilesFromLog(...query)).bracket;
