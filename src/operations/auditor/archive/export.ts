/**
 * Exports a log into an archive, or extends one. ./resume.ts decides where a run begins. A bundle (a file of consecutive records) that the
 * archive has already is kept if it matches the signed tree, and fetched otherwise, so the same code begins, extends, continues and repairs an
 * archive. The source is not trusted: only what the checkpoint proves is written.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkBody } from '#audit/fill.js';
import {
  decodeBundle,
  encodeBundle,
  entriesPath,
  fullTiles,
  TILE_HEIGHT,
  TILE_WIDTH,
  tilePath,
} from '#audit/tiles.js';
import { FullTile } from '#audit/tree.js';
import { concat, equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { readAhead } from '../../cluster-client/log/read-ahead.js';
import type { Log } from '../../cluster-client/log/log.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';
import { exportPath, partialBundlePath, partialTilePath } from '#node/store/archive/layout.js';
import type { Archive } from '#node/store/archive/reader.js';
import { ArchiveWriter } from '#node/store/archive/writer.js';
import { isContentOf, saltedPath } from '#node/store/backup/files.js';
import { fileNameOf, type SaltedName } from '#node/store/backup/head.js';
import { LAST_RUN_FILE, SMALL_LOG, type RecheckOptions } from '#node/store/backup/recheck.js';
import { verifyGenesis, type Genesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { leafHash, verifyConsistency, verifyInclusion } from '#evidence/log/merkle.js';
import { ProofError } from '../evidence/leaf-proof.js';
import type { ProgressCallback } from '../progress.js';
import { readOwnGenesis, verifyHead, type ArchiveHead } from './head.js';
import { encodeExportState, initialExportState, resumeExport, type ExportState } from './resume.js';
import { anchorPaths } from './survey.js';

export interface ExportSource extends Log {
  /** The node could not prove that `newest` is current. */
  readonly isPossiblyOld?: boolean;
  readonly genesisFile: Uint8Array;
  /** The checkpoint at which the archive is to end. */
  readonly newest: Pick<ArchiveHead, 'note' | 'members'>;
}

export interface ExportOptions extends RecheckOptions {
  /** If given, the source must be of this cluster. */
  readonly trusted?: VerifiedGenesis | null;
  readonly progress?: ProgressCallback;
}

export interface ExportResult {
  readonly head: ArchiveHead;
  /** The size at which the archive ended before; 0 for a new one. */
  readonly previousSize: number;
  readonly written: ArchiveWriter['written'];
  /** The old records that were not read, because it was not their turn. */
  readonly skippedRecords: number;
  readonly repaired: readonly string[];
  readonly bodies: number;
  readonly removedBodies: number;
  /** Hexadecimal hashes of bodies that neither the source nor the archive has, although no order erased them. */
  readonly missingBodies: readonly string[];
}

/** @throws CliError, ProofError, RpcError, StoreError */
export async function exportArchive(
  path: string,
  source: ExportSource,
  { trusted = null, progress = () => undefined, full = false, nowMs = Date.now() }: ExportOptions = {},
): Promise<ExportResult> {
  const { genesis, hash } = verifyGenesis(source.genesisFile, nodeVerifier);
  if (trusted !== null && !equalBytes(hash, trusted.hash))
    throw usageError('--genesis belongs to a different cluster from the log');
  const offered = verifyHead(genesis, source.newest.note, source.newest.members);
  if ('problem' in offered)
    throw new ProofError(`the source's ${offered.file} ${offered.problem}; use another node or copy`);
  return ArchiveWriter.withWriter(path, async (writer) => {
    const { archive } = writer;
    const own = readOwnGenesis(archive);
    if ('hash' in own && !equalBytes(own.hash, hash))
      throw usageError(
        `${path} is the archive of another cluster, because its genesis differs; name another directory`,
      );
    await requireExtension(archive, source, offered);
    const previousSize = treeIn(archive, 'checkpoint')?.size ?? 0;
    const head = storedHead(archive, genesis, offered) ?? offered;
    await writer.begin('bytes' in own ? own.bytes : source.genesisFile);
    // Written before the partial tiles, because the next export finds those of an interrupted run by this folder.
    await writer.putListed(exportPath(head.size, 'checkpoint'), head.note);
    await writer.putListed(exportPath(head.size, 'members'), head.members);
    const state =
      (full ? null : await resumeExport(archive, source, head, nowMs)) ?? initialExportState(archive);
    // If this run repairs a file and is killed, the next one must still look for others.
    if (state.recheck.isFull) await rm(join(path, LAST_RUN_FILE), { force: true });
    await copyTree(writer, source, head, state, progress);
    for (const file of state.survey.earlierAnchors.flatMap(anchorPaths)) writer.keepListed(file);
    for (const [file, bytes] of state.survey.extracts(head.size)) await writer.putListed(file, bytes);
    const { files, missingBodies } = await copyBodies(writer, source, state);
    const removedBodies = await writer.finish(head.size, head.note, files);
    if (head.size > SMALL_LOG) await writer.put(LAST_RUN_FILE, encodeExportState(state, nowMs));
    const { written, repaired } = writer;
    const { skippedRecords } = state.recheck;
    return {
      head,
      previousSize,
      written,
      skippedRecords,
      repaired,
      bodies: files.size,
      removedBodies,
      missingBodies,
    };
  });
}

