/**
 * The laboratory's true time, which the laboratory's reference serves and the TSAs' clocks follow. This time equals the host's time until the
 * laboratory skips forward, for example to a leap second, which can only end a month. A node never serves a time earlier than one it has
 * served, so the skip must survive a restart: the offset and the leap-second list are stored in the laboratory's directory.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { measureWallOffset } from '#clock/monotonic.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import {
  builtinLeapTable,
  nextLeap,
  leapListOf,
  parseLeapTable,
  posixNsFromTai,
  taiMinusUtcAt,
  withLeap,
  type LeapTable,
} from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { nextMonthPosix } from '#base/time/utc-label.js';
import { steadyClock, type LabCluster } from './lab-cluster.js';

const SOURCE = 'the laboratory';

/** Adds a leap second at the first month end that is after both `earliest` and the table's last entry. */
export function withNextLeap(table: LeapTable, earliest: TaiNs): LeapTable {
  const last = table.entries.at(-1) ?? table.entries[0];
  const after = earliest > last.sinceTai ? earliest : last.sinceTai;
  const midnight = nextMonthPosix(posixNsFromTai(after, table) / NS_PER_S);
  const expires = midnight > table.expiresPosix ? midnight : table.expiresPosix;
  return withLeap(table, midnight, last.taiMinusUtc + 1, expires, SOURCE);
}

export class LabTime {
  /** The leap-seconds.list that the nodes read, and reload when it changes. */
  readonly listFile: string;
  readonly #aheadFile: string;
  readonly #host = steadyClock(measureWallOffset());
  #table = builtinLeapTable;
  #ahead = 0n;
  #referenceError = 0n;
  #cluster: LabCluster | null = null;

  private constructor(directory: string) {
    this.listFile = join(directory, 'leap-seconds.list');
    this.#aheadFile = join(directory, 'ahead');
  }

  static async open(directory: string): Promise<LabTime> {
    await makeDirectory(directory);
    const time = new LabTime(directory);
    const kept = (file: string): string | null => (existsSync(file) ? readFileSync(file, 'latin1') : null);
    const list = kept(time.listFile);
    const table = list === null ? null : parseLeapTable(list, SOURCE);
    time.#ahead = BigInt(kept(time.#aheadFile) ?? 0);
    // A copy of the built-in list may be that of an older program.
    const hasOwnLeap = table !== null && table.entries.length > builtinLeapTable.entries.length;
    await time.install(hasOwnLeap ? table : builtinLeapTable);
    return time;
  }

  get table(): LeapTable {
    return this.#table;
  }

  /** Reference − true time. Unit: ns. */
  get referenceError(): bigint {
    return this.#referenceError;
  }

  now(): TaiNs {
    return taiNs((this.#host.now() as TaiNs) + this.#ahead);
  }

  attachReferenceOf(cluster: LabCluster): void {
    this.#cluster = cluster;
    this.#setReference();
  }

  falsifyReference(error: bigint): void {
    this.#referenceError = error;
    this.#setReference();
  }

  async install(table: LeapTable): Promise<void> {
    await writeFileAtomically(this.listFile, leapListOf(table));
    this.#table = table;
    this.#setReference();
  }

  async skipTo(instant: TaiNs): Promise<void> {
    const ahead = this.#ahead + instant - this.now();
    await writeFileAtomically(this.#aheadFile, bytesOf(`${ahead}\n`));
    this.#ahead = ahead;
    this.#setReference();
  }

  /** The reference's offset is relative to the host's POSIX time, so the laboratory's own leap seconds are subtracted. */
  #setReference(): void {
    const now = this.now();
    const own = taiMinusUtcAt(now, this.#table) - taiMinusUtcAt(taiNs(now - this.#ahead), builtinLeapTable);
    const next = nextLeap(this.#table, now);
    this.#cluster?.reference.setLeap(next === null ? null : posixNsFromTai(next.at, this.#table));
    this.#cluster?.jumpReference(this.#ahead - BigInt(own) * NS_PER_S + this.#referenceError);
  }
}
