/**
 * Reads the files that `taactl cert` takes: certificates, receipts, brackets and doubts files. If a file is of the wrong kind, the error names
 * the right kind.
 */

import { existsSync, statSync } from 'node:fs';
import { join, parse } from 'node:path';
import { bytesOf, equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { DerError } from '#base/der.js';
import { messageOf } from '#base/thrown.js';
import { CertificateError, type Certificate } from '#base/x509.js';
import { CmsError, readSignedData } from '#evidence/certificate/cms.js';
import { decodeStatement, StatementError, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { isSignedData } from '#evidence/file-kinds.js';
import { readAnchorsFile, type ProvingAnchor } from '#evidence/moment/anchors.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { readFileOf } from '#operations/operator/trust.js';
import { CliError, usageError } from '#operations/cluster-client/errors.js';
import { unarmoured } from '#verifier/examination/kinds.js';

export { isBracket } from '#evidence/file-kinds.js';

/** A file holds a certificate (DER), or a receipt bundle, which holds one. */
export interface CertificateInput {
  readonly certificate: Uint8Array | null;
  readonly receipt: Uint8Array | null;
}

export const NO_EVIDENCE =
  'is neither a certificate nor a receipt, and no complete bracket, proof, list or doubts file that this version reads';

const DER_SEQUENCE = 0x30;
const PDF_HEADER = bytesOf('%PDF-');

export const isPdf = (bytes: Uint8Array): boolean =>
  equalBytes(bytes.subarray(0, PDF_HEADER.length), PDF_HEADER);

export const readEvidenceFile = (file: string, flag = 'FILE'): Uint8Array =>
  unarmoured(readFileOf(flag, file), true);

/** Why a file that was merely found must not be opened; null if it may. Opening a named pipe would wait for a writer. */
export function findProblemBeside(file: string): string | null {
  try {
    return statSync(file).isFile() ? null : 'it is not a regular file';
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * The contents of --anchors, or else of NAME.anchors beside the evidence; null if there is no such file.
 * @param warn is told of each file beside the evidence that cannot be read, and that is set aside
 */
export function anchorsOf(
  evidence: readonly string[],
  option: string | undefined,
  warn: (message: string) => void,
): readonly ProvingAnchor[] | null {
  if (option !== undefined) return readAnchors(option);
  const beside = new Set(evidence.map((file) => join(parse(file).dir, `${parse(file).name}.anchors`)));
  const found: (readonly ProvingAnchor[])[] = [];
  for (const file of [...beside].filter((one) => existsSync(one)))
    try {
      const problem = findProblemBeside(file);
      if (problem === null) found.push(readAnchors(file));
      else warn(`set aside: ${file}: ${problem}`);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      warn(`set aside: ${error.message}`);
    }
  return found.length === 0 ? null : found.flat();
}

function readAnchors(file: string): readonly ProvingAnchor[] {
  const anchors = readAnchorsFile(readEvidenceFile(file, '--anchors'));
  if (anchors !== null) return anchors;
  throw usageError(
    `${file} is not an anchors file, or it is damaged or of a newer version; fetch the evidence again, and add --tsa-roots to taactl cert get`,
  );
}

export function readCertificateInput(file: string): CertificateInput {
  const bytes = readEvidenceFile(file);
  if (isPdf(bytes))
    throw usageError(
      `${file} is a PDF; for a printed certificate, run taactl cert verify; for a time-stamped document, run taactl check --details`,
    );
  return bytes[0] === DER_SEQUENCE
    ? { certificate: bytes, receipt: null }
    : { certificate: null, receipt: bytes };
}

/** @throws CborError if the file is neither a certificate nor a receipt */
export const certificateIn = ({ certificate, receipt }: CertificateInput): Uint8Array =>
  certificate ?? decodeReceipt(receipt ?? new Uint8Array(0)).certificate;

/**
 * FILE itself is verified even with --receipt, so the receipt must belong to this certificate.
 * @throws CliError usage if a file is of the wrong kind, which says nothing about the evidence
 */
export function readInputToVerify(file: string, receipt: string | undefined): CertificateInput {
  const given = readCertificateInput(file);
  const certificate = withFormatErrors(`FILE: ${file} ${NO_EVIDENCE}`, () => certificateIn(given));
  if (given.certificate !== null && !isSignedData(certificate))
    throw usageError(
      `FILE: ${file} is not a time-audit certificate; give the .p7m of the audit, or its receipt`,
    );
  if (receipt === undefined) return given;
  const beside = readFileOf('--receipt', receipt);
  if (isSignedData(unarmoured(beside, true)))
    throw usageError(`--receipt: ${receipt} is a certificate; were the two files swapped?`);
  withFormatErrors(`--receipt: ${receipt} is not a receipt`, () => decodeReceipt(beside));
  return { certificate, receipt: beside };
}

export interface DecodedCertificate {
  readonly der: Uint8Array;
  readonly statement: TimeAuditStatement;
  readonly signer: Certificate;
}

/** Decodes a certificate without verifying it. Call it within `withFormatErrors`. */
export function decodeAuditCertificate(der: Uint8Array): DecodedCertificate {
  const { content, signer } = readSignedData(der);
  return { der, statement: decodeStatement(content), signer };
}

/**
 * @param messagePrefix the start of the error message
 * @throws CliError usage if the bytes cannot be decoded
 */
export function withFormatErrors<T>(messagePrefix: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    const isFormat =
      cause instanceof CborError ||
      cause instanceof CmsError ||
      cause instanceof DerError ||
      cause instanceof StatementError ||
      cause instanceof CertificateError;
    if (!isFormat) throw cause;
    throw usageError(`${messagePrefix}: ${cause.message}`, { cause });
  }
}
