/**
 * Starts a production node: configuration, keys, disk, clock, network and listeners around one NodeCore. A failure during the start is
 * thrown with a code and a remedy; a later disk failure ends the process.
 */

import { FindingBoard } from './findings/board.js';
import { FindingFile } from './findings/file.js';
import { AlarmAges } from './metrics/alarm-ages.js';
import { bootstrapNode } from './bootstrap.js';
import type { Daemon } from './serve.js';
import type { HostOptions } from './environment.js';

export type { Daemon };

export async function startDaemon(given: HostOptions): Promise<Daemon> {
  const alarms = new AlarmAges(given.logger);
  const findings = new FindingBoard(alarms);
  const options = { ...given, logger: findings };
  const bootstrap = await bootstrapNode(options);
  const findingFile = await FindingFile.open(options.config.dataDirectory, findings);
  findings.restore(findingFile);
  // Most of the program is loaded only now, while the clock waits for its first answers.
  const { runNode } = await import('./serve.js');
  return runNode(bootstrap, options, { alarms, findings, findingFile });
}
