/**
 * Caches successful signature verifications, because the same signatures recur: a node's issuing certificate serves for years of audits,
 * one checkpoint covers the certificates of many TSAs, and verifying a receipt checks its checkpoint twice (the second time knowing which
 * node measured).
 */

import { bytesOf, concat, hexOf } from '../bytes.js';
import { sha256, type SignatureVerifier } from '../crypto.js';

/** Cache capacity. One receipt needs about ten signatures. */
const MAX_CACHED = 1_024;

/** Algorithm, key, message, signature. */
export type VerifyArguments = Parameters<SignatureVerifier['verify']>;

/** Caches successes only: a failed verification is repeated each time. */
export function cachingVerifier(verifier: SignatureVerifier): SignatureVerifier {
  const known = new Set<string>();
  return {
    verify(...args) {
      const name = signatureCacheKey(args);
      if (known.has(name)) return true;
      if (!verifier.verify(...args)) return false;
      if (known.size >= MAX_CACHED) for (const oldest of known) if (known.delete(oldest)) break;
      known.add(name);
      return true;
    },
  };
}

/** Returns a collision-free cache key. It includes the lengths, so that no byte can move from one argument to the next. */
export function signatureCacheKey([algorithm, ...parts]: VerifyArguments): string {
  const lengths = parts.map(({ length }) => length).join();
  return hexOf(sha256(concat([bytesOf(`${algorithm} ${lengths} `), ...parts])));
}
