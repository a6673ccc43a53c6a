/**
 * Lets a node answer questions about one subscriber's past: the events that concern it (`Concern`), its monthly reports with their notes and
 * the facts from the log that their pages need, all time-stamping units that its devices ever had, and the notices delivered to it. The
 * replicated state drops old items, and searching ten years of log is slow. So the first query searches the whole history once, and later
 * queries read only the new records.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { CborMap } from '#base/cbor.js';
import { CborReader } from '#base/cbor-reader.js';
import type { ClockOutage } from '#reporting/history/clock-outages.js';
import type { Concern } from '#reporting/history/concerns/concern.js';
import { ConcernLog, concernRecordTypes } from '#reporting/history/concerns/concern-log.js';
import { Deliveries, readDeliveryResult, type SubscriberDeliveries } from '#reporting/history/deliveries.js';
import {
  BackgroundLog,
  backgroundRecordTypes,
  type ReportBackground,
} from '#reporting/reports/core/background.js';
import type { DeviceSearch, PlacedLeaf } from '#reporting/reports/derive.js';
import { findBackground } from '#reporting/reports/find-background.js';
import type {
  ConfirmedReport,
  HistoryBackend,
  SubscriberIndexBackend,
  LogBackend,
  UnitList,
} from '#rpc/backend.js';
import { MAX_SEARCH_LEAVES } from '#rpc/services/own-evidence.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { readReportRecord, reportConfirmedBy } from '#evidence/report-receipt.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { commonOf, fieldsOf, recordAs } from '#state-machine/records/index.js';

const types = [
  ...new Set([
    'report',
    'reportConfirmed',
    'reportNote',
    'units',
    'noticesSent',
    ...concernRecordTypes,
    ...backgroundRecordTypes,
  ]),
];
const PAGE_SIZE = 10_000;
/** How long a query waits for the search, which continues after the timeout. */
const QUERY_TIMEOUT_MS = 3_000;

export class SubscriberIndex implements SubscriberIndexBackend {
  readonly #log: Pick<LogBackend, 'size' | 'entries' | 'body'>;
  readonly #history: Pick<HistoryBackend, 'records'>;
  /** By the leaf of their record. */
  readonly #unconfirmed = new Map<number, Omit<ConfirmedReport, 'confirmedBy' | 'confirmedLeaf'>>();
  /** By subscriber. Notes for all subscribers are under the empty string. */
  readonly #reports = new Map<string, ConfirmedReport[]>();
  readonly #notes = new Map<string, Uint8Array[]>();
  /** By device. */
  readonly #units = new Map<string, Uint8Array[]>();
  readonly #concerns = new ConcernLog('all');
  readonly #background = new BackgroundLog();
  readonly #deliveries = new Deliveries();
  /** Leaves before this one have been indexed. */
  #read = 0;
  #searching: Promise<void> | null = null;

  constructor(log: Pick<LogBackend, 'size' | 'entries' | 'body'>, history: Pick<HistoryBackend, 'records'>) {
    this.#log = log;
    this.#history = history;
  }

