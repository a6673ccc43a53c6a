/** Encodes and signs time-stamp tokens: a TSTInfo (RFC 3161) inside CMS SignedData (RFC 5652). */

import { createHash } from 'node:crypto';
import { bytesOf } from '#base/bytes.js';
import {
  Tag,
  context,
  encode,
  explicit,
  integer,
  octetString,
  oid,
  retag,
  sequence,
  setOf,
} from '#base/der.js';
import { oids } from '#base/oids.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';

export interface TokenSigning {
  readonly hash: { readonly name: string; readonly oid: string };
  /** DER SignerIdentifier. */
  readonly signerId: Uint8Array;
  /** DER AlgorithmIdentifier of the signature. */
  readonly algorithm: Uint8Array;
  /** Signed attributes besides content type and message digest. */
  readonly attributes: readonly Uint8Array[];
  /** The certificate that the token carries, or null. */
  readonly certificate: Uint8Array | null;
  sign(message: Uint8Array): Uint8Array;
}

/** @param info DER TSTInfo @returns DER ContentInfo */
export function signToken(
  info: Uint8Array,
  signing: TokenSigning,
  contentType: string = oids.timeStampToken,
): Uint8Array {
  const digestAlgorithm = sequence(oid(signing.hash.oid));
  const digest = createHash(signing.hash.name).update(info).digest();
  const attributes = setOf(
    sequence(oid(oids.contentType), setOf(oid(contentType))),
    sequence(oid(oids.messageDigest), setOf(octetString(digest))),
    ...signing.attributes,
  );
  const signerInfo = sequence(
    integer(1),
    signing.signerId,
    digestAlgorithm,
    retag(context(0, true), attributes),
    signing.algorithm,
    octetString(signing.sign(attributes)),
  );
  const signedData = sequence(
    integer(3),
    setOf(digestAlgorithm),
    sequence(oid(contentType), explicit(0, octetString(info))),
    ...(signing.certificate === null ? [] : [explicit(0, signing.certificate)]),
    setOf(signerInfo),
  );
  return sequence(oid(oids.signedData), explicit(0, signedData));
}

/** A GeneralizedTime, cut off after `decimals` (0 to 9). DER allows no trailing zeros in the fraction. */
export function encodeGenTime(posixNs: bigint, decimals: number): Uint8Array {
  const seconds = new Date(Number(posixNs / NS_PER_MS)).toISOString().slice(0, 19).replaceAll(/\D/g, '');
  const fraction = `${posixNs % NS_PER_S}`.padStart(9, '0').slice(0, decimals).replace(/0+$/, '');
  return encode(Tag.generalizedTime, bytesOf(`${seconds}${fraction === '' ? '' : '.'}${fraction}Z`));
}
