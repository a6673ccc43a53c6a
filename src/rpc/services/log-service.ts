/** Serves taa.v1.LogService, which reads the audit log. The caller verifies everything that it reads, and need not trust this node. */

import { once } from 'node:events';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { bytesOf, countOf, textOf } from '#platform/wire/fields.js';
import type { GetCheckpointRequest__Output } from '#platform/wire/gen/taa/v1/GetCheckpointRequest.js';
import type { GetInclusionProofRequest__Output } from '#platform/wire/gen/taa/v1/GetInclusionProofRequest.js';
import type { LogServiceDefinition } from '#platform/wire/gen/taa/v1/LogService.js';
import type { TailRequest__Output } from '#platform/wire/gen/taa/v1/TailRequest.js';
import type { TailResponse } from '#platform/wire/gen/taa/v1/TailResponse.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import type { Caller, LogBackend, NodeBackend } from '../backend.js';
import { ConnectionTurns } from '../connection-turns.js';
import { listDoubts } from '../doubts.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AuthInterceptor } from '../authorize.js';
import { serverStream, unary, type Answers, type Unreadable } from '../handlers.js';
import { isOld } from '#platform/wire/consistency.js';

/** Leaves that may be asked for in one call. */
const MAX_ENTRIES = 1_024;
/** Keeps the answer below 1 MiB. */
const MAX_FROZEN_TIMES = 100_000;
/** Leaves in one answer: by default, most gRPC libraries accept messages of up to 4 MiB. Unit: bytes. */
const MAX_ENTRIES_BYTES = 3 * 1024 * 1024;
/** Leaves that Tail reads at a time. */
const TAIL_BATCH = 256;
/** Highest level of tiles in a tree of 2^53 leaves. */
const MAX_LEVEL = 6;

export function logHandlers(
  backend: Pick<NodeBackend, 'log' | 'admin' | 'doubts' | 'expiry' | 'subscriberIndex'>,
  auth: AuthInterceptor,
) {
  const { log } = backend;
  const pages = new ConnectionTurns();
  const answers = unary(auth, {
    GetCheckpoint: (request, _caller, signal) => handleGetCheckpoint(log, request, signal),

    GetEntries: async (request, caller, signal) => {
      const start = countOf('start', request.start);
      if (request.count < 1 || request.count > MAX_ENTRIES) {
        throw new MalformedMessage('count', `it is 1–${MAX_ENTRIES}, not ${request.count}`);
      }
      if (request.linearizable) await log.current();
      requireLeaf(log, start);
      await pages.take(caller.address, signal);
      const leaves = await log.entries(start, Math.min(request.count, log.size() - start));
      return { start, leaves: limitToResponseSize(leaves), size: log.size() };
    },

    GetOwnCertificate: async (_request, caller) => ({ certificate: await backend.expiry.newest(caller) }),

    GetInclusionProof: (request) => handleGetInclusionProof(log, request),

    GetConsistencyProof: async (request) => {
      const first = countOf('first_size', request.firstSize);
      const second = countOf('second_size', request.secondSize);
      if (first < 1) throw new MalformedMessage('first_size', 'the empty tree proves nothing');
      if (first > second) throw new MalformedMessage('first_size', `${first} is larger than ${second}`);
      requireSize(log, second);
      return { path: [...(await log.consistencyProof(first, second))] };
    },

    GetTile: async (request) => {
      if (request.level > MAX_LEVEL) {
        throw new MalformedMessage('level', `it is 0–${MAX_LEVEL}, not ${request.level}`);
      }
      return { hashes: await log.tile(request.level, countOf('index', request.index)) };
    },

    GetBody: async (request) => {
      const { salt, bytes } = await log.body(bytesOf('hash', request.hash, 32, 32));
      return { salt, body: bytes };
    },

    GetReceipt: async (request, caller) => {
      const device = textOf('device', request.device, 128);
      if (caller.role === 'client') requireOwnDevice(backend, device, caller);
      return { receipt: await log.receipt(device, countOf('sequence', request.sequence, 1)) };
    },

    GetDoubts: async (request, caller, signal, freshness) => {
      const device = textOf('device', request.device, 128);
      if (caller.role === 'client') requireOwnDevice(backend, device, caller);
      return { file: await backend.doubts.file(device, caller.role !== 'client', signal, isOld(freshness)) };
    },

    ListDoubts: () => listDoubts(backend.doubts),

    ListStandingTimes: () => handleListStandingTimes(backend),
  } satisfies Answers<LogServiceDefinition>);
  return {
    ...answers,
    Tail: serverStream<TailRequest__Output, TailResponse>(auth, (request, call, signal) =>
      tail(log, countOf('start', request.start), call, signal, () => auth.requireAdmitted(call)),
    ),
  };
}

