/**
 * Computes the monthly report that the TAA gives one subscriber: the audits and the availability of each of
 * its devices, and what else concerned it in that month. The caller (../derive.ts) reads the log, passes each
 * audit to `add`, and then calls `report`.
 *
 * The result depends only on the log. A second node can therefore confirm a report, and an auditor can derive
 * the same report again.
 */

import type { AuditRow } from '../../history/audit-row.js';
import type { Concern } from '../../history/concerns/concern.js';
import { durNs, taiNs, type DurNs } from '#base/time/types.js';
import { areComplete } from '#evidence/doubts/known-doubts.js';
import { hasFeature } from '#evidence/features.js';
import type { ReportContext } from './report-context.js';
import { DeviceAvailability } from './availability.js';
import { DeviceMonth } from './device-month.js';
import type { DeviceOnRecord } from './devices-on-record.js';
import type {
  CausedSpan,
  ClockReport,
  MonthlyReport,
  ReportContent,
  ReportVersion,
  Span,
  Standard,
} from './format.js';
import { concernsOfMonth, reportedConcern } from './month-concerns.js';
import type { NtpMonth } from './ntp-month.js';
import { intersectSpans } from './spans.js';
import type { TokenMonth } from './token-month.js';

/**
 * How long after its measurement an audit's record can follow. Measurements are recorded within seconds, so a
 * record that comes this long after the end of a month does not belong to that month.
 */
const MAX_RECORDING_DELAY = 3_600_000_000_000n;

/**
 * The most periods without service that a report lists for one device, and for all devices together. The
 * limits are needed because a device may lose its lease every few minutes.
 */
const MAX_PERIODS = { ofDevice: 1_000, ofReport: 50_000 } as const;

/** What a report takes from the log besides its context and its audits. */
export interface MonthFacts {
  readonly clocks: readonly ClockReport[];
  readonly ntp: NtpMonth;
  readonly tokens: TokenMonth;
  readonly outages: readonly CausedSpan[];
}

/** Why there is no report. */
export type NoReport =
  /** No clock in the cluster has yet recorded a time after the end of the month. */
  | 'NO_TIME'
  /** No device of this subscriber was registered before the month was over. */
  | 'NO_DEVICES';

export class MonthlyReportBuilder {
  readonly #context: ReportContext;
  readonly #subscriber: string;
  readonly #version: ReportVersion;
  readonly #period: ReportContent['period'];
  readonly #devices: ReadonlyMap<string, readonly [DeviceOnRecord, DeviceMonth]>;
  /** By device. Empty for reports before version 4. */
  readonly #availability: ReadonlyMap<string, DeviceAvailability>;
  /** The span of cluster time in which an audit must have been recorded to count for this report. */
  readonly window: Span;
  /**
   * The restrictions, compromises and incidents that concern the subscriber in this month. Empty for reports
   * of version 1.
   */
  readonly concerns: readonly Concern[];

