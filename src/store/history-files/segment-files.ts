/**
 * The history that a node keeps beside its ledger: the directory `history`, with one file for each whole stretch of the log, named by its
 * number. All of it can be made from the ledger again. Programs that do not know of it leave it alone.
 */

import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { outlineOf, StoredStretch, type Outline, type ReadPart } from '../../history/stored-stretch.js';
import type { GrowingStretch } from '../../history/stretch.js';
import { equalBytes } from '../../base/bytes.js';
import { CborError } from '../../base/cbor.js';
import { codeOf } from '../errors.js';
import { PartsDamagedError, PartsFile, writeParts } from './parts-file.js';

export const historyIn = (dataDirectory: string): string => join(dataDirectory, 'history');

const nameOf = (number: number): string => String(number).padStart(8, '0');

export class StretchFiles {
  readonly #directory: string;
  readonly #length: number;
  /** The file that was read last: a question reads several parts of one after the other. */
  #open: { readonly number: number; readonly file: PartsFile } | null = null;
  #lastRead: number | null = null;

  /** @param length of a stretch; unit: leaves */
  constructor(directory: string, length: number) {
    this.#directory = directory;
    this.#length = length;
  }

  /** The number of the stretch that was read last. */
  get lastRead(): number | null {
    return this.#lastRead;
  }

  /** Of the stretches that are there, ascending. @throws errors of the file system */
  numbers(): readonly number[] {
    try {
      const names = readdirSync(this.#directory).filter((name) => /^\d{8,}$/.test(name));
      return names.map(Number).sort((a, b) => a - b);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return [];
      throw error;
    }
  }

  /** Null: it is missing or damaged. */
  outline(number: number): Outline | null {
    try {
      const outline = outlineOf(this.#reading(number));
      const first = number * this.#length;
      return outline.first === first && outline.end === first + this.#length ? outline : null;
    } catch (error) {
      if (isDamage(error)) return null;
      throw error;
    }
  }

  /** What it is asked may throw what `isDamage` knows. */
  stretch(outline: Outline): StoredStretch {
    return new StoredStretch(outline, this.#reading(outline.first / this.#length));
  }

  /** @throws errors of the file system */
  write(stretch: GrowingStretch): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const name = nameOf(stretch.first / this.#length);
    // The file that it takes the place of may still be open.
    this.close();
    writeParts(join(this.#directory, name), name, stretch.encode());
  }

  /** Whether its file says the same, to the byte. */
  holds(stretch: GrowingStretch): boolean {
    const read = this.#reading(stretch.first / this.#length);
    try {
      return stretch.encode().every((part, i) => equalBytes(part, read(i)));
    } catch (error) {
      if (isDamage(error)) return false;
      throw error;
    }
  }

  /** Of its file. */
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

  #reading(number: number): ReadPart {
    return (part) => {
      if (this.#open?.number !== number) {
        const name = nameOf(number);
        this.close();
        this.#lastRead = number;
        this.#open = { number, file: new PartsFile(join(this.#directory, name), name) };
      }
      return this.#open.file.part(part);
    };
  }
}

/** Whether a file of the history is missing, or not what was written. */
export const isDamage = (error: unknown): boolean =>
  error instanceof PartsDamagedError ||
  error instanceof CborError ||
  error instanceof RangeError ||
  codeOf(error) === 'ENOENT';
