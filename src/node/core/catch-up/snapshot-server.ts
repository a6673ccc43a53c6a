/**
 * Serves lagging peers with the latest snapshots of the replicated state, and with the tiles, bundles and bodies of the ledger. A snapshot
 * is kept whenever the state machine records a digest of its state. Each request gets one response. The server remembers only which snapshot
 * each peer is pulling.
 *
 * A node that lacks some old records serves the rest, so that ledgers with different gaps complete each other.
 */

import type { Ledger } from '#audit/ledger.js';
import type { LedgerStore } from '#audit/storage.js';
import { encodeBundle, fullTiles } from '#audit/tiles.js';
import type { RaftLogStore } from '#raft/storage.js';
import { logIndex } from '#raft/types.js';
import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { sha256 } from '#base/crypto.js';
import { SNAPSHOT_RETENTION } from './bulk-request.js';
import { LAST_HASH } from './former-ledger.js';
import {
  encodeSnapshotMessage,
  MAX_BUNDLES,
  MAX_TILES,
  PART_BYTES,
  type SnapshotMessage,
  type SnapshotProof,
} from './snapshot-messages.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import type { PublicationProof, RecordedState } from '#audit/kept-snapshot.js';
import { encodeSnapshot } from '#audit/snapshot.js';

/** This many of the newest snapshots are kept: they wait for their checkpoint, or another node may have offered them. */
const NEWEST = 3;
/** Requests from peers cause a digest to be proposed at most this often. */
const DIGEST_INTERVAL = 2n * NS_PER_S;

interface Kept extends RecordedState {
  encoded: { readonly digest: Uint8Array; readonly bytes: Uint8Array } | null;
}

interface Pulled {
  readonly kept: Kept;
  readonly at: MonoNs;
}

export interface SnapshotServerDeps {
  readonly ledger: Ledger;
  readonly store: Pick<
    LedgerStore,
    'compression' | 'readTile' | 'readBundle' | 'readBodies' | 'readCheckpoint'
  >;
  readonly newest: () => { readonly size: number; readonly note: Uint8Array } | null;
  /** The membership changes up to a checkpoint of this size. */
  readonly members: (size: number) => readonly MembershipStep[];
  /**
   * This node's log: where it begins, and what is applied (nothing, while the node itself
   * takes no part). Entries that are only known to be committed do not count: they may still
   * be on their way to the disk, where those of a deposed leader may stand in their place.
   */
  readonly log: () => { readonly firstIndex: number; readonly appliedIndex: number };
  readonly readLog: RaftLogStore['read'];
  /** Whether this node's own ledger is complete. */
  readonly complete: () => boolean;
  /** Whether this node has every body. A peer takes the list of bodies for complete. */
  readonly hasBodies: () => boolean;
  readonly send: (to: string, message: Uint8Array) => void;
  /** Called when a peer needs a snapshot and none is proven, so that a digest is recorded. */
  readonly wanted: () => void;
  readonly mono: () => MonoNs;
}

export class SnapshotServer {
  readonly #deps: SnapshotServerDeps;
  #kept: readonly Kept[] = [];
  /** By peer: the snapshot of which it was last sent a part. */
  readonly #pulled = new Map<string, Pulled>();
  #wantedAt: bigint | null = null;

  constructor(deps: SnapshotServerDeps) {
    this.#deps = deps;
  }

