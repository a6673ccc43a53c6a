/**
 * Stores a node's documents as ordinary files in the directory `documents`. A file is named by the hash that the log records, SHA-256(salt
 * ‖ contents), and by its salt. An incomplete file ends in `.part`.
 *
 *    documents/<hash>.<salt>        documents/<hash>.<salt>.part
 *
 * A file is verified before it gets its final name. One that is damaged later counts as missing, and is fetched again.
 */

import { createHash } from 'node:crypto';
import { open, readdir, rename, stat, statfs, unlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { fromHex, hexOf } from '#base/bytes.js';
import { codeOf } from '#base/thrown.js';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';
import { deliver } from './promisify.js';
import { StoreError } from './errors.js';

/** The largest document, in bytes. */
export const MAX_DOCUMENT = 20_000_000;
/** Bytes that documents leave free on the volume, because a node exits if it cannot write its log. */
const RESERVE = 512 * 1024 * 1024;
/** Limit in bytes for all documents that no record names yet. Without it, anybody who may upload could fill the disks of all nodes. */
const MAX_UNNAMED = 2_000_000_000;
/** Documents that no record names, and abandoned partial files, are kept for as long as an order may be pending, plus some days. */
const UNNAMED_FOR_MS = 14 * 86_400_000;
/** Bytes read or hashed at a time. Each step blocks the thread. */
const STEP = 1 << 20;

const NAME = /^([0-9a-f]{64})\.([0-9a-f]{32})(\.part)?$/;

/** A part of a document, beginning at byte `at`. */
export interface DocumentPiece {
  readonly salt: Uint8Array;
  /** The size of the whole document, in bytes. */
  readonly size: number;
  readonly at: number;
  readonly bytes: Uint8Array;
}

type Done<T> = (error: Error | null, value?: T) => void;

export class DocumentFiles {
  readonly #directory: string;
  /** Hash → salt, both hexadecimal, of the complete documents. */
  readonly #salts = new Map<string, string>();
  /** Hashes that may have partial or damaged files. Every start repeats all past erasures, and must not list the directory for each. */
  readonly #partial = new Set<string>();
  /** Whether a record names the document, as far as is known. */
  #isNamed: (hash: string) => boolean = () => true;
  /** No more bytes than these wait for an order; null until they are counted. Counting asks for the size of each file, so it is rare. */
  #unnamedAtMost: number | null = null;
  /** The tail of the queue that runs operations one at a time, in request order. */
  #last: Promise<unknown> = Promise.resolve();

  readonly #onDamage: (hash: string) => void;

  private constructor(directory: string, onDamage: (hash: string) => void) {
    this.#onDamage = onDamage;
    this.#directory = directory;
  }

  /** @param onDamage called with the hexadecimal hash of a document whose file was found damaged or gone */
  static async open(
    directory: string,
    onDamage: (hash: string) => void = () => undefined,
  ): Promise<DocumentFiles> {
    await makeDirectory(directory);
    const files = new DocumentFiles(directory, onDamage);
    for (const name of await readdir(directory)) {
      const [, hash, salt, part] = NAME.exec(name) ?? [];
      if (hash === undefined || salt === undefined) continue;
      if (part === undefined) files.#salts.set(hash, salt);
      else files.#partial.add(hash);
    }
    return files;
  }

  has(hash: Uint8Array): boolean {
    return this.#salts.has(hexOf(hash));
  }

  put(
    hash: Uint8Array,
    { salt, bytes }: { readonly salt: Uint8Array; readonly bytes: Uint8Array },
    done: Done<void>,
  ): void {
    this.#queue(async () => {
      if (this.has(hash)) return;
      await unlink(this.#partOf(hash, salt)).catch(ignoreAbsent);
      await this.#add(hash, { salt, size: bytes.length, at: 0, bytes });
    }, done);
  }

  /**
   * Appends a piece to a document.
   * @param done receives the number of bytes stored: the offset of the next piece, or the full size once the document is complete
   */
  add(hash: Uint8Array, piece: DocumentPiece, done: Done<number>): void {
    this.#queue(() => (this.has(hash) ? Promise.resolve(piece.size) : this.#add(hash, piece)), done);
  }

  get(hash: Uint8Array, done: Done<{ readonly salt: Uint8Array; readonly bytes: Uint8Array } | null>): void {
    this.#queue(async () => {
      const salt = this.#salts.get(hexOf(hash));
      if (salt === undefined) return null;
      const bytes = await this.#readIntact(hash, salt);
      return bytes && { salt: fromHex(salt), bytes };
    }, done);
  }

  /**
   * Reads at most `length` bytes from `at` on; null if the document is missing. The file is verified with its first piece,
   * so that a reader can turn to another node. The receiver verifies the document once it has all pieces.
   */
  read(hash: Uint8Array, at: number, length: number, done: Done<DocumentPiece | null>): void {
    this.#queue(async () => {
      const salt = this.#salts.get(hexOf(hash));
      if (salt === undefined) return null;
      if (at === 0 && length > 0 && (await this.#readIntact(hash, salt)) === null) return null;
      await using file = await open(this.#pathOf(hash, salt)).catch(ignoreAbsent);
      if (file === undefined) {
        this.#salts.delete(hexOf(hash));
        this.#onDamage(hexOf(hash));
        return null;
      }
      const { size } = await file.stat();
      const bytes = await readFrom(file, Math.min(at, size), Math.min(length, Math.max(0, size - at)));
      return { salt: fromHex(salt), size, at, bytes };
    }, done);
  }

  /** Removes a document and its partial files, whoever stored it. */
  erase(hash: Uint8Array, done: Done<void>): void {
    this.#queue(() => this.#remove(hash), done);
  }

  /** Removes old partial files, and old documents that no record names. @param isNamed whether a record names this hash */
  tidy(isNamed: (hash: string) => boolean, done: Done<void>): void {
    this.#queue(async () => {
      this.#isNamed = isNamed;
      this.#unnamedAtMost = null;
      for (const name of await readdir(this.#directory)) {
        const [, hash, , part] = NAME.exec(name) ?? [];
        if (hash === undefined || (part === undefined && isNamed(hash))) continue;
        const path = join(this.#directory, name);
        const found = await stat(path).catch(ignoreAbsent);
        if (found === undefined || Date.now() - found.mtimeMs < UNNAMED_FOR_MS) continue;
        if (part === undefined) this.#salts.delete(hash);
        await unlink(path).catch(ignoreAbsent);
      }
    }, done);
  }

  async close(): Promise<void> {
    await this.#last;
  }

  /** A damaged or unreadable file counts as missing. It stays on disk until a good copy replaces it, or it is erased. */
  async #readIntact(hash: Uint8Array, salt: string): Promise<Uint8Array | null> {
    const bytes = await readVerified(this.#pathOf(hash, salt), hash, fromHex(salt)).catch(
      (error: unknown) => {
        if (codeOf(error) === 'EIO') return null;
        throw error;
      },
    );
    if (bytes !== null) return bytes;
    this.#salts.delete(hexOf(hash));
    this.#partial.add(hexOf(hash));
    this.#onDamage(hexOf(hash));
    return null;
  }

  async #add(hash: Uint8Array, { salt, size, at, bytes }: DocumentPiece): Promise<number> {
    if (size < 1 || size > MAX_DOCUMENT || at + bytes.length > size)
      throw invalidDocument(hash, `it has ${size} bytes, and a document has 1 to ${MAX_DOCUMENT}`);
    const path = this.#partOf(hash, salt);
    const before = (await stat(path).catch(ignoreAbsent))?.size ?? 0;
    if (before > size) {
      await unlink(path);
      return 0;
    }
    if (at !== before || (bytes.length === 0 && before < size)) return before;
    if (at === 0) await this.#requireFreeSpace(size);
    this.#partial.add(hexOf(hash));
    if (this.#unnamedAtMost !== null) this.#unnamedAtMost += bytes.length;
    try {
      await append(path, bytes);
    } catch (error) {
      // The remaining space is needed for the log.
      await unlink(path).catch(ignoreAbsent);
      throw error;
    }
    const have = at + bytes.length;
    if (have === size) await this.#finish(hash, salt, path);
    return have;
  }

  async #finish(hash: Uint8Array, salt: Uint8Array, path: string): Promise<void> {
    if ((await readVerified(path, hash, salt)) === null) {
      await unlink(path);
      throw invalidDocument(hash, 'its contents are not what its hash says');
    }
    await rename(path, this.#pathOf(hash, hexOf(salt)));
    await syncDirectory(this.#directory);
    this.#salts.set(hexOf(hash), hexOf(salt));
    this.#partial.delete(hexOf(hash));
  }

  async #requireFreeSpace(size: number): Promise<void> {
    if (this.#unnamedAtMost === null || size + this.#unnamedAtMost > MAX_UNNAMED)
      this.#unnamedAtMost = await this.#countUnnamed();
    if (size + this.#unnamedAtMost > MAX_UNNAMED) {
      throw new StoreError(
        'DOCUMENTS_NO_ROOM',
        `documents of ${MAX_UNNAMED / 1e9} GB wait for an order that names them, which is the limit`,
        'Give those orders; a document that no order names is removed after 14 days',
      );
    }
    const { bavail, bsize } = await statfs(this.#directory);
    if (bavail * bsize - size >= RESERVE) return;
    throw new StoreError(
      'DOCUMENTS_NO_ROOM',
      `the volume of ${this.#directory} has no room for a document of ${size} bytes: the last ${RESERVE / 2 ** 20} MiB are for the log`,
      'Enlarge the volume, or remove other files from it',
    );
  }

  /** The total size in bytes of the files that no record names. */
  async #countUnnamed(): Promise<number> {
    let bytes = 0;
    for (const name of await readdir(this.#directory)) {
      const [, hash] = NAME.exec(name) ?? [];
      if (hash !== undefined && !this.#isNamed(hash))
        bytes += (await stat(join(this.#directory, name)).catch(ignoreAbsent))?.size ?? 0;
    }
    return bytes;
  }

  async #remove(hash: Uint8Array): Promise<void> {
    const name = hexOf(hash);
    const there = [this.#salts.delete(name), this.#partial.delete(name)];
    if (!there.includes(true)) return;
    const files = (await readdir(this.#directory)).filter((file) => file.startsWith(`${name}.`));
    for (const file of files) await unlink(join(this.#directory, file)).catch(ignoreAbsent);
    if (files.length > 0) await syncDirectory(this.#directory);
  }

  #pathOf(hash: Uint8Array, salt: string): string {
    return join(this.#directory, `${hexOf(hash)}.${salt}`);
  }

  #partOf(hash: Uint8Array, salt: Uint8Array): string {
    return `${this.#pathOf(hash, hexOf(salt))}.part`;
  }

  #queue<T>(operation: () => Promise<T>, done: Done<T>): void {
    const outcome = this.#last.then(operation);
    this.#last = outcome.catch(() => undefined);
    deliver(outcome, done);
  }
}

const invalidDocument = (hash: Uint8Array, why: string): StoreError =>
  new StoreError('DOCUMENT_DAMAGED', `the document ${hexOf(hash)} was not taken: ${why}`, 'Send it again');

function ignoreAbsent(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error;
  return undefined;
}

/** Appends durably, so that a crash leaves only a prefix of the document. */
async function append(path: string, bytes: Uint8Array): Promise<void> {
  const file = await open(path, 'a', 0o600);
  try {
    for (let written = 0; written < bytes.length;)
      written += (await file.write(bytes, written, bytes.length - written)).bytesWritten;
    await file.datasync();
  } finally {
    await file.close();
  }
}

async function readFrom(file: FileHandle, at: number, length: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(length);
  for (let read = 0; read < length;) {
    const { bytesRead } = await file.read(bytes, read, Math.min(STEP, length - read), at + read);
    if (bytesRead === 0) return bytes.slice(0, read);
    read += bytesRead;
  }
  return bytes;
}

/** The contents of the file; null if they are not what the hash says, or if there is no file. */
async function readVerified(path: string, hash: Uint8Array, salt: Uint8Array): Promise<Uint8Array | null> {
  await using file = await open(path).catch(ignoreAbsent);
  if (file === undefined) return null;
  const { size } = await file.stat();
  if (size > MAX_DOCUMENT) return null;
  const digest = createHash('sha256').update(salt);
  const bytes = new Uint8Array(size);
  for (let at = 0; at < size; at += STEP) {
    const part = await readFrom(file, at, Math.min(STEP, size - at));
    digest.update(part);
    bytes.set(part, at);
  }
  return digest.digest('hex') === hexOf(hash) ? bytes : null;
}