  /** @param context must have read the log up to the report's last leaf */
  constructor(
    context: ReportContext,
    subscriber: string,
    period: ReportContent['period'],
    version: ReportVersion,
  ) {
    this.#version = version;
    this.#context = context;
    this.#subscriber = subscriber;
    this.#period = period;
    const ever = { from: taiNs(0n), to: taiNs(period.to + MAX_RECORDING_DELAY) };
    const known = context
      .devicesOf(subscriber, period)
      .map((device) => ({ device, standards: context.standards(ever, device) }));
    const longest = known
      .flatMap(({ standards }) => standards)
      .reduce<DurNs>((most, { certificateLife: life }) => (life > most ? life : most), durNs(0n));
    // Begin before the month, because an audit certificate from before the month may still be valid in it.
    this.window = { from: taiNs(period.from - longest - MAX_RECORDING_DELAY), to: ever.to };
    const doubts =
      version === 1
        ? []
        : context.concerns.doubts.list.filter(({ until }) => until >= this.window.from - MAX_RECORDING_DELAY);
    const sparesOtherUnits = hasFeature(context.concerns.doubts.log.version, 'wrongTimeDoubts');
    this.#devices = new Map(
      known.map(({ device, standards }) => [
        device.device,
        [device, new DeviceMonth(device, period, standards, { version, doubts, sparesOtherUnits })],
      ]),
    );
    this.#availability = new Map(
      (version < 4 ? [] : known).map(({ device }) => [
        device.device,
        new DeviceAvailability(device, period, this.window),
      ]),
    );
    this.concerns =
      version === 1 ? [] : concernsOfMonth(context.concerns.of(subscriber), new Set(this.devices), period);
  }

  get devices(): readonly string[] {
    return [...this.#devices.keys()];
  }

  /** Whether any added audit, including those from before the month, has a certificate in doubt. */
  get hasDoubtfulCertificates(): boolean {
    return [...this.#devices.values()].some(([, month]) => month.hasDoubtfulCertificates);
  }

  /** Each device's audits must be added in sequence order. Audits of other devices or times are ignored. */
  add(row: AuditRow): void {
    const { from, to } = this.window;
    if (row.recorded < from || row.recorded >= to) return;
    this.#devices.get(row.device)?.[1].add(row);
    this.#availability.get(row.device)?.add(row);
  }

  /** @param log identifies the part of the log that was read */
  report(log: Omit<MonthlyReport['log'], 'doubtsComplete'>, facts: MonthFacts): MonthlyReport {
    const context = this.#context;
    const earlier = context.earlier(this.#subscriber);
    const { recorded } = context.concerns.doubts.log;
    const doubtsComplete = this.#version > 1 && recorded !== null && areComplete(recorded);
    const content = this.#content(facts);
    return {
      version: leastVersionFor(content, this.#version),
      cluster: context.cluster,
      subscriber: this.#subscriber,
      month: context.month,
      number: (earlier?.number ?? 0) + 1,
      replaces: earlier === null ? null : { leaf: earlier.leaf, hash: earlier.hash },
      log: { ...log, doubtsComplete },
      content,
    };
  }

  #content({ clocks, ntp, tokens, outages }: MonthFacts): ReportContent {
    const context = this.#context;
    const period = this.#period;
    const standards = context.standards(period);
    const most = Math.min(MAX_PERIODS.ofDevice, Math.floor(MAX_PERIODS.ofReport / this.#devices.size));
    const devices = [...this.#devices.values()].map(([device, month]) => {
      const own = context.standards(period, device);
      return {
        ...month.report(isSameStandard(own, standards) ? [] : own),
        ntp: ntp.of(device.device),
        recordedTokens: tokens.of(device.device),
        withheldTokens: context.withheldTokens(device.device, period),
        availability: this.#availability.get(device.device)?.report(outages, most) ?? {
          totals: [],
          periods: [],
        },
      };
    });
    const concernsSubscriber = (outage: Span): boolean =>
      devices.some(({ registered, removed }) =>
        intersectSpans({ from: registered, to: removed ?? period.to }, outage),
      );
    return {
      period,
      source: context.sourceAt(period),
      standards,
      anomalies: devices.reduce((sum, { anomalies }) => sum + anomalies, 0),
      concerns: this.concerns.map((concern) => reportedConcern(concern, period)),
      outages: this.#version < 4 ? [] : outages.filter(concernsSubscriber),
      devices,
      clocks,
      referenceOutages: this.#version < 4 ? [] : context.referenceOutages(period),
      corrections: context.corrections(),
      notes: context.notes(this.#subscriber),
    };
  }
}

/**
 * The format version of a report. A report takes version 3 or 4 only if it needs the fields of that version,
 * so that all other reports keep their bytes and need no newer reader.
 */
function leastVersionFor(
  { devices, outages, referenceOutages }: ReportContent,
  rules: ReportVersion,
): ReportVersion {
  if (outages.length + referenceOutages.length > 0) return 4;
  if (devices.some(({ availability }) => availability.totals.length > 0)) return 4;
  if (devices.some(({ recordedTokens, withheldTokens }) => recordedTokens + withheldTokens > 0)) return 3;
  return rules === 1 ? 1 : 2;
}

const isSameStandard = (a: readonly Standard[], b: readonly Standard[]): boolean =>
  a.length === b.length &&
  a.every((one, i) => {
    const other = b[i] as Standard;
    return (Object.keys(one) as (keyof Standard)[]).every((key) => one[key] === other[key]);
  });
