/**
 * Stores the tokens whose record the TAA may have lost, until the nodes have shown whether the record exists. The files are
 * `unchecked-tokens/<number>.csv`, with the columns of `expired-tokens.csv`. People may read these files, and may delete a file to end the
 * search for its tokens. Calls must not overlap.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { parseUtc } from '#base/time/utc-label.js';
import { UNCHECKED_FOLDER, type TokenEntry } from '../core/tokens/token-entry.js';
import { listDirectory } from './certificate-store.js';
import { nullIfMissing, removeDurably, writeDurably } from './durable-file.js';
import { CSV_HEADER, csvRowOf } from './token-journal.js';

/** A file is read at once, on the thread that must answer audits. */
const TOKENS_PER_FILE = 4_096;

export class UncheckedTokens {
  readonly directory: string;
  /** The tokens in each file. */
  readonly #counts = new Map<number, number>();
  /** Those that the disk has not taken yet. */
  #unsaved: TokenEntry[] = [];
  #lastFile = 0;

  constructor(store: string) {
    this.directory = join(store, UNCHECKED_FOLDER);
  }

  get count(): number {
    return [...this.#counts.values()].reduce((sum, count) => sum + count, this.#unsaved.length);
  }

  /** Oldest first. */
  get files(): readonly number[] {
    return [...this.#counts.keys()];
  }

  /** Counts the rows without parsing them, so that a long list does not delay the start. */
  async restore(): Promise<void> {
    const names = listDirectory(this.directory).filter((name) => /^[1-9]\d{0,14}\.csv$/.test(name));
    for (const file of names.map((name) => parseInt(name, 10)).sort((a, b) => a - b)) {
      this.#lastFile = file;
      this.#counts.set(file, (await this.#rowsOf(file)).length);
    }
  }

  /** Also writes the tokens of earlier calls that failed. */
  async add(tokens: readonly TokenEntry[]): Promise<void> {
    this.#unsaved = this.#unsaved.concat(tokens);
    while (this.#unsaved.length > 0) {
      await this.replace(this.#lastFile + 1, this.#unsaved.slice(0, TOKENS_PER_FILE));
      this.#lastFile += 1;
      this.#unsaved = this.#unsaved.slice(TOKENS_PER_FILE);
    }
  }

  /** People may have saved the file with a spreadsheet. @throws if a row has lost its time or its hash */
  async read(file: number): Promise<readonly TokenEntry[]> {
    return (await this.#rowsOf(file)).map((row) => {
      const [hash] = /[\da-f]{64}/i.exec(row) ?? [];
      const time = parseUtc(/\d{4}-[\d-]+T[\d:.]+Z/.exec(row)?.[0] ?? '', builtinLeapTable);
      if (hash !== undefined && time !== null) return { hash: Buffer.from(hash, 'hex'), time };
      throw new Error(
        `a row of ${this.#pathOf(file)} lacks a time in UTC or a hash; correct the row, or remove it`,
      );
    });
  }

  async replace(file: number, tokens: readonly TokenEntry[]): Promise<void> {
    if (tokens.length > 0) {
      await writeDurably(this.#pathOf(file), bytesOf(CSV_HEADER + tokens.map(csvRowOf).join('')));
      this.#counts.set(file, tokens.length);
      return;
    }
    await removeDurably(this.#pathOf(file)).catch(nullIfMissing);
    this.#counts.delete(file);
  }

  async #rowsOf(file: number): Promise<readonly string[]> {
    const text = (await readFile(this.#pathOf(file), 'utf8').catch(nullIfMissing)) ?? '';
    return text.split(/[\r\n]+/).filter((row) => /\d/.test(row) && !/genTime/i.test(row));
  }

  #pathOf(file: number): string {
    return join(this.directory, `${file}.csv`);
  }
}
