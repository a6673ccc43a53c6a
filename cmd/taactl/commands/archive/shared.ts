/** The options and output that the commands of `taactl archive` have in common. */

import { existsSync, statSync } from 'node:fs';
import { dayLabel, type ProtectedData } from '../../../../src/auditor/archive/evidence.js';
import { bytesObject } from '../../../../src/auditor/archive/inspect.js';
import { progressText, throttleProgress, type ProgressCallback } from '../../../../src/auditor/progress.js';
import { posixLabel } from '../../../../src/base/calendar.js';
import { fileKinds } from '../../../../src/files/named-file.js';
import { usageError } from '../../../../src/operator/errors.js';
import { readFileOf, readGenesisFile } from '../../../../src/operator/trust.js';
import { certificatesOf, explainWrongFile } from '../../../../src/pki/foreign-files.js';
import { isArchive } from '../../../../src/store/archive/reader.js';
import type { VerifiedGenesis } from '../../../../src/verify/genesis.js';
import { EMPTY_RECORD, readEvidenceRecord } from '../../../../src/verify/renewal/evidence-record.js';
import type { VerifiedRecord } from '../../../../src/verify/renewal/verify-record.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';

export const CONFIDENTIAL = "it holds all subscribers' audits, names and contacts; do not publish it";

export const target = requiredString('an archive, or a single file such as a bracket');
export const fileOptions = {
  token: optionalString('for a single file: its time-stamp token, which the evidence record covers too'),
  record: optionalString('for a single file: its evidence record; default: FILE.ers'),
} as const;

export interface TargetFlags extends GlobalFlags {
  readonly target: string;
  readonly token?: string | undefined;
  readonly record?: string | undefined;
}

export const posixNow = (): number => Math.floor(Date.now() / 1000);

/** @returns the single file with its token and its evidence record, or null if the target is an archive @throws CliError usage */
export function readSingleFile({ target: path, token, record }: TargetFlags): ProtectedData | null {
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

/** @throws CliError usage */
export function readRoots(file: string): readonly Uint8Array[] {
  const bytes = readFileOf('--tsa-roots', file, fileKinds.pem);
  const roots = certificatesOf(bytes);
  if (roots.length === 0) throw usageError(`--tsa-roots: ${explainWrongFile('certificate', file, bytes)}`);
  return roots;
}

export function trustedGenesisOf(flags: GlobalFlags, session: Session): VerifiedGenesis | null {
  const { genesis } = resolveFlags(flags, session);
  return genesis === undefined ? null : readGenesisFile(genesis);
}

/** For a pass that comes before the verification, or does none. */
export const progressOf = ({ stderr }: Session, verb: string): ProgressCallback =>
  throttleProgress(
    (progress) => void stderr.write(`taactl: ${progressText(progress).replace('verified', verb)}\n`),
  );

export const recordJson = (file: string, { provenSince, due, last, stamps }: VerifiedRecord) => ({
  file,
  provenSince: posixLabel(provenSince),
  due: dayLabel(due),
  expires: posixLabel(last.expires),
  timeStamps: stamps.map(({ time, hash, name }) => ({ time: posixLabel(time), hash, signer: name })),
});

export const recordText = (file: string, { provenSince, last, stamps }: VerifiedRecord): string =>
  `${file} proves that the data existed at ${posixLabel(provenSince)}. Time-stamp ${stamps.length} is the last: ${last.hash}, by "${last.name}", certified until ${dayLabel(last.expires)}`;

/** The earliest due date; null without a record. */
export const nextRenewalOf = (records: readonly VerifiedRecord[]): number | null =>
  records.length === 0 ? null : Math.min(...records.map(({ due }) => due));
