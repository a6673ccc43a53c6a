/** Makes private copies of a database that another process may be using. Tables never change once written, so most can be hard-linked. */

import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import { StoreError } from '../errors.js';

const numberIn = (name: string, pattern: RegExp): number => Number(pattern.exec(name)?.[1] ?? NaN);

/**
 * Which database files may be hard-linked into a copy that will be opened. A table that is still being written must not be: the copy's
 * engine considers its number free, and would overwrite the original through the link. Such numbers are above that of the oldest
 * write-ahead file.
 */
export function linkable(names: readonly string[]): (name: string) => boolean {
  const writeAhead = names.map((name) => numberIn(name, /^(\d+)\.log$/)).filter(Number.isFinite);
  const oldest = Math.min(...writeAhead);
  return (name) => numberIn(name, /^(\d+)\.(?:ldb|sst)$/) < oldest;
}

/** How far beyond the known files new ones are looked for. An engine numbers its files in sequence, and deletes some at once. */
const NUMBER_GAP = 128;
/** Rounds after which the directory is listed again, in case the numbers have jumped further. */
const ROUNDS_PER_LISTING = 100;
const DATA_FILE = /^(\d+)\.(?:ldb|sst|log)$/;

/**
 * Copies a database, on the same volume, as a crash at one instant would have left it. An engine deletes a file only after updating its
 * manifest, so a round that links all files while the manifest stays unchanged has missed none. The first round takes as long as the
 * database is large. Its links stay, so later rounds need only the newest files, and take a millisecond at any size.
 *
 * It is synchronous, because waking a thread would take longer than each step.
 * @throws StoreError STORAGE_MOVED_ON if the database was opened again meanwhile, after which it may reuse numbers
 */
export function copyConsistently(from: string, to: string): void {
  mkdirSync(to, { recursive: true, mode: 0o700 });
  try {
    const manifest = manifestOf(from);
    const links = new DataFileLinks(from, to);
    for (let round = 0; ; round++) {
      const { size } = statSync(join(from, manifest));
      // A listing may miss files that are made during it, so only a second one gives a number below which all are known.
      const isListing = round % ROUNDS_PER_LISTING < 2;
      if (isListing) links.addListed();
      else links.addNewest();
      const hasWriteAhead = links.dropObsoleteWriteAhead();
      if (statSync(join(from, manifest)).size !== size || !(isListing || hasWriteAhead)) continue;
      links.detachChanging();
      copyFileSync(join(from, manifest), join(to, manifest));
      truncateSync(join(to, manifest), size);
      writeFileSync(join(to, 'CURRENT'), `${manifest}\n`);
      if (manifestOf(from) !== manifest) throw movedOn(from);
      return;
    }
  } catch (error) {
    throw codeOf(error) === 'ENOENT' ? movedOn(from, error) : error;
  }
}

const manifestOf = (database: string): string => readFileSync(join(database, 'CURRENT'), 'latin1').trim();

/** Hard links that keep tables and write-ahead files from vanishing. Tables that turn out to be obsolete do no harm. */
class DataFileLinks {
  readonly #from: string;
  readonly #to: string;
  readonly #tables = new Set<string>();
  readonly #writeAhead = new Set<string>();
  #highest = 0;
  /** The highest number before the last round. */
  #settled = 0;

  constructor(from: string, to: string) {
    this.#from = from;
    this.#to = to;
  }

  addListed(): void {
    this.#settled = this.#highest;
    for (const name of readdirSync(this.#from)) if (DATA_FILE.test(name)) this.#add(name);
  }

  addNewest(): void {
    const first = Math.max(0, this.#settled - NUMBER_GAP);
    this.#settled = this.#highest;
    for (let number = first; number <= this.#highest + NUMBER_GAP; number++)
      for (const suffix of ['ldb', 'sst', 'log']) this.#add(`${String(number).padStart(6, '0')}.${suffix}`);
  }

  /** @returns whether one is left */
  dropObsoleteWriteAhead(): boolean {
    for (const name of this.#writeAhead) {
      if (existsSync(join(this.#from, name))) continue;
      rmSync(join(this.#to, name));
      this.#writeAhead.delete(name);
    }
    return this.#writeAhead.size > 0;
  }

  /** Replaces the links to files that either engine may still write by copies. */
  detachChanging(): void {
    const mayLink = linkable([...this.#writeAhead]);
    const temporary = join(this.#to, 'detached');
    for (const name of [...this.#writeAhead, ...this.#tables].filter((each) => !mayLink(each))) {
      copyFileSync(join(this.#to, name), temporary);
      renameSync(temporary, join(this.#to, name));
    }
  }

  #add(name: string): void {
    const known = name.endsWith('.log') ? this.#writeAhead : this.#tables;
    if (known.has(name) || !existsSync(join(this.#from, name))) return;
    try {
      linkSync(join(this.#from, name), join(this.#to, name));
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return;
      throw error;
    }
    known.add(name);
    this.#highest = Math.max(this.#highest, numberIn(name, DATA_FILE));
  }
}

const movedOn = (database: string, cause?: unknown): StoreError =>
  new StoreError(
    'STORAGE_MOVED_ON',
    `files of ${database} are missing, or were exchanged while they were read`,
    'Try again while the node runs',
    cause,
  );
