/** A subscriber's view of the log: the audits of its own devices and the records that are evidence of them, in bounded pages. */

import { NS_PER_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { countOf, instantOf, textOf } from '#platform/wire/fields.js';
import type { FindEntriesRequest__Output } from '#platform/wire/gen/taa/v1/FindEntriesRequest.js';
import type { GetInclusionProofRequest__Output } from '#platform/wire/gen/taa/v1/GetInclusionProofRequest.js';
import type { GetTrendRequest__Output } from '#platform/wire/gen/taa/v1/GetTrendRequest.js';
import type { ListAuditsRequest__Output } from '#platform/wire/gen/taa/v1/ListAuditsRequest.js';
import type { ListAuditsResponse } from '#platform/wire/gen/taa/v1/ListAuditsResponse.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import { OWN_AUDITS_DAYS } from '#platform/wire/past-audits.js';
import { handleListAudits, handleFindEntries, type SearchBackend, type SearchLimits } from './history.js';
import { notInScope, type CallerScope } from './caller-scope.js';
import type { HistoryBackend, NodeBackend } from '../backend.js';
import { handleGetInclusionProof } from './log-service.js';
import { handleGetTrend } from './trend.js';
import { commonOf } from '#state-machine/records/index.js';

/** The record types that make up receipts, brackets and supplements. Each such record is about one device only. */
const evidenceTypes: readonly string[] = [
  'measurement',
  'certificate',
  'voided',
  'stopOrder',
  'stopRelease',
  'stopAcknowledgement',
  'standing',
  'credential',
];

/** These are no part of a bracket, and lists are large, so they come only when they are asked for. */
const typesOnRequest: readonly string[] = ['tokenList', 'registration'];

const isOwnType = (type: string): boolean => typesOnRequest.includes(type) || evidenceTypes.includes(type);

/** The most leaves that one call searches: 64 history files. A partial call is limited by the files that it really reads. */
export const MAX_SEARCH_LEAVES = 1 << 22;

/** The device that an evidence leaf is about; null for any other leaf. */
function deviceIn(leaf: Uint8Array | undefined): string | null {
  const record = leaf === undefined ? null : recordOf(leaf);
  const { type = '', device = null } = commonOf(record);
  return isOwnType(type) ? device : null;
}

function requireOwnPeriod(
  request: Pick<ListAuditsRequest__Output, 'device' | 'fromTaiNs' | 'toTaiNs'>,
  scope: CallerScope,
): void {
  scope.requireDevice(textOf('device', request.device, 128));
  const from = instantOf('from_tai_ns', request.fromTaiNs);
  const to = instantOf('to_tai_ns', request.toTaiNs);
  if (to === 0n || to - from > BigInt(OWN_AUDITS_DAYS) * 86_400n * NS_PER_S)
    throw new MalformedMessage('to_tai_ns', `one call covers at most ${OWN_AUDITS_DAYS} days`);
}

export function ownTrend(
  history: HistoryBackend,
  request: GetTrendRequest__Output,
  scope: CallerScope,
  signal: AbortSignal,
) {
  requireOwnPeriod(request, scope);
  return handleGetTrend(history, request, signal);
}

export async function ownAudits(
  history: HistoryBackend,
  request: ListAuditsRequest__Output,
  scope: CallerScope,
  signal: AbortSignal,
): Promise<ListAuditsResponse> {
  requireOwnPeriod(request, scope);
  // It is encoded already, and sent as it is (src/platform/wire/descriptor.ts).
  return (await handleListAudits(history, request, signal)) as ListAuditsResponse;
}

export async function ownEvidence(
  backend: SearchBackend,
  request: FindEntriesRequest__Output,
  scope: CallerScope,
  signal: AbortSignal,
  mayContinue?: SearchLimits['mayContinue'],
) {
  const { device, type, node, person } = request;
  // An anchor says nothing about any subscriber, and dates the evidence of all.
  const isForAnchors = type === 'anchor' && device + node + person === '';
  if (!isForAnchors) scope.requireDevice(textOf('device', device, 64));
  const isAllowed =
    node + person === '' && (type === '' || typesOnRequest.includes(type)) && request.types.every(isOwnType);
  if (!isForAnchors && !isAllowed)
    throw new MalformedMessage(
      'device',
      'it is the only filter for subscribers, apart from the types of their evidence',
    );
  const types = type === '' && request.types.length === 0 ? [...evidenceTypes] : request.types;
  const found = await handleFindEntries(backend, { ...request, types }, signal, {
    maxLeaves: request.partial ? Infinity : MAX_SEARCH_LEAVES,
    mayContinue,
  });
  return {
    ...found,
    entries: found.entries.filter(({ leaf }) =>
      isForAnchors ? recordOf(leaf, 'anchor') !== null : deviceIn(leaf) === device,
    ),
  };
}

export async function ownProof(
  { log }: Pick<NodeBackend, 'log'>,
  request: GetInclusionProofRequest__Output,
  scope: CallerScope,
) {
  const index = countOf('leaf_index', request.leafIndex);
  const device = index < log.size() ? deviceIn((await log.entries(index, 1))[0]) : null;
  if (device === null || !scope.has(device)) throw notInScope('record');
  return handleGetInclusionProof(log, request);
}
