/**
 * Encrypts a private key for a file: PKCS#8 EncryptedPrivateKeyInfo (RFC 5958) with PBES2 (RFC 8018), PBKDF2-HMAC-SHA-256 and
 * AES-256-CBC. Node's own export cannot be used, because it always takes 2,048 iterations.
 */

import { createCipheriv, pbkdf2Sync, randomBytes } from 'node:crypto';
import { requireAllowed } from '#base/allow-list.js';
import { derNull, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';

/** OWASP's figure for PBKDF2-HMAC-SHA-256 (2023); about 0.2 s a key. */
export const minIterations = 600_000;

/** @param plain DER PrivateKeyInfo @returns DER EncryptedPrivateKeyInfo */
export function encryptPrivateKey(plain: Uint8Array, passphrase: Uint8Array): Uint8Array {
  requireAllowed('aes-256-cbc', 'key-protection');
  requireAllowed('hmac-sha-256', 'key-protection');
  const salt = randomBytes(16);
  const iv = randomBytes(16);
  const cipher = createCipheriv('aes-256-cbc', pbkdf2Sync(passphrase, salt, minIterations, 32, 'sha256'), iv);
  const encrypted = Buffer.concat([cipher.update(plain), cipher.final()]);
  const derivation = sequence(
    octetString(salt),
    integer(minIterations),
    sequence(oid(oids.hmacSha256), derNull()),
  );
  const scheme = sequence(
    oid(oids.pbes2),
    sequence(sequence(oid(oids.pbkdf2), derivation), sequence(oid(oids.aes256Cbc), octetString(iv))),
  );
  return sequence(scheme, octetString(encrypted));
}
