/**
 * Starts a production node: configuration, keys, disk, clock, network and listeners around one NodeCore. A failure during the start is
 * thrown with a code and a remedy; a later disk failure ends the process.
 */

import { AlarmAges } from './metrics/alarm-ages.js';
import { openGround } from './bootstrap.js';
import type { Daemon } from './serve.js';
import type { WorldOptions } from './environment.js';

export type { Daemon };

export async function startDaemon(given: WorldOptions): Promise<Daemon> {
  const alarms = new AlarmAges(given.notifier);
  const options = { ...given, notifier: alarms };
  const ground = await openGround(options);
  // Most of the program is loaded only now, while the clock waits for its first answers.
  const { runOn } = await import('./serve.js');
  return runOn(ground, options, alarms);
}
