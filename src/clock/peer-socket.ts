/**
 * The UDP socket with which a node queries its peers' clocks and answers their queries, in the clock's own thread.
 *
 * Every datagram carries an AES-CMAC under a key for this pair and direction (peer-keys.ts); a sequence number under that
 * key, so that replays are dropped; and a random nonce that ties a response to one request. A datagram that fails any of
 * these checks has no effect, and nothing is ever sent to a sender that has not proven that it holds the key.
 *
 * The comparison rests on the time stamps: `received` is taken first thing when a request has arrived, `sent` before its
 * response leaves, m1 right before the request leaves, m4 first thing when the response has arrived.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createSocket, type RemoteInfo, type Socket, type SocketOptions } from 'node:dgram';
import { lookup as lookupName } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP, isIPv4, isIPv6 } from 'node:net';
import {
  PEER_PACKET_BYTES,
  PEER_PACKET_COVERED,
  ZERO_STAMP,
  decodePeerPacket,
  encodePeerPacket,
  type PeerPacket,
  type PeerStamp,
} from './core/packets/peer-packet.js';
import type { PeerExchange } from './core/peer-relation.js';
import type { MonoNs } from '#base/time/types.js';
import { aesCmac } from './mac.js';
import { readMono } from './monotonic.js';
import type { PeerKey } from './peer-keys.js';

/** A request without a response is forgotten after this time; a later response is ignored. */
const REQUEST_TIMEOUT_NS = 1_000_000_000n;
/** How far a reordered datagram may lag behind the newest number of its key. */
const REPLAY_WINDOW = 64n;
const REBIND_MS = 5_000;
const LOOK_UP_AGAIN_MS = 3_600_000;
/** A failure to send is reported after this many requests in a row: half a minute of rounds at least, longer than a network hiccup. */
const SEND_FAILURES_TO_REPORT = 150;
const MAX_PPB = 2 ** 31 - 1;

export interface PeerSocketOptions {
  readonly host: string;
  /** UDP port. */
  readonly port: number;
  /** The peers' UDP addresses. Host names are resolved. */
  readonly peers: readonly { readonly name: string; readonly host: string; readonly port: number }[];
  /** Reads this node's clock. */
  readonly stampAt: (mono: MonoNs) => PeerStamp;
  readonly ownState: () => Pick<PeerExchange, 'state' | 'disputed' | 'epoch' | 'ratePpb' | 'rhoPpb'>;
  /** Called after a peer's request has been answered. */
  readonly onAsked: (peer: string) => void;
  readonly onAnswer: (peer: string, round: number, exchange: PeerExchange) => void;
  /** The socket could not be bound or was lost, or nothing can be sent to a peer. Retries go on by themselves. */
  readonly onFailure: (detail: string) => void;
}

/** A key with the sequence numbers that were sent and received under it. */
class KeyUse {
  readonly key: PeerKey;
  #sent = 0n;
  #newest = 0n;
  /** Replay bitmap: bit n is set if number `#newest` − n was seen. */
  #seen = 0n;

  constructor(key: PeerKey) {
    this.key = key;
  }

  nextNumber(): bigint {
    this.#sent++;
    return this.#sent;
  }

