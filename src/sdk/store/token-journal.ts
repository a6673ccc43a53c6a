/**
 * Reads and writes the *token journal*, in which a TSA keeps token hashes until the TAA has recorded them. Each file `tokens/<segment>.v1`
 * is a series of items: a hash (32 bytes), a time (8) and a CRC-32 of both (4). All items have the same size, so a damaged item affects no
 * other. ../core/tokens/journal-writer.ts decides what is written and deleted. The file `CONTRADICTED` beside that folder has items of the
 * same form, for the tokens that must not be recorded after a restart. `<segment>.confirmed` and `<segment>.tolerated` repeat the items of
 * the tokens whose time two sites or one node have accepted. These marks have files of their own, because every item in a segment counts as
 * a token. ./open-comparisons.ts describes `<segment>.open`.
 */

import { appendFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { appendFile, constants, open, readFile, readdir, rm, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { hexOf } from '#base/bytes.js';
import { messageOf } from '#base/thrown.js';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import {
  EXPIRED_FILE,
  tokenNotes,
  type OpenComparison,
  type TokenEntry,
  type TokenNote,
} from '../core/tokens/token-entry.js';
import { readMonotonicClockName } from './boot.js';
import { isMissing, nullIfMissing } from './durable-file.js';
import { decodeOpenComparisons, encodeOpenComparisons } from './open-comparisons.js';

const CHECKSUM_AT = HASH_BYTES + 8;
const ENTRY_BYTES = CHECKSUM_AT + 4;
/** After a power cut, a file can show the blocks of another. Entries from there must not pass for notes. */
const CHECKSUM_SEEDS: Readonly<Record<TokenNote, number>> = { tolerated: 1, confirmed: 2 };

/** A write with O_DSYNC saves each token a trip to the thread pool. Windows lacks the flag, and on macOS it does not flush the disk. */
const HAS_SYNCED_WRITES = process.platform === 'linux';
const { O_WRONLY, O_APPEND, O_CREAT, O_EXCL, O_DSYNC } = constants;
const CREATE_FLAGS = O_WRONLY | O_APPEND | O_CREAT | O_EXCL | (HAS_SYNCED_WRITES ? O_DSYNC : 0);

/** The extensions of the files that belong to a segment, and end with it. */
const companions = [...tokenNotes, 'open'] as const;
type Companion = (typeof companions)[number];

interface OpenSegment {
  readonly segment: number;
  readonly file: FileHandle;
  /** Null until the first comparison is written. */
  comparisons: FileHandle | null;
}

export interface JournalContents {
  /** Oldest first. A file that cannot be read is left out, so that it is not deleted. */
  readonly segments: ReadonlyMap<number, readonly TokenEntry[]>;
  /** A sentence for each file that is damaged or cannot be read. */
  readonly faults: readonly string[];
}

export class TokenJournal {
  readonly directory: string;
  readonly #clock: string | null;
  #open: OpenSegment | null = null;
  /** The segments that this run has read or created. It deletes no other. */
  readonly #own = new Set<number>();
  /** Settles when the last expired tokens are listed and the last marks are synced, or could not be. */
  #listing: Promise<unknown> = Promise.resolve();
  #hasListingFailed = false;
  /** Settles when the last note is synced, or could not be. One at a time, so that `append` always finds a free thread. */
  #noting: Promise<unknown> = Promise.resolve();
  readonly #marksFile: string;
  /** Counts the calls of `mark`. */
  #markings = 0;

  /** @param clock the name of this process's monotonic clock. Without one, no comparison stays open for the next run */
  constructor(store: string, clock: string | null = readMonotonicClockName()) {
    this.#clock = clock;
    this.directory = join(store, 'tokens');
    this.#marksFile = join(store, 'CONTRADICTED');
  }

  /** Leaves out the tokens that are listed as expired: a refuted token must not come back as a plain one. Never rejects. */
  async read(): Promise<JournalContents> {
    const segments = new Map<number, readonly TokenEntry[]>();
    const faults: string[] = [];
    const failed = (error: unknown): null => {
      if (!isMissing(error)) faults.push(`${this.directory} cannot be read in full: ${messageOf(error)}`);
      return null;
    };
    const names = (await readdir(this.directory).catch(failed)) ?? [];
    const numbers = names
      .filter((name) => /^[1-9]\d{0,14}\.v1$/.test(name))
      .map((name) => parseInt(name, 10));
    for (const segment of numbers.sort((a, b) => a - b)) {
      const bytes = await readFile(this.#fileOf(segment)).catch(failed);
      if (bytes === null) continue;
      const { tokens, damaged } = decodeEntries(bytes);
      segments.set(segment, tokens);
      this.#own.add(segment);
      if (damaged > 0) faults.push(`${damaged} of the entries in ${this.#fileOf(segment)} cannot be read`);
    }
    if (segments.size === 0) return { segments, faults };
    const file = join(dirname(this.directory), EXPIRED_FILE);
    const expired = await listedAmong([...segments.values()].flat(), file).catch((error: unknown) => {
      if (!isMissing(error)) faults.push(`${file} cannot be read: ${messageOf(error)}`);
      return new Set<string>();
    });
    const isWaiting = ({ hash }: TokenEntry): boolean => !expired.has(hexOf(hash));
    for (const [segment, tokens] of segments) segments.set(segment, tokens.filter(isWaiting));
    return { segments, faults };
  }

  /** Resolves when the tokens are durable, and their comparisons would survive a kill. Calls must not overlap. */
  async append(
    segment: number,
    tokens: readonly TokenEntry[],
    comparisons: readonly OpenComparison[] = [],
  ): Promise<void> {
    const known = this.#open?.segment === segment ? this.#open : null;
    const target = known ?? (await this.#create(segment));
    // In parallel, so that a token waits for the disk only once. After a failure, no write may outlive the call.
    const writes = await Promise.allSettled([
      target.file.appendFile(encodeEntries(tokens)),
      this.#appendComparisons(target, comparisons),
      known === null ? syncDirectory(this.directory) : undefined,
    ]);
    const failed = writes.find((write) => write.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    if (!HAS_SYNCED_WRITES) await target.file.datasync();
  }

  async #appendComparisons(target: OpenSegment, comparisons: readonly OpenComparison[]): Promise<void> {
    if (comparisons.length === 0 || this.#clock === null) return;
    target.comparisons ??= await open(this.#fileOf(target.segment, 'open'), 'w', 0o600);
    await target.comparisons.appendFile(encodeOpenComparisons(comparisons, this.#clock));
  }

  /** Resolves when the note is durable, or its segment is dropped. */
  note(note: TokenNote, segment: number, tokens: readonly TokenEntry[]): Promise<void> {
    const noted = this.#noting.then(async () => {
      if (!this.#own.has(segment)) return;
      const file = this.#fileOf(segment, note);
      await appendFile(file, encodeEntries(tokens, CHECKSUM_SEEDS[note]), { mode: 0o600 });
      await syncFile(file);
    });
    this.#noting = noted.catch(() => undefined);
    return noted;
  }

  /** The notes by hash, in hexadecimal. A note that cannot be read counts as never made. Never rejects. */
  async readNotes(): Promise<ReadonlyMap<string, TokenNote>> {
    const notes = new Map<string, TokenNote>();
    for (const note of tokenNotes)
      for await (const bytes of this.#readCompanions(note))
        for (const { hash } of decodeEntries(bytes, CHECKSUM_SEEDS[note]).tokens)
          notes.set(hexOf(hash), note);
    return notes;
  }

  /** The comparisons that earlier runs of this boot have written, by hash in hexadecimal. Never rejects. */
  async readOpenComparisons(): Promise<ReadonlyMap<string, OpenComparison>> {
    const comparisons = new Map<string, OpenComparison>();
    if (this.#clock === null) return comparisons;
    for await (const bytes of this.#readCompanions('open'))
      for (const comparison of decodeOpenComparisons(bytes, this.#clock))
        comparisons.set(hexOf(comparison.hash), comparison);
    return comparisons;
  }

  /** Removes the files whose segment is gone, as after a run of an earlier release. A file that cannot be read counts as empty. */
  async *#readCompanions(extension: Companion): AsyncGenerator<Buffer> {
    const names = new Set(await readdir(this.directory).catch((): string[] => []));
    for (const name of names) {
      const segment = parseInt(name, 10);
      if (name !== `${segment}.${extension}`) continue;
      const file = this.#fileOf(segment, extension);
      if (names.has(`${segment}.v1`)) yield await readFile(file).catch(() => Buffer.alloc(0));
      else await rm(file).catch(() => undefined);
    }
  }

  /** Appends the tokens to a file for people, who must have their documents stamped again. */
  listExpired(tokens: readonly TokenEntry[]): Promise<void> {
    const listed = this.#listing.then(() => appendExpired(dirname(this.directory), tokens));
    this.#listing = listed.catch(() => (this.#hasListingFailed = true));
    return listed;
  }

  /** Those of the tokens that the file for people does not list yet. It reads the whole file. */
  async notListed(tokens: readonly TokenEntry[]): Promise<readonly TokenEntry[]> {
    const listed = await listedAmong(tokens, join(dirname(this.directory), EXPIRED_FILE)).catch(
      nullIfMissing,
    );
    return tokens.filter(({ hash }) => listed?.has(hexOf(hash)) !== true);
  }

  /** The hashes of the marked tokens, in hexadecimal. A mark that cannot be read may be that of any token. Never rejects. */
  async readMarks(segments: JournalContents['segments']): Promise<ReadonlySet<string>> {
    const { tokens, damaged } = await readFile(this.#marksFile).then(decodeEntries, (error: unknown) => ({
      tokens: [],
      damaged: isMissing(error) ? 0 : 1,
    }));
    return new Set((damaged > 0 ? [...segments.values()].flat() : tokens).map(({ hash }) => hexOf(hash)));
  }

  /** The marks survive a kill as soon as the call returns, and a power cut once it resolves. */
  async mark(tokens: readonly TokenEntry[]): Promise<void> {
    this.#markings += 1;
    const size = statSync(this.#marksFile, { throwIfNoEntry: false })?.size ?? 0;
    // A torn entry would shift all later ones.
    if (size % ENTRY_BYTES !== 0) truncateSync(this.#marksFile, size - (size % ENTRY_BYTES));
    appendFileSync(this.#marksFile, encodeEntries(tokens), { mode: 0o600 });
    const syncing = this.#listing.then(() => syncFile(this.#marksFile));
    this.#listing = syncing.catch(() => undefined);
    await syncing;
  }

  /** A mark stays until its token is listed as expired, because the token's segment may outlive the mark. */
  async clearMarks(): Promise<void> {
    const markings = this.#markings;
    await this.#listing;
    if (markings === this.#markings && !this.#hasListingFailed) rmSync(this.#marksFile, { force: true });
  }

  /** Needs no sync: a segment that comes back after a power cut is only sent again. */
  async drop(segment: number): Promise<void> {
    if (this.#open?.segment === segment) await this.close();
    if (!this.#own.delete(segment)) return;
    // Otherwise a crash could leave an expired token in neither file.
    await this.#listing;
    await rm(this.#fileOf(segment), { force: true });
    await this.#noting;
    for (const extension of companions) await rm(this.#fileOf(segment, extension), { force: true });
  }

  /** Never rejects, since all that was acknowledged is synced. */
  async close(): Promise<void> {
    const last = this.#open;
    this.#open = null;
    await Promise.allSettled([last?.file.close(), last?.comparisons?.close()]);
  }

  async #create(segment: number): Promise<OpenSegment> {
    await Promise.all([this.close(), makeDirectory(this.directory)]);
    const file = await open(this.#fileOf(segment), CREATE_FLAGS, 0o600);
    this.#open = { segment, file, comparisons: null };
    this.#own.add(segment);
    return this.#open;
  }

  #fileOf(segment: number, extension: Companion | 'v1' = 'v1'): string {
    return join(this.directory, `${segment}.${extension}`);
  }
}

/** The hashes of those tokens that the file lists. The file may be long, and people may have saved it with a spreadsheet. */
async function listedAmong(tokens: readonly TokenEntry[], path: string): Promise<ReadonlySet<string>> {
  const file = await open(path);
  try {
    const sought = new Set(tokens.map(({ hash }) => hexOf(hash)));
    const listed = new Set<string>();
    for await (const line of file.readLines())
      for (const hash of line.match(/[\da-f]{64}/g) ?? []) if (sought.has(hash)) listed.add(hash);
    return listed;
  } finally {
    await file.close();
  }
}

async function syncFile(path: string): Promise<void> {
  const file = await open(path, 'r+');
  await Promise.all([file.datasync().finally(() => file.close()), syncDirectory(dirname(path))]);
}

export const CSV_HEADER = 'genTime,SHA-256 of TSTInfo\n';
export const csvRowOf = ({ hash, time }: TokenEntry): string =>
  `${formatUtc(taiNs(time), builtinLeapTable)},${hexOf(hash)}\n`;

async function appendExpired(store: string, tokens: readonly TokenEntry[]): Promise<void> {
  const rows = tokens.map(csvRowOf);
  const file = await open(join(store, EXPIRED_FILE), 'a', 0o600);
  try {
    const isNew = (await file.stat()).size === 0;
    await file.appendFile([isNew ? CSV_HEADER : '', ...rows].join(''));
    await file.datasync();
    if (isNew) await syncDirectory(store);
  } finally {
    await file.close();
  }
}

function encodeEntries(tokens: readonly TokenEntry[], seed = 0): Buffer {
  const bytes = Buffer.alloc(tokens.length * ENTRY_BYTES);
  tokens.forEach(({ hash, time }, index) => {
    const at = index * ENTRY_BYTES;
    bytes.set(hash, at);
    bytes.writeBigInt64BE(time, at + HASH_BYTES);
    bytes.writeUInt32BE(crc32(bytes.subarray(at, at + CHECKSUM_AT), seed), at + CHECKSUM_AT);
  });
  return bytes;
}

/** A write that a power cut interrupted leaves a short entry or zeros at the end. That is no damage, because its tokens never left. */
function decodeEntries(
  bytes: Buffer,
  seed = 0,
): { readonly tokens: readonly TokenEntry[]; readonly damaged: number } {
  const tokens: TokenEntry[] = [];
  const written = bytes.findLastIndex((byte) => byte !== 0) + 1;
  let damaged = 0;
  for (let at = 0; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES) {
    if (crc32(bytes.subarray(at, at + CHECKSUM_AT), seed) === bytes.readUInt32BE(at + CHECKSUM_AT)) {
      const hash = new Uint8Array(bytes.buffer, bytes.byteOffset + at, HASH_BYTES);
      tokens.push({ hash, time: bytes.readBigInt64BE(at + HASH_BYTES) });
    } else if (at + CHECKSUM_AT < written) damaged += 1;
  }
  return { tokens, damaged };
}
