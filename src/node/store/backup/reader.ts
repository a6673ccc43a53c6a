/** Reads a backup (./files.ts) through the interfaces of a node's ledger and consensus log. It writes nothing and verifies no proofs. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { LedgerStore } from '#audit/storage.js';
import { decodeBundle, entriesPath, fullTiles, tilePath } from '#audit/tiles.js';
import type { DetachedBody } from '#audit/types.js';
import { hexOf } from '#base/bytes.js';
import type { DamagedFile } from '#platform/files/checksums.js';
import type { RaftLogStore } from '#raft/storage.js';
import { logIndex, term } from '#raft/types.js';
import { deliver } from '../promisify.js';
import {
  backupDamaged,
  readFileIfPresent,
  decodePack,
  hasFormat,
  HEAD_COPY,
  isContentOf,
  isSignedGenesis,
  MEND_BACKUP,
  packOf,
  packPath,
  readFileUnlessLost,
  readHeads,
  saltedFileFinder,
  saltedPath,
  type SaltedKind,
  type SizedNote,
} from './files.js';
import type { BackupHead, SaltedName } from './head.js';
import { StoreError } from '../errors.js';

/** Each of these files shows that it is, or was, a backup. */
export const isBackup = (path: string): boolean =>
  ['FORMAT', 'head', HEAD_COPY].some((name) => existsSync(join(path, name)));

export type ReadOnlyLedger = Omit<LedgerStore, 'former' | 'write' | 'sync' | 'readBodies'>;

export class Backup {
  readonly path: string;
  readonly genesis: Uint8Array;
  readonly head: BackupHead;
  /** The damaged files without which the backup could be opened. */
  readonly damaged: readonly DamagedFile[];
  readonly #bodies: ReadonlyMap<string, SaltedName>;
  readonly #findSalted = saltedFileFinder();
  /** Caches the checkpoint file that was read last, because checkpoints are requested in order. */
  #pack: { readonly number: number; readonly notes: readonly SizedNote[] } | null = null;

  private constructor(path: string, genesis: Uint8Array, head: BackupHead, damaged: readonly DamagedFile[]) {
    this.damaged = damaged;
    this.path = path;
    this.genesis = genesis;
    this.head = head;
    this.#bodies = new Map(head.bodies.map((name) => [hexOf(name.hash), name]));
  }

  /**
   * @param headFile lets a writer open a new head before it replaces `head`
   * @param knownGenesis stands in for a lost one; the caller must verify the head against it
   * @throws StoreError
   */
  static async open(
    path: string,
    {
      headFile = 'head',
      knownGenesis,
    }: { readonly headFile?: string; readonly knownGenesis?: Uint8Array } = {},
  ): Promise<Backup> {
    const isMarked = await hasFormat(path);
    const heads = await readHeads(path, headFile);
    const [first] = heads.damaged;
    if (heads.head === null) {
      if (first !== undefined)
        throw backupDamaged(
          path,
          first.name,
          `${first.problem}, and has no intact copy`,
          `${MEND_BACKUP}. If no node is left, restore from another backup, and name this one with --also-from`,
        );
      throw new StoreError(
        'BACKUP_NOT_FOUND',
        isMarked
          ? `${path} has no head: its first run, or the copy of it, was not finished`
          : `${path} is not a backup`,
        'Name a directory that taad backup has finished writing',
      );
    }
    const stored = await readFileUnlessLost(join(path, 'genesis'));
    const genesis = knownGenesis === undefined || isSignedGenesis(stored) ? stored : knownGenesis;
    if (genesis === null) throw backupDamaged(path, 'genesis', 'is missing', MEND_BACKUP);
    const lost = [...(isMarked ? [] : ['FORMAT']), ...(genesis === stored ? [] : ['genesis'])];
    const damaged = lost.map((name) => ({ name, problem: 'is missing or damaged' }));
    return new Backup(path, genesis, heads.head, [...heads.damaged, ...damaged]);
  }

