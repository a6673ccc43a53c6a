/**
 * The ledger is one node's copy of the audit log: a Merkle tree whose leaves are the records. The node
 * appends records while it applies Raft entries, and asks the ledger for the proofs that TSAs and auditors
 * need. The ledger itself writes nothing to disk. Its owner (src/node/core/replica.ts) collects what must be
 * stored.
 *
 * The tree is stored in pieces (./tiles.ts): a *bundle* holds 256 leaves, and a *tile* holds 256 hashes. A
 * full piece never changes, and `takeWrites` hands it out once. The pieces at the right edge of the tree are
 * still growing, and are stored in the ledger snapshot instead. For example, a tree of 600 leaves has two
 * full bundles, and its snapshot holds the last 88 leaves.
 *
 * Invariant: the tree depends only on the appended leaves. A crash at any point leaves a snapshot, and tiles
 * that are at least as new as that snapshot. Replaying the entries after the snapshot appends the same leaves
 * and writes the same tiles again.
 */

import { concat, equalBytes } from '#base/bytes.js';
import { EMPTY_ROOT, HASH_BYTES, leafHash } from '#evidence/log/merkle.js';
import { LedgerError } from './errors.js';
import { assemble, consistencySteps, cover, inclusionSteps, type ProofStep } from './proofs.js';
import type { LedgerSnapshot, LedgerWrites } from './storage.js';
import {
  DEFAULT_LEDGER_CACHE,
  TileReader,
  forAll,
  type Done,
  type LedgerCacheOptions,
  type LedgerReader,
} from './tile-reader.js';
import { MAX_LEAF_BYTES, MAX_TILE_LEVEL, TILE_WIDTH, nodesAtLevel, partialWidth } from './tiles.js';
import { TreeEdge, foldRange } from './tree.js';
import type { LeafIndex, TreeHead, TreeSize } from './types.js';

/** Full tiles and bundles, in the order in which they became full. */
export type LedgerParts = Pick<LedgerWrites, 'bundles' | 'tiles'>;

export class Ledger {
  readonly #tree: TreeEdge;
  readonly #reader: TileReader;
  /**
   * The leaves of the bundle that is not full yet. Once full, this very array is handed out as the bundle, so
   * it must be replaced by a new array and never emptied.
   */
  #tail: Uint8Array[];
  /**
   * Leaves that are appended but not yet hashed into the tree. They are hashed when somebody needs the tree,
   * so that `append` does not wait for the hashing.
   */
  #unhashed: Uint8Array[] = [];
  #bundles: { readonly index: number; readonly leaves: readonly Uint8Array[] }[] = [];
  #tiles: { readonly level: number; readonly index: number; readonly hashes: Uint8Array }[] = [];

  private constructor(
    edge: TreeEdge,
    tail: readonly Uint8Array[],
    store: LedgerReader,
    cache: LedgerCacheOptions,
  ) {
    this.#tree = edge;
    this.#tail = [...tail];
    this.#reader = new TileReader(store, () => this.#edge(), cache);
  }

  /**
   * Restores the ledger from a snapshot, or makes an empty one. Costs at most 255 hashes per tile level, whatever the size.
   * @throws LedgerError `damaged` if the parts of the snapshot do not match each other
   */
  static restore(snapshot: LedgerSnapshot | null, store: LedgerReader, cache = DEFAULT_LEDGER_CACHE): Ledger {
    if (snapshot === null) return new Ledger(new TreeEdge(), [], store, cache);
    const fault = ledgerSnapshotFault(snapshot);
    if (fault !== null) throw new LedgerError('damaged', `image of size ${snapshot.size}: ${fault}`);
    return new Ledger(TreeEdge.restore(snapshot.size, snapshot.edge), snapshot.tail, store, cache);
  }

  get size(): TreeSize {
    return this.#tree.size + this.#unhashed.length;
  }

