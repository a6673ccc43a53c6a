/**
 * Encodes X.509 certificates (RFC 5280). Building the bytes to be signed and adding the signature are separate steps, so that the signing
 * key can be anywhere, such as in an HSM.
 */

import { allowList, requireAllowed } from '#base/allow-list.js';
import { encodeTime, type PosixSeconds } from '#base/calendar.js';
import { sha256, type SignatureAlgorithm } from '#base/crypto.js';
import {
  DerReader,
  Tag,
  bitString,
  boolean,
  context,
  derNull,
  encode,
  explicit,
  integer,
  octetString,
  oid,
  sequence,
  setOf,
  utf8String,
} from '#base/der.js';
import { bytesOf } from '#base/bytes.js';
import { oids } from '#base/oids.js';
import { keyAlgorithm, type KeyUsage } from '#base/x509.js';

export interface CertificateFields {
  /** Positive, at most 20 octets. */
  readonly serial: bigint;
  /** DER Name. */
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly notBefore: PosixSeconds;
  readonly notAfter: PosixSeconds;
  readonly spki: Uint8Array;
  /** SubjectPublicKeyInfo of the issuer, for the authority key identifier. */
  readonly issuerSpki: Uint8Array;
  readonly authority: { readonly pathLength: number } | null;
  readonly keyUsage: readonly KeyUsage[];
  readonly extendedKeyUsage: readonly string[];
  readonly uris: readonly string[];
  readonly dnsNames: readonly string[];
  /** IPv4 or IPv6 address octets. */
  readonly addresses: readonly Uint8Array[];
}

/** A Name of an organisation (optional) and a common name. */
export function encodeName(commonName: string, organization?: string): Uint8Array {
  const attribute = (type: string, value: string) => setOf(sequence(oid(type), utf8String(value)));
  const parts = organization === undefined ? [] : [attribute(oids.organization, organization)];
  return sequence(...parts, attribute(oids.commonName, commonName));
}

/** AlgorithmIdentifier of a signature; the RSA form carries NULL (RFC 4055 §5). */
export function signatureIdentifier(algorithm: SignatureAlgorithm): Uint8Array {
  requireAllowed(algorithm, 'certificate');
  switch (algorithm) {
    case 'ecdsa-p256-sha256':
      return sequence(oid(oids.ecdsaSha256));
    case 'ecdsa-p384-sha384':
      return sequence(oid(oids.ecdsaSha384));
    case 'rsa-pkcs1-sha256':
      return sequence(oid(oids.rsaSha256), derNull());
    case 'ed25519':
      throw new TypeError(`${allowList.edition} as applied here has no Ed25519 certificates`);
  }
}

/** TBSCertificate: what the issuer signs. */
export function certificateToBeSigned(fields: CertificateFields): Uint8Array {
  return sequence(
    explicit(0, integer(2)),
    integer(fields.serial),
    signatureIdentifier(keyAlgorithm(fields.issuerSpki)),
    fields.issuer,
    sequence(encodeTime(fields.notBefore), encodeTime(fields.notAfter)),
    fields.subject,
    fields.spki,
    explicit(3, sequence(...extensions(fields))),
  );
}

export function assembleSigned(
  toBeSigned: Uint8Array,
  algorithm: SignatureAlgorithm,
  signature: Uint8Array,
): Uint8Array {
  return sequence(toBeSigned, signatureIdentifier(algorithm), bitString(signature));
}

function extensions(fields: CertificateFields): readonly Uint8Array[] {
  const { authority } = fields;
  const list = [
    extension(
      oids.basicConstraints,
      true,
      authority ? sequence(boolean(true), integer(authority.pathLength)) : sequence(),
    ),
    extension(oids.keyUsage, true, encodeKeyUsage(fields.keyUsage)),
    extension(oids.subjectKeyIdentifier, false, octetString(keyIdentifier(fields.spki))),
    extension(
      oids.authorityKeyIdentifier,
      false,
      sequence(encode(context(0, false), keyIdentifier(fields.issuerSpki))),
    ),
  ];
  if (fields.extendedKeyUsage.length > 0) {
    // RFC 3161 §2.3 requires it to be critical for a time-stamping unit.
    const critical = fields.extendedKeyUsage.includes(oids.timeStamping);
    list.push(extension(oids.extKeyUsage, critical, sequence(...fields.extendedKeyUsage.map(oid))));
  }
  const names = alternativeNames(fields);
  if (names.length > 0) list.push(extension(oids.subjectAltName, false, sequence(...names)));
  return list;
}

type NameFields = Pick<CertificateFields, 'uris' | 'dnsNames' | 'addresses'>;

function alternativeNames(fields: NameFields): readonly Uint8Array[] {
  return [
    ...fields.uris.map((uri) => encode(context(6, false), bytesOf(uri))),
    ...fields.dnsNames.map((name) => encode(context(2, false), bytesOf(name))),
    ...fields.addresses.map((address) => encode(context(7, false), address)),
  ];
}

function extension(name: string, critical: boolean, value: Uint8Array): Uint8Array {
  return sequence(oid(name), ...(critical ? [boolean(true)] : []), octetString(value));
}

/** RFC 7093 method 1: the leftmost 160 bits of the SHA-256 of the key bits. */
function keyIdentifier(spki: Uint8Array): Uint8Array {
  const info = DerReader.whole(spki, Tag.sequence);
  info.element(Tag.sequence);
  return sha256(info.bits()).subarray(0, 20);
}

const usageBits: Readonly<Record<KeyUsage, number>> = {
  digitalSignature: 0x80,
  nonRepudiation: 0x40,
  keyCertSign: 0x04,
  cRLSign: 0x02,
};

/** A named bit list: DER drops trailing zero bits. */
function encodeKeyUsage(usages: readonly KeyUsage[]): Uint8Array {
  const bits = usages.reduce((sum, usage) => sum | usageBits[usage], 0);
  let unused = 0;
  while (bits !== 0 && ((bits >> unused) & 1) === 0) unused += 1;
  return bitString(Uint8Array.of(bits), unused);
}
