/**
 * Starts a node on a real host, for the program `taad`. The start has two stages. ./bootstrap.ts opens the
 * genesis, the keys, the data directory and the clock. ./serve.ts then starts the node's logic (`NodeCore`),
 * its network and its listeners.
 *
 * A failure during the start is thrown as an error with a code and a remedy. A disk failure after the start
 * ends the process.
 */

import { FindingBoard } from './findings/board.js';
import { FindingFile } from './findings/file.js';
import { AlarmAges } from './metrics/alarm-ages.js';
import { bootstrapNode } from './bootstrap.js';
import type { Daemon } from './serve.js';
import type { HostOptions } from './environment.js';

export type { Daemon };

export async function startDaemon(given: HostOptions): Promise<Daemon> {
  // Both wrap the logger, so they see every warning and alarm that the node logs from here on.
  const alarms = new AlarmAges(given.logger);
  const findings = new FindingBoard(alarms);
  const options = { ...given, logger: findings };
  // Before anything is opened, because such a mistake may also be why the start fails.
  for (const message of given.config.warnings)
    findings.notify({ severity: 'warning', code: 'COMMENT_IN_VALUE', message, about: message });
  const bootstrap = await bootstrapNode(options);
  const findingFile = await FindingFile.open(options.config.dataDirectory, findings);
  findings.restore(findingFile);
  // Most of the program is loaded only now, while the clock waits for its first answers.
  const { runNode } = await import('./serve.js');
  return runNode(bootstrap, options, { alarms, findings, findingFile });
}
