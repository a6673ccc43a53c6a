/** The options and output that the commands of `taactl archive` have in common. */

import { dayLabel } from '#operations/auditor/archive/evidence.js';
import type { Target } from '#operations/auditor/archive/single-file.js';
import { posixLabel } from '#base/calendar.js';
import { fileKinds } from '#platform/files/named-file.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { crlsBeside } from '#evidence/validity/containers.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import type { VerifiedRecord } from '#evidence/renewal/verify-record.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';

export const CONFIDENTIAL = "it holds all subscribers' audits, names and contacts; do not publish it";

export const target = requiredString('an archive, or a single file such as a bracket');
export const fileOptions = {
  token: optionalString('for a single file: its time-stamp token, which the evidence record covers too'),
  record: optionalString('for a single file: its evidence record; default: FILE.ers'),
} as const;

export type TargetFlags = GlobalFlags & Target;

export const posixNow = (): number => Math.floor(Date.now() / 1000);

/** @returns the certificates of the file, and the CRLs beside them @throws CliError usage */
export function readRoots(file: string): readonly Uint8Array[] {
  const bytes = readFileOf('--tsa-roots', file, fileKinds.pem);
  const roots = certificatesOf(bytes);
  if (roots.length === 0) throw usageError(`--tsa-roots: ${explainWrongFile('certificate', file, bytes)}`);
  return [...roots, ...crlsBeside(bytes)];
}

export function trustedGenesisOf(flags: GlobalFlags, session: Session): VerifiedGenesis | null {
  const { genesis } = resolveFlags(flags, session);
  return genesis === undefined ? null : readGenesisFile(genesis);
}

export const recordJson = (file: string, { provenSince, due, last, stamps }: VerifiedRecord) => ({
  file,
  provenSince: posixLabel(provenSince),
  due: dayLabel(due),
  expires: posixLabel(last.expires),
  timeStamps: stamps.map(({ time, hash, name }) => ({ time: posixLabel(time), hash, signer: name })),
});

export const recordText = (file: string, { provenSince, last }: VerifiedRecord): string =>
  `${file} proves that the data existed at ${posixLabel(provenSince)}. Time-stamp ${last.number} is the last: ${last.hash}, by "${last.name}", certified until ${dayLabel(last.expires)}`;
