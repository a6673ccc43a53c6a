/**
 * The cluster's certificate authority: one self-signed root that issues every certificate directly. Names and validity are decided here,
 * never taken from a request.
 *
 * Every certificate names one identity and one purpose, is valid only while its issuer is, and holds a key of an approved algorithm.
 */

import { randomBytes, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { shellQuote } from '#base/safe-text.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { isAllowed } from '#base/allow-list.js';
import type { PosixSeconds } from '#base/calendar.js';
import { formatIdentity, type Identity } from '#evidence/identity.js';
import { oids, taaOids } from '#base/oids.js';
import { keyAlgorithm, parseCertificate, type Certificate } from '#base/x509.js';
import {
  assembleSigned,
  certificateToBeSigned,
  encodeName,
  type CertificateFields,
} from './certificate-encoding.js';
import type { SynchronousSigner } from './signer.js';

/**
 * `tls`: one end of a connection, server or client by role. `statement`: a node's issuing key, not accepted on connections.
 */
export type CertificatePurpose = 'tls' | 'statement';

export interface Validity {
  readonly notBefore: PosixSeconds;
  readonly notAfter: PosixSeconds;
}

export interface IssueRequest extends Validity {
  readonly identity: Identity;
  readonly purpose: CertificatePurpose;
  /** DER SubjectPublicKeyInfo of the holder. */
  readonly spki: Uint8Array;
  /** In addition to `<node>.<cluster>`, which every TLS certificate of a node has: for browsers and probes that use other names. */
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
}

export class IssueRefusedError extends Error {
  readonly code = 'ISSUE_REFUSED';
  override readonly name = 'IssueRefusedError';
}

/** Validity begins this many seconds early, so that a peer whose clock is a little behind accepts a new certificate. */
const backdate = 60;

export interface CertificateAuthority {
  readonly certificate: Certificate;
  /** @throws IssueRefusedError */
  issue(request: IssueRequest): Uint8Array;
}

export interface RootRequest extends Validity {
  readonly commonName: string;
  readonly organization?: string;
}

/** DER of a self-signed root certificate for the key of `signer` (ECDSA P-384 or P-256). */
export function createRoot(request: RootRequest, signer: SynchronousSigner): Uint8Array {
  const name = encodeName(request.commonName, request.organization);
  return signCertificate(signer, {
    serial: randomSerial(),
    issuer: name,
    subject: name,
    notBefore: request.notBefore,
    notAfter: request.notAfter,
    spki: signer.spki,
    issuerSpki: signer.spki,
    authority: { pathLength: 0 },
    keyUsage: ['keyCertSign', 'cRLSign'],
    extendedKeyUsage: [],
    uris: [],
    dnsNames: [],
    addresses: [],
  });
}

/** Opens the authority for a root certificate and its key. @throws IssueRefusedError if the two do not match */
export function openAuthority(certificateDer: Uint8Array, signer: SynchronousSigner): CertificateAuthority {
  const certificate = parseCertificate(certificateDer);
  if (!equalBytes(signer.spki, certificate.spki)) {
    throw new IssueRefusedError(
      'the key is not that of the root certificate; give the two files of one authority',
    );
  }
  requireIssuer(certificate);
  return {
    certificate,
    issue: (request) => issue(certificate, signer, request),
  };
}

/** Requires a CA certificate with keyCertSign; nodes and verifiers accept no other issuer. @throws IssueRefusedError */
export function requireIssuer({ der, authority, keyUsage }: Certificate): void {
  if (authority !== null && keyUsage?.includes('keyCertSign') === true) return;
  const name = new X509Certificate(der).subject;
  if (authority === null)
    throw new IssueRefusedError(
      `${name.replaceAll('\n', ', ')} is not the certificate of a CA; give the root certificate`,
    );
  // A CA certificate without keyCertSign, which is what `openssl req -x509` makes by default.
  const subject = `/${name.replaceAll(/[/\\+]/g, String.raw`\$&`).replaceAll('\n', '/')}`;
  throw new IssueRefusedError(
    `the certificate of the authority does not say that its key may sign certificates (keyUsage keyCertSign), and nobody would accept what it issues; make it again with the same key: openssl req -x509 -new -key KEY -days 3650 -utf8 -subj ${shellQuote(subject)} -addext keyUsage=critical,keyCertSign,cRLSign -out ca.crt`,
  );
}

function issue(root: Certificate, signer: SynchronousSigner, request: IssueRequest): Uint8Array {
  const uri = formatIdentity(request.identity);
  requireIssuable(root, request);
  return signCertificate(signer, {
    serial: randomSerial(),
    issuer: root.subject,
    subject: encodeName(request.identity.name, request.identity.clusterId),
    notBefore: Math.max(request.notBefore - backdate, root.notBefore),
    notAfter: request.notAfter,
    spki: request.spki,
    issuerSpki: root.spki,
    authority: null,
    keyUsage: request.purpose === 'statement' ? ['digitalSignature', 'nonRepudiation'] : ['digitalSignature'],
    extendedKeyUsage: extendedUsage(request),
    uris: [uri],
    dnsNames: serverNames(request),
    addresses: (request.ipAddresses ?? []).map(addressOctets),
  });
}

/** Clients other than the SDK check the DNS name that they dial. `<node>.<cluster>` is valid whatever the node's address. */
function serverNames({ identity, purpose, dnsNames = [] }: IssueRequest): readonly string[] {
  if (identity.role !== 'node' || purpose !== 'tls') return dnsNames;
  return [...new Set([`${identity.name}.${identity.clusterId}`, ...dnsNames])];
}

function requireIssuable(root: Certificate, request: IssueRequest): void {
  const { identity, purpose, spki, notBefore, notAfter } = request;
  if (notAfter <= notBefore) throw new IssueRefusedError('the validity ends before it begins');
  if (notBefore < root.notBefore || notAfter > root.notAfter) {
    throw new IssueRefusedError(
      'the validity reaches beyond that of the root; shorten it, or issue under a root of the genesis that ends later',
    );
  }
  if (purpose === 'statement' && identity.role !== 'node') {
    throw new IssueRefusedError('only nodes issue time-audit statements');
  }
  const algorithm = keyAlgorithm(spki);
  if (!isAllowed(algorithm, purpose === 'statement' ? 'statement' : 'certificate')) {
    throw new IssueRefusedError(
      `a ${algorithm} key is not allowed for ${purpose}; generate an ECDSA P-256 key`,
    );
  }
}

/** Nodes are also clients of each other; everyone else is only a client. */
function extendedUsage({ purpose, identity }: IssueRequest): readonly string[] {
  if (purpose === 'statement') return [taaOids.statementSigning];
  return identity.role === 'node' ? [oids.serverAuth, oids.clientAuth] : [oids.clientAuth];
}

function signCertificate(signer: SynchronousSigner, fields: CertificateFields): Uint8Array {
  const toBeSigned = certificateToBeSigned(fields);
  return assembleSigned(toBeSigned, signer.algorithm, signer.signNow(toBeSigned));
}

/** A one followed by 126 random bits: positive, never zero, 16 octets. */
function randomSerial(): bigint {
  return (BigInt(`0x${hexOf(randomBytes(16))}`) & ((1n << 126n) - 1n)) | (1n << 126n);
}

/** Network-order octets of an IP address in text. */
export function addressOctets(text: string): Uint8Array {
  const family = isIP(text);
  if (family === 4) return Uint8Array.from(text.split('.'), Number);
  if (family !== 6 || text.includes('%') || text.includes('.')) {
    throw new IssueRefusedError(`${JSON.stringify(text)} is not an IP address`);
  }
  const [head = '', tail] = text.split('::');
  const groups = (part: string | undefined): string[] => (part ? part.split(':') : []);
  const front = groups(head);
  const back = groups(tail);
  const zeros = tail === undefined ? 0 : 8 - front.length - back.length;
  const all = [...front, ...Array.from({ length: zeros }, () => '0'), ...back].map((group) =>
    parseInt(group, 16),
  );
  return Uint8Array.from(all.flatMap((group) => [group >> 8, group & 0xff]));
}
