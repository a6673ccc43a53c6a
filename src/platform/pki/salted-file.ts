/** Encrypts stored secrets other than private keys, as strongly as private keys, in the format of `openssl enc -aes-256-cbc -pbkdf2 -iter 600000`. */

import { createCipheriv, createDecipheriv, pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { requireAllowed } from '#base/allow-list.js';
import { minIterations, typedPassphrase } from './passphrase.js';

const CIPHER = 'aes-256-cbc';
const MAGIC = Buffer.from('Salted__');
const SALT_BYTES = 8;
const KEY_BYTES = 32;
const IV_BYTES = 16;

export const isSalted = (bytes: Uint8Array): boolean => MAGIC.equals(bytes.subarray(0, MAGIC.length));

export async function encryptSalted(plain: Uint8Array, passphrase: Uint8Array): Promise<Buffer> {
  const salt = randomBytes(SALT_BYTES);
  const cipher = createCipheriv(CIPHER, ...(await derive(passphrase, salt)));
  return Buffer.concat([MAGIC, salt, cipher.update(plain), cipher.final()]);
}

/** The format has no checksum, so the caller must check the result. @throws for most wrong passphrases */
export async function decryptSalted(bytes: Uint8Array, passphrase: Uint8Array): Promise<Buffer> {
  const bodyAt = MAGIC.length + SALT_BYTES;
  const salt = bytes.subarray(MAGIC.length, bodyAt);
  const decipher = createDecipheriv(CIPHER, ...(await derive(passphrase, salt)));
  return Buffer.concat([decipher.update(bytes.subarray(bodyAt)), decipher.final()]);
}

/** On another thread: it takes so long that a leader would lose its followers. */
async function derive(passphrase: Uint8Array, salt: Uint8Array): Promise<readonly [key: Buffer, iv: Buffer]> {
  requireAllowed(CIPHER, 'key-protection');
  requireAllowed('hmac-sha-256', 'key-protection');
  const typed = typedPassphrase(passphrase);
  const bytes = await promisify(pbkdf2)(typed, salt, minIterations, KEY_BYTES + IV_BYTES, 'sha256');
  return [bytes.subarray(0, KEY_BYTES), bytes.subarray(KEY_BYTES)];
}
