/** The agent's log output: one JSON object per line on standard output, in the same format as that of `taad`. */

import type { Log } from '#agent/log.js';
import { formatLogLine, isJournaldStream } from '#platform/program/logger.js';

const isJournald = isJournaldStream(1, process.env['JOURNAL_STREAM']);

export const log: Log = (event) => {
  process.stdout.write(formatLogLine(new Date(), { ...event }, { node: null, isJournald }));
};
