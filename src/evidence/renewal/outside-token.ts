/**
 * Verifies a time-stamp token of an outside service against that service's root certificates (RFC 3161 §2.3, RFC 5280 §6.1). Such services
 * choose their own algorithms and certificate profiles, which src/base/x509.ts would refuse. Revocation is not checked.
 */

import { equalBytes } from '#base/bytes.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { TokenHash } from '#base/crypto.js';
import { context, DerError, DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import {
  checkSignature,
  isTokenOf,
  readToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import { isSignedWith, schemeOf, tokenHashes, unjudgedKey } from '../token/algorithms.js';
import { openEnvelope } from '../token/envelope.js';
import { readTstInfo } from '../token/tst-info.js';

export interface OutsideToken extends TimeStampToken {
  /** The hash algorithm of the message imprint, or null if it is not accepted; and its value. */
  readonly hash: TokenHash | null;
  readonly digest: Uint8Array;
  /** The contents of the imprint's AlgorithmIdentifier, as the service wrote them. */
  readonly algorithm: Uint8Array;
  readonly nonce: bigint | null;
}

/** @returns the token, or a clause that says why it cannot be read; never throws */
export function readOutsideToken(bytes: Uint8Array): OutsideToken | string {
  const token = readToken(bytes);
  const envelope = openEnvelope(bytes);
  if ('fault' in token) return token.en;
  if ('fault' in envelope) return envelope.en;
  try {
    const { algorithm, hashOid, digest, nonce } = readTstInfo(envelope.content);
    return { ...token, hash: tokenHashes[hashOid] ?? null, digest, algorithm, nonce };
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

export interface Refusal {
  /** Only `damaged` shows that something was changed. `untrusted` is about certificates, and `unsupported` about algorithms and formats. */
  readonly cause: 'damaged' | 'untrusted' | 'unsupported';
  /** A clause. */
  readonly reason: string;
}

export const refusal = (cause: Refusal['cause'], reason: string): Refusal => ({ cause, reason });
const untrusted = (reason: string): Refusal => refusal('untrusted', reason);
const signedWith = (what: string, algorithm: string): Refusal =>
  refusal('unsupported', `${what} is signed with ${algorithm}, which is not accepted`);

/** Each of these may cost a signature check. Real tokens carry up to about ten. */
const MAX_CARRIED = 32;
const MAX_PATH = 8;

/**
 * @param roots DER certificates that are trusted; null checks only the signature, with the certificate that the token carries
 * @returns who issued it, or why it is refused; never throws
 */
export function verifyOutsideToken(
  token: TimeStampToken,
  roots: readonly Uint8Array[] | null,
): TokenIssuer | Refusal {
  const anchors = (roots ?? []).flatMap((der) => readForeign(der) ?? []);
  const carried = token.signer.certificates.slice(0, MAX_CARRIED).flatMap((der) => readForeign(der) ?? []);
  const signer = [...anchors, ...carried].find((certificate) => isTokenOf(token, certificate));
  if (signer === undefined) return unsigned(token, anchors);
  if (!signer.purposes.includes(oids.timeStamping))
    return untrusted("its signer's certificate is not for time-stamping");
  const path = roots === null ? [signer] : pathFrom(signer, anchors, carried, token.seconds);
  if ('cause' in path) return path;
  for (const { name, notBefore, notAfter, unknownCritical } of path) {
    const which = `the certificate "${name}"`;
    if (token.seconds > notAfter) return untrusted(`${which} had expired on ${posixLabel(notAfter)}`);
    if (token.seconds < notBefore) return untrusted(`${which} was not valid before ${posixLabel(notBefore)}`);
    if (unknownCritical !== null)
      return refusal(
        'unsupported',
        `${which} has the critical extension ${unknownCritical}, which is not understood`,
      );
  }
  return { name: signer.name, expires: Math.min(...path.map(({ notAfter }) => notAfter)) };
}

function unsigned(token: TimeStampToken, anchors: readonly UnitCertificate[]): Refusal {
  const found = checkSignature(token, anchors);
  if (typeof found === 'object') return signedWith('it', found.notJudged);
  return found === 'wrong'
    ? refusal('damaged', 'its signature is wrong')
    : untrusted(
        "its signer's certificate is neither in the token nor among the given roots, or cannot be read",
      );
}

/** From the signer up to a root. */
function pathFrom(
  signer: ForeignCertificate,
  anchors: readonly ForeignCertificate[],
  carried: readonly ForeignCertificate[],
  at: PosixSeconds,
): readonly ForeignCertificate[] | Refusal {
  const path = [signer];
  for (let last = signer; !anchors.some(({ der }) => equalBytes(der, last.der));) {
    const child = last;
    const named = [...anchors, ...carried].filter(
      (each) =>
        !path.includes(each) &&
        each.authoritiesBelow >= path.length - 1 &&
        equalBytes(each.subject, child.issuer),
    );
    const issuers = named.filter(({ spki }) => child.isSignedBy(spki));
    // An authority may have renewed its certificate for the same key.
    const issuer = issuers.find(({ notBefore, notAfter }) => notBefore <= at && at <= notAfter) ?? issuers[0];
    if (issuer === undefined || path.length === MAX_PATH) {
      const [algorithm] = named.flatMap(({ spki }) => child.unjudgedScheme ?? unjudgedKey(spki) ?? []);
      if (algorithm !== undefined) return signedWith(`the certificate "${child.name}"`, algorithm);
      return untrusted(
        `its signer "${signer.name}" is not certified by any of the given roots; the certificate of "${child.issuerName}" is needed`,
      );
    }
    path.push((last = issuer));
  }
  return path;
}

interface ForeignCertificate extends UnitCertificate {
  readonly name: string;
  readonly issuerName: string;
  /** The name of its signature algorithm, if that is not accepted. */
  readonly unjudgedScheme: string | null;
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
      issuerName: commonName(unit.issuer),
      unjudgedScheme: 'notJudged' in scheme ? scheme.notJudged : null,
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
  return schemeOf(id in tokenHashes ? id : oids.sha256, algorithm);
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
