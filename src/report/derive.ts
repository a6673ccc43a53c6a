/** Derives reports from a log, wherever that is: in a node, in a copied directory, or at the other end of a connection. */

import type { CborMap } from '../base/cbor.js';
import { equalBytes } from '../base/bytes.js';
import type { AuditRow } from '../history/audit-row.js';
import type { ClockSum } from '../history/clock-sums.js';
import { taiNs, type TaiNs } from '../time/types.js';
import { beginningOf, type Month } from '../time/month.js';
import { recordOf } from '../verify/log/audit-records.js';
import { leafHash } from '../verify/log/merkle.js';
import { Circumstances, circumstantialTypes, type EarlierReport } from './core/circumstances.js';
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
import { MonthReading, type NoReport } from './core/month-reading.js';
import { clockTypes, UtcBoundary } from './core/utc-boundary.js';
import { commonOf } from '../authority/records/index.js';

export interface PlacedLeaf {
  readonly index: number;
  readonly leaf: Uint8Array;
}

/** The log up to a named leaf. */
export interface ReportLog {
  /** Leaves up to there, the named one included. */
  readonly size: number;
  readonly leaf: (index: number) => Promise<Uint8Array>;
  /** Records of these types in the order of the log: from a leaf on, or from what was recorded at this cluster time on. */
  readonly records: (
    types: readonly string[],
    from: { readonly leaf: number } | { readonly time: TaiNs },
  ) => AsyncIterable<PlacedLeaf>;
  /**
   * The audits of these devices that were recorded in the window, and perhaps others; each device's in the order of their numbers, with
   * their ends as far as the log tells them.
   */
  readonly audits: (devices: readonly string[], window: Span, take: (row: AuditRow) => void) => Promise<void>;
  /** The comparisons of the clocks that were recorded in a time which is over in this log, and perhaps others. */
  readonly clocks: (period: Span) => Promise<readonly ClockSum[]>;
}

export interface DerivedReport {
  readonly report: MonthlyReport;
  readonly file: Uint8Array;
  readonly hash: Uint8Array;
  /** Hash of what it says, whatever its number. */
  readonly says: Uint8Array;
  readonly earlier: EarlierReport | null;
  /** It says what the last report on this month says already, or differs from that only by its newer format. */
  readonly saysNothingNew: boolean;
}

/** Derives reports on one month after the other. What they have in common is read once. */
export class ReportDeriver {
  #circumstances: { readonly of: Circumstances; read: number } | null = null;
  #clocks: { readonly month: Month; readonly clocks: readonly ClockReport[] } | null = null;

  /** @throws CborError for a record that counts and cannot be read */
  async derive(
    log: ReportLog,
    { subscriber, month }: { readonly subscriber: string; readonly month: Month },
  ): Promise<DerivedReport | NoReport> {
    const circumstances = await this.#circumstancesOf(log, month);
    const period = await periodOf(log, month);
    const last = await log.leaf(log.size - 1);
    const named = { size: log.size, last: leafHash(last), time: timeOf(recordOf(last) ?? new Map()) };
    if (period === null || named.time < period.to) return 'NO_TIME';
    const version = circumstances.versionAt(log.size);
    const reading = new MonthReading(circumstances, subscriber, period, version);
    if (reading.devices.length === 0) return 'NO_DEVICES';
    const earlier = circumstances.earlier(subscriber);
    // Only reports of one format can be compared by their hashes.
    const inEarlierFormat =
      earlier === null || earlier.version === version
        ? null
        : new MonthReading(circumstances, subscriber, period, earlier.version);
    await log.audits(reading.devices, reading.window, (row) => {
      const known = upTo(log.size, row);
      reading.add(known);
      inEarlierFormat?.add(known);
    });
    const clocks = await this.#clocksOf(log, circumstances, period);
    const report = reading.report(named, clocks);
    const [file, says] = [encodeReport(report), contentHash(report)];
    const saysNothingNew =
      earlier !== null &&
      (inEarlierFormat === null
        ? equalBytes(says, earlier.says)
        : equalBytes(contentHash(inEarlierFormat.report(named, clocks)), earlier.says) &&
          !hasLateConcern(reading, earlier));
    return { report, file, hash: reportHash(file), says, earlier, saysNothingNew };
  }

  async #circumstancesOf(log: ReportLog, month: Month): Promise<Circumstances> {
    const known = this.#circumstances;
    const state =
      known?.of.month === month && known.read <= log.size ? known : { of: new Circumstances(month), read: 0 };
    // Whatever fails on the way must not leave half of it behind.
    this.#circumstances = null;
    for await (const { index, leaf } of log.records(circumstantialTypes, { leaf: state.read })) {
      const record = recordOf(leaf);
      if (record !== null) state.of.add(index, record);
    }
    state.read = log.size;
    this.#circumstances = state;
    return state.of;
  }

  /** The same for every subscriber, and for ever once the month is over. */
  async #clocksOf(
    log: ReportLog,
    circumstances: Circumstances,
    period: ReportContent['period'],
  ): Promise<readonly ClockReport[]> {
    const { month } = circumstances;
    if (this.#clocks?.month === month) return this.#clocks.clocks;
    const clocks = clocksOfMonth(await log.clocks(period), period, (node) => circumstances.siteOf(node));
    this.#clocks = { month, clocks };
    return clocks;
  }
}

/**
 * Whether something that only the newer format shows became known after the earlier report. A certificate in doubt always did: the state
 * machine kept no doubts then. Its doubt may lie in the month before, and then shows only as a gap.
 */
const hasLateConcern = (reading: MonthReading, earlier: EarlierReport): boolean =>
  reading.hasDoubtfulCertificates || reading.concerns.some(({ revised }) => revised >= earlier.size);

/** One report. */
export const deriveReport = (
  log: ReportLog,
  name: { readonly subscriber: string; readonly month: Month },
): Promise<DerivedReport | NoReport> => new ReportDeriver().derive(log, name);

async function periodOf(log: ReportLog, month: Month): Promise<ReportContent['period'] | null> {
  const [begin, end] = [await boundaryOf(log, month), await boundaryOf(log, month + 1)];
  const [from, to, offsetFrom, offsetTo] = [begin.instant, end.instant, begin.offset, end.offset];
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

/** An index may know more than the log up to the named leaf. */
function upTo(size: number, row: AuditRow): AuditRow {
  return row.end === null || row.end.leaf < size ? row : { ...row, end: null };
}

const timeOf = (record: CborMap): TaiNs => taiNs(commonOf(record).time ?? 0n);
