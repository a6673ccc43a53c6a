/** Keeps the verified doubts files of an evidence pool (./pool.ts) by device. A doubt counts for every token, whichever file contained the doubt. */

import { equalBytes } from '#base/bytes.js';
import { isTheftOf, isWithdrawnSince, type Theft } from '../moment/doubts/theft.js';
import type { Closing } from '../doubts/closing.js';
import type { VerifiedDoubts } from '../doubts/file.js';
import {
  addsToDoubts,
  closingAmong,
  lastOfEachHistory,
  mergeDoubts,
  type MergedDoubts,
  type NamedDoubts,
} from '../doubts/histories.js';

export class PooledDoubts {
  /** By device, the files that no later one continues. */
  readonly #files = new Map<string, readonly (NamedDoubts & { readonly bytes: Uint8Array })[]>();
  /** What every question derives from those files, until they change. */
  readonly #merged = new Map<string, MergedDoubts>();
  #theftReports: readonly VerifiedDoubts[] | undefined;
  #closed: Closing | null = null;
  #recoveries = 0;
  #changes = 0;

  /** How often a file has changed what is kept. */
  get changes(): number {
    return this.#changes;
  }

  get devices(): readonly string[] {
    return [...this.#files.keys()];
  }

  /** Null unless the files show that the TAA has closed. */
  get closed(): Closing | null {
    return this.#closed;
  }

  /** The files that report the theft of any unit's key. */
  get theftReports(): readonly VerifiedDoubts[] {
    this.#theftReports ??= [...this.#files.values()]
      .flat()
      .filter(({ doubts }) => doubts.some(({ cause }) => cause === 'unitKey'));
    return this.#theftReports;
  }

  /** The most recoveries that any file shows. */
  get recoveries(): number {
    return this.#recoveries;
  }

  /** @param name of the file or the cache that has brought these doubts */
  keep(doubts: VerifiedDoubts, bytes: Uint8Array, name?: string): void {
    const known = this.#files.get(doubts.device) ?? [];
    if (known.some((one) => one.bytes === bytes || equalBytes(one.bytes, bytes))) return;
    const kept = lastOfEachHistory([...known, { ...doubts, bytes, name }]);
    if (kept.length === known.length && kept.every((one, i) => one === known[i])) return;
    this.#files.set(doubts.device, kept);
    this.#merged.delete(doubts.device);
    this.#theftReports = undefined;
    this.#recoveries = Math.max(this.#recoveries, doubts.recoveries.length);
    this.#changes += 1;
    if ((doubts.closed ?? this.#closed) !== null)
      this.#closed = closingAmong([...this.#files.values()].flat());
  }

  of(device: string): MergedDoubts | null {
    const merged = this.#merged.get(device) ?? mergeDoubts(this.#files.get(device) ?? []);
    if (merged === null) return null;
    this.#merged.set(device, merged);
    // The file of another device may show that the log was opened again.
    return merged.closed !== undefined && this.#closed === null ? { ...merged, closed: undefined } : merged;
  }

  /** A report in any file that this key of a unit was stolen, unless a newer file shows its withdrawal. @param key SHA-256 of its SubjectPublicKeyInfo */
  theftOf(key: Uint8Array): Theft | null {
    const files = this.theftReports.flatMap(({ device }) => this.of(device) ?? []);
    for (const { device, doubts, asOf } of files.sort((a, b) => Number(b.asOf - a.asOf))) {
      const doubt = doubts.find((one) => isTheftOf(one, key) && !isWithdrawnSince(one, asOf, files));
      if (doubt !== undefined) return { doubt, knownAt: asOf, files: this.filesOf([device]) };
    }
    return null;
  }

  filesOf(devices: readonly string[]): readonly Uint8Array[] {
    return devices.flatMap((device) => this.#files.get(device) ?? []).map(({ bytes }) => bytes);
  }

  /** Whether the kept files are newer than this one, have a doubt that it lacks, or contradict it. */
  knowMoreThan(doubts: VerifiedDoubts): boolean {
    return addsToDoubts(this.#files.get(doubts.device) ?? [], doubts);
  }
}
