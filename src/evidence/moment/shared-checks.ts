/**
 * Verifies the evidence that many tokens share only once, for a check of a whole folder. For example, 2,000 tokens of one minute have about
 * twelve brackets and one doubts file between them.
 *
 * Only results that depend on nothing but the bytes of the files are remembered. Whatever depends on the token, such as its signer, its
 * record or its answer, is judged anew for each token. Each key is made of contents, because the numbers of records repeat after a recovery.
 */

import { encode } from '#base/cbor.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { newestDoubts } from '../answer/findings.js';
import { verifyCertificateBundle, type BundleTrust } from '../certificate/bundle.js';
import { readEvidence } from './evidence.js';
import { openMomentFile, type MomentFile } from './files.js';
import { tokenListsVerifier, type TokenListsFile, type verifyTokenLists } from './list-file.js';

const MAX_BRACKETS = 64;
/** Beside the brackets there are supplements, doubts files and list files. */
const MAX_FILES = 3 * MAX_BRACKETS;
const MAX_DEVICES = 16;
/** A usual bracket has 10 kB. One that carries a large doubts file is not kept, so that the memory stays small. */
export const MAX_KEPT_FILE_BYTES = 128 * 1024;

export interface SharedChecks {
  readonly open: (bytes: Uint8Array) => MomentFile;
  readonly evidence: (files: readonly MomentFile[]) => ReturnType<typeof readEvidence>;
  readonly doubts: (files: readonly Uint8Array[], device: string) => ReturnType<typeof newestDoubts>;
  readonly lists: (file: TokenListsFile) => ReturnType<typeof verifyTokenLists>;
}

/** One instance serves one genesis, so no key has to name the trust. */
export function sharedChecks(trust: BundleTrust, verifier: SignatureVerifier): SharedChecks {
  const keys = new WeakMap<MomentFile, string>();
  const openAndKeep = remembering(
    (bytes: Uint8Array, key: string) => {
      const file = openMomentFile(bytes);
      keys.set(file, key);
      return file;
    },
    (_bytes, key) => key,
    MAX_FILES,
  );
  const verifyReceipt = remembering(
    (receipt: Uint8Array) => verifyCertificateBundle(null, receipt, trust, verifier),
    contentKey,
    MAX_BRACKETS,
  );
  const read = (files: readonly MomentFile[]) => readEvidence(files, trust, verifier, verifyReceipt);
  const readAndKeep = remembering(read, (files) => files.map((file) => keys.get(file)).join(), MAX_BRACKETS);
  return {
    open: (bytes) =>
      bytes.length > MAX_KEPT_FILE_BYTES ? openMomentFile(bytes) : openAndKeep(bytes, contentKey(bytes)),
    evidence: (files) => {
      const withRecords = files.filter(({ excerpt, receipts }) => excerpt !== null || receipts.length > 0);
      return withRecords.every((file) => keys.has(file)) ? readAndKeep(withRecords) : read(withRecords);
    },
    doubts: remembering(
      (files: readonly Uint8Array[], device: string) => newestDoubts(files, device, trust, verifier),
      (files, device) => contentKey(encode([device, ...files])),
      MAX_DEVICES,
    ),
    lists: tokenListsVerifier(trust, verifier),
  };
}
