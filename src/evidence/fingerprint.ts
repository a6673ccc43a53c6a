/**
 * Checks a genesis against the fingerprint of the TAA that the user trusts. Anybody can make a genesis, so a genesis that came with the evidence counts
 * only if the user has given its *fingerprint*, the one value that a TAA publishes: the SHA-256 of the genesis document without the signatures.
 * `sha256sum genesis` prints another value, which appears in the TAA policy documents that release 0.12 and earlier wrote.
 */

import { exceedsBudget } from '#base/cbor/budget.js';
import { hexOf } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import {
  decodeSignedGenesis,
  GenesisError,
  genesisHash,
  verifyGenesis,
  type GenesisErrorCode,
  type VerifiedGenesis,
} from './genesis.js';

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

/** Null unless the text is exactly one fingerprint. */
export function parseFingerprint(typed: string): string | null {
  const [first = null, second] = parseFingerprints(typed) ?? [];
  return second === undefined ? first : null;
}

export interface NamedGenesis extends VerifiedGenesis, GenesisHashes {
  readonly ok: true;
  readonly bytes: Uint8Array;
}

export interface RefusedGenesis {
  readonly ok: false;
  /** `OTHER_GENESIS`: the reader has not named this genesis. */
  readonly code: 'OTHER_GENESIS' | GenesisErrorCode;
  readonly message: string;
}

/**
 * Verifies a genesis file if the reader has named it. The SHA-256 of the whole file identifies a genesis as surely, so it counts too.
 * @param named what the reader gave, from `parseFingerprints`. If it is empty, every genesis is refused
 */
export function verifyNamedGenesis(
  bytes: Uint8Array,
  named: readonly string[],
  verifier: SignatureVerifier,
): NamedGenesis | RefusedGenesis {
  try {
    // The decoder of a genesis is sealed, and so has no budget of its own.
    if (exceedsBudget(bytes))
      return { ok: false, code: 'GENESIS_MALFORMED', message: 'the file holds too many items' };
    const hashes = hashGenesisFile(bytes);
    if (!named.includes(hashes.fingerprint) && !named.includes(hashes.fileHash))
      return { ok: false, code: 'OTHER_GENESIS', message: `its fingerprint is ${hashes.fingerprint}` };
    return { ...verifyGenesis(bytes, verifier), ...hashes, ok: true, bytes };
  } catch (error) {
    if (!(error instanceof GenesisError)) throw error;
    return { ok: false, code: error.code, message: error.message };
  }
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
