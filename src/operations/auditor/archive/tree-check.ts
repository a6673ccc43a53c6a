/**
 * Checks the tiles and bundles of an archive against a signed root, and names each file that is wrong. It works from the top down, so every
 * file is compared with hashes that are proven already. A wrong tile is rebuilt from the files below it, so that those are still checked.
 */

import { decodeBundle, entriesPath, fullTiles, partialWidth, TILE_WIDTH, tilePath } from '#audit/tiles.js';
import type { LedgerReader } from '#audit/tile-reader.js';
import { FullTile, TreeEdge } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import { concat, equalBytes } from '#base/bytes.js';
import { levels } from '#node/store/archive/layout.js';
import type { Archive } from '#node/store/archive/reader.js';
import { HASH_BYTES, leafHash } from '#evidence/log/merkle.js';
import type { FileFault } from './head.js';

type Hashes = readonly Uint8Array[];

export interface TilePosition {
  readonly level: number;
  readonly index: number;
  readonly width: number;
}

export const partialTileOf = (size: number, level: number): TilePosition => ({
  level,
  index: fullTiles(size, level),
  width: partialWidth(size, level),
});

const pathOf = ({ level, index, width }: TilePosition): string => tilePath(level, index, width);

/** @returns the hashes, or what is wrong with the file */
export function readTile(archive: Archive, tile: TilePosition): Hashes | string {
  if (tile.width === 0) return [];
  const bytes = archive.read(pathOf(tile));
  if (typeof bytes === 'string') return bytes;
  if (bytes.length !== tile.width * HASH_BYTES)
    return `has ${bytes.length} bytes instead of ${tile.width * HASH_BYTES}`;
  return Array.from({ length: tile.width }, (_, at) =>
    bytes.subarray(at * HASH_BYTES, (at + 1) * HASH_BYTES),
  );
}

/** @returns the leaves under a tile of level 0, or what is wrong with their file */
export function readBundle(archive: Archive, { index, width }: TilePosition): readonly Uint8Array[] | string {
  if (width === 0) return [];
  const bytes = archive.read(entriesPath(index, width));
  if (typeof bytes === 'string') return bytes;
  const leaves = decodeBundle(bytes);
  if (leaves === null) return 'ends in the middle of a record';
  return leaves.length === width ? leaves : `has ${leaves.length} records instead of ${width}`;
}

/** For a ledger, which checks what it reads, and reports a file as missing if it gets null. */
export const fullTilesOf = (archive: Archive): LedgerReader => ({
  readTile: (level, index, done) => {
    const hashes = readTile(archive, { level, index, width: TILE_WIDTH });
    done(null, typeof hashes === 'string' ? null : concat(hashes));
  },
  readBundle: (index, done) => {
    const leaves = readBundle(archive, { level: 0, index, width: TILE_WIDTH });
    done(null, typeof leaves === 'string' ? null : leaves);
  },
});

const rootOf = (hashes: Hashes): Uint8Array => FullTile.build(concat(hashes)).root;

const childOf = ({ level, index }: TilePosition, at: number): TilePosition => ({
  level: level - 1,
  index: index * TILE_WIDTH + at,
  width: TILE_WIDTH,
});

const NOT_IN_TREE = 'does not have the hashes of the signed tree';

/** @param take receives the leaves of each sound bundle, in the order of the log */
export function checkTree(
  archive: Archive,
  head: TreeHead,
  take: (first: number, leaves: readonly Uint8Array[]) => void,
): readonly FileFault[] {
  const check = new TreeCheck(archive, take);
  check.edge(head);
  return check.faults;
}

class TreeCheck {
  readonly faults: FileFault[] = [];
  readonly #archive: Archive;
  readonly #take: (first: number, leaves: readonly Uint8Array[]) => void;

  constructor(archive: Archive, take: (first: number, leaves: readonly Uint8Array[]) => void) {
    this.#archive = archive;
    this.#take = take;
  }

