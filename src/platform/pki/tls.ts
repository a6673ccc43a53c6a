/**
 * Mutual TLS for gRPC and other listeners, with the approved algorithms only: TLS 1.3, AES-GCM, and on both sides P-256 or P-384 and a
 * certificate from the cluster's root. Sessions are not resumed, so every connection is verified anew.
 */

import { constants } from 'node:crypto';
import { createSecureContext, type PeerCertificate, type SecureContextOptions } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { chainToPresent } from '../files/certificate-chain.js';
import { checkedCredentials } from '../wire/checked-credentials.js';
import type { Identity } from '#evidence/identity.js';
import {
  PeerRefusedError,
  peerOf,
  serverRefusal,
  tlsContextProfile,
  type ExpectedPeer,
  type Peer,
} from '#evidence/peer.js';
import { encodePem } from './pem.js';

/** One end of a connection: its chain, its key, and whom it trusts. */
export interface TlsMaterial {
  /** DER certificates: one's own first, then authorities below the root, if any. */
  readonly chain: readonly Uint8Array[];
  /** PKCS#8 PEM, decrypted, as the key store gives it. */
  readonly key: string;
  /** DER root certificates of the cluster. */
  readonly trustAnchors: readonly Uint8Array[];
}

/** Options for a secure context of either side; also for node:https listeners. */
export function secureContextOptions(material: TlsMaterial): SecureContextOptions {
  const { chain, key, trustAnchors } = material;
  const pem = (der: Uint8Array) => encodePem('CERTIFICATE', der);
  return {
    ...tlsContextProfile,
    honorCipherOrder: true,
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    cert: chainToPresent(chain, trustAnchors).map(pem).join(''),
    key,
    ca: trustAnchors.map(pem),
  };
}

/** Client side of gRPC, towards one expected server (or any of its role). */
export function clientCredentials(material: TlsMaterial, expected: ExpectedPeer): ChannelCredentials {
  const context = createSecureContext(secureContextOptions(material));
  return checkedCredentials(context, (shown) => serverRefusal(shown.raw, expected));
}

/**
 * Replaces the DNS name check of node:tls: the certificate must carry the expected identity. Node calls it only after verifying the chain.
 */
export function identityCheck(
  expected: ExpectedPeer,
): (host: string, certificate: PeerCertificate) => Error | undefined {
  return (_host, certificate) => serverRefusal(certificate.raw, expected) ?? undefined;
}

/**
 * Channel options that go with `clientCredentials`: the TLS server name is made of the identity (an address is not
 * allowed there by RFC 6066), and no proxy from the environment is used.
 */
export function channelOptions(server: Identity): Readonly<Record<string, string | number>> {
  return {
    'grpc.ssl_target_name_override': `${server.name}.${server.clusterId}`,
    'grpc.enable_http_proxy': 0,
    'grpc.use_local_subchannel_pool': 1,
  };
}

/** The client of a call, from `call.getAuthContext()`. @throws PeerRefusedError */
export function callerOf(context: { readonly sslPeerCertificate?: PeerCertificate }): Peer {
  const raw = context.sslPeerCertificate?.raw;
  if (!raw)
    throw new PeerRefusedError('the connection has no client certificate; connect with --cert and --key');
  return peerOf(raw, 'client');
}
