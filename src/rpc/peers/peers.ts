/**
 * Carries the messages between the nodes of a cluster, such as Raft's votes and the cosignatures of
 * checkpoints. This is the `PeerNetwork` of a real node, over gRPC.
 *
 * Messages travel in three *lanes*: `control` for votes and heartbeats, `append` for log entries, and `bulk`
 * for a node that catches up. Each lane has its own TCP connection, so that a vote never waits behind an
 * append.
 *
 * The receiver dials. Each node subscribes to every peer, once per lane, and a message to a peer is written
 * to the stream that this peer has opened. For example, Tokyo's messages to Osaka travel on connections that
 * Osaka has dialled. Data therefore flows from server to client, the only direction in which grpc-js can set
 * the flow-control window.
 *
 * A new subscription replaces an older one of the same peer and lane, because a peer dials again only when it
 * has given up the older connection.
 */

import { Metadata } from '@grpc/grpc-js';
import type { TLSSocket } from 'node:tls';
import { channelOptions, type TlsMaterial } from '#platform/pki/tls.js';
import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { addressText, parseHostPort, type HostPort } from '#platform/wire/host-port.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import type { SubscribeRequest__Output } from '#platform/wire/gen/taa/v1/SubscribeRequest.js';
import { encodePeerMessage } from '#platform/wire/peers/peer-message.js';
import {
  ADMINISTRATION_KEY,
  CLIENTS_KEY,
  PEER_CLOCK_KEY,
  PEERS_KEY,
  canBeAnnounced,
} from '#platform/wire/peers/announced-address.js';
import type { Caller } from '../backend.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { inMemoryCertificates, MemberCertificates, type KnownCertificates } from './member-certificates.js';
import { MemberChannelCredentials } from './member-credentials.js';
import { PeerAdmission, type PeerRefusal } from './admission.js';
import { PeerLink, type PeerLaneStatistics, type SubscribeCall } from './link.js';
import { PeerAddresses, type Announcement, type Announcements } from './peer-addresses.js';
import { PeerLocation } from './location.js';
import { SharedNames } from './shared-names.js';
import {
  defaultTiming,
  INCARNATION_KEY,
  PeerSubscription,
  type PeerAddress,
  type SubscriptionTiming,
} from './subscription.js';
import type {
  PeerDirectory,
  PeerLane,
  PeerMember,
  PeerMessageKind,
  PeerNetwork,
} from '#platform/wire/peers/peer-network.js';

export type { PeerLaneStatistics, SubscribeCall, SubscriptionTiming };

export interface PeerNetworkOptions {
  /** Name of this node. */
  readonly node: string;
  readonly clusterId: string;
  /** SHA-256 of the genesis document: nodes with another genesis are refused. */
  readonly genesisHash: Uint8Array;
  /** Random id of this node's data directory; 16 bytes. */
  readonly incarnation: Uint8Array;
  /** The other nodes in this node's configuration. */
  readonly peers: readonly PeerAddress[];
  readonly tls: TlsMaterial;
  /** The host:port of this node's administration listener. The peers pass it on to people who ask. */
  readonly administration?: string;
  /** The host:port at which TSAs reach this node. The peers pass it on to their own TSAs. */
  readonly clients?: string;
  /** Where the peers can reach this node if the address that they know fails. */
  readonly announcement?: Announcement | null;
  /** What the peers have announced. Default: kept in memory only. */
  readonly announcements?: Announcements;
  /** Default: kept in memory only. */
  readonly knownCertificates?: KnownCertificates;
  readonly timing?: SubscriptionTiming;
  readonly onEvent?: (event: PeerEvent) => void;
}

export type PeerEvent =
  /** This node now receives from the peer. */
  | { readonly kind: 'opened'; readonly peer: string; readonly lane: PeerLane }
  | {
      readonly kind: 'lost';
      readonly peer: string;
      readonly lane: PeerLane;
      readonly wasOpen: boolean;
      readonly error: RpcError;
    }
  /** The peer now receives from this node. `expired` is its certificate's expiry in POSIX seconds, or null if still valid. */
  | {
      readonly kind: 'subscribed';
      readonly peer: string;
      readonly lane: PeerLane;
      readonly expired: PosixSeconds | null;
    };

