/**
 * Recomputes the policy and the verdict of every audit with the state machine's functions, and compares the audit's certificate with the
 * results. A replay of the consensus log cannot replace this check: an archive has no consensus log, and a node keeps only the latest Raft entries.
 */

import type { LeafIndex } from '#audit/types.js';
import { readFacts } from '#state-machine/audits/measurement-facts.js';
import { bestSample, judge, measuredAt } from '#state-machine/audits/verdict.js';
import type { AuditPolicy, ClusterPolicy, MeasurementFacts } from '#state-machine/model.js';
import { readAuditOverrides } from '#state-machine/policy.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { policyFor } from '#state-machine/state.js';
import { judgeTokens } from '#state-machine/token-audits/verdict.js';
import { admitsFinding } from '#state-machine/unchecked-devices.js';
import type { CborMap } from '#base/cbor.js';
import { CborReader, parse } from '#base/cbor-reader.js';
import { taiNs } from '#base/time/types.js';
import { midpoint, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { hasFeature } from '#evidence/features.js';
import { hostReportOfReadings } from '#evidence/host-report.js';
import { memberOf, type Membership } from '#evidence/members/membership.js';
import { interlockIn, isSameReport } from '#evidence/interlock-report.js';
import { interlockOfReadings } from '#evidence/device-statements.js';

/** What a certificate states beyond the values that it copies from its measurement record. */
export interface CertifiedTerms extends Pick<AuditPolicy, 'limit' | 'maxDelay' | 'lease'> {
  readonly earliest: bigint;
  readonly latest: bigint;
  readonly taiMinusUtc: number;
  readonly validFrom: bigint;
  readonly validTo: bigint;
  readonly site: string;
  readonly subscriber: string;
}

export const certifiedTermsOf = (statement: TimeAuditStatement): CertifiedTerms => ({
  earliest: statement.measuredAt.earliest,
  latest: statement.measuredAt.latest,
  taiMinusUtc: statement.measuredAt.taiMinusUtc,
  validFrom: statement.validity.from.tai,
  validTo: statement.validity.to.tai,
  limit: statement.limits.offset,
  maxDelay: statement.limits.delay,
  lease: statement.lease,
  site: statement.auditor.site,
  subscriber: statement.audited.subscriber,
});

interface AuditedDevice {
  readonly subscriber: string;
  policy: Partial<AuditPolicy>;
  isStopped: boolean;
  wasMeasured: boolean;
}

interface PassedAudit {
  readonly device: string;
  readonly sequence: number | undefined;
  readonly terms: Omit<CertifiedTerms, 'site'>;
  isConfirmed: boolean;
}

export class JudgementsInLog {
  private readonly devices = new Map<string, AuditedDevice>();
  /** The audits without an outcome so far, by the leaf of their measurement. */
  private readonly passed = new Map<LeafIndex, PassedAudit>();
  /** Of the state machine. */
  private version = 0;

  /** Only for a log without missing leaves. @param policy the one in force @returns what is wrong with this record, or null */
  inspect(leaf: LeafIndex, type: string, record: CborMap, policy: ClusterPolicy): string | null {
    if (type === 'genesis') this.version = fieldsOf(type, record).stateMachineVersion ?? 0;
    if (type === 'versionRaised') this.version = fieldsOf(type, record).version ?? 0;
    const read = parse(() => {
      if (type === 'measurement') return this.#measurement(leaf, record, policy);
      if (type === 'confirmation' || type === 'voided') return this.#step(type, record);
      return this.#followDevice(type, record);
    });
    return read.ok ? read.value : `the ${type} record cannot be read`;
  }

  /** Ends the audit that was measured at this leaf. @returns what is wrong with its certificate, or null */
  certify(
    measurement: LeafIndex,
    node: string,
    terms: CertifiedTerms,
    membership: Membership,
  ): string | null {
    const audit = this.passed.get(measurement);
    this.passed.delete(measurement);
    if (audit?.isConfirmed !== true) return 'the certificate was issued without a confirmation';
    const field = firstDifference({ ...audit.terms, site: memberOf(membership, node)?.site }, terms);
    return field === undefined ? null : `${field} of the certificate does not follow from the records`;
  }

  /** @throws CborError */
  #followDevice(type: string, record: CborMap): string | null {
    if (!deviceChanges.has(type)) return null;
    const reader = new CborReader(record, type);
    const id = reader.text('device');
    const device = this.devices.get(id);
    if (type === 'registration') {
      const subscriber = reader.text('subscriber');
      const policy = reader.map('policy', readAuditOverrides);
      this.devices.set(id, { subscriber, policy, isStopped: false, wasMeasured: false });
      return device === undefined ? null : `${id} is registered already`;
    }
    if (device === undefined) return `${id} is not registered`;
    if (type === 'deregistration') {
      if (device.wasMeasured) return `${id} was deregistered although it had been audited`;
      this.devices.delete(id);
    }
    if (type === 'devicePolicy') device.policy = reader.map('policy', readAuditOverrides);
    if (type === 'stopOrder' && !record.has('extends')) device.isStopped = true;
    if (type === 'stopRelease') device.isStopped = false;
    return null;
  }

  /** @throws CborError */
  #measurement(leaf: LeafIndex, record: CborMap, cluster: ClusterPolicy): string | null {
    const facts = readFacts(new CborReader(record, 'measurement'));
    const recorded = fieldsOf('measurement', record);
    const device = this.devices.get(facts.device);
    if (device === undefined) return `${facts.device} is not registered`;
    device.wasMeasured = true;
    const policy = policyFor(cluster, { policy: device.policy, tokenAudit: facts.tokenAudit });
    const terms = recorded.judgement?.verdict === 'pass' ? termsOf(facts, policy, device.subscriber) : null;
    if (terms !== null)
      this.passed.set(leaf, { device: facts.device, sequence: recorded.sequence, terms, isConfirmed: false });
    if (recorded.policyVersion !== cluster.version || firstDifference(policy, recorded.policy) !== undefined)
      return 'the policy of the measurement is not the one in force';
    const interlock = interlockOfReadings(facts.clientStatement);
    if (interlock === null ? record.has('interlock') : !isSameReport(interlock, interlockIn(record)))
      return `${facts.device} did not sign what the measurement says about its checks`;
    const unrecorded = record.has('recording') && interlock?.records !== true ? 'TOKENS_NOT_RECORDED' : null;
    const judgement = (facts.tokenAudit === undefined ? judge : judgeTokens)(facts, {
      policy,
      taaStop: cluster.taaStop,
      barred: device.isStopped ? 'CLIENT_STOPPED' : unrecorded,
      judgesDelayFirst: !hasFeature(this.version, 'clockFindings'),
    });
    const isAdmitted = recorded.unchecked?.admitted === true;
    if (
      isAdmitted &&
      !admitsFinding(judgement, policy.limit, hostReportOfReadings(facts.clientStatement), interlock)
    )
      return `${facts.device} did not admit the error that the measurement states`;
    const evidence = facts.tokenAudit === undefined ? 'readings' : 'tokens';
    return firstDifference(judgement, recorded.judgement) === undefined
      ? null
      : `the judgement does not follow from the ${evidence}`;
  }

  #step(type: 'confirmation' | 'voided', record: CborMap): string | null {
    const { measurement = -1, sequence } = fieldsOf('confirmation', record);
    const audit = this.passed.get(measurement);
    if (audit === undefined || audit.device !== commonOf(record).device || audit.sequence !== sequence)
      return `the ${type} record names no passed audit that is still open`;
    if (type === 'voided') this.passed.delete(measurement);
    else audit.isConfirmed = true;
    return null;
  }
}

const deviceChanges: ReadonlySet<string> = new Set([
  'registration',
  'deregistration',
  'devicePolicy',
  'stopOrder',
  'stopRelease',
  'units',
  'credential',
]);

/** Null for a measurement without samples. */
function termsOf(
  facts: MeasurementFacts,
  policy: AuditPolicy,
  subscriber: string,
): PassedAudit['terms'] | null {
  const best = bestSample(facts.samples);
  if (best === null) return null;
  const { earliest, latest } = measuredAt(facts, best);
  const validFrom = midpoint({ earliest: taiNs(earliest), latest: taiNs(latest) });
  const { limit, maxDelay, lease, certificateLife } = policy;
  const validTo = validFrom + certificateLife;
  return {
    earliest,
    latest,
    taiMinusUtc: facts.taiMinusUtc,
    validFrom,
    validTo,
    limit,
    maxDelay,
    lease,
    subscriber,
  };
}

const firstDifference = <T extends object>(
  expected: T,
  found: { readonly [K in keyof NoInfer<T>]?: unknown } | undefined,
): string | undefined =>
  (Object.keys(expected) as (keyof T & string)[]).find((key) => expected[key] !== found?.[key]);
