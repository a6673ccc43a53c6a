/**
 * A node on the real world: configuration, keys, disk, clock, network, listeners around one NodeCore. What goes wrong
 * while starting is an error with a code and a remedy; what goes wrong with the disk later ends the process.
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
