/**
 * How the Merkle tree of the audit log is cut into pieces, for the code that stores, serves or exports the
 * tree. The layout is that of C2SP tlog-tiles.
 *
 * An *entry bundle* holds 256 leaves. A *tile* of level 0 holds the hashes of those 256 leaves. A tile of
 * level 1 holds the root hashes of 256 full tiles of level 0, and so on: a tile of level L holds 256 nodes of
 * height 8·L. For example, a tree of 600 leaves has two full tiles and a partial tile of 88 hashes at level
 * 0, and a partial tile of 2 hashes at level 1.
 *
 * These numbers are part of the stored format, and cannot be configured.
 *
 * @see https://c2sp.org/tlog-tiles
 */

import type { TreeSize } from './types.js';

/** Hashes per tile, leaves per entry bundle. */
export const TILE_WIDTH = 256;
/** Tree levels that one tile spans. */
export const TILE_HEIGHT = 8;
/** An entry bundle stores the length of each leaf in 16 bits. */
export const MAX_LEAF_BYTES = 0xffff;
export const MAX_BUNDLE_BYTES = TILE_WIDTH * (2 + MAX_LEAF_BYTES);
/** The highest tile level that a tree with fewer than 2^53 leaves can have. */
export const MAX_TILE_LEVEL = 6;

export interface TileRef {
  readonly level: number;
  readonly index: number;
}

/** How many nodes of height 8·level a tree of this size has. */
export function nodesAtLevel(size: TreeSize, level: number): number {
  return Math.floor(size / TILE_WIDTH ** level);
}

/** How many full tiles a tree of this size has at a level. Level 0 counts the full entry bundles as well. */
export function fullTiles(size: TreeSize, level: number): number {
  return nodesAtLevel(size, level + 1);
}

/** How many hashes the partial tile at the right edge holds; 0 when there is none. */
export function partialWidth(size: TreeSize, level: number): number {
  return nodesAtLevel(size, level) % TILE_WIDTH;
}

/**
 * The tiles that become full together with this entry bundle, the lowest first. For example, bundle 255
 * completes tile 255 of level 0 and tile 0 of level 1.
 */
export function tilesWith(bundle: number): readonly TileRef[] {
  const tiles: TileRef[] = [];
  for (let level = 0, count = bundle + 1; Number.isInteger(count); level++, count /= TILE_WIDTH)
    tiles.push({ level, index: count - 1 });
  return tiles;
}

/** The path of a tile, `tile/<L>/<N>[.p/<W>]`. Only a partial tile has its width in the path. */
export function tilePath(level: number, index: number, width: number = TILE_WIDTH): string {
  return `tile/${level}/${indexPath(index)}${widthSuffix(width)}`;
}

/** The path of an entry bundle, `tile/entries/<N>[.p/<W>]`. */
export function entriesPath(index: number, width: number = TILE_WIDTH): string {
  return `tile/entries/${indexPath(index)}${widthSuffix(width)}`;
}

/**
 * Writes an index in groups of three digits, each but the last with the prefix `x`. For example, 1234067 is
 * `x001/x234/067`.
 */
function indexPath(index: number): string {
  let path = (index % 1000).toString().padStart(3, '0');
  for (let rest = Math.floor(index / 1000); rest > 0; rest = Math.floor(rest / 1000)) {
    path = `x${(rest % 1000).toString().padStart(3, '0')}/${path}`;
  }
  return path;
}

function widthSuffix(width: number): string {
  return width === TILE_WIDTH ? '' : `.p/${width}`;
}

/** Encodes an entry bundle: for each leaf, its length in 16 bits (big-endian), and then the leaf. */
export function encodeBundle(leaves: readonly Uint8Array[]): Uint8Array {
  const bundle = new Uint8Array(leaves.reduce((length, leaf) => length + 2 + leaf.length, 0));
  let at = 0;
  for (const leaf of leaves) {
    if (leaf.length > MAX_LEAF_BYTES)
      throw new RangeError(`a leaf of ${leaf.length} bytes does not fit a bundle`);
    bundle[at++] = leaf.length >>> 8;
    bundle[at++] = leaf.length;
    bundle.set(leaf, at);
    at += leaf.length;
  }
  return bundle;
}

/**
 * The leaves of a bundle, which share the bundle's memory. Null if the stated lengths do not fill the bundle
 * exactly.
 */
export function decodeBundle(bundle: Uint8Array): Uint8Array[] | null {
  const leaves: Uint8Array[] = [];
  let at = 0;
  while (at < bundle.length) {
    const high = bundle[at];
    const low = bundle[at + 1];
    if (high === undefined || low === undefined) return null;
    const end = at + 2 + high * 0x100 + low;
    if (end > bundle.length) return null;
    leaves.push(bundle.subarray(at + 2, end));
    at = end;
  }
  return leaves;
}