function treeIn(archive: Archive, file: string): Pick<ArchiveHead, 'size' | 'root'> | null {
  const note = archive.unaltered(file);
  return note === null ? null : (readCheckpoint(note)?.checkpoint ?? null);
}

/** Runs before anything is written: the archive may be the only proof of a log that was rolled back or rewritten. */
async function requireExtension(archive: Archive, source: ExportSource, head: ArchiveHead): Promise<void> {
  const exported = (await archive.exportSizes()).map((size) => exportPath(size, 'checkpoint'));
  for (const file of ['checkpoint', ...exported]) {
    const earlier = treeIn(archive, file);
    if (earlier === null) continue;
    if (earlier.size > head.size && source.isPossiblyOld === true)
      throw new CliError(
        exitCodes.notFullyChecked,
        'POSSIBLY_OLD',
        `the archive has more records than the node, and may lack those from ${earlier.size} on; export again when taactl status shows a quorum`,
      );
    if (earlier.size > head.size)
      throw new CliError(
        exitCodes.failed,
        'ARCHIVE_AHEAD',
        `the archive has a checkpoint of ${earlier.size} records, and the source only ${head.size}; use a newer source. If there is none, the log was rolled back: keep this archive unchanged, and export into a new directory`,
      );
    const proof = earlier.size === head.size ? [] : await source.consistencyProof(earlier.size, head.size);
    if (!verifyConsistency(earlier.size, head.size, proof, earlier.root, head.root))
      throw new CliError(
        exitCodes.verificationFailed,
        'ARCHIVE_DIVERGED',
        `the log does not continue the ${earlier.size} records of ${archive.path}/${file}, so it was recovered or rewritten. Keep this archive unchanged, because it is the proof, and export into a new directory`,
      );
  }
}

/** Nodes hold the same checkpoint with different signatures. One that is stored stays, because an evidence record may cover its bytes. */
function storedHead(archive: Archive, genesis: Genesis, offered: ArchiveHead): ArchiveHead | null {
  const { size } = offered;
  const note = archive.unaltered(exportPath(size, 'checkpoint')) ?? archive.unaltered('checkpoint');
  if (note === null) return null;
  const head = verifyHead(genesis, note, archive.unaltered(exportPath(size, 'members')) ?? offered.members);
  return 'size' in head && head.size === size ? head : null;
}

const notInTree = (file: string): ProofError =>
  new ProofError(
    `the source's records for ${file} are not those of its checkpoint; use another node or copy`,
  );

