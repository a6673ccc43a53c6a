/**
 * Limits the total memory that the evidence files in one ZIP file may take. Each evidence file has its own memory limit, but a few
 * kilobytes can unpack to thousands of such files. Only files that must be in memory at the same time count, so a year of proof files or
 * hourly lists stays allowed.
 */

import { contentKey } from '#base/caches/remember.js';
import { decodedSize, MAX_DECODED_BYTES } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { hourlyListIn } from '#evidence/proof/hourly-list.js';

export class ZipBudget {
  readonly #seen = new Set<string>();
  /** Of the files that stay in the pool. */
  #kept = 0;
  /** Of the files that are read when a token needs them, by the hash of that token or by the device and hour of the list. */
  readonly #onDemand = new Map<string, number>();
  #mostOnDemand = 0;

  /** @returns false if the file does not fit any more */
  admit(file: Uint8Array): boolean {
    const kind = kindOfEvidence(file);
    // A pool keeps only the last doubts files of each device.
    if (kind === 'doubts') return true;
    const digest = contentKey(file);
    if (this.#seen.has(digest)) return true;
    const proof = kind === 'proof' ? orNull(() => decodeProofFile(file)) : null;
    const items = (proof?.files ?? [file]).reduce((sum, part) => sum + decodedSize(part), 0);
    // Each file has a limit of its own, so any one file fits.
    const size = Math.min(items + file.length, MAX_DECODED_BYTES);
    const list = hourlyListIn(file);
    const keys = list === null ? [...(proof?.stamps.keys() ?? [])] : [`${list.device} ${list.hour}`];
    const sums = keys.map((key) => [key, (this.#onDemand.get(key) ?? 0) + size] as const);
    const kept = this.#kept + (keys.length === 0 ? size : 0);
    const mostOnDemand = Math.max(this.#mostOnDemand, ...sums.map(([, sum]) => sum));
    if (kept + mostOnDemand > MAX_DECODED_BYTES) return false;
    this.#seen.add(digest);
    this.#kept = kept;
    this.#mostOnDemand = mostOnDemand;
    for (const [key, sum] of sums) this.#onDemand.set(key, sum);
    return true;
  }
}
