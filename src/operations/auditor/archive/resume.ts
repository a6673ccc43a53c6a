/**
 * Lets an export of an archive continue where the previous export ended. That export saved its progress in the file `checked`: the right edge
 * of the Merkle tree, and the data of ./survey.ts. The progress is used only if the new checkpoint extends that tree, and if the old files
 * that are read again (each once in 30 days) are intact. One damaged file suggests a failing medium, so the export then begins at the first
 * record, which repairs every file.
 */

import { TileReader } from '#audit/tile-reader.js';
import { fullTiles } from '#audit/tiles.js';
import { TreeEdge } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import { asBytes } from '#base/cbor-reader.js';
import type { Archive } from '#node/store/archive/reader.js';
import { decodeLastRun, encodeLastRun, LAST_RUN_FILE, Recheck } from '#node/store/backup/recheck.js';
import { isPrefix, type ShownLog } from '../state/keeper.js';
import { anchorPaths, LogSurvey } from './survey.js';
import { fullTilesOf } from './tree-check.js';

/** The tree and the survey of the records that are done. */
export interface ExportState {
  readonly edge: TreeEdge;
  readonly survey: LogSurvey;
  readonly recheck: Recheck;
}

export const encodeExportState = ({ edge, survey }: ExportState, timeMs: number): Uint8Array =>
  encodeLastRun({
    timeMs,
    size: edge.size,
    edge: edge.hashes().map((hashes) => ({ hashes })),
    ...survey.save(),
  });

export const initialExportState = ({ path }: Archive): ExportState => ({
  edge: new TreeEdge(),
  survey: new LogSurvey(),
  recheck: new Recheck(path, null, 0),
});

/** @param head where the export is to end @returns null if it has to begin at the first record */
export async function resumeExport(
  archive: Archive,
  source: Pick<ShownLog, 'consistencyProof'>,
  head: TreeHead,
  nowMs: number,
): Promise<ExportState | null> {
  const last = decodeLastRun(archive.optional(LAST_RUN_FILE), (reader) => ({
    edge: reader.maps('edge', (level) =>
      level.array('hashes', (hash, path) => asBytes(hash, { length: 32 }, path)),
    ),
    survey: LogSurvey.restore(reader),
  }));
  const recheck = new Recheck(archive.path, last, nowMs);
  if (last === null || recheck.isFull) return null;
  const edge = TreeEdge.restore(last.size, last.edge);
  if (!(await isPrefix({ size: edge.size, root: edge.root() }, head, source))) return null;
  const state = { edge, survey: last.survey, recheck };
  return (await areDueFilesSound(archive, state)) ? state : null;
}

async function areDueFilesSound(archive: Archive, { edge, survey, recheck }: ExportState): Promise<boolean> {
  // Reading a bundle verifies every tile above it.
  const reader = new TileReader(fullTilesOf(archive), () => edge, { tiles: 64, bundles: 1 });
  for (let index = 0; index < fullTiles(edge.size, 0); index++) {
    if (recheck.skipsBundle(index)) continue;
    if ((await new Promise((resolve) => reader.bundle(index, resolve))) !== null) return false;
  }
  return survey.earlierAnchors.every((leaf, number) =>
    anchorPaths(leaf).every(
      (file) =>
        archive.checksums?.has(file) === true &&
        (recheck.skips(file, number) || archive.unaltered(file) !== null),
    ),
  );
}
