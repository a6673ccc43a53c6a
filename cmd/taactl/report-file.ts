/** A report as one of the files that people ask for. */

import type { MonthlyReport } from '../../src/report/core/format.js';
import type { DerivedReport } from '../../src/report/derive.js';
import { namesInLog } from '../../src/report/log-names.js';
import { csvOf } from '../../src/report/rendering/csv.js';
import { htmlOf } from '../../src/report/rendering/html.js';
import type { Language } from '../../src/report/rendering/names.js';
import { reportPage } from '../../src/report/rendering/report-page.js';
import { subjectOf } from './moment-text.js';
import type { Reports } from './report-log.js';

export interface FileWanted {
  readonly format: 'pdf' | 'html' | 'csv' | 'cbor';
  readonly language?: Language | undefined;
  readonly issuer?: string | undefined;
}

/** Names as they are now: a later record may have changed them. */
export const namesIn = (log: Reports, report: MonthlyReport): ReturnType<typeof namesInLog> =>
  namesInLog(log.upTo(log.size), log.body, report, subjectOf);

export async function renderedReport(
  { report, hash, file }: Pick<DerivedReport, 'report' | 'hash' | 'file'>,
  findNames: () => ReturnType<typeof namesInLog>,
  { format, language, issuer }: FileWanted,
): Promise<Uint8Array | string> {
  if (format === 'cbor') return file;
  const found = await findNames();
  const names = { ...found.names, issuer: issuer ?? found.names.issuer };
  const spoken = language ?? found.language;
  if (format === 'csv') return csvOf(report, hash, names, spoken);
  const page = reportPage(report, hash, names, spoken);
  if (format === 'html') return htmlOf(page);
  const { pdfOf } = await import('../../src/report/rendering/pdf.js');
  return pdfOf(page, Number(report.log.time / 1_000_000n) - report.content.period.offsetTo * 1_000);
}
