/**
 * Exchanges the UDP datagrams with which the nodes compare their clocks. A node asks its peers and answers them here, in the clock's own
 * thread.
 *
 * Every datagram carries three protections. An AES-CMAC proves the sender, with a key for this pair and direction (peer-keys.ts). A sequence
 * number under that key lets the receiver drop replays. A random nonce ties a response to one request. A datagram that fails a check has no
 * effect, and no response goes to a sender that has not proved that it holds the key.
 *
 * The comparison rests on four time stamps. The asking node takes m1 right before its request leaves, and m4 as soon as the response arrives.
 * The peer takes `received` as soon as the request arrives, and `sent` before the response leaves.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { RemoteInfo, Socket } from 'node:dgram';
import { isIPv4 } from 'node:net';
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
import { messageOf } from '#base/thrown.js';
import { addressText } from '#platform/wire/host-port.js';
import { openEachAddress } from '#platform/wire/listen-addresses.js';
import { openDatagramPort, type DatagramPort } from './datagram-port.js';
import { aesCmac } from './mac.js';
import { readMono } from './monotonic.js';
import { PeerAddress } from './routes/peer-address.js';
import type { PeerKey } from './peer-keys.js';
import { canSend, SourcePort } from './routes/source-port.js';

/** A request without a response is forgotten after this time; a later response is ignored. */
const REQUEST_TIMEOUT_NS = 1_000_000_000n;
/** How far a reordered datagram may lag behind the newest number of its key. */
const REPLAY_WINDOW = 64n;
const REBIND_MS = 5_000;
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
  /** The socket could not be bound, or nothing can be sent to a peer. Retries go on by themselves. */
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

interface Destination {
  readonly address: PeerAddress;
  readonly source: SourcePort;
  /** Requests in a row that could not be sent. */
  unsent: number;
}

interface PendingPeerRequest {
  readonly peer: string;
  readonly round: number;
  readonly m1: MonoNs;
}

export class PeerSocket {
  readonly #options: PeerSocketOptions;
  readonly #keys = new Map<string, readonly KeyUse[]>();
  readonly #pending = new Map<bigint, PendingPeerRequest>();
  /** One for each address of this node's host name; none until they are open. */
  #ports: readonly DatagramPort[] = [];
  #rebind: NodeJS.Timeout | undefined;
  readonly #destinations = new Map<string, Destination>();
  #closed = false;

  constructor(options: PeerSocketOptions) {
    this.#options = options;
    void this.#bind();
    this.setPeers(options.peers);
  }

  /** The peers from now on, with their addresses. The keys of all others are dropped. */
  setPeers(peers: PeerSocketOptions['peers']): void {
    for (const name of this.#destinations.keys())
      if (!peers.some((peer) => peer.name === name)) this.#drop(name);
    for (const peer of peers) {
      const known = this.#destinations.get(peer.name)?.address;
      if (known?.host === peer.host && known.port === peer.port) continue;
      const address = new PeerAddress(peer, readMono());
      this.#destinations.set(peer.name, { address, source: new SourcePort(), unsent: 0 });
    }
  }

  #drop(name: string): void {
    this.#destinations.delete(name);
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
      const to = this.#destinations.get(peer);
      if (use !== undefined && to !== undefined) this.#askPeer(round, peer, use, to);
    }
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#rebind);
    for (const port of this.#ports) port.close();
    this.#ports = [];
  }

  #askPeer(round: number, peer: string, use: KeyUse, to: Destination): void {
    const [anyPort] = this.#ports;
    if (anyPort === undefined) return;
    const address = to.address.forRequest(readMono(), (each) =>
      this.#ports.some((port) => canSend(port, each)),
    );
    if (typeof address !== 'string') {
      if (address !== null) this.#onSendResult(peer, to, address);
      return;
    }
    // If no port can reach the peer, the kernel's refusal tells the operator why.
    const { socket, family } =
      to.source.choose(this.#ports, { host: address, port: to.address.port }, readMono()) ?? anyPort;
    // An IPv6 socket on [::] also reaches IPv4 addresses, in their mapped form.
    const target = family === 6 && isIPv4(address) ? `::ffff:${address}` : address;
    const nonce = randomBytes(8).readBigUInt64BE();
    const bytes = this.#encodeAuthenticated(use, {
      kind: 'request',
      nonce,
      received: ZERO_STAMP,
      sent: this.#options.stampAt(readMono()),
    });
    this.#pending.set(nonce, { peer, round, m1: readMono() });
    socket.send(bytes, to.address.port, target, (error) => this.#onSendResult(peer, to, error));
  }

  #onSendResult(peer: string, to: Destination, error: Error | null): void {
    to.unsent = error === null ? 0 : to.unsent + 1;
    if (error !== null && to.unsent === SEND_FAILURES_TO_REPORT)
      this.#options.onFailure(`${peer}: ${error.message}`);
  }

  /** Tries until it succeeds, and reports only the first failure. */
  async #bind(isRetry = false): Promise<void> {
    try {
      this.#ports = await openEachAddress(this.#options, openDatagramPort);
    } catch (error) {
      if (this.#closed) return;
      if (!isRetry) this.#options.onFailure(`UDP ${addressText(this.#options)}: ${messageOf(error)}`);
      this.#rebind = setTimeout(() => void this.#bind(true), REBIND_MS);
    }
    for (const { socket } of this.#ports)
      socket.on('message', (bytes, from) => this.#onDatagram(readMono(), bytes, from, socket));
    if (this.#closed) this.close();
  }

  #onDatagram(arrived: MonoNs, bytes: Uint8Array, from: RemoteInfo, socket: Socket): void {
    // Ignore a datagram replayed from port 0: Node throws when asked to reply to that port.
    if (from.port === 0) return;
    const packet = decodePeerPacket(bytes);
    if (packet === null) return;
    const found = this.#authenticate(packet, bytes);
    if (found === null || !found.use.isNew(packet.number)) return;
    switch (packet.kind) {
      case 'request':
        this.#respond(found.use, packet, arrived, from, socket);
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

  #respond(use: KeyUse, request: PeerPacket, arrived: MonoNs, from: RemoteInfo, socket: Socket): void {
    const { stampAt } = this.#options;
    const bytes = this.#encodeAuthenticated(use, {
      kind: 'response',
      nonce: request.nonce,
      received: stampAt(arrived),
      sent: stampAt(readMono()),
    });
    socket.send(bytes, from.port, from.address);
  }

  #onResponse(peer: string, { nonce, ...packet }: PeerPacket, m4: MonoNs): void {
    const request = this.#pending.get(nonce);
    if (request?.peer !== peer) return;
    this.#pending.delete(nonce);
    this.#destinations.get(peer)?.address.answered();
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

  #expireRequests(): void {
    const now = readMono();
    for (const [nonce, { m1 }] of this.#pending) {
      if (now - m1 > REQUEST_TIMEOUT_NS) this.#pending.delete(nonce);
    }
  }
}