async function copyTree(
  writer: ArchiveWriter,
  source: ExportSource,
  head: ArchiveHead,
  { edge, survey }: ExportState,
  progress: ProgressCallback,
): Promise<void> {
  const tiles: (readonly [file: string, hashes: Uint8Array])[] = [];
  const append = ({ leaves, hashes }: HashedLeaves): void => {
    // The last export may have ended within this bundle.
    const done = edge.size % TILE_WIDTH;
    leaves.slice(done).forEach((leaf, at) => survey.add(edge.size + at, leaf));
    for (const hash of hashes.slice(done))
      edge.append(hash, (level, index, tile) => tiles.push([tilePath(level, index), tile.hashes()]));
  };
  const bundles = readAhead(fullTiles(edge.size, 0), fullTiles(head.size, 0), (index) =>
    provenBundle(writer.archive, source, head, index),
  );
  for await (const bundle of bundles) {
    if (!bundle.isStored) await writer.put(entriesPath(fullTiles(edge.size, 0)), encodeBundle(bundle.leaves));
    append(bundle);
    for (const [file, hashes] of tiles.splice(0)) await writer.put(file, hashes);
    progress(edge.size, head.size);
  }
  const tail = await fetchLeaves(source, fullTiles(head.size, 0) * TILE_WIDTH, head.size);
  append(tail);
  if (!equalBytes(edge.root(), head.root) || !equalBytes(concat(tail.hashes), concat(edge.hashes()[0] ?? [])))
    throw notInTree(partialBundlePath(head.size));
  if (tail.leaves.length > 0) await writer.put(partialBundlePath(head.size), encodeBundle(tail.leaves));
  for (const [level, hashes] of edge.hashes().entries())
    if (hashes.length > 0) await writer.put(partialTilePath(head.size, level), concat(hashes));
}

interface HashedLeaves {
  readonly leaves: readonly Uint8Array[];
  readonly hashes: readonly Uint8Array[];
}

const hashed = (leaves: readonly Uint8Array[]): HashedLeaves => ({ leaves, hashes: leaves.map(leafHash) });

async function fetchLeaves(source: ExportSource, start: number, end: number): Promise<HashedLeaves> {
  const leaves: Uint8Array[] = [];
  while (start + leaves.length < end) {
    const page = await source.page(start + leaves.length, end - start - leaves.length);
    if (page.length === 0) break;
    leaves.push(...page);
  }
  return hashed(leaves);
}

async function provenBundle(
  archive: Archive,
  source: ExportSource,
  { size, root }: ArchiveHead,
  index: number,
): Promise<HashedLeaves & { readonly isStored: boolean }> {
  const first = index * TILE_WIDTH;
  const fetchBundle = (): Promise<HashedLeaves> => fetchLeaves(source, first, first + TILE_WIDTH);
  const file = archive.optional(entriesPath(index));
  const [proof, found] = await Promise.all([
    source.inclusionProof(first, size),
    file === null ? fetchBundle() : hashed(decodeBundle(file) ?? []),
  ]);
  // Above its lowest eight steps, the audit path of a leaf is that of its bundle in the tree whose leaves are bundles.
  const path = proof.path.slice(TILE_HEIGHT);
  const isInTree = ({ hashes }: HashedLeaves): boolean =>
    hashes.length === TILE_WIDTH &&
    verifyInclusion(index, Math.ceil(size / TILE_WIDTH), FullTile.build(concat(hashes)).root, path, root);
  if (file !== null && isInTree(found)) return { ...found, isStored: true };
  const fetched = file === null ? found : await fetchBundle();
  if (!isInTree(fetched)) throw notInTree(entriesPath(index));
  return { ...fetched, isStored: false };
}

async function copyBodies(writer: ArchiveWriter, source: ExportSource, { survey, recheck }: ExportState) {
  const present = await writer.bodies();
  const isSound = (name: SaltedName): boolean => {
    if (recheck.skips(saltedPath('bodies', name), name.hash)) return true;
    const bytes = writer.archive.optional(saltedPath('bodies', name));
    return bytes !== null && isContentOf(name, bytes);
  };
  const files = new Set<string>();
  const missingBodies = new Array<string>();
  for (const hash of survey.bodies.keys()) {
    const stored = present.get(hash);
    const name = stored !== undefined && isSound(stored) ? stored : await copyBody(writer, source, hash);
    if (name === null) missingBodies.push(hash);
    else files.add(fileNameOf(name));
  }
  return { files, missingBodies };
}

/** Null if the source does not have it. */
async function copyBody(
  writer: ArchiveWriter,
  source: ExportSource,
  hex: string,
): Promise<SaltedName | null> {
  const hash = Buffer.from(hex, 'hex');
  const found = await source.body(hash).catch(nullIfNotFound);
  if (found === null) return null;
  const { salt, body } = found;
  if (!checkBody({ hash, salt, bytes: body }))
    throw new ProofError(
      `the source's detached body ${hex} does not have this hash; use another node or copy`,
    );
  await writer.put(saltedPath('bodies', { hash, salt }), body);
  return { hash, salt };
}
