/**
 * Supplies the files of a backup to a restore. A damaged file is recomputed, or taken from a further backup or an archive. No source is
 * trusted: tiles and bundles are proved against the backup's checkpoint, bodies and documents by their hashes, and older checkpoints by their
 * signatures and roots. Only the data that the backup's `head` file names is looked for, so an older copy cannot bring back erased data.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LedgerError } from '#audit/errors.js';
import { checkTile } from '#audit/fill.js';
import { Ledger } from '#audit/ledger.js';
import { wrongLeaf } from '#audit/tile-reader.js';
import { decodeBundle, entriesPath, TILE_WIDTH, tilePath } from '#audit/tiles.js';
import { FullTile } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import { concat, equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { codeOf } from '#base/thrown.js';
import type { PublishedState } from '../../core/catch-up/published-state.js';
import {
  isContentOf,
  lastStoredCheckpoint,
  notesInDamagedPack,
  packOf,
  packPath,
  readFileUnlessLost,
  saltedFileFinder,
  saltedPath,
  type SaltedKind,
  type SizedNote,
} from '../../store/backup/files.js';
import type { BackupHead, SaltedName } from '../../store/backup/head.js';
import type { Backup } from '../../store/index.js';
import { deliver, promisifyCall } from '../../store/promisify.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { HASH_BYTES, leafHash } from '#evidence/log/merkle.js';

/** A further backup or an archive. Both name their tiles, bundles and bodies alike. */
export interface FurtherCopy {
  readonly path: string;
  /** Null for an archive, or if it is lost. */
  readonly head: BackupHead | null;
}

/** The level of the records, below that of their hashes. */
const RECORDS = -1;

export class RestorePieces {
  readonly backup: Backup;
  readonly state: PublishedState;
  /** The published tree, read past damage. */
  readonly ledger: Ledger;
  /** For each damaged file of the backup, how it was replaced. */
  readonly replaced = new Map<string, string>();
  /** The damaged files for which there is no replacement. */
  readonly missing = new Set<string>();
  readonly #further: readonly FurtherCopy[];
  /** The backup first. */
  readonly #paths: readonly string[];
  readonly #findSalted = saltedFileFinder();

  constructor(backup: Backup, state: PublishedState, further: readonly FurtherCopy[] = []) {
    this.backup = backup;
    this.state = state;
    this.#further = further;
    this.#paths = [backup, ...further].map(({ path }) => path);
    this.ledger = Ledger.restore(state.snapshot, {
      readTile: (level, index, done) => deliver(this.tile(level, index), done),
      readBundle: (index, done) => deliver(this.bundle(index), done),
    });
    for (const { name } of backup.damaged) this.replaced.set(name, 'it was not needed');
  }

  async tile(level: number, index: number): Promise<Uint8Array | null> {
    const file = tilePath(level, index);
    if (this.missing.has(file)) return null;
    const own = await readTile(this.state.ledger, level, index);
    if (own !== null) return own;
    // Below a missing tile nothing can be proved, so nothing is called damaged.
    if ((await readTile(this.ledger, level + 1, Math.floor(index / TILE_WIDTH))) === null) return null;
    for (let base = level; base >= RECORDS; base--)
      for (const path of this.#paths) {
        const hashes = await computeTile(path, level, index, base);
        if (hashes === null) continue;
        if (!(await new Promise((resolve) => checkTile(this.ledger, level, index, hashes, resolve))))
          continue;
        if (base < level) this.replaced.set(file, 'it was recomputed');
        else this.#noteOrigin(file, path);
        return hashes;
      }
    this.missing.add(file);
    // An intact bundle would have given the tile.
    if (level === 0) this.missing.add(entriesPath(index));
    return null;
  }

  /** Whether the published tree has this hash above the records of a bundle. */
  async isRootOfTile(index: number, root: Uint8Array): Promise<boolean> {
    const above = await readTile(this.ledger, 1, Math.floor(index / TILE_WIDTH));
    const at = (index % TILE_WIDTH) * HASH_BYTES;
    return above !== null && equalBytes(above.subarray(at, at + HASH_BYTES), root);
  }

