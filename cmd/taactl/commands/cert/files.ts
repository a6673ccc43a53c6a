/**
 * Reads the files that `taactl cert` takes: certificates, receipts, brackets and doubts files. The error for a wrong kind names the right
 * one.
 */

import { existsSync } from 'node:fs';
import { join, parse } from 'node:path';
import { withoutArmour } from '../../../../src/base/base64.js';
import { CborError } from '../../../../src/base/cbor.js';
import { DerError } from '../../../../src/base/der.js';
import { CertificateError, type Certificate } from '../../../../src/base/x509.js';
import { CmsError, readSignedData } from '../../../../src/verify/certificate/cms.js';
import {
  decodeStatement,
  StatementError,
  type TimeAuditStatement,
} from '../../../../src/verify/certificate/statement.js';
import { isSignedData } from '../../../../src/verify/file-kinds.js';
import { readAnchorsFile, type ProvingAnchor } from '../../../../src/verify/moment/anchors.js';
import { isDoubtsFile } from '../../../../src/verify/moment/index.js';
import { decodeReceipt } from '../../../../src/verify/log/receipt.js';
import { readFileOf } from '../../../../src/operator/trust.js';
import { usageError } from '../../../../src/operator/errors.js';

export { isBracket, isSignedData } from '../../../../src/verify/file-kinds.js';

/** A file holds a certificate (DER), or a receipt bundle, which holds one. */
export interface CertificateInput {
  readonly certificate: Uint8Array | null;
  readonly receipt: Uint8Array | null;
}

export const NO_EVIDENCE =
  'is neither a certificate nor a receipt, and no bracket or doubts file that this version reads';

const DER_SEQUENCE = 0x30;

export const readEvidenceFile = (file: string, flag = 'FILE'): Uint8Array =>
  withoutArmour(readFileOf(flag, file));

/**
 * The doubts files among the arguments and in --doubts. If there are none, NAME.doubts and NAME.new.doubts beside each file are used, as
 * `cert get` writes them, so that scripts written before doubts existed take them into account too.
 */
export function doubtsFilesOf(
  named: readonly string[],
  option: string | undefined,
): readonly { readonly name: string; readonly bytes: Uint8Array }[] {
  const given = named
    .filter((name) => existsSync(name))
    .map((name) => ({ name, bytes: readEvidenceFile(name) }))
    .filter(({ bytes }) => isDoubtsFile(bytes));
  const beside = named.flatMap((file) => {
    const { dir, name } = parse(file);
    return ['doubts', 'new.doubts']
      .map((ending) => join(dir, `${name}.${ending}`))
      .filter((one) => existsSync(one));
  });
  const further = option !== undefined ? [option] : given.length === 0 ? [...new Set(beside)] : [];
  return [...given, ...further.map((name) => ({ name, bytes: readDoubtsFile(name) }))];
}

function readDoubtsFile(name: string): Uint8Array {
  const bytes = readEvidenceFile(name, '--doubts');
  if (isDoubtsFile(bytes)) return bytes;
  throw usageError(
    `${name} is not a doubts file, or it is damaged or of a newer version; fetch one with taactl cert get DEVICE --doubts-only`,
  );
}

/** The contents of --anchors, or else of NAME.anchors beside the evidence; null if there is no such file. */
export function anchorsOf(evidence: string, option: string | undefined): readonly ProvingAnchor[] | null {
  const { dir, name } = parse(evidence);
  const file = option ?? join(dir, `${name}.anchors`);
  if (option === undefined && !existsSync(file)) return null;
  const anchors = readAnchorsFile(readEvidenceFile(file, '--anchors'));
  if (anchors !== null) return anchors;
  throw usageError(
    `${file} is not an anchors file, or it is damaged or of a newer version; fetch one with taactl cert get --tsa-roots`,
  );
}

export function readCertificateInput(file: string): CertificateInput {
  const bytes = readEvidenceFile(file);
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
      `FILE: ${file} is no time-audit certificate; give the .p7m of the audit, or its receipt`,
    );
  if (receipt === undefined) return given;
  const beside = readFileOf('--receipt', receipt);
  if (isSignedData(withoutArmour(beside)))
    throw usageError(`--receipt: ${receipt} is a certificate; were the two files exchanged?`);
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
