/**
 * Backfill of the records that a snapshot does not contain: the order in which missing tiles, bundles and bodies are requested, and the
 * check of each. Nothing is trusted because of its sender.
 *
 * Invariant: a tile is fetched after its parent, which holds the tile's root hash; a bundle after all tiles, one of which holds the hashes
 * of its leaves; a body is named by its own hash. So everything that is stored was proven against the root of the tree.
 */

import { equalBytes } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import type { Ledger } from './ledger.js';
import type { FillPosition, LedgerOrigin } from './storage.js';
import { wrongLeaf } from './tile-reader.js';
import { MAX_TILE_LEVEL, TILE_WIDTH, decodeBundle, fullTiles } from './tiles.js';
import { FullTile } from './tree.js';
import type { DetachedBody, TreeSize } from './types.js';

const TILE_BYTES = TILE_WIDTH * HASH_BYTES;

/** Where to start in a tree of `size` leaves, if the first `present` leaves are complete already. */
export function fillStart(size: TreeSize, present: TreeSize): FillPosition {
  return atTile(MAX_TILE_LEVEL, fullTiles(present, MAX_TILE_LEVEL), size, present);
}

/** Where to continue once `count` tiles or bundles from `position` on have been stored. */
export function fillAfter(
  position: Exclude<FillPosition, { kind: 'body' }>,
  count: number,
  size: TreeSize,
  present: TreeSize,
): FillPosition {
  const index = position.index + count;
  return position.kind === 'tile' ? atTile(position.level, index, size, present) : atBundle(index, size);
}

/** How many tiles of the same level, or bundles, there are from `position` on. */
export function fillRun(position: Exclude<FillPosition, { kind: 'body' }>, size: TreeSize): number {
  return fullTiles(size, position.kind === 'tile' ? position.level : 0) - position.index;
}

/** How many of the first records are stored together with their tiles. The records after the last full bundle came with the snapshot. */
export function filledPrefix({ size, present, next }: LedgerOrigin): TreeSize {
  if (next === null || next.kind === 'body') return size;
  return next.kind === 'bundle' ? Math.max(present, next.index * TILE_WIDTH) : present;
}

/** How many records have yet to be fetched. */
export const missingRecords = (origin: LedgerOrigin): number =>
  (fullTiles(origin.size, 0) - fullTiles(filledPrefix(origin), 0)) * TILE_WIDTH;

function atTile(level: number, index: number, size: TreeSize, present: TreeSize): FillPosition {
  if (index < fullTiles(size, level)) return { kind: 'tile', level, index };
  return level === 0
    ? atBundle(fullTiles(present, 0), size)
    : atTile(level - 1, fullTiles(present, level - 1), size, present);
}

const atBundle = (index: number, size: TreeSize): FillPosition =>
  index < fullTiles(size, 0)
    ? { kind: 'bundle', index }
    : { kind: 'body', after: new Uint8Array(HASH_BYTES) };

/**
 * Checks that these hashes are the full tile at this place of the ledger's tree. Also false if the tile above cannot be
 * read.
 */
export function checkTile(
  ledger: Ledger,
  level: number,
  index: number,
  hashes: Uint8Array,
  done: (right: boolean) => void,
): void {
  if (hashes.length !== TILE_BYTES) {
    done(false);
    return;
  }
  ledger.tile(level + 1, Math.floor(index / TILE_WIDTH), (error, above) => {
    const at = (index % TILE_WIDTH) * HASH_BYTES;
    const wanted = above?.subarray(at, at + HASH_BYTES);
    done(error === null && wanted !== undefined && equalBytes(FullTile.build(hashes).root, wanted));
  });
}

/** The leaves of a full bundle, if they are those of the tree; null otherwise. */
export function checkBundle(
  ledger: Ledger,
  index: number,
  bundle: Uint8Array,
  done: (leaves: readonly Uint8Array[] | null) => void,
): void {
  const leaves = decodeBundle(bundle);
  ledger.tile(0, index, (error, hashes) => {
    const isRight = error === null && hashes !== undefined && leaves !== null;
    done(isRight && wrongLeaf(leaves, hashes) === null ? leaves : null);
  });
}

export const checkBody = ({ hash, salt, bytes }: DetachedBody): boolean =>
  equalBytes(saltedHash(salt, bytes), hash);
