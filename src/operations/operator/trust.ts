/** Reads the genesis file, the auditor's root of trust, and other files named by flags. */

import { fileKinds, NamedFileError, readNamedFile, type FileKind } from '#platform/files/named-file.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyNamedGenesis } from '#evidence/fingerprint.js';
import { GenesisError, verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { CliError, exitCodes, usageError } from '../cluster-client/errors.js';

/** @throws CliError usage if the file is not a genesis, verificationFailed if the genesis does not verify */
export function readGenesisFile(file: string): VerifiedGenesis & { readonly bytes: Uint8Array } {
  const bytes = readFileOf('--genesis', file, fileKinds.genesis);
  try {
    return { ...verifyGenesis(bytes, nodeVerifier), bytes };
  } catch (cause) {
    if (!(cause instanceof GenesisError)) throw cause;
    if (cause.code === 'GENESIS_MALFORMED')
      throw usageError(`--genesis ${file}: ${cause.message}`, { cause });
    throw new CliError(exitCodes.verificationFailed, cause.code, `${file}: ${cause.message}`, { cause });
  }
}

/** Reads a genesis file that may have come with the evidence. @throws CliError verificationFailed unless one of the fingerprints names it */
export function readNamedGenesis(file: string, fingerprints: readonly string[]): VerifiedGenesis {
  const bytes = readFileOf('--genesis-hash', file, fileKinds.genesis);
  const named = verifyNamedGenesis(bytes, fingerprints, nodeVerifier);
  if (named.ok) return named;
  const message = `${file} is not the genesis that --genesis-hash names: ${named.message}. Check the value that you gave, and do not rely on these files`;
  throw new CliError(exitCodes.verificationFailed, named.code, message);
}

/** @throws CliError usage naming the flag */
export function readFileOf(flag: string, file: string, kind: FileKind = fileKinds.evidence): Uint8Array {
  try {
    return new Uint8Array(readNamedFile(file, kind));
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    throw usageError(`${flag}: ${cause.message}`, { cause });
  }
}
