/**
 * Caches verified evidence during a check of a whole folder, so that evidence which many tokens share is verified only once. For example,
 * 2,000 tokens of one minute have about twelve brackets and one doubts file between them.
 *
 * Only results that depend on nothing but the bytes of the files are remembered. Whatever depends on the token, such as its signer, its
 * record or its answer, is judged anew for each token. The cache is keyed by the files' contents, because the numbers of records repeat
 * after a recovery.
 */

import type { SignatureVerifier } from '#base/crypto.js';
import { constantContentKey, contentKey, remembering } from '#base/caches/remember.js';
import { newestDoubts } from './doubts/findings.js';
import { verifyCertificateBundle, type BundleTrust } from '../certificate/bundle.js';
import { MAX_DOUBTS_FILE_BYTES } from '../doubts/file.js';
import { kindOfEvidence } from '../file-kinds.js';
import { readEvidence } from './evidence.js';
import { openMomentFile, type MomentFile } from './files.js';
import { tokenListsVerifier, type TokenListsFile, type verifyTokenLists } from './list-file.js';

/** The caches count in usual brackets, which have about 10 kB. A larger file counts as several, so that the memory stays small. */
const BRACKET_BYTES = 16 * 1024;
/** Documents come in any order, so the brackets of a working day must fit. */
export const MAX_BRACKETS = 512;
/** Beside the brackets there are supplements and doubts files. */
const MAX_FILES = 3 * MAX_BRACKETS;
const MAX_DEVICES = 16;

export const weightOfFile = ({ length }: Uint8Array): number => Math.ceil(length / BRACKET_BYTES) || 1;

/** The largest doubts file fits, with the file that carries it. */
export const fitsInCache = ({ length }: Uint8Array): boolean => length <= 1.5 * MAX_DOUBTS_FILE_BYTES;

export interface SharedChecks {
  readonly open: (bytes: Uint8Array) => MomentFile;
  readonly evidence: (files: readonly MomentFile[]) => ReturnType<typeof readEvidence>;
  /** @param files the `doubts` of files that `open` has returned */
  readonly doubts: (files: readonly Uint8Array[], device: string) => ReturnType<typeof newestDoubts>;
  readonly lists: (file: TokenListsFile) => ReturnType<typeof verifyTokenLists>;
}

/** One instance serves one genesis, so no key has to name the trust. */
export function sharedChecks(trust: BundleTrust, verifier: SignatureVerifier): SharedChecks {
  const kept = new WeakMap<MomentFile, { readonly key: string; readonly weight: number }>();
  // What is kept is opened from a copy, because a part would keep its whole proof file in memory.
  const openAndKeep = remembering(
    (bytes: Uint8Array, key: string) => {
      const file = openMomentFile(new Uint8Array(bytes));
      kept.set(file, { key, weight: weightOfFile(bytes) });
      return file;
    },
    (_bytes, key) => key,
    MAX_FILES,
    weightOfFile,
  );
  const verifyReceipt = remembering(
    (receipt: Uint8Array) => verifyCertificateBundle(null, new Uint8Array(receipt), trust, verifier),
    contentKey,
    MAX_BRACKETS,
    weightOfFile,
  );
  const read = (files: readonly MomentFile[]) => readEvidence(files, trust, verifier, verifyReceipt);
  const readAndKeep = remembering(
    read,
    (files) => files.map((file) => kept.get(file)?.key).join(),
    MAX_BRACKETS,
    (files) => files.reduce((sum, file) => sum + (kept.get(file)?.weight ?? 0), 0) || 1,
  );
  return {
    open: (bytes) => {
      // Each token has a list file of its own, which would only displace the files that tokens share.
      const isShared = fitsInCache(bytes) && kindOfEvidence(bytes) !== 'lists';
      return isShared ? openAndKeep(bytes, contentKey(bytes)) : openMomentFile(bytes);
    },
    evidence: (files) => {
      const withRecords = files.filter(({ excerpt, receipts }) => excerpt !== null || receipts.length > 0);
      return withRecords.every((file) => kept.has(file)) ? readAndKeep(withRecords) : read(withRecords);
    },
    doubts: remembering(
      (files: readonly Uint8Array[], device: string) => newestDoubts(files, device, trust, verifier),
      (files, device) => JSON.stringify([device, ...files.map(constantContentKey)]),
      MAX_DEVICES,
    ),
    lists: tokenListsVerifier(trust, verifier),
  };
}
