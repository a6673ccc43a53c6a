/**
 * The file with a node's NTP keys. It is encrypted with the passphrase of the node's other keys, and as strongly, in the format of
 * `openssl enc -aes-256-cbc -pbkdf2 -iter 600000`. An operator who changes the passphrase can therefore encrypt it anew with OpenSSL.
 */

import { createCipheriv, createDecipheriv, pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { requireAllowed } from '../../base/allow-list.js';
import { writeFileAtomically } from '../../files/atomic-file.js';
import { readSecretFile } from '../../pki/key-store.js';
import { minIterations, typedPassphrase } from '../../pki/passphrase.js';
import { decodeDeviceKeys, encodeDeviceKeys, type DeviceKey } from './keys.js';

const CIPHER = 'aes-256-cbc';
const MAGIC = Buffer.from('Salted__');
const SALT_BYTES = 8;
const [KEY_BYTES, IV_BYTES] = [32, 16];

export interface NtpKeyFile {
  readonly path: string;
  /** Null keeps the keys in the clear, as a laboratory does. */
  readonly passphrase: Uint8Array | null;
}

/** A file in the clear is encrypted now, if there is a passphrase. @throws if it is unreadable or damaged */
export async function readNtpKeys(file: NtpKeyFile): Promise<readonly DeviceKey[]> {
  const { path, passphrase } = file;
  const bytes = readSecretFile(path);
  if (!bytes.subarray(0, MAGIC.length).equals(MAGIC)) {
    const keys = decodeDeviceKeys(bytes);
    if (passphrase !== null) await writeNtpKeys(file, keys);
    return keys;
  }
  if (passphrase === null) throw new Error('it is encrypted, and keys.passphraseFile is not set');
  const bodyAt = MAGIC.length + SALT_BYTES;
  const decipher = createDecipheriv(
    CIPHER,
    ...(await derive(passphrase, bytes.subarray(MAGIC.length, bodyAt))),
  );
  try {
    return decodeDeviceKeys(Buffer.concat([decipher.update(bytes.subarray(bodyAt)), decipher.final()]));
  } catch (cause) {
    throw new Error('it is damaged, or encrypted with another passphrase', { cause });
  }
}

/** Durable when it resolves. @throws the system's error */
export async function writeNtpKeys(
  { path, passphrase }: NtpKeyFile,
  keys: readonly DeviceKey[],
): Promise<void> {
  const plain = encodeDeviceKeys(keys);
  if (passphrase === null) return writeFileAtomically(path, plain);
  const salt = randomBytes(SALT_BYTES);
  const cipher = createCipheriv(CIPHER, ...(await derive(passphrase, salt)));
  return writeFileAtomically(path, Buffer.concat([MAGIC, salt, cipher.update(plain), cipher.final()]));
}

/** On another thread: it takes so long that a leader would lose its followers. */
async function derive(passphrase: Uint8Array, salt: Uint8Array): Promise<readonly [key: Buffer, iv: Buffer]> {
  requireAllowed(CIPHER, 'key-protection');
  requireAllowed('hmac-sha-256', 'key-protection');
  const typed = typedPassphrase(passphrase);
  const bytes = await promisify(pbkdf2)(typed, salt, minIterations, KEY_BYTES + IV_BYTES, 'sha256');
  return [bytes.subarray(0, KEY_BYTES), bytes.subarray(KEY_BYTES)];
}
