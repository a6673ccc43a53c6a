/**
 * Proves that the node's ledger continues what a backup holds, before a run changes any file. A new backup must contain the old one,
 * because the old backup may be the last evidence of records that a recovery has lost.
 */

import { join } from 'node:path';
import type { Ledger } from '#audit/ledger.js';
import { wrongLeaf } from '#audit/tile-reader.js';
import { decodeBundle, entriesPath, fullTiles, TILE_WIDTH, tilePath } from '#audit/tiles.js';
import type { TreeHead } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { backupDamaged, lastStoredCheckpoint, listSaltedFiles, listTiles } from '../../store/backup/files.js';
import type { SaltedName } from '../../store/backup/head.js';
import { promisifyCall, type BackupWriter } from '../../store/index.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { BackupError } from './source.js';

/** What earlier runs have left, and this one must keep. */
export interface StoredHistory {
  readonly size: number;
  readonly bodies: readonly SaltedName[];
}

/** @throws BackupError, StoreError */
export async function proveStoredHistory(writer: BackupWriter, ledger: Ledger): Promise<StoredHistory> {
  const { path, before, heads } = writer;
  const known = await requireContains(ledger, path, heads.head?.checkpoint);
  if (before !== null) return { size: before.snapshot.size, bodies: before.bodies };
  // The copy of the head is not proof enough, because earlier releases extend a backup without renewing it.
  const last = await lastStoredCheckpoint(path);
  if (heads.head === null && (last === 'damaged' || (last === null && heads.damaged.length > 0)))
    throw backupDamaged(
      path,
      'head',
      'and the last file in checkpoints are both lost, so nothing shows where the backup ended',
    );
  const size = Math.max(
    known,
    await requireContains(ledger, path, last === 'damaged' ? undefined : last?.note),
  );
  const stored = new Set([
    ...(await listTiles(join(path, 'tile/entries'))),
    ...(await listTiles(join(path, 'tile/0'))),
  ]);
  // The root of the checkpoint has settled all earlier bundles.
  for (const index of stored) if (index >= fullTiles(size, 0)) await requireBundle(ledger, writer, index);
  return { size, bodies: [...(await listSaltedFiles(join(path, 'bodies'))).values()] };
}

/** @returns the size of the checkpoint, or 0 if there is none */
async function requireContains(ledger: Ledger, path: string, note: Uint8Array | undefined): Promise<number> {
  const old = note && readCheckpoint(note)?.checkpoint;
  if (old === undefined) return 0;
  if (old.size > ledger.size) throw backupAhead(path, old.size, ledger);
  const { root } = await promisifyCall<TreeHead>((done) => ledger.headAt(old.size, done));
  if (!equalBytes(root, old.root)) throw otherHistory(path, old.size);
  return old.size;
}

/** Either the bundle or its tile shows which records were stored. The other may be damaged. */
async function requireBundle(ledger: Ledger, writer: BackupWriter, index: number): Promise<void> {
  const size = (index + 1) * TILE_WIDTH;
  if (size > ledger.size) throw backupAhead(writer.path, size, ledger);
  const hashes = await promisifyCall<Uint8Array>((done) => ledger.tile(0, index, done));
  const read = async (file: string): Promise<Uint8Array> => (await writer.read(file)) ?? new Uint8Array(0);
  if (equalBytes(await read(tilePath(0, index)), hashes)) return;
  if (wrongLeaf(decodeBundle(await read(entriesPath(index))) ?? [], hashes) !== null)
    throw otherHistory(writer.path, size);
}

const backupAhead = (path: string, size: number, ledger: Ledger): BackupError =>
  new BackupError(
    'BACKUP_AHEAD',
    `${path} holds ${size} records, this node only ${ledger.size}; wait until it has caught up, or name another directory`,
  );

const otherHistory = (path: string, size: number): BackupError =>
  new BackupError(
    'BACKUP_OTHER_HISTORY',
    `the log of this node does not continue the ${size} records in ${path}, as after a recovery that lost some; keep that directory as evidence, and name a new one`,
  );