  /**
   * The newest proven snapshot is kept, however many come after it: while too few nodes can sign, no later one will
   * be proven, and a node that is missing may need just this one to sign again. One that a peer is pulling is kept,
   * too: over a slow line several newer ones may appear before the transfer ends, and it would start over for ever.
   */
  keep(recorded: RecordedState): void {
    const now = this.#deps.mono();
    for (const [peer, { at }] of this.#pulled) if (now - at >= SNAPSHOT_RETENTION) this.#pulled.delete(peer);
    const pulled = [...this.#pulled.values()].map(({ kept }) => kept);
    const all = [...this.#kept, { ...recorded, encoded: null }];
    const older = all.slice(0, -NEWEST).filter((kept) => kept === this.proven || pulled.includes(kept));
    this.#kept = [...older, ...all.slice(-NEWEST)];
  }

  /** The newest snapshot that a published checkpoint proves. */
  get proven(): RecordedState | null {
    const published = this.#deps.newest()?.size ?? 0;
    return this.#kept.findLast(({ leafIndex }) => leafIndex < published) ?? null;
  }

  receive(from: string, message: SnapshotMessage): void {
    const answer = (reply: SnapshotMessage | null): void =>
      this.#deps.send(from, encodeSnapshotMessage(reply ?? { kind: 'none', to: message.kind }));
    switch (message.kind) {
      case 'askSnapshot':
        this.#offer(message.least, message.have, answer);
        return;
      case 'askPart':
        answer(this.#part(from, message.digest, message.at));
        return;
      case 'askTiles':
        this.#tiles(message.level, message.index, Math.min(message.count, MAX_TILES), answer);
        return;
      case 'askBundles':
        this.#bundles(message.index, Math.min(message.count, MAX_BUNDLES), answer);
        return;
      case 'askCompressedBundle':
        this.#compressedBundle(message.index, answer);
        return;
      case 'askBodies':
        this.#bodies(message, answer);
        return;
      case 'askEntries':
        this.#entries(message.from, answer);
        return;
      default:
        return;
    }
  }

  #offer(least: number, have: number, answer: (reply: SnapshotMessage | null) => void): void {
    const published = this.#deps.newest()?.size ?? 0;
    const kept = this.#kept.findLast(({ index, leafIndex }) => index >= least && leafIndex < published);
    if (kept === undefined) {
      this.#want(least);
      answer(null);
      return;
    }
    this.#publication(kept, (publication) => {
      this.#prefix(have, kept.size, (prefix) => {
        // Tiles may be missing while this node's own ledger is still being filled.
        if (publication === null || prefix === null) {
          answer(null);
          return;
        }
        const { digest, bytes } = encodedOf(kept);
        const { leaf, leafIndex, term } = kept;
        const proof = { leaf, leafIndex, publication, ...prefix };
        answer({ kind: 'snapshot', digest, length: bytes.length, term, have, proof });
      });
    });
  }

  #publication(kept: Kept, done: (proof: PublicationProof | null) => void): void {
    if (kept.proof !== undefined) {
      done(kept.proof);
      return;
    }
    const { ledger, members, store } = this.#deps;
    // Use the first checkpoint that proves it: after a power cut the newest one may cover leaves that are only in the log.
    store.readCheckpoint(kept.leafIndex + 1, (_error, note) => {
      const size = readCheckpoint(note ?? new Uint8Array(0))?.checkpoint.size;
      if (note === null || note === undefined || size === undefined) {
        done(null);
        return;
      }
      const steps = members(size);
      ledger.inclusionProof(kept.leafIndex, size, (_noPath, path) => {
        ledger.consistencyProof(kept.size, size, (_noProof, consistency) => {
          const changed = steps.length === 0 ? {} : { members: steps };
          done(path && consistency ? { note, path, consistency, ...changed } : null);
        });
      });
    });
  }

  /** No proof is given for an empty tree, or for one larger than the snapshot's: the requester decides. */
  #prefix(have: number, size: number, done: (proof: Pick<SnapshotProof, 'prefix'> | null) => void): void {
    if (have === 0 || have > size) {
      done({});
      return;
    }
    const { ledger } = this.#deps;
    ledger.headAt(have, (_noHead, head) => {
      ledger.consistencyProof(have, size, (_noProof, path) => {
        done(head && path ? { prefix: { root: head.root, path } } : null);
      });
    });
  }

  /** Asks for a new digest, unless a suitable snapshot only waits for its checkpoint, or one was asked for recently. */
  #want(least: number): void {
    const now = this.#deps.mono();
    const waiting = this.#kept.some(({ index }) => index >= least);
    const recently = this.#wantedAt !== null && now - this.#wantedAt < DIGEST_INTERVAL;
    if (waiting || recently) return;
    this.#wantedAt = now;
    this.#deps.wanted();
  }

  #part(to: string, digest: Uint8Array, at: number): SnapshotMessage | null {
    for (const kept of this.#kept) {
      // This includes snapshots that only another node has offered, so that the transfer can continue when that node is gone.
      const encoded = encodedOf(kept);
      if (!equalBytes(encoded.digest, digest)) continue;
      this.#pulled.set(to, { kept, at: this.#deps.mono() });
      const bytes = encoded.bytes.subarray(at, at + PART_BYTES);
      return bytes.length === 0 ? null : { kind: 'part', digest, at, bytes };
    }
    return null;
  }

  #tiles(level: number, index: number, most: number, answer: (reply: SnapshotMessage | null) => void): void {
    const tiles: Uint8Array[] = [];
    // The store throws for a position far beyond the tree, for which it has no key.
    let count = Math.min(most, fullTiles(this.#deps.ledger.size, level) - index);
    const read = (): void => {
      this.#deps.store.readTile(level, index + tiles.length, (error, hashes) => {
        if (error === null && hashes !== null && hashes !== undefined) tiles.push(hashes);
        else count = 0;
        if (tiles.length < count) read();
        else answer(tiles.length === 0 ? null : { kind: 'tiles', level, index, tiles });
      });
    };
    if (count <= 0) answer(null);
    else read();
  }

  #bundles(index: number, count: number, answer: (reply: SnapshotMessage | null) => void): void {
    const bundles: Uint8Array[] = [];
    let bytes = 0;
    const read = (): void => {
      this.#deps.store.readBundle(index + bundles.length, (error, leaves) => {
        if (error === null && leaves !== null && leaves !== undefined) {
          const bundle = encodeBundle(leaves);
          bytes += bundle.length;
          bundles.push(bundle);
        } else count = 0;
        if (bundles.length < count && bytes < PART_BYTES) read();
        else answer(bundles.length === 0 ? null : { kind: 'bundles', index, bundles });
      });
    };
    if (count === 0) answer(null);
    else read();
  }

  #compressedBundle(index: number, answer: (reply: SnapshotMessage | null) => void): void {
    const { compression } = this.#deps.store;
    if (compression === undefined) {
      this.#bundles(index, 1, answer);
      return;
    }
    compression.readBundle(index, (_error, bytes) => {
      // After an error too, because it is the ordinary read that has a damaged bundle repaired.
      if (bytes === null || bytes === undefined) this.#bundles(index, 1, answer);
      else answer({ kind: 'compressedBundle', index, bytes });
    });
  }

  #entries(from: number, answer: (reply: SnapshotMessage | null) => void): void {
    const { firstIndex, appliedIndex } = this.#deps.log();
    if (from < firstIndex) answer({ kind: 'trimmed', from, firstIndex });
    else if (from > appliedIndex) answer(null);
    else {
      this.#deps.readLog(logIndex(from), logIndex(appliedIndex), PART_BYTES, (error, entries) => {
        const some = error === null && entries !== undefined && entries.length > 0;
        answer(some ? { kind: 'entries', from, entries } : null);
      });
    }
  }

  #bodies(
    { after, size }: Extract<SnapshotMessage, { kind: 'askBodies' }>,
    answer: (reply: SnapshotMessage | null) => void,
  ): void {
    const isKnown = equalBytes(after, LAST_HASH) ? this.#deps.complete() : this.#deps.hasBodies();
    if (!isKnown || this.#deps.ledger.size < size) {
      answer(null);
      return;
    }
    this.#deps.store.readBodies(after, PART_BYTES, (error, bodies) => {
      answer(error !== null || bodies === undefined ? null : { kind: 'bodies', after, bodies });
    });
  }
}

function encodedOf(kept: Kept): { readonly digest: Uint8Array; readonly bytes: Uint8Array } {
  if (kept.encoded === null) {
    const bytes = encodeSnapshot(kept);
    kept.encoded = { digest: sha256(bytes), bytes };
  }
  return kept.encoded;
}
