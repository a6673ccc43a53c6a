/** The files that `taactl cert` takes: certificates, receipts, brackets. A wrong kind is told as one, with the right one. */

import { withoutArmour } from '../../src/base/base64.js';
import { CborError } from '../../src/base/cbor.js';
import { isSignedData } from '../../src/verify/file-kinds.js';
import { decodeReceipt } from '../../src/verify/receipt.js';
import { usageError } from './outcome.js';
import { readFileOf } from './trust.js';

export { isBracket, isSignedData } from '../../src/verify/file-kinds.js';

/** A file holds a certificate (DER), or a receipt bundle, which holds one. */
export interface Given {
  readonly certificate: Uint8Array | null;
  readonly receipt: Uint8Array | null;
}

const DER_SEQUENCE = 0x30;

export function readGiven(file: string): Given {
  const bytes = withoutArmour(readFileOf('FILE', file));
  return bytes[0] === DER_SEQUENCE
    ? { certificate: bytes, receipt: null }
    : { certificate: null, receipt: bytes };
}

/** @throws CborError when it is neither of the two */
export const certificateIn = ({ certificate, receipt }: Given): Uint8Array =>
  certificate ?? decodeReceipt(receipt ?? new Uint8Array(0)).certificate;

/**
 * Also with --receipt, FILE itself is verified: the receipt must be the one of this certificate.
 * @throws CliError usage when a file is of the wrong kind, which says nothing about the evidence
 */
export function givenToVerify(file: string, receipt: string | undefined): Given {
  const given = readGiven(file);
  const certificate = asGiven(`FILE: ${file} is neither a certificate nor a receipt`, () =>
    certificateIn(given),
  );
  if (given.certificate !== null && !isSignedData(certificate))
    throw usageError(
      `FILE: ${file} is no time-audit certificate; give the .p7m of the audit, or its receipt`,
    );
  if (receipt === undefined) return given;
  const beside = readFileOf('--receipt', receipt);
  if (isSignedData(withoutArmour(beside)))
    throw usageError(`--receipt: ${receipt} is a certificate; were the two files exchanged?`);
  asGiven(`--receipt: ${receipt} is not a receipt`, () => decodeReceipt(beside));
  return { certificate, receipt: beside };
}

/** @param otherwise begins the message @throws CliError usage when the bytes cannot be read */
function asGiven<T>(otherwise: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw usageError(`${otherwise}: ${cause.message}`, { cause });
  }
}
