/**
 * Policies: their values, defaults and ranges, and how a change is read. A policy is replicated state. A value out of range is
 * refused when it is read, so that no verdict ever depends on an absurd one.
 */

import { NS_PER_MS, NS_PER_S, durNs, type DurNs, DAY } from '../time/types.js';
import { CborError, type CborMap } from '../base/cbor.js';
import { asOneOf, parse, readMap, type CborReader } from '../base/cbor-reader.js';
import { isOid } from '../base/der.js';
import { taaOids } from '../base/oids.js';
import { DRILL_DAYS, drills, type DrillDays } from '../register/drills.js';
import { AuthorityError } from './errors.js';
import { firstVersionWith } from '../verify/features.js';
import { personRoles } from '../verify/members/person-orders.js';
import type { Approval, Approvals, AuditPolicy, ClusterPolicy, ConfirmBy, TokenPolicy } from './model.js';
import type { RecordFields } from './records.js';
import { readTokenPolicy } from './token-audits/policy.js';
import { readAnchorUrls } from './anchor-policy.js';

const MAX_LENGTH = 3_653n * DAY;
/** Warnings begin 60 days before the end, so with much less a new key would be due at once. */
const MIN_KEY_LIFE = 90n * DAY;
/** The most signatures that a policy can require for one order. */
const MAX_SIGNATURES = 8;

export const DEFAULT_REPORT_DAY = 20;
/** The last day that every month has. */
const LAST_REPORT_DAY = 28;

export const DEFAULT_AUDIT_POLICY: AuditPolicy = {
  limit: durNs(500n * NS_PER_MS),
  interval: durNs(60n * NS_PER_S),
  maxDelay: durNs(100n * NS_PER_MS),
  certificateLife: durNs(DAY),
  lease: durNs(180n * NS_PER_S),
  voidAfter: durNs(300n * NS_PER_S),
};

const auditKeys = ['limit', 'interval', 'maxDelay', 'certificateLife', 'lease', 'voidAfter'] as const;

type RecordedPolicy = RecordFields<'clusterPolicy'>['policy'];
type RecordedChange = {
  readonly [K in Exclude<keyof RecordedPolicy, 'audit' | 'version'>]?: RecordedPolicy[K] | undefined;
} & { readonly audit: RecordFields<'devicePolicy'>['policy'] };

/** A change of the cluster's policy. Absent fields keep their values. */
export interface PolicyChange {
  readonly audit: Partial<AuditPolicy>;
  readonly taaAlarm?: DurNs;
  readonly taaStop?: DurNs;
  readonly confirmBy?: ConfirmBy;
  readonly policyOid?: string;
  /** Empty when the source has no published OID. */
  readonly sourceOid?: string;
  readonly sourceName?: string;
  /** A class that is absent stays as it is. */
  readonly approvals?: Approvals;
  readonly reportDay?: number;
  readonly suspensionNotice?: DurNs;
  readonly terminationNotice?: DurNs;
  /** A drill that is absent stays as it is. */
  readonly drillDays?: DrillDays;
  readonly tokenAudit?: Partial<TokenPolicy>;
  /** Replaces the whole list. */
  readonly anchors?: readonly string[];
  readonly keyLife?: DurNs;
}

/** The keys that later versions have added, the newest first. */
const laterKeys = [
  ['keyLife', 'keyLife'],
  ['anchors', 'anchors'],
  ['tokenAudit', 'tokenAudits'],
  ['approvals', 'approvals'],
  ['reportDay', 'approvals'],
  ['suspensionNotice', 'approvals'],
  ['terminationNotice', 'approvals'],
  ['drillDays', 'approvals'],
] as const;

/** The key that needs the highest state machine version; undefined if every version knows all that are set. */
export function newestKeyOf(
  policy: PolicyChange,
): { readonly key: string; readonly version: number } | undefined {
  const found = laterKeys.find(([key]) => policy[key] !== undefined);
  return found && { key: found[0], version: firstVersionWith[found[1]] };
}