/** The peer network, plus the methods with which the node and its gRPC server for peers control it. */
export interface PeerTransport extends PeerNetwork {
  /** Takes over the stream of an authenticated caller. @throws RpcError when it is not a peer of this cluster */
  accept(call: SubscribeCall, caller: Caller): void;
  /** Why a caller that the TLS library did not authorise is refused; null for a member whose certificate has merely expired. */
  refusalOf(caller: TLSSocket): Error | null;
  /**
   * Changes this node's TLS certificate and roots. New connections present the new certificate. Open
   * connections stay, except that the bulk lane is dialled again, so that the peers learn the certificate at
   * once. If a root was distrusted, all lanes are dialled again.
   */
  renew(tls: TlsMaterial): void;
  /** Dials a lane from this peer again, unless bytes are arriving on it. */
  redialIfSilent(peer: string, lane: PeerLane): void;
  /** Starts to dial. The handlers must be set before. */
  start(): void;
  /** Ends all streams, and stops dialling. */
  close(): void;
  statistics(): readonly PeerLaneStatistics[];
  /** The host:port of a peer's administration listener, as last announced; null if not announced since this process began. */
  administrationOf(peer: string): string | null;
  /** Like `administrationOf`, for the listener that TSAs connect to. */
  clientAddressOf(peer: string): string | null;
  /**
   * The address that a peer has announced for its clock, if this node dials the peer at its announced
   * address; otherwise null.
   */
  announcedClockOf(peer: string): HostPort | null;
  /**
   * The members under whose name two processes are running now, as after a virtual machine was cloned, with
   * the addresses of both processes.
   */
  sharedNames(): ReadonlyMap<string, readonly string[]>;
}

const lanes: readonly PeerLane[] = ['control', 'append', 'bulk'];

export function createPeerNetwork(options: PeerNetworkOptions): PeerTransport {
  return new GrpcPeerNetwork(options);
}

class GrpcPeerNetwork implements PeerTransport {
  readonly #options: PeerNetworkOptions;
  readonly #links = new Map<string, PeerLink>();
  readonly #admission: PeerAdmission;
  readonly #certificates: MemberCertificates;
  readonly #announcements: Announcements;
  readonly #addresses: PeerAddresses;
  readonly #sharedNames: SharedNames;
  #tls: TlsMaterial;
  /** By host and port. */
  readonly #locations = new Map<string, PeerLocation>();
  readonly #administration = new Map<string, string | null>();
  readonly #clientAddresses = new Map<string, string | null>();
  #deliver: (from: string, kind: PeerMessageKind, bytes: Uint8Array) => void = () => undefined;
  #peerLost: (peer: string) => void = () => undefined;
  #refused: (peer: string, reason: string) => void = () => undefined;
  /** The last encoded message: a leader sends the same bytes to every follower. */
  #encoded: { readonly kind: PeerMessageKind; readonly bytes: Uint8Array; readonly message: Buffer } | null =
    null;
  #started = false;
  #closed = false;

