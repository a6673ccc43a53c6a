/** Writes a certificate request (PKCS#10, RFC 2986) for an ECDSA P-256 key. TSAs, nodes and people all enrol with such a request. */

import { bitString, context, encode, integer, oid, sequence, setOf, utf8String } from './der.js';
import { oids } from './oids.js';

export interface RequestContents {
  readonly commonName: string;
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
  /** It is signed, so the fingerprint of the key vouches for it too. Without values it is left out. */
  readonly attribute?: { readonly type: string; readonly values: readonly Uint8Array[] };
}

/** @param sign signs with ECDSA and SHA-256, using the private key of `spki` */
export function encodeCertificateRequest(
  { commonName, spki, attribute }: RequestContents,
  sign: (message: Uint8Array) => Uint8Array,
): Uint8Array {
  const subject = sequence(setOf(sequence(oid(oids.commonName), utf8String(commonName))));
  const attributes =
    attribute === undefined || attribute.values.length === 0
      ? new Uint8Array(0)
      : sequence(oid(attribute.type), setOf(...attribute.values));
  const info = sequence(integer(0), subject, spki, encode(context(0, true), attributes));
  return sequence(info, sequence(oid(oids.ecdsaSha256)), bitString(sign(info)));
}
