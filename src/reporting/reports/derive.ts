/** Derives monthly reports from any log: a node's own log, a copied data directory, or a log that is read over a connection. */

import type { CborMap } from '#base/cbor.js';
import { equalBytes } from '#base/bytes.js';
import type { AuditRow } from '../history/audit-row.js';
import type { ClockSum } from '../history/clock-sums.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { beginningOf, type Month } from '#base/time/month.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { leafHash } from '#evidence/log/merkle.js';
import { ReportContext, contextRecordTypes, type EarlierReport } from './core/report-context.js';
import { clocksOfMonth } from './core/clock-month.js';
import {
  contentHash,
  encodeReport,
  reportHash,
  type ClockReport,
  type MonthlyReport,
  type ReportContent,
  type Span,
} from './core/format.js';
import { MonthlyReportBuilder, type NoReport } from './core/report-builder.js';
import { NtpMonth } from './core/ntp-month.js';
import { TokenMonth } from './core/token-month.js';
import { clockTypes, UtcBoundary } from './core/utc-boundary.js';
import type { Spans } from './core/spans.js';
import { outagesOf, silencesIn } from './outages.js';
import { commonOf } from '#state-machine/records/index.js';

export interface PlacedLeaf {
  readonly index: number;
  readonly leaf: Uint8Array;
}

/** A search among the records of one device, from the leaf `start` on. */
export interface DeviceSearch {
  readonly device: string;
  readonly start: number;
}

/** A view of the log up to a fixed last leaf. */
export interface ReportLog {
  /** The number of leaves in the view. */
  readonly size: number;
  readonly leaf: (index: number) => Promise<Uint8Array>;
  /** The records of these types in log order, starting at a leaf or at a cluster time. */
  readonly records: (
    types: readonly string[],
    from: { readonly leaf: number } | { readonly time: TaiNs },
  ) => AsyncIterable<PlacedLeaf>;
  /**
   * Passes on at least the audits of these devices that were recorded in the window, in sequence order per device, with their outcomes
   * where the log has them.
   */
  readonly audits: (devices: readonly string[], window: Span, take: (row: AuditRow) => void) => Promise<void>;
  /** For each search, the first record of this type. A search that finds none has no result. */
  readonly firstRecords: (type: string, searches: readonly DeviceSearch[]) => Promise<readonly PlacedLeaf[]>;
  /** At least the clock comparisons recorded in the period, which must have ended within this log. */
  readonly clocks: (period: Span) => Promise<readonly ClockSum[]>;
}

export interface DerivedReport {
  readonly report: MonthlyReport;
  readonly file: Uint8Array;
  readonly hash: Uint8Array;
  /** The hash of the report's content; see `contentHash`. */
  readonly says: Uint8Array;
  readonly earlier: EarlierReport | null;
  /** True if the report matches the previous one for this month, or differs from it only by its newer format. */
  readonly saysNothingNew: boolean;
}

/** Derives a series of reports, and caches what the reports of one month have in common. */
export class ReportDeriver {
  #context: { readonly of: ReportContext; read: number } | null = null;
  #ntp: { readonly of: NtpMonth; readonly read: number } | null = null;
  #tokens: TokenMonth | null = null;
  #silences: { readonly period: Span; readonly found: Spans } | null = null;
  #clocks: { readonly month: Month; readonly clocks: readonly ClockReport[] } | null = null;

  /** @throws CborError if a relevant record is unreadable */
  async derive(
    log: ReportLog,
    { subscriber, month }: { readonly subscriber: string; readonly month: Month },
  ): Promise<DerivedReport | NoReport> {
    const context = await this.#readContext(log, month);
    const period = await periodOf(log, month);
    const last = await log.leaf(log.size - 1);
    const named = { size: log.size, last: leafHash(last), time: timeOf(recordOf(last) ?? new Map()) };
    if (period === null || named.time < period.to) return 'NO_TIME';
    const version = context.versionAt(log.size);
    const builder = new MonthlyReportBuilder(context, subscriber, period, version);
    if (builder.devices.length === 0) return 'NO_DEVICES';
    const earlier = context.earlier(subscriber);
    // Only reports of one format can be compared by their hashes.
    const inEarlierFormat =
      earlier === null || earlier.version === version
        ? null
        : new MonthlyReportBuilder(context, subscriber, period, earlier.version);
    await log.audits(builder.devices, builder.window, (row) => {
      const known = limitToLogSize(log.size, row);
      builder.add(known);
      inEarlierFormat?.add(known);
    });
    const clocks = await this.#clocksOf(log, context, period);
    const ntp = version === 1 ? new NtpMonth(period) : await this.#readNtp(log, period);
    const hasLists = hasFeature(context.concerns.doubts.log.version, 'tokenLog');
    const tokens = hasLists ? await this.#countTokens(log, period) : new TokenMonth(period);
    const outages = version < 4 ? [] : outagesOf(await this.#findSilences(log, period), builder.concerns);
    const facts = { clocks, ntp, tokens, outages };
    const report = builder.report(named, facts);
    const file = encodeReport(report);
    const says = contentHash(report);
    const saysNothingNew =
      earlier !== null &&
      (inEarlierFormat === null
        ? equalBytes(says, earlier.says)
        : equalBytes(contentHash(inEarlierFormat.report(named, facts)), earlier.says) &&
          !hasLateConcern(builder, earlier));
    return { report, file, hash: reportHash(file), says, earlier, saysNothingNew };
  }

  async #readContext(log: ReportLog, month: Month): Promise<ReportContext> {
    const known = this.#context;
    const state =
      known?.of.month === month && known.read <= log.size ? known : { of: new ReportContext(month), read: 0 };
    // The cache is cleared while reading, so that a failure cannot leave it half updated.
    this.#context = null;
    for await (const { index, leaf } of log.records(contextRecordTypes, { leaf: state.read })) {
      const record = recordOf(leaf);
      if (record !== null) state.of.add(index, record);
    }
    state.read = log.size;
    this.#context = state;
    return state.of;
  }

