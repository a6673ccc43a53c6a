/**
 * Collects what a monthly report needs besides the month's clocks and audits: policies, devices, sites, events such as stops and incidents,
 * later corrections, notes and earlier reports. These records are read from the start of the log. They are few, so an index by record type
 * makes that fast.
 */

import type { CborMap } from '#base/cbor.js';
import { CborReader, isMap } from '#base/cbor-reader.js';
import type { ClusterPolicy } from '#state-machine/model.js';
import { DEFAULT_AUDIT_POLICY, readClusterPolicy, tokenPolicyOf } from '#state-machine/policy.js';
import { ConcernLog, concernRecordTypes } from '../../history/concerns/concern-log.js';
import { beginningOf, formatMonth, type Month } from '#base/time/month.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { DevicesOnRecord, type DeviceOnRecord } from './devices-on-record.js';
import {
  reportVersionFor,
  type Correction,
  type ReportContent,
  type ReportVersion,
  type Span,
  type Standard,
} from './format.js';
import { correctionsIn } from './later-corrections.js';
import { ReferenceOutages } from './reference-outages.js';
import { commonOf, fieldsOf, strictFieldsOf } from '#state-machine/records/index.js';

const ownTypes = [
  'genesis',
  'versionRaised',
  'clusterPolicy',
  'registration',
  'deregistration',
  'devicePolicy',
  'credential',
  'stopOrder',
  'stopRelease',
  'membershipChanged',
  'circularT',
  'commonView',
  'clockHoldover',
  'clockOutage',
  'wrongTokens',
  'reportNote',
  'report',
] as const;

/** The record types that `ReportContext` reads from the whole log. */
export const contextRecordTypes: readonly string[] = [...new Set([...ownTypes, ...concernRecordTypes])];

interface PolicySince {
  readonly since: TaiNs;
  readonly policy: ClusterPolicy;
}

/** An earlier report on the same month. */
export interface EarlierReport {
  readonly subscriber: string;
  readonly number: number;
  readonly leaf: number;
  readonly hash: Uint8Array;
  /** The hash of the report's content; see `contentHash`. */
  readonly says: Uint8Array;
  /** The number of leaves from which the report was derived. */
  readonly size: number;
  readonly version: ReportVersion;
}

export interface NoteOnRecord {
  readonly leaf: number;
  readonly recorded: TaiNs;
  /** Empty if the note is for all subscribers. */
  readonly subscriber: string;
  readonly details: Uint8Array;
}

export class ReportContext {
  readonly month: Month;
  cluster = '';
  readonly concerns = new ConcernLog('recorded');
  /** The state machine versions, each with the leaf that put it in force. */
  readonly #versions: { readonly leaf: number; readonly version: number }[] = [];
  readonly #devices = new DevicesOnRecord();
  readonly #policies: PolicySince[] = [];
  readonly #sites = new Map<string, string>();
  readonly #corrections: Correction[] = [];
  readonly #outages = new ReferenceOutages();
  readonly #notes: NoteOnRecord[] = [];
  readonly #withheld: Readonly<{ device: string; from: bigint; until: bigint; count: number }>[] = [];
  readonly #earlier = new Map<string, EarlierReport>();

  constructor(month: Month) {
    this.month = month;
  }

