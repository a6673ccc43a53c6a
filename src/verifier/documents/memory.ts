/**
 * Caches what checks have found in one file, for callers that check the same files repeatedly, as the verification page does whenever a
 * file or evidence is added. The cache holds results and digests, and never the file's bytes. The caller must replace the cache if the file
 * has changed.
 */

import type { HashName } from '#base/crypto.js';
import type { ByteSource, DocumentFile } from './source.js';

/** Lets other work run now and then. Never rejects. */
export type Pause = () => Promise<void>;

let count = 0;

export class FileMemory {
  /** Stands for this version of the file in the keys of another file's findings. */
  readonly id = ++count;
  /** Of the whole file. */
  readonly digests = new Map<HashName, Uint8Array>();
  readonly #pause: Pause;
  readonly #found = new Map<string, Promise<unknown>>();
  #size: number | null = null;
  #hasFailed = false;

  /** @param pause is awaited before each look-up, because a check that reads nothing would otherwise never wait */
  constructor(pause: Pause) {
    this.#pause = pause;
  }

  /** Null until some of the file has been read. */
  get size(): number | null {
    return this.#size;
  }

  /** A read has failed, so a finding may say more about the disk than about the file. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** For a file inside this one. */
  forPart(): FileMemory {
    return new FileMemory(this.#pause);
  }

  async recall<T>(key: string, find: () => Promise<T>): Promise<T> {
    await this.#pause();
    const found = (this.#found.get(key) as Promise<T> | undefined) ?? find();
    this.#found.set(key, found);
    return found;
  }

  /** A file that has been read before is opened only once its bytes are needed. */
  async open(file: DocumentFile): Promise<ByteSource> {
    let opened: ByteSource | undefined;
    const open = async (): Promise<ByteSource> => (opened ??= await file.open());
    const size = this.#size ?? (await this.#noteFailure(open())).size;
    const read: ByteSource['read'] = async (offset, length) => {
      const bytes = await this.#noteFailure(open().then((source) => source.read(offset, length)));
      this.#size = size;
      return bytes;
    };
    return { size, read, close: () => opened?.close?.() };
  }

  async #noteFailure<T>(access: Promise<T>): Promise<T> {
    try {
      return await access;
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }
}

/** @param key must name everything besides this file on which the result depends */
export const recall = <T>({ memory }: DocumentFile, key: string, find: () => Promise<T>): Promise<T> =>
  memory === undefined ? find() : memory.recall(key, find);

/** For a finding that also depends on other files. Without their memories, nothing would show that one of them was replaced. */
export function recallWith<T>(
  file: DocumentFile,
  key: string,
  others: readonly DocumentFile[],
  find: () => Promise<T>,
): Promise<T> {
  const ids = others.map(({ memory }) => memory?.id);
  return ids.includes(undefined) ? find() : recall(file, `${key} ${ids.join()}`, find);
}
