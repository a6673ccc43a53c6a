/**
 * Stores the token lists that were proven to be in the TAA's log, so that a TSA can tell which tokens lost their record in a recovery or a
 * rollback. Each file `proven/<number>.v1` is a series of lists in this layout, with big-endian numbers:
 *
 *   leaf (8) │ tree size (8) │ root (32) │ time (8) │ count (2) │ count × (hash (32) │ genTime (8)) │ CRC-32 (4)
 *
 * `proven/BEGIN` has one such list without its tokens: the newest list that is not kept. The lists are not stored in `tokens/`, because every
 * version of the SDK sends everything in `tokens/` to the TAA. Calls must not overlap.
 */

import { open, readFile, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { MAX_LIST_HASHES } from '#evidence/token-lists.js';
import type { TokenEntry } from '../core/tokens/token-entry.js';
import { nullIfMissing, removeDurably, writeDurably } from './durable-file.js';

const SIZE_AT = 8;
const ROOT_AT = 16;
const TIME_AT = 48;
const COUNT_AT = 56;
const TOKENS_AT = 58;
const TOKEN_BYTES = HASH_BYTES + 8;
const CHECKSUM_BYTES = 4;

/** The log at one size. */
export interface Tree {
  readonly size: number;
  readonly root: Uint8Array;
}

/** The tree is that of the checkpoint under which the list was proven. */
export interface ProvenList extends Tree {
  readonly leaf: number;
  /** When it was proven. Unit: TAI ns. */
  readonly time: bigint;
  /** Decoded on demand, because a week has millions, and a check usually needs none. */
  readonly tokens: () => readonly TokenEntry[];
}

export class ProvenLists {
  readonly directory: string;
  readonly #beginFile: string;

  constructor(store: string) {
    this.directory = join(store, 'proven');
    this.#beginFile = join(this.directory, 'BEGIN');
  }

  /** The length of each file by its number, oldest first; null if the folder was never made. */
  async lengths(): Promise<ReadonlyMap<number, number> | null> {
    const names = await readdir(this.directory).catch(nullIfMissing);
    if (names === null) return null;
    const files = names.filter((name) => /^[1-9]\d{0,14}\.v1$/.test(name)).map((name) => parseInt(name, 10));
    const lengths = new Map<number, number>();
    for (const file of files.sort((a, b) => a - b)) lengths.set(file, (await stat(this.pathOf(file))).size);
    return lengths;
  }

  create(): Promise<void> {
    return makeDirectory(this.directory);
  }

  /** Resolves when the lists are durable. After a failure the end of the file may be torn, so nothing more may be appended to it. */
  async append(file: number, lists: readonly ProvenList[]): Promise<void> {
    await this.create();
    const handle = await open(this.pathOf(file), 'a', 0o600);
    try {
      const isNew = (await handle.stat()).size === 0;
      await handle.appendFile(Buffer.concat(lists.map(encodeList)));
      await Promise.all([handle.datasync(), isNew ? syncDirectory(this.directory) : undefined]);
    } finally {
      await handle.close();
    }
  }

  /** The lists before the first that cannot be read. */
  async read(file: number): Promise<ReturnType<typeof decodeLists>> {
    return decodeLists((await readFile(this.pathOf(file)).catch(nullIfMissing)) ?? Buffer.alloc(0));
  }

  /** Keeps only the first lists of the file, which have this length. */
  async truncate(file: number, length: number): Promise<void> {
    if (length === 0) return rm(this.pathOf(file), { force: true });
    const handle = await open(this.pathOf(file), 'r+');
    await handle.truncate(length).finally(() => handle.close());
  }

  async readBegin(): Promise<ProvenList | null> {
    const bytes = await readFile(this.#beginFile).catch(nullIfMissing);
    return (bytes && decodeLists(bytes).lists[0]) ?? null;
  }

  writeBegin(list: ProvenList | null): Promise<void> {
    return list === null
      ? removeDurably(this.#beginFile)
      : writeDurably(this.#beginFile, encodeList({ ...list, tokens: () => [] }));
  }

  pathOf(file: number): string {
    return join(this.directory, `${file}.v1`);
  }
}

export const lengthOfList = (tokens: number): number => TOKENS_AT + tokens * TOKEN_BYTES + CHECKSUM_BYTES;

function encodeList(list: ProvenList): Buffer {
  const tokens = list.tokens();
  const bytes = Buffer.alloc(lengthOfList(tokens.length));
  bytes.writeBigInt64BE(BigInt(list.leaf));
  bytes.writeBigInt64BE(BigInt(list.size), SIZE_AT);
  bytes.set(list.root, ROOT_AT);
  bytes.writeBigInt64BE(list.time, TIME_AT);
  bytes.writeUInt16BE(tokens.length, COUNT_AT);
  tokens.forEach(({ hash, time }, index) => {
    bytes.set(hash, TOKENS_AT + index * TOKEN_BYTES);
    bytes.writeBigInt64BE(time, TOKENS_AT + index * TOKEN_BYTES + HASH_BYTES);
  });
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -CHECKSUM_BYTES)), bytes.length - CHECKSUM_BYTES);
  return bytes;
}

/** `at` is where the list begins in its file. */
export type StoredList = ProvenList & { readonly at: number };

/** A power cut leaves a short list or zeros at the end. That is no damage, because the journal then still has those tokens. */
function decodeLists(bytes: Buffer): {
  readonly lists: readonly StoredList[];
  readonly length: number;
  readonly isDamaged: boolean;
} {
  const lists: StoredList[] = [];
  let at = 0;
  while (at + TOKENS_AT <= bytes.length) {
    const count = bytes.readUInt16BE(at + COUNT_AT);
    const end = at + lengthOfList(count);
    if (end > bytes.length) return { lists, length: at, isDamaged: count > MAX_LIST_HASHES };
    const body = bytes.subarray(at, end - CHECKSUM_BYTES);
    if (crc32(body) !== bytes.readUInt32BE(end - CHECKSUM_BYTES))
      return {
        lists,
        length: at,
        isDamaged: bytes.subarray(end - CHECKSUM_BYTES).some((byte) => byte !== 0),
      };
    lists.push(listIn(body, count, at));
    at = end;
  }
  return { lists, length: at, isDamaged: false };
}

const listIn = (body: Buffer, count: number, at: number): StoredList => ({
  at,
  leaf: Number(body.readBigInt64BE()),
  size: Number(body.readBigInt64BE(SIZE_AT)),
  root: new Uint8Array(body.subarray(ROOT_AT, TIME_AT)),
  time: body.readBigInt64BE(TIME_AT),
  tokens: () =>
    Array.from({ length: count }, (_, index) => {
      const token = body.subarray(TOKENS_AT + index * TOKEN_BYTES);
      return { hash: token.subarray(0, HASH_BYTES), time: token.readBigInt64BE(HASH_BYTES) };
    }),
});
