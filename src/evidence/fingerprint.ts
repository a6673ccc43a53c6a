/**
 * A TAA publishes one value, its *fingerprint*: the SHA-256 of the genesis document without the signatures. `sha256sum genesis` prints
 * another value, which TAA policies of release 0.12 and earlier state. This file tells the two apart for whoever gives the wrong one.
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { decodeSignedGenesis, genesisHash } from './genesis.js';

/** The two hashes of a genesis file, in hexadecimal. */
export interface GenesisHashes {
  readonly fingerprint: string;
  readonly fileHash: string;
}

/** @throws GenesisError */
export const hashGenesisFile = (file: Uint8Array): GenesisHashes => ({
  fingerprint: hexOf(genesisHash(decodeSignedGenesis(file).document)),
  fileHash: hexOf(sha256(file)),
});

/** Reads fingerprints as people type them: in either case and width, and with any separators. Null if the text holds anything else. */
export function parseFingerprints(typed: string): readonly string[] | null {
  const digits = typed
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\s:,;、-]/g, '');
  const values: readonly string[] = digits.match(/[0-9a-f]{64}/g) ?? [];
  return values.join('') === digits ? values : null;
}

/**
 * Compares a genesis with the fingerprint that a person expects. Only the fingerprint itself matches.
 * @param place where the genesis is, for the message
 * @returns null if they match, or else what is wrong and what to do
 */
export function findFingerprintMismatch(
  { fingerprint, fileHash }: GenesisHashes,
  expected: string,
  place: string,
): string | null {
  const given = expected.trim().toLowerCase();
  if (given === fingerprint) return null;
  return given === fileHash
    ? `${given} is the SHA-256 of the genesis file in ${place}, so the genesis is the one that you mean; give the TAA's fingerprint instead, which is ${fingerprint}`
    : `the genesis in ${place} has the fingerprint ${fingerprint}, not the expected ${expected}; check that value, and do not use this file`;
}
