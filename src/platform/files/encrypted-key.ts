/**
 * Encrypts a private key for a file: PKCS#8 EncryptedPrivateKeyInfo (RFC 5958) with PBES2 (RFC 8018), PBKDF2-HMAC-SHA-256 and
 * AES-256-CBC. Node's own export cannot be used, because it always takes 2,048 iterations. Also says which passphrases may protect a key.
 */

import { createCipheriv, pbkdf2Sync, randomBytes } from 'node:crypto';
import { requireAllowed } from '#base/allow-list.js';
import { derNull, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { NOT_UNICODE } from '#base/unicode.js';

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

/** NIST SP 800-63B requires this length for a single-factor password, which a passphrase is once the key file has been copied. */
const MIN_CHARACTERS = 15;
const MIN_DIFFERENT = 6;

/** Why a passphrase is weak, or null. A test can find only what is plainly weak: passing it does not show that a passphrase is hard to guess. */
export function weaknessOfText(passphrase: string): string | null {
  const text = passphrase.normalize('NFC').trim();
  const characters = Array.from(text);
  if (characters.length < MIN_CHARACTERS) return `it has fewer than ${MIN_CHARACTERS} characters`;
  if (new Set(characters).size < MIN_DIFFERENT)
    return `it has fewer than ${MIN_DIFFERENT} different characters`;
  // A text occurs inside its own doubling exactly if it is a shorter text repeated.
  return (text + text).indexOf(text, 1) < text.length ? 'it repeats a shorter text' : null;
}

/**
 * Why a passphrase must not protect its first key, as a phrase that follows "the passphrase"; null if it may. Whoever retypes a passphrase
 * from paper types Unicode, which does not open a key that was encrypted with the bytes of Shift_JIS.
 * @param passphrase with U+FFFD for the bytes that could not be decoded
 */
export function faultOfNewPassphrase(passphrase: string): string | null {
  if (NOT_UNICODE.test(passphrase))
    return 'is not Unicode or has a damaged character, so nobody could type it again; save its file as UTF-8';
  const weakness = weaknessOfText(passphrase);
  return weakness === null ? null : `is weak: ${weakness}`;
}
