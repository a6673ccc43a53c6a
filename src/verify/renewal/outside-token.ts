/**
 * Verifies a time-stamp token of an outside service against that service's root certificates (RFC 3161 §2.3, RFC 5280 §6.1). Such services
 * choose their own algorithms and certificate profiles, which src/base/x509.ts would refuse. Revocation is not checked.
 */

import { berReader, intoBer } from '../../base/ber.js';
import { equalBytes, hexOf } from '../../base/bytes.js';
import { posixLabel, type PosixSeconds } from '../../base/calendar.js';
import type { TokenHash } from '../../base/crypto.js';
import { context, DerError, DerReader, Tag } from '../../base/der.js';
import { oids } from '../../base/oids.js';
import {
  checkSignature,
  isTokenOf,
  readToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import { isSignedWith, schemeOf, tokenHashes } from '../token/algorithms.js';
import { openEnvelope } from '../token/envelope.js';

export interface OutsideToken extends TimeStampToken {
  /** The hash algorithm and the value of the message imprint. */
  readonly hash: TokenHash;
  readonly digest: Uint8Array;
  /** The contents of the imprint's AlgorithmIdentifier, as the service wrote them. */
  readonly algorithm: Uint8Array;
  readonly nonce: bigint | null;
}

/** @returns the token, or a clause that says why it cannot be read; never throws */
export function readOutsideToken(bytes: Uint8Array): OutsideToken | string {
  const [token, envelope] = [readToken(bytes), openEnvelope(bytes)];
  if ('fault' in token) return token.en;
  if ('fault' in envelope) return envelope.en;
  try {
    const info = intoBer(berReader(envelope.content));
    info.element(Tag.integer);
    info.element(Tag.oid);
    const imprint = intoBer(info);
    const [algorithm, digest] = [imprint.element(Tag.sequence).content, imprint.octets()];
    for (const tag of [Tag.integer, Tag.generalizedTime, Tag.sequence, Tag.boolean]) info.optional(tag);
    const nonce = info.optional(Tag.integer)?.content.subarray(0, 64);
    const id = berReader(algorithm).oid();
    const hash = tokenHashes[id];
    if (hash === undefined) return `its imprint has the hash algorithm ${id}, which is not accepted`;
    return {
      ...token,
      hash,
      digest,
      algorithm,
      nonce: nonce === undefined ? null : BigInt(`0x0${hexOf(nonce)}`),
    };
  } catch (error) {
    if (error instanceof DerError) return `the time-stamp token is malformed (${error.message})`;
    throw error;
  }
}

export interface TokenIssuer {
  /** The common name in the signer's certificate; empty if it has none. It is the service's own text. */
  readonly name: string;
  /** When the first certificate of the path ends. After that, the token counts only if a later one covers it. */
  readonly expires: PosixSeconds;
}

/** Each of these may cost a signature check. Real tokens carry up to about ten. */
const MAX_CARRIED = 32;
const MAX_PATH = 8;

/**
 * @param roots DER certificates that are trusted; null checks only the signature, with the certificate that the token carries
 * @returns who issued it, or a clause that says why it is refused; never throws
 */
export function verifyOutsideToken(
  token: TimeStampToken,
  roots: readonly Uint8Array[] | null,
): TokenIssuer | string {
  const anchors = (roots ?? []).flatMap((der) => readForeign(der) ?? []);
  const carried = token.signer.certificates.slice(0, MAX_CARRIED).flatMap((der) => readForeign(der) ?? []);
  const signer = [...anchors, ...carried].find((certificate) => isTokenOf(token, certificate));
  if (signer === undefined) return unsigned(token, anchors);
  if (!signer.purposes.includes(oids.timeStamping))
    return "its signer's certificate is not for time-stamping";
  const path = roots === null ? [signer] : pathFrom(signer, anchors, carried, token.seconds);
  if (path === null) return `its signer "${signer.name}" is not certified by any of the given roots`;
  for (const { name, notBefore, notAfter, unknownCritical } of path) {
    if (token.seconds > notAfter) return `the certificate "${name}" had expired on ${posixLabel(notAfter)}`;
    if (token.seconds < notBefore)
      return `the certificate "${name}" was not valid before ${posixLabel(notBefore)}`;
    if (unknownCritical !== null)
      return `the certificate "${name}" has the critical extension ${unknownCritical}, which is not understood`;
  }
  return { name: signer.name, expires: Math.min(...path.map(({ notAfter }) => notAfter)) };
}

function unsigned(token: TimeStampToken, anchors: readonly UnitCertificate[]): string {
  const found = checkSignature(token, anchors);
  if (typeof found === 'object') return `it is signed with ${found.notJudged}, which is not accepted`;
  return found === 'wrong'
    ? 'its signature is wrong'
    : "its signer's certificate is neither in the token nor among the given roots, or cannot be read";
}

/** From the signer up to a root; null if there is no such path. */
function pathFrom(
  signer: ForeignCertificate,
  anchors: readonly ForeignCertificate[],
  carried: readonly ForeignCertificate[],
  at: PosixSeconds,
): readonly ForeignCertificate[] | null {
  const path = [signer];
  for (let last = signer; !anchors.some(({ der }) => equalBytes(der, last.der));) {
    const child = last;
    const issuers = [...anchors, ...carried].filter(
      (each) =>
        !path.includes(each) &&
        each.authoritiesBelow >= path.length - 1 &&
        equalBytes(each.subject, child.issuer) &&
        child.isSignedBy(each.spki),
    );
    // An authority may have renewed its certificate for the same key.
    const issuer = issuers.find(({ notBefore, notAfter }) => notBefore <= at && at <= notAfter) ?? issuers[0];
    if (issuer === undefined || path.length === MAX_PATH) return null;
    path.push((last = issuer));
  }
  return path;
}

interface ForeignCertificate extends UnitCertificate {
  readonly name: string;
  readonly isSignedBy: (spki: Uint8Array) => boolean;
  /** How many authorities may stand between it and the signer; −1 if it may not issue certificates. */
  readonly authoritiesBelow: number;
  readonly purposes: readonly string[];
  readonly unknownCritical: string | null;
}

const CERTIFICATE_POLICIES = '2.5.29.32';
const understood: readonly string[] = [
  oids.basicConstraints,
  oids.keyUsage,
  oids.extKeyUsage,
  oids.subjectAltName,
  // Any policy is accepted: whoever names the roots has chosen the service.
  CERTIFICATE_POLICIES,
];
const KEY_CERT_SIGN = 0x04;

function readForeign(der: Uint8Array): ForeignCertificate | null {
  const unit = readUnitCertificate(der);
  if (unit === null) return null;
  try {
    const outer = DerReader.whole(der, Tag.sequence);
    const signed = outer.element(Tag.sequence);
    const scheme = issuerScheme(outer.element(Tag.sequence).content);
    const signature = outer.bits();
    const extensions = readExtensions(new DerReader(signed.content));
    const purposes = extensions.get(oids.extKeyUsage)?.value.into(Tag.sequence);
    return {
      ...unit,
      name: commonName(unit.subject),
      isSignedBy: (spki) => !('notJudged' in scheme) && isSignedWith(scheme, spki, signed.bytes, signature),
      authoritiesBelow: authoritiesBelow(extensions),
      purposes: purposes === undefined ? [] : listOf(purposes, () => purposes.oid()),
      unknownCritical:
        [...extensions].find(([id, { critical }]) => critical && !understood.includes(id))?.[0] ?? null,
    };
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/** Unlike a token, a certificate names its hash only in the signature algorithm, or for RSASSA-PSS in its parameters. */
function issuerScheme(algorithm: Uint8Array): ReturnType<typeof schemeOf> {
  const id = new DerReader(algorithm).oid();
  return schemeOf(id in tokenHashes ? id : oids.sha256, new DerReader(algorithm));
}

/** Reads elements until the reader is at its end. */
export function listOf<T>(reader: DerReader, read: () => T): T[] {
  const items: T[] = [];
  while (!reader.done) items.push(read());
  return items;
}

type Extensions = ReadonlyMap<string, { readonly critical: boolean; readonly value: DerReader }>;

function readExtensions(toBeSigned: DerReader): Extensions {
  while (!toBeSigned.done && toBeSigned.nextTag !== context(3, true)) toBeSigned.any();
  const list = toBeSigned.intoOptional(context(3, true))?.into(Tag.sequence);
  if (list === undefined) return new Map();
  return new Map(
    listOf(list, () => {
      const extension = list.into(Tag.sequence);
      const id = extension.oid();
      const critical = extension.nextTag === Tag.boolean && extension.boolean();
      return [id, { critical, value: new DerReader(extension.octets()) }] as const;
    }),
  );
}

function authoritiesBelow(extensions: Extensions): number {
  const constraints = extensions.get(oids.basicConstraints)?.value.into(Tag.sequence);
  const usage = extensions.get(oids.keyUsage)?.value.element(Tag.bitString).content[1] ?? KEY_CERT_SIGN;
  if (constraints?.nextTag !== Tag.boolean || !constraints.boolean() || (usage & KEY_CERT_SIGN) === 0)
    return -1;
  return constraints.done ? Infinity : constraints.count();
}

function commonName(subject: Uint8Array): string {
  const names = DerReader.whole(subject, Tag.sequence);
  const attributes = listOf(names, () => names.into(Tag.set).into(Tag.sequence));
  const found = attributes.find((attribute) => attribute.oid() === oids.commonName);
  return found === undefined ? '' : new TextDecoder().decode(found.any().content);
}
