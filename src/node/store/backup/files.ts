/**
 * The layout of a backup: ordinary files that any tool can copy, the same from every node and engine.
 *
 *    FORMAT                            "taa-backup 1"
 *    genesis
 *    head                              the backup's end and the state there (./head.ts); written last
 *    head.copy                         the same, written just before; releases up to 0.4.0 neither read nor renew it
 *    tile/entries/N, tile/L/N          full bundles and tiles, with the paths and bytes of C2SP tlog-tiles
 *    checkpoints/N                     the checkpoints of 4,096 sizes: a CBOR list of signed notes, then its SHA-256
 *    bodies/, documents/<hash>.<salt>  as they were sent
 *    keys/NODE/                        optional (src/node/runtime/backup/keys.ts), with checksums in SHA256SUMS
 *    checked                           when the last run was, which decides what the next one reads (./recheck.ts)
 *    lock/                             an empty database, which keeps a second writer out
 *
 * Without a head there is no backup yet. Files that a head refers to never change, except the last checkpoint file, which grows. Anything
 * beyond the head was left by an interrupted run and is ignored.
 */

import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkBody } from '#audit/fill.js';
import { concat, equalBytes, hexOf } from '#base/bytes.js';
import { isSystemFolder } from '#base/system-folders.js';
import { asBytes, decodeMap, orNull } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { syncDirectory } from '#platform/files/atomic-file.js';
import type { DamagedFile } from '#platform/files/checksums.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { decodeHead, fileNameOf, type BackupHead, type SaltedName } from './head.js';
import { StoreError } from '../errors.js';

export const FORMAT = 'taa-backup 1\n';
export const HEAD_COPY = 'head.copy';

export type SaltedKind = 'bodies' | 'documents';

export interface SizedNote {
  readonly size: number;
  readonly note: Uint8Array;
}

/** The number of consecutive tree sizes whose checkpoints share a file. */
export const PACK_SIZES = 4_096;
export const packOf = (size: number): number => Math.floor((size - 1) / PACK_SIZES);
export const packPath = (pack: number): string => `checkpoints/${String(pack).padStart(8, '0')}`;

export function encodePack(notes: readonly SizedNote[]): Uint8Array {
  const map = encode({ v: 1, notes: notes.map(({ note }) => note) });
  return concat([map, sha256(map)]);
}

/** Null for anything that `encodePack` would not have written into this file. */
export function decodePack(pack: number, bytes: Uint8Array): readonly SizedNote[] | null {
  const map = bytes.subarray(0, -32);
  if (!equalBytes(sha256(map), bytes.subarray(-32))) return null;
  const notes = notesIn(map);
  const sized = notes?.map((note) => ({ size: readCheckpoint(note)?.checkpoint.size ?? 0, note }));
  const isInOrder = ({ size }: SizedNote, at: number): boolean =>
    packOf(size) === pack && size > (sized?.[at - 1]?.size ?? 0);
  return sized?.every(isInOrder) === true ? sized : null;
}

const notesIn = (map: Uint8Array): readonly Uint8Array[] | null =>
  orNull(() =>
    decodeMap(
      map,
      'checkpoints',
      (reader) => {
        reader.version(1);
        return reader.array('notes', (note, path) => asBytes(note, {}, path), PACK_SIZES);
      },
      { maxBytes: 1 << 28, maxDepth: 2 },
    ),
  );

/** Ignores the file's checksum, so the caller must verify each note. */
export const notesInDamagedPack = (bytes: Uint8Array | null): readonly Uint8Array[] =>
  (bytes && notesIn(bytes.subarray(0, -32))) ?? [];

/** A run stores its checkpoint before its head, so no head ends later than this. Null if there is none. */
export async function lastStoredCheckpoint(path: string): Promise<SizedNote | 'damaged' | null> {
  const names = (await listDirectory(join(path, 'checkpoints'))).filter((name) => /^\d{8}$/.test(name));
  for (const pack of names.map(Number).sort((a, b) => b - a)) {
    const bytes = await readFileUnlessLost(join(path, packPath(pack)));
    const notes = bytes && decodePack(pack, bytes);
    if (notes === null) return 'damaged';
    const last = notes.at(-1);
    if (last !== undefined) return last;
  }
  return null;
}

/** The numbers of the full tiles or bundles in the directory of one level. */
export async function listTiles(directory: string, thousands = 0): Promise<readonly number[]> {
  const found: (readonly number[])[] = [];
  for (const name of await listDirectory(directory)) {
    if (!/^x?\d{3}$/.test(name)) continue;
    const number = 1000 * thousands + Number(name.slice(-3));
    found.push(name.startsWith('x') ? await listTiles(join(directory, name), number) : [number]);
  }
  return found.flat();
}

export interface StoredHeads {
  /** From the first file, or else from its copy; null if neither is readable. */
  readonly head: BackupHead | null;
  /** A missing copy is not listed, because earlier releases write none. */
  readonly damaged: readonly DamagedFile[];
}

export async function readHeads(path: string, first = 'head'): Promise<StoredHeads> {
  let head: BackupHead | null = null;
  const damaged: DamagedFile[] = [];
  const present = [first, HEAD_COPY].filter((name) => existsSync(join(path, name)));
  if (present[0] === HEAD_COPY) damaged.push({ name: first, problem: 'is missing' });
  for (const name of present) {
    const bytes = await readFileUnlessLost(join(path, name));
    const decoded = bytes && decodeHead(bytes);
    if (decoded === null) damaged.push({ name, problem: 'is not what was written' });
    head ??= decoded;
  }
  return { head, damaged };
}

