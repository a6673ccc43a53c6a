/**
 * Prepares the input for rendering a monthly report's pages: the report, the names, the texts of the chosen language, and further facts from
 * the log. The CSV file does not use this input, and shows the report's data unchanged.
 */

import type { Language } from '#base/language.js';
import { withStopsOfIncidents } from '../../history/concerns/stop-incidents.js';
import type { DeviceBackground } from '../core/background.js';
import type { MonthlyReport, Span } from '../core/format.js';
import { utcLabels } from './figures.js';
import { timeBeforeFirstAudit, withLateStart, withoutGapBeforeStart } from './first-audit.js';
import { reportMessagesIn, type ReportMessages } from './messages.js';
import { safeNames, type ReportNames } from './names.js';
import { cutOut, serviceEndsOf, type ServiceEnd } from './service-end.js';
import { recordedLabels } from './frozen-time.js';

export interface RenderContext {
  /**
   * Without the time in which a TSA was not owed the service. The time before a TSA's first audit has the cause `notStarted`, and is no gap.
   * The incident of a stop tells of that stop.
   */
  readonly report: MonthlyReport;
  readonly names: ReportNames;
  readonly language: Language;
  readonly words: ReportMessages;
  /** The short name of the time source, for formulas such as TSA - UTC(NICT). */
  readonly reference: string;
  readonly utc: ReturnType<typeof utcLabels>;
  /** Like `utc`, for the time of a record, which may be only a lower bound. */
  readonly recorded: ReturnType<typeof recordedLabels>;
  readonly serviceEndOf: (device: string) => ServiceEnd;
  /** Undefined if the report is rendered without the log. */
  readonly backgroundOf: (device: string) => DeviceBackground | undefined;
  /** The part of the month before a TSA's first audit; null if none is known. */
  readonly unstartedOf: (device: string) => Span | null;
  /** False if the report may be of an older cluster, which recorded neither outages nor time without service. */
  readonly hasAvailability: boolean;
}

export function renderContext(report: MonthlyReport, names: ReportNames, language: Language): RenderContext {
  const words = reportMessagesIn(language);
  const { source, period } = report.content;
  const serviceEndOf = serviceEndsOf(report, names.background);
  const backgrounds = new Map(names.background?.devices?.map((known) => [known.device, known]));
  const unstarted = new Map(
    report.content.devices.map((one) => [
      one.device,
      timeBeforeFirstAudit(one, backgrounds.get(one.device), period),
    ]),
  );
  const unstartedOf = (device: string): Span | null => unstarted.get(device) ?? null;
  const devices = report.content.devices
    .map((one) => withLateStart(one, unstartedOf(one.device)))
    .map((one) => withoutGapBeforeStart(one, unstartedOf(one.device)))
    .map((one) => cutOut(one, serviceEndOf(one.device).notOwed));
  const concerns = withStopsOfIncidents(report.content.concerns);
  const utc = utcLabels(report);
  return {
    report: { ...report, content: { ...report.content, devices, concerns } },
    names: safeNames(names),
    language,
    words,
    reference: /^UTC\(\w+\)$/.test(source.name) ? source.name : words.reference,
    utc,
    recorded: recordedLabels(names.background?.clockOutages ?? [], utc, words),
    serviceEndOf,
    backgroundOf: (device) => backgrounds.get(device),
    unstartedOf,
    hasAvailability: Math.max(report.version, names.background?.rules ?? 0) >= 4,
  };
}
