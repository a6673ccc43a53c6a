/**
 * The TSA's side of mutual TLS: TLS 1.3, AES-GCM, P-256 or P-384, and certificates of the cluster's CA on both sides. A server
 * is identified by its certificate, never by its address. The same key signs readings and stop acknowledgements.
 */

import { constants, createPrivateKey, createPublicKey, sign, type KeyObject } from 'node:crypto';
import {
  createSecureContext,
  type DetailedPeerCertificate,
  type PeerCertificate,
  type SecureContext,
} from 'node:tls';
import type { ChannelCredentials, ClientOptions } from '@grpc/grpc-js';
import { messageOf } from '#base/thrown.js';
import { chainToPresent, ownChain } from '#platform/files/certificate-chain.js';
import { nodeVerifier, type SignatureAlgorithm } from '#base/crypto.js';
import { equalBytes } from '#base/bytes.js';
import { pemContents } from '#base/pem.js';
import { posixLabel } from '#base/calendar.js';
import { renewalExportCommand, withRenewal } from '#platform/files/renewed-certificate.js';
import { daysLeft } from '#evidence/certificate-expiry.js';
import { peerOf, serverRefusal, tlsContextProfile } from '#evidence/peer.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { keyAlgorithm, parseCertificate } from '#base/x509.js';
import { checkedCredentials } from '#platform/wire/checked-credentials.js';
import { SdkError } from './errors.js';

/** The certificate and private key with which the TSA authenticates itself to the nodes. */
export interface TlsOptions {
  /** PEM: the TSA's certificate and any intermediate CA certificates, in any order. */
  readonly cert: string;
  /** PEM (PKCS#8): the private key of that certificate. */
  readonly key: string;
  /** Passphrase of the key, if it is encrypted. */
  readonly passphrase?: string;
}

export interface Credential {
  readonly context: SecureContext;
  /** DER certificates, the TSA's own first. */
  readonly chain: readonly Uint8Array[];
  /** The TSA's own identity URI. */
  readonly identity: string;
  /** Whole days until the TSA's certificate expires; negative afterwards. */
  readonly daysLeft: () => number;
  /** When it expires. POSIX milliseconds. */
  readonly endMs: () => number;
  /** New connections present this certificate, which is for the same name and key. */
  readonly renew: (certificate: Uint8Array) => void;
  /** ECDSA gives a DER Ecdsa-Sig-Value. */
  readonly sign: (message: Uint8Array) => Uint8Array;
}

const digests: Readonly<Partial<Record<SignatureAlgorithm, string>>> = {
  'ecdsa-p256-sha256': 'sha256',
  'ecdsa-p384-sha384': 'sha384',
  'rsa-pkcs1-sha256': 'sha256',
};

/**
 * @throws SdkError CREDENTIAL_INVALID when the key is not that of the certificate, or the certificate is of another cluster or role, not
 * allowed by the allow-list, or expired
 */
export function openCredential(
  options: TlsOptions,
  cluster: string,
  roots: readonly Uint8Array[],
  renewedFile?: string,
): Credential {
  try {
    return open(options, cluster, roots, renewedFile);
  } catch (cause) {
    if (cause instanceof SdkError) throw cause;
    throw invalid(messageOf(cause), cause);
  }
}

function open(
  { cert, key, passphrase }: TlsOptions,
  cluster: string,
  roots: readonly Uint8Array[],
  renewedFile?: string,
): Credential {
  const privateKey = parsePrivateKey(key, passphrase);
  const spki = spkiOf(privateKey);
  const found = parseCertificates(cert);
  // CAs send the chain in any order. If no certificate matches the key, the first one is used for the error message.
  const configured = ownChain(found, spki) ?? found;
  const chain = renewedFile === undefined ? configured : withRenewal(configured, renewedFile, roots);
  const { uri, identity, certificate } = peerOf(chain[0] as Uint8Array, 'client');
  if (identity.clusterId !== cluster || identity.role !== 'client') {
    throw invalid(`the certificate is of ${uri}, expected taa://${cluster}/client/<name>`);
  }
  if (!equalBytes(spki, certificate.spki)) throw invalid('the key is not the one of the certificate');
  let { notAfter } = certificate;
  const left = (): number => daysLeft(notAfter, Math.floor(Date.now() / 1000));
  if (left() < 0) {
    throw invalid(
      `the certificate has expired, or this machine's clock is wrong; it ended on ${posixLabel(notAfter)}, so ask the operator of the TAA to run "${renewalExportCommand(identity)}", save that file as ${renewedFile ?? 'the certificate'}, and start again`,
    );
  }
  const digest = digests[keyAlgorithm(certificate.spki)];
  if (digest === undefined) throw invalid('a key of this kind cannot be used for TLS');
  const contextFor = (presented: readonly Uint8Array[]): SecureContext =>
    createSecureContext({
      ...tlsContextProfile,
      secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
      cert: chainToPresent(presented, roots)
        .map((der) => pemOf(der))
        .join(''),
      // An unencrypted key is passed as given, which saves encoding it again.
      key: passphrase === undefined ? key : privateKey.export({ type: 'pkcs8', format: 'pem' }),
      ca: roots.map((der) => pemOf(der)),
    });
  const credential = {
    context: contextFor(chain),
    chain,
    identity: uri,
    daysLeft: left,
    endMs: () => notAfter * 1000,
    renew: (der: Uint8Array): void => {
      credential.context = contextFor([der]);
      credential.chain = [der];
      notAfter = parseCertificate(der).notAfter;
    },
    sign: (message: Uint8Array) => new Uint8Array(sign(digest, message, privateKey)),
  };
  return credential;
}