export const saltedPath = (kind: SaltedKind, name: SaltedName): string => `${kind}/${fileNameOf(name)}`;

export const isContentOf = ({ hash, salt }: SaltedName, bytes: Uint8Array): boolean =>
  checkBody({ hash, salt, bytes });

/** The complete files in a directory of documents or bodies, by hexadecimal hash. */
export async function listSaltedFiles(directory: string): Promise<ReadonlyMap<string, SaltedName>> {
  return saltedNamesIn(await listDirectory(directory));
}

export function saltedNamesIn(names: readonly string[]): ReadonlyMap<string, SaltedName> {
  const found = new Map<string, SaltedName>();
  for (const name of names) {
    const [, hash, salt] = /^([0-9a-f]{64})\.([0-9a-f]{32})$/.exec(name) ?? [];
    if (hash !== undefined && salt !== undefined)
      found.set(hash, { hash: Buffer.from(hash, 'hex'), salt: Buffer.from(salt, 'hex') });
  }
  return found;
}

/** The first digits of the hash in the name of a body or document. They survive on a disc with Joliet names, which have 64 characters. */
export const hashPrefixOf = (name: string): string | undefined => /^[0-9a-f]{24}/.exec(name)?.[0];

/** The files in a directory of documents or bodies whose names were shortened, by `hashPrefixOf`. */
export async function listShortenedFiles(directory: string): Promise<ReadonlyMap<string, string>> {
  const names = (await listDirectory(directory)).filter((name) => name.length <= 64);
  return new Map(names.map((name) => [hashPrefixOf(name) ?? name, name]));
}

/** @returns a function that gives the file of a document or body in a backup or archive, even if a medium has shortened its name */
export function saltedFileFinder(): (path: string, kind: SaltedKind, name: SaltedName) => Promise<string> {
  const listings = new Map<string, ReadonlyMap<string, string>>();
  return async (path, kind, name) => {
    const directory = join(path, kind);
    const shortened = listings.get(directory) ?? (await listShortenedFiles(directory));
    listings.set(directory, shortened);
    const alias = shortened.get(hashPrefixOf(hexOf(name.hash)) ?? '');
    return alias === undefined ? saltedPath(kind, name) : `${kind}/${alias}`;
  };
}

/** Removes all documents or bodies but those with these file names. @returns how many of them are gone, under any name */
export async function removeSaltedFiles(directory: string, retained: ReadonlySet<string>): Promise<number> {
  const spare = (await listDirectory(directory)).filter(
    (name) => hashPrefixOf(name) !== undefined && !retained.has(name),
  );
  for (const name of spare) await rm(join(directory, name));
  if (spare.length > 0) await syncDirectory(directory);
  const prefixes = new Set([...retained].map(hashPrefixOf));
  return spare.filter((name) => !prefixes.has(hashPrefixOf(name))).length;
}

/** What file systems, file servers and desktops put into a directory that their user sees as empty. */
export const isSystemEntry = (name: string): boolean =>
  isSystemFolder(name) || /^(\.DS_Store|\._.*|\.directory|Thumbs\.db|desktop\.ini)$/i.test(name);

/** Empty if there is no such directory. @throws StoreError DIRECTORY_UNUSABLE */
export async function listDirectory(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return [];
    throw unreadable(directory, error);
  }
}

/** Null if there is no such file. @throws StoreError DIRECTORY_UNUSABLE, STORAGE_READ_FAILED */
export async function readFileIfPresent(file: string): Promise<Uint8Array | null> {
  try {
    const bytes = await readFile(file);
    return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw unreadable(file, error);
  }
}

/** Null if it is missing, or if the disk cannot read it any more. */
export const readFileUnlessLost = (file: string): Promise<Uint8Array | null> =>
  readFileIfPresent(file).catch((error: unknown) => {
    if (codeOf(error) === 'STORAGE_READ_FAILED') return null;
    throw error;
  });

/** False if the file is missing or damaged. @throws StoreError BACKUP_NEWER_VERSION */
export async function hasFormat(path: string): Promise<boolean> {
  const file = join(path, 'FORMAT');
  const text = Buffer.from((await readFileUnlessLost(file)) ?? []).toString('latin1');
  if (text === FORMAT) return true;
  if (!/^taa-backup [1-9]\d*\n$/.test(text)) return false;
  throw new StoreError(
    'BACKUP_NEWER_VERSION',
    `${path} has the format ${text.trim()}, this program knows ${FORMAT.trim()}`,
    `Install the newer release that wrote it. If none did, ${file} is damaged: delete it`,
  );
}

/** Tells the genesis of another cluster from a damaged one. */
export function isSignedGenesis(genesis: Uint8Array | null): boolean {
  if (genesis === null) return false;
  try {
    verifyGenesis(genesis, nodeVerifier);
    return true;
  } catch {
    return false;
  }
}

export const backupDamaged = (
  path: string,
  file: string,
  what: string,
  remedy = 'Take another copy of the backup, or make a new one into an empty directory',
): StoreError => new StoreError('BACKUP_DAMAGED', `${join(path, file)} ${what}`, remedy);

export const MEND_BACKUP = 'Run taad backup --full into this directory, which mends it';

const unreadable = (file: string, cause: unknown): StoreError =>
  codeOf(cause) === 'EIO'
    ? new StoreError('STORAGE_READ_FAILED', `${file}: ${messageOf(cause)}`, 'Check the volume', cause)
    : new StoreError(
        'DIRECTORY_UNUSABLE',
        `${file} cannot be read: ${messageOf(cause)}`,
        'Check the path, and that this account may read it (sudo -u, or sudo chown -R for a copy)',
        cause,
      );
