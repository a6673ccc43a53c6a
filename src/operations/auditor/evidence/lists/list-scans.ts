/**
 * Finds the token lists of given tokens in a log that has no search index, such as a backup, or a cluster that is still building its index. A
 * token's list is recorded between two minutes before the token's time and the cluster's deadline for that list, usually 15 minutes after the
 * token. Tokens of one day share most of those records, so one pass over the log serves all tokens that the caller has named in advance.
 */

import { commonOf } from '#state-machine/records/index.js';
import { hexOf } from '#base/bytes.js';
import { MINUTE } from '#base/time/types.js';
import {
  certifyingAfter,
  includesHash,
  tokenListIn,
  windowStart,
  type Certifying,
} from '#evidence/token-lists.js';
import { DeviceSearch, type DecodedLeaf } from '../device-search.js';
import type { Log, TokenSearch } from '../../../cluster-client/log/log.js';

/** A hash is listed again only after a crash or a lost answer. */
export const MAX_LISTS_OF_TOKEN = 8;
/** A token may be dated a little after the record of its list. */
const MAX_LEAD = 2n * MINUTE;

const scannedTypes = ['tokenList', 'certificate'];

/** The search for one token. It takes the same records, and ends at the same record, whichever other tokens share the pass. */
interface Scan {
  readonly token: TokenSearch;
  /** The cluster time of the first record that it takes. */
  readonly since: bigint;
  /** Counting only the certificates that the scan has seen can end it too late, but never too early. */
  certifying: Certifying;
  /** The leaves of the lists that hold the token. */
  readonly lists: number[];
}

/** The time that the token states lies in the middle of the period of its search. */
const scanOf = (token: TokenSearch): Scan => ({
  token,
  since: (token.from + token.to) / 2n - MAX_LEAD,
  certifying: [],
  lists: [],
});

/** A token's hash covers its time, so the hash and the end of the log decide the result. */
const keyOf = ({ hash }: TokenSearch, end: number): string => `${hexOf(hash)}/${end}`;

export class ListScans {
  readonly #log: Log;
  readonly #device: string;
  #expected: readonly TokenSearch[] = [];
  /** The leaves of the lists of the expected tokens. */
  readonly #found = new Map<string, readonly number[]>();
  /** The pass for the expected tokens. It begins when the first of their lists is needed. */
  #pass: Promise<void> | null = null;

  constructor(log: Log, device: string) {
    this.#log = log;
    this.#device = device;
  }

  /** Replaces the tokens that were expected so far. */
  expect(tokens: readonly TokenSearch[]): void {
    this.#expected = tokens;
    this.#pass = null;
  }

  /** The leaves of the token's lists among the first `end` leaves. @throws RpcError; SearchCutShort */
  async leavesOf(token: TokenSearch, end: number): Promise<readonly number[]> {
    const key = keyOf(token, end);
    if (!this.#found.has(key)) await (this.#pass ??= this.#scanExpected(end));
    const found = this.#found.get(key);
    if (found !== undefined) return found;
    const scan = scanOf(token);
    await this.#scan([scan], end, () => undefined);
    return scan.lists;
  }

  async #scanExpected(end: number): Promise<void> {
    const expected = new Map(this.#expected.map((token) => [keyOf(token, end), token]));
    for (const key of this.#found.keys()) if (!expected.delete(key)) this.#found.delete(key);
    if (expected.size < 2) return;
    const keep = ({ token, lists }: Scan): void => void this.#found.set(keyOf(token, end), lists);
    // A long pass may reach a limit that no single token would reach. Each token that is left then gets its own scan, which may throw.
    await this.#scan([...expected.values()].map(scanOf), end, keep).catch(() => undefined);
  }

  /** Reads each stretch of the log once, and skips the stretches that no token needs. */
  async #scan(scans: readonly Scan[], end: number, onEnd: (scan: Scan) => void): Promise<void> {
    const waiting = scans.toSorted((a, b) => Number(b.since - a.since));
    for (let first = waiting.pop(); first !== undefined; first = waiting.pop()) {
      const running = new Set([first]);
      const range = { start: await this.#log.firstAt(first.since, end), end, types: scannedTypes };
      for await (const leaf of new DeviceSearch(this.#log, this.#device).records(range)) {
        const { time = 0n } = commonOf(leaf.record);
        while ((waiting.at(-1)?.since ?? Infinity) <= time) running.add(waiting.pop() as Scan);
        for (const ended of this.#take(leaf, [...running])) {
          running.delete(ended);
          onEnd(ended);
        }
        if (running.size === 0) break;
      }
      // The end of the log ends every scan that is still running.
      for (const ended of running) onEnd(ended);
    }
  }

  /** Gives one record to each of the scans. @returns the scans that this record ends */
  #take({ index, record }: DecodedLeaf, scans: readonly Scan[]): readonly Scan[] {
    const { type, time = 0n, device } = commonOf(record);
    const isOwn = device === this.#device;
    const certifiedAt = isOwn && type === 'certificate' ? time : 0n;
    const list = isOwn ? tokenListIn(record) : null;
    const ended: Scan[] = [];
    for (const scan of scans) {
      if (type === 'certificate') scan.certifying = certifyingAfter(scan.certifying, time);
      const isTooLate = windowStart(certifiedAt, scan.certifying, time) > scan.token.to;
      if (!isTooLate && list !== null && includesHash(list, scan.token.hash)) scan.lists.push(index);
      if (isTooLate || scan.lists.length === MAX_LISTS_OF_TOKEN) ended.push(scan);
    }
    return ended;
  }
}
