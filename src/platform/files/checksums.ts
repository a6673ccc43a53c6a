/**
 * Writes and verifies a directory's SHA256SUMS file, in the format of `sha256sum --check`. A backup keeps such a file beside each node's
 * keys. The keys are encrypted, so nothing else can detect damage without the passphrase, or tell damage from a wrong passphrase.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';

export const CHECKSUMS = 'SHA256SUMS';

/** Hexadecimal SHA-256 by file name. */
export type Checksums = ReadonlyMap<string, string>;

export const checksumOf = (bytes: Uint8Array): string => hexOf(sha256(bytes));

export const encodeChecksums = (checksums: Checksums): Uint8Array =>
  bytesOf([...checksums].map(([name, hash]) => `${hash}  ${name}\n`).join(''));

export interface DamagedFile {
  readonly name: string;
  /** A phrase that follows the file name in a message. */
  readonly problem: string;
}

export interface VerifiedDirectory {
  /** Empty if the checksum file is missing or damaged. */
  readonly checksums: Checksums;
  readonly damaged: readonly DamagedFile[];
}

/** Compares every file that the directory's list names. @throws errors of the system, except for a missing or unreadable file */
export function verifyChecksums(directory: string): VerifiedDirectory {
  const list = contents(join(directory, CHECKSUMS));
  if (list === 'is missing') return { checksums: new Map(), damaged: [] };
  const text = typeof list === 'string' ? '' : list.toString('latin1');
  if (!/^([0-9a-f]{64} {2}\w[\w.-]*\n)+$/.test(text))
    return { checksums: new Map(), damaged: [{ name: CHECKSUMS, problem: 'is not a list of checksums' }] };
  const lines = text.trimEnd().split('\n');
  const checksums = new Map(lines.map((line) => [line.slice(66), line.slice(0, 64)]));
  const damaged = [...checksums].flatMap(([name, hash]) => {
    const bytes = contents(join(directory, name));
    if (typeof bytes === 'string') return [{ name, problem: `${bytes}, although ${CHECKSUMS} lists it` }];
    return checksumOf(bytes) === hash
      ? []
      : [{ name, problem: `does not match its checksum in ${CHECKSUMS}` }];
  });
  return { checksums, damaged };
}

function contents(file: string): Buffer | 'is missing' | 'cannot be read from the disk' {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return 'is missing';
    if (code === 'EIO') return 'cannot be read from the disk';
    throw error;
  }
}
