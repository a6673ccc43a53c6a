/**
 * What a reader keeps when a web server gives it another version of an evidence file.
 *
 * Invariant: a server cannot take a doubt back. The doubts are therefore kept apart from the evidence files that brought them, and count for
 * every token of their TAA, whatever the index says later. The choice of the evidence file can then only cost a Yes.
 */

import type { VerifiedEvidence } from '../coverage/file.js';
import type { VerifiedDoubts } from '../doubts/file.js';
import { mayReplaceEvidence } from '../doubts/replacement.js';
import { PooledDoubts } from '../proof/pooled-doubts.js';

export interface KeptDoubts extends VerifiedDoubts {
  /** A doubts file, which an `EvidencePool` takes. */
  readonly bytes: Uint8Array;
}

export const doubtsFilesIn = ({ doubts, file }: VerifiedEvidence): readonly KeptDoubts[] =>
  doubts.map((one, i) => ({ ...one, bytes: file.doubts[i] as Uint8Array }));

/**
 * For each device, the doubts files that no later one continues. No file continues another across a recovery, which may have lost a doubt.
 * @param files of one TAA
 */
export function doubtsFilesToKeep(files: readonly KeptDoubts[]): readonly Uint8Array[] {
  const pooled = new PooledDoubts();
  for (const file of files) pooled.keep(file, file.bytes);
  return pooled.filesOf(pooled.devices);
}

/**
 * Whether the server has given an earlier version than the held one, which then stays. Of two versions that do not continue each other, the
 * served one is taken, since the TAA may have repeated a recovery.
 */
export const isEarlierVersion = (served: VerifiedEvidence, held: VerifiedEvidence): boolean =>
  mayReplaceEvidence(served, held) && !mayReplaceEvidence(held, served);