  /**
   * Records must be added in log order.
   * @throws CborError for an unreadable record
   */
  add(leaf: number, record: CborMap): void {
    const stated = commonOf(record).type;
    const type = ownTypes.find((known) => known === stated);
    this.concerns.add(leaf, record);
    if (type === undefined) return;
    switch (type) {
      case 'versionRaised':
        this.#versions.push({ leaf, version: strictFieldsOf(type, record, leaf).version });
        return;
      case 'genesis':
        this.#addGenesis(leaf, record);
        return;
      case 'clusterPolicy':
        this.#policies.push(policyIn(leaf, record));
        return;
      case 'registration':
      case 'deregistration':
      case 'devicePolicy':
      case 'credential':
      case 'stopOrder':
      case 'stopRelease':
        this.#devices.add(leaf, record);
        return;
      case 'membershipChanged':
        // A name is never used for a second node.
        for (const { node, site } of strictFieldsOf(type, record, leaf).members ?? [])
          this.#sites.set(node, site);
        return;
      case 'circularT':
      case 'commonView':
        this.#corrections.push(
          ...correctionsIn(leaf, record, beginningOf(this.month), beginningOf(this.month + 1)),
        );
        return;
      case 'clockHoldover':
        this.#outages.addHoldover(leaf, record);
        return;
      case 'clockOutage':
        this.#outages.addEnd(leaf, record);
        return;
      case 'wrongTokens': {
        const { device, from, until, count } = strictFieldsOf(type, record, leaf);
        this.#withheld.push({ device, from, until, count });
        return;
      }
      case 'reportNote':
      case 'report':
        if (fieldsOf(type, record).month === formatMonth(this.month))
          this.#addReportRecord(type, leaf, record);
    }
  }

  #addGenesis(leaf: number, record: CborMap): void {
    const reader = strictFieldsOf('genesis', record, leaf);
    this.cluster = reader.cluster;
    this.#versions.push({ leaf, version: reader.stateMachineVersion });
    this.#policies.push(policyIn(leaf, record));
    for (const { id, site } of reader.members) this.#sites.set(id, site);
  }

  #addReportRecord(type: 'reportNote' | 'report', leaf: number, record: CborMap): void {
    const reader = strictFieldsOf('report', record, leaf);
    const subscriber = reader.subscriber;
    if (type === 'reportNote') {
      const recorded = taiNs(reader.time);
      this.#notes.push({ leaf, recorded, subscriber, details: strictFieldsOf(type, record, leaf).details });
      return;
    }
    const { number, hash, says, size } = reader;
    this.#earlier.set(subscriber, {
      subscriber,
      number,
      leaf,
      hash,
      says,
      size,
      version: this.versionAt(size),
    });
  }

  /** The version by whose rules a report is derived from a log of `size` leaves. */
  versionAt(size: number): ReportVersion {
    return reportVersionFor(this.#versions.findLast(({ leaf }) => leaf < size)?.version ?? 0);
  }

  /** The subscriber's devices that were registered at some time during the period. */
  devicesOf(subscriber: string, { from, to }: Span): readonly DeviceOnRecord[] {
    const isOfPeriod = ({ registered, removed }: DeviceOnRecord): boolean =>
      registered < to && (removed === null || removed > from);
    return this.#devices.of(subscriber).filter(isOfPeriod);
  }

  /** The sum is capped, because a device may state any count. */
  withheldTokens(device: string, period: Span): number {
    return this.#withheld
      .filter((report) => report.device === device && report.from < period.to && report.until >= period.from)
      .reduce((sum, { count }) => Math.min(sum + count, Number.MAX_SAFE_INTEGER), 0);
  }

  referenceOutages(period: Span): ReportContent['referenceOutages'] {
    return this.#outages.within(period, (node) => this.siteOf(node));
  }

  siteOf(node: string): string {
    return this.#sites.get(node) ?? '';
  }

  earlier(subscriber: string): EarlierReport | null {
    return this.#earlier.get(subscriber) ?? null;
  }

  /** The time source named by the policy at the end of the month. */
  sourceAt({ to }: Span): ReportContent['source'] {
    const last = this.#policies.findLast(({ since }) => since < to) ?? this.#policies[0];
    const { sourceName: name = '', sourceOid: oid = '', policyOid = '' } = last?.policy ?? {};
    return { name, oid, policyOid };
  }

  /** The audit standards that applied to a device during the period, or the cluster's if no device is given. */
  standards(period: Span, device?: DeviceOnRecord): readonly Standard[] {
    const changes = [...this.#policies, ...(device?.overrides ?? [])].map(({ since }) => since);
    const times = [...new Set(changes)].sort((a, b) => (a < b ? -1 : 1)).filter((since) => since < period.to);
    const found: Standard[] = [];
    for (const since of times) {
      const next = { since: since < period.from ? period.from : since, ...this.#judgedAt(since, device) };
      if (found.at(-1)?.since === next.since) found.pop();
      const last = found.at(-1);
      if (last === undefined || !isSame(last, next)) found.push(next);
    }
    return found;
  }

  #judgedAt(time: TaiNs, device: DeviceOnRecord | undefined): Omit<Standard, 'since'> {
    // A registration can bear an earlier time than the genesis: the cluster's clock has to be set first.
    const policy = this.#policies.findLast(({ since }) => since <= time) ?? this.#policies[0];
    const override = device?.overrides.findLast(({ since }) => since <= time)?.policy;
    const { limit, interval, maxDelay, certificateLife } = {
      ...DEFAULT_AUDIT_POLICY,
      ...policy?.policy.audit,
      ...(device?.byToken === true && { maxDelay: tokenPolicyOf(policy?.policy ?? {}).maxDelay }),
      ...override,
    };
    return { limit, interval, maxDelay, certificateLife };
  }

  corrections(): readonly Correction[] {
    // If a correction was imported more than once, the last import counts.
    const newest = new Map<string, Correction>();
    for (const correction of this.#corrections) {
      const { what, node, from, to } = correction;
      newest.set(`${what} ${node} ${from} ${to}`, correction);
    }
    return [...newest.values()].sort((a, b) => Number(a.from - b.from) || a.leaf - b.leaf);
  }

  notes(subscriber: string): ReportContent['notes'] {
    return this.#notes
      .filter((note) => note.subscriber === '' || note.subscriber === subscriber)
      .map(({ leaf, recorded, details }) => ({ leaf, recorded, details }));
  }
}

const isSame = (a: Standard, b: Standard): boolean =>
  a.limit === b.limit &&
  a.interval === b.interval &&
  a.maxDelay === b.maxDelay &&
  a.certificateLife === b.certificateLife;

function policyIn(leaf: number, record: CborMap): PolicySince {
  const reader = strictFieldsOf('clusterPolicy', record, leaf);
  const policy = reader.raw('policy') ?? null;
  return {
    since: taiNs(reader.time),
    policy: readClusterPolicy(new CborReader(isMap(policy) ? policy : new Map(), `leaf ${leaf}.policy`)),
  };
}