  async bundle(index: number): Promise<readonly Uint8Array[] | null> {
    const own = await unlessLost(
      promisifyCall<readonly Uint8Array[]>((done) =>
        this.state.ledger.leaves(index * TILE_WIDTH, TILE_WIDTH, done),
      ),
    );
    if (own !== null) return own;
    const hashes = await this.tile(0, index);
    if (hashes === null) return null;
    return this.#search(entriesPath(index), this.#paths, async (path) => {
      const leaves = await readBundle(path, index);
      return wrongLeaf(leaves, hashes) === null ? leaves : null;
    });
  }

  /** A document or a body that the head names. */
  async contents(kind: SaltedKind, name: SaltedName): Promise<Uint8Array | null> {
    const own = await unlessLost(this.backup.contents(kind, name));
    if (own !== null) return own;
    const file = saltedPath(kind, name);
    const mayBeErased = await this.#mayBeErasedSince(kind, name);
    const replayed = this.state.bodies.find(({ hash }) => equalBytes(hash, name.hash));
    if (replayed !== undefined && !mayBeErased) {
      this.replaced.set(file, 'it was recomputed');
      return replayed.bytes;
    }
    return this.#search(file, mayBeErased ? [] : this.#paths, async (path) => {
      const bytes = await readFileUnlessLost(join(path, await this.#findSalted(path, kind, name)));
      return bytes !== null && isContentOf(name, bytes) ? bytes : null;
    });
  }

  /** For a damaged file, those of its checkpoints that any copy still has. Each node keeps a choice of its own, so no list is the full one. */
  async checkpoints(pack: number): Promise<readonly SizedNote[]> {
    const own = await unlessLost(this.backup.checkpoints(pack));
    if (own !== null) return own;
    const proved = new Map<number, SizedNote>();
    for (const path of this.#paths)
      for (const note of notesInDamagedPack(await readFileUnlessLost(join(path, packPath(pack))))) {
        const signed = readCheckpoint(note)?.checkpoint;
        if (signed === undefined || packOf(signed.size) !== pack || proved.has(signed.size)) continue;
        if (await this.#isPublished(signed, note)) proved.set(signed.size, { size: signed.size, note });
      }
    this.replaced.set(
      packPath(pack),
      `${proved.size} of its checkpoints were recovered, and later ones cover the same records`,
    );
    return [...proved.values()].sort((a, b) => a.size - b.size);
  }

  /** Whether `head` is lost, and its copy may be of an earlier run. Earlier releases extend a backup without renewing the copy. */
  async isHeadOutdated(): Promise<boolean> {
    if (!this.backup.damaged.some(({ name }) => name === 'head')) return false;
    const last = await lastStoredCheckpoint(this.backup.path);
    return last === 'damaged' || last?.size !== this.state.snapshot.size;
  }

  async #mayBeErasedSince(kind: SaltedKind, name: SaltedName): Promise<boolean> {
    const isDroppedBy = ({ head }: FurtherCopy): boolean =>
      head !== null &&
      head.snapshot.size > this.state.snapshot.size &&
      !head[kind].some(({ hash }) => equalBytes(hash, name.hash));
    if (this.#further.some(isDroppedBy)) return true;
    return !existsSync(join(this.backup.path, saltedPath(kind, name))) && (await this.isHeadOutdated());
  }

  async #isPublished({ size, root }: TreeHead, note: Uint8Array): Promise<boolean> {
    if (size > this.ledger.size) return false;
    const head = await unlessLost(promisifyCall<TreeHead>((done) => this.ledger.headAt(size, done)));
    if (head === null || !equalBytes(head.root, root)) return false;
    return verifyCheckpoint(note, this.state.stateMachine.checkpointPolicy(size), nodeVerifier).ok;
  }

  async #search<T>(
    file: string,
    paths: readonly string[],
    readProved: (path: string) => Promise<T | null>,
  ): Promise<T | null> {
    for (const path of paths) {
      const found = await readProved(path);
      if (found === null) continue;
      this.#noteOrigin(file, path);
      return found;
    }
    this.missing.add(file);
    return null;
  }

  #noteOrigin(file: string, path: string): void {
    if (path !== this.backup.path) this.replaced.set(file, `it was taken from ${path}`);
  }
}

/** Null if the read meets damage. @throws for other causes, such as a lack of permission */
function unlessLost<T>(read: Promise<T>): Promise<T | null> {
  return read.catch((error: unknown) => {
    const cause = error instanceof LedgerError && error.code === 'unreadable' ? error.cause : error;
    if (cause instanceof LedgerError || ['BACKUP_DAMAGED', 'STORAGE_READ_FAILED'].includes(codeOf(cause)))
      return null;
    throw cause;
  });
}

const readTile = (ledger: Ledger, level: number, index: number): Promise<Uint8Array | null> =>
  unlessLost(promisifyCall<Uint8Array>((done) => ledger.tile(level, index, done)));

async function readBundle(path: string, index: number): Promise<readonly Uint8Array[]> {
  const bytes = await readFileUnlessLost(join(path, entriesPath(index)));
  return (bytes && decodeBundle(bytes)) ?? [];
}

/** The hashes of a tile as the files of level `base` give them, unproved; null if one of those is missing or has a wrong length. */
async function computeTile(
  path: string,
  level: number,
  index: number,
  base: number,
): Promise<Uint8Array | null> {
  if (level === base) return readFileUnlessLost(join(path, tilePath(level, index)));
  if (level === 0) return concat((await readBundle(path, index)).map((leaf) => leafHash(leaf)));
  const roots: Uint8Array[] = [];
  for (let child = index * TILE_WIDTH; roots.length < TILE_WIDTH; child++) {
    const hashes = await computeTile(path, level - 1, child, base);
    if (hashes?.length !== TILE_WIDTH * HASH_BYTES) return null;
    roots.push(FullTile.build(hashes).root);
  }
  return concat(roots);
}