export async function handleGetCheckpoint(
  log: LogBackend,
  request: GetCheckpointRequest__Output,
  signal: AbortSignal,
) {
  const minSize = countOf('min_size', request.minSize);
  // Wait only for leaves that are in the log, which will be published. Others may never come.
  requireSize(log, minSize);
  return log.checkpoint(minSize, signal);
}

export async function handleGetInclusionProof(log: LogBackend, request: GetInclusionProofRequest__Output) {
  const leaf = countOf('leaf_index', request.leafIndex);
  requireLeaf(log, leaf);
  const size = countOf('size', request.size);
  requireSize(log, size);
  if (size !== 0 && leaf >= size)
    throw new MalformedMessage('size', `a tree of ${size} leaves does not hold leaf ${leaf}`);
  const proof = await log.inclusionProof(leaf, size);
  return { ...proof, path: [...proof.path] };
}

/** As many of the leaves as fit into one answer, at least one. */
function limitToResponseSize(leaves: readonly Uint8Array[]): Uint8Array[] {
  const answer: Uint8Array[] = [];
  let bytes = 0;
  for (const leaf of leaves) {
    bytes += leaf.length;
    if (bytes > MAX_ENTRIES_BYTES && answer.length > 0) break;
    answer.push(leaf);
  }
  return answer;
}

function requireLeaf(log: LogBackend, leaf: number): void {
  if (leaf < log.size()) return;
  throw new RpcError('BEYOND_LOG', `leaf ${leaf} is not yet in this node's log of ${log.size()}`);
}

function requireSize(log: LogBackend, size: number): void {
  if (size <= log.size()) return;
  throw new RpcError('BEYOND_LOG', `this node's log has ${log.size()} leaves, not ${size}`);
}

export function requireOwnDevice(backend: Pick<NodeBackend, 'admin'>, device: string, caller: Caller): void {
  const own = backend.admin.clients(device).some((view) => view.device.identity === caller.identity);
  // The same answer for an unknown device, so that nobody can find out which ids exist.
  if (!own) throw new RpcError('NOT_YOUR_RECORD');
}

/**
 * Follows the log at the pace of the reader, so that a slow one costs the memory of one batch.
 * @param requireAdmitted throws if the reader has lost access, for example because they were suspended
 */
async function tail(
  log: LogBackend,
  start: number,
  call: ServerWritableStream<TailRequest__Output | Unreadable, TailResponse>,
  signal: AbortSignal,
  requireAdmitted: () => void,
): Promise<void> {
  requireSize(log, start);
  let next = start;
  while (!signal.aborted) {
    const size = log.size();
    if (next === size) {
      await waitForAppend(log, size, signal);
      continue;
    }
    const leaves = await log.entries(next, Math.min(TAIL_BATCH, size - next));
    requireAdmitted();
    for (const leaf of leaves) {
      if (!call.write({ index: next, leaf })) await waitForDrain(call, signal);
      next += 1;
    }
  }
}

/** Resolves when the log is longer than `size`, or when the call has ended. */
function waitForAppend(log: LogBackend, size: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const stop = log.onAppend((now) => {
      if (now > size) done();
    });
    const done = (): void => {
      stop();
      signal.removeEventListener('abort', done);
      resolve();
    };
    signal.addEventListener('abort', done);
    if (log.size() > size) done();
  });
}

async function waitForDrain(
  call: ServerWritableStream<TailRequest__Output | Unreadable, TailResponse>,
  signal: AbortSignal,
): Promise<void> {
  try {
    await once(call, 'drain', { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

export async function handleListStandingTimes({
  subscriberIndex,
}: Pick<NodeBackend, 'subscriberIndex'>): Promise<{ timesTaiNs: string[] }> {
  const outages = await subscriberIndex.clockOutages();
  return { timesTaiNs: outages.slice(-MAX_FROZEN_TIMES).map(({ frozenTime }) => String(frozenTime)) };
}