/** How far in advance subscribers are notified of an interruption (by default 7 days) and of termination (by default 91 days). */
export const noticePeriods = ({
  suspensionNotice = durNs(7n * DAY),
  terminationNotice = durNs(91n * DAY),
}: ClusterPolicy): { readonly suspension: DurNs; readonly termination: DurNs } => ({
  suspension: suspensionNotice,
  termination: terminationNotice,
});

/** The age at which a TLS or NTP key is due for replacement; by default five years. */
export const keyLifeOf = ({ keyLife = durNs(1_826n * DAY) }: ClusterPolicy): DurNs => keyLife;

/** The first policy of a cluster: the defaults, changed as its genesis says. @throws AuthorityError POLICY_MALFORMED */
export function policyOfGenesis(map: CborMap, lab: boolean): ClusterPolicy {
  const read = parse(() =>
    readMap(map, 'policy', (reader) => {
      // Written by the first genesis files; the first policy is always version 1.
      reader.optionalUint('version', 1);
      return readChange(reader);
    }),
  );
  if (!read.ok) throw malformed(read.error.message);
  const policy = changePolicy({ ...defaultPolicy(lab), version: 0 }, read.value);
  const fault = policyFault(policy, lab);
  if (fault !== null) throw malformed(fault);
  return policy;
}

const malformed = (detail: string): AuthorityError =>
  new AuthorityError('POLICY_MALFORMED', `the policy in the genesis cannot be used: ${detail}`);

function defaultPolicy(lab: boolean): Omit<ClusterPolicy, 'version'> {
  return {
    audit: DEFAULT_AUDIT_POLICY,
    taaAlarm: durNs(10n * NS_PER_MS),
    taaStop: durNs(50n * NS_PER_MS),
    confirmBy: 'peers',
    policyOid: lab ? taaOids.testPolicy : taaOids.defaultPolicy,
    sourceOid: lab ? taaOids.labReference : '',
    sourceName: lab ? 'laboratory, not UTC(NICT)' : 'UTC(NICT)',
  };
}

/** The policy after a change: the next version. */
export function changePolicy(policy: ClusterPolicy, change: PolicyChange): ClusterPolicy {
  return {
    version: policy.version + 1,
    audit: { ...policy.audit, ...change.audit },
    taaAlarm: change.taaAlarm ?? policy.taaAlarm,
    taaStop: change.taaStop ?? policy.taaStop,
    confirmBy: change.confirmBy ?? policy.confirmBy,
    policyOid: change.policyOid ?? policy.policyOid,
    sourceOid: change.sourceOid ?? policy.sourceOid,
    sourceName: change.sourceName ?? policy.sourceName,
    ...(change.approvals === undefined && policy.approvals === undefined
      ? {}
      : { approvals: { ...policy.approvals, ...change.approvals } }),
    ...optionalReportDay(change.reportDay ?? policy.reportDay),
    ...optionalDurations(policy),
    ...optionalDurations(change),
    ...(change.drillDays === undefined && policy.drillDays === undefined
      ? {}
      : { drillDays: { ...policy.drillDays, ...change.drillDays } }),
    ...((change.tokenAudit ?? policy.tokenAudit) && {
      tokenAudit: { ...policy.tokenAudit, ...change.tokenAudit },
    }),
    ...(policy.anchors && { anchors: policy.anchors }),
    ...(change.anchors && { anchors: change.anchors }),
  };
}

/** Copies only the fields that are set, so that an unset field stays absent. */
const optionalDurations = ({
  suspensionNotice,
  terminationNotice,
  keyLife,
}: PolicyChange | ClusterPolicy): Pick<
  ClusterPolicy,
  'suspensionNotice' | 'terminationNotice' | 'keyLife'
> => ({
  ...(suspensionNotice === undefined ? {} : { suspensionNotice }),
  ...(terminationNotice === undefined ? {} : { terminationNotice }),
  ...(keyLife === undefined ? {} : { keyLife }),
});

