/** Extracts the checkpoints from files of evidence, without verifying them. `isSignedCheckpoint` verifies a checkpoint's signatures. */

import { orNull } from '#base/cbor-reader.js';
import { decodeEvidenceFile } from '../coverage/file.js';
import { decodeDoubtsFile } from '../doubts/file.js';
import { kindOfEvidence } from '../file-kinds.js';
import { decodeReceipt, verifyLeaves, type ReceiptTrust } from '../log/receipt.js';
import type { LogExcerpt } from '../moment/bracket.js';
import { openMomentFile } from '../moment/files.js';
import { decodeProofFile } from './file.js';

type CarriedCheckpoint = Pick<LogExcerpt, 'checkpoint' | 'members'>;

export function isSignedCheckpoint(carried: CarriedCheckpoint | null, trust: ReceiptTrust): boolean {
  const { checkpoint, members } = carried ?? {};
  return checkpoint !== undefined && verifyLeaves({ checkpoint, ...(members && { members }) }, [], trust).ok;
}

/** The checkpoint under which a file that is no proof file proves its own records. */
export function checkpointOf(file: Uint8Array): CarriedCheckpoint | null {
  if (kindOfEvidence(file) === 'evidence') return orNull(() => decodeEvidenceFile(file));
  const { excerpt, lists } = openMomentFile(file);
  return excerpt ?? lists ?? orNull(() => decodeDoubtsFile(file)) ?? orNull(() => decodeReceipt(file));
}

/** The checkpoints of a file and of all files within it, some of them repeatedly. Null if any of these files cannot be read. */
export function checkpointsIn(file: Uint8Array): readonly CarriedCheckpoint[] | null {
  const found = (orNull(() => decodeProofFile(file).files) ?? [file])
    .flatMap((part) => [...new Set([part, ...filesWithin(part)])])
    .map(checkpointOf);
  return found.every((one) => one !== null) ? found : null;
}

function filesWithin(file: Uint8Array): readonly Uint8Array[] {
  if (kindOfEvidence(file) === 'evidence') return orNull(() => decodeEvidenceFile(file).doubts) ?? [];
  const { receipts, doubts } = openMomentFile(file);
  return doubts === null ? receipts : [...receipts, doubts];
}
