/**
 * Decides whether a valid signature under a public key proves that the key's holder made the signature. That is not so for every kind of key:
 * for any given signature, a forger can compute an RSA key with an unusual exponent, or a curve with unusual parameters, under which that
 * signature verifies. The forger also knows the private key.
 */

import { hexOf } from '#base/bytes.js';
import { DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { mlDsaNamedBy, partsOf, unjudgedKey } from '../token/algorithms.js';
import { unlessMalformed } from '../token/tst-info.js';

/** A named curve, ML-DSA, or RSA with the exponent 65537: only the real signer can hold the secret of such a key. Never throws. */
export function isUnforgeableKey(spki: Uint8Array): boolean {
  if (unjudgedKey(spki) !== null) return false;
  const algorithm = DerReader.whole(spki, Tag.sequence).element(Tag.sequence).content;
  const isMlDsa = mlDsaNamedBy(algorithm) !== undefined;
  return isMlDsa || partsOf(spki).id === oids.ecPublicKey || isRsaWithUsualExponent(spki);
}

/** Never throws. */
export const isRsaWithUsualExponent = (spki: Uint8Array): boolean =>
  unlessMalformed(() => {
    const { id, bits } = partsOf(spki);
    if (id === oids.ecPublicKey) return false;
    const numbers = DerReader.whole(bits, Tag.sequence);
    numbers.skip(Tag.integer);
    return hexOf(numbers.element(Tag.integer).content) === '010001';
  }) === true;
