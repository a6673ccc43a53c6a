/**
 * AEAD_AES_SIV_CMAC_256 (RFC 5297 §6, IANA AEAD 15), as NTS needs it: a nonce-based use with the nonce as the last
 * component of the associated data.
 *
 * AES-SIV is on no CRYPTREC list. The project's list of approved algorithms has an exception for it, `nts-monitor`, which covers only the
 * packets of monitors, which never steer the clock.
 */

import { createCipheriv, createDecipheriv, type CipherGCM, type DecipherGCM } from 'node:crypto';
import { concat } from '#base/bytes.js';

/** Octets of a key: two AES-128 keys. */
export const SIV_KEY_BYTES = 32;
/** The synthetic IV, which precedes the encrypted octets. */
const TAG_BYTES = 16;
/** Node's types do not know this mode, whose methods are those of GCM. Each call of `setAAD` adds one component. */
const AES_SIV = 'aes-128-siv';

export function seal(
  key: Uint8Array,
  nonce: Uint8Array,
  associated: Uint8Array,
  plaintext: Uint8Array,
): Uint8Array {
  const cipher = createCipheriv(AES_SIV, key, null) as CipherGCM;
  cipher.setAAD(associated).setAAD(nonce);
  const encrypted = concat([cipher.update(plaintext), cipher.final()]);
  return concat([cipher.getAuthTag(), encrypted]);
}

/** The plaintext, or null if the ciphertext is not authentic under this key. */
export function open(
  key: Uint8Array,
  nonce: Uint8Array,
  associated: Uint8Array,
  ciphertext: Uint8Array,
): Uint8Array | null {
  try {
    const decipher = createDecipheriv(AES_SIV, key, null) as DecipherGCM;
    decipher.setAuthTag(ciphertext.subarray(0, TAG_BYTES));
    decipher.setAAD(associated).setAAD(nonce);
    return concat([decipher.update(ciphertext.subarray(TAG_BYTES)), decipher.final()]);
  } catch {
    return null;
  }
}
