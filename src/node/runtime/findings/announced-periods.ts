/** Works out which parts of an outage the subscribers were told of. ./outages.ts raises a finding for the rest. */

import type { CborMap } from '#base/cbor.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { readNoticeRecord } from '#reporting/notices/values.js';
import type { Span } from '#reporting/reports/core/format.js';
import { addSpan, subtractSpans, type Spans } from '#reporting/reports/core/spans.js';
import { commonOf, recordAs } from '#state-machine/records/index.js';
import { EVERYBODY, type Entry } from '#state-machine/register/entry.js';

/** A restart of all nodes, with the wait for their clocks, takes less. */
export const LONGEST_UNANNOUNCED = HOUR;

export const OUTAGE_NOT_ANNOUNCED = 'OUTAGE_NOT_ANNOUNCED';

/** The types of the records that `unannouncedParts` reads. */
export const announcingTypes = [
  'serviceSuspended',
  'serviceTerminated',
  'serviceResumed',
  'noticeOrder',
  'notice',
  'recovery',
  'findingDismissed',
] as const;

export interface PlacedRecord {
  readonly leaf: number;
  readonly record: CborMap;
}

interface Period {
  readonly from: bigint;
  /** Undefined if it has no end. */
  readonly to: bigint | undefined;
}

/**
 * The parts of a time without records that are too long to pass without a word, and that no record explains.
 * @param records in the order of the log
 */
export function unannouncedParts(silence: Span, records: readonly PlacedRecord[]): Spans {
  if (records.some(({ record }) => settles(record, silence))) return [];
  const periods = [...orderedStops(silence, records), ...plannedStops(records), ...stoppedAudits(records)];
  return longPartsOutside(silence, periods);
}

/**
 * Whether incidents for all subscribers cover the outage.
 * @param firstLeaf where the outage begins in the log
 */
export function isCoveredByIncidents(outage: Span, firstLeaf: number, entries: Iterable<Entry>): boolean {
  const periods: Period[] = [];
  for (const { kind, subscribers, sites, outcome, since, expected, closed, opened } of entries) {
    const isForAll = subscribers.includes(EVERYBODY) && sites.length === 0;
    if (kind !== 'incident' || !isForAll || outcome === 'mistaken' || since === null) continue;
    // An earlier incident that was merely left open says nothing of this outage.
    if (expected !== null || opened >= firstLeaf)
      periods.push({ from: since, to: expected ?? closed ?? undefined });
  }
  return longPartsOutside(outage, periods).length === 0;
}

function longPartsOutside(outage: Span, periods: readonly Period[]): Spans {
  const spans: Span[] = [];
  for (const { from, to = outage.to } of periods) addSpan(spans, { from: taiNs(from), to: taiNs(to) });
  return subtractSpans([outage], spans).filter(({ from, to }) => to - from > LONGEST_UNANNOUNCED);
}

/** A recovery tells the subscribers by itself. A dismissal also counts for a node that was still off at that time. */
function settles(record: CborMap, { from, to }: Span): boolean {
  const { type, time = 0n } = commonOf(record);
  if (type === 'recovery') return from <= time && time <= to;
  return recordAs('findingDismissed', record)?.code === OUTAGE_NOT_ANNOUNCED && time >= to;
}

function orderedStops(silence: Span, records: readonly PlacedRecord[]): readonly Period[] {
  const byLeaf = new Map<number, Period>();
  for (const { leaf, record } of records) {
    const { time = 0n } = commonOf(record);
    const suspension = recordAs('serviceSuspended', record);
    const order = suspension ?? recordAs('serviceTerminated', record);
    if (order?.scope?.of === 'all') byLeaf.set(leaf, { from: order.from ?? time, to: suspension?.until });
    // Until the clocks are back, a record still bears the time at which the silence began.
    const resumed = recordAs('serviceResumed', record)?.service;
    if (resumed !== undefined && time < silence.from) byLeaf.delete(resumed);
  }
  return [...byLeaf.values()];
}

/** Those of `taactl notice send interruption`. */
function plannedStops(records: readonly PlacedRecord[]): readonly Period[] {
  const periods: Period[] = [];
  for (const { record } of records) {
    const { about, subscriber, site, from, until } = recordAs('noticeOrder', record) ?? {};
    const isForAll = subscriber === undefined && site === undefined;
    if (about === 'interruption' && isForAll && from !== undefined) periods.push({ from, to: until });
  }
  return periods;
}

function stoppedAudits(records: readonly PlacedRecord[]): readonly Period[] {
  const periods: Period[] = [];
  let open: bigint | null = null;
  for (const { leaf, record } of records) {
    const notice = readNoticeRecord(leaf, record);
    const instant = (name: 'since' | 'until'): bigint => BigInt(notice?.facts.get(name) as number | bigint);
    if (notice?.kind === 'auditsStopped') open = instant('since');
    if (notice?.kind !== 'auditsResumed') continue;
    periods.push({ from: instant('since'), to: instant('until') });
    open = null;
  }
  return open === null ? periods : [...periods, { from: open, to: undefined }];
}
