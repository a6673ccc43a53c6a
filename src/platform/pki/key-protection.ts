/**
 * Reads and writes encrypted private keys: PKCS#8 EncryptedPrivateKeyInfo (RFC 5958) with PBES2 (RFC 8018): PBKDF2-HMAC-SHA-256 and
 * AES-256-CBC, at least 600 000 iterations. OpenSSL reads and writes the same form: `openssl pkcs8 -topk8 -v2 aes-256-cbc -v2prf
 * hmacWithSHA256 -iter 600000`.
 */

import { createPrivateKey, sign, verify, type KeyObject } from 'node:crypto';
import { textOf } from '#base/unicode.js';
import { encryptPrivateKey } from '../files/encrypted-key.js';
import { DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { encryptCommand, explainWrongFile } from './foreign-files.js';
import { minIterations, passphraseSpellings, typedPassphrase } from './passphrase.js';
import { decodePem } from '#base/pem.js';
import { encodePem } from './pem.js';
import { codeOf } from '#base/thrown.js';
import { CodedError } from '#base/errors.js';

export { minIterations };

export class KeyProtectionError extends CodedError<
  'KEY_UNREADABLE' | 'KEY_WEAKLY_PROTECTED' | 'KEY_NOT_ENCRYPTED' | 'PASSPHRASE_WRONG'
> {
  override readonly name = 'KeyProtectionError';
}

/** PEM of the key; encrypted unless `passphrase` is null, which only a laboratory allows. */
export function protectKey(key: KeyObject, passphrase: Uint8Array | null): string {
  const plain = key.export({ type: 'pkcs8', format: 'der' });
  if (passphrase === null) return encodePem('PRIVATE KEY', plain);
  return encodePem('ENCRYPTED PRIVATE KEY', encryptPrivateKey(plain, typedPassphrase(passphrase)));
}

/**
 * The key in a PEM file. With a passphrase only an encrypted key is accepted, without one only a plain key: a key that is
 * less protected than the configuration says is an error.
 * @throws KeyProtectionError
 */
export function openKey(pem: string | Uint8Array, passphrase: Uint8Array | null, where: string): KeyObject {
  const bytes = typeof pem === 'string' ? Buffer.from(pem) : pem;
  const blocks = decodePem(textOf(bytes)).filter(({ label }) => /^(ENCRYPTED )?PRIVATE KEY$/.test(label));
  const [block] = blocks;
  if (block === undefined) {
    const wanted = passphrase === null ? 'plainKey' : 'key';
    throw new KeyProtectionError('KEY_UNREADABLE', `${where} ${explainWrongFile(wanted, where, bytes)}`);
  }
  if (blocks.length > 1) {
    throw new KeyProtectionError(
      'KEY_UNREADABLE',
      `${where} holds ${blocks.length} private keys; leave the right one in it`,
    );
  }
  if (block.label === 'ENCRYPTED PRIVATE KEY') return openEncrypted(block.der, passphrase, where);
  if (passphrase !== null) {
    throw new KeyProtectionError(
      'KEY_NOT_ENCRYPTED',
      `${where} is not encrypted, but only a laboratory may keep plain keys; encrypt it: ${encryptCommand(where)}`,
    );
  }
  return read({ key: Buffer.from(block.der), format: 'der', type: 'pkcs8' }, where, 'KEY_UNREADABLE');
}

function openEncrypted(der: Uint8Array, passphrase: Uint8Array | null, where: string): KeyObject {
  if (passphrase === null) {
    throw new KeyProtectionError(
      'PASSPHRASE_WRONG',
      `${where} is encrypted and no passphrase was given; name its passphrase file (--passphrase-file, for the authority --authority-passphrase-file, for a member's keys --keys-passphrase-file, for taactl key --key-passphrase-file, or keys.passphraseFile in taad.yaml)`,
    );
  }
  requireStrong(der, where);
  return decryptKey(der, passphraseSpellings(passphrase), where);
}

/** Which of the spellings that `openKey` tries has encrypted this key; null if none has, or the file is damaged. */
export function spellingThatOpens(pem: Uint8Array, passphrase: Uint8Array): Uint8Array | null {
  const opens = (spelling: Uint8Array): boolean => {
    try {
      createPrivateKey({ key: textOf(pem), passphrase: Buffer.from(spelling) });
      return true;
    } catch {
      return false;
    }
  };
  return passphraseSpellings(passphrase).find(opens) ?? null;
}

/** Decrypts the key with the first passphrase that works. */
function decryptKey(
  der: Uint8Array,
  [passphrase = new Uint8Array(0), ...others]: readonly Uint8Array[],
  where: string,
): KeyObject {
  const options = { format: 'der', type: 'pkcs8', passphrase: Buffer.from(passphrase) } as const;
  try {
    return read({ key: Buffer.from(der), ...options }, where, 'PASSPHRASE_WRONG');
  } catch (error) {
    if (others.length === 0 || codeOf(error) !== 'PASSPHRASE_WRONG') throw error;
    return decryptKey(der, others, where);
  }
}

function read(
  input: Parameters<typeof createPrivateKey>[0],
  where: string,
  code: KeyProtectionError['code'],
): KeyObject {
  let key: KeyObject;
  try {
    key = createPrivateKey(input);
  } catch (cause) {
    const what =
      code === 'PASSPHRASE_WRONG' ? 'cannot be decrypted; check the passphrase' : 'is not a readable key';
    throw new KeyProtectionError(code, `${where} ${what}`, { cause });
  }
  // The file has no checksum, and holds both halves of an EC key. With a damaged private half, it would pass for the right key.
  const probe = Buffer.from('pairwise consistency test');
  if (key.asymmetricKeyType !== 'ec' || verify('sha256', probe, key, sign('sha256', probe, key))) return key;
  throw new KeyProtectionError(
    'KEY_UNREADABLE',
    `${where} is damaged: its private and public key do not match`,
  );
}

/** Refuses any other protection than that of `protectKey`, and fewer iterations. */
function requireStrong(der: Uint8Array, where: string): void {
  let found: string;
  try {
    found = protectionOf(der);
  } catch (cause) {
    throw new KeyProtectionError('KEY_UNREADABLE', `${where} is not an encrypted PKCS#8 key`, { cause });
  }
  if (found === 'strong') return;
  throw new KeyProtectionError(
    'KEY_WEAKLY_PROTECTED',
    `${where} is protected by ${found}; encrypt it again: ${encryptCommand(where)}`,
  );
}

function protectionOf(der: Uint8Array): string {
  const scheme = DerReader.whole(der, Tag.sequence).into(Tag.sequence);
  const name = scheme.oid();
  if (name !== oids.pbes2) return `scheme ${name} in place of PBES2`;
  const parameters = scheme.into(Tag.sequence);
  const derivation = parameters.into(Tag.sequence);
  const function_ = derivation.oid();
  if (function_ !== oids.pbkdf2) return `key derivation ${function_} in place of PBKDF2`;
  const pbkdf2 = derivation.into(Tag.sequence);
  pbkdf2.octets();
  const iterations = pbkdf2.count();
  pbkdf2.optional(Tag.integer);
  const prf = pbkdf2.done ? 'HMAC-SHA-1' : pbkdf2.into(Tag.sequence).oid();
  if (prf !== oids.hmacSha256) return `${prf} in place of HMAC-SHA-256`;
  if (iterations < minIterations) return `only ${iterations} iterations of PBKDF2`;
  const cipher = parameters.into(Tag.sequence).oid();
  return cipher === oids.aes256Cbc ? 'strong' : `cipher ${cipher} in place of AES-256-CBC`;
}
