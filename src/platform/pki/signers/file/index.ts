/** Opens, replaces and destroys signing keys that are kept in PKCS#8 files. */

import { fchownSync, fstatSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { syncDirectorySync } from '../../../files/new-file.js';
import { overwrite, readKeyFile, withOpenFile, writeSecretFile } from '../../key-store.js';
import { softwareSigner } from '../../signer.js';
import type { FileCustody, StoredKey } from '../stored-key.js';

export const openFileKey = (path: string, passphrase: Uint8Array | null): StoredKey<FileCustody> => ({
  ...softwareSigner(readKeyFile(path, passphrase)),
  custody: { kind: 'file', path, encrypted: passphrase !== null },
});

export function destroyFileKey(path: string): void {
  const file = realpathSync(path);
  withOpenFile(file, overwrite);
  rmSync(file);
  rmSync(path, { force: true });
  syncDirectorySync(dirname(file));
}

/**
 * Puts new contents in the place of a key file, and then overwrites the blocks of the old one. After a crash the name holds the old or
 * the new contents, never neither. The new file gets the owner of the old one, so that root can do this for the account of a service.
 */
export function replaceFileKey(path: string, contents: string): void {
  const file = realpathSync(path);
  const successor = `${file}.${randomBytes(6).toString('hex')}.new`;
  withOpenFile(file, (old) => {
    writeSecretFile(successor, contents);
    const { uid, gid } = fstatSync(old);
    if (process.getuid?.() === 0) withOpenFile(successor, (made) => fchownSync(made, uid, gid));
    renameSync(successor, file);
    syncDirectorySync(dirname(file));
    overwrite(old);
  });
}
