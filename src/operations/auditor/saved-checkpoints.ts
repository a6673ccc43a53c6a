/** Reads the checkpoints that an auditor saved earlier, and the checkpoints in evidence files that TSAs and holders of documents have kept. */

import { statSync } from 'node:fs';
import { withoutArmour } from '#base/pem.js';
import { latin1Of } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { fileKinds } from '#platform/files/named-file.js';
import { usageError } from '../cluster-client/errors.js';
import { readFileOf } from '../operator/trust.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import { logOrigin } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import type { ReceiptTrust } from '#evidence/log/receipt.js';
import { checkpointsIn, isSignedCheckpoint } from '#evidence/proof/checkpoints.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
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
  const trust = trusted && { ...trustOfGenesis(trusted), verifier: cachingVerifier(nodeVerifier) };
  const kept = named.flatMap((name) => {
    const file = readFileOf('--checkpoint', name, {
      name: 'a checkpoint or a file of evidence',
      most: MAX_PROOF_BYTES,
    });
    return (
      asCheckpoint('--checkpoint', name, file, trusted) ??
      checkpointsOfEvidence(name, withoutArmour(file), trust)
    );
  });
  if (saveCheckpoint === undefined || !hasContent(saveCheckpoint)) return kept;
  const flag = '--save-checkpoint';
  const replaced = asCheckpoint(
    flag,
    saveCheckpoint,
    readFileOf(flag, saveCheckpoint, fileKinds.checkpoint),
    trusted,
  );
  if (replaced === null)
    throw usageError(
      `${flag}: ${saveCheckpoint} holds something other than a checkpoint and is not overwritten; name another file`,
    );
  return named.includes(saveCheckpoint) ? kept : [...kept, replaced];
}

function hasContent(file: string): boolean {
  const found = statSync(file, { throwIfNoEntry: false });
  return found?.isFile() === true && found.size > 0;
}

/**
 * Evidence comes from strangers, and a proof file may hold parts of several TAAs. A checkpoint that the trusted TAA has not signed says
 * nothing against its log, and is left out.
 */
function checkpointsOfEvidence(
  name: string,
  file: Uint8Array,
  trust: ReceiptTrust | null,
): readonly KeptCheckpoint[] {
  const carried = checkpointsIn(file);
  if (carried === null)
    throw usageError(
      `--checkpoint: ${name} is not a checkpoint; give a file that --save-checkpoint wrote, or a complete receipt, bracket, proof file, doubts file, list file or evidence file`,
    );
  if (trust === null)
    throw usageError(`--checkpoint: ${name} is a file of evidence, which counts only with --genesis`);
  const notes = new Map(
    carried
      .filter((one) => isSignedCheckpoint(one, trust))
      .map(({ checkpoint }) => [latin1Of(checkpoint), new Uint8Array(checkpoint)]),
  );
  if (notes.size === 0)
    throw usageError(
      `--checkpoint: ${name} was altered, or is of another TAA than the genesis; name another file`,
    );
  return Array.from(notes.values(), (note) => ({
    name: notes.size === 1 ? name : `${name}: checkpoint of size ${readCheckpoint(note)?.checkpoint.size}`,
    note,
  }));
}

/** Null if the file is no checkpoint. */
function asCheckpoint(
  flag: string,
  name: string,
  note: Uint8Array,
  trusted: Genesis | null,
): KeptCheckpoint | null {
  const origin = readCheckpoint(note)?.checkpoint.origin;
  if (origin === undefined) return null;
  if (trusted !== null && origin !== logOrigin(trusted.clusterId))
    throw usageError(
      `${flag}: ${name} is a checkpoint of ${origin}, but the genesis is of ${trusted.clusterId}; name another file`,
    );
  return { name, note };
}