  async reports(subscriber: string): Promise<readonly ConfirmedReport[]> {
    await this.#catchUp();
    return [...(this.#reports.get(subscriber) ?? [])].sort((a, b) => a.leaf - b.leaf);
  }

  async reportBackground(subscriber: string, size: number): Promise<ReportBackground> {
    await this.#catchUp();
    return findBackground(this.#background, this.#findFirstRecords.bind(this), subscriber, size);
  }

  async #findFirstRecords(type: string, searches: readonly DeviceSearch[]): Promise<readonly PlacedLeaf[]> {
    const found: PlacedLeaf[] = [];
    for (const { device, start } of searches) {
      const query = { filter: { type, device }, start, end: this.#read, limit: 1, newest: false };
      const [index] = (await this.#history.records(query)).leaves;
      if (index === undefined) continue;
      const [leaf = new Uint8Array(0)] = await this.#log.entries(index, 1);
      found.push({ index, leaf: copyOf(leaf) });
    }
    return found;
  }

  async concerns(subscriber: string): Promise<readonly Concern[]> {
    await this.#catchUp();
    // Before state machine version 7, only the lists of units show which subscriber owned a unit with a stolen key.
    const { log: doubts } = this.#concerns.doubts;
    for (const hash of doubts.unreadUnits()) doubts.keys.learnUnits(hash, await this.#bodyOrEmpty(hash));
    return this.#concerns.of(subscriber);
  }

  async clockOutages(): Promise<readonly ClockOutage[]> {
    await this.#catchUp();
    return this.#background.clockOutages.upTo();
  }

  async #bodyOrEmpty(hash: Uint8Array): Promise<Uint8Array> {
    try {
      return (await this.#log.body(hash)).bytes;
    } catch (error) {
      if (error instanceof RpcError && error.reason === 'NOT_FOUND') return new Uint8Array(0);
      throw error;
    }
  }

  async bodies(subscriber: string, devices: readonly string[]): Promise<readonly Uint8Array[]> {
    await this.#catchUp();
    return [
      ...['', subscriber].flatMap((id) => this.#notes.get(id) ?? []),
      ...devices.flatMap((id) => this.#units.get(id) ?? []),
    ];
  }

  async unitLists(devices: readonly string[]): Promise<readonly UnitList[]> {
    await this.#catchUp();
    return devices.flatMap((device) => (this.#units.get(device) ?? []).map((units) => ({ device, units })));
  }

  async deliveries(subscriber: string, details: string): Promise<SubscriberDeliveries> {
    await this.#catchUp();
    return this.#deliveries.of(subscriber, details);
  }

  /** @throws RpcError CATCHING_UP */
  async #catchUp(): Promise<void> {
    const size = this.#log.size();
    const late = delay(QUERY_TIMEOUT_MS, 'late', { ref: false });
    while (this.#read < size) {
      this.#searching ??= this.#search(size).finally(() => (this.#searching = null));
      if ((await Promise.race([this.#searching, late])) === 'late')
        throw new RpcError(
          'CATCHING_UP',
          'this node is still looking for the reports and deliveries in its log',
        );
    }
  }

  async #search(size: number): Promise<void> {
    while (this.#read < size) {
      const end = Math.min(size, this.#read + MAX_SEARCH_LEAVES);
      for (const index of await this.#findLeavesUntil(end)) {
        await this.#indexLeaf(index);
        this.#read = index + 1;
      }
      this.#read = end;
    }
  }

  /** The results are in ascending order. */
  async #findLeavesUntil(end: number): Promise<readonly number[]> {
    const pages: (readonly number[])[] = [];
    for (let start: number | null = this.#read; start !== null;) {
      const query = { filter: { types }, start, end, limit: PAGE_SIZE, newest: false };
      const page: Awaited<ReturnType<HistoryBackend['records']>> = await this.#history.records(query);
      pages.push(page.leaves);
      start = page.next;
    }
    return pages.flat();
  }

  async #indexLeaf(index: number): Promise<void> {
    const record = await this.#recordAt(index);
    // In a one-node cluster, the notice in the next leaf (of the same entry) is the report's only confirmation.
    const isLast = index + 1 === this.#log.size();
    const next = commonOf(record).type === 'report' && !isLast ? await this.#recordAt(index + 1) : null;
    this.#indexRecord(index, record);
    if (next !== null) this.#confirm(index + 1, next);
  }

  async #recordAt(index: number): Promise<CborMap> {
    const [leaf = new Uint8Array(0)] = await this.#log.entries(index, 1);
    return recordOf(copyOf(leaf)) ?? new Map();
  }

  #indexRecord(leaf: number, record: CborMap): void {
    const { type, details, device } = commonOf(record);
    const { document, size = leaf } = recordAs('report', record) ?? {};
    const report = readReportRecord(record);
    if (report !== null && document !== undefined)
      this.#unconfirmed.set(leaf, { ...report, leaf, document, size });
    this.#confirm(leaf, record);
    this.#concerns.add(leaf, record);
    this.#background.add(leaf, record);
    if (type === 'noticesSent')
      for (const result of new CborReader(record, `leaf ${leaf}`).maps('results', readDeliveryResult))
        this.#deliveries.take(result);
    if (details === undefined) return;
    if (type === 'units') add(this.#units, device, details);
    if (type === 'reportNote') add(this.#notes, fieldsOf(type, record).subscriber, details);
  }

  #confirm(confirmedLeaf: number, record: CborMap): void {
    const confirmation = reportConfirmedBy(record);
    const report = confirmation === null ? undefined : this.#unconfirmed.get(confirmation.report);
    if (confirmation === null || report === undefined) return;
    this.#unconfirmed.delete(report.leaf);
    add(this.#reports, report.subscriber, { ...report, confirmedBy: confirmation.node, confirmedLeaf });
  }
}

/** Copies the bytes, because a view would keep the leaf's whole bundle in memory. */
const copyOf = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

function add<T>(lists: Map<string, T[]>, key: unknown, item: T): void {
  if (typeof key === 'string') lists.set(key, [...(lists.get(key) ?? []), item]);
}
