/**
 * The files of a node's history index: the directory `history`, with one file for each full log segment, named by its number. All of them
 * can be rebuilt from the ledger. Programs that do not know the directory ignore it.
 */

import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import {
  readSegmentOutline,
  StoredSegment,
  type SegmentOutline,
  type ReadPart,
} from '#reporting/history/stored-segment.js';
import type { SegmentBuilder } from '#reporting/history/segment.js';
import { equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { PartsDamagedError, PartsFile, writeParts } from './parts-file.js';

export const historyDirectoryOf = (dataDirectory: string): string => join(dataDirectory, 'history');

const nameOf = (number: number): string => String(number).padStart(8, '0');

export class SegmentFiles {
  readonly #directory: string;
  readonly #length: number;
  /** The file that was read last stays open, because a query reads several parts of one file in a row. */
  #open: { readonly number: number; readonly file: PartsFile } | null = null;
  #lastRead: number | null = null;
  #opened = 0;
  readonly #deviceNumbers = new Map<string, number>();

  /** @param length leaves per segment */
  constructor(directory: string, length: number) {
    this.#directory = directory;
    this.#length = length;
  }

  /** The number of the segment that was read last. */
  get lastRead(): number | null {
    return this.#lastRead;
  }

  /** How many times a file has been opened. */
  get opened(): number {
    return this.#opened;
  }

  /** The numbers of the existing segment files, ascending. @throws errors of the file system */
  numbers(): readonly number[] {
    try {
      const names = readdirSync(this.#directory).filter((name) => /^\d{8,}$/.test(name));
      return names.map(Number).sort((a, b) => a - b);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return [];
      throw error;
    }
  }

  /** Returns null if the file is missing or damaged. */
  outline(number: number): SegmentOutline | null {
    try {
      const outline = readSegmentOutline(this.#partReader(number), this.#deviceNumbers);
      const first = number * this.#length;
      return outline.first === first && outline.end === first + this.#length ? outline : null;
    } catch (error) {
      if (isDamage(error)) return null;
      throw error;
    }
  }

  /** Queries on the result may throw the errors that `isDamage` recognises. */
  segment(outline: SegmentOutline): StoredSegment {
    return new StoredSegment(outline, this.#partReader(outline.first / this.#length));
  }

  /** @throws errors of the file system */
  write(segment: SegmentBuilder): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const name = nameOf(segment.first / this.#length);
    // The file that is being replaced may still be open.
    this.close();
    writeParts(join(this.#directory, name), name, segment.encode());
  }

  /** Whether the stored file has exactly the parts of this segment. */
  matches(segment: SegmentBuilder): boolean {
    const read = this.#partReader(segment.first / this.#length);
    try {
      return segment.encode().every((part, i) => equalBytes(part, read(i)));
    } catch (error) {
      if (isDamage(error)) return false;
      throw error;
    }
  }

  /** The file name of a segment. */
  nameOf(number: number): string {
    return nameOf(number);
  }

  remove(number: number): void {
    this.close();
    rmSync(join(this.#directory, nameOf(number)), { force: true });
  }

  close(): void {
    this.#open?.file.close();
    this.#open = null;
  }

  #partReader(number: number): ReadPart {
    return (part) => {
      if (this.#open?.number !== number) {
        const name = nameOf(number);
        this.close();
        this.#lastRead = number;
        this.#opened += 1;
        this.#open = { number, file: new PartsFile(join(this.#directory, name), name) };
      }
      return this.#open.file.part(part);
    };
  }
}

/** Whether an error means that a history file is missing or damaged. */
export const isDamage = (error: unknown): boolean =>
  error instanceof PartsDamagedError ||
  error instanceof CborError ||
  error instanceof RangeError ||
  codeOf(error) === 'ENOENT';
