/**
 * Identifies the peer of a TLS connection. The TLS library has verified the chain to the cluster's root; this file reads the identity in
 * the certificate and compares it with the expected one. Peers are dialled by address, and DNS names play no part.
 */

import { equalBytes } from '#base/bytes.js';
import { formatIdentity, parseIdentity, type Identity, type Role } from './identity.js';
import { tlsProfile } from '#base/allow-list.js';
import { oids } from '#base/oids.js';
import { parseCertificate, type Certificate } from '#base/x509.js';

/** What both ends pass to the TLS library: TLS 1.3, AES-GCM, P-256 or P-384, nothing else. */
export const tlsContextProfile = {
  minVersion: tlsProfile.version,
  maxVersion: tlsProfile.version,
  ciphers: tlsProfile.cipherSuites.join(':'),
  ecdhCurve: tlsProfile.groups.join(':'),
  sigalgs: tlsProfile.signatureAlgorithms.join(':'),
} as const;

export class PeerRefusedError extends Error {
  readonly code = 'PEER_REFUSED';
  override readonly name = 'PeerRefusedError';
}

export interface Peer {
  readonly identity: Identity;
  /** The identity as its canonical URI. */
  readonly uri: string;
  readonly certificate: Certificate;
}

/**
 * Returns the identity in a certificate that the TLS library has verified. `side` is the peer's side: a server certificate is not accepted
 * from a client, nor the other way round.
 * @throws PeerRefusedError when the certificate names no identity or several, or is not meant for that side
 */
export function peerOf(certificateDer: Uint8Array, side: 'server' | 'client'): Peer {
  const certificate = parse(certificateDer);
  const [uri, ...others] = certificate.uris.filter((text) => text.startsWith('taa:'));
  if (uri === undefined || others.length > 0) {
    throw new PeerRefusedError(
      'the peer’s certificate must name exactly one identity taa://<clusterId>/<role>/<name>; issue it with taactl ca issue',
    );
  }
  const wanted = side === 'server' ? oids.serverAuth : oids.clientAuth;
  if (!certificate.extendedKeyUsage?.includes(wanted)) {
    throw new PeerRefusedError(`the certificate of ${uri} is not meant for the ${side} side of a connection`);
  }
  try {
    return { identity: parseIdentity(uri), uri, certificate };
  } catch (cause) {
    throw new PeerRefusedError(cause instanceof Error ? cause.message : 'malformed identity', { cause });
  }
}

/** The server that a client expects. Without `name`, any server with the role is accepted. */
export interface ExpectedPeer {
  readonly clusterId: string;
  readonly role: Role;
  readonly name?: string;
  /** When given, the certificate must hold exactly this key. */
  readonly spki?: Uint8Array;
}

/** Why the server is not the expected one; null if it is. For the `checkServerIdentity` of Node, which returns errors. */
export function serverRefusal(certificateDer: Uint8Array, expected: ExpectedPeer): Error | null {
  try {
    requireServer(certificateDer, expected);
    return null;
  } catch (error) {
    return error instanceof Error ? error : new PeerRefusedError(String(error));
  }
}

function requireServer(certificateDer: Uint8Array, expected: ExpectedPeer): void {
  const peer = peerOf(certificateDer, 'server');
  const { clusterId, role, name } = peer.identity;
  if (clusterId === expected.clusterId && role === expected.role && name === (expected.name ?? name)) {
    if (expected.spki === undefined || equalBytes(peer.certificate.spki, expected.spki)) return;
    throw new PeerRefusedError(
      `the certificate of ${peer.uri} does not hold the key that is registered for it; configure the node's own tls.key`,
    );
  }
  throw new PeerRefusedError(
    `the server is ${peer.uri}, expected ${formatIdentity({ ...expected, name: expected.name ?? 'any' })}; check the address`,
  );
}

function parse(certificateDer: Uint8Array): Certificate {
  try {
    return parseCertificate(certificateDer);
  } catch (cause) {
    throw new PeerRefusedError(cause instanceof Error ? cause.message : 'malformed certificate', { cause });
  }
}
