/**
 * The one interface through which commands and the console read an audit log. It has three implementations: the log of a running cluster
 * (./cluster-log.ts), a subscriber's part of that log (./subscriber-log.ts), and a backup, an archive or a copied data directory
 * (../../auditor/offline/ledger-log.ts). A `Log` verifies nothing, so whoever needs proof checks what it returns.
 */

import { recordOf } from '#evidence/log/audit-records.js';
import type { PastAuditMessage } from '#platform/wire/past-audits.js';
import { commonOf } from '#state-machine/records/index.js';
import { nullIfNotFound } from '../refusals.js';

/**
 * A cluster answers `findPage` and `audits` from its history index, and refuses them with CATCHING_UP while no node has one.
 * `scanning` in ../../auditor/scanning.ts reads the leaves instead.
 */
export interface Log {
  /** True for a subscriber, who sees only the evidence about its own devices. A record that is not found may exist all the same. */
  readonly isPartial: boolean;
  /** True for files on this machine. They have no index, so each search reads the leaves of its range. */
  readonly isStored: boolean;
  /** The number of leaves, with those of every acknowledged order. */
  readonly size: () => Promise<number>;
  /** A published checkpoint that covers `minSize` leaves; without `minSize`, the newest. @throws RpcError if there is none */
  readonly checkpoint: (minSize?: number) => Promise<FetchedCheckpoint>;
  /** Up to `count` leaves from `start` on. */
  readonly page: (start: number, count: number) => Promise<readonly Uint8Array[]>;
  /** Yields the leaves `start` … `end − 1` in order. */
  readonly leaves: (start: number, end: number) => AsyncGenerator<IndexedLeaf>;
  /** A detached body. @throws RpcError NOT_FOUND if it was erased */
  readonly body: (hash: Uint8Array) => Promise<{ readonly salt: Uint8Array; readonly body: Uint8Array }>;
  readonly inclusionProof: (index: number, size: number) => Promise<Omit<Required<IndexedLeaf>, 'index'>>;
  readonly consistencyProof: (firstSize: number, secondSize: number) => Promise<readonly Uint8Array[]>;
  /** The first of `size` leaves that was recorded at or after a time. */
  readonly firstAt: (time: bigint, size: number) => Promise<number>;
  /** One step of a search. `findRecords` and `eachRecord` take all steps. */
  readonly findPage: (search: RecordSearch) => Promise<RecordPage>;
  /** All audits of a device in a period, in the order of the log. */
  readonly audits: (
    query: AuditQuery,
  ) => Promise<readonly (PastAuditMessage & { readonly device: string })[]>;
}

export interface FetchedCheckpoint {
  readonly note: Uint8Array;
  readonly size: number;
  /** The encoded changes of the members; empty while the members are those of the genesis. */
  readonly members: Uint8Array;
}

export interface IndexedLeaf {
  readonly index: number;
  readonly leaf: Uint8Array;
  /** The inclusion proof: with `tokens` in the tree of `end` leaves, and otherwise in that of `proofSize` leaves. */
  readonly path?: readonly Uint8Array[];
}

/** The period in which a token may be dated, in TAI ns, and the token's hash. */
export interface TokenSearch {
  readonly from: bigint;
  readonly to: bigint;
  readonly hash: Uint8Array;
}

export interface RecordSearch {
  readonly filter: { readonly [K in 'type' | 'node' | 'device' | 'person']?: string | undefined } & {
    readonly types?: readonly string[] | undefined;
  };
  /** Selects token lists by the times of their tokens, in TAI ns, and by a hash that they hold. Only an index can do this. */
  readonly tokens?: { readonly from: bigint; readonly to: bigint; readonly hash?: Uint8Array } | undefined;
  readonly start: number;
  readonly end: number;
  readonly limit: number;
  /** If true, the last matches are returned instead of the first. */
  readonly newest: boolean;
  /** Asks for proofs in the tree of this size, which a log need not give. */
  readonly proofSize?: number;
  /** Fails with BEYOND_LOG if the node's log ends before `end`. A search for `tokens` always does. */
  readonly requiresEnd?: boolean;
  /** Lets a scan return all leaves that it reads. Their times tell the caller when to stop, also where nothing matches. */
  readonly withOthers?: boolean;
}

export interface RecordPage {
  /** In ascending order. A page may be short or empty although the search goes on. */
  readonly entries: readonly IndexedLeaf[];
  /** The `start`, or with `newest` the `end`, of the rest of the search; null if nothing is left. */
  readonly next: number | null;
  /** True if the leaves were read, because there is no index. */
  readonly isScanned?: boolean;
}

export interface AuditQuery {
  /** The device id. */
  readonly device: string;
  /** In TAI ns, both ends included. */
  readonly period: { readonly from: bigint; readonly to: bigint };
  /** If true, only audits that ended without a certificate. */
  readonly failed: boolean;
}

/** The most leaves that a node sends in one answer. */
export const LEAVES_PER_CALL = 256;

/** Finds the records that match a filter, in ascending order. By default, it finds all of them in the whole log. */
export async function findRecords(
  log: Log,
  wanted: Partial<RecordSearch> & Pick<RecordSearch, 'filter'>,
): Promise<readonly IndexedLeaf[]> {
  const search = {
    start: 0,
    limit: Infinity,
    newest: false,
    ...wanted,
    end: wanted.end ?? (await log.size()),
  };
  const pages: (readonly IndexedLeaf[])[] = [];
  for (let rest = search; rest.limit > 0 && rest.start < rest.end;) {
    const { entries, next } = await log.findPage(rest);
    pages.push(entries);
    if (next === null) break;
    rest = {
      ...rest,
      ...(search.newest ? { end: next } : { start: next }),
      limit: rest.limit - entries.length,
    };
  }
  return (search.newest ? pages.reverse() : pages).flat();
}

/**
 * Yields the records among the leaves `start` … `end − 1` that match a filter, and holds only one page of them at a time.
 * @param firstPage small by default, because most callers want only the next match
 */
export async function* eachRecord(
  log: Log,
  filter: RecordSearch['filter'],
  start: number,
  end: number,
  firstPage = 1,
): AsyncGenerator<IndexedLeaf> {
  for (let limit = firstPage; start < end; limit = Math.min(8 * limit, LEAVES_PER_CALL)) {
    const page = await log.findPage({ filter, start, end, limit, newest: false, requiresEnd: true });
    yield* page.entries;
    start = page.next ?? end;
  }
}

/** The contents of a detached body; null if it was erased. */
export const bodyOrNull = (log: Log, hash: Uint8Array): Promise<Uint8Array | null> =>
  log.body(hash).then(({ body }) => body, nullIfNotFound);

/** Cluster time of a record; 0 if it has none. */
export const timeAt = (log: Log, index: number): Promise<bigint> => readTime(log.leaves, index);

async function readTime(leaves: Log['leaves'], index: number): Promise<bigint> {
  for await (const { leaf } of leaves(index, index + 1)) return commonOf(recordOf(leaf)).time ?? 0n;
  return 0n;
}

/** Implements `firstAt` by a binary search, because cluster time never goes back. */
export async function bisectByTime(leaves: Log['leaves'], time: bigint, size: number): Promise<number> {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((await readTime(leaves, middle)) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}
