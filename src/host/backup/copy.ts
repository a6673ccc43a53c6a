/**
 * Updates the files of a backup to a published state. Existing files are not rewritten, but all are read and compared with the published
 * tree or their hash. So each run verifies the whole backup, and repairs damaged files.
 */

import { join } from 'node:path';
import { checkBody } from '../../audit/fill.js';
import type { Ledger } from '../../audit/ledger.js';
import { wrongLeaf } from '../../audit/tile-reader.js';
import {
  decodeBundle,
  encodeBundle,
  entriesPath,
  TILE_WIDTH,
  tilePath,
  tilesWith,
} from '../../audit/tiles.js';
import type { DetachedBody } from '../../audit/types.js';
import { equalBytes, hexOf } from '../../base/bytes.js';
import {
  readFileIfPresent,
  decodePack,
  encodePack,
  isContentOf,
  PACK_SIZES,
  packOf,
  packPath,
  listSaltedFiles,
  saltedPath,
  type SizedNote,
} from '../../store/backup/files.js';
import { fileNameOf, type SaltedName } from '../../store/backup/head.js';
import { LedgerDamagedError } from '../../store/errors.js';
import { promisifyCall, type BackupWriter } from '../../store/index.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';
import type { BackupSource } from './source.js';

/** How many bytes of detached bodies are read at once. */
const PAGE_BYTES = 1 << 20;

/** @param progress called with the number of records done */
export async function copyTree(
  ledger: Ledger,
  writer: BackupWriter,
  progress: (records: number) => void,
): Promise<void> {
  const tile = (level: number, index: number): Promise<Uint8Array> =>
    promisifyCall((done) => ledger.tile(level, index, done));
  for (let index = 0; (index + 1) * TILE_WIDTH <= ledger.size; index++) {
    const hashes = await tile(0, index);
    await writer.ensure(
      entriesPath(index),
      (bytes) => wrongLeaf(decodeBundle(bytes) ?? [], hashes) === null,
      async () =>
        encodeBundle(await promisifyCall((done) => ledger.leaves(index * TILE_WIDTH, TILE_WIDTH, done))),
    );
    for (const full of tilesWith(index))
      await writer.put(tilePath(full.level, full.index), await tile(full.level, full.index));
    progress((index + 1) * TILE_WIDTH);
  }
}

/** Copies the checkpoints. A node thins out old ones, but the backup keeps all that it has ever copied. */
export async function copyCheckpoints(source: BackupSource, writer: BackupWriter): Promise<void> {
  const { size } = source.state.image;
  const known = writer.before?.image.size ?? 0;
  for (let pack = 0; pack <= packOf(size); pack++) {
    const [start, end] = [pack * PACK_SIZES, Math.min((pack + 1) * PACK_SIZES, size)];
    const found = await writer.read(packPath(pack));
    const sound = found === null ? null : decodePack(pack, found);
    if (found !== null && sound === null) writer.mended.push(packPath(pack));
    const older = sound?.filter((note) => note.size <= known) ?? [];
    const newer = await notesBetween(source, sound === null ? start : Math.max(start, known), end);
    const bytes = encodePack([...older, ...newer]);
    if (found === null || !equalBytes(found, bytes)) await writer.write(packPath(pack), bytes);
  }
}

async function notesBetween({ store }: BackupSource, after: number, end: number): Promise<SizedNote[]> {
  const notes: SizedNote[] = [];
  for (let last = after; last < end;) {
    const note = await promisifyCall<Uint8Array | null>((done) => store.readCheckpoint(last + 1, done));
    if (note === null) break;
    const size = readCheckpoint(note)?.checkpoint.size ?? 0;
    if (size <= last) throw new LedgerDamagedError(`the checkpoint after size ${last} cannot be read`);
    if (size <= end) notes.push({ size, note });
    last = size;
  }
  return notes;
}

/** Copies the node's detached bodies, except erased ones that it has not removed yet. */
export async function copyBodies(
  { store, state }: BackupSource,
  writer: BackupWriter,
): Promise<readonly SaltedName[]> {
  const names = new Map<string, SaltedName>();
  const take = async (body: DetachedBody): Promise<void> => {
    const { hash, salt, bytes } = body;
    if (state.authority.register().names.erased.has(hexOf(hash))) return;
    if (!checkBody(body)) throw new LedgerDamagedError(`the body ${hexOf(hash)} is not what its hash says`);
    await writer.put(saltedPath('bodies', body), bytes);
    names.set(hexOf(hash), { hash, salt });
  };
  for (let after: Uint8Array | undefined = new Uint8Array(32); after !== undefined;) {
    const from: Uint8Array = after;
    const page = await promisifyCall<readonly DetachedBody[]>((done) =>
      store.readBodies(from, PAGE_BYTES, done),
    );
    for (const body of page) await take(body);
    after = page.at(-1)?.hash;
  }
  // The ledger may not have written the newest bodies yet.
  for (const body of state.bodies) if (!names.has(hexOf(body.hash))) await take(body);
  return [...names.values()];
}

/**
 * Copies the documents that the state names.
 * @returns in `lacking`, the hashes of those with no intact copy in the backup or in `directory`
 */
export async function copyDocuments(
  source: BackupSource,
  directory: string,
  writer: BackupWriter,
): Promise<{ readonly documents: readonly SaltedName[]; readonly lacking: readonly string[] }> {
  const there = await listSaltedFiles(join(writer.path, 'documents'));
  const copy = (name: SaltedName): Promise<boolean> =>
    writer.ensure(
      saltedPath('documents', name),
      (bytes) => isContentOf(name, bytes),
      async () => {
        const bytes = await readFileIfPresent(join(directory, fileNameOf(name)));
        return bytes !== null && isContentOf(name, bytes) ? bytes : null;
      },
    );
  const documents: SaltedName[] = [];
  const lacking: string[] = [];
  for (const hash of source.state.authority.register().documents.keys()) {
    const name = source.documents.get(hash) ?? there.get(hash);
    if (name !== undefined && (await copy(name))) documents.push(name);
    else lacking.push(hash);
  }
  return { documents, lacking };
}