/** Why the values of a policy do not go together, or null. The range of each value was checked when it was read. */
export function policyFault(policy: ClusterPolicy, lab: boolean): string | null {
  if (policy.taaAlarm > policy.taaStop) return 'taaAlarm must not exceed taaStop';
  if (keyLifeOf(policy) < MIN_KEY_LIFE) return `keyLife must be at least ${MIN_KEY_LIFE / DAY} days`;
  const { permits, routine } = policy.approvals ?? {};
  if ((routine?.signatures ?? 1) > (permits?.signatures ?? 1))
    return 'approvals: routine must not ask for more signatures than permits';
  if (lab !== (policy.policyOid === taaOids.testPolicy)) {
    return lab
      ? 'a laboratory certifies under the test policy only'
      : 'the test policy is for laboratories only';
  }
  return null;
}

/** @throws CborError */
export function readChange(reader: CborReader): PolicyChange {
  const change = {
    audit: reader.optionalMap('audit', readAuditOverrides) ?? {},
    ...readOptionalDuration(reader, 'taaAlarm'),
    ...readOptionalDuration(reader, 'taaStop'),
    ...readOptionalConfirmBy(reader),
    ...readOptionalText(reader, 'policyOid'),
    ...readOptionalText(reader, 'sourceOid'),
    ...readOptionalText(reader, 'sourceName'),
    ...(reader.has('approvals') ? { approvals: reader.map('approvals', readApprovals) } : {}),
    ...optionalReportDay(reader.optionalUint('reportDay', LAST_REPORT_DAY)),
    ...readOptionalDuration(reader, 'suspensionNotice'),
    ...readOptionalDuration(reader, 'terminationNotice'),
    ...(reader.has('drillDays') ? { drillDays: reader.map('drillDays', readDrillDays) } : {}),
    ...(reader.has('tokenAudit') ? { tokenAudit: reader.map('tokenAudit', readTokenPolicy) } : {}),
    ...(reader.has('anchors') ? { anchors: readAnchorUrls(reader) } : {}),
    ...readOptionalDuration(reader, 'keyLife'),
  };
  if (change.reportDay === 0) throw new CborError('outOfRange', 'reportDay', 'days begin with 1');
  requireOid('policyOid', change.policyOid, false);
  requireOid('sourceOid', change.sourceOid, true);
  if (change.sourceName === '') throw new CborError('outOfRange', 'sourceName', 'a name is expected');
  return change;
}

/** @throws CborError */
export function readAuditOverrides(reader: CborReader): Partial<AuditPolicy> {
  return Object.assign(
    {},
    ...auditKeys.map((key) => readOptionalDuration(reader, key)),
  ) as Partial<AuditPolicy>;
}

/** @throws CborError when a length is missing */
export function readAuditPolicy(reader: CborReader): AuditPolicy {
  const found = readAuditOverrides(reader);
  const missing = auditKeys.find((key) => found[key] === undefined);
  if (missing !== undefined) throw new CborError('missingKey', missing, 'this length is required');
  return found as AuditPolicy;
}

/** @throws CborError */
export function readClusterPolicy(reader: CborReader): ClusterPolicy {
  const version = reader.uint('version');
  const change = readChange(reader);
  const { taaAlarm, taaStop, confirmBy, policyOid, sourceOid, sourceName, approvals, reportDay } = change;
  const audit = auditKeys.every((key) => change.audit[key] !== undefined);
  if (!audit || taaAlarm === undefined || taaStop === undefined) {
    throw new CborError('missingKey', 'policy', 'a whole policy is expected');
  }
  if (policyOid === undefined || sourceOid === undefined || sourceName === undefined) {
    throw new CborError('missingKey', 'policy', 'a whole policy is expected');
  }
  if (confirmBy === undefined) throw new CborError('missingKey', 'policy', 'a whole policy is expected');
  return {
    version,
    audit: change.audit as AuditPolicy,
    taaAlarm,
    taaStop,
    confirmBy,
    policyOid,
    sourceOid,
    sourceName,
    ...(approvals === undefined ? {} : { approvals }),
    ...optionalReportDay(reportDay),
    ...optionalDurations(change),
    ...(change.drillDays === undefined ? {} : { drillDays: change.drillDays }),
    ...(change.tokenAudit === undefined ? {} : { tokenAudit: change.tokenAudit }),
    ...(change.anchors === undefined ? {} : { anchors: change.anchors }),
  };
}

const optionalReportDay = (reportDay: number | undefined): { readonly reportDay?: number } =>
  reportDay === undefined ? {} : { reportDay };