  /** Reads to the end of the log, because a node that was down records its summaries late. */
  async #readNtp(log: ReportLog, period: Span): Promise<NtpMonth> {
    const known = this.#ntp;
    const isSamePeriod = known?.of.period.from === period.from && known.of.period.to === period.to;
    const cached = isSamePeriod && known.read <= log.size ? known : null;
    const ntp = cached?.of ?? new NtpMonth(period);
    this.#ntp = null;
    const from = cached === null ? { time: period.from } : { leaf: cached.read };
    for await (const { index, leaf } of log.records(['ntpServed'], from)) {
      const record = recordOf(leaf);
      if (record !== null) ntp.add(index, record);
    }
    this.#ntp = { of: ntp, read: log.size };
    return ntp;
  }

  /** One pass serves all subscribers, and the result is final once the month is over. */
  async #countTokens(log: ReportLog, period: Span): Promise<TokenMonth> {
    if (this.#tokens?.period.from === period.from && this.#tokens.period.to === period.to)
      return this.#tokens;
    const tokens = new TokenMonth(period);
    for await (const { leaf } of log.records(['tokenList'], { time: period.from }))
      if (!tokens.add(leaf)) break;
    this.#tokens = tokens;
    return tokens;
  }

  async #findSilences(log: ReportLog, period: Span): Promise<Spans> {
    const known = this.#silences;
    if (known?.period.from === period.from && known.period.to === period.to) return known.found;
    const found = await silencesIn(log, period);
    this.#silences = { period, found };
    return found;
  }

  /** Cached, because the result is the same for every subscriber and final once the month is over. */
  async #clocksOf(
    log: ReportLog,
    context: ReportContext,
    period: ReportContent['period'],
  ): Promise<readonly ClockReport[]> {
    const { month } = context;
    if (this.#clocks?.month === month) return this.#clocks.clocks;
    const clocks = clocksOfMonth(await log.clocks(period), period, (node) => context.siteOf(node));
    this.#clocks = { month, clocks };
    return clocks;
  }
}

/**
 * Whether something that format 1 does not show became known after a report of that format. That is always so for a certificate in doubt,
 * because the state machine kept no doubts then. Its doubt may lie in the previous month, and then shows only as a gap.
 */
const hasLateConcern = (builder: MonthlyReportBuilder, earlier: EarlierReport): boolean =>
  earlier.version === 1 &&
  (builder.hasDoubtfulCertificates || builder.concerns.some(({ revised }) => revised >= earlier.size));

/** Derives a single report. */
export const deriveReport = (
  log: ReportLog,
  name: { readonly subscriber: string; readonly month: Month },
): Promise<DerivedReport | NoReport> => new ReportDeriver().derive(log, name);

async function periodOf(log: ReportLog, month: Month): Promise<ReportContent['period'] | null> {
  const begin = await boundaryOf(log, month);
  const end = await boundaryOf(log, month + 1);
  const from = begin.instant;
  const to = end.instant;
  const offsetFrom = begin.offset;
  const offsetTo = end.offset;
  if (from === null || to === null || offsetFrom === null || offsetTo === null) return null;
  return { from, to, offsetFrom, offsetTo };
}

async function boundaryOf(log: ReportLog, month: Month): Promise<UtcBoundary> {
  const boundary = new UtcBoundary(beginningOf(month));
  for await (const { leaf } of log.records(clockTypes, { time: boundary.since })) {
    const record = recordOf(leaf);
    if (record !== null) boundary.add(record);
    if (boundary.isClosed) break;
  }
  return boundary;
}

/** Drops an outcome beyond `size`, because an index may be ahead of the log view. */
function limitToLogSize(size: number, row: AuditRow): AuditRow {
  return row.end === null || row.end.leaf < size ? row : { ...row, end: null };
}

const timeOf = (record: CborMap): TaiNs => taiNs(commonOf(record).time ?? 0n);
