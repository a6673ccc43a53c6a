/**
 * The documents of a node: ordinary files in the directory `documents`, which any program can open. A file is named by what the log says
 * of it, SHA-256(salt ‖ contents), and by its salt; one that is not whole yet ends in `.part`.
 *
 *   documents/<hash>.<salt>        documents/<hash>.<salt>.part
 *
 * What is whole was verified before it got its name. A file that was damaged since counts as missing, and is fetched again.
 */

import { createHash } from 'node:crypto';
import { open, readdir, rename, stat, statfs, unlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { hexOf } from '../base/bytes.js';
import { makeDirectory, syncDirectory } from '../files/atomic-file.js';
import { deliver } from './promisify.js';
import { codeOf, StoreError } from './errors.js';

/** The largest document, in bytes. */
export const MAX_DOCUMENT = 20_000_000;
/** What documents leave free on the volume: a node that cannot write its log ends. Bytes. */
const RESERVE = 512 * 1024 * 1024;
/** Documents that no record names yet, together: anybody who may send one could fill the disks of all nodes. Bytes. */
const MAX_UNNAMED = 2_000_000_000;
/** Documents that no record names, and parts that nobody goes on with, are kept as long as an order may wait, and some days. */
const UNNAMED_FOR_MS = 14 * 86_400_000;
/** Read or hashed at a time: everything else on this thread waits as long. Bytes. */
const STEP = 1 << 20;

const NAME = /^([0-9a-f]{64})\.([0-9a-f]{32})(\.part)?$/;

/** A part of a document, beginning at byte `at`. */
export interface DocumentPiece {
  readonly salt: Uint8Array;
  /** Of the whole document, bytes. */
  readonly size: number;
  readonly at: number;
  readonly bytes: Uint8Array;
}

type Done<T> = (error: Error | null, value?: T) => void;

export class DocumentFiles {
  readonly #directory: string;
  /** Hash → salt, both hexadecimal, of the documents that are whole. */
  readonly #salts = new Map<string, string>();
  /** Hashes of which there may be parts. Every start erases again all that was ever erased, and must not list the directory for each. */
  readonly #begun = new Set<string>();
  /** By a record, as far as this is known. */
  #isNamed: (hash: string) => boolean = () => true;
  /** One operation at a time, in the order in which they were asked for. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async open(directory: string): Promise<DocumentFiles> {
    await makeDirectory(directory);
    const files = new DocumentFiles(directory);
    for (const name of await readdir(directory)) {
      const [, hash, salt, part] = NAME.exec(name) ?? [];
      if (hash === undefined || salt === undefined) continue;
      if (part === undefined) files.#salts.set(hash, salt);
      else files.#begun.add(hash);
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

  /** Goes on with a document. @param done told how many bytes are there: the next piece begins there, and there are no more when it is whole */
  add(hash: Uint8Array, piece: DocumentPiece, done: Done<number>): void {
    this.#queue(() => (this.has(hash) ? Promise.resolve(piece.size) : this.#add(hash, piece)), done);
  }

  get(hash: Uint8Array, done: Done<{ readonly salt: Uint8Array; readonly bytes: Uint8Array } | null>): void {
    this.#queue(async () => {
      const salt = this.#salts.get(hexOf(hash));
      if (salt === undefined) return null;
      const bytes = await readVerified(this.#pathOf(hash, salt), hash, fromHex(salt));
      if (bytes !== null) return { salt: fromHex(salt), bytes };
      await this.#remove(hash);
      return null;
    }, done);
  }

  /** At most `length` bytes from `at` on; null if the document is not here. They are not verified: whoever has all of them does it. */
  read(hash: Uint8Array, at: number, length: number, done: Done<DocumentPiece | null>): void {
    this.#queue(async () => {
      const salt = this.#salts.get(hexOf(hash));
      if (salt === undefined) return null;
      const file = await open(this.#pathOf(hash, salt)).catch(ignoreAbsent);
      if (file === undefined) {
        this.#salts.delete(hexOf(hash));
        return null;
      }
      try {
        const { size } = await file.stat();
        const bytes = await readFrom(file, Math.min(at, size), Math.min(length, Math.max(0, size - at)));
        return { salt: fromHex(salt), size, at, bytes };
      } finally {
        await file.close();
      }
    }, done);
  }

  /** Whoever put it there, and what there is of its parts. */
  erase(hash: Uint8Array, done: Done<void>): void {
    this.#queue(() => this.#remove(hash), done);
  }

  /** Removes what nobody named for a while. @param isNamed by a record */
  tidy(isNamed: (hash: string) => boolean, done: Done<void>): void {
    this.#isNamed = isNamed;
    this.#queue(async () => {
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

  async #add(hash: Uint8Array, { salt, size, at, bytes }: DocumentPiece): Promise<number> {
    if (size < 1 || size > MAX_DOCUMENT || at + bytes.length > size)
      throw notWhole(hash, `it has ${size} bytes, and a document has 1 to ${MAX_DOCUMENT}`);
    const path = this.#partOf(hash, salt);
    const before = (await stat(path).catch(ignoreAbsent))?.size ?? 0;
    if (before > size) {
      await unlink(path);
      return 0;
    }
    if (at !== before || (bytes.length === 0 && before < size)) return before;
    if (at === 0) await this.#requireRoom(size);
    this.#begun.add(hexOf(hash));
    try {
      await append(path, bytes);
    } catch (error) {
      // What is left of the room belongs to the log.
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
      throw notWhole(hash, 'its contents are not what its hash says');
    }
    await rename(path, this.#pathOf(hash, hexOf(salt)));
    await syncDirectory(this.#directory);
    this.#salts.set(hexOf(hash), hexOf(salt));
    this.#begun.delete(hexOf(hash));
  }

  async #requireRoom(size: number): Promise<void> {
    if (size + (await this.#unnamed()) > MAX_UNNAMED) {
      throw new StoreError(
        'DOCUMENTS_NO_ROOM',
        `documents of ${MAX_UNNAMED / 1e9} GB wait for an order that names them, which is the most`,
        'Give those orders; what nobody names is removed after 14 days',
      );
    }
    const { bavail, bsize } = await statfs(this.#directory);
    if (bavail * bsize - size >= RESERVE) return;
    throw new StoreError(
      'DOCUMENTS_NO_ROOM',
      `the volume of ${this.#directory} has no room for a document of ${size} bytes: the last ${RESERVE / 2 ** 20} MiB are for the log`,
      'Enlarge the volume, or remove what else is on it',
    );
  }

  /** Bytes of all that no record names. */
  async #unnamed(): Promise<number> {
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
    const there = [this.#salts.delete(name), this.#begun.delete(name)];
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

const notWhole = (hash: Uint8Array, why: string): StoreError =>
  new StoreError('DOCUMENT_DAMAGED', `the document ${hexOf(hash)} was not taken: ${why}`, 'Send it again');

const fromHex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));

function ignoreAbsent(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error;
  return undefined;
}

/** Durable when it resolves, so that a crash leaves the beginning of the document and nothing else. */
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
  const file = await open(path).catch(ignoreAbsent);
  if (file === undefined) return null;
  try {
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
  } finally {
    await file.close();
  }
}