  /** False for a number that was seen before, or is too old to tell. Call it for authentic datagrams only. */
  isNew(number: bigint): boolean {
    if (number > this.#newest) {
      const ahead = number - this.#newest;
      this.#seen =
        ahead >= REPLAY_WINDOW ? 1n : BigInt.asUintN(Number(REPLAY_WINDOW), (this.#seen << ahead) | 1n);
      this.#newest = number;
      return true;
    }
    const behind = this.#newest - number;
    if (behind >= REPLAY_WINDOW || (this.#seen >> behind) % 2n === 1n) return false;
    this.#seen |= 1n << behind;
    return true;
  }
}

interface ResolvedPeer {
  readonly host: string;
  readonly port: number;
  /** The address in the form that the socket sends to; null until the name has been resolved. */
  address: string | null;
  /** Why the name could not be resolved so far. */
  unresolved: Error | null;
  /** Requests in a row that could not be sent. */
  unsent: number;
  timer: NodeJS.Timeout | undefined;
}

interface PendingPeerRequest {
  readonly peer: string;
  readonly round: number;
  readonly m1: MonoNs;
}

/** Resolves IP addresses synchronously. Node's default lookup would delay the datagram after its time stamp was taken. */
const lookupOfNames: NonNullable<SocketOptions['lookup']> = (host, options, done) => {
  if (isIP(host) === 0) lookupName(host, options, done);
  else done(null, host, isIP(host));
};

export class PeerSocket {
  readonly #options: PeerSocketOptions;
  readonly #keys = new Map<string, readonly KeyUse[]>();
  readonly #pending = new Map<bigint, PendingPeerRequest>();
  #socket: Socket | null = null;
  #rebind: NodeJS.Timeout | null = null;
  /** True while a reported failure to bind lasts. */
  #failed = false;
  /** By peer: its address, and when its name is looked up again. */
  readonly #addresses = new Map<string, ResolvedPeer>();
  #closed = false;

  constructor(options: PeerSocketOptions) {
    this.#options = options;
    this.#bind();
    this.setPeers(options.peers);
  }

  /** The peers from now on, with their addresses. The keys of all others are dropped. */
  setPeers(peers: PeerSocketOptions['peers']): void {
    for (const name of this.#addresses.keys())
      if (!peers.some((peer) => peer.name === name)) this.#drop(name);
    for (const { name, host, port } of peers) {
      const known = this.#addresses.get(name);
      if (known?.host === host && known.port === port) continue;
      if (known !== undefined) clearTimeout(known.timer);
      const unknown = { address: null, unresolved: null, unsent: 0, timer: undefined };
      const peerAddress: ResolvedPeer = { host, port, ...unknown };
      this.#addresses.set(name, peerAddress);
      void this.#resolve(name, peerAddress);
    }
  }

  #drop(name: string): void {
    clearTimeout(this.#addresses.get(name)?.timer);
    this.#addresses.delete(name);
    this.#keys.delete(name);
  }

  /** Sets a peer's keys, newest first. Requests use the first that the peer is known to hold; responses are accepted under any. */
  setKeys(peer: string, keys: readonly PeerKey[]): void {
    const before = this.#keys.get(peer) ?? [];
    this.#keys.set(
      peer,
      keys.map((key) => {
        const known = before.find((use) => use.key.id === key.id);
        return known === undefined ? new KeyUse(key) : Object.assign(known, { key });
      }),
    );
  }

  ask(round: number, peers: readonly string[]): void {
    this.#expireRequests();
    for (const peer of peers) {
      const use = this.#keys.get(peer)?.find(({ key }) => key.shared);
      const to = this.#addresses.get(peer);
      if (use === undefined || to === undefined || this.#socket === null) continue;
      if (to.address === null) {
        if (to.unresolved !== null) this.#onSendResult(peer, to, to.unresolved);
        continue;
      }
      const nonce = randomBytes(8).readBigUInt64BE();
      const bytes = this.#encodeAuthenticated(use, {
        kind: 'request',
        nonce,
        received: ZERO_STAMP,
        sent: this.#options.stampAt(readMono()),
      });
      this.#pending.set(nonce, { peer, round, m1: readMono() });
      this.#send(bytes, to.address, to.port, (error) => this.#onSendResult(peer, to, error));
    }
  }

  close(): void {
    this.#closed = true;
    if (this.#rebind !== null) clearTimeout(this.#rebind);
    for (const { timer } of this.#addresses.values()) clearTimeout(timer);
    this.#socket?.close();
    this.#socket = null;
  }

  #onSendResult(peer: string, to: ResolvedPeer, error: Error | null): void {
    to.unsent = error === null ? 0 : to.unsent + 1;
    if (error !== null && to.unsent === SEND_FAILURES_TO_REPORT)
      this.#options.onFailure(`${peer}: ${error.message}`);
  }

  /** Looks up a peer's address every hour. While the name server fails, the last known address stays in use. */
  async #resolve(peer: string, peerAddress: ResolvedPeer): Promise<void> {
    const { host } = peerAddress;
    // An IPv6 socket also reaches IPv4 addresses, in their mapped form. An IPv4 socket reaches IPv4 only.
    const family = isIPv6(this.#options.host) ? 0 : 4;
    let again = LOOK_UP_AGAIN_MS;
    try {
      const { address } = isIP(host) === 0 ? await lookup(host, { family }) : { address: host };
      peerAddress.address = family === 0 && isIPv4(address) ? `::ffff:${address}` : address;
    } catch (error) {
      again = REBIND_MS;
      peerAddress.unresolved = error as Error;
    }
    if (this.#closed || isIP(host) !== 0 || this.#addresses.get(peer) !== peerAddress) return;
    peerAddress.timer = setTimeout(() => void this.#resolve(peer, peerAddress), again);
  }

  #bind(): void {
    this.#rebind = null;
    const { host, port } = this.#options;
    const socket = createSocket({ type: isIPv6(host) ? 'udp6' : 'udp4', lookup: lookupOfNames });
    socket.on('error', (error) => {
      // `close` has already closed this socket.
      if (this.#socket !== socket) return;
      socket.close();
      this.#socket = null;
      if (!this.#failed) this.#options.onFailure(`UDP ${host}:${port}: ${error.message}`);
      this.#failed = true;
      this.#rebind = setTimeout(() => this.#bind(), REBIND_MS);
    });
    socket.on('listening', () => (this.#failed = false));
    socket.on('message', (bytes, from) => this.#onDatagram(readMono(), bytes, from));
    this.#socket = socket;
    socket.bind({ address: host, port });
  }

  #onDatagram(arrived: MonoNs, bytes: Uint8Array, from: RemoteInfo): void {
    // Ignore a datagram replayed from port 0: Node throws when asked to reply to that port.
    if (from.port === 0) return;
    const packet = decodePeerPacket(bytes);
    if (packet === null) return;
    const found = this.#authenticate(packet, bytes);
    if (found === null || !found.use.isNew(packet.number)) return;
    switch (packet.kind) {
      case 'request':
        this.#respond(found.use, packet, arrived, from);
        this.#options.onAsked(found.peer);
        return;
      case 'response':
        this.#onResponse(found.peer, packet, arrived);
    }
  }

  /** The peer and key under which the datagram's MAC verifies; null if there is none. */
  #authenticate(packet: PeerPacket, bytes: Uint8Array): { peer: string; use: KeyUse } | null {
    for (const [peer, uses] of this.#keys) {
      for (const use of uses) {
        if (use.key.id !== packet.keyId) continue;
        const tag = aesCmac(use.key.incoming, bytes.subarray(0, PEER_PACKET_COVERED));
        if (timingSafeEqual(tag, bytes.subarray(PEER_PACKET_COVERED))) return { peer, use };
      }
    }
    return null;
  }

  #respond(use: KeyUse, request: PeerPacket, arrived: MonoNs, from: RemoteInfo): void {
    const { stampAt } = this.#options;
    const bytes = this.#encodeAuthenticated(use, {
      kind: 'response',
      nonce: request.nonce,
      received: stampAt(arrived),
      sent: stampAt(readMono()),
    });
    this.#send(bytes, from.address, from.port, () => undefined);
  }

  #onResponse(peer: string, { nonce, ...packet }: PeerPacket, m4: MonoNs): void {
    const request = this.#pending.get(nonce);
    if (request?.peer !== peer) return;
    this.#pending.delete(nonce);
    const { received, sent, state, disputed, epoch } = packet;
    this.#options.onAnswer(peer, request.round, {
      m1: request.m1,
      m4,
      received,
      sent,
      state,
      disputed,
      epoch,
      ratePpb: BigInt(packet.ratePpb),
      rhoPpb: BigInt(packet.rhoPpb),
    });
  }

  #encodeAuthenticated(
    use: KeyUse,
    part: Pick<PeerPacket, 'kind' | 'nonce' | 'received' | 'sent'>,
  ): Uint8Array {
    const { state, disputed, epoch, ratePpb, rhoPpb } = this.#options.ownState();
    const covered = encodePeerPacket({
      state,
      disputed,
      keyId: use.key.id,
      number: use.nextNumber(),
      epoch,
      ratePpb: Number(ratePpb),
      rhoPpb: Math.min(Number(rhoPpb), MAX_PPB),
      ...part,
    });
    const bytes = new Uint8Array(PEER_PACKET_BYTES);
    bytes.set(covered);
    bytes.set(aesCmac(use.key.outgoing, covered), PEER_PACKET_COVERED);
    return bytes;
  }

  /** A datagram that cannot be sent counts as lost. */
  #send(bytes: Uint8Array, address: string, port: number, done: (error: Error | null) => void): void {
    this.#socket?.send(bytes, port, address, done);
  }

  #expireRequests(): void {
    const now = readMono();
    for (const [nonce, { m1 }] of this.#pending) {
      if (now - m1 > REQUEST_TIMEOUT_NS) this.#pending.delete(nonce);
    }
  }
}
