/** The audit log of a running node, read in pages. Nothing is verified here; that is done in ../auditor/node-audit.ts. */

import type { Connection } from './connection.js';
import { readAhead } from './read-ahead.js';
import { pastAuditsOf, type PastAuditMessage } from '#platform/wire/past-audits.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { retrying, THROUGH_RESTART, withinRate } from './retry.js';
import { fetchCurrentStatus } from './answers.js';
import type { Answer } from './node-pool.js';

/** Leaves requested per call; the server may send fewer. */
const LEAVES_PER_CALL = 256;

/** Audits requested per call. */
const AUDITS_PER_CALL = 10_000;

const TOKENS_PER_CALL = 256;

const plain = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

const checkpointIn = ({ note, size, members }: Answer<'GetCheckpoint'>) => ({
  note: plain(note),
  size: Number(size),
  members: plain(members),
});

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
  /** Selects token lists by the times of their tokens, in TAI ns, and by a hash that they hold. */
  readonly tokens?: { readonly from: bigint; readonly to: bigint; readonly hash?: Uint8Array } | undefined;
  readonly start: number;
  readonly end: number;
  readonly limit: number;
  readonly newest: boolean;
  /** Asks for proofs in the tree of this size, which a node need not give. */
  readonly proofSize?: number;
  /** Fails with BEYOND_LOG if the node's log ends before `end`. A search for `tokens` always does. */
  readonly requiresEnd?: boolean;
}

/** Returns null if no node has its history ready. */
export async function fromHistory<T>(ask: () => Promise<T> | undefined): Promise<T | null> {
  try {
    return (await ask()) ?? null;
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'CATCHING_UP') return null;
    throw error;
  }
}

/** After a change to a node that lags, a recorded token would seem to be missing. */
function requireSize(size: string, end: number): void {
  if (Number(size) < end) throw new RpcError('BEYOND_LOG', `this node's log has ${size} leaves, not ${end}`);
}

export class LogReader {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** The newest published checkpoint that covers `minSize` leaves. @throws RpcError NOT_PUBLISHED in a known outage, if none does */
  async checkpoint(
    minSize = 0,
  ): Promise<{ readonly note: Uint8Array; readonly size: number; readonly members: Uint8Array }> {
    // In an outage each node would wait for that checkpoint until the deadline, and so seem not to answer.
    const isOutage = this.#connection.possiblyOld != null;
    const { value } = await this.#connection.call('GetCheckpoint', { minSize: isOutage ? 0 : minSize });
    if (isOutage && Number(value.size) < minSize)
      throw new RpcError(
        'NOT_PUBLISHED',
        `the nodes have not published a checkpoint with leaf ${minSize - 1}`,
      );
    return checkpointIn(value);
  }

  /** The number of leaves in the log, with those of every acknowledged order. */
  async size(): Promise<number> {
    return Number((await fetchCurrentStatus(this.#connection)).logSize);
  }

  /** Leaves from `start` on, at least one. */
  async page(start: number, count: number): Promise<readonly Uint8Array[]> {
    const { value } = await this.#connection.call('GetEntries', {
      start,
      count: Math.min(count, LEAVES_PER_CALL),
    });
    return value.leaves.map(plain);
  }

  /** Yields the leaves `start` … `end − 1` in order. Ten years of log take hours to read, so failed calls are retried. */
  async *leaves(start: number, end: number): AsyncGenerator<{ index: number; leaf: Uint8Array }> {
    const pages = readAhead(0, Math.ceil((end - start) / LEAVES_PER_CALL), (page) => {
      const first = start + page * LEAVES_PER_CALL;
      const count = Math.min(LEAVES_PER_CALL, end - first);
      return page === 0 ? this.page(first, count) : this.#pageWithRetries(first, count);
    });
    let next = start;
    for await (let leaves of pages) {
      const pageEnd = Math.min(next + LEAVES_PER_CALL, end);
      for (;;) {
        if (leaves.length === 0) return;
        for (const leaf of leaves.slice(0, pageEnd - next)) yield { index: next++, leaf };
        if (next === pageEnd) break;
        // A node sends large leaves in several answers.
        leaves = await this.#pageWithRetries(next, pageEnd - next);
      }
    }
  }

  #pageWithRetries(start: number, count: number): ReturnType<LogReader['page']> {
    return retrying(THROUGH_RESTART, () => this.page(start, count));
  }

