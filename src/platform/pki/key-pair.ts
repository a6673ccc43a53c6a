/**
 * Checks the TLS certificates that an outside CA issues and people install as files: the certificate of the agent's gate, and the client
 * certificates for SignServer and for the TSAs that nodes audit by token (`tsaAccess`). The certificates of the TAA's own CA follow
 * evidence/certificate-expiry.ts instead.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { Socket } from 'node:net';
import { createSecureContext, TLSSocket, type PeerCertificate, type SecureContext } from 'node:tls';
import { certificatesOf } from './foreign-files.js';
import type { ValidityPeriod } from './validity.js';

/** A certificate with its chain and its private key, as Node's TLS options take them. */
export type KeyPairOptions =
  | { readonly cert: string; readonly key: string | Buffer }
  | { readonly pfx: Buffer; readonly passphrase: string };

export interface KeyPair {
  readonly options: KeyPairOptions;
  /** Made from `options`. Making another one would decrypt a PKCS#12 file again. */
  readonly secureContext: SecureContext;
  readonly leaf: X509Certificate;
  /** The further certificates in the file. Node does not show those in a PKCS#12 file. */
  readonly chain: readonly X509Certificate[];
  readonly validity: ValidityPeriod;
}

/**
 * Takes every pair that fits, whatever its dates and chain.
 * @param ca the roots that `secureContext` trusts, in PEM; by default those of Node
 * @throws OpenSSL's error if TLS cannot use the pair, or an error that says that the key does not belong to the certificate
 */
export function checkKeyPair(options: KeyPairOptions, ca?: string[]): KeyPair {
  const secureContext = createSecureContext({ ...options, ca });
  const leaf = 'cert' in options ? checkLeaf(options.cert, options.key) : leafIn(secureContext);
  const further = 'cert' in options ? certificatesOf(Buffer.from(options.cert)).slice(1) : [];
  const chain = further.map((der) => new X509Certificate(der));
  return { options, secureContext, leaf, chain, validity: findValidity(leaf, chain) };
}

export const periodOf = ({ validFrom, validTo }: X509Certificate): ValidityPeriod => ({
  notBefore: Date.parse(validFrom) / 1000,
  notAfter: Date.parse(validTo) / 1000,
});

/** The certificates in `chain` of the CA that has issued `leaf`. */
export const findIssuers = (
  leaf: X509Certificate,
  chain: readonly X509Certificate[],
): readonly X509Certificate[] =>
  chain.filter((candidate) => leaf.checkIssued(candidate) && leaf.verify(candidate.publicKey));

export const isSelfSigned = (certificate: X509Certificate): boolean =>
  certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);

/**
 * When both the leaf and the certificate of its intermediate CA are valid. A peer needs that certificate, and takes the valid one if the
 * chain holds an old and a renewed copy. The rest of the chain does not count: a peer uses its own copy of a root, and ignores an expired
 * cross-certificate for that root, which looks like any intermediate.
 */
function findValidity(leaf: X509Certificate, chain: readonly X509Certificate[]): ValidityPeriod {
  const own = periodOf(leaf);
  const issuers = findIssuers(leaf, chain);
  if (issuers.length === 0 || issuers.some(isSelfSigned)) return own;
  const periods = issuers.map(periodOf);
  const issuerStart = Math.min(...periods.map((period) => period.notBefore));
  const issuerEnd = Math.max(...periods.map((period) => period.notAfter));
  const notBefore = Math.max(own.notBefore, issuerStart);
  if (issuerEnd < own.notAfter) return { notBefore, notAfter: issuerEnd, endsWithIssuer: true };
  return { notBefore, notAfter: own.notAfter };
}

/** OpenSSL keeps one pair for each type of key. So it accepts an RSA key beside an ECDSA certificate, and then fails every handshake. */
function checkLeaf(cert: string, key: string | Buffer): X509Certificate {
  const leaf = new X509Certificate(cert);
  // TLS tries the empty passphrase by itself, and `createPrivateKey` does not.
  if (!leaf.checkPrivateKey(createPrivateKey({ key, passphrase: '' })))
    throw new Error('the key is of another type than the certificate');
  return leaf;
}

/** OpenSSL has found the key's certificate in the PKCS#12 file. Node shows that certificate only on a socket, which needs no connection. */
function leafIn(secureContext: SecureContext): X509Certificate {
  const socket = new TLSSocket(new Socket(), { secureContext });
  try {
    return new X509Certificate((socket.getCertificate() as PeerCertificate).raw);
  } finally {
    socket.destroy();
  }
}
