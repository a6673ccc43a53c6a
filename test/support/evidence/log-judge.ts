/** Asks a log alone about tokens, as `taactl check` does without files. */

import { answerToken } from '#evidence/answer/explain-token.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { logGatherer } from '#operations/auditor/evidence/log-gatherer.js';

export function logJudge<Device>(...parameters: Parameters<typeof logGatherer<Device>>) {
  const log = logGatherer(...parameters);
  const judge = async (token: TimeStampToken, _bytes: Uint8Array) =>
    answerToken([{ log: await log.gather(token) }]);
  return Object.assign(judge, log);
}
