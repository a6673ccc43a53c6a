/** Reads the checkpoints that an auditor saved earlier. */

import { statSync } from 'node:fs';
import { fileKinds } from '../files/named-file.js';
import { usageError } from '../client/errors.js';
import { readFileOf } from '../operator/trust.js';
import type { Genesis } from '../verify/genesis.js';
import { logOrigin } from '../verify/log/checkpoint-policy.js';
import { readCheckpoint } from '../verify/log/checkpoint.js';
import type { KeptCheckpoint } from './checks/kept-checkpoints.js';

export interface CheckpointFiles {
  readonly checkpoint?: readonly string[] | undefined;
  readonly saveCheckpoint?: string | undefined;
}

/**
 * Reads the --checkpoint files, and the file that --save-checkpoint would replace: it may be the only proof of a rollback.
 * @param trusted the genesis; null accepts checkpoints of any log
 * @throws CliError usage for a wrong file, which says nothing about the log
 */
export function readSavedCheckpoints(
  { checkpoint: named = [], saveCheckpoint }: CheckpointFiles,
  trusted: Genesis | null,
): readonly KeptCheckpoint[] {
  const kept = named.map((name) => readSavedCheckpoint('--checkpoint', name, trusted));
  if (saveCheckpoint === undefined || named.includes(saveCheckpoint) || !hasContent(saveCheckpoint))
    return kept;
  return [...kept, readSavedCheckpoint('--save-checkpoint', saveCheckpoint, trusted)];
}

function hasContent(file: string): boolean {
  const found = statSync(file, { throwIfNoEntry: false });
  return found?.isFile() === true && found.size > 0;
}

function readSavedCheckpoint(flag: string, name: string, trusted: Genesis | null): KeptCheckpoint {
  const note = readFileOf(flag, name, fileKinds.checkpoint);
  const origin = readCheckpoint(note)?.checkpoint.origin;
  if (origin === undefined)
    throw usageError(
      flag === '--checkpoint'
        ? `${flag}: ${name} is not a checkpoint; give a file that --save-checkpoint wrote`
        : `${flag}: ${name} holds something other than a checkpoint and is not overwritten; name another file`,
    );
  if (trusted !== null && origin !== logOrigin(trusted.clusterId))
    throw usageError(
      `${flag}: ${name} is a checkpoint of ${origin}, but the genesis is of ${trusted.clusterId}; name another file`,
    );
  return { name, note };
}
