/** Derives the reasons why a node does not do all of its work from the current state of its components and its clock. */

import type { StateMachine } from '#state-machine/api.js';
import type { ClockReading } from '#base/time/types.js';
import { isVoter, memberOf } from '#evidence/members/membership.js';
import type { Refusal } from '#platform/wire/messages.js';
import { clockRefusal, issuerRefusal, leapRefusal } from '../sessions/admission.js';
import { LEAP_TABLE_NOT_APPROVED } from '../cluster-time/leap-table-monitor.js';
import { aloneRefusal } from '../recovery/survivor.js';
import type { NodeContext } from '../components.js';
import type { ServiceScope } from '#state-machine/subscribers/interruption-state.js';
import type { ImpairmentDetail } from './condition.js';

/** The reason codes; empty for a healthy node. `/readyz`, the health service, `taactl status` and the metrics all show them. */
export function impairmentsOf(node: NodeContext): readonly string[] {
  const { env, condition, components } = node;
  if (condition.unable !== null) return [condition.unable.reason];
  const { raft, members, caughtUp } = components();
  const reasons = new Set([...condition.reasons(), ...members.unready()]);
  if (raft.status().leader === null) reasons.add('NO_QUORUM');
  else if (!caughtUp.isReached || !hasEnoughRecords(node)) reasons.add('CATCHING_UP');
  // A witness or a standby needs no clock to be healthy.
  const refusal = isFullMember(node) ? measuringRefusal(node, env.clockReading()) : null;
  for (const found of [refusal, node.signer.refusal(), aloneRefusal(components().stateMachine)])
    if (found !== null) reasons.add(found.reason);
  return [...reasons].sort();
}

/** A voter works without its old records, but holding them is all that a standby does. */
function hasEnoughRecords({ options, components }: NodeContext): boolean {
  const { stateMachine, catchUp } = components();
  const member = memberOf(stateMachine.membership().current, options.node);
  return member !== undefined && isVoter(member) ? catchUp.hasEssentials : catchUp.ledgerComplete;
}

/** What was found and what to do, for each impairment that has such a sentence. Each sentence begins with its reason. */
export function impairmentDetailsOf({
  condition,
  components,
  signer,
}: NodeContext): readonly ImpairmentDetail[] {
  const found = [signer.refusal(), aloneRefusal(components().stateMachine)].filter((each) => each !== null);
  return [...condition.details(), ...found].map(({ reason, detail }) => ({
    reason,
    detail: `${reason}: ${detail}`,
  }));
}

/** Whether this node is a full member, which audits clients and issues certificates. */
export const isFullMember = ({ options, components }: NodeContext): boolean =>
  memberOf(components().stateMachine.membership().current, options.node)?.kind === 'full';

/** Why this node can measure nothing now; null when it can. */
export function measuringRefusal(node: NodeContext, reading: ClockReading): Refusal | null {
  const { options, condition, leapMonitor, components } = node;
  if (condition.unable !== null) return condition.unable;
  if (condition.diverged) return { reason: 'LEDGER_DIVERGED', detail: 'this node runs only for inspection' };
  const { stateMachine, members } = components();
  const [notAMember] = members.unready();
  if (notAMember !== undefined) {
    return { reason: notAMember, detail: 'this node is not an active member; connect to another' };
  }
  const member = memberOf(stateMachine.membership().current, options.node);
  if (member?.kind !== 'full')
    return { reason: 'NOT_A_MEMBER', detail: 'this node does not audit TSAs; connect to another' };
  if (stateMachine.interruptions().some(({ scope, hasBegun }) => hasBegun && isAt(scope, member.site)))
    return {
      reason: 'SERVICE_SUSPENDED',
      detail: 'the service of this site is interrupted; connect to another',
    };
  if (leapMonitor.differs(stateMachine)) return LEAP_TABLE_NOT_APPROVED;
  const keyless = node.signer.refusal() ?? keyRefusal(node, member.issuingKey);
  if (keyless !== null) return keyless;
  const { taaStop, audit } = stateMachine.policy();
  const untrusted = clockRefusal(reading, taaStop);
  if (untrusted !== null) return untrusted;
  const { notAfter } = options.statements.validity(member.issuingCertificate);
  return (
    issuerRefusal(reading, notAfter, audit.voidAfter) ??
    leapRefusal(reading, reading.leap === 'infoStale' ? longestLease(stateMachine) : 0n)
  );
}

function keyRefusal({ env, components }: NodeContext, issuingKey: Uint8Array): Refusal | null {
  const reason = 'NO_ISSUING_KEY';
  if (components().stateMachine.isKeyRetired(issuingKey))
    return { reason, detail: 'the key with which this node signs was reported as compromised' };
  return env.signer.issuesWith?.(issuingKey) === false
    ? { reason, detail: 'this node does not have the issuing key that is in force' }
    : null;
}

const isAt = ({ of, name }: ServiceScope, site: string): boolean => of === 'site' && name === site;

/** The longest lease of any device: a measurement made now may permit issuing for that long. */
const longestLease = (stateMachine: StateMachine): bigint =>
  stateMachine.devices().reduce((longest: bigint, device) => {
    const { lease } = stateMachine.policyFor(device);
    return lease > longest ? lease : longest;
  }, 0n);
