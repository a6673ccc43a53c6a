/** What every part of a report's pages is written from. */

import type { Language } from '#base/language.js';
import type { MonthlyReport } from '../core/format.js';
import { utcLabels } from './figures.js';
import { reportMessagesIn, type ReportMessages } from './messages.js';
import { safeNames, type ReportNames } from './names.js';
import { cutOut, serviceEndsOf, type ServiceEnd } from './service-end.js';

export interface RenderContext {
  /** Without the time in which a TSA was not owed the service. */
  readonly report: MonthlyReport;
  readonly names: ReportNames;
  readonly language: Language;
  readonly words: ReportMessages;
  /** The short name of the time source, for formulas such as TSA - UTC(NICT). */
  readonly reference: string;
  readonly utc: ReturnType<typeof utcLabels>;
  readonly serviceEndOf: (device: string) => ServiceEnd;
  /** False if the report may be of an older cluster, which recorded neither outages nor time without service. */
  readonly hasAvailability: boolean;
}

export function renderContext(report: MonthlyReport, names: ReportNames, language: Language): RenderContext {
  const words = reportMessagesIn(language);
  const { source } = report.content;
  const serviceEndOf = serviceEndsOf(report, names.background);
  const devices = report.content.devices.map((one) => cutOut(one, serviceEndOf(one.device).notOwed));
  return {
    report: { ...report, content: { ...report.content, devices } },
    names: safeNames(names),
    language,
    words,
    reference: /^UTC\(\w+\)$/.test(source.name) ? source.name : words.reference,
    utc: utcLabels(report),
    serviceEndOf,
    hasAvailability: Math.max(report.version, names.background?.rules ?? 0) >= 4,
  };
}
