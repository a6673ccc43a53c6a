/**
 * Key agreement for the clock datagrams of two nodes. Each node generates an ephemeral P-256 key and sends its public half over
 * the mutually authenticated network between nodes. Both derive the same keys from the shared secret (ECDH, then HKDF-SHA-256,
 * RFC 5869). Nothing secret is sent, stored or logged. A new key is generated every hour and the old one is discarded, so that
 * a key which leaks later authenticates nothing any more.
 *
 * An offer is a CBOR map {v, key, have}: the sender's public key, and the first 8 octets of SHA-256 over the receiver's public
 * key as the sender knows it (empty if it knows none). Offers may get lost; they are repeated until both nodes hold both keys.
 */

import { createECDH, createHash, hkdfSync, type ECDH } from 'node:crypto';
import { requireAllowed } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeMap, orNull } from '#base/cbor-reader.js';

/** The two keys of a pair of nodes, one per direction, from the point of view of one of them. AES-128. */
export interface PeerKey {
  /** Key id, the same on both nodes. */
  readonly id: number;
  readonly outgoing: Uint8Array;
  readonly incoming: Uint8Array;
  /** The peer is known to hold this key too. */
  readonly shared: boolean;
}

export interface PeerKeyOptions {
  readonly cluster: string;
  readonly node: string;
  readonly peers: readonly string[];
  /** Sends to one peer over the authenticated network. The message may get lost. */
  readonly send: (to: string, offer: Uint8Array) => void;
  /** The keys of a pair have changed; newest first. */
  readonly onKeys: (peer: string, keys: readonly PeerKey[]) => void;
  /** Interval of key rotation in milliseconds; default one hour. */
  readonly rotateEveryMs?: number;
}

const OFFER_VERSION = 1;
const POINT_BYTES = 65;
const HAVE_BYTES = 8;
const KEY_BYTES = 16;
const DOMAIN = 'taa peer clock v1';
const ROTATE_MS = 3_600_000;
const REPEAT_MS = 250;
const ANSWER_MS = 1_000;
/** Interval of offers after the agreement, in case the peer has restarted. */
const REMIND_MS = 10_000;

interface Pair {
  readonly peer: string;
  /** The peer's public key. */
  theirs: Uint8Array | null;
  /** Fingerprint of our public key as the peer holds it, from its newest offer. */
  theyHave: Uint8Array;
  keys: readonly PeerKey[];
  offeredAt: number;
}

export interface KeyOffer {
  readonly key: Uint8Array;
  readonly have: Uint8Array;
}

export function encodeOffer({ key, have }: KeyOffer): Uint8Array {
  return encode({ v: OFFER_VERSION, key, have });
}

/** Null for anything that is not an offer. */
export function decodeOffer(bytes: Uint8Array): KeyOffer | null {
  return orNull(() =>
    decodeMap(
      bytes,
      'offer',
      (reader) => {
        const version = reader.uint('v');
        const key = reader.bytes('key', { length: POINT_BYTES });
        const have = reader.bytes('have', { max: HAVE_BYTES });
        return version === OFFER_VERSION ? { key, have } : null;
      },
      { maxBytes: 256, maxDepth: 2 },
    ),
  );
}

const fingerprintOf = (key: Uint8Array): Uint8Array =>
  new Uint8Array(createHash('sha256').update(key).digest().subarray(0, HAVE_BYTES));

const nextOfferAt = ({ keys, offeredAt }: Pair): number =>
  offeredAt + (keys[0]?.shared === true ? REMIND_MS : REPEAT_MS);

export class PeerKeyAgreement {
  readonly #options: PeerKeyOptions;
  readonly #pairs = new Map<string, Pair>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  #own: ECDH;
  #public: Uint8Array;
  #madeAt = 0;

