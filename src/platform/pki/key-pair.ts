/**
 * Checks the TLS certificates that an outside CA issues and people install as files: the certificate of the agent's gate, and the client
 * certificates for SignServer and for `tsaAccess`. The certificates of the TAA's own CA follow evidence/certificate-expiry.ts instead.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { Socket } from 'node:net';
import { createSecureContext, TLSSocket, type PeerCertificate } from 'node:tls';
import { hexOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { fileKinds, readNamedFile } from '../files/named-file.js';
import { certificatesOf } from './foreign-files.js';
import type { ValidityPeriod } from './validity.js';

/** A certificate with its chain and its private key, as Node's TLS options take them. */
export type KeyPairOptions =
  | { readonly cert: string; readonly key: string | Buffer }
  | { readonly pfx: Buffer; readonly passphrase: string };

export interface KeyPair {
  readonly options: KeyPairOptions;
  readonly validity: ValidityPeriod;
}

/** @throws OpenSSL's error if TLS cannot use the pair, or an error that says that the key does not belong to the certificate */
export function checkKeyPair(options: KeyPairOptions): KeyPair {
  const certificate = ownCertificateIn(options);
  const notBefore = Date.parse(certificate.validFrom) / 1000;
  const notAfter = endOf(certificate);
  // Node does not show the chain in a PKCS#12 file.
  const issuerEnd = 'cert' in options ? findIssuerEnd(certificate, options.cert) : null;
  if (issuerEnd !== null && issuerEnd < notAfter)
    return { options, validity: { notBefore, notAfter: issuerEnd, endsWithIssuer: true } };
  return { options, validity: { notBefore, notAfter } };
}

const endOf = ({ validTo }: X509Certificate): PosixSeconds => Date.parse(validTo) / 1000;

/**
 * The end of the intermediate CA's certificate that has issued `own`; null if the chain has none. A peer needs that certificate, and takes
 * the valid one if the chain holds an old and a renewed copy. The rest of the chain does not count: a peer uses its own copy of a root, and
 * ignores an expired cross-certificate for that root, which looks like any intermediate.
 */
function findIssuerEnd(own: X509Certificate, chain: string): PosixSeconds | null {
  const issuers = certificatesOf(Buffer.from(chain))
    .map((der) => new X509Certificate(der))
    .filter((candidate) => own.checkIssued(candidate));
  const isRoot = issuers.some(({ subject, issuer }) => subject === issuer);
  return issuers.length === 0 || isRoot ? null : Math.max(...issuers.map(endOf));
}

function ownCertificateIn(options: KeyPairOptions): X509Certificate {
  const secureContext = createSecureContext(options);
  if ('cert' in options) {
    // OpenSSL keeps one pair for each type of key. So it accepts an RSA key beside an ECDSA certificate, and then fails every handshake.
    const certificate = new X509Certificate(options.cert);
    if (!certificate.checkPrivateKey(createPrivateKey(options.key)))
      throw new Error('the key is of another type than the certificate');
    return certificate;
  }
  // OpenSSL has found the key's certificate in the PKCS#12 file. Node shows that certificate only on a socket, which needs no connection.
  const socket = new TLSSocket(new Socket(), { secureContext });
  try {
    return new X509Certificate((socket.getCertificate() as PeerCertificate).raw);
  } finally {
    socket.destroy();
  }
}

/**
 * A pair whose files may be replaced while the program runs. People and programs replace the files one after the other, so the pair in use
 * stays until the new files fit together.
 */
export class ReloadableKeyPair {
  readonly #files: readonly string[];
  readonly #read: () => KeyPair;
  #inUse: KeyPair | null = null;
  /** Unchanged files are not opened again, because the decryption of a key can hold the thread for a large part of a second. */
  #lastAttempt: { readonly contents: string; readonly error: Error | null } | null = null;

  /** @param files every file that `read` reads */
  constructor(files: readonly string[], read: () => KeyPair) {
    this.#files = files;
    this.#read = read;
  }

  /** Null until `reload` has succeeded once. */
  get inUse(): KeyPair | null {
    return this.#inUse;
  }

  /** @returns the pair in use, which is a new object if a file has changed @throws why the present files cannot be used */
  reload(): KeyPair {
    const contents = this.#files.map(hashFile).join();
    if (contents === this.#lastAttempt?.contents) {
      if (this.#lastAttempt.error !== null) throw this.#lastAttempt.error;
      if (this.#inUse !== null) return this.#inUse;
    }
    try {
      this.#inUse = this.#read();
    } catch (error) {
      this.#lastAttempt = { contents, error: error as Error };
      throw error;
    }
    this.#lastAttempt = { contents, error: null };
    return this.#inUse;
  }
}

const hashFile = (file: string): string => hexOf(sha256(readNamedFile(file, fileKinds.pem)));
