/** The flags of `taactl check` about the certificates of TSAs: `--roots`, `--fetch-crls`, and the CRLs that `--evidence` names. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { usageError } from '#operations/cluster-client/errors.js';
import type { CrlSource } from '#operations/fetching/crls.js';
import { readFileOf } from '#operations/operator/trust.js';
import { joinData, type ValidationData } from '#evidence/validity/validation-data.js';
import { looksLikeCborMap } from '#evidence/file-kinds.js';
import { kindByName } from '#verifier/documents/names.js';
import type { CertificateOptions } from '#verifier/documents/validity/certificate-judge.js';
import { isValidationName, recogniseValidationData } from '#verifier/examination/validation-files.js';
import { warnerOf, type Session } from '../../cli/settings.js';
import { dataCacheFolder } from '../../code-cache.js';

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

/** @throws CliError usage */
export async function openCertificateSources(
  flags: CertificateFlags,
  session: Session,
  now: TaiNs,
): Promise<CertificateSources> {
  if (flags.allowPrivateAddresses && !flags.fetchCrls)
    throw usageError('--allow-private-addresses needs --fetch-crls');
  if (flags.roots === undefined) {
    if (flags.fetchCrls)
      throw usageError(
        '--fetch-crls needs --roots, because only certificates under your roots are asked about',
      );
    if (flags.acceptUnaudited) throw usageError('--accept-unaudited needs --roots');
  }
  const roots = flags.roots && joinData(...flags.roots.map(readRootsFile));
  const { evidence = [] } = flags;
  const named = evidence.map(readNamedData);
  const validationData = joinData(...[roots, ...named].filter((data) => data != null));
  const source = flags.fetchCrls ? await openCrlSource(flags, session, now) : null;
  const warn = (): void => {
    for (const [address, cause] of source?.failures ?? [])
      warnerOf(session)(`the CRL at ${safeText(address)} could not be fetched: ${cause}`);
  };
  return {
    options: { roots: roots?.certificates, validationData, fetchCrl: source?.fetch },
    otherEvidence: evidence.filter((_, at) => named[at] === null),
    warn,
  };
}

/**
 * Null for an address, a folder, a pipe, which can be read only once, and for the evidence of a TAA.
 * @throws CliError usage
 */
function readNamedData(path: string): ValidationData | null {
  const stats = existsSync(path) ? statSync(path) : null;
  if (stats?.isFile() !== true || stats.size > MAX_CRL_BYTES || kindByName(path) !== null) return null;
  const file = readFileOf('--evidence', path, { name: 'an evidence file', most: MAX_CRL_BYTES });
  if (looksLikeCborMap(file)) return null;
  const data = recogniseValidationData(file, true);
  // A `.pem` file may hold the evidence of a TAA.
  if (data === null && isValidationName(path) && !/\.pem$/i.test(path))
    throw usageError(`--evidence: ${path} holds no certificate, CRL or OCSP response; get the file again`);
  return data;
}

function readRootsFile(path: string): ValidationData {
  const data = readValidationFile(
    readFileOf('--roots', path, { name: 'a file of roots', most: MAX_CRL_BYTES }),
  );
  if (data.certificates.length > 0) return data;
  const remedy = data.crls.length > 0 ? 'give a CRL with --evidence' : 'give root certificates in PEM or DER';
  throw usageError(`--roots: ${path} holds no certificate; ${remedy}`);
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
