/** Verifies and renews the evidence record that protects a single file, such as a bracket, together with the file's time-stamp token. */

import { existsSync, statSync } from 'node:fs';
import { usageError } from '../../cluster-client/errors.js';
import { readFileOf } from '../../operator/trust.js';
import { isArchive } from '#node/store/archive/reader.js';
import { EMPTY_RECORD, readEvidenceRecord } from '#evidence/renewal/evidence-record.js';
import {
  judgeEvidenceRecord,
  renewEvidenceRecord,
  requireRenewable,
  type EvidenceTrust,
  type JudgedRecord,
  type ProtectedData,
  type RenewalOptions,
  type RenewedRecord,
} from './evidence.js';
import { bytesObject } from './inspect.js';

/** The paths that the user gave. */
export interface Target {
  readonly target: string;
  readonly token?: string | undefined;
  readonly record?: string | undefined;
}

/** @returns the single file with its token and its evidence record, or null if the target is an archive @throws CliError usage */
export function readSingleFile({ target: path, token, record }: Target): ProtectedData | null {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) {
    if (!isArchive(path)) throw usageError(`${path} is not an archive; taactl archive export writes one`);
    if (token !== undefined || record !== undefined)
      throw usageError(
        '--token and --record are for a single file; an archive keeps its evidence records itself',
      );
    return null;
  }
  const object = (flag: string, name: string) => {
    const bytes = readFileOf(flag, name);
    return [name, bytesObject(() => bytes)] as const;
  };
  const required = new Map([
    object('TARGET', path),
    ...(token === undefined ? [] : [object('--token', token)]),
  ]);
  const file = record ?? `${path}.ers`;
  const read = existsSync(file) ? readEvidenceRecord(readFileOf('--record', file)) : EMPTY_RECORD;
  return { file, record: read, required, erasable: new Map() };
}

/** @throws CliError usage if the file has no evidence record */
export function verifySingleFile(data: ProtectedData, trust: EvidenceTrust): JudgedRecord {
  const judged = judgeEvidenceRecord(data, trust);
  if (judged.verified !== null || judged.findings.length > 0) return judged;
  throw usageError(
    `there is no evidence record ${data.file}; name it with --record, or make one with taactl archive renew`,
  );
}

/** The caller stores the record. @throws CliError */
export function renewSingleFile(data: ProtectedData, options: RenewalOptions): Promise<RenewedRecord> {
  const { file, record, required } = data;
  const renewal = requireRenewable(data, options);
  const covered = 'cause' in record ? 0 : (record.chains.at(-1)?.stamps[0]?.lists[0]?.length ?? 0);
  // A hash-tree renewal protects only the files that it is given.
  if (renewal.kind === 'hashTree' && covered === 2 && required.size === 1)
    throw usageError(`${file} covers a second file, which would lose its protection; name it with --token`);
  return renewEvidenceRecord(file, renewal, options);
}
