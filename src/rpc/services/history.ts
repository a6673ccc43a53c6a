/** The gRPC handlers that search the audit log through the node's history index, shared by LogService and SubscriberService. */

import type { MethodDefinition } from '@grpc/proto-loader';
import type { FindEntriesRequest__Output } from '#platform/wire/gen/taa/v1/FindEntriesRequest.js';
import type {
  ListAuditsRequest,
  ListAuditsRequest__Output,
} from '#platform/wire/gen/taa/v1/ListAuditsRequest.js';
import type { ListAuditsResponse__Output } from '#platform/wire/gen/taa/v1/ListAuditsResponse.js';
import type { LogServiceDefinition } from '#platform/wire/gen/taa/v1/LogService.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import { taiNs } from '#base/time/types.js';
import { bytesOf, countOf, instantOf, textOf } from '#platform/wire/fields.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { includesHash, tokenListIn, type TokenListRecord } from '#evidence/token-lists.js';
import { firstAt } from '#reporting/reports/scan.js';
import type { HistoryBackend, NodeBackend, RecordSearch } from '../backend.js';
import type { AuthInterceptor } from '../authorize.js';
import type { StepAside } from '../fair-queue.js';
import { unary, type Answers } from '../handlers.js';
import { handleGetInclusionProof } from './log-service.js';
import { handleGetTrend } from './trend.js';

/** An audit takes about 100 bytes, so a page fits into one message. */
const MAX_AUDITS = 20_000;
/** Each entry may be in a different bundle, which has to be read and verified. */
const MAX_ENTRIES = 256;
const MAX_TYPES = 64;
const MAX_ENTRIES_BYTES = 3 * 1024 * 1024;
/** Room for a path in a tree of any real size. */
const PROOF_BYTES = 48 * 34;
/** In a search for many tokens, the rate limit counts this many searches of the index as one call, and each bundle that is read as one. */
const SEARCHES_PER_CALL = 16;
const BUNDLE_LEAVES = 256;

/** The largest signed 64-bit instant. */
const END_OF_TIME = (1n << 63n) - 1n;

interface Methods {
  /** The answer is encoded already. */
  readonly ListAudits: MethodDefinition<
    ListAuditsRequest,
    Buffer,
    ListAuditsRequest__Output,
    ListAuditsResponse__Output
  >;
  readonly FindEntries: LogServiceDefinition['FindEntries'];
  readonly GetTrend: LogServiceDefinition['GetTrend'];
}

export const historyHandlers = (backend: Pick<NodeBackend, 'log' | 'history'>, auth: AuthInterceptor) =>
  unary(auth, {
    ListAudits: (request, _caller, signal) => handleListAudits(backend.history, request, signal),
    FindEntries: (request, caller, signal) =>
      handleFindEntries(backend, request, signal, { mayContinue: () => auth.mayContinue(caller) }),
    GetTrend: (request, _caller, signal) => handleGetTrend(backend.history, request, signal),
  } satisfies Answers<Methods>);

/** The history for a query in the fair queue: its searches take turns, and its waits for the index hold up nobody. */
export const historyInQueue = (history: HistoryBackend, stepAside: StepAside): HistoryBackend => ({
  audits: (query, options) => history.audits(query, { ...options, stepAside }),
  records: (query, options) => history.records(query, { ...options, stepAside }),
  trend: (query, options) => history.trend(query, { ...options, stepAside }),
});

export async function handleListAudits(
  history: NodeBackend['history'],
  request: ListAuditsRequest__Output,
  signal: AbortSignal,
): Promise<Buffer> {
  const to = instantOf('to_tai_ns', request.toTaiNs);
  const answer = await history.audits(
    {
      device: textOf('device', request.device, 128),
      period: {
        from: instantOf('from_tai_ns', request.fromTaiNs),
        to: to === 0n ? END_OF_TIME : taiNs(to - 1n),
      },
      from: countOf('start', request.start),
      failed: request.failed,
      limit: requirePageSize(request.count, MAX_AUDITS),
    },
    { signal, isPartial: request.partial },
  );
  return Buffer.from(answer.buffer, answer.byteOffset, answer.byteLength);
}

export interface SearchLimits {
  /** A longer range of the log is searched only in part, and `next` leads to the rest. */
  readonly maxLeaves?: number;
  /** Charges the caller for one more call. @returns false if the caller has reached the rate limit */
  readonly mayContinue?: (() => boolean) | undefined;
}

