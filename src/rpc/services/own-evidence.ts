/** A subscriber's view of the log: the audits of its own devices and the records that are evidence of them, in bounded pages. */

import { NS_PER_S } from '../../time/types.js';
import { recordOf } from '../../verify/log/audit-records.js';
import { countOf, instantOf, textOf } from '../../wire/fields.js';
import type { FindEntriesRequest__Output } from '../../wire/gen/taa/v1/FindEntriesRequest.js';
import type { GetInclusionProofRequest__Output } from '../../wire/gen/taa/v1/GetInclusionProofRequest.js';
import type { GetTrendRequest__Output } from '../../wire/gen/taa/v1/GetTrendRequest.js';
import type { ListAuditsRequest__Output } from '../../wire/gen/taa/v1/ListAuditsRequest.js';
import type { ListAuditsResponse } from '../../wire/gen/taa/v1/ListAuditsResponse.js';
import { MalformedMessage } from '../../wire/malformed.js';
import { OWN_AUDITS_DAYS } from '../../wire/past-audits.js';
import { auditsAsked, entriesAsked } from './admin-service.js';
import { notTheirs, type Asker } from './asker.js';
import type { NodeDoors } from '../backend.js';
import { proofAsked } from './log-service.js';
import { trendAsked } from './trend.js';
import { commonOf } from '../../authority/records/index.js';

type Doors = Pick<NodeDoors, 'log' | 'history'>;

/** The record types that make up receipts and brackets. Each such record is about one device only. */
const evidenceTypes: readonly unknown[] = [
  'measurement',
  'certificate',
  'voided',
  'stopOrder',
  'stopRelease',
  'credential',
];

/** The most leaves that one call searches: 64 history files. */
export const SEARCHED = 1 << 22;

/** The device that an evidence leaf is about; null for any other leaf. */
function deviceIn(leaf: Uint8Array | undefined): string | null {
  const record = leaf === undefined ? null : recordOf(leaf);
  const { type, device = null } = commonOf(record);
  return evidenceTypes.includes(type) ? device : null;
}

function requireOwnPeriod(
  request: Pick<ListAuditsRequest__Output, 'device' | 'fromTaiNs' | 'toTaiNs'>,
  asker: Asker,
): void {
  asker.requireDevice(textOf('device', request.device, 128));
  const [from, to] = [instantOf('from_tai_ns', request.fromTaiNs), instantOf('to_tai_ns', request.toTaiNs)];
  if (to === 0n || to - from > BigInt(OWN_AUDITS_DAYS) * 86_400n * NS_PER_S)
    throw new MalformedMessage('to_tai_ns', `one call covers at most ${OWN_AUDITS_DAYS} days`);
}

export function ownTrend({ history }: Doors, request: GetTrendRequest__Output, asker: Asker) {
  requireOwnPeriod(request, asker);
  return trendAsked(history, request);
}

export async function ownAudits(
  { history }: Doors,
  request: ListAuditsRequest__Output,
  asker: Asker,
): Promise<ListAuditsResponse> {
  requireOwnPeriod(request, asker);
  // It is encoded already, and sent as it is (../../wire/descriptor.ts).
  return (await auditsAsked(history, request)) as ListAuditsResponse;
}

export async function ownEvidence(doors: Doors, request: FindEntriesRequest__Output, asker: Asker) {
  const { device, type, node, person, newest } = request;
  asker.requireDevice(textOf('device', device, 64));
  if (type + node + person !== '')
    throw new MalformedMessage('device', 'it is the only filter for subscribers');
  const size = doors.log.size();
  const [start, end] = [countOf('start', request.start), Math.min(countOf('end', request.end) || size, size)];
  if (start >= end) return { entries: [], next: 0, size };
  const [from, to] = newest
    ? [Math.max(start, end - SEARCHED), end]
    : [start, Math.min(end, start + SEARCHED)];
  const found = await entriesAsked(doors, { ...request, start: String(from), end: String(to) });
  const rest = to - from === end - start ? 0 : newest ? from : to;
  return {
    entries: found.entries.filter(({ leaf }) => deviceIn(leaf) === device),
    next: found.next === 0 ? rest : found.next,
    size: found.size,
  };
}

export async function ownProof({ log }: Doors, request: GetInclusionProofRequest__Output, asker: Asker) {
  const index = countOf('leaf_index', request.leafIndex);
  const device = index < log.size() ? deviceIn((await log.entries(index, 1))[0]) : null;
  if (device === null || !asker.has(device)) throw notTheirs('record');
  return proofAsked(log, request);
}
