/** Runs restic under the node's account, in a systemd unit that reads its environment from a file, as the unit of the off-site backup does. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { resticCause, untilExplained } from '#node/runtime/backup/restic/messages.js';
import { ACCOUNT, awaitEnd, type Machine, type ProgramResult } from './machine.js';

/** From version 0.17 on, restic tries a storage that does not answer for a quarter of an hour. */
export const ASKING_SECONDS = 30;
/** One name, so that two `restic init` never run at once. */
const RESTIC_UNIT = 'taad-up-restic';

/**
 * Leaves neither a cache nor a lock behind, unless the arguments have `--no-lock=false`.
 * @param properties of the unit, such as `EnvironmentFile=FILE` and `RuntimeMaxSec=60`
 */
export async function attemptRestic(
  machine: Machine,
  properties: readonly string[],
  ...args: readonly string[]
): Promise<ProgramResult> {
  const unit = [`User=${ACCOUNT}`, ...properties].map((property) => `--property=${property}`);
  const flags = ['--quiet', '--pipe', '--wait', '--collect', `--unit=${RESTIC_UNIT}`, ...unit];
  return untilExplained(async () => {
    await awaitEnd(machine, RESTIC_UNIT);
    return machine.attempt('systemd-run', ...flags, 'restic', '--no-cache', '--no-lock', ...args);
  });
}

/** Like `attemptRestic`, with variables that no file holds yet. */
export async function attemptResticWith(
  machine: Machine,
  environment: string,
  properties: readonly string[],
  ...args: readonly string[]
): Promise<ProgramResult> {
  const draft = join(machine.paths.state, 'restic.env');
  await writeFileAtomically(draft, bytesOf(environment));
  try {
    return await attemptRestic(machine, [`EnvironmentFile=${draft}`, ...properties], ...args);
  } finally {
    await rm(draft);
  }
}

/** A restic that was ended leaves its attempts, or nothing. Node then supplies the command line, which explains nothing. */
export const causeOf = (errorText: string): string =>
  resticCause(errorText.replace(/^Command failed: .*/, '')) || 'its storage did not answer in time';
