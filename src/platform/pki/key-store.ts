/**
 * The store for a process's private keys. The interface resembles a hardware token (keys have names, sign, and stay inside); this
 * implementation is a directory of files.
 *
 * A key file must belong to this user or root, be unreadable for others, and be encrypted except in a laboratory. A file with other
 * permissions is refused rather than repaired, because somebody may have read it already. On Windows the permissions are not checked.
 */

import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  linkSync,
  openSync,
  renameSync,
  statSync,
  unlinkSync,
  writeSync,
  type Stats,
} from 'node:fs';
import { randomBytes, type KeyObject } from 'node:crypto';
import { dirname, join } from 'node:path';
import { shellQuote } from '#base/safe-text.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { encodePem } from './pem.js';
import { openKey, protectKey } from './key-protection.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, NamedFileError, readNamedFile, type FileKind } from '../files/named-file.js';
import { makeDirectorySync, syncDirectorySync, writeNewFile } from '../files/new-file.js';
import { typedPassphrase, withoutLineEnd } from './passphrase.js';
import { generateKey, softwareSigner, spkiOf, type KeyKind, type Signer } from './signer.js';
import { isTokenUri } from './signers/pkcs11/uri.js';
import { CodedError } from '#base/errors.js';

export class KeyFileError extends CodedError<
  | 'KEY_FILE_MODE'
  | 'KEY_FILE_SIZE'
  | 'KEY_FILE_MISSING'
  | 'KEY_EXISTS'
  | 'KEY_NAME'
  | 'KEY_TYPE'
  | 'PASSPHRASE_EMPTY'
> {
  override readonly name = 'KeyFileError';
}

export interface KeyStore {
  /** Makes a key and keeps it; durable when it returns. @returns DER SubjectPublicKeyInfo @throws KeyFileError */
  generate(name: string, kind: KeyKind): Uint8Array;
  has(name: string): boolean;
  /** @throws KeyFileError, KeyProtectionError */
  signer(name: string): Signer;
  /** PKCS#8 PEM, for the TLS library, which cannot sign through a callback, and for another thread of this process. */
  tlsKey(name: string): string;
}

export interface KeyDirectoryOptions {
  readonly directory: string;
  /** Null keeps keys in the clear: allowed only when the configuration says `lab: true`. */
  readonly passphrase: Uint8Array | null;
}

/**
 * Windows protects files with access lists, which Node cannot read: it reports every file as open to everybody. A file there inherits the
 * list of its folder, and the folders of a user's profile are private.
 */
const HAS_FILE_MODES = process.platform !== 'win32';

const keyName = /^[a-z0-9][a-z0-9._-]{0,63}$/;

/** Opens (and makes, mode 0700) a directory of key files `<name>.key`. */
export function openKeyDirectory({ directory, passphrase }: KeyDirectoryOptions): KeyStore {
  makeDirectorySync(directory);
  requireUnwritableByOthers(directory);
  const opened = new Map<string, KeyObject>();

  const path = (name: string): string => {
    if (!keyName.test(name))
      throw new KeyFileError('KEY_NAME', `${JSON.stringify(name)} cannot be the name of a key`);
    return keyFile(directory, name);
  };
  const key = (name: string): KeyObject => {
    const known = opened.get(name);
    if (known) return known;
    const fresh = readKeyFile(path(name), passphrase);
    opened.set(name, fresh);
    return fresh;
  };

  return {
    generate: (name, kind) => {
      const fresh = generateKey(kind);
      writeSecretFile(path(name), protectKey(fresh, passphrase));
      opened.set(name, fresh);
      return spkiOf(fresh);
    },
    has: (name) => existsSync(path(name)),
    signer: (name) => softwareSigner(key(name)),
    tlsKey: (name) => encodePem('PRIVATE KEY', key(name).export({ type: 'pkcs8', format: 'der' })),
  };
}

/**
 * Anybody who can write to the directory could replace a key file with an older one. With the sticky bit, as Kubernetes mounts secrets,
 * only the file's owner can.
 */
function requireUnwritableByOthers(directory: string): void {
  const { mode } = statSync(directory);
  if (!HAS_FILE_MODES || (mode & 0o022) === 0 || (mode & 0o1000) !== 0) return;
  throw new KeyFileError(
    'KEY_FILE_MODE',
    `${directory} can be written by others; run chmod 700 ${shellQuote(directory)} and check the keys in it`,
  );
}

/**
 * Contents of a file that nobody else may read. Symbolic links are followed, since Kubernetes mounts each secret as one; mode and owner
 * are those of the opened file, so that it cannot be exchanged in between.
 * @throws KeyFileError
 */
export function readSecretFile(file: string, kind: FileKind = fileKinds.pem): Buffer {
  try {
    return readNamedFile(file, kind, (found) => requirePrivate(file, found));
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    const code = cause.code === 'FILE_TOO_LARGE' ? 'KEY_FILE_SIZE' : 'KEY_FILE_MISSING';
    const remedy = file.startsWith('/run/credentials/')
      ? 'a systemd credential exists only while a unit that loads it runs; use systemd-run, as docs/guides/ceremony.md shows'
      : 'correct the path, or restore the file from a copy';
    const message = cause.code === 'ENOENT' ? `${file} ${cause.problem}; ${remedy}` : cause.message;
    throw new KeyFileError(code, message, { cause });
  }
}

