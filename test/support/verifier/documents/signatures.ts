/** Builds CMS signatures for tests, by default without a time-stamp. They use ML-DSA, which ties a signature to its key without further attributes. */

import { createHash } from 'node:crypto';
import { concat } from '#base/bytes.js';
import { context, explicit, integer, octetString, oid, retag, sequence, setOf, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { mlDsaOid, mlDsaUnit, signWithMlDsa } from '../../evidence/ml-dsa.js';
import { tokenOver } from './documents.js';

const DATA = '1.2.840.113549.1.7.1';
const hashIds = { sha512: oids.sha512, shake256: '2.16.840.1.101.3.4.2.12' };

export const attribute = (type: string, value: Uint8Array): Uint8Array => sequence(oid(type), setOf(value));

/** A token without the response around it. */
export function bareTokenOver(bytes: Uint8Array, day = 1): Uint8Array {
  const response = readTimeStampResponse(tokenOver(bytes, day));
  if (response?.status !== 'granted') throw new Error('the TSA refused');
  return response.token;
}

export const SIGNATURE_TIME_STAMP = '1.2.840.113549.1.9.16.2.14';

export const withSignatureStamp = (value: Uint8Array): readonly Uint8Array[] => [
  attribute(SIGNATURE_TIME_STAMP, bareTokenOver(value)),
];

export interface SignerOptions {
  readonly hash?: keyof typeof hashIds;
  /** What the signer names in place of ML-DSA. */
  readonly algorithm?: string;
  /** Without signed attributes, the signature covers the document itself. */
  readonly isDirect?: boolean;
  /** Makes the unsigned attributes from the value of the signature, and from all fields before them. */
  readonly unsigned?: (value: Uint8Array, fields: readonly Uint8Array[]) => readonly Uint8Array[];
}

export function signerOver(
  document: Uint8Array,
  { hash = 'sha512', algorithm = mlDsaOid('44'), isDirect = false, unsigned }: SignerOptions = {},
): Uint8Array {
  const { issuer, serial } = mlDsaUnit('44');
  const digest = createHash(hash, { outputLength: 64 }).update(document).digest();
  const attributes = setOf(
    attribute(oids.contentType, oid(DATA)),
    attribute(oids.messageDigest, octetString(digest)),
  );
  const value = signWithMlDsa('44', isDirect ? document : attributes);
  const fields = [
    integer(1),
    sequence(issuer, integer(serial)),
    sequence(oid(hashIds[hash])),
    ...(isDirect ? [] : [retag(context(0, true), attributes)]),
    sequence(oid(algorithm)),
    octetString(value),
  ];
  return sequence(...fields, ...(unsigned ? [explicit(1, concat(unsigned(value, fields)))] : []));
}

/** The fields of a signature between its algorithms and its signers. @param content an octet string, unless the document is detached */
export const contentAndCertificates = (content?: Uint8Array): readonly Uint8Array[] => [
  sequence(oid(DATA), ...(content ? [explicit(0, content)] : [])),
  explicit(0, mlDsaUnit('44').der),
];

/** The signers keep their order. */
export const signatureOf = (
  signers: readonly Uint8Array[],
  content?: Uint8Array,
  hash: keyof typeof hashIds = 'sha512',
): Uint8Array =>
  signedData(
    setOf(sequence(oid(hashIds[hash]))),
    ...contentAndCertificates(content),
    retag(Tag.set, sequence(...signers)),
  );

export const signatureOver = (
  document: Uint8Array,
  { isAttached = false, ...options }: SignerOptions & { readonly isAttached?: boolean } = {},
): Uint8Array =>
  signatureOf([signerOver(document, options)], isAttached ? octetString(document) : undefined, options.hash);

const signedData = (...fields: readonly Uint8Array[]): Uint8Array =>
  sequence(oid(oids.signedData), explicit(0, sequence(integer(1), ...fields)));

export const withoutSigners = signedData(setOf(), sequence(oid(DATA)), setOf());

const EMPTY_CONTENTS = `<${'0'.repeat(24_000)}>`;
const EMPTY_RANGE = `[${' '.repeat(41)}]`;

export const emptySignature = `<< /SubFilter /ETSI.CAdES.detached /Contents ${EMPTY_CONTENTS} /ByteRange ${EMPTY_RANGE} >>`;

/** Writes range and signature into the last `emptySignature`. */
export function fillSignature(
  pdf: Uint8Array,
  sign: (range: Uint8Array) => Uint8Array = signatureOver,
): Buffer {
  const signed = Buffer.from(pdf);
  const start = signed.lastIndexOf(EMPTY_CONTENTS);
  const end = start + EMPTY_CONTENTS.length;
  signed.write(`[0 ${start} ${end} ${signed.length - end}`, signed.lastIndexOf(EMPTY_RANGE));
  signed.write(
    Buffer.from(sign(Buffer.concat([signed.subarray(0, start), signed.subarray(end)]))).toString('hex'),
    start + 1,
  );
  return signed;
}
