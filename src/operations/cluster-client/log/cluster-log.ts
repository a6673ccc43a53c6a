/** Reads the audit log of a running cluster through its gRPC calls. Commands get this log from `openLog` in ./open-log.ts. */

import { RpcError } from '#platform/wire/rpc-error.js';
import { fetchCurrentStatus } from '../answers.js';
import type { Connection } from '../connection.js';
import { retrying, THROUGH_RESTART, withinRate } from '../retry.js';
import {
  bisectByTime,
  LEAVES_PER_CALL,
  type AuditQuery,
  type FetchedCheckpoint,
  type IndexedLeaf,
  type Log,
  type RecordPage,
  type RecordSearch,
  type TokenSearch,
} from './log.js';
import { readAhead } from './read-ahead.js';
import { pastAuditOf } from './past-audits.js';
import { nullIfCatchingUp } from '../refusals.js';

const AUDITS_PER_CALL = 10_000;
const TOKENS_PER_CALL = 256;

export function clusterLog(connection: Connection): Log {
  const page: Log['page'] = async (start, count) => {
    const { value } = await connection.call('GetEntries', { start, count: Math.min(count, LEAVES_PER_CALL) });
    return value.leaves;
  };
  const leaves: Log['leaves'] = (start, end) => readLeaves(page, start, end);
  return {
    isPartial: false,
    isStored: false,
    size: async () => Number((await fetchCurrentStatus(connection)).logSize),
    checkpoint: (minSize = 0) => fetchCheckpoint(connection, minSize),
    page,
    leaves,
    body: async (hash) => (await withinRate(() => connection.call('GetBody', { hash }))).value,
    inclusionProof: async (leafIndex, size) => {
      const { value } = await withinRate(() => connection.call('GetInclusionProof', { leafIndex, size }));
      return { leaf: value.leaf, path: value.path };
    },
    consistencyProof: async (firstSize, secondSize) =>
      (await connection.call('GetConsistencyProof', { firstSize, secondSize })).value.path,
    firstAt: async (time, size) =>
      (await askFirstAt(connection, time, size)) ?? bisectByTime(leaves, time, size),
    findPage: (search) => fetchPage(connection, search),
    audits: (query) => fetchAudits(connection, query),
  };
}

/** @throws RpcError NOT_PUBLISHED in a known outage, if no checkpoint covers `minSize` leaves */
async function fetchCheckpoint(connection: Connection, minSize: number): Promise<FetchedCheckpoint> {
  // In an outage each node would wait for that checkpoint until the deadline, and so seem not to answer.
  const isOutage = connection.possiblyOld != null;
  const { value } = await connection.call('GetCheckpoint', { minSize: isOutage ? 0 : minSize });
  const size = Number(value.size);
  if (isOutage && size < minSize)
    throw new RpcError('NOT_PUBLISHED', `the nodes have not published a checkpoint with leaf ${minSize - 1}`);
  return { note: value.note, size, members: value.members };
}

/** Ten years of log take hours to read, so failed calls after the first are retried. */
async function* readLeaves(page: Log['page'], start: number, end: number): AsyncGenerator<IndexedLeaf> {
  const pageWithRetries: Log['page'] = (first, count) => retrying(THROUGH_RESTART, () => page(first, count));
  const pages = readAhead(0, Math.ceil((end - start) / LEAVES_PER_CALL), (number) => {
    const first = start + number * LEAVES_PER_CALL;
    const count = Math.min(LEAVES_PER_CALL, end - first);
    return number === 0 ? page(first, count) : pageWithRetries(first, count);
  });
  let next = start;
  for await (let leaves of pages) {
    const pageEnd = Math.min(next + LEAVES_PER_CALL, end);
    for (;;) {
      if (leaves.length === 0) return;
      for (const leaf of leaves.slice(0, pageEnd - next)) yield { index: next++, leaf };
      if (next === pageEnd) break;
      // A node sends large leaves in several answers.
      leaves = await pageWithRetries(next, pageEnd - next);
    }
  }
}

/** Asks in pages, so that no answer is too long. */
async function fetchAudits(connection: Connection, query: AuditQuery): ReturnType<Log['audits']> {
  const { device, period, failed } = query;
  const found = [];
  const span = { fromTaiNs: period.from, toTaiNs: period.to + 1n };
  let start = 0;
  do {
    const request = { device, ...span, failed, start, count: AUDITS_PER_CALL, partial: true };
    const { value } = await withinRate(() => connection.call('ListAudits', request));
    for (const audit of value.audits) found.push({ device, ...pastAuditOf(audit) });
    start = Number(value.next);
  } while (start !== 0);
  return found;
}

/** After a change to a node that lags, a recorded token would seem to be missing. */
function requireSize(size: bigint, end: number): void {
  if (Number(size) < end) throw new RpcError('BEYOND_LOG', `this node's log has ${size} leaves, not ${end}`);
}

async function fetchPage(connection: Connection, search: RecordSearch): Promise<RecordPage> {
  const { tokens, start, end, limit, newest, proofSize = 0, requiresEnd = tokens !== undefined } = search;
  const { type = '', node = '', device = '', person = '', types = [] } = search.filter;
  const request = {
    type,
    node,
    device,
    person,
    types,
    start,
    end,
    newest,
    proofSize,
    count: Math.min(LEAVES_PER_CALL, limit),
    partial: true,
    ...(tokens && {
      withProofs: true,
      tokensFromTaiNs: tokens.from,
      tokensToTaiNs: tokens.to,
      tokenHash: tokens.hash ?? new Uint8Array(0),
    }),
  };
  const { value } = await withinRate(() => connection.call('FindEntries', request));
  if (requiresEnd) requireSize(value.size, end);
  const entries = value.entries.map(({ index, leaf, path }) => ({
    index: Number(index),
    leaf,
    ...((tokens !== undefined || path.length > 0) && { path }),
  }));
  return { entries, next: Number(value.next) || null };
}

/**
 * Lets a node find the first of `size` leaves that was recorded at or after a time. Null if no node has its index.
 * @param device a subscriber must name one of its own
 */
export async function askFirstAt(
  connection: Connection,
  time: bigint,
  size: number,
  device = '',
): Promise<number | null> {
  if (time <= 0n) return 0;
  // A token can claim a time that the protocol cannot express.
  if (time !== BigInt.asIntN(64, time)) return size;
  const request = { device, fromTaiNs: time, start: 0, end: 1, count: 1 };
  const answer = await withinRate(() => connection.call('FindEntries', request)).catch(nullIfCatchingUp);
  const index = Number(answer?.value.timeIndexPlusOne ?? 0) - 1;
  return index < 0 ? null : Math.min(index, size);
}

/**
 * The lists of several tokens, proved in the tree of `end` leaves.
 * @returns the lists of the first tokens, as many as the node has searched for
 */
export async function findLists(
  connection: Connection,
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
      .map(({ from, to, hash }) => ({ fromTaiNs: from, toTaiNs: to, hash })),
  };
  const { value } = await withinRate(() => connection.call('FindEntries', request));
  requireSize(value.size, end);
  const lists = new Map(
    value.entries.map(({ index, leaf, path }) => [index, { index: Number(index), leaf, path }]),
  );
  const listAt = (index: bigint): IndexedLeaf => {
    const list = lists.get(index);
    if (list !== undefined) return list;
    throw new RpcError('MALFORMED_MESSAGE', `the node names list ${index}, but did not send it`);
  };
  return value.tokenMatches.map(({ leaves }) => leaves.map(listAt));
}
