/** Renders the pages of the monthly report on a simulated month, as a subscriber sees them. */

import type { Language } from '#base/language.js';
import type { MonthlyReport } from '#reporting/reports/core/format.js';
import { readReportNames } from '#reporting/reports/log-names.js';
import type { ReportNames } from '#reporting/reports/rendering/names.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import type { MonthLog } from './month-log.js';

/** The names and the background that `taactl report get` finds in the whole log. The TSAs are called tsa-1, tsa-2 and so on. */
export async function namesIn(log: MonthLog, report: MonthlyReport): Promise<ReportNames> {
  const { names } = await readReportNames(log.upTo(), () => Promise.resolve(null), report, String);
  const devices = report.content.devices.map(
    ({ device }, i) => [device, { name: `tsa-${i + 1}`, units: [] }] as const,
  );
  return { ...names, devices: new Map(devices) };
}

/**
 * The simulated cluster is a laboratory, whose reports leave out the end of the month. These pages are those of a real TAA.
 * @param render that of a release, for a comparison
 */
export function pagesOf(
  report: MonthlyReport,
  names: ReportNames,
  language: Language = 'en',
  render = reportPage,
) {
  const content = { ...report.content, source: { name: 'UTC(NICT)', oid: '1.2.3', policyOid: '1.2.4' } };
  const page = render({ ...report, content }, new Uint8Array(32), names, language);
  const [box] = page.blocks;
  const table = page.blocks.find((block) => block.kind === 'table');
  if (box?.kind !== 'result' || table === undefined) throw new Error('the report opens without its result');
  const [advice = [], others = []] = box.lists.map(({ lines }) => lines);
  const rows = table.rows.map((row) =>
    Object.fromEntries(table.columns.map(({ title }, i) => [title, row[i]])),
  );
  return { page, text: textOf(page), tone: box.tone, sentence: box.sentence, advice, others, rows };
}

export async function novemberPages(log: MonthLog, language: Language = 'en') {
  log.synchronised('n1', '2026-12-20');
  const { report } = await log.report('2026-11');
  return pagesOf(report, await namesIn(log, report), language);
}
