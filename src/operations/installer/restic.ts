/** Runs restic under the node's account, in a unit whose variables systemd reads from a file, as it does for the off-site backup. */

import { ACCOUNT, awaitEnd, type Machine, type ProgramResult } from './machine.js';

/** One name, so that two `restic init` never run at once. */
const RESTIC_UNIT = 'taad-up-restic';

/**
 * Leaves neither a cache nor a lock behind.
 * @param properties of the unit, such as `EnvironmentFile=FILE` and `RuntimeMaxSec=60`
 */
export async function attemptRestic(
  machine: Machine,
  properties: readonly string[],
  ...args: readonly string[]
): Promise<ProgramResult> {
  await awaitEnd(machine, RESTIC_UNIT);
  const unit = [`User=${ACCOUNT}`, ...properties].map((property) => `--property=${property}`);
  const flags = ['--quiet', '--pipe', '--wait', '--collect', `--unit=${RESTIC_UNIT}`, ...unit];
  return machine.attempt('systemd-run', ...flags, 'restic', '--no-cache', '--no-lock', ...args);
}
