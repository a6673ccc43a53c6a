/**
 * Stores the files with which ../core/log-watch.ts detects a rewritten TAA log. `LOG-BASE` holds the *base*, the receipt with which later
 * checkpoints are compared. `conflicts/` holds a folder for each conflict, and `recoveries/` the last receipt before each recovery.
 * Invariant: the base on disk is replaced only after the evidence of earlier conflicts is durable, so a restart finds an unsaved conflict
 * again.
 */

import { readFile, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { TEMPORARY_SUFFIX } from '#platform/files/atomic-file.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { LogConflict, LogView } from '../core/log-watch.js';
import { isMissing, writeDurably } from './durable-file.js';

/** A TSA that alternates between two histories would otherwise fill its disk. The first conflicts are kept. */
const MAX_CONFLICTS = 16;
const CONFLICT_NAME = /^\d{8}T\d{6}Z-[\da-f]{8}$/;

export class LogWatchStore {
  readonly conflictsDirectory: string;
  readonly #store: string;
  readonly #baseFile: string;
  /** Writes of evidence that have not succeeded yet. */
  readonly #unsaved: (() => Promise<void>)[] = [];
  #last: Promise<void> = Promise.resolve();

  constructor(store: string) {
    this.#store = store;
    this.#baseFile = join(store, 'LOG-BASE');
    this.conflictsDirectory = join(store, 'conflicts');
  }

  /** Null if it cannot be read. */
  readBase(): Promise<Uint8Array | null> {
    return readFile(this.#baseFile).catch(() => null);
  }

  /** The folders of the saved conflicts, oldest first. */
  async conflicts(): Promise<readonly string[]> {
    const names = await readdir(this.conflictsDirectory).catch((error: unknown) => {
      if (isMissing(error)) return [];
      throw error;
    });
    return names
      .filter((name) => CONFLICT_NAME.test(name))
      .sort()
      .map((name) => join(this.conflictsDirectory, name));
  }

  /** Needs no sync, because the next run also compares the log with the newest receipt, which is synced. */
  storeBase({ receipt }: LogView): Promise<void> {
    return this.#afterEvidence(async () => {
      await writeFile(this.#baseFile + TEMPORARY_SUFFIX, receipt, { mode: 0o600 });
      await rename(this.#baseFile + TEMPORARY_SUFFIX, this.#baseFile);
    });
  }

  storeConflict({ earlier, later, reason, proofs }: LogConflict): Promise<void> {
    return this.#storeEvidence(async () => {
      const folder = join(this.conflictsDirectory, nameOf(later));
      if ((await this.conflicts()).filter((other) => other !== folder).length >= MAX_CONFLICTS) return;
      const summary = {
        reason,
        earlier: summaryOf(earlier),
        later: summaryOf(later),
        proofs: proofs.map(({ node, path }) => ({ node, path: path.map((hash) => hexOf(hash)) })),
      };
      await writeDurably(join(folder, 'earlier.receipt'), earlier.receipt);
      await writeDurably(join(folder, 'later.receipt'), later.receipt);
      await writeDurably(join(folder, 'conflict.json'), bytesOf(`${JSON.stringify(summary, null, 2)}\n`));
    });
  }

  /** The agent prunes old receipts because the log has them, which may not hold for this one. */
  storeBeforeRecovery(last: LogView): Promise<void> {
    const file = join(this.#store, 'recoveries', `${nameOf(last)}.receipt`);
    return this.#storeEvidence(() => writeDurably(file, last.receipt));
  }

  #storeEvidence(write: () => Promise<void>): Promise<void> {
    if (this.#unsaved.length < MAX_CONFLICTS) this.#unsaved.push(write);
    return this.#afterEvidence(() => Promise.resolve());
  }

  #afterEvidence(task: () => Promise<void>): Promise<void> {
    const next = this.#last.then(async () => {
      for (; this.#unsaved[0] !== undefined; this.#unsaved.shift()) await this.#unsaved[0]();
      await task();
    });
    this.#last = next.catch(() => undefined);
    return next;
  }
}

const summaryOf = ({ device, sequence, measuredAt, size, root }: LogView) => ({
  device,
  sequence,
  measuredAt: formatUtc(measuredAt, builtinLeapTable),
  size,
  root: hexOf(root),
});

/** Without colons, which Windows forbids. */
const nameOf = ({ measuredAt, root }: LogView): string =>
  `${formatUtc(measuredAt, builtinLeapTable).replace(/[-:]|\.\d+/g, '')}-${hexOf(root).slice(0, 8)}`;
