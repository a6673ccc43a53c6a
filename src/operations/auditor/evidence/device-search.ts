/**
 * Reads the records of one device from a log, for the code that builds brackets and list files. The search uses the index of a cluster, and
 * scans a log that has none. Against a cluster the search has limits, so that no token can keep the nodes busy.
 */

import type { CborMap } from '#base/cbor.js';
import type { IndexedLeaf, LogReader, RecordSearch } from '../../cluster-client/log-reader.js';
import type { SubscriberLogReader } from '../../cluster-client/subscriber-log-reader.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import type { LogSource } from './receipt.js';
import { askIndex, MAX_SCANNED_LEAVES, scanLeaves } from './without-index.js';

/** The log of a cluster has a history index, unless the nodes are still building it. A copy of a log has none. */
export type SearchedLog = LogSource &
  Partial<Pick<LogReader, 'find' | 'findPage' | 'firstAt'> & Pick<SubscriberLogReader, 'scan'>>;

export interface DecodedLeaf extends IndexedLeaf {
  readonly record: CborMap;
}

export interface SearchRange extends Pick<RecordSearch, 'start' | 'end' | 'tokens'> {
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

type Page = Awaited<ReturnType<LogReader['findPage']>>;

export const decodeLeaf = (leaf: Uint8Array): CborMap => recordOf(leaf) ?? new Map();

/** The limits apply to all reads of one instance together. */
export class DeviceSearch {
  readonly device: string;
  readonly #log: SearchedLog;
  readonly #decodeIndexed: typeof decodeLeaf;
  #hasIndex = true;
  /** Why the cluster's index cannot be used yet. */
  #refusal: RpcError | null = null;
  #scannedLeaves = 0;
  #pages = 0;
  #shortPages = 0;
  #registration: number | undefined;

  /** @param decodeIndexed may remember its results. A scan without an index does not use it, because a scan reads too many leaves */
  constructor(log: SearchedLog, device: string, decodeIndexed = decodeLeaf) {
    this.#decodeIndexed = decodeIndexed;
    this.#log = log;
    this.device = device;
  }

  /**
   * Yields what brackets are made of, or with `tokens` the token lists. Without an index, it may yield other records too, and with
   * `tokens` it then yields the device's certificates.
   * @throws SearchCutShort; RpcError, with CATCHING_UP if only the index could take the search further
   */
  async *records({
    start,
    end,
    tokens,
    newest = false,
    isSatisfied,
  }: SearchRange): AsyncGenerator<DecodedLeaf> {
    const filter = { device: this.device, ...(tokens ? { type: 'tokenList' } : { types: bracketTypes }) };
    for (let limit = tokens ? PAGE : FIRST_PAGE; ; limit = Math.min(4 * limit, PAGE)) {
      start = Math.max(start, this.#registration ?? 0);
      if (start >= end) return;
      const { entries, next } = await this.#page({ filter, tokens, start, end, limit, newest });
      const decode = this.#hasIndex ? this.#decodeIndexed : decodeLeaf;
      for (const entry of newest ? entries.toReversed() : entries)
        yield { ...entry, record: decode(entry.leaf) };
      if (next === null) return;
      [start, end] = newest ? [start, next] : [next, end];
      if (entries.length >= limit || !this.#hasIndex) continue;
      if (isSatisfied?.() === true) return;
      if (++this.#shortPages > MAX_SHORT_PAGES) throw new SearchCutShort(this.device);
      this.#registration ??= await this.#findRegistration();
    }
  }

  /** As `records`, but never through an index. An index that has become ready would answer only for the one token in the range. */
  async *scan(range: SearchRange): AsyncGenerator<DecodedLeaf> {
    const { start, end, tokens } = range;
    if (start >= end) return;
    // The refusal limits the scan. The question names the device, because a subscriber may ask nothing else.
    const filter = { device: this.device, type: 'tokenList' };
    const answer = await askIndex(() =>
      this.#log.findPage?.({ filter, tokens, start, end, limit: 1, newest: false }),
    );
    this.#hasIndex = false;
    this.#refusal = answer instanceof RpcError ? answer : null;
    yield* this.records(range);
  }

  async #page(search: RecordSearch): Promise<Page> {
    const log = this.#log;
    if (this.#refusal === null && log.findPage !== undefined && ++this.#pages > MAX_PAGES)
      throw new SearchCutShort(this.device);
    if (this.#hasIndex) {
      const page = await askIndex(() => log.findPage?.(search));
      if (page !== null && !(page instanceof RpcError)) return page;
      this.#hasIndex = false;
      this.#refusal = page;
    }
    return this.#scanPage(search);
  }

  async #scanPage({ filter, tokens, start, end, newest, limit }: RecordSearch): Promise<Page> {
    const count = Math.min(end - start, limit, SCAN_LEAVES);
    this.#scannedLeaves += count;
    if (this.#refusal !== null && this.#scannedLeaves > MAX_SCANNED_LEAVES) throw this.#refusal;
    const [from, to] = newest ? [end - count, end] : [start, start + count];
    const wanted = tokens ? { device: this.device, types: ['tokenList', 'certificate'] } : filter;
    const entries = await scanLeaves(this.#log, wanted, from, to);
    return { entries, next: count === end - start ? null : newest ? from : to };
  }

  /** No record of the device precedes this leaf. Registrations are rare, so the index finds one quickly. */
  async #findRegistration(): Promise<number> {
    const filter = { type: 'registration', device: this.device };
    const found = await this.#log.find?.({
      filter,
      start: 0,
      end: await this.#log.size(),
      limit: 1,
      newest: false,
    });
    return found?.[0]?.index ?? 0;
  }
}
