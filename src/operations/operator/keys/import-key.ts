/** Imports a key file into a PKCS#11 token for `taactl key import`. */

import { basename } from 'node:path';
import { importSigner, moveToToken, type StoredKey } from '#platform/pki/signers/index.js';
import { usageError } from '../../cluster-client/errors.js';

/** A TLS key whose file was destroyed could never be used again. */
const MOVABLE = /^(ca|log|(.+-)?issuing(\.next)?)\.key$/;

/** @param keepFile true only copies the key @throws CliError usage, and the errors of keys and tokens */
export function importKey(
  file: string,
  passphrase: Uint8Array | null,
  uri: string,
  keepFile: boolean,
): StoredKey {
  if (keepFile) return importSigner(file, passphrase, uri);
  if (MOVABLE.test(basename(file))) return moveToToken(file, passphrase, uri);
  throw usageError(
    `${file} is not named like a root, issuing or log key, and a TLS key is needed as a file; give ca.key, issuing.key or log.key, or copy the key with --keep-file`,
  );
}
