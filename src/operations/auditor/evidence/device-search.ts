/**
 * Reads the records of one device from a log, for the code that builds brackets and list files. Against a cluster the search has limits,
 * so that no token can keep the nodes busy.
 */

import type { CborMap } from '#base/cbor.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { findRecords, type Log, type IndexedLeaf, type RecordSearch } from '../../cluster-client/log/log.js';
import { scanning, NEARBY_LEAVES } from '../scanning.js';

export interface DecodedLeaf extends IndexedLeaf {
  readonly record: CborMap;
}

export interface SearchRange extends Pick<RecordSearch, 'start' | 'end'> {
  /** The types of the records that are wanted; by default, those that brackets are made of. */
  readonly types?: readonly string[];
  readonly newest?: boolean;
  /** Whether the caller has what its answer needs. The search then ends where the device has long been silent. */
  readonly isSatisfied?: () => boolean;
}

/** What is not read may contradict what is, so such a search gives no evidence at all. */
export class SearchCutShort extends CliError {
  constructor(device: string) {
    super(
      exitCodes.notFullyChecked,
      'SEARCH_CUT_SHORT',
      `the search ended at its limit before it found the audits of ${device} around that time; search an archive or a backup with --data-dir`,
    );
  }
}

const bracketTypes = [
  'measurement',
  'certificate',
  'standing',
  'stopOrder',
  'stopRelease',
  'stopAcknowledgement',
  'credential',
];

/** Most searches want only the next audit, so pages of the index start small. */
export const FIRST_PAGE = 8;
const PAGE = 256;
/** Half a year of audits, one a minute, of which none passed. */
const MAX_PAGES = 1_024;
/** For a page that is short, a node has read as many index files as it does in one call. */
const MAX_SHORT_PAGES = 16;

export const decodeLeaf = (leaf: Uint8Array): CborMap => recordOf(leaf) ?? new Map();

/** The limits apply to all reads of one instance together. */
export class DeviceSearch {
  readonly device: string;
  readonly #log: Log;
  readonly #decodeIndexed: typeof decodeLeaf;
  #pages = 0;
  #shortPages = 0;
  #registration: number | undefined;

  /** @param decodeIndexed may remember its results. A scan without an index does not use it, because a scan reads too many leaves */
  constructor(log: Log, device: string, decodeIndexed = decodeLeaf) {
    this.#decodeIndexed = decodeIndexed;
    this.#log = scanning(log, NEARBY_LEAVES);
    this.device = device;
  }

  /**
   * Yields the device's records of some types. Without an index, it may yield other records too.
   * @throws SearchCutShort; RpcError, with CATCHING_UP if only the index could take the search further
   */
  async *records({
    start,
    end,
    types = bracketTypes,
    newest = false,
    isSatisfied,
  }: SearchRange): AsyncGenerator<DecodedLeaf> {
    const filter = { device: this.device, types };
    for (let limit = FIRST_PAGE; ; limit = Math.min(4 * limit, PAGE)) {
      start = Math.max(start, this.#registration ?? 0);
      if (start >= end) return;
      if (this.#pages >= MAX_PAGES) throw new SearchCutShort(this.device);
      const search = { filter, start, end, limit, newest, withOthers: true };
      const { entries, next, isScanned = false } = await this.#log.findPage(search);
      if (!isScanned) this.#pages += 1;
      const decode = isScanned ? decodeLeaf : this.#decodeIndexed;
      for (const entry of newest ? entries.toReversed() : entries)
        yield { ...entry, record: decode(entry.leaf) };
      if (next === null) return;
      [start, end] = newest ? [start, next] : [next, end];
      if (entries.length >= limit || isScanned) continue;
      if (isSatisfied?.() === true) return;
      if (++this.#shortPages > MAX_SHORT_PAGES) throw new SearchCutShort(this.device);
      this.#registration ??= await this.#findRegistration();
    }
  }

  /** No record of the device precedes this leaf. Registrations are rare, so the index finds one quickly. */
  async #findRegistration(): Promise<number> {
    const filter = { type: 'registration', device: this.device };
    const [found] = await findRecords(this.#log, { filter, limit: 1 });
    return found?.index ?? 0;
  }
}
