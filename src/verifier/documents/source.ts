/** Access to the bytes of a document. It is read in chunks, so its size does not decide how much memory a check takes. */

import { createHasher, type HashName } from '#base/crypto.js';
import { messageOf } from '#base/thrown.js';
import type { FileMemory } from './memory.js';

/** Random access to the bytes of a file, so that a large document need not be in memory. */
export interface ByteSource {
  readonly size: number;
  /** Is never asked for bytes beyond `size`. If it rejects, the file is reported as unreadable. */
  read(offset: number, length: number): Promise<Uint8Array>;
  close?(): void;
}

/** A file for a check, which opens it when it is needed. */
export interface DocumentFile {
  /** The path to show. It also decides which token lies beside which document. */
  readonly name: string;
  /** Nobody asked about this file. It is read only to find the token of a document, or the document of a token. */
  readonly isNeighbour?: boolean;
  /** The name under which it was given, if `name` was changed because another file bore that name already. */
  readonly givenName?: string;
  /** What earlier checks have found in it. */
  readonly memory?: FileMemory;
  open(): Promise<ByteSource>;
}

export const CHUNK_BYTES = 1 << 20;

/** Makes a `ByteSource` of bytes in memory. */
export const bytesSource = (bytes: Uint8Array): ByteSource => ({
  size: bytes.length,
  read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)),
});

interface BlobLike {
  readonly size: number;
  slice(start: number, end: number): { arrayBuffer(): Promise<ArrayBuffer> };
}

/** Makes a `ByteSource` of a `File` in a browser, or of the result of `fs.openAsBlob`. */
export const blobSource = (blob: BlobLike): ByteSource => ({
  size: blob.size,
  read: async (offset, length) => new Uint8Array(await blob.slice(offset, offset + length).arrayBuffer()),
});

/** A failure of the caller's file access, as opposed to one of the evidence. */
export class ReadError extends Error {}

async function reading<T>(access: () => Promise<T>): Promise<T> {
  try {
    return await access();
  } catch (cause) {
    throw new ReadError(messageOf(cause), { cause });
  }
}

/** Opens and closes the file. @throws ReadError */
export async function withOpenFile<T>(
  file: DocumentFile,
  work: (source: ByteSource) => Promise<T>,
): Promise<T> {
  const opened = await reading(() => file.memory?.open(file) ?? file.open());
  const { size } = opened;
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    const bytes = await reading(() => opened.read(offset, length));
    if (bytes.length !== length) throw new ReadError('its size changed while it was read');
    return bytes;
  };
  try {
    return await work({ size, read });
  } finally {
    opened.close?.();
  }
}

/** The same for work that needs all bytes: a small file is read only once. A file that was read before may need no reading at all. @throws ReadError */
export function withSource<T>(file: DocumentFile, work: (source: ByteSource) => Promise<T>): Promise<T> {
  if (file.memory?.size != null) return withOpenFile(file, work);
  return withOpenFile(file, async (source) =>
    work(source.size <= CHUNK_BYTES ? bytesSource(await source.read(0, source.size)) : source),
  );
}

/** The bytes from `start` up to `end`, as far as the source has them. */
export function readBetween(source: ByteSource, start: number, end: number): Promise<Uint8Array> {
  const from = Math.min(Math.max(0, start), source.size);
  return source.read(from, Math.max(0, Math.min(end, source.size) - from));
}

export const sliceOf = (source: ByteSource, start: number, end: number): ByteSource => ({
  size: end - start,
  read: (offset, length) => source.read(start + offset, length),
});

/** The concatenated bytes that a signature or a token covers. Each digest is computed once, however many stamps need it. */
export class Content {
  readonly parts: readonly ByteSource[];
  readonly #digests: Map<HashName, Uint8Array>;

  /** @param digests those that are known already; new ones are added */
  constructor(parts: readonly (ByteSource | Uint8Array)[], digests = new Map<HashName, Uint8Array>()) {
    this.#digests = digests;
    this.parts = parts.map((part) => (part instanceof Uint8Array ? bytesSource(part) : part));
  }

  async digest(name: HashName): Promise<Uint8Array> {
    const known = this.#digests.get(name);
    if (known !== undefined) return known;
    const hasher = createHasher(name);
    for (const part of this.parts)
      for (let at = 0; at < part.size; at += CHUNK_BYTES)
        hasher.update(await readBetween(part, at, at + CHUNK_BYTES));
    const digest = hasher.digest();
    this.#digests.set(name, digest);
    return digest;
  }
}
