/**
 * Finds the periods of a month in which one device was not served, and their causes. A device is served while it has a lease. A device whose
 * policy gives no lease is served from a passed audit until the next audit is due. If the next pass comes soon enough for the two passes to
 * vouch for the time between them, all of that time counts as served.
 */

import { min } from '#base/time/arithmetic.js';
import { reasonOf, resultOf, type AuditRow } from '../../history/audit-row.js';
import { durNs, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import type { DeviceOnRecord } from './devices-on-record.js';
import {
  unservedCauses,
  type Availability,
  type CausedSpan,
  type Span,
  type UnservedCause,
} from './format.js';
import { addSpan, endSpansAt, intersectSpans, longestSpans, subtractSpans, type Spans } from './spans.js';

/** A device needs some time to connect and pass again after a cause has ended. Up to this much is put down to that cause. */
export const TIME_TO_RESUME = 300n * NS_PER_S;

export class DeviceAvailability {
  readonly #device: DeviceOnRecord;
  readonly #period: Span;
  readonly #served: Span[] = [];
  /** What the audits without a certificate explain. */
  readonly #byAudits = new Map<UnservedCause, Span[]>();
  /** From the last pass without a lease to the latest time for the next one; null if anything else has followed that pass. */
  #awaited: Span | null = null;
  /** When the device was audited for the first time; null if the added audits do not show it. */
  #firstAudit: TaiNs | null;

  /** @param window from its beginning on, all audits of the device will be added */
  constructor(device: DeviceOnRecord, period: Span, window: Span) {
    this.#device = device;
    this.#period = period;
    this.#firstAudit = device.registered >= window.from ? period.to : null;
  }

  /** Takes the audits in sequence order, including those from before the period. */
  add(row: AuditRow): void {
    // Later audits are left out, so that the report says the same however soon after the month it is derived.
    if (row.recorded >= this.#period.to) return;
    if (row.sequence === 1 || (this.#firstAudit ?? 0n) > row.recorded) this.#firstAudit = row.recorded;
    if (row.end?.kind === 'certified') this.#passed(row, row.end.recorded);
    else this.#notPassed(row);
  }

  #passed(row: AuditRow, certifiedAt: TaiNs): void {
    const { lease, interval, certificateLife } = row;
    const measured = row.found?.earliest ?? row.recorded;
    // Only a new audit lets a stopped device resume, and nothing outlasts the certificate.
    const stop = this.#device.stops.find(({ from }) => from > measured);
    const endAfter = (length: bigint): TaiNs =>
      taiNs(min(measured + min(length, certificateLife), stop?.from ?? this.#period.to));
    for (const spans of this.#byAudits.values()) endSpansAt(spans, certifiedAt);
    const awaited = this.#awaited;
    if (awaited !== null && measured <= awaited.to) addSpan(this.#served, { ...awaited, to: measured });
    const hasLease = lease > 0n;
    this.#awaited = hasLease ? null : { from: measured, to: endAfter(MAX_INTERVALS_APART * interval) };
    const from = hasLease ? certifiedAt : measured;
    addSpan(this.#served, { from, to: endAfter(hasLease ? lease : interval) });
  }

  #notPassed(row: AuditRow): void {
    const cause = causeOf(row);
    if (cause === null) return;
    const from = row.recorded;
    if (cause === 'failed') {
      endSpansAt(this.#served, from);
      this.#awaited = null;
    }
    const spans = this.#byAudits.get(cause) ?? [];
    addSpan(spans, { from, to: taiNs(from + MAX_INTERVALS_APART * row.interval) });
    this.#byAudits.set(cause, spans);
  }

  /** @param outages those of the TAA in the period @param most how many periods may be listed */
  report(outages: readonly CausedSpan[], most: number): Availability {
    const periods = this.#withCauses(outages);
    const totals = unservedCauses.flatMap((cause) => {
      const own = periods.filter((period) => period.cause === cause);
      const length = durNs(own.reduce((sum, { from, to }) => sum + to - from, 0n));
      return own.length === 0 ? [] : [{ cause, count: own.length, length }];
    });
    return { totals, periods: longestSpans(periods, most) };
  }

  #unserved(): Spans {
    const { registered, removed, stops } = this.#device;
    const { to } = this.#period;
    const existed = intersectSpans({ from: registered, to: removed ?? to }, this.#period);
    if (existed === null) return [];
    const served = [...this.#served];
    // The next audit may still come in time.
    if (this.#awaited !== null && this.#awaited.to >= existed.to) addSpan(served, this.#awaited);
    return subtractSpans([existed], subtractSpans(served, this.#joined(stops)));
  }

  #withCauses(outages: readonly CausedSpan[]): readonly CausedSpan[] {
    let unexplained = this.#unserved();
    const found: CausedSpan[][] = [];
    for (const cause of unservedCauses) {
      const rest = subtractSpans(unexplained, this.#spansOf(cause, outages));
      found.push(subtractSpans(unexplained, rest).map((span) => ({ ...span, cause })));
      unexplained = rest;
    }
    return joinResumptions(found.flat().sort((a, b) => (a.from < b.from ? -1 : 1)));
  }

  #spansOf(cause: UnservedCause, outages: readonly CausedSpan[]): Spans {
    const { registered, stops, keyless } = this.#device;
    switch (cause) {
      case 'notStarted':
        return this.#joined([{ from: registered, to: this.#firstAudit ?? registered }]);
      case 'stop':
      case 'hold':
      case 'interruption':
        return this.#joined(stops.filter(({ kind }) => kind === cause));
      case 'keySuspended':
        return this.#joined(keyless);
      case 'recordsLost':
      case 'outage':
        return this.#joined(outages.filter((outage) => outage.cause === cause));
      case 'failed':
      case 'notCertified':
      case 'noToken':
      case 'inconclusive':
        return this.#byAudits.get(cause) ?? [];
      case 'noAudit':
        return [this.#period];
    }
  }

  /** @param periods one without an end lasts to the end of the month */
  #joined(periods: readonly Readonly<{ from: TaiNs; to: TaiNs | null }>[]): Spans {
    const spans: Span[] = [];
    for (const { from, to } of periods) addSpan(spans, { from, to: to ?? this.#period.to });
    return spans;
  }
}

/** Null if the audit explains nothing: it awaits its certificate, or met a restriction, whose own records have the exact times. */
function causeOf(row: AuditRow): UnservedCause | null {
  const result = resultOf(row);
  const reason = reasonOf(row);
  if (result === 'failed') return 'failed';
  if (result === 'waiting' || reason === 'CLIENT_STOPPED' || reason === 'CREDENTIAL_SUSPENDED') return null;
  if (result === 'voided' || /^(CLOCK|LEAP)_/.test(reason)) return 'notCertified';
  return reason.startsWith('TSA_') ? 'noToken' : 'inconclusive';
}

/** Adds a short period without an audit to the period that it follows directly. */
function joinResumptions(periods: readonly CausedSpan[]): readonly CausedSpan[] {
  const joined: CausedSpan[] = [];
  for (const period of periods) {
    const last = joined.at(-1);
    const isResuming = period.cause === 'noAudit' && period.to - period.from <= TIME_TO_RESUME;
    if (last?.to === period.from && (isResuming || last.cause === period.cause))
      joined[joined.length - 1] = { ...last, to: period.to };
    else joined.push(period);
  }
  return joined;
}