  readonly ledger: ReadOnlyLedger = {
    loadSnapshot: (done) => done(null, this.head.snapshot),
    loadOrigin: (done) => done(null, null),
    loadKept: (done) => done(null, this.head.kept),
    readTile: (level, index, done) => deliver(this.#full(level, index, tilePath(level, index)), done),
    readBundle: (index, done) => deliver(this.#bundle(index), done),
    readBody: (hash, done) => deliver(this.#body(hash), done),
    readCheckpoint: (size, done) => deliver(this.#checkpointFrom(size), done),
    newestCheckpoint: (done) => done(null, this.head.checkpoint),
  };

  /** Holds only committed entries, and no vote. */
  readonly log: Pick<RaftLogStore, 'load' | 'read'> = {
    load: (done) => {
      const { entries, snapshot } = this.head;
      const lastIndex = logIndex(snapshot.appliedIndex);
      done(null, {
        hardState: { term: entries.at(-1)?.term ?? term(0), vote: null, commit: lastIndex },
        firstIndex: logIndex(lastIndex - entries.length + 1),
        lastIndex,
        termRuns: entries
          .filter((entry, at) => entry.term !== entries[at - 1]?.term)
          .map((entry) => ({ firstIndex: entry.index, term: entry.term })),
      });
    },
    // The byte limit is ignored, because the entries are in memory anyway.
    read: (from, to, _maxBytes, done) =>
      done(
        null,
        this.head.entries.filter(({ index }) => index >= from && index <= to),
      ),
  };

  /** The checkpoints in one file, without those beyond the head. @throws StoreError BACKUP_DAMAGED */
  async checkpoints(pack: number): Promise<readonly SizedNote[]> {
    if (this.#pack?.number === pack) return this.#pack.notes;
    const bytes = await this.#required(packPath(pack));
    const all = decodePack(pack, bytes);
    if (all === null) throw backupDamaged(this.path, packPath(pack), 'is not what was written');
    const notes = all.filter(({ size }) => size <= this.head.snapshot.size);
    this.#pack = { number: pack, notes };
    return notes;
  }

  /** A document or a body that the head names. @throws StoreError BACKUP_DAMAGED */
  async contents(kind: SaltedKind, name: SaltedName): Promise<Uint8Array> {
    const file = saltedPath(kind, name);
    const bytes = await this.#required(await this.#findSalted(this.path, kind, name));
    if (!isContentOf(name, bytes)) throw backupDamaged(this.path, file, 'is not what its hash says');
    return bytes;
  }

  async #required(file: string): Promise<Uint8Array> {
    const bytes = await readFileIfPresent(join(this.path, file));
    if (bytes === null) throw backupDamaged(this.path, file, 'is missing');
    return bytes;
  }

  #full(level: number, index: number, file: string): Promise<Uint8Array | null> {
    const counts = index < fullTiles(this.head.snapshot.size, level);
    return counts ? readFileIfPresent(join(this.path, file)) : Promise.resolve(null);
  }

  async #bundle(index: number): Promise<readonly Uint8Array[] | null> {
    const bytes = await this.#full(0, index, entriesPath(index));
    if (bytes === null) return null;
    const leaves = decodeBundle(bytes);
    if (leaves === null) throw backupDamaged(this.path, entriesPath(index), 'is not a bundle of records');
    return leaves;
  }

  async #body(hash: Uint8Array): Promise<DetachedBody | null> {
    const name = this.#bodies.get(hexOf(hash));
    return name === undefined ? null : { ...name, bytes: await this.contents('bodies', name) };
  }

  async #checkpointFrom(least: number): Promise<Uint8Array | null> {
    for (let pack = packOf(Math.max(least, 1)); pack <= packOf(this.head.snapshot.size); pack++) {
      const found = (await this.checkpoints(pack)).find(({ size }) => size >= least);
      if (found !== undefined) return found.note;
    }
    return null;
  }
}
