/**
 * Decides which recorded token lists a TSA keeps on disk, and in which file, so that ./record-check.ts can notice if the TAA loses a list.
 *
 * Invariants: the lists of one file come from one session with a node, during which the log cannot be rolled back; a proof for the file's
 * last list therefore covers the whole file. Before a list is deleted or left out, the marker `begin` on disk is advanced to show that the
 * list is missing.
 */

import { DAY } from '#base/time/types.js';
import { lengthOfList, type ProvenList, type ProvenLists } from '../store/proven-lists.js';

export interface KeepingLimits {
  readonly forNs: bigint;
  readonly bytes: number;
}

export const KEEPING_LIMITS: KeepingLimits = { forNs: 7n * DAY, bytes: 256_000_000 };
/** A file ends after a day, or at this share of all bytes. */
const FILES = 32;

export interface KeptFile {
  readonly number: number;
  length: number;
  /** Of its last list; null until the file has been read. Unit: TAI ns. */
  time: bigint | null;
  /** When its last list arrived, on the monotonic clock; 0 in an earlier run. */
  provenAt: bigint;
}

/** The methods that return a promise must not overlap. */
export class KeptLists {
  /** The newest list that is not kept; null if all are. */
  begin: ProvenList | null = null;
  readonly disk: ProvenLists;
  readonly #limits: KeepingLimits;
  /** Oldest first. */
  readonly #files = new Set<KeptFile>();
  #lastNumber = 0;
  #open: { readonly file: KeptFile; readonly since: bigint } | null = null;
  readonly #unwritten = new Map<KeptFile, ProvenList[]>();
  /** The files whose end may be torn. */
  readonly #failed = new WeakSet<KeptFile>();
  #storedBegin: ProvenList | null = null;

  constructor(disk: ProvenLists, limits: KeepingLimits) {
    this.disk = disk;
    this.#limits = limits;
  }

  /** The files to which nothing more is added, oldest first. */
  get closedFiles(): readonly KeptFile[] {
    return [...this.#files].filter((file) => file !== this.#open?.file && !this.#unwritten.has(file));
  }

  /** @param earlier stands for the lists of a program that kept none */
  async restore(earlier: ProvenList | null): Promise<void> {
    const lengths = await this.disk.lengths();
    for (const [number, length] of lengths ?? []) {
      this.#files.add({ number, length, time: null, provenAt: 0n });
      this.#lastNumber = number;
    }
    this.#storedBegin = await this.disk.readBegin();
    this.begin = lengths === null ? earlier : this.#storedBegin;
    await this.#storeBegin();
  }

  /** Takes effect on disk with the next `write`. */
  add(list: ProvenList, now: bigint): void {
    if (this.#open !== null) {
      const { file, since } = this.#open;
      if (file.length >= this.#limits.bytes / FILES || list.time - since >= DAY) this.closeFile();
    }
    this.#open ??= { file: this.#newFile(), since: list.time };
    this.#addTo(this.#open.file, [list], now);
  }

  /** For lists that were not proven in the present session. */
  addApart(lists: readonly ProvenList[]): void {
    if (lists.length > 0) this.#addTo(this.#newFile(), lists, 0n);
  }

  closeFile(): void {
    this.#open = null;
  }

  /** Lists that cannot be written are given up, because the journal needs a full disk's last room more. */
  async write(): Promise<void> {
    const errors: unknown[] = [];
    for (const [file, lists] of this.#unwritten) {
      this.#unwritten.delete(file);
      if (!this.#failed.has(file))
        await this.disk.append(file.number, lists).catch((error: unknown) => {
          errors.push(error);
          this.#failed.add(file);
        });
      if (!this.#failed.has(file)) continue;
      if (file === this.#open?.file) this.closeFile();
      this.#giveUp(lists.at(-1));
    }
    if (errors.length > 0) throw errors[0];
    let bytes = [...this.#files].reduce((sum, { length }) => sum + length, 0);
    for (const file of bytes > this.#limits.bytes ? this.closedFiles : []) {
      if (bytes <= this.#limits.bytes) break;
      bytes -= file.length;
      await this.#delete(file);
    }
    await this.#storeBegin();
  }

  /** @param now TAI ns */
  async deleteIfOld(file: KeptFile, now: bigint): Promise<void> {
    if (file.time !== null && now - file.time > this.#limits.forNs) await this.#delete(file);
  }

  /** The lists from this place on are dealt with. */
  async truncate(file: KeptFile, length: number): Promise<void> {
    if (!this.#files.has(file)) return;
    await this.disk.truncate(file.number, length);
    file.length = length;
    if (length === 0) this.#files.delete(file);
  }

  /** People have been told that lists are missing. */
  async forgetBegin(): Promise<void> {
    this.begin = null;
    await this.#storeBegin();
  }

  async #delete(file: KeptFile): Promise<void> {
    this.#giveUp((await this.disk.read(file.number)).lists.at(-1));
    await this.#storeBegin();
    await this.truncate(file, 0);
  }

  #giveUp(list: ProvenList | undefined): void {
    if (list !== undefined && list.time >= (this.begin?.time ?? 0n))
      this.begin = { ...list, tokens: () => [] };
  }

  async #storeBegin(): Promise<void> {
    const { begin } = this;
    if (begin !== this.#storedBegin) await this.disk.writeBegin(begin);
    this.#storedBegin = begin;
  }

  #newFile(): KeptFile {
    const file = { number: ++this.#lastNumber, length: 0, time: null, provenAt: 0n };
    this.#files.add(file);
    return file;
  }

  #addTo(file: KeptFile, lists: readonly ProvenList[], now: bigint): void {
    this.#unwritten.set(file, [...(this.#unwritten.get(file) ?? []), ...lists]);
    for (const list of lists) file.length += lengthOfList(list.tokens().length);
    file.time = lists.at(-1)?.time ?? file.time;
    file.provenAt = now;
  }
}
