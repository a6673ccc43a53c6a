/**
 * Compares a backup with checkpoints from elsewhere (auditors, receipts of TSAs, other backups), because a backup cannot know what was
 * published after it. Each checkpoint is contained in the restored log, is newer, or proves that the histories differ.
 */

import { statSync } from 'node:fs';
import type { TreeHead } from '#audit/types.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import type { PublishedState } from '../../core/catch-up/published-state.js';
import { promisifyCall, Backup } from '../../store/index.js';
import { readCheckpoint, verifyCheckpoint, type Checkpoint } from '#evidence/log/checkpoint.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { BackupError } from './source.js';

export interface ExternalCheckpoint extends Checkpoint {
  /** The name of the file. */
  readonly name: string;
  readonly note: Uint8Array;
}

/** @returns the smallest first @throws NamedFileError, StoreError, BackupError */
export async function readExternalCheckpoints(
  names: readonly string[],
): Promise<readonly ExternalCheckpoint[]> {
  const found: ExternalCheckpoint[] = [];
  for (const name of names) {
    const note = await readNote(name);
    const checkpoint = readCheckpoint(note)?.checkpoint;
    if (checkpoint === undefined)
      throw unfit(
        name,
        'is not a checkpoint, receipt or backup; taactl audit verify --save-checkpoint writes one',
      );
    found.push({ ...checkpoint, name, note });
  }
  return found.sort((a, b) => a.size - b.size);
}

async function readNote(name: string): Promise<Uint8Array> {
  if (statSync(name, { throwIfNoEntry: false })?.isDirectory() === true)
    return (await Backup.open(name)).head.checkpoint;
  const bytes = new Uint8Array(readNamedFile(name, fileKinds.evidence));
  return orNull(() => decodeReceipt(bytes))?.checkpoint ?? bytes;
}

/**
 * @param isLost true in a recovery, where no other node has the newer records
 * @returns one line of output for each checkpoint
 * @throws BackupError if a checkpoint is invalid or contradicts the backup
 */
export async function compareExternalCheckpoints(
  all: readonly ExternalCheckpoint[],
  { ledger, stateMachine }: PublishedState,
  isLost: boolean,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const { name, note, size, root } of all) {
    const verdict = verifyCheckpoint(note, stateMachine.checkpointPolicy(size), nodeVerifier);
    const isOfOthers = !verdict.ok && verdict.reasons.includes('otherMembership');
    if (!verdict.ok && !isOfOthers)
      throw unfit(
        name,
        `is not a published checkpoint of this log (${verdict.reasons.join(', ')}); leave it out`,
      );
    if (size > ledger.size) {
      const signers = isOfOthers ? ', signed by members that this backup does not know' : '';
      const what = `${name} is a checkpoint of ${size} records with the root ${hexOf(root)}${signers}`;
      lines.push(
        isLost
          ? `LOST: records ${ledger.size} to ${size - 1}. ${what}; keep it as the proof`
          : `newer: ${what}`,
      );
      continue;
    }
    const own = await promisifyCall<TreeHead>((done) => ledger.headAt(size, done));
    if (!equalBytes(own.root, root)) {
      throw new BackupError(
        'BACKUP_OTHER_HISTORY',
        `the backup does not contain the ${size} records of ${name}: one of them is of a history that a recovery has left. Keep both, and find out which`,
      );
    }
    lines.push(`contained: ${name}, a checkpoint of ${size} records`);
  }
  return lines;
}

const unfit = (name: string, what: string): BackupError =>
  new BackupError('RESTORE_CHECKPOINT_UNFIT', `${name} ${what}`);