export interface SearchBackend {
  readonly log: NodeBackend['log'];
  readonly history: Pick<NodeBackend['history'], 'records'>;
}

export async function handleFindEntries(
  { log, history }: SearchBackend,
  request: FindEntriesRequest__Output,
  signal: AbortSignal,
  { maxLeaves = Infinity, mayContinue = () => true }: SearchLimits = {},
) {
  if (request.tokens.length > 0) return findListsOfTokens({ log, history }, request, signal, mayContinue);
  const asked = searchOf(request);
  const time = instantOf('from_tai_ns', request.fromTaiNs);
  const timeIndex = time === 0n ? -1 : await firstAt((index) => leafAt(log, index, signal), time, log.size());
  const { search, beyond } = narrowed(
    { ...asked, start: Math.max(asked.start, timeIndex) },
    log.size(),
    maxLeaves,
  );
  const { leaves, next, size } = await history.records(search, { signal, isPartial: request.partial });
  const entries = await entriesAt(log, request.newest ? [...leaves].reverse() : leaves, signal);
  const cut = leaves[request.newest ? leaves.length - entries.length : entries.length];
  const matches = (request.newest ? entries.reverse() : entries).filter(
    ({ leaf }) => request.tokenHash.length === 0 || listsToken(leaf, request.tokenHash),
  );
  return {
    entries: request.withProofs
      ? await withProofs(log, matches, request.end)
      : await withOptionalProofs(log, matches, request.proofSize),
    next: (entries.length < leaves.length ? cut : next) ?? beyond,
    size,
    timeIndexPlusOne: timeIndex + 1,
  };
}

/**
 * Searches for one token after the other, until the answer is full or the caller's rate is used up. A token is answered in full or not at
 * all, because a missing list would mean that the token is not on record.
 */
async function findListsOfTokens(
  { log, history }: SearchBackend,
  request: FindEntriesRequest__Output,
  signal: AbortSignal,
  mayContinue: () => boolean,
) {
  if (request.tokens.length > MAX_ENTRIES)
    throw new MalformedMessage('tokens', `give at most ${MAX_ENTRIES}`);
  const searches = request.tokens.map(({ fromTaiNs, toTaiNs, hash }) => ({
    hash: bytesOf('tokens.hash', hash, 32, 32),
    search: searchOf({
      ...request,
      tokensFromTaiNs: fromTaiNs,
      tokensToTaiNs: toTaiNs,
      tokenHash: hash,
      count: MAX_ENTRIES,
      newest: false,
    }),
  }));
  const read = new Map<number, { readonly leaf: Uint8Array; readonly list: TokenListRecord | null }>();
  const bundles = new Set<number>();
  let size = log.size();
  let bytes = 0;
  const mayRead = (index: number): boolean => {
    const bundle = Math.floor(index / BUNDLE_LEAVES);
    // The call itself pays for one bundle.
    const isPaid = bundles.size === 0 || bundles.has(bundle) || mayContinue();
    bundles.add(bundle);
    return isPaid && read.size < 2 * MAX_ENTRIES;
  };
  const listsOf = async ({ hash, search }: (typeof searches)[number]): Promise<number[] | null> => {
    const found = await history.records(search, { signal, isPartial: true });
    if (found.next !== null) return null;
    size = Math.min(size, found.size);
    for (const index of found.leaves.filter((one) => !read.has(one))) {
      const leaf = mayRead(index) ? await leafAt(log, index, signal) : null;
      if (leaf === null || (bytes += leaf.length + PROOF_BYTES) > MAX_ENTRIES_BYTES) return null;
      read.set(index, { leaf, list: tokenListIn(recordOf(leaf)) });
    }
    return found.leaves.filter((index) => {
      const list = read.get(index)?.list;
      return list != null && includesHash(list, hash);
    });
  };
  const tokenMatches: { leaves: number[] }[] = [];
  for (const [at, token] of searches.entries()) {
    const leaves = (at + 1) % SEARCHES_PER_CALL > 0 || mayContinue() ? await listsOf(token) : null;
    if (leaves === null) break;
    tokenMatches.push({ leaves });
  }
  const matched = new Set(tokenMatches.flatMap(({ leaves }) => leaves));
  const entries = [...read]
    .flatMap(([index, { leaf }]) => (matched.has(index) ? { index, leaf } : []))
    .sort((a, b) => a.index - b.index);
  return {
    entries: request.withProofs ? await withProofs(log, entries, request.end) : entries,
    next: 0,
    size,
    timeIndexPlusOne: 0,
    tokenMatches,
  };
}