/**
 * A file of root may be readable by a group, as PostgreSQL has it for its keys: that is how systemd and Kubernetes hand a secret to the
 * account of a service. (The group bits of a file with an access list are the list's mask.)
 */
export const isPrivate = ({ mode, uid }: Stats): boolean =>
  (mode & (uid === 0 && process.getuid?.() !== 0 ? 0o037 : 0o077)) === 0;

function requirePrivate(file: string, found: Stats): void {
  if (!HAS_FILE_MODES) return;
  const { mode, uid } = found;
  const own = process.getuid?.();
  if (own !== undefined && uid !== own && uid !== 0) {
    throw new KeyFileError(
      'KEY_FILE_MODE',
      `${file} belongs to user ${uid}, not to ${own}; run this as that user (sudo -u), or chown the file if it is yours`,
    );
  }
  if (isPrivate(found)) return;
  const shown = (mode & 0o777).toString(8).padStart(4, '0');
  throw new KeyFileError(
    'KEY_FILE_MODE',
    `${file} has mode ${shown}: others may have read it; replace the secret, or run chmod 600 ${shellQuote(file)} if you are sure that nobody has (in Kubernetes: defaultMode: 0400)`,
  );
}

/** A private key in PEM. @param passphrase null for a key in the clear @throws KeyFileError, KeyProtectionError */
export function readKeyFile(file: string, passphrase: Uint8Array | null): KeyObject {
  // The URI is not repeated in the message, because it may hold a PIN.
  if (isTokenUri(file))
    throw new KeyFileError(
      'KEY_NAME',
      'this key must be a file, as TLS keys always are; a PKCS#11 URI cannot be used for it',
    );
  const contents = readSecretFile(file);
  if (isTokenUri(textOf(contents)))
    throw new KeyFileError(
      'KEY_NAME',
      `${file} refers to a key on a PKCS#11 token, but the private key itself is needed here; name a key file`,
    );
  return openKey(contents, passphrase, file);
}

/** Writes a new file of mode 0600, durable when it returns; never replaces one. @throws KeyFileError */
export function writeSecretFile(file: string, contents: string): void {
  const temporary = `${file}.${randomBytes(6).toString('hex')}.tmp`;
  writeNewFile(temporary, contents, 0o600);
  try {
    publish(temporary, file, contents);
  } catch (cause) {
    throw new KeyFileError('KEY_EXISTS', `${file} cannot be made: ${messageOf(cause)}; choose another name`, {
      cause,
    });
  } finally {
    unlinkSync(temporary);
  }
  syncDirectorySync(dirname(file));
}

/** A link, unlike a rename, fails when the name is taken: a key is never overwritten. */
function publish(temporary: string, file: string, contents: string): void {
  try {
    linkSync(temporary, file);
  } catch (error) {
    if (codeOf(error) === 'EEXIST') throw error;
    // USB sticks and many network drives have no links. There a crash may leave a partial file.
    writeNewFile(file, contents, 0o600);
  }
}

/**
 * Renames the key `next`, if it exists, to `name`, and destroys the old key's file. A key exists under `name` at every moment, and the next
 * call completes an interrupted rotation. Flash memory may retain the overwritten key, in encrypted form.
 */
export function rotateKeyFile(directory: string, name: string, next: string): void {
  const present = keyFile(directory, name);
  const successor = keyFile(directory, next);
  destroyRetiredKey(directory, name);
  if (!existsSync(successor)) return;
  linkSync(present, keyFile(directory, `${name}.spent`));
  renameSync(successor, present);
  syncDirectorySync(directory);
  destroyRetiredKey(directory, name);
}

const keyFile = (directory: string, name: string): string => join(directory, `${name}.key`);

/** Destroys the previous key's file, if a rotation has left it behind. */
export function destroyRetiredKey(directory: string, name: string): void {
  const present = keyFile(directory, name);
  const retired = keyFile(directory, `${name}.spent`);
  if (!existsSync(retired)) return;
  // If the rotation was interrupted before the rename, this is still a hard link to the present key.
  if (statSync(retired).ino !== statSync(present).ino) withOpenFile(retired, overwrite);
  unlinkSync(retired);
  syncDirectorySync(dirname(retired));
}

/** Fills an open file with zeros. Flash memory and copy-on-write file systems may keep the old blocks all the same. */
export function overwrite(descriptor: number): void {
  writeSync(descriptor, new Uint8Array(fstatSync(descriptor).size));
  fsyncSync(descriptor);
}

export function withOpenFile(file: string, use: (descriptor: number) => void): void {
  const descriptor = openSync(file, 'r+');
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * The passphrase in a file, without the line end; never an argument or an environment variable, which other users can see.
 * @throws KeyFileError when it is empty or the file is open to others
 */
export const readPassphrase = (file: string): Uint8Array =>
  passphraseIn(file, readSecretFile(file, fileKinds.passphrase));

/** Like `readPassphrase`, for a file that the caller has read. */
export function passphraseIn(file: string, raw: Uint8Array): Uint8Array {
  const passphrase = withoutLineEnd(raw);
  if (typedPassphrase(passphrase).length === 0) {
    throw new KeyFileError('PASSPHRASE_EMPTY', `${file} holds no passphrase; write it there as one line`);
  }
  return new Uint8Array(passphrase);
}
