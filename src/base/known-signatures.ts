/**
 * Caches successful signature verifications, because the same signatures recur: a node's issuing certificate serves for years of audits,
 * one checkpoint covers the certificates of many TSAs, and verifying a receipt checks its checkpoint twice (the second time knowing which
 * node measured).
 */

import { bytesOf, concat, hexOf } from './bytes.js';
import { sha256, type SignatureVerifier } from './crypto.js';

/** Cache capacity. One receipt needs about ten signatures. */
const MOST = 1_024;

/** Algorithm, key, message, signature. */
export type SignatureQuestion = Parameters<SignatureVerifier['verify']>;

/** Caches successes only: a failed verification is repeated each time. */
export function rememberingVerifier(verifier: SignatureVerifier): SignatureVerifier {
  const known = new Set<string>();
  return {
    verify(...question) {
      const name = nameOfQuestion(question);
      if (known.has(name)) return true;
      if (!verifier.verify(...question)) return false;
      if (known.size >= MOST) for (const oldest of known) if (known.delete(oldest)) break;
      known.add(name);
      return true;
    },
  };
}

/** Returns a collision-free cache key. It includes the lengths, so that no byte can move from one argument to the next. */
export function nameOfQuestion([algorithm, ...parts]: SignatureQuestion): string {
  const lengths = parts.map(({ length }) => length).join();
  return hexOf(sha256(concat([bytesOf(`${algorithm} ${lengths} `), ...parts])));
}
