/** CMS signatures without a time-stamp. They use ML-DSA, which ties a signature to its key without further attributes. */

import { createHash } from 'node:crypto';
import { context, explicit, integer, octetString, oid, retag, sequence, setOf } from '#base/der.js';
import { oids } from '#base/oids.js';
import { mlDsaOid, mlDsaUnit, signWithMlDsa } from '../../evidence/ml-dsa.js';

const DATA = '1.2.840.113549.1.7.1';
const hashIds = { sha512: oids.sha512, shake256: '2.16.840.1.101.3.4.2.12' };

export function signatureOver(
  document: Uint8Array,
  {
    hash = 'sha512',
    isAttached = false,
  }: { readonly hash?: keyof typeof hashIds; readonly isAttached?: boolean } = {},
): Uint8Array {
  const { der, issuer, serial } = mlDsaUnit('44');
  const algorithm = sequence(oid(hashIds[hash]));
  const digest = createHash(hash, { outputLength: 64 }).update(document).digest();
  const attributes = setOf(
    sequence(oid(oids.contentType), setOf(oid(DATA))),
    sequence(oid(oids.messageDigest), setOf(octetString(digest))),
  );
  const signer = sequence(
    ...[integer(1), sequence(issuer, integer(serial)), algorithm, retag(context(0, true), attributes)],
    ...[sequence(oid(mlDsaOid('44'))), octetString(signWithMlDsa('44', attributes))],
  );
  const content = sequence(oid(DATA), ...(isAttached ? [explicit(0, octetString(document))] : []));
  return signedData(setOf(algorithm), content, explicit(0, der), setOf(signer));
}

const signedData = (...fields: readonly Uint8Array[]): Uint8Array =>
  sequence(oid(oids.signedData), explicit(0, sequence(integer(1), ...fields)));

export const withoutSigners = signedData(setOf(), sequence(oid(DATA)), setOf());

const EMPTY_CONTENTS = `<${'0'.repeat(20_000)}>`;
const EMPTY_RANGE = `[${' '.repeat(41)}]`;

export const emptySignature = `<< /SubFilter /ETSI.CAdES.detached /Contents ${EMPTY_CONTENTS} /ByteRange ${EMPTY_RANGE} >>`;

/** Writes range and signature into the last `emptySignature`. */
export function fillSignature(pdf: Uint8Array): Buffer {
  const signed = Buffer.from(pdf);
  const start = signed.lastIndexOf(EMPTY_CONTENTS);
  const end = start + EMPTY_CONTENTS.length;
  signed.write(`[0 ${start} ${end} ${signed.length - end}`, signed.lastIndexOf(EMPTY_RANGE));
  signed.write(
    Buffer.from(signatureOver(Buffer.concat([signed.subarray(0, start), signed.subarray(end)]))).toString(
      'hex',
    ),
    start + 1,
  );
  return signed;
}