async function withProofs<Entry extends { readonly index: number }>(
  log: NodeBackend['log'],
  entries: readonly Entry[],
  size: string,
): Promise<Entry[]> {
  if (size === '0') throw new MalformedMessage('end', 'proofs need the size of their tree');
  const proven: Entry[] = [];
  for (const entry of entries) {
    const { path } = await handleGetInclusionProof(log, { leafIndex: String(entry.index), size });
    proven.push({ ...entry, path });
  }
  return proven;
}

async function withOptionalProofs<Entry extends { readonly index: number }>(
  log: NodeBackend['log'],
  entries: Entry[],
  proofSize: string,
): Promise<Entry[]> {
  const size = countOf('proof_size', proofSize);
  if (size === 0 || size > log.size()) return entries;
  const proven = await withProofs(
    log,
    entries.filter(({ index }) => index < size),
    proofSize,
  );
  return [...proven, ...entries.slice(proven.length)];
}

/** @throws MalformedMessage */
function searchOf(request: FindEntriesRequest__Output): RecordSearch {
  const wanted = (name: 'type' | 'node' | 'device' | 'person'): string | undefined =>
    textOf(name, request[name], 64) || undefined;
  if (request.types.length > MAX_TYPES) throw new MalformedMessage('types', `give at most ${MAX_TYPES}`);
  const types =
    request.types.length === 0 ? undefined : request.types.map((type) => textOf('types', type, 64));
  return {
    filter: {
      type: wanted('type'),
      types,
      node: wanted('node'),
      device: wanted('device'),
      person: wanted('person'),
    },
    tokens: tokenPeriodOf(request),
    start: countOf('start', request.start),
    end: countOf('end', request.end) || null,
    limit: requirePageSize(request.count, MAX_ENTRIES),
    newest: request.newest,
  };
}

function tokenPeriodOf(request: FindEntriesRequest__Output): RecordSearch['tokens'] {
  const { type, types, device, node, person, tokenHash } = request;
  const from = instantOf('tokens_from_tai_ns', request.tokensFromTaiNs);
  const to = instantOf('tokens_to_tai_ns', request.tokensToTaiNs);
  if (from === 0n && to === 0n && tokenHash.length === 0) return undefined;
  if (to === 0n || to < from)
    throw new MalformedMessage(
      'tokens_to_tai_ns',
      'a search for tokens needs a period that ends after it begins',
    );
  if (type !== 'tokenList' || device === '' || node + person + types.join() !== '')
    throw new MalformedMessage(
      'type',
      'a search for tokens needs the type tokenList, a device, and no other filter',
    );
  if (tokenHash.length > 0) bytesOf('token_hash', tokenHash, 32, 32);
  return { from, to };
}

/** `beyond` is 0 if nothing is left out. A search for tokens reads only the files of its period, and needs no limit. */
function narrowed(
  search: RecordSearch,
  size: number,
  maxLeaves: number,
): { readonly search: RecordSearch; readonly beyond: number } {
  const end = Math.min(search.end ?? size, size);
  if (search.tokens !== undefined || end - search.start <= maxLeaves) return { search, beyond: 0 };
  const beyond = search.newest ? end - maxLeaves : search.start + maxLeaves;
  return { search: search.newest ? { ...search, start: beyond, end } : { ...search, end: beyond }, beyond };
}

function listsToken(leaf: Uint8Array, hash: Uint8Array): boolean {
  const list = tokenListIn(recordOf(leaf));
  return list !== null && includesHash(list, hash);
}

async function leafAt(log: NodeBackend['log'], index: number, signal: AbortSignal): Promise<Uint8Array> {
  if (signal.aborted) throw new RpcError('CANCELLED');
  return (await log.entries(index, 1))[0] ?? new Uint8Array(0);
}

function requirePageSize(count: number, max: number): number {
  if (count >= 1 && count <= max) return count;
  throw new MalformedMessage('count', `it is 1–${max}, not ${count}`);
}

/** Reads as many entries as fit into one response, at least one. They are read one by one, so that other work can run in between. */
async function entriesAt(log: NodeBackend['log'], leaves: readonly number[], signal: AbortSignal) {
  const entries: { readonly index: number; readonly leaf: Uint8Array }[] = [];
  let bytes = 0;
  for (const index of leaves) {
    const leaf = await leafAt(log, index, signal);
    bytes += leaf.length;
    if (bytes > MAX_ENTRIES_BYTES && entries.length > 0) break;
    entries.push({ index, leaf });
  }
  return entries;
}