export function encodeAuditPolicy<P extends Partial<AuditPolicy>>(policy: P): Pick<P, keyof AuditPolicy> {
  return Object.fromEntries(auditKeys.map((key) => [key, policy[key]])) as Pick<P, keyof AuditPolicy>;
}

export function encodePolicy(policy: ClusterPolicy): RecordedPolicy {
  const { version, audit, taaAlarm, taaStop, confirmBy, policyOid, sourceOid, sourceName } = policy;
  const required = { version, taaAlarm, taaStop, confirmBy, policyOid, sourceOid, sourceName };
  return { ...encodeChange(policy), ...required, audit: encodeAuditPolicy(audit) };
}

export function encodeChange(change: PolicyChange): RecordedChange {
  return {
    audit: encodeAuditPolicy(change.audit),
    taaAlarm: change.taaAlarm,
    taaStop: change.taaStop,
    confirmBy: change.confirmBy,
    policyOid: change.policyOid,
    sourceOid: change.sourceOid,
    sourceName: change.sourceName,
    approvals: change.approvals && approvalsBody(change.approvals),
    reportDay: change.reportDay,
    suspensionNotice: change.suspensionNotice,
    terminationNotice: change.terminationNotice,
    drillDays: change.drillDays && { ...change.drillDays },
    tokenAudit: change.tokenAudit && { ...change.tokenAudit },
    anchors: change.anchors,
    keyLife: change.keyLife,
  };
}

function readDrillDays(reader: CborReader): DrillDays {
  const { least, most } = DRILL_DAYS;
  const named = drills
    .filter((drill) => reader.has(drill))
    .map((drill) => [drill, reader.uint(drill)] as const);
  if (named.some(([, days]) => days < least || days > most))
    throw new CborError('outOfRange', 'drillDays', `a drill is due again after ${least} to ${most} days`);
  return Object.fromEntries(named);
}

const approvalsBody = ({ permits, routine }: Approvals): RecordedPolicy['approvals'] => ({
  permits: permits && { ...permits },
  routine: routine && { ...routine },
});

const readApprovals = (reader: CborReader): Approvals => ({
  ...(reader.has('permits') ? { permits: reader.map('permits', readApproval) } : {}),
  ...(reader.has('routine') ? { routine: reader.map('routine', readApproval) } : {}),
});

function readApproval(reader: CborReader): Approval {
  const signatures = reader.uint('signatures', MAX_SIGNATURES);
  const roles = reader.array('roles', (value, path) => asOneOf(value, personRoles, path), personRoles.length);
  if (signatures === 0 || (signatures > 1 && roles.length === 0))
    throw new CborError('outOfRange', 'approvals', 'somebody must be able to sign');
  return { signatures, roles };
}

/** Only the lease may be zero, which gives audits that certify without permitting the device to issue. */
function readOptionalDuration<K extends string>(reader: CborReader, key: K): { readonly [P in K]?: DurNs } {
  const value = reader.optionalInt64(key);
  if (value === undefined) return {};
  if (value < (key === 'lease' ? 0n : 1n) || value > MAX_LENGTH) {
    throw new CborError('outOfRange', key, 'a length of time must be positive and at most ten years');
  }
  return { [key]: durNs(value) } as { readonly [P in K]?: DurNs };
}

function readOptionalConfirmBy(reader: CborReader): { readonly confirmBy?: ConfirmBy } {
  const value = reader.optionalText('confirmBy', { max: 16 });
  if (value === undefined) return {};
  if (value !== 'peers' && value !== 'reference') {
    throw new CborError('outOfRange', 'confirmBy', 'peers or reference is expected');
  }
  return { confirmBy: value };
}

function readOptionalText<K extends string>(reader: CborReader, key: K): { readonly [P in K]?: string } {
  const value = reader.optionalText(key, { max: 256 });
  return value === undefined ? {} : ({ [key]: value } as { readonly [P in K]?: string });
}

function requireOid(key: string, value: string | undefined, mayBeEmpty: boolean): void {
  if (value === undefined || isOid(value) || (mayBeEmpty && value === '')) return;
  throw new CborError('outOfRange', key, 'a dotted object identifier is expected');
}
