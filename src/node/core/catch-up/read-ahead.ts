/**
 * Keeps several requests of a bulk transfer from a peer in flight, so that the peer, the network and this node work at the same time. The
 * transfer still takes one response after the other (./bulk-request.ts): when it asks for a piece, the request has usually been sent
 * already, and the response waits here. Nothing that waits here has been checked.
 *
 * The number of requests in flight begins at one, and grows only while responses come promptly. On a slow line, further requests would only
 * delay the heartbeats that share the line.
 */

import { hexOf } from '#base/bytes.js';
import { NS_PER_MS, type MonoNs } from '#base/time/types.js';
import type { BulkPeers } from './bulk-request.js';
import { encodeSnapshotMessage, type SnapshotMessage } from './snapshot-messages.js';

/** With compressed bundles of 50 kB, this fills 300 Mbit/s at a round trip of 20 ms. */
export const MAX_IN_FLIGHT = 16;
/** The most that waits behind the answer which is needed next, whatever a peer sends. */
export const MAX_WAITING_BYTES = 4 << 20;
const PROMPT = 500n * NS_PER_MS;
/** About the memory that a piece takes besides its bytes. */
const PIECE_OVERHEAD = 128;

interface Asked {
  readonly request: SnapshotMessage;
  readonly place: string | null;
  readonly at: MonoNs;
  answer: SnapshotMessage | null;
  bytes: number;
}

export class ReadAhead {
  readonly #net: Pick<BulkPeers, 'send' | 'mono'>;
  readonly #following: (request: SnapshotMessage) => SnapshotMessage | null;
  readonly #deliver: (from: string, answer: SnapshotMessage) => void;
  #peer: string | null = null;
  /** The requests to `#peer` whose answers were not delivered yet, in the order of the transfer. */
  #asked: Asked[] = [];
  /** Whether the transfer waits for the answer to the first of them. */
  #isAwaited = false;
  #window = 1;

  /** @param following the request that will follow a complete answer to this one; null if that is not known yet */
  constructor(
    net: Pick<BulkPeers, 'send' | 'mono'>,
    following: (request: SnapshotMessage) => SnapshotMessage | null,
    deliver: (from: string, answer: SnapshotMessage) => void,
  ) {
    this.#net = net;
    this.#following = following;
    this.#deliver = deliver;
  }

  /** Sends the request unless it is in flight, and as many of the following ones as the window allows. @returns as `BulkPeers.send` */
  send(to: string, request: SnapshotMessage): boolean {
    if (to !== this.#peer) this.reset();
    this.#peer = to;
    const place = placeOf(request);
    const known = this.#asked.findIndex((asked) => asked.place === place);
    this.#asked = known === -1 ? [] : this.#asked.slice(known);
    while (this.#asked.length < this.#window) {
      const last = this.#asked.at(-1);
      const next = last === undefined ? request : this.#following(last.request);
      if (next === null || !this.#net.send(to, encodeSnapshotMessage(next))) break;
      this.#asked.push({ request: next, place: placeOf(next), at: this.#net.mono(), answer: null, bytes: 0 });
    }
    return this.#asked.length > 0;
  }

  /** Delivers the answer to the request that was last passed to `send`: at once if it is here, otherwise when it arrives. */
  deliverNext(): void {
    const answer = this.#asked[0]?.answer ?? null;
    this.#isAwaited = answer === null;
    if (answer === null || this.#peer === null) return;
    this.#asked.shift();
    this.#deliver(this.#peer, answer);
  }

  /** @returns false if the message answers none of the requests in flight */
  receive(from: string, message: SnapshotMessage): boolean {
    const at = from === this.#peer ? this.#indexOfRequest(message) : -1;
    const asked = this.#asked[at];
    if (asked === undefined) return false;
    asked.answer = message;
    asked.bytes = bytesOf(message);
    const isPrompt = this.#net.mono() - asked.at < PROMPT;
    const wanted = isPrompt ? this.#window + 1 : this.#window >> 1;
    this.#window = Math.max(1, Math.min(wanted, MAX_IN_FLIGHT, Math.floor(MAX_WAITING_BYTES / asked.bytes)));
    // What does not fit is requested again later.
    const waitingBytes = this.#asked.slice(1).reduce((sum, { bytes }) => sum + bytes, 0);
    if (at > 0 && waitingBytes > MAX_WAITING_BYTES) this.#asked.length = at;
    if (this.#isAwaited) this.deliverNext();
    return true;
  }

  /** Forgets the requests in flight and their answers, because the peer has failed. */
  reset(): void {
    this.#asked = [];
    this.#isAwaited = false;
    this.#window = 1;
  }

  /** A refusal names no place. Peers answer roughly in order, and a wrong guess only means that another peer is asked too early. */
  #indexOfRequest(message: SnapshotMessage): number {
    const place = placeOf(message);
    return this.#asked.findIndex(
      (asked) =>
        asked.answer === null &&
        (message.kind === 'none' ? message.to === asked.request.kind : place === asked.place),
    );
  }
}

/** The same for a request and its answer; null for a message that is not about the ledger. */
function placeOf(message: SnapshotMessage): string | null {
  switch (message.kind) {
    case 'askTiles':
    case 'tiles':
      return `tile ${message.level}/${message.index}`;
    case 'askBundles':
    case 'askCompressedBundle':
    case 'bundles':
    case 'compressedBundle':
      return `bundle ${message.index}`;
    case 'askBodies':
    case 'bodies':
      return `bodies ${hexOf(message.after)}`;
    default:
      return null;
  }
}

const bytesOf = (answer: SnapshotMessage): number =>
  piecesOf(answer).reduce((sum, piece) => sum + piece.length + PIECE_OVERHEAD, PIECE_OVERHEAD);

function piecesOf(answer: SnapshotMessage): readonly Uint8Array[] {
  switch (answer.kind) {
    case 'tiles':
      return answer.tiles;
    case 'bundles':
      return answer.bundles;
    case 'compressedBundle':
      return [answer.bytes];
    case 'bodies':
      return answer.bodies.map(({ bytes }) => bytes);
    default:
      return [];
  }
}
