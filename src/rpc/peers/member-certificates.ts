/**
 * Which certificates nodes accept from each other. Nodes that got their certificates on one day lose them on one day: if the end of a
 * certificate ended a connection between nodes, every short interruption after it would cost a node, and the second one the majority. So:
 *
 * - Between nodes the dates of a certificate decide nothing as long as its key is *the one that is known for this member*: that in the
 *   order which added it, or, for a member of the genesis, that of the last certificate which it showed while it was valid.
 *   Whoever holds this key is the member, on every day. Everything else about the certificate must be in order.
 * - An old key does not come back: after a renewal with a new key, a certificate over the former one is refused once it has expired.
 * - Clients, people, and nodes that nobody has met yet need a valid certificate, and so does a node that serves clients: there the date
 *   is what takes a forgotten key out of use, and a refusal costs one connection and not the cluster.
 */

import type { PeerCertificate, TLSSocket } from 'node:tls';
import { equalBytes } from '../../base/bytes.js';
import { posixLabel } from '../../base/calendar.js';
import { nodeVerifier } from '../../base/crypto.js';
import { peerOf, PeerRefusedError, type Peer } from '../../verify/peer.js';
import {
  CertificateError,
  checkChain,
  parseCertificate,
  type Certificate,
  type ChainRequest,
} from '../../base/x509.js';

/** The newest certificate that each member showed while it was valid. Survives a restart, or else a restart of all would end the cluster. */
export interface KnownCertificates {
  /** DER; null for a member that was never met. */
  of(member: string): Uint8Array | null;
  keep(member: string, certificate: Uint8Array): void;
}

export function inMemory(): KnownCertificates {
  const known = new Map<string, Uint8Array>();
  return { of: (member) => known.get(member) ?? null, keep: (member, der) => void known.set(member, der) };
}

/**
 * The chain apart from dates: there must have been a moment at which all of it was valid. If there was, the latest beginning is one.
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
  /** DER key in the order that added the member; null for one of the genesis, or nobody. */
  readonly registeredKey: (member: string) => Uint8Array | null;
  readonly known: KnownCertificates;
}

export class MemberCertificates {
  readonly #options: MemberCertificatesOptions;
  readonly #trustAnchors: readonly Certificate[];

  constructor(options: MemberCertificatesOptions) {
    this.#options = options;
    this.#trustAnchors = options.trustAnchors.map(parseCertificate);
  }

  /** A member was admitted with this certificate. @returns when it ended, if it is not valid any more */
  met(member: string, der: Uint8Array, nowSeconds: number): number | null {
    const { known } = this.#options;
    const { notBefore, notAfter } = parseCertificate(der);
    if (nowSeconds > notAfter) return notAfter;
    const before = known.of(member);
    // An older certificate that is still valid, perhaps a stolen one, does not take the place of the newest.
    const isNews =
      before === null || (!equalBytes(before, der) && notBefore >= parseCertificate(before).notBefore);
    if (isNews && nowSeconds >= notBefore) known.keep(member, der);
    return null;
  }

  /** Why a node is refused at the other end of a connection that the TLS library did not authorise; null if it is a member all the same. */
  refusal(socket: TLSSocket, side: 'server' | 'client'): Error | null {
    try {
      const [der, ...others] = chainOf(socket.getPeerCertificate(true));
      if (der === undefined) throw new PeerRefusedError('the peer showed no certificate');
      const peer = peerOf(der, side);
      // A stranger who calls costs no signature check. Whom this node calls itself, it tells the first fault of the chain.
      if (side === 'client') this.#requireKnown(peer);
      this.#requireChain(peer.certificate, others);
      this.#requireKnown(peer);
      return null;
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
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
      `the certificate of ${uri} is valid from ${posixLabel(certificate.notBefore)} until ${posixLabel(certificate.notAfter)}, and its key is not the one that is known for ${identity.name}; put a new certificate there (taactl ca issue)`,
    );
  }
}

/** DER certificates, the peer's own first. Node links the issuers that it was shown, or knows; a root names itself. */
function chainOf(shown: PeerCertificate): readonly Uint8Array[] {
  const chain: Uint8Array[] = [];
  let next: Partial<PeerCertificate> & { readonly issuerCertificate?: PeerCertificate } = shown;
  while (next.raw !== undefined && !chain.some((der) => equalBytes(der, next.raw ?? der))) {
    chain.push(new Uint8Array(next.raw));
    next = next.issuerCertificate ?? {};
  }
  return chain;
}
