/** Lists the documents under the paths that a person names, with the tokens and documents that lie beside a named file. */

import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, normalize, sep } from 'node:path';
import { isSystemFolder } from '#base/system-folders.js';
import {
  addTo,
  decodeName,
  isCadesName,
  isTokenName,
  mayBeStampName,
  namesakeFinder,
} from '#verifier/documents/names.js';
import type { ByteSource, DocumentFile } from '#verifier/documents/source.js';
import { expandWildcards, hasWildcard } from '#platform/files/wildcards.js';

class DiskFile implements DocumentFile {
  readonly name: string;
  /** The bytes of the path as Latin-1, because a name need not be UTF-8. */
  readonly rawPath: string;
  isNeighbour = false;

  constructor(name: string, rawPath = Buffer.from(name).toString('latin1')) {
    this.name = name;
    this.rawPath = rawPath;
  }

  get path(): Buffer {
    return Buffer.from(this.rawPath, 'latin1');
  }

  /** Reads synchronously, which for many small files is several times as fast. */
  open(): Promise<ByteSource> {
    if (hasWildcard(this.name) && !existsSync(this.path)) throw new Error('no file matches this pattern');
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    const descriptor = openSync(this.path, constants.O_RDONLY | constants.O_NONBLOCK);
    const close = (): void => closeSync(descriptor);
    const stats = fstatSync(descriptor);
    if (!stats.isFile()) {
      close();
      throw new Error('it is not a regular file');
    }
    const read: ByteSource['read'] = (offset, length) => {
      const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
      return Promise.resolve(bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset)));
    };
    return Promise.resolve({ size: stats.size, read, close });
  }
}

export const diskFile = (path: string): DocumentFile => new DiskFile(path);

const nameOf = (raw: string): string => (/^[ -~]*$/.test(raw) ? raw : decodeName(Buffer.from(raw, 'latin1')));

/** Null if it cannot be listed. */
function entriesOf(folder: DiskFile): readonly DiskFile[] | null {
  try {
    return readdirSync(folder.path, 'latin1')
      .sort()
      .map((raw) => new DiskFile(join(folder.name, nameOf(raw)), folder.rawPath + sep + raw));
  } catch {
    return null;
  }
}

function isRegularFile({ path }: DiskFile): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Identifies a folder, whichever links lead to it; null for anything else. Its file id would not do: network drives such as WebDAV give
 * every file the same one.
 */
function folderId(file: DiskFile): string | null {
  try {
    return statSync(file.path).isDirectory() ? realPathOf(file) : null;
  } catch {
    return null;
  }
}

function realPathOf({ name, path }: DiskFile): string {
  try {
    return realpathSync.native(path, 'latin1');
  } catch {
    // Windows cannot resolve the paths of some virtual drives. Node's own resolution can, but needs a name in UTF-8.
    return realpathSync(name);
  }
}

/**
 * Finds the files that typed paths mean. A name in Shift_JIS is typed as the table shows it. Or the shell passes its bytes, of which Node keeps
 * only those that are UTF-8; such a remnant can fit several files, and then all of them are checked.
 */
function filesNamed(paths: readonly string[]): readonly DiskFile[] {
  // Each folder is listed once, because `*.pdf` can bring thousands of such names.
  const listings = new Map<string, ReadonlyMap<string, readonly DiskFile[]>>();
  const find = (path: string): readonly DiskFile[] => {
    const parent = dirname(path);
    if (existsSync(path) || parent === path) return [new DiskFile(path)];
    const listing = listings.get(parent) ?? entriesBySpelling(find(parent));
    listings.set(parent, listing);
    return listing.get(basename(path)) ?? [new DiskFile(path)];
  };
  return [...new Set(paths)].flatMap(find);
}

function entriesBySpelling(folders: readonly DiskFile[]): ReadonlyMap<string, readonly DiskFile[]> {
  const entries = new Map<string, DiskFile[]>();
  for (const entry of folders.flatMap((folder) => entriesOf(folder) ?? []))
    for (const spelling of new Set([basename(entry.name), basename(entry.path.toString())]))
      addTo(entries, spelling, entry);
  return entries;
}

const folderAround = ({ name, rawPath }: DiskFile): DiskFile => new DiskFile(dirname(name), dirname(rawPath));

export interface FoundFiles {
  readonly files: readonly DocumentFile[];
  /** The system's own folders and recycle bins that were not entered. */
  readonly skippedFolders: readonly string[];
}

/**
 * Expands wildcards, follows links, and enters each folder once. A system's own folder is entered only if it is named. What cannot be read is
 * listed as a file, so that it gets a row with the cause.
 * @param ownFolders those that the check itself uses, such as its cache. They count as folders of the system
 */
export function documentFiles(paths: readonly string[], ownFolders: readonly string[] = []): FoundFiles {
  const files = new Map<string, DiskFile>();
  const add = (file: DiskFile, isNeighbour = false): void => {
    const key = normalize(file.rawPath);
    file.isNeighbour = isNeighbour && files.get(key)?.isNeighbour !== false;
    files.set(key, file);
  };
  const visited = new Set<string>();
  const systemFolders: DiskFile[] = [];
  const own = new Set(ownFolders.flatMap((path) => folderId(new DiskFile(path)) ?? []));
  const walk = (file: DiskFile, id: string | null): void => {
    if (id !== null && visited.has(id)) return;
    if (id !== null) visited.add(id);
    const entries = id === null ? null : entriesOf(file);
    if (entries === null) add(file);
    for (const entry of entries ?? []) {
      const entryId = folderId(entry);
      // Windows does not even tell of some of its folders that they are folders.
      const isOfSystem = isSystemFolder(basename(entry.name)) && !isRegularFile(entry);
      if (isOfSystem || (entryId !== null && own.has(entryId))) systemFolders.push(entry);
      else walk(entry, entryId);
    }
  };
  const named = filesNamed(expandWildcards(paths).map(normalize));
  for (const file of named) walk(file, folderId(file));
  const namedFiles = named.filter((file) => folderId(file) === null);
  const names = new Set(namedFiles.map(({ name }) => name));
  const folders = new Map(namedFiles.map(folderAround).map((folder) => [folder.rawPath, folder]));
  for (const folder of folders.values()) {
    const entries = (entriesOf(folder) ?? []).filter(isRegularFile);
    const related = relatedTo(names, entries);
    for (const file of entries) add(file, !related.has(file.name));
  }
  const skipped = systemFolders.filter((folder) => !visited.has(folderId(folder) ?? ''));
  return { files: [...files.values()], skippedFolders: skipped.map(({ name }) => name) };
}

/** The names of the files that a person means too by naming some files of a folder. */
function relatedTo(names: ReadonlySet<string>, entries: readonly DiskFile[]): ReadonlySet<string> {
  const namesakesOf = namesakeFinder(entries);
  const related = new Set(names);
  const stamps = entries.map(({ name }) => name).filter(mayBeStampName);
  // Whoever names `a.tsr` may take its answer for that of `a.pdf`, although it matches only `a.bak`.
  for (const stamp of stamps.filter((name) => names.has(name)))
    for (const { name } of namesakesOf(stamp).files) related.add(name);
  // Shorter names first, so that `a.pdf` brings `a.pdf.p7s`, and that brings `a.pdf.p7s.tsr`.
  for (const stamp of stamps
    .filter((name) => isTokenName(name) || isCadesName(name) || namesakesOf(name).isFullName)
    .sort((a, b) => a.length - b.length))
    if (namesakesOf(stamp).files.some(({ name }) => related.has(name))) related.add(stamp);
  return related;
}
