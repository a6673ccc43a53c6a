/** Reads the files in which a reader gives the root certificates of TSAs. */

import { berElementAt } from '#base/ber.js';
import { context, DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { pemContents } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import {
  ANY_PURPOSE,
  readForeignCertificate,
  type ForeignCertificate,
} from '#evidence/validity/certificate.js';
import { isBinary } from '#evidence/validity/containers.js';
import { listOf } from '#evidence/validity/signed.js';
import { joinData, NO_DATA, type ValidationData } from '#evidence/validity/validation-data.js';
import { examineIfValidationData } from './validation-files.js';

export interface Roots {
  readonly roots: readonly ForeignCertificate[];
  /** All that the files hold, also their CRLs. */
  readonly validationData: ValidationData;
}

export interface RefusedRoots {
  /** Of the first file that is refused. */
  readonly index: number;
  readonly reason: Reason;
}

/** Each file must be whole, and hold a root. A rejection in one file counts for all. Never throws. */
export function readRootsFiles(files: readonly Uint8Array[]): Roots | RefusedRoots {
  const rejected = new Set(files.flatMap(findRejected));
  const isRoot = ({ id }: ForeignCertificate): boolean => !rejected.has(id);
  const all: ValidationData[] = [];
  for (const [index, file] of files.entries()) {
    // A sender's token or document, chosen by mistake, must not make its own certificates roots.
    const { data, fault } = examineIfValidationData(file, true) ?? { data: NO_DATA, fault: null };
    if (fault !== null && fault.code !== 'NO_VALIDATION_DATA') return { index, reason: fault };
    if (data.certificates.length === 0) return { index, reason: { code: 'NO_ROOT_IN_FILE' } };
    all.push(data);
  }
  const validationData = joinData(...all);
  const roots = validationData.certificates.filter(isRoot);
  if (roots.length === 0 && files.length > 0) return { index: 0, reason: { code: 'ROOTS_REJECTED' } };
  return { roots, validationData };
}

/**
 * The ids of the certificates that a file rejects for time-stamping. In OpenSSL's `TRUSTED CERTIFICATE`, a
 * list of trusted purposes and one of rejected purposes follow the certificate. Only rejections count,
 * because the common bundles mark no root as trusted for time-stamping.
 */
function findRejected(file: Uint8Array): readonly string[] {
  const blocks = isBinary(file) ? [] : pemContents(textOf(file), 'TRUSTED CERTIFICATE');
  return blocks.flatMap((block) => {
    const end = unlessMalformed(() => berElementAt(block, 0).end) ?? 0;
    const certificate = readForeignCertificate(block.subarray(0, end));
    // Marks that cannot be read may be a rejection.
    const isAllowed = end === block.length || unlessMalformed(() => !rejects(block.subarray(end))) === true;
    return certificate === null || isAllowed ? [] : [certificate.id];
  });
}

/** @throws DerError */
function rejects(marks: Uint8Array): boolean {
  const lists = DerReader.whole(marks, Tag.sequence);
  lists.optional(Tag.sequence);
  const rejected = lists.intoOptional(context(0, true));
  const purposes = rejected === undefined ? [] : listOf(rejected, () => rejected.oid());
  return purposes.includes(oids.timeStamping) || purposes.includes(ANY_PURPOSE);
}