  /** The partial tiles give the root only together, so the wrong ones are found by trying each as it is stored and as it is rebuilt. */
  edge({ size, root }: TreeHead): void {
    const tiles = levels.map((level) => partialTileOf(size, level));
    const stored = tiles.map((tile) => readTile(this.#archive, tile));
    const choices = tiles.reduce<readonly (readonly Hashes[])[]>(
      (lower, tile) => {
        const versions = [stored[tile.level], tile.width === 0 ? null : this.#rebuild(tile)];
        return lower.flatMap((chosen) =>
          versions.flatMap((hashes) =>
            hashes == null || typeof hashes === 'string' ? [] : [[...chosen, hashes]],
          ),
        );
      },
      [[]],
    );
    const proven = choices.find((edge) => equalBytes(TreeEdge.restore(size, edge).root(), root));
    // Higher levels hold older leaves.
    for (const tile of tiles.filter(({ width }) => width > 0).reverse()) {
      const own = stored[tile.level] ?? [];
      const hashes = proven?.[tile.level];
      if (hashes === undefined) this.#unproven(tile, own);
      else {
        if (typeof own === 'string') this.#report(pathOf(tile), own);
        else if (!equalBytes(concat(own), concat(hashes))) this.#report(pathOf(tile), NOT_IN_TREE);
        this.#below(tile, hashes);
      }
    }
  }

  #full(tile: TilePosition, root: Uint8Array): void {
    const stored = readTile(this.#archive, tile);
    if (typeof stored !== 'string' && equalBytes(rootOf(stored), root)) {
      this.#below(tile, stored);
      return;
    }
    const rebuilt = this.#rebuild(tile);
    if (rebuilt === null || !equalBytes(rootOf(rebuilt), root)) {
      this.#unproven(tile, stored);
      return;
    }
    this.#report(pathOf(tile), typeof stored === 'string' ? stored : NOT_IN_TREE);
    this.#below(tile, rebuilt);
  }

  /** @param hashes the proven contents of the tile */
  #below(tile: TilePosition, hashes: Hashes): void {
    if (tile.level > 0) {
      hashes.forEach((hash, at) => this.#full(childOf(tile, at), hash));
      return;
    }
    const file = entriesPath(tile.index, tile.width);
    const first = tile.index * TILE_WIDTH;
    const leaves = readBundle(this.#archive, tile);
    if (typeof leaves === 'string') {
      this.#report(file, leaves);
      return;
    }
    const wrong = leaves.findIndex((leaf, at) => !equalBytes(leafHash(leaf), hashes[at] as Uint8Array));
    if (wrong === -1) this.#take(first, leaves);
    else this.#report(file, `has a record ${first + wrong} that is not the one in the signed tree`);
  }

  /** The hashes that the files directly below a tile give; null if one of them cannot be read. */
  #rebuild(tile: TilePosition): Hashes | null {
    if (tile.level === 0) {
      const leaves = readBundle(this.#archive, tile);
      return typeof leaves === 'string' ? null : leaves.map(leafHash);
    }
    const children = Array.from({ length: tile.width }, (_, at) =>
      readTile(this.#archive, childOf(tile, at)),
    );
    return children.every((child) => typeof child !== 'string') ? children.map(rootOf) : null;
  }

  /** Neither the tile nor the files below it lead to the root. */
  #unproven(tile: TilePosition, stored: Hashes | string): void {
    const problem = typeof stored === 'string' ? stored : 'does not lead to the signed root';
    this.#report(pathOf(tile), `${problem}, and the files below it cannot be checked`);
    if (tile.level > 0) return;
    const leaves = readBundle(this.#archive, tile);
    this.#report(
      entriesPath(tile.index, tile.width),
      typeof leaves === 'string' ? leaves : 'does not lead to the signed root',
    );
  }

  #report(file: string, problem: string): void {
    this.faults.push({ file, problem });
  }
}
