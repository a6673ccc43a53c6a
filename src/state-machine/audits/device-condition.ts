/** The present condition of an audited device. Metrics, the console, `taactl client list` and the compliance table all take it from here. */

import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import type { StateMachine } from '../api.js';
import type { Device, Judgement } from '../model.js';
import type { DeviceCondition } from './conditions.js';

/** A summary of the few recent audits of a device that the cluster remembers. */
export interface LastResults {
  /** The newest certified audit, and the cluster time of its measurement. */
  readonly certified: { readonly sequence: number; readonly at: bigint; readonly lease: bigint } | null;
  /** Whether a later audit failed. */
  readonly failed: boolean;
}

/** What the condition follows from. A client fills it from a node's answer. Times are TAI ns. */
export interface ConditionFacts extends LastResults {
  readonly keys: readonly { readonly suspended: boolean; readonly compromised?: boolean | undefined }[];
  readonly held: boolean;
  readonly stopped: boolean;
  readonly byToken: boolean;
  /** Zero if it is not known. */
  readonly interval: bigint;
  readonly lastSequence: number;
  readonly lastVerdict: Judgement['verdict'] | null;
  readonly lastReason: string;
  /** Null if there was no audit. */
  readonly lastAuditAt: bigint | null;
}

/** A device is silent once this many audits in a row are missing, and its lease has ended. */
const MISSED_AUDITS = 3n;

/** @param isCurrent false if the facts come from nodes that may have missed newer audits */
export function conditionOf(facts: ConditionFacts, now: bigint, isCurrent = true): DeviceCondition {
  const { keys, byToken } = facts;
  // This comes first, because lifting a stop or a hold would not bring such a device back.
  if (keys.length > 0 && keys.every(({ compromised }) => compromised)) return 'compromised';
  if (facts.held) return 'held';
  if (facts.stopped) return 'stopped';
  if (!byToken && keys.every(({ suspended }) => suspended)) return 'suspended';
  if (facts.lastSequence === 0) return 'new';
  if (facts.failed || facts.lastVerdict === 'fail') return 'failed';
  const condition = byToken ? conditionByToken(facts, now) : conditionByLease(facts, now);
  return !isCurrent && ['silent', 'expired', 'uncertified'].includes(condition) ? 'outdated' : condition;
}

function conditionByLease(
  { certified, lastAuditAt, lastVerdict, interval }: ConditionFacts,
  now: bigint,
): DeviceCondition {
  if (certified !== null && certified.lease > 0n && now <= certified.at + certified.lease) return 'certified';
  const isOld = (at: bigint): boolean => interval > 0n && now - at > MISSED_AUDITS * interval;
  if (lastAuditAt !== null && isOld(lastAuditAt)) return 'silent';
  if (certified?.lease === 0n && !isOld(certified.at)) return 'audited';
  return certified === null && lastVerdict === 'pass' ? 'unknown' : 'expired';
}

/** Without a lease, a certificate counts for as long as the next one could still vouch for the time between. */
function conditionByToken(facts: ConditionFacts, now: bigint): DeviceCondition {
  if (facts.lastReason === 'TSA_WRONG_SIGNER') return 'wrongSigner';
  if (facts.lastReason.startsWith('TSA_')) return 'noToken';
  // The first audit may have passed and still be waiting for its certificate.
  const isFirstPass = facts.lastSequence === 1 && facts.lastVerdict === 'pass';
  const passed = (isFirstPass ? facts.lastAuditAt : facts.certified?.at) ?? 0n;
  return now - passed <= MAX_INTERVALS_APART * facts.interval ? 'withoutInterlock' : 'uncertified';
}

/** Whether a current certificate vouches for the device's clock. An audit that got no token does not end one. */
export function isCertified(facts: ConditionFacts, now: bigint): boolean {
  const condition = conditionOf(facts, now);
  if (condition === 'noToken') return isCertified({ ...facts, lastReason: '' }, now);
  return ['certified', 'audited', 'withoutInterlock'].includes(condition);
}

export function conditionFactsOf(
  stateMachine: Pick<StateMachine, 'audit' | 'policyFor'>,
  device: Device,
  results = lastResultsOf(stateMachine, device),
): ConditionFacts {
  const last = stateMachine.audit(device.id, device.lastSequence);
  return {
    ...results,
    keys: device.credentials.map(({ suspended, compromised }) => ({ suspended, compromised })),
    held: device.held !== undefined,
    stopped: device.stop !== null,
    byToken: device.tokenAudit !== undefined,
    interval: stateMachine.policyFor(device).interval,
    lastSequence: device.lastSequence,
    lastVerdict: last?.judgement.verdict ?? null,
    lastReason: last?.judgement.reason ?? '',
    lastAuditAt: last === undefined ? null : last.deadline - last.policy.voidAfter,
  };
}

/** @param logSize certificates beyond so many records do not count */
export function lastResultsOf(
  stateMachine: Pick<StateMachine, 'audit'>,
  { id, lastSequence }: Device,
  logSize = Infinity,
): LastResults {
  let failed = false;
  for (let sequence = lastSequence; sequence > 0; sequence--) {
    const audit = stateMachine.audit(id, sequence);
    // The audits that the cluster remembers span more than one lease, so older ones do not matter.
    if (audit === undefined) break;
    const { outcome, deadline, policy } = audit;
    if (outcome?.kind === 'certified' && outcome.leaf < logSize)
      return { certified: { sequence, at: deadline - policy.voidAfter, lease: policy.lease }, failed };
    failed ||= outcome?.kind === 'failed';
  }
  return { certified: null, failed };
}
