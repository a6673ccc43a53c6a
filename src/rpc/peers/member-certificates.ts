/**
 * Decides which certificates nodes accept from each other. Certificates issued on the same day expire together. If nodes refused expired
 * certificates, a node whose connections dropped after that day could not rejoin, and two such nodes could end the majority. So:
 *
 * - Between nodes, validity dates are ignored if the key is *the one known for this member*: the key in the order that added it or, for a
 *   member of the genesis, that of the last valid certificate that it presented. Everything else about the certificate must be in order.
 * - After a renewal with a new key, a certificate for the old key is refused once it has expired.
 * - Clients, people and nodes that were never seen need a valid certificate, and so does a node that serves clients. In those cases, expiry
 *   retires forgotten keys, and a refusal costs one connection rather than the cluster.
 */

import type { PeerCertificate, TLSSocket } from 'node:tls';
import { equalBytes } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { nodeVerifier } from '#base/crypto.js';
import { asError } from '#base/thrown.js';
import { peerOf, PeerRefusedError, type Peer } from '#evidence/peer.js';
import {
  CertificateError,
  checkChain,
  parseCertificate,
  type Certificate,
  type ChainRequest,
} from '#base/x509.js';

/** The newest valid certificate that each member has presented. It must be persistent, or restarting all nodes could end the cluster. */
export interface KnownCertificates {
  /** DER; null for a member that was never met. */
  of(member: string): Uint8Array | null;
  keep(member: string, certificate: Uint8Array): void;
}

export function inMemoryCertificates(): KnownCertificates {
  const known = new Map<string, Uint8Array>();
  return { of: (member) => known.get(member) ?? null, keep: (member, der) => void known.set(member, der) };
}

/**
 * Checks a chain regardless of today's date: it must have been valid as a whole at some moment. If so, the latest `notBefore` is such a
 * moment.
 * @throws CertificateError
 */
export function checkMemberChain(request: Omit<ChainRequest, 'at'>): void {
  const { leaf, intermediates, trustAnchors } = request;
  const beginnings = [leaf, ...intermediates, ...trustAnchors].map(({ notBefore }) => notBefore);
  let first: unknown = null;
  for (const at of new Set(beginnings.sort((a, b) => b - a))) {
    try {
      checkChain({ ...request, at }, nodeVerifier);
      return;
    } catch (error) {
      const isDate = error instanceof CertificateError && ['EXPIRED', 'NOT_YET_VALID'].includes(error.code);
      if (!isDate) throw error;
      first ??= error;
    }
  }
  throw first;
}

export interface MemberCertificatesOptions {
  readonly clusterId: string;
  /** DER root certificates of the cluster. */
  readonly trustAnchors: readonly Uint8Array[];
  /** The DER key in the order that added the member; null for a member of the genesis or an unknown name. */
  readonly registeredKey: (member: string) => Uint8Array | null;
  readonly known: KnownCertificates;
}

export class MemberCertificates {
  readonly #options: MemberCertificatesOptions;
  #trustAnchors: readonly Certificate[];

  constructor(options: MemberCertificatesOptions) {
    this.#options = options;
    this.#trustAnchors = options.trustAnchors.map(parseCertificate);
  }

  /** After a root has been distrusted. */
  setTrustAnchors(roots: readonly Uint8Array[]): void {
    this.#trustAnchors = roots.map(parseCertificate);
  }

  /** Notes the certificate with which a member was admitted. @returns its expiry time if it has expired, otherwise null */
  noteAdmitted(member: string, der: Uint8Array, nowSeconds: number): number | null {
    const { known } = this.#options;
    const { notBefore, notAfter } = parseCertificate(der);
    if (nowSeconds > notAfter) return notAfter;
    const before = known.of(member);
    // An older certificate that is still valid, perhaps a stolen one, does not take the place of the newest.
    const isNewer =
      before === null || (!equalBytes(before, der) && notBefore >= parseCertificate(before).notBefore);
    if (isNewer && nowSeconds >= notBefore) known.keep(member, der);
    return null;
  }

  /** For a connection that the TLS library did not authorise: why the other node is refused, or null if it is a member nevertheless. */
  refusal(socket: TLSSocket, side: 'server' | 'client'): Error | null {
    try {
      const [der, ...others] = chainOf(socket.getPeerCertificate(true));
      if (der === undefined) throw new PeerRefusedError('the peer showed no certificate');
      const peer = peerOf(der, side);
      // An unknown caller is refused before any signature check. For a server that this node dials, a fault in the chain is reported first.
      if (side === 'client') this.#requireKnown(peer);
      this.#requireChain(peer.certificate, others);
      this.#requireKnown(peer);
      return null;
    } catch (error) {
      return asError(error);
    }
  }

  #requireChain(leaf: Certificate, others: readonly Uint8Array[]): void {
    checkMemberChain({
      leaf,
      intermediates: others.map(parseCertificate),
      trustAnchors: this.#trustAnchors,
      keyUsage: 'digitalSignature',
    });
  }

  #requireKnown({ identity, uri, certificate }: Peer): void {
    const { clusterId, registeredKey, known } = this.#options;
    if (identity.clusterId !== clusterId || identity.role !== 'node')
      throw new PeerRefusedError(`${uri} is not a node of ${clusterId}`);
    const shown = known.of(identity.name);
    const key = registeredKey(identity.name) ?? (shown === null ? null : parseCertificate(shown).spki);
    if (key !== null && equalBytes(key, certificate.spki)) return;
    throw new PeerRefusedError(
      `the certificate of ${uri} is valid from ${posixLabel(certificate.notBefore)} until ${posixLabel(certificate.notAfter)}, and its key is not the one that is known for ${identity.name}; put a new certificate there (docs/guides/certificates.md)`,
    );
  }
}

/** DER certificates, the peer's own first. Node links the issuers that it received or knows; a root is its own issuer. */
function chainOf(shown: PeerCertificate): readonly Uint8Array[] {
  const chain: Uint8Array[] = [];
  let next: Partial<PeerCertificate> & { readonly issuerCertificate?: PeerCertificate } = shown;
  while (next.raw !== undefined && !chain.some((der) => equalBytes(der, next.raw ?? der))) {
    chain.push(new Uint8Array(next.raw));
    next = next.issuerCertificate ?? {};
  }
  return chain;
}