  head(): TreeHead {
    return { size: this.size, root: this.#edge().root() };
  }

  /**
   * Appends one leaf of at most 65,535 bytes. The bytes are kept, not copied: they must not change afterwards.
   * @throws LedgerError `outOfRange` for a longer one
   */
  append(leaf: Uint8Array): LeafIndex {
    if (leaf.length > MAX_LEAF_BYTES) {
      throw new LedgerError('outOfRange', `a leaf of ${leaf.length} bytes exceeds ${MAX_LEAF_BYTES}`);
    }
    const index = this.size;
    this.#tail.push(leaf);
    this.#unhashed.push(leaf);
    if (this.#tail.length === TILE_WIDTH) this.#completeBundle((index + 1) / TILE_WIDTH - 1);
    return index;
  }

  /**
   * Returns the tiles and bundles that became full since the last call, for the caller to store. The ledger
   * serves them from memory until the caller passes them to `written`.
   */
  takeWrites(): LedgerParts {
    this.#edge();
    const parts = { bundles: this.#bundles, tiles: this.#tiles };
    this.#bundles = [];
    this.#tiles = [];
    return parts;
  }

  /** Releases these parts from memory. Call it once the store can return them. */
  written(parts: LedgerParts): void {
    for (const { index } of parts.bundles) this.#reader.releaseBundle(index);
    for (const { level, index } of parts.tiles) this.#reader.releaseTile(level, index);
  }

  /**
   * The current ledger snapshot. The snapshot relies on all tiles and bundles that `takeWrites` has returned
   * so far, so the caller must store it in one write with those that are not stored yet.
   */
  snapshot(appliedIndex: number, appliedTime: bigint, state: Uint8Array): LedgerSnapshot {
    return {
      appliedIndex,
      appliedTime,
      size: this.size,
      edge: this.#edge().hashes(),
      tail: [...this.#tail],
      state,
    };
  }

  leaf(index: LeafIndex, done: Done<Uint8Array>): void {
    this.leaves(index, 1, (error, leaves) => {
      if (error === null) done(null, leaves?.[0]);
      else done(error);
    });
  }

  /** Leaves `start` … `start + count − 1`, each checked against the tree. */
  leaves(start: LeafIndex, count: number, done: Done<readonly Uint8Array[]>): void {
    if (!isCount(start) || !isCount(count) || start + count > this.size) {
      done(new LedgerError('outOfRange', `leaves ${start} … ${start + count - 1} of ${this.size}`));
      return;
    }
    if (count === 0) {
      done(null, []);
      return;
    }
    const first = Math.floor(start / TILE_WIDTH);
    const last = Math.floor((start + count - 1) / TILE_WIDTH);
    const full = Math.floor(this.size / TILE_WIDTH);
    const parts: (readonly Uint8Array[])[] = [];
    // Copy the tail now, because it may become a full bundle before the reads return.
    if (last >= full) parts[last - first] = [...this.#tail];
    const wanted = Array.from({ length: Math.min(last + 1, full) - first }, (_, position) => position);
    forAll(
      wanted,
      (position, next) =>
        this.#reader.bundle(first + position, (error, leaves) => {
          if (leaves !== undefined) parts[position] = leaves;
          next(error);
        }),
      (error) => {
        const skipped = start - first * TILE_WIDTH;
        if (error === null) done(null, parts.flat().slice(skipped, skipped + count));
        else done(error);
      },
    );
  }

  /** The leaves that were read or appended most recently, in no order. */
  cachedLeaves(): readonly Uint8Array[] {
    return [...this.#reader.cachedLeaves(), ...this.#tail];
  }

  /**
   * The hash that the tree holds for a leaf. With it, a caller can check a copy of the leaf without reading
   * the leaf from this ledger.
   */
  leafHash(index: LeafIndex, done: Done<Uint8Array>): void {
    if (!isCount(index) || index >= this.size) {
      done(new LedgerError('outOfRange', `leaf ${index} of ${this.size}`));
      return;
    }
    this.#prove([[{ height: 0, index }]], (error, hashes) => {
      if (error === null) done(null, hashes?.[0]);
      else done(error);
    });
  }

  /** Audit path of a leaf in the tree of `size` leaves (RFC 6962 §2.1.1). */
  inclusionProof(index: LeafIndex, size: TreeSize, done: Done<readonly Uint8Array[]>): void {
    if (!isCount(index) || !isCount(size) || index >= size || size > this.size) {
      done(new LedgerError('outOfRange', `leaf ${index} in a tree of ${size}, of ${this.size}`));
      return;
    }
    this.#prove(inclusionSteps(index, size), done);
  }

  /** Proof that the tree of `first` leaves is a prefix of the tree of `second` (RFC 6962 §2.1.2); 1 ≤ first ≤ second. */
  consistencyProof(first: TreeSize, second: TreeSize, done: Done<readonly Uint8Array[]>): void {
    if (!isCount(first) || !isCount(second) || first < 1 || first > second || second > this.size) {
      done(new LedgerError('outOfRange', `sizes ${first} and ${second}, of ${this.size}`));
      return;
    }
    this.#prove(consistencySteps(first, second), done);
  }

  /** The concatenated hashes of a tile: 256 of them, or fewer for the partial tile at the right edge (C2SP tlog-tiles). */
  tile(level: number, index: number, done: Done<Uint8Array>): void {
    const nodes = nodesAtLevel(this.size, level);
    if (!isCount(level) || !isCount(index) || level > MAX_TILE_LEVEL || index * TILE_WIDTH >= nodes) {
      done(new LedgerError('outOfRange', `tile ${level}/${index} in a tree of ${this.size}`));
      return;
    }
    if ((index + 1) * TILE_WIDTH > nodes) {
      done(null, concat(this.#edge().hashes()[level] ?? []));
      return;
    }
    this.#reader.tile(level, index, (error, tile) => {
      if (error !== null || tile === undefined) done(error);
      else done(null, tile.hashes());
    });
  }

  /** The head of the tree when it had `size` leaves. */
  headAt(size: TreeSize, done: Done<TreeHead>): void {
    if (!isCount(size) || size > this.size) {
      done(new LedgerError('outOfRange', `size ${size}, of ${this.size}`));
      return;
    }
    if (size === 0) {
      done(null, { size, root: EMPTY_ROOT });
      return;
    }
    if (size === this.size) {
      done(null, this.head());
      return;
    }
    const range = cover(0, size);
    this.#reader.nodes(range, (error, hashOf) => {
      if (error !== null || hashOf === undefined) done(error);
      else done(null, { size, root: foldRange(range.map(hashOf), null) as Uint8Array });
    });
  }

