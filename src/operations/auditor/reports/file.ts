/** Renders a monthly report in the requested file format: PDF, HTML, CSV or CBOR. */

import type { MonthlyReport } from '#reporting/reports/core/format.js';
import type { DerivedReport } from '#reporting/reports/derive.js';
import { readReportNames } from '#reporting/reports/log-names.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { madeAt } from '#reporting/reports/rendering/figures.js';
import { fontWarning } from '#reporting/reports/rendering/font.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import type { ReportSource } from './log.js';
import type { Language } from '#base/language.js';
import { printedSubjectOf } from '#platform/files/certificate-chain.js';

export interface ReportFileOptions {
  readonly format: 'pdf' | 'html' | 'csv' | 'cbor';
  readonly language?: Language | undefined;
  readonly issuer?: string | undefined;
}

/** The present names, which a later record may have changed. */
export async function fetchReportNames(
  log: ReportSource,
  report: MonthlyReport,
): ReturnType<typeof readReportNames> {
  const { names, language } = await readReportNames(log.upTo(log.size), log.body, report, printedSubjectOf);
  return { names: { ...names, issuer: (await log.issuer()) || names.issuer }, language };
}

export interface RenderedReport {
  readonly contents: Uint8Array | string;
  /** A warning about characters that the file cannot show; null if there are none. */
  readonly warning: string | null;
  /** Null for CBOR. */
  readonly language: Language | null;
}

export async function renderReportFile(
  { report, hash, file }: Pick<DerivedReport, 'report' | 'hash' | 'file'>,
  findNames: () => ReturnType<typeof readReportNames>,
  { format, language: wanted, issuer }: ReportFileOptions,
): Promise<RenderedReport> {
  if (format === 'cbor') return { contents: file, warning: null, language: null };
  const found = await findNames();
  const names = { ...found.names, issuer: issuer ?? found.names.issuer };
  const language = wanted ?? found.language;
  if (format === 'csv') return { contents: csvOf(report, hash, names, language), warning: null, language };
  const page = reportPage(report, hash, names, language);
  if (format === 'html') return { contents: htmlOf(page), warning: null, language };
  const { pdfOf } = await import('#reporting/reports/rendering/pdf.js');
  return { contents: await pdfOf(page, madeAt(report)), warning: fontWarning(textOf(page)), language };
}
