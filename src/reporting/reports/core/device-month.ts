/** Accumulates one device's monthly results from its audits, which arrive in sequence order. */

import {
  type AuditRow,
  doubtsOfAudit,
  instantOf,
  reasonOf,
  resultOf,
  type AuditResult,
} from '../../history/audit-row.js';
import { durNs, taiNs, type TaiNs, DAY, type DurNs } from '#base/time/types.js';
import { doubtsAbout, type Doubt } from '#evidence/doubts/doubt.js';
import type { DeviceOnRecord } from './devices-on-record.js';
import type {
  DeviceDay,
  DeviceReport,
  Failure,
  ReportVersion,
  Results,
  Span,
  Standard,
  Extent,
} from './format.js';
import { addSpan, intersectSpans, subtractSpans, type Spans } from './spans.js';

/** Accumulates the lowest, mean and highest of many differences, in whole nanoseconds so that every machine gets the same result. */
class Extents {
  #count = 0n;
  #sum = 0n;
  #lowest = 0n;
  #highest = 0n;

  /** A difference that is known to lie in [low, high]. */
  add(low: DurNs, high: DurNs): void {
    this.#lowest = this.#count === 0n || low < this.#lowest ? low : this.#lowest;
    this.#highest = this.#count === 0n || high > this.#highest ? high : this.#highest;
    this.#sum += (low + high) >> 1n;
    this.#count += 1n;
  }

