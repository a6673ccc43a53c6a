/** Gets one monthly report as a file. For the TAA's staff the report is derived from the log; a subscriber's users fetch it with its receipt. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { decodeReport, reportHash } from '#reporting/reports/core/format.js';
import type { DerivedReport } from '#reporting/reports/derive.js';
import { formatMonth } from '#base/time/month.js';
import type { Genesis } from '#evidence/genesis.js';
import type { ReportFileOptions, RenderedReport } from './file.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { listReportRecords, clusterReportSource, type ReportRecord, type ReportSource } from './log.js';
import { ownNames, ownReport, ownReports, type WantedReport } from './own-reports.js';

/** @throws CliError if there is no such report */
export async function findReportRecord(
  log: ReportSource,
  { subscriber: of, month: on, number: wanted }: WantedReport,
) {
  const all = (await listReportRecords(log)).filter((each) => each.subscriber === of && each.month === on);
  const found = wanted === null ? all.at(-1) : all.find((each) => each.number === wanted);
  if (found !== undefined) return found;
  const which = wanted === null || all.length === 0 ? 'no report' : `no report of number ${wanted}`;
  throw new CliError(
    exitCodes.failed,
    'NOT_FOUND',
    `${of} has ${which} on ${formatMonth(on)}; taactl report list shows what is on record, and taactl policy show on which day reports are made`,
  );
}

/** Derives the report again from the log, up to the size that the record names. */
export async function rederiveReport(log: ReportSource, record: ReportRecord): Promise<DerivedReport> {
  const { deriveReport } = await import('#reporting/reports/derive.js');
  const derived = await deriveReport(log.upTo(record.size), record);
  if (typeof derived !== 'string') return derived;
  throw new CliError(
    exitCodes.verificationFailed,
    'REPORT_DIFFERS',
    `nothing can be derived for ${record.subscriber} on ${formatMonth(record.month)} from this log, but a report is on record at leaf ${record.leaf}`,
  );
}

export const reportDiffersError = (record: ReportRecord, derived: Pick<DerivedReport, 'hash'>): CliError =>
  new CliError(
    exitCodes.verificationFailed,
    'REPORT_DIFFERS',
    `the log gives a report with the SHA-256 ${hexOf(derived.hash)}, and ${record.node} put ${hexOf(record.hash)} on record (leaf ${record.leaf}); ` +
      'one of them is wrong: verify the log (taactl audit verify)',
  );

export const fileNameOf = ({ subscriber, month }: WantedReport, number: number, format: string): string =>
  `report-${subscriber.replace(/[^\w.-]/g, '_')}-${formatMonth(month)}-${number}.${format}`;

interface ReportFile extends RenderedReport {
  readonly record: Pick<ReportRecord, 'number' | 'hash' | 'confirmedBy'>;
  /** The receipt that signs these contents; null if there is none. */
  readonly receipt: Uint8Array | null;
}

/** @throws CliError if the report does not have the hash that is on record */
export async function fetchRecordedReport(
  log: ReportSource,
  record: ReportRecord,
): Promise<Pick<DerivedReport, 'report' | 'hash' | 'file'>> {
  // A report that a second site has confirmed need not be derived a third time, which would read the whole month.
  const file = record.confirmedBy === null ? null : await log.document(record.document);
  const derived =
    file === null
      ? await rederiveReport(log, record)
      : { file, hash: reportHash(file), report: decodeReport(file) };
  if (!equalBytes(derived.hash, record.hash)) throw reportDiffersError(record, derived);
  return derived;
}

export async function reportFromLog(
  log: ReportSource,
  wanted: WantedReport,
  as: ReportFileOptions,
): Promise<ReportFile> {
  const record = await findReportRecord(log, wanted);
  const derived = await fetchRecordedReport(log, record);
  const { fetchReportNames, renderReportFile } = await import('./file.js');
  const rendered = await renderReportFile(derived, () => fetchReportNames(log, derived.report), as);
  return { record, ...rendered, receipt: null };
}

async function reportFromNode(
  connected: ClusterAccess,
  wanted: WantedReport,
  as: ReportFileOptions,
  trusted: () => Promise<Genesis>,
): Promise<ReportFile> {
  const record = await ownReport(connected, wanted, trusted);
  const { bytes: file, hash, receipt, background } = record;
  const report = decodeReport(file);
  const { renderReportFile } = await import('./file.js');
  const rendered = await renderReportFile(
    { report, hash, file },
    () => ownNames(connected, report, background),
    as,
  );
  return { record, ...rendered, receipt: as.format === 'cbor' ? receipt : null };
}

/** The reports that one person can get. */
export interface Reports {
  /** The log from which reports are derived; null if the person cannot read it, and relies on receipts. */
  readonly log: ReportSource | null;
  /** @param subscriber whom the person asks for. Reports of others may be listed too */
  readonly list: (subscriber?: string) => Promise<readonly Omit<ReportRecord, 'size' | 'document'>[]>;
  readonly file: (wanted: WantedReport, as: ReportFileOptions) => Promise<ReportFile>;
}

export const reportsInLog = (log: ReportSource): Reports => ({
  log,
  list: () => listReportRecords(log),
  file: (wanted, as) => reportFromLog(log, wanted, as),
});

/** @param trusted gives the genesis that verifies a receipt */
export async function openReports(
  connected: ClusterAccess,
  trusted: () => Promise<Genesis>,
): Promise<Reports> {
  const { connection } = connected;
  if (!connection.offers('GetReport')) return reportsInLog(await clusterReportSource(connection));
  return {
    log: null,
    list: (subscriber) => ownReports(connected, subscriber),
    file: (wanted, as) => reportFromNode(connected, wanted, as, trusted),
  };
}
