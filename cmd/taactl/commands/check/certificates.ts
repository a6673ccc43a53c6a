/** The flags of `taactl check` about the certificates of TSAs: `--roots`, `--fetch-crls`, and the CRLs that `--evidence` names. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import { MAX_EVIDENCE_BYTES } from '#evidence/coverage/file.js';
import { explainRefusal } from '#evidence/messages/render.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { usageError } from '#operations/cluster-client/errors.js';
import type { CrlSource } from '#operations/fetching/crls.js';
import { readFileOf } from '#operations/operator/trust.js';
import { joinData, type ValidationData } from '#evidence/validity/validation-data.js';
import { looksLikeCborMap } from '#evidence/file-kinds.js';
import { isSkippedName, isValidationName, kindByName } from '#verifier/documents/names.js';
import type { CertificateOptions } from '#verifier/documents/validity/certificate-gatherer.js';
import { readRootsFiles, type Roots } from '#verifier/examination/roots-files.js';
import { examineIfValidationData } from '#verifier/examination/validation-files.js';
import { warnerOf, type Session } from '../../cli/settings.js';
import { dataCacheFolder } from '../../code-cache.js';
import { holdsEvidenceFiles, isFolder } from './copied-folder.js';

export interface CertificateFlags {
  readonly roots?: readonly string[] | undefined;
  readonly evidence?: readonly string[] | undefined;
  readonly fetchCrls: boolean;
  readonly allowPrivateAddresses: boolean;
  readonly acceptUnaudited: boolean;
}

export interface CertificateSources {
  readonly options: CertificateOptions;
  /** The values of `--evidence` that are no such files. */
  readonly otherEvidence: readonly string[];
  /** Names the CRLs that could not be fetched. */
  readonly warn: () => void;
}

/** @param hasTaa whether the reader has named a TAA @throws CliError usage */
export async function openCertificateSources(
  flags: CertificateFlags,
  session: Session,
  now: TaiNs,
  hasTaa: boolean,
): Promise<CertificateSources> {
  if (flags.allowPrivateAddresses && !flags.fetchCrls)
    throw usageError('--allow-private-addresses needs --fetch-crls');
  if (flags.roots === undefined) {
    if (flags.fetchCrls && !hasTaa)
      throw usageError(
        '--fetch-crls needs --roots or a TAA, because only certificates under your roots, or registered with your TAA, are asked about',
      );
    if (flags.acceptUnaudited) throw usageError('--accept-unaudited needs --roots');
  }
  const given = flags.roots && readRoots(flags.roots);
  const named: ValidationData[] = given ? [given.validationData] : [];
  const otherEvidence: string[] = [];
  for (const value of flags.evidence ?? []) {
    const found = (isFolder(value) ? filesIn(value) : [value]).flatMap((path) => readNamedData(path) ?? []);
    named.push(joinData(...found));
    if (found.length === 0 || (isFolder(value) && holdsEvidenceFiles(value))) otherEvidence.push(value);
  }
  const source = flags.fetchCrls ? await openCrlSource(flags, session, now) : undefined;
  const warn = (): void => {
    for (const [address, { what, cause }] of source?.failures ?? [])
      warnerOf(session)(`the ${what} at ${safeText(address)} could not be fetched: ${cause}`);
  };
  const options = { roots: given?.roots, validationData: joinData(...named), revocationSource: source };
  return { options, otherEvidence, warn };
}

/** Also those in its subfolders, so that no CRL is passed over. */
const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !isSkippedName(name))
    .sort()
    .map((name) => join(folder, name));

/**
 * Reads a file whole, or refuses it. Null for an address, a pipe, which can be read only once, and for any
 * other file, such as the evidence of a TAA.
 * @throws CliError usage
 */
function readNamedData(path: string): ValidationData | null {
  if (!existsSync(path) || !statSync(path).isFile() || kindByName(path) !== null) return null;
  const name = isValidationName(path) ? 'a file of CRLs' : 'an evidence file';
  const file = readFileOf('--evidence', path, { name, most: MAX_EVIDENCE_BYTES });
  if (looksLikeCborMap(file)) return null;
  if (file.length > MAX_CRL_BYTES)
    throw usageError(`--evidence: ${path} is larger than the limit of ${MAX_CRL_BYTES / 1e6} MB for CRLs`);
  const examined = examineIfValidationData(file, true);
  if (examined?.fault === null) return examined.data;
  const reason = examined?.fault ?? { code: 'NO_VALIDATION_DATA' };
  // A `.pem` file may hold the evidence of a TAA.
  if (reason.code === 'NO_VALIDATION_DATA' && !isValidationName(path, true)) return null;
  throw usageError(`--evidence: ${path}: ${explainRefusal({ reason }).en}`);
}

/** @throws CliError usage */
function readRoots(paths: readonly string[]): Roots {
  const files = paths.map((path) =>
    readFileOf('--roots', path, { name: 'a file of roots', most: MAX_CRL_BYTES }),
  );
  const read = readRootsFiles(files);
  if ('reason' in read) throw usageError(`--roots: ${paths[read.index]}: ${explainRefusal(read).en}`);
  return read;
}

async function openCrlSource(
  flags: CertificateFlags,
  { environment }: Session,
  now: TaiNs,
): Promise<CrlSource> {
  const { EvidenceCache } = await import('#operations/fetching/cache.js');
  const { CrlSource } = await import('#operations/fetching/crls.js');
  const folder = dataCacheFolder(environment);
  const options = {
    allowsPrivate: flags.allowPrivateAddresses,
    privateSetting: '--allow-private-addresses',
    variables: environment,
  };
  return new CrlSource(new EvidenceCache(folder && join(folder, 'evidence')), options, now);
}
