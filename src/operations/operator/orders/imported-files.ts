/**
 * Parses the files that an order imports into the log, before the order is signed. The parsing follows the cluster's state machine version, so
 * that the output shows what every node will record.
 */

import { fileRulesOf, maxBodyOf, MAX_BODY } from '#state-machine/file-rules.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { LeapTableError } from '#base/time/leap-table.js';
import { TimeTransferError, type FileRules } from '#base/time/transfer-text.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { firstVersionWith } from '#evidence/features.js';
import { fetchCurrentStatus } from '../../cluster-client/answers.js';

function tooOld(version: number, why: string): CliError {
  return new CliError(
    exitCodes.failed,
    'STATE_MACHINE_OLDER',
    `the cluster's state machine is at version ${version} and would refuse this: ${why}. Version ${firstVersionWith.tolerantParsing} accepts it; ` +
      `once every member runs a program that knows it: taactl node raise-version ${firstVersionWith.tolerantParsing}`,
  );
}

async function versionInForce({ connection }: ClusterAccess): Promise<number> {
  return (await fetchCurrentStatus(connection)).stateMachineVersion;
}

/**
 * @param read parses the file, and has already succeeded under the newest rules
 * @throws CliError if the version in force refuses the file
 */
export async function readByRulesInForce<T>(
  connected: ClusterAccess,
  read: (rules: FileRules) => T,
): Promise<T> {
  const version = await versionInForce(connected);
  try {
    return read(fileRulesOf(version));
  } catch (error) {
    const isRefusal = error instanceof TimeTransferError || error instanceof LeapTableError;
    throw isRefusal ? tooOld(version, error.message) : error;
  }
}

/** @throws CliError if the version in force does not accept a detached body of that size */
export async function requireBodyFits(connected: ClusterAccess, bytes: number): Promise<void> {
  const version = await versionInForce(connected);
  if (bytes > maxBodyOf(version)) throw tooOld(version, tooLong('the files', bytes, maxBodyOf(version)));
}

const tooLong = (what: string, bytes: number, most: number): string =>
  `${what} have ${bytes.toLocaleString('en')} bytes, and a record holds ${most.toLocaleString('en')}`;

/** @throws NamedFileError, or CliError usage if the files are too large for any record */
export function readImports(paths: readonly string[]): readonly Uint8Array[] {
  const files = paths.map((path) => new Uint8Array(readNamedFile(path, fileKinds.timeTransfer)));
  const bytes = files.reduce((sum, { length }) => sum + length, 0);
  // The names of the parts in the body take some bytes, too.
  if (bytes <= MAX_BODY - 64) return files;
  throw usageError(
    `${tooLong(paths.join(' and '), bytes, MAX_BODY)}; leave out lines of satellite systems or days: each line has a checksum of its own`,
  );
}

export const latin1Text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
