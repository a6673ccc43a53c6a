/**
 * The layout of a backup: ordinary files that any tool can copy, the same from every node and engine.
 *
 *    FORMAT                            "taa-backup 1"
 *    genesis
 *    head                              the backup's end and the state there (./head.ts); written last
 *    tile/entries/N, tile/L/N          full bundles and tiles, with the paths and bytes of C2SP tlog-tiles
 *    checkpoints/N                     the checkpoints of 4,096 sizes: a CBOR list of signed notes, then its SHA-256
 *    bodies/, documents/<hash>.<salt>  as they were sent
 *    keys/NODE/                        optional (src/host/backup/keys.ts), with checksums in SHA256SUMS
 *    checked                           when the last run was, which decides what the next one reads (./recheck.ts)
 *    lock/                             an empty database, which keeps a second writer out
 *
 * Without `head` there is no backup yet. Files that a head refers to never change, except the last checkpoint file, which grows. Anything
 * beyond the head was left by an interrupted run and is ignored.
 */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkBody } from '../../audit/fill.js';
import { concat, equalBytes } from '../../base/bytes.js';
import { asBytes, decodeMap, orNull } from '../../base/cbor-reader.js';
import { encode } from '../../base/cbor.js';
import { nodeVerifier, sha256 } from '../../base/crypto.js';
import { codeOf, messageOf } from '../../base/thrown.js';
import { syncDirectory } from '../../files/atomic-file.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';
import { verifyGenesis } from '../../verify/genesis.js';
import { fileNameOf, type SaltedName } from './head.js';
import { StoreError } from '../errors.js';

export const FORMAT = 'taa-backup 1\n';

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
  const notes = orNull(() =>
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
  const sized = notes?.map((note) => ({ size: readCheckpoint(note)?.checkpoint.size ?? 0, note }));
  const isInOrder = ({ size }: SizedNote, at: number): boolean =>
    packOf(size) === pack && size > (sized?.[at - 1]?.size ?? 0);
  return sized?.every(isInOrder) === true ? sized : null;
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
  /^(lost\+found|\.DS_Store|\._.*|\.Trash.*|\.fseventsd|\.Spotlight-V100|\.TemporaryItems|\.directory|\.snapshots?|\.zfs|@eaDir|#recycle|Thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information)$/i.test(
    name,
  );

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

/** @throws StoreError BACKUP_NEWER_VERSION, BACKUP_DAMAGED */
export async function hasFormat(path: string): Promise<boolean> {
  const bytes = await readFileIfPresent(join(path, 'FORMAT'));
  if (bytes === null) return false;
  const text = Buffer.from(bytes).toString('latin1');
  if (text === FORMAT) return true;
  if (!/^taa-backup [1-9]\d*\n$/.test(text))
    throw backupDamaged(path, 'FORMAT', 'names no format of backups');
  throw new StoreError(
    'BACKUP_NEWER_VERSION',
    `${path} has the format ${text.trim()}, this program knows ${FORMAT.trim()}`,
    'Install the newer release that wrote it',
  );
}

/** A genesis that does not verify is reported as damage, not as belonging to another cluster. @throws StoreError BACKUP_DAMAGED */
export function requireValidGenesis(path: string, genesis: Uint8Array): void {
  try {
    verifyGenesis(genesis, nodeVerifier);
  } catch {
    throw backupDamaged(path, 'genesis', 'is not a signed genesis');
  }
}

export const backupDamaged = (path: string, file: string, what: string): StoreError =>
  new StoreError(
    'BACKUP_DAMAGED',
    `${join(path, file)} ${what}`,
    'Take another copy of the backup, or make a new one into an empty directory',
  );

const unreadable = (file: string, cause: unknown): StoreError =>
  codeOf(cause) === 'EIO'
    ? new StoreError('STORAGE_READ_FAILED', `${file}: ${messageOf(cause)}`, 'Check the volume', cause)
    : new StoreError(
        'DIRECTORY_UNUSABLE',
        `${file} cannot be read: ${messageOf(cause)}`,
        'Check the path, and that this account may read it (sudo -u, or sudo chown -R for a copy)',
        cause,
      );