  get extent(): Extent | null {
    if (this.#count === 0n) return null;
    const mean = this.#sum / this.#count;
    return { lowest: durNs(this.#lowest), mean: durNs(mean), highest: durNs(this.#highest) };
  }
}

/** The most failures and gaps listed per device; the rest are only counted. A clock near its limit may fail every other minute. */
const MAX_LISTED = 1_000;

/** The day of the month (1 … 31) of an instant. A leap second belongs to the last day. */
export const dayOf = (at: TaiNs, { from, to }: Span): number => {
  const days = Math.round(Number(to - from) / Number(DAY));
  return Math.min(days, Number((at - from) / DAY) + 1);
};

const keys: Readonly<Record<AuditResult, keyof Results>> = {
  passed: 'certified',
  failed: 'failed',
  inconclusive: 'inconclusive',
  voided: 'voided',
  waiting: 'waiting',
};

type Counts = { -readonly [K in keyof Results]: Results[K] };
const zeroCounts = (): Counts => ({
  certified: 0,
  inDoubt: 0,
  failed: 0,
  inconclusive: 0,
  voided: 0,
  waiting: 0,
});

type OpenFailure = Omit<{ -readonly [K in keyof Failure]: Failure[K] }, 'offset'> & {
  readonly extents: Extents;
};

interface MonthRules {
  readonly version: ReportVersion;
  readonly doubts: readonly Doubt[];
  /** False for a log before state machine version 8, whose reports count all certificates of a device with a stolen unit as in doubt. */
  readonly sparesOtherUnits: boolean;
}

export class DeviceMonth {
  hasDoubtfulCertificates = false;
  readonly #device: DeviceOnRecord;
  readonly #period: Span;
  readonly #standards: readonly Standard[];
  readonly #audits = zeroCounts();
  readonly #offset = new Extents();
  readonly #days = new Map<number, { readonly counts: Counts; readonly offset: Extents }>();
  readonly #failures: OpenFailure[] = [];
  #moreFailures = 0;
  /** The last failure, as long as no audit was certified since. */
  #current: OpenFailure | null = null;
  #anomalies = 0;
  #isOutsideLimit = false;
  readonly #certified: Span[] = [];
  readonly #version: ReportVersion;
  readonly #doubts: readonly Doubt[];
  readonly #sparesOtherUnits: boolean;

  /** @param standards all the standards that ever applied to the device */
  constructor(
    device: DeviceOnRecord,
    period: Span,
    standards: readonly Standard[],
    { version, doubts, sparesOtherUnits }: MonthRules,
  ) {
    this.#version = version;
    this.#doubts = doubts;
    this.#sparesOtherUnits = sparesOtherUnits;
    this.#device = device;
    this.#period = period;
    this.#standards = standards;
  }

  /** Also takes audits from before the period, whose certificates may still be valid in it. */
  add(row: AuditRow): void {
    const at = instantOf(row);
    const isIssued = row.end?.kind === 'certified';
    const isInDoubt = isIssued && this.#isInDoubt(row);
    this.hasDoubtfulCertificates ||= isInDoubt;
    if (isIssued && !isInDoubt) this.#certify(at, row.recorded);
    if (at < this.#period.from || at >= this.#period.to) return;
    const result = resultOf(row);
    this.#count(row, at, isInDoubt ? 'inDoubt' : keys[result]);
    if (result === 'waiting') return;
    if (result === 'passed') {
      this.#current = null;
      this.#isOutsideLimit = false;
    } else this.#fail(row, at, result);
  }

  #isInDoubt(row: AuditRow): boolean {
    const { device, node, found, recorded } = row;
    if (this.#sparesOtherUnits) return doubtsOfAudit(this.#doubts, device, row).length > 0;
    const measured = found ?? { earliest: recorded, latest: recorded };
    return (
      doubtsAbout(this.#doubts, { device, certificates: [{ node, measured, byToken: true }] }).length > 0
    );
  }

  /** Adds a certificate's validity span. A stop ends it early, because only a new audit lets the device resume. */
  #certify(from: TaiNs, recorded: TaiNs): void {
    const standard = this.#standards.findLast(({ since }) => since <= recorded);
    const until = taiNs(from + (standard?.certificateLife ?? 0n));
    const stop = this.#device.stops.find((one) => one.from > from && one.from < until);
    const valid = intersectSpans({ from, to: stop?.from ?? until }, this.#period);
    if (valid !== null) addSpan(this.#certified, valid);
  }

  #count({ found }: AuditRow, at: TaiNs, key: keyof Results): void {
    const number = dayOf(at, this.#period);
    const day = this.#days.get(number) ?? { counts: zeroCounts(), offset: new Extents() };
    this.#days.set(number, day);
    day.counts[key] += 1;
    this.#audits[key] += 1;
    if (found === null) return;
    day.offset.add(found.low, found.high);
    this.#offset.add(found.low, found.high);
  }

  #fail(row: AuditRow, at: TaiNs, result: Failure['result']): void {
    if (result === 'failed' && !this.#isOutsideLimit) {
      this.#isOutsideLimit = true;
      this.#anomalies += 1;
    }
    const reason = reasonOf(row);
    let current = this.#current;
    if (current?.result !== result || current.reason !== reason) {
      const { sequence } = row;
      current = {
        from: at,
        to: at,
        result,
        reason,
        first: sequence,
        last: sequence,
        count: 0,
        extents: new Extents(),
      };
      if (this.#failures.length < MAX_LISTED) this.#failures.push(current);
      else this.#moreFailures += 1;
      this.#current = current;
    }
    current.to = at;
    current.last = row.sequence;
    current.count += 1;
    if (row.found !== null) current.extents.add(row.found.low, row.found.high);
  }

  /** @param standards the device's own standards; empty if it follows the cluster's */
  report(
    standards: readonly Standard[],
  ): Omit<DeviceReport, 'ntp' | 'recordedTokens' | 'withheldTokens' | 'availability'> {
    const { device, byToken, registered, removed } = this.#device;
    const gaps = this.#gaps();
    return {
      device,
      withoutInterlock: byToken,
      registered,
      removed,
      standards,
      stops: this.#device.stops.flatMap(({ from, to, order, reason }) => {
        const stopped = intersectSpans({ from, to: to ?? this.#period.to }, this.#period);
        return stopped === null ? [] : [{ ...stopped, order, reason }];
      }),
      audits: this.#audits,
      offset: this.#offset.extent,
      anomalies: this.#anomalies,
      failures: this.#failures.map(({ extents, ...failure }) => ({ ...failure, offset: extents.extent })),
      moreFailures: this.#moreFailures,
      gaps: gaps.slice(0, MAX_LISTED),
      moreGaps: Math.max(0, gaps.length - MAX_LISTED),
      uncovered: durNs(gaps.reduce((sum, { from, to }) => sum + to - from, 0n)),
      days: [...this.#days]
        .sort(([a], [b]) => a - b)
        .map(([day, { counts, offset }]): DeviceDay => ({ day, ...counts, offset: offset.extent })),
    };
  }

  #gaps(): Spans {
    const { registered, removed, stops } = this.#device;
    const existed = intersectSpans({ from: registered, to: removed ?? this.#period.to }, this.#period);
    const stopped: Span[] = [];
    for (const { from, to } of stops) addSpan(stopped, { from, to: to ?? this.#period.to });
    if (existed === null) return [];
    if (this.#version === 1) return subtractSpans(subtractSpans([existed], stopped), this.#certified);
    return subtractSpans(
      [existed],
      subtractSpans(subtractSpans(this.#certified, stopped), this.#doubtfulMoments()),
    );
  }

  /** Some doubts apply to the moments of their period even where an earlier certificate, which is not in doubt, reaches into it. */
  #doubtfulMoments(): Spans {
    const { from, to } = this.#period;
    const query = { device: this.#device.device, certificates: [], moment: { earliest: from, latest: to } };
    const spans: Span[] = [];
    for (const { since, until } of doubtsAbout(this.#doubts, query))
      addSpan(spans, { from: since ?? from, to: until });
    return spans;
  }
}
