/** A worker thread of `CheckPool` (./pool.ts). The thread verifies the signatures of records and checkpoints, and replies in the order of its jobs. */

import { parentPort, workerData } from 'node:worker_threads';
import { decodeBundle } from '#audit/tiles.js';
import { nodeVerifier } from '#base/crypto.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { precheck, type ExpectedSigners, type PrecheckTrust } from '../checks/precheck.js';

export type Job =
  /** Answered with a `Precheck` or null for each leaf. `signers` is null if they are those of the previous job. */
  | { readonly bundle: Uint8Array; readonly signers: ExpectedSigners | null }
  /** Answered with whether each note is a published checkpoint. */
  | { readonly notes: readonly Uint8Array[]; readonly policy: CheckpointPolicy };

const trust = workerData as PrecheckTrust;
let signers: ExpectedSigners = { keys: new Map(), policies: [] };

function answer(job: Job): readonly unknown[] {
  if ('notes' in job) return job.notes.map((note) => verifyCheckpoint(note, job.policy, nodeVerifier).ok);
  signers = job.signers ?? signers;
  return precheck(decodeBundle(job.bundle) ?? [], trust, signers);
}

parentPort?.on('message', (job: Job) => parentPort?.postMessage(answer(job)));
// Otherwise the next answer would be taken for that of the unreadable job.
parentPort?.on('messageerror', () => parentPort?.postMessage([]));
