/**
 * Decides which records `taad restore --head-only` takes from a backup. The next audit needs the replicated state and no old record, so
 * only the newest records are restored. The ordinary catch-up later fetches the older records from a member that restores everything.
 *
 * Invariant: a record is left out only if the operator has declared (`--second-copy`) that an independent copy of the log holds it too. All
 * newer records are verified here, because one damaged file would lose them for good.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fillStart } from '#audit/fill.js';
import { decodeKeptSnapshot } from '#audit/kept-snapshot.js';
import type { LedgerOrigin } from '#audit/storage.js';
import { entriesPath, fullTiles, TILE_WIDTH, tilePath, tilesWith, type TileRef } from '#audit/tiles.js';
import type { PublishedState } from '../../core/catch-up/published-state.js';
import { commonOf } from '#state-machine/records/index.js';
import { saltedPath } from '../../store/backup/files.js';
import type { TaiNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { formatUpTo } from './index.js';
import type { RestorePieces } from './restore-pieces.js';
import { BackupError } from './source.js';

/** Where a second, independent copy of the log ends. */
export type SecondCopy = { readonly records: number } | { readonly time: TaiNs };

/** A burst of records says little about the pace of a day, so one estimate asks for at most this many times the bundles seen. */
const MAX_ESTIMATE_FACTOR = 16;

const unfit = (message: string): BackupError => new BackupError('RESTORE_HEAD_UNFIT', message);

/**
 * The oldest bundle that is restored. It is only an estimate while `absentFiles` names a bundle.
 * @param isRecovery whether the node is restored under the name of a member
 * @throws BackupError
 */
export async function firstHeadBundle(
  pieces: RestorePieces,
  second: SecondCopy,
  isRecovery: boolean,
): Promise<number> {
  const { state, backup } = pieces;
  const { size, appliedTime } = state.snapshot;
  if (!isRecovery)
    throw unfit(
      '--head-only is for the survivor of a recovery; a new member starts empty, or restores the whole backup',
    );
  if (!hasFeature(state.stateMachine.stateMachineVersion(), 'earlyVoting'))
    throw unfit(
      `before state machine version ${firstVersionWith.earlyVoting}, no node audits without its old records; restore the whole backup`,
    );
  if ('records' in second ? second.records > size : second.time > appliedTime)
    throw unfit(
      `${backup.path} holds ${size} records ${formatUpTo(state)}, so the second copy would be newer; restore the newer backup, or correct --second-copy`,
    );
  // A new member begins with the kept snapshot, whose proof needs the tiles from there on. A cluster has none in its first minutes.
  const kept = backup.head.kept && decodeKeptSnapshot(backup.head.kept);
  const uncopied =
    'records' in second ? fullTiles(second.records, 0) : await lastBundleBefore(pieces, second.time);
  return Math.min(uncopied, fullTiles(kept?.size ?? 0, 0));
}

/** Only its records date a bundle. Where they have not been fetched yet, the pace of the newer ones gives an estimate. */
async function lastBundleBefore(pieces: RestorePieces, time: TaiNs): Promise<number> {
  const { size, tail, appliedTime } = pieces.state.snapshot;
  const timeOf = ([leaf]: readonly Uint8Array[]): bigint =>
    (leaf && commonOf(recordOf(leaf)).time) ?? appliedTime;
  let index = fullTiles(size, 0);
  let begins = timeOf(tail);
  while (index > 0 && begins >= time) {
    const leaves = await pieces.bundle(index - 1);
    if (leaves === null) {
      const factor = Math.min(
        MAX_ESTIMATE_FACTOR,
        Number(begins - time + 1n) / Number(appliedTime - begins + 1n),
      );
      return Math.max(0, index - 1 - Math.ceil(factor * (size / TILE_WIDTH - index)));
    }
    index = index - 1;
    begins = timeOf(leaves);
  }
  return index;
}

/** The full tiles above a record in a tree of `size` records. With them, a proof can begin at that record. */
export function tilesAbove(leaf: number, size: number): readonly TileRef[] {
  const tiles: TileRef[] = [];
  for (let level = 0; fullTiles(leaf, level) < fullTiles(size, level); level++)
    tiles.push({ level, index: fullTiles(leaf, level) });
  return tiles;
}

/**
 * The files that the restore reads, and that the backup's directory lacks.
 * @param compared the sizes of the checkpoints that the backup is compared with
 */
export function absentFiles(
  { backup, state }: RestorePieces,
  first: number,
  compared: readonly number[],
): readonly string[] {
  const { size } = state.snapshot;
  const bundles = Array.from({ length: fullTiles(size, 0) - first }, (_, n) => first + n);
  const tiles = [...compared.flatMap((leaf) => tilesAbove(leaf, size)), ...bundles.flatMap(tilesWith)];
  const files = new Set([
    ...(['bodies', 'documents'] as const).flatMap((kind) =>
      backup.head[kind].map((name) => saltedPath(kind, name)),
    ),
    ...tiles.map(({ level, index }) => tilePath(level, index)),
    ...bundles.map((index) => entriesPath(index)),
  ]);
  return [...files].filter((file) => !existsSync(join(backup.path, file)));
}

/** Tells the node that it must fetch everything before the bundle `first`. */
export function originOfHead({ base }: PublishedState, first: number): LedgerOrigin {
  const size = first * TILE_WIDTH;
  const { index: appliedIndex, term: appliedTerm, time } = base;
  return { appliedIndex, appliedTerm, time, size, present: 0, next: fillStart(size, 0), hasBodies: true };
}