  constructor(options: PeerNetworkOptions) {
    this.#options = options;
    this.#admission = new PeerAdmission(options.peers.map(({ node }) => node));
    this.#announcements = options.announcements ?? new Map<string, Announcement>();
    this.#addresses = new PeerAddresses(this.#announcements, (peer) => this.#addressOf(peer));
    this.#sharedNames = new SharedNames(options.node);
    this.#tls = options.tls;
    this.#certificates = new MemberCertificates({
      clusterId: options.clusterId,
      trustAnchors: options.tls.trustAnchors,
      registeredKey: (member) => this.#admission.member(member)?.tlsKey ?? null,
      known: options.knownCertificates ?? inMemoryCertificates(),
    });
    this.#connect();
  }

  send(to: string, lane: PeerLane, kind: PeerMessageKind, bytes: Uint8Array): boolean {
    const link = this.#links.get(linkName(to, lane));
    if (!link) return false;
    return link.send(() => this.#encode(kind, bytes), bytes.length);
  }

  onMessage(handler: (from: string, kind: PeerMessageKind, bytes: Uint8Array) => void): void {
    this.#deliver = handler;
  }

  onPeerLost(handler: (peer: string) => void): void {
    this.#peerLost = handler;
  }

  onRefused(handler: (peer: string, reason: string) => void): void {
    this.#refused = handler;
  }

  onHistory(handler: (from: string, history: Uint8Array) => void): void {
    this.#admission.onHistory(handler);
  }

  incarnationOf(peer: string): Uint8Array | null {
    // Ask the control lane. There, a dead connection is detected first, and is replaced first if the peer
    // returns with another data directory.
    return this.#links.get(linkName(peer, 'control'))?.incarnation ?? null;
  }

  setDirectory(directory: PeerDirectory): void {
    if (this.#closed) return;
    const admission = this.#admission;
    const before = new Map([...admission.known].map((node) => [node, admission.member(node)]));
    admission.setDirectory(directory);
    for (const [name, link] of this.#links) {
      const isKnown = admission.known.has(link.peer);
      if (isKnown && isSameMember(before.get(link.peer), admission.member(link.peer))) continue;
      this.#links.delete(name);
      link.subscription?.close();
      const reason = admission.isFormer(link.peer) ? 'NODE_REMOVED' : 'NOT_A_MEMBER';
      link.end(new RpcError(isKnown ? 'CANCELLED' : reason));
    }
    this.#connect();
  }

  #connect(): void {
    for (const node of this.#admission.known) for (const lane of lanes) this.#linkTo(node, lane);
  }

  #linkTo(peer: string, lane: PeerLane): PeerLink {
    const known = this.#links.get(linkName(peer, lane));
    if (known !== undefined) return known;
    const link = this.#link(peer, lane);
    this.#links.set(linkName(peer, lane), link);
    if (this.#started) link.subscription?.start();
    return link;
  }

  accept(call: SubscribeCall, caller: Caller): void {
    const { request } = call;
    const { clusterId, genesisHash } = this.#options;
    if (request.cluster !== clusterId || !request.genesisHash.equals(genesisHash)) {
      throw new RpcError('WRONG_CLUSTER', `node ${caller.name} has another genesis`);
    }
    const lane = laneOf(request);
    const incarnation = new Uint8Array(request.incarnation);
    if (this.#closed) throw new RpcError('SHUTTING_DOWN');
    const { name, spki: tlsKey } = caller;
    const history = new Uint8Array(request.members);
    const refusal = this.#admission.admit({ name, tlsKey, incarnation, history });
    if (refusal !== null) {
      if (lane === 'control') this.#explain(call);
      throw new RpcError(refusal, refusalDetails[refusal](name));
    }
    const { raw } = call.getAuthContext().sslPeerCertificate ?? {};
    const expired =
      raw === undefined
        ? null
        : this.#certificates.noteAdmitted(name, new Uint8Array(raw), Date.now() / 1000);
    this.#noteAnnouncement(name, call.metadata);
    const link = this.#linkTo(name, lane);
    link.end(new RpcError('CANCELLED', 'a newer subscription took its place'));
    link.sendOn(call, incarnation);
    const metadata = new Metadata();
    metadata.set(INCARNATION_KEY, Buffer.from(this.#options.incarnation));
    const { administration = '', clients = '' } = this.#options;
    if (canBeAnnounced(administration)) metadata.set(ADMINISTRATION_KEY, administration);
    if (canBeAnnounced(clients)) metadata.set(CLIENTS_KEY, clients);
    // Pass the host that the connection comes from, and not the announced one, because a clone may announce
    // the address of its original.
    this.#sharedNames.accept(name, caller.address.replace(/:\d+$/, ''), call.metadata, metadata);
    call.sendMetadata(metadata);
    link.subscription?.skipBackoff();
    this.#options.onEvent?.({ kind: 'subscribed', peer: link.peer, lane, expired });
  }

  #noteAnnouncement(peer: string, metadata: Metadata): void {
    const [address = null, clock = null] = [PEERS_KEY, PEER_CLOCK_KEY].map((key) => {
      const [text] = metadata.get(key);
      return typeof text === 'string' && canBeAnnounced(text) ? parseHostPort(text) : null;
    });
    if (address === null || clock === null) return;
    const hadNoAddress = this.#addresses.of(peer) === null;
    this.#announcements.set(peer, { address, clock });
    if (!hadNoAddress) return;
    // This is the first address known for the peer. Links that were made without an address never dial, so
    // make them again.
    for (const lane of lanes) {
      this.#links.get(linkName(peer, lane))?.end(new RpcError('CANCELLED'));
      this.#links.delete(linkName(peer, lane));
    }
    this.#connect();
  }

  #ownAnnouncement(): Metadata {
    const metadata = new Metadata();
    const { announcement = null } = this.#options;
    const [address = '', clock = ''] =
      announcement === null
        ? []
        : [announcement.address, announcement.clock].map((each) => addressText(each));
    if (canBeAnnounced(address)) metadata.set(PEERS_KEY, address);
    if (canBeAnnounced(clock)) metadata.set(PEER_CLOCK_KEY, clock);
    this.#sharedNames.introduce(metadata);
    return metadata;
  }

  sharedNames(): ReadonlyMap<string, readonly string[]> {
    return this.#sharedNames.current;
  }

  announcedClockOf(peer: string): HostPort | null {
    return this.#addresses.announcementInUse(peer)?.clock ?? null;
  }

  refusalOf(caller: TLSSocket): Error | null {
    return this.#certificates.refusal(caller, 'client');
  }

  renew(tls: TlsMaterial): void {
    // After a root has been distrusted, every peer has to prove itself again.
    const hasOtherRoots = tls.trustAnchors.length !== this.#tls.trustAnchors.length;
    this.#tls = tls;
    this.#certificates.setTrustAnchors(tls.trustAnchors);
    for (const { lane, subscription } of this.#links.values())
      if (hasOtherRoots || lane === 'bulk') subscription?.redial();
  }

  redialIfSilent(peer: string, lane: PeerLane): void {
    this.#links.get(linkName(peer, lane))?.subscription?.redialIfSilent();
  }

  /** Sends the history of the members to a node that is being refused, so that this node can verify why. */
  #explain(call: SubscribeCall): void {
    const { history } = this.#admission;
    if (history.length > 0) call.write(encodePeerMessage({ kind: 'members', bytes: history }));
  }

  start(): void {
    if (this.#closed) return;
    this.#started = true;
    for (const link of this.#links.values()) link.subscription?.start();
  }

  close(): void {
    this.#closed = true;
    for (const link of this.#links.values()) {
      link.subscription?.close();
      link.end(new RpcError('SHUTTING_DOWN'));
    }
  }

  statistics(): readonly PeerLaneStatistics[] {
    return [...this.#links.values()].map(({ statistics }) => statistics);
  }

  administrationOf(peer: string): string | null {
    return this.#administration.get(peer) ?? null;
  }

  clientAddressOf(peer: string): string | null {
    return this.#clientAddresses.get(peer) ?? null;
  }

  #link(peer: string, lane: PeerLane): PeerLink {
    const address = this.#addresses.of(peer);
    const subscribe = (received: (bytes: Uint8Array) => void) =>
      this.#subscription({ ...(address as HostPort), node: peer }, lane, received);
    return new PeerLink(peer, lane, address === null ? null : subscribe);
  }

  /**
   * The address of a peer. This node's own configuration takes precedence over the address in the order that
   * added the peer, because that order can no longer be changed.
   */
  #addressOf(peer: string): PeerAddress | null {
    const configured = this.#options.peers.find(({ node }) => node === peer);
    if (configured !== undefined) return configured;
    const ordered = parseHostPort(this.#admission.member(peer)?.address ?? '');
    return ordered === null ? null : { node: peer, ...ordered };
  }

  #locationOf({ host, port }: PeerAddress): PeerLocation {
    const name = `${host} ${port}`;
    const location = this.#locations.get(name) ?? new PeerLocation({ host, port });
    this.#locations.set(name, location);
    return location;
  }

  #subscription(peer: PeerAddress, lane: PeerLane, received: (bytes: Uint8Array) => void): PeerSubscription {
    const { clusterId, genesisHash, incarnation, timing, onEvent } = this.#options;
    const identity = { clusterId, role: 'node', name: peer.node } as const;
    const tlsKey = this.#admission.member(peer.node)?.tlsKey ?? null;
    const expected = { ...identity, ...(tlsKey === null ? {} : { spki: tlsKey }) };
    const verifyPeer = (server: TLSSocket): Error | null => this.#certificates.refusal(server, 'server');
    const address = (): PeerAddress => ({ ...peer, ...this.#addresses.of(peer.node) });
    const location = (): PeerLocation => this.#locationOf(address());
    return new PeerSubscription({
      get peer() {
        return address();
      },
      get location() {
        return location();
      },
      metadata: () => this.#ownAnnouncement(),
      lane,
      request: { cluster: clusterId, genesisHash, incarnation },
      credentials: () => new MemberChannelCredentials(this.#tls, expected, verifyPeer),
      channel: channelOptions(identity),
      timing: timing ?? defaultTiming,
      jitter: Math.random,
      history: () => this.#admission.history,
      isExpected: (theirs) => this.#admission.isExpected(peer.node, theirs),
      onHistory: (history) => this.#admission.learn(peer.node, history),
      onMessage: (kind, bytes) => {
        received(bytes);
        this.#deliver(peer.node, kind, bytes);
      },
      onOpen: (administration, clients, metadata) => {
        this.#sharedNames.accepted(metadata);
        this.#clientAddresses.set(peer.node, clients);
        this.#administration.set(peer.node, administration);
        onEvent?.({ kind: 'opened', peer: peer.node, lane });
        // The control lane has just been opened. Whatever ended its last connection, such as a firewall that
        // forgot its connections, has probably ended the other lanes too.
        if (lane === 'control')
          for (const other of ['append', 'bulk'] as const) this.redialIfSilent(peer.node, other);
      },
      onLost: (error, wasOpen) => {
        onEvent?.({ kind: 'lost', peer: peer.node, lane, wasOpen, error });
        if (lane === 'control' && wasOpen) this.#peerLost(peer.node);
        if (lane === 'control' && !wasOpen) this.#addresses.tryOther(peer.node);
        if (refusals.has(error.reason)) this.#refused(peer.node, error.reason);
      },
    });
  }

  #encode(kind: PeerMessageKind, bytes: Uint8Array): Buffer {
    if (this.#encoded?.bytes === bytes && this.#encoded.kind === kind) return this.#encoded.message;
    const message = encodePeerMessage({ kind, bytes });
    this.#encoded = { kind, bytes, message };
    return message;
  }
}

const refusalDetails: Readonly<Record<PeerRefusal, (name: string) => string>> = {
  NODE_REMOVED: (name) => `${name} was removed from the cluster`,
  NOT_A_MEMBER: (name) => `${name} is not a member of the cluster`,
  CREDENTIAL_NOT_REGISTERED: (name) => `this is not the TLS key that is registered for ${name}`,
  DIRECTORY_UNKNOWN: (name) => `the cluster knows ${name} with another data directory`,
};

/**
 * The errors with which a peer refuses this node as a member. All other errors concern only the connection.
 */
const refusals: ReadonlySet<string> = new Set(['NODE_REMOVED', 'NOT_A_MEMBER', 'DIRECTORY_UNKNOWN']);

/**
 * Whether the existing links to a member can be kept, because its TLS key and address are unchanged.
 * Everything else about a member only matters for new connections.
 */
function isSameMember(before: PeerMember | undefined, now: PeerMember | undefined): boolean {
  const keys = [before?.tlsKey ?? null, now?.tlsKey ?? null] as const;
  const sameKey = keys[0] === null || keys[1] === null ? keys[0] === keys[1] : equalBytes(keys[0], keys[1]);
  return sameKey && (before?.address ?? '') === (now?.address ?? '');
}

const linkName = (peer: string, lane: PeerLane): string => `${peer}/${lane}`;

function laneOf(request: SubscribeRequest__Output): PeerLane {
  switch (request.lane) {
    case 'LANE_CONTROL':
      return 'control';
    case 'LANE_APPEND':
      return 'append';
    case 'LANE_BULK':
      return 'bulk';
    default:
      throw new MalformedMessage('lane', `${request.lane} is not a lane`);
  }
}
