/** Sorts X.509 certificates into a chain. Certificate authorities send them in any order, but TLS needs the end-entity certificate first. */

import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { X509Certificate } from 'node:crypto';
import { decodePem } from '#base/pem.js';
import { textOf } from '#base/unicode.js';

interface ChainEntry {
  readonly der: Uint8Array;
  /** Null if it cannot be parsed or is outside the allow-list; it may still be sent with the chain. */
  readonly certificate: Certificate | null;
}

/**
 * Returns the key's certificate, then its issuers, then other authorities. If the key has several certificates (after a renewal), the one
 * that expires last is used. Other holders' certificates are left out.
 * @param spki DER SubjectPublicKeyInfo of the key
 * @returns null when no certificate belongs to the key
 */
export function ownChain(
  certificates: readonly Uint8Array[],
  spki: Uint8Array,
): readonly Uint8Array[] | null {
  const all = certificates.map((der): ChainEntry => ({ der, certificate: tryParseCertificate(der) }));
  const [own] = all
    .filter(({ certificate }) => certificate !== null && equalBytes(certificate.spki, spki))
    .sort((a, b) => endOf(b) - endOf(a));
  if (own === undefined) return null;
  const path = [own];
  for (;;) {
    const above = issuerOf(path.at(-1) ?? own, all);
    if (above === undefined || path.includes(above)) break;
    path.push(above);
  }
  const others = all.filter((each) => !path.includes(each) && each.certificate?.authority !== null);
  return [...path, ...others].map(({ der }) => der);
}

/**
 * The certificates to give the TLS library as one's own. Given a lone certificate, OpenSSL looks for its root and verifies that chain in
 * every handshake, which is a third of the handshake's cost. With the root appended, it sends the same two certificates without that work.
 */
export function chainToPresent(
  chain: readonly Uint8Array[],
  roots: readonly Uint8Array[],
): readonly Uint8Array[] {
  const own = chain.length === 1 ? tryParseCertificate(chain[0] as Uint8Array) : null;
  if (own === null) return chain;
  const named = roots.filter((root) => {
    const subject = tryParseCertificate(root)?.subject;
    return subject !== undefined && equalBytes(subject, own.issuer);
  });
  // A new root may have the name of the one that it replaces.
  const issuers =
    named.length > 1
      ? named.filter((root) => isIssuedUnder(chain, [root], Date.now() / 1000, nodeVerifier))
      : named;
  return [...chain, ...issuers.slice(0, 1)];
}

/** Selects the end-entity certificates (people, nodes, TSAs), leaving out authorities. */
export const holdersIn = (certificates: readonly Certificate[]): readonly Certificate[] =>
  certificates.filter(({ authority }) => authority === null);

const endOf = ({ certificate }: ChainEntry): number => certificate?.notAfter ?? 0;

const issuerOf = ({ certificate }: ChainEntry, all: readonly ChainEntry[]): ChainEntry | undefined =>
  all.find((other) => {
    const { subject, authority } = other.certificate ?? {};
    return (
      authority != null &&
      subject !== undefined &&
      certificate !== null &&
      equalBytes(subject, certificate.issuer)
    );
  });

export function tryParseCertificate(der: Uint8Array): Certificate | null {
  try {
    return parseCertificate(der);
  } catch {
    return null;
  }
}

/** A certificate's subject on one line. OpenSSL may fail to read the certificates of other authorities. */
export function subjectOf(der: Uint8Array): string {
  try {
    return new X509Certificate(der).subject.replaceAll('\n', ', ');
  } catch {
    return 'a certificate whose subject cannot be read';
  }
}

/** `subjectOf` for a paper that a company files: without the backslashes of RFC 4514, as in `O=Example Co.\, Ltd.`. */
export const printedSubjectOf = (der: Uint8Array): string =>
  subjectOf(der).replace(/\\([ "#+,;<>\\])/g, '$1');

/** The DER of each PEM certificate in a file, or the whole file if it is not PEM. Nothing is parsed. */
export function splitCertificates(file: Buffer): readonly Uint8Array[] {
  const blocks = decodePem(textOf(file)).filter(({ label }) => /^(TRUSTED |X509 )?CERTIFICATE$/.test(label));
  return blocks.length === 0 ? [new Uint8Array(file)] : blocks.map(({ der }) => der);
}
