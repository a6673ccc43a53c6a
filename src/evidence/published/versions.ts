/**
 * Decides what a verifier keeps when a web server returns a different version of an evidence file than the verifier already holds.
 *
 * Invariant: a server cannot take a doubt back. The doubts are therefore kept apart from the evidence files that brought them, and count for
 * every token of their TAA, whatever the folder's index says later. Keeping the wrong version of an evidence file can then lose a rightful
 * Yes, but never cause a false Yes.
 */

import type { TaiNs } from '#base/time/types.js';
import { MAX_DOUBTS_AGE } from '../moment/doubts/findings.js';
import type { VerifiedEvidence } from '../coverage/file.js';
import type { VerifiedDoubts } from '../doubts/file.js';
import { mayReplaceEvidence } from '../doubts/replacement.js';
import type { VerifiedTokenLists } from '../moment/list-file.js';
import { PooledDoubts } from '../proof/pooled-doubts.js';

export interface KeptDoubts extends VerifiedDoubts {
  /** A doubts file, which an evidence pool takes. */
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

/** The same for an hourly list, which is written once. */
export const hasFewerRecords = (served: VerifiedTokenLists, held: VerifiedTokenLists): boolean =>
  served.lists.length < held.lists.length;

export interface HeldCopy {
  /** Of an evidence file, the date of its doubts. Of the index, which bears no date, when the server last gave or confirmed it. */
  readonly knownAt: TaiNs;
  /** The TAA has closed, so its files do not change any more. */
  readonly isFinal: boolean;
}

/** Whether a held copy stands in for a file that the server has failed to give. */
export const standsIn = (copy: HeldCopy | null, now: TaiNs): boolean =>
  copy !== null && (copy.isFinal || now - copy.knownAt <= MAX_DOUBTS_AGE);
