/**
 * The file with a node's NTP keys. It is encrypted with the passphrase of the node's other keys, and as strongly, in the format of
 * `openssl enc -aes-256-cbc -pbkdf2 -iter 600000`. An operator who changes the passphrase can therefore encrypt it anew with OpenSSL.
 */

import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { readSecretFile } from '#platform/pki/key-store.js';
import { decryptSalted, encryptSalted, isSalted } from '#platform/pki/salted-file.js';
import { decodeDeviceKeys, encodeDeviceKeys, type DeviceKey } from './keys.js';

export interface NtpKeyFile {
  readonly path: string;
  /** Null keeps the keys in the clear, as a laboratory does. */
  readonly passphrase: Uint8Array | null;
}

/** A file in the clear is encrypted now, if there is a passphrase. @throws if it is unreadable or damaged */
export async function readNtpKeys(file: NtpKeyFile): Promise<readonly DeviceKey[]> {
  const { path, passphrase } = file;
  const bytes = readSecretFile(path);
  if (!isSalted(bytes)) {
    const keys = decodeDeviceKeys(bytes);
    if (passphrase !== null) await writeNtpKeys(file, keys);
    return keys;
  }
  if (passphrase === null) throw new Error('it is encrypted, and keys.passphraseFile is not set');
  try {
    return decodeDeviceKeys(await decryptSalted(bytes, passphrase));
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
  return writeFileAtomically(path, passphrase === null ? plain : await encryptSalted(plain, passphrase));
}
