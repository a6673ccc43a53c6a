/** The last step of enrolment: the TSA checks that the enrolment file from the TAA matches the TSA's own key, and stores the file for `connect`. */

import { existsSync } from 'node:fs';
import { equalBytes, hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { nodeVerifier } from '#base/crypto.js';
import { CertificateError, checkChain, parseCertificate, type Certificate } from '#base/x509.js';
import { ownChain } from '#platform/files/certificate-chain.js';
import {
  EnrolmentFileError,
  formatEnrolment,
  parseEnrolment,
  type EnrolmentFile,
} from '#platform/files/enrolment-file.js';
import { findFingerprintMismatch, hashGenesisFile } from '#evidence/fingerprint.js';
import type { Genesis } from '#evidence/genesis.js';
import { SdkError, type SdkErrorCode } from '../errors.js';
import { checkOptions, openGenesis, type ConnectOptions, type Endpoint } from '../options.js';
import { parseCertificates, parsePrivateKey, spkiOf } from '../tls.js';
import { warnOfUnknown, type Names } from '../unknown-names.js';
import { filesIn, readText, replaceFile } from './files.js';

/** The options of `enrol`. */
export interface EnrolOptions {
  /** The directory in which `requestEnrolment` made the key. */
  readonly directory: string;
  /** Path of the file that the operator made with `taactl client enrol`. */
  readonly file: string;
  /** Of the key, if it is encrypted. */
  readonly passphrase?: string;
  /** The TAA's fingerprint in hexadecimal, as the operator told it by another channel. A file with another genesis is refused. */
  readonly genesisHash?: string;
}

const optionNames: Names<EnrolOptions> = { directory: true, file: true, passphrase: true, genesisHash: true };

/** What `enrol` has installed: the cluster, this TSA's identity in it, and the nodes. */
export interface Enrolment {
  readonly cluster: string;
  /** `taa://<cluster>/client/<name>` */
  readonly identity: string;
  /** The TAA's fingerprint in hexadecimal. It identifies the genesis that this TSA trusts from now on. */
  readonly genesisHash: string;
  /** The cluster is a laboratory, whose certificates are no evidence. */
  readonly laboratory: boolean;
  readonly endpoints: readonly Endpoint[];
  /** When the TSA's certificate expires, in UTC. */
  readonly validUntil: string;
  /** Path of the stored enrolment file. */
  readonly file: string;
}

/** The options of `connect` that an enrolment provides. They are plain data. */
export type EnrolledOptions = Pick<ConnectOptions, 'cluster' | 'trust' | 'endpoints' | 'tls'>;

/**
 * Checks an enrolment file without a network, and stores it in the directory. A later file of the same cluster replaces it, for example
 * one with a renewed certificate.
 * @throws SdkError ENROLMENT_INVALID, NOT_ENROLLED if there is no key, STORE_UNUSABLE, and what `connect` throws
 */
export function enrol(wanted: EnrolOptions): Enrolment {
  warnOfUnknown('option', 'enrol()', Object.keys(wanted), optionNames);
  const { directory, file, passphrase, genesisHash } = wanted;
  const files = filesIn(directory);
  const given = readEnrolment(file, 'ENROLMENT_INVALID');
  const { genesis, hash } = openGenesis(given.genesis);
  if (genesisHash !== undefined) {
    const mismatch = findFingerprintMismatch(hashGenesisFile(given.genesis), genesisHash, file);
    if (mismatch !== null) throw invalid(mismatch);
  }
  requireSameCluster(files.enrolment, hash);
  const options = optionsOf(given, files.key, passphrase);
  const chain = ownChain(
    parseCertificates(given.certificate),
    spkiOf(parsePrivateKey(options.tls.key, passphrase)),
  );
  if (chain === null)
    throw invalid(`the certificate in ${file} was issued for another key than ${files.key}`);
  const { notAfter } = requireTrusted(chain, genesis);
  const { credential } = checkOptions({ ...options, store: directory });
  replaceFile(files.enrolment, formatEnrolment(given));
  return {
    cluster: genesis.clusterId,
    identity: credential.identity,
    genesisHash: hexOf(hash),
    laboratory: genesis.lab,
    endpoints: given.endpoints,
    validUntil: posixLabel(notAfter),
    file: files.enrolment,
  };
}

/**
 * Reads what `enrol` has stored: `connect({ ...enrolledOptions(directory), store })`.
 * @param passphrase of the key, if it is encrypted
 * @throws SdkError NOT_ENROLLED or GENESIS_INVALID
 */
export function enrolledOptions(directory: string, passphrase?: string): EnrolledOptions {
  const files = filesIn(directory);
  return optionsOf(readEnrolment(files.enrolment, 'NOT_ENROLLED'), files.key, passphrase);
}

function optionsOf(enrolment: EnrolmentFile, keyFile: string, passphrase?: string): EnrolledOptions {
  const { certificate: cert, genesis, endpoints } = enrolment;
  const key = readText(keyFile, 'NOT_ENROLLED');
  return {
    cluster: openGenesis(genesis).genesis.clusterId,
    trust: genesis,
    endpoints,
    tls: passphrase === undefined ? { cert, key } : { cert, key, passphrase },
  };
}

function readEnrolment(file: string, code: SdkErrorCode): EnrolmentFile {
  try {
    return parseEnrolment(readText(file, code));
  } catch (cause) {
    if (!(cause instanceof EnrolmentFileError)) throw cause;
    throw new SdkError(code, `${file} ${cause.message}`, { cause });
  }
}

/** A renewal must not change the trust anchor unnoticed. */
function requireSameCluster(stored: string, genesisHash: Uint8Array): void {
  if (!existsSync(stored)) return;
  let before: Uint8Array;
  try {
    before = openGenesis(readEnrolment(stored, 'NOT_ENROLLED').genesis).hash;
  } catch (cause) {
    // Enrolling again is the remedy for a damaged copy.
    if (cause instanceof SdkError) return;
    throw cause;
  }
  if (!equalBytes(before, genesisHash))
    throw invalid(`${stored} holds another genesis; to join another cluster, use a new directory`);
}

/** @returns the TSA's own certificate */
function requireTrusted(chain: readonly Uint8Array[], { trustAnchors }: Genesis): Certificate {
  try {
    const [leaf, ...intermediates] = chain.map(parseCertificate) as [Certificate, ...Certificate[]];
    const roots = trustAnchors.map(parseCertificate);
    const at = Math.floor(Date.now() / 1000);
    checkChain({ leaf, intermediates, trustAnchors: roots, at, keyUsage: 'digitalSignature' }, nodeVerifier);
    return leaf;
  } catch (cause) {
    if (!(cause instanceof CertificateError)) throw cause;
    const isDate = cause.code === 'EXPIRED' || cause.code === 'NOT_YET_VALID';
    const why = isDate
      ? `${cause.message}, unless this machine's clock is wrong`
      : 'the certificate was not issued under a root of the genesis';
    throw invalid(why, cause);
  }
}

const invalid = (detail: string, cause?: unknown): SdkError =>
  new SdkError('ENROLMENT_INVALID', detail, { cause });
