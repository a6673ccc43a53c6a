/**
 * Verifies ML-DSA signatures (FIPS 204) of other parties. Browsers lack the algorithm. The library serves under Node too, because nodes
 * with different builds of OpenSSL must judge a signature alike.
 */

import { ml_dsa44, ml_dsa65, ml_dsa87 } from '@noble/post-quantum/ml-dsa.js';

/** A parameter set of ML-DSA. */
export type MlDsaName = 'ML-DSA-44' | 'ML-DSA-65' | 'ML-DSA-87';

const parameterSets = { 'ML-DSA-44': ml_dsa44, 'ML-DSA-65': ml_dsa65, 'ML-DSA-87': ml_dsa87 };

/** Any bytes of the right length are a public key. */
export const isMlDsaKey = (name: MlDsaName, key: Uint8Array): boolean =>
  key.length === parameterSets[name].lengths.publicKey;

/** Pure ML-DSA with an empty context, as certificates (RFC 9881) and CMS (RFC 9882) use it. Never throws. */
export function isMlDsaSigned(
  name: MlDsaName,
  key: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  const { lengths, verify } = parameterSets[name];
  return isMlDsaKey(name, key) && signature.length === lengths.signature && verify(signature, message, key);
}