/** @throws SdkError CREDENTIAL_INVALID */
export function parsePrivateKey(key: string, passphrase: string | undefined): KeyObject {
  // OpenSSL's own message would be "interrupted or cancelled".
  if (passphrase === undefined && /^-----BEGIN ENCRYPTED |^Proc-Type: 4,ENCRYPTED/m.test(key))
    throw invalid('the key is encrypted, and `passphrase` is missing');
  try {
    return createPrivateKey({ key, ...(passphrase === undefined ? {} : { passphrase }) });
  } catch (cause) {
    // OpenSSL's own message only names the routine that failed.
    const what =
      passphrase === undefined ? '`key` holds no private key in PEM' : '`passphrase` does not open the key';
    throw invalid(what, cause);
  }
}

export class DistrustedRootError extends Error {
  override readonly name = 'DistrustedRootError';
}

/** The node that a connection must reach. */
export interface ExpectedNode {
  readonly cluster: string;
  readonly node: string;
  /** The key that the membership registers for it, or null. Asked in each handshake, because the client may learn it later. */
  readonly tlsKey: () => Uint8Array | null;
  /** The roots that are still trusted; null while that is all of the genesis, which the TLS library checks. */
  readonly remainingRoots: () => readonly Uint8Array[] | null;
}

/**
 * Channel credentials for one named node: any other server at its address is refused.
 * @param onCheck called in each handshake and for each refused call: with null for the expected node, otherwise with the reason for refusal
 */
export function credentialsFor(
  { context }: Credential,
  { cluster, node, tlsKey, remainingRoots }: ExpectedNode,
  onCheck: (refusal: Error | null) => void,
): ChannelCredentials {
  const refusalOf = (shown: PeerCertificate): Error | null => {
    const identity = { clusterId: cluster, role: 'node', name: node } as const;
    const spki = tlsKey();
    return (
      serverRefusal(shown.raw, spki === null ? identity : { ...identity, spki }) ??
      rootRefusal(shown, node, remainingRoots())
    );
  };
  return checkedCredentials(context, refusalOf, onCheck);
}

/** @param shown Node links each certificate to its issuer, and a root to itself */
function rootRefusal(
  shown: Partial<DetailedPeerCertificate>,
  node: string,
  roots: readonly Uint8Array[] | null,
): Error | null {
  if (roots === null) return null;
  const chain: Uint8Array[] = [];
  for (
    let next = shown;
    next.raw !== undefined && !chain.includes(next.raw);
    next = next.issuerCertificate ?? {}
  )
    chain.push(next.raw);
  return isIssuedUnder(chain, roots, Date.now() / 1000, nodeVerifier)
    ? null
    : new DistrustedRootError(
        `the certificate of the server that calls itself ${node} is issued under a distrusted root`,
      );
}

/** The TLS server name is derived from the node's identity, because it must not be an IP address (RFC 6066 §3). */
export const channelOptionsFor = (cluster: string, node: string): ClientOptions => ({
  'grpc.ssl_target_name_override': `${node}.${cluster}`,
});

export const spkiOf = (key: KeyObject): Uint8Array =>
  new Uint8Array(createPublicKey(key).export({ type: 'spki', format: 'der' }));

export function parseCertificates(pem: string): readonly Uint8Array[] {
  const found = pemContents(pem, 'CERTIFICATE');
  if (found.length === 0) throw invalid('`cert` holds no certificate in PEM');
  return found;
}

export function pemOf(der: Uint8Array, label = 'CERTIFICATE'): string {
  const lines =
    Buffer.from(der)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}

const invalid = (detail: string, cause?: unknown): SdkError =>
  new SdkError('CREDENTIAL_INVALID', detail, { cause });