  constructor(options: PeerKeyOptions) {
    requireAllowed('ecdh-p256', 'key-agreement');
    requireAllowed('hmac-sha-256', 'key-agreement');
    requireAllowed('aes-128-cmac', 'mac');
    this.#options = options;
    [this.#own, this.#public] = newKey();
    this.#madeAt = performance.now();
    this.setPeers(options.peers);
  }

  /** Sets the peers to agree on keys with. Peers that stay keep their keys. */
  setPeers(peers: readonly string[]): void {
    for (const name of this.#pairs.keys()) if (!peers.includes(name)) this.#pairs.delete(name);
    for (const peer of peers) {
      if (this.#pairs.has(peer)) continue;
      const unknown = { theirs: null, theyHave: new Uint8Array(0), keys: [] };
      this.#pairs.set(peer, { peer, ...unknown, offeredAt: Number.NEGATIVE_INFINITY });
    }
    this.#schedule();
  }

  receive(from: string, bytes: Uint8Array): void {
    const pair = this.#pairs.get(from);
    const offer = pair === undefined ? null : decodeOffer(bytes);
    if (pair === undefined || offer === null) return;
    const known = pair.theirs !== null && equalBytes(pair.theirs, offer.key);
    pair.theyHave = offer.have;
    pair.theirs = offer.key;
    this.#updateKeys(pair);
    // Reply at once if the peer lacks our key or cannot know yet that we hold its key. `offeredRecently` prevents endless replies.
    const offeredRecently = performance.now() - pair.offeredAt < ANSWER_MS;
    if (!known || !equalBytes(offer.have, fingerprintOf(this.#public)) || !offeredRecently) this.#offer(pair);
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  get #rotationAt(): number {
    return this.#madeAt + (this.#options.rotateEveryMs ?? ROTATE_MS);
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    const due = Math.min(this.#rotationAt, ...[...this.#pairs.values()].map(nextOfferAt));
    this.#timer = setTimeout(() => this.#tick(), Math.max(1, Math.ceil(due - performance.now()))).unref();
  }

  #tick(): void {
    const now = performance.now();
    const rotates = now >= this.#rotationAt;
    if (rotates) {
      [this.#own, this.#public] = newKey();
      this.#madeAt = now;
    }
    for (const pair of this.#pairs.values()) {
      if (rotates) this.#updateKeys(pair);
      if (rotates || now >= nextOfferAt(pair)) this.#offer(pair);
    }
    this.#schedule();
  }

  #offer(pair: Pair): void {
    pair.offeredAt = performance.now();
    const have = pair.theirs === null ? new Uint8Array(0) : fingerprintOf(pair.theirs);
    this.#options.send(pair.peer, encodeOffer({ key: this.#public, have }));
  }

  /** Keeps the newest key of the pair and the two before it: the peer may not have heard of the last two changes yet. */
  #updateKeys(pair: Pair): void {
    if (pair.theirs === null) return;
    const made = this.#deriveKey(pair.peer, pair.theirs);
    // The point is not on the curve: no honest peer sends such an offer.
    if (made === null) return;
    const shared = equalBytes(pair.theyHave, fingerprintOf(this.#public));
    const before = pair.keys.filter(({ id }) => id !== made.id);
    // Until the peer holds the newest key, keys that both hold stay in use.
    const kept = (shared ? before : before.filter((key) => key.shared)).slice(0, 2);
    const newest = pair.keys.find(({ id }) => id === made.id);
    if (newest?.shared === shared) return;
    pair.keys = [{ ...made, shared }, ...kept];
    this.#options.onKeys(pair.peer, pair.keys);
  }

  #deriveKey(peer: string, theirs: Uint8Array): Omit<PeerKey, 'shared'> | null {
    const { cluster, node } = this.#options;
    let secret: Uint8Array;
    try {
      secret = this.#own.computeSecret(theirs);
    } catch {
      return null;
    }
    const [first, second] = [this.#public, theirs].sort((a, b) => Buffer.compare(a, b));
    const salt = createHash('sha256')
      .update(`${DOMAIN}\0${cluster}\0`)
      .update(first as Uint8Array)
      .update(second as Uint8Array)
      .digest();
    const derive = (what: string, length: number): Uint8Array =>
      new Uint8Array(hkdfSync('sha256', secret, salt, `${DOMAIN} ${what}`, length));
    return {
      id: new DataView(derive('id', 4).buffer).getUint32(0),
      outgoing: derive(`${node}>${peer}`, KEY_BYTES),
      incoming: derive(`${peer}>${node}`, KEY_BYTES),
    };
  }
}

function newKey(): [ECDH, Uint8Array] {
  const own = createECDH('prime256v1');
  return [own, new Uint8Array(own.generateKeys())];
}
