/** The worker thread that verifies checkpoint signatures for `CheckpointPrefetcher`. */

import { parentPort } from 'node:worker_threads';
import type { CheckpointPolicy } from '../../verify/log/checkpoint-policy.js';
import { verifyCheckpoint } from '../../verify/log/checkpoint.js';
import { nodeVerifier, type SignatureVerifier } from '../../base/crypto.js';
import { signatureCacheKey } from '../../base/signature-cache.js';

export interface CheckpointBatch {
  readonly notes: readonly Uint8Array[];
  readonly policy: CheckpointPolicy;
}

/** @returns the names of all valid signatures */
function validSignaturesIn({ notes, policy }: CheckpointBatch): readonly string[] {
  const valid: string[] = [];
  const verifier: SignatureVerifier = {
    verify(...question) {
      const isValid = nodeVerifier.verify(...question);
      if (isValid) valid.push(signatureCacheKey(question));
      return isValid;
    },
  };
  for (const note of notes) verifyCheckpoint(note, policy, verifier);
  return valid;
}

parentPort?.on('message', (batch: CheckpointBatch) => parentPort?.postMessage(validSignaturesIn(batch)));