  /** All audits of a device in a period, both ends included: in pages, so that no answer is too long. */
  async audits({
    device,
    period,
    failed,
  }: {
    readonly device: string;
    readonly period: { readonly from: bigint; readonly to: bigint };
    readonly failed: boolean;
  }): Promise<readonly (PastAuditMessage & { readonly device: string })[]> {
    const found: (PastAuditMessage & { readonly device: string })[] = [];
    const span = { fromTaiNs: period.from.toString(), toTaiNs: (period.to + 1n).toString() };
    for (let start: number | null = 0; start !== null;) {
      const query = { device, ...span, failed, start, count: AUDITS_PER_CALL, partial: true };
      const { value } = await withinRate(() => this.#connection.call('ListAudits', query));
      const { audits, next } = pastAuditsOf(value);
      for (const audit of audits) found.push({ device, ...audit });
      start = next;
    }
    return found;
  }

  /** Finds the oldest or the newest records that match a filter, and returns them in ascending order. */
  async find(search: RecordSearch): Promise<readonly IndexedLeaf[]> {
    const pages: (readonly IndexedLeaf[])[] = [];
    for (let rest = search; rest.limit > 0 && rest.start < rest.end;) {
      const { entries, next } = await this.findPage(rest);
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

  /** One call of `find`. The page may be short or empty; unless `next` is null, it is the `start`, or with `newest` the `end`, of the rest. */
  async findPage({
    filter,
    tokens,
    start,
    end,
    limit,
    newest,
    proofSize = 0,
    requiresEnd = tokens !== undefined,
  }: RecordSearch): Promise<{ readonly entries: readonly IndexedLeaf[]; readonly next: number | null }> {
    const { type = '', node = '', device = '', person = '', types = [] } = filter;
    const request = {
      type,
      node,
      device,
      person,
      types: [...types],
      start,
      end,
      newest,
      proofSize,
      count: Math.min(LEAVES_PER_CALL, limit),
      partial: true,
      ...(tokens && {
        withProofs: true,
        tokensFromTaiNs: String(tokens.from),
        tokensToTaiNs: String(tokens.to),
        tokenHash: tokens.hash ?? new Uint8Array(0),
      }),
    };
    const { value } = await withinRate(() => this.#connection.call('FindEntries', request));
    if (requiresEnd) requireSize(value.size, end);
    const entries = value.entries.map(({ index, leaf, path }) => ({
      index: Number(index),
      leaf: plain(leaf),
      ...((tokens !== undefined || path.length > 0) && { path: path.map(plain) }),
    }));
    return { entries, next: Number(value.next) || null };
  }

  /**
   * The lists of several tokens, proved in the tree of `end` leaves.
   * @returns the lists of the first tokens, as many as the node has searched for
   */
  async findLists(
    device: string,
    tokens: readonly TokenSearch[],
    end: number,
  ): Promise<readonly (readonly IndexedLeaf[])[]> {
    const request = {
      type: 'tokenList',
      device,
      end,
      count: 1,
      partial: true,
      withProofs: true,
      tokens: tokens
        .slice(0, TOKENS_PER_CALL)
        .map(({ from, to, hash }) => ({ fromTaiNs: String(from), toTaiNs: String(to), hash })),
    };
    const { value } = await withinRate(() => this.#connection.call('FindEntries', request));
    requireSize(value.size, end);
    const lists = new Map(
      value.entries.map(({ index, leaf, path }) => [
        index,
        { index: Number(index), leaf: plain(leaf), path: path.map(plain) },
      ]),
    );
    const listAt = (index: string): IndexedLeaf => {
      const list = lists.get(index);
      if (list !== undefined) return list;
      throw new RpcError('MALFORMED_MESSAGE', `the node names list ${index}, but did not send it`);
    };
    return value.tokenMatches.map(({ leaves }) => leaves.map(listAt));
  }

  /**
   * The first of `size` leaves that was recorded at or after a time; null if the node has no index.
   * @param device a subscriber must name one of its own
   */
  async firstAt(time: bigint, size: number, device = ''): Promise<number | null> {
    if (device === '' && this.#connection.isOfSubscriber) return null;
    if (time <= 0n) return 0;
    // A token can claim a time that the protocol cannot express.
    if (time !== BigInt.asIntN(64, time)) return size;
    const request = { device, fromTaiNs: String(time), start: 0, end: 1, count: 1 };
    const answer = await fromHistory(() => withinRate(() => this.#connection.call('FindEntries', request)));
    const index = Number(answer?.value.timeIndexPlusOne ?? 0) - 1;
    return index < 0 ? null : Math.min(index, size);
  }

  async inclusionProof(
    leafIndex: number,
    size: number,
  ): Promise<{ readonly leaf: Uint8Array; readonly path: readonly Uint8Array[] }> {
    const { value } = await withinRate(() => this.#connection.call('GetInclusionProof', { leafIndex, size }));
    return { leaf: plain(value.leaf), path: value.path.map(plain) };
  }

  async consistencyProof(firstSize: number, secondSize: number): Promise<readonly Uint8Array[]> {
    const { value } = await this.#connection.call('GetConsistencyProof', { firstSize, secondSize });
    return value.path.map(plain);
  }

  /** Fetches a detached body. */
  async body(hash: Uint8Array): Promise<{ readonly salt: Uint8Array; readonly body: Uint8Array }> {
    const { value } = await withinRate(() => this.#connection.call('GetBody', { hash }));
    return { salt: plain(value.salt), body: plain(value.body) };
  }

  async receipt(device: string, sequence: number): Promise<Uint8Array> {
    const { value } = await this.#connection.call('GetReceipt', { device, sequence });
    return plain(value.receipt);
  }
}