  /**
   * The right edge of the tree, after hashing all appended leaves into it. Tiles that this completes are queued for
   * writing.
   */
  #edge(): TreeEdge {
    const leaves = this.#unhashed;
    if (leaves.length === 0) return this.#tree;
    this.#unhashed = [];
    for (const leaf of leaves) {
      this.#tree.append(leafHash(leaf), (level, index, tile) => {
        this.#tiles.push({ level, index, hashes: tile.hashes() });
        this.#reader.holdTile(level, index, tile);
      });
    }
    return this.#tree;
  }

  #prove(steps: readonly ProofStep[], done: Done<readonly Uint8Array[]>): void {
    this.#reader.nodes(steps.flat(), (error, hashOf) => {
      if (error !== null || hashOf === undefined) done(error);
      else done(null, assemble(steps, hashOf));
    });
  }

  #completeBundle(index: number): void {
    this.#bundles.push({ index, leaves: this.#tail });
    this.#reader.holdBundle(index, this.#tail);
    this.#tail = [];
  }
}

/**
 * Describes what is inconsistent in a ledger snapshot, or returns null. Each level of the right edge must
 * have as many hashes as the tree size implies, and the leaves of the tail must have the hashes of the lowest
 * level.
 */
export function ledgerSnapshotFault(snapshot: LedgerSnapshot): string | null {
  if (!isCount(snapshot.size)) return 'not a size';
  for (let level = 0; level <= MAX_TILE_LEVEL; level++) {
    const hashes = snapshot.edge[level] ?? [];
    if (hashes.length !== partialWidth(snapshot.size, level))
      return `edge of level ${level} has a wrong width`;
    if (hashes.some((hash) => hash.length !== HASH_BYTES)) return `edge of level ${level} holds a wrong hash`;
    if (nodesAtLevel(snapshot.size, level) > 0 !== level in snapshot.edge)
      return 'the edge has a wrong height';
  }
  const lowest = snapshot.edge[0] ?? [];
  if (snapshot.tail.length !== lowest.length) return 'the tail has a wrong length';
  const wrong = snapshot.tail.findIndex(
    (leaf, position) => !equalBytes(leafHash(leaf), lowest[position] as Uint8Array),
  );
  return wrong === -1 ? null : `leaf ${wrong} of the tail is not the one in the tree`;
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
