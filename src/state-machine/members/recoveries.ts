/**
 * Applies a recovery after the loss of a majority. src/evidence/members/recovery.ts decides whether one member may continue alone. From state
 * machine version 7 on, apply also makes sure that the loss of records lifts no restriction.
 */

import { parse } from '#base/cbor-reader.js';
import { EVERYBODY } from '../register/entry.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { recoveredMembership } from '#evidence/members/membership-chain.js';
import { personNamed } from '#evidence/members/people.js';
import { decodeRecovery, decodeRecoveryOrder, signaturesBody } from '#evidence/members/recovery.js';
import { updateDoubts } from '../doubts.js';
import { currentMembership, policyAt } from './members.js';
import { notify } from '../subscribers/outbox.js';
import type { Recovery } from '../recovery/history.js';
import { holdAll } from '../recovery/hold.js';
import { firstAuditAt, firstNoticeAt, noticeNumber } from '../recovery/numbers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { openIncident } from '../entries/register.js';
import { markReportsAffected } from '../subscribers/reports.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';
import { endAllWaiting } from '../approval/waiting-orders.js';

/**
 * Records that the cluster continues with one member alone. This is the first entry of the new incarnation, written by
 * `taad recover` while the cluster is stopped. It replaces any change that was pending. The next entry, a configuration
 * with the survivor as the only voter, brings it into force.
 */
export function applyRecovery(
  context: ApplyContext,
  { file, at }: Extract<NodeCommand, { kind: 'recovery' }>,
): CommandOutcome {
  const { members, people } = context.state;
  const read = parse(() => decodeRecovery(file));
  if (!read.ok) return refuse('MALFORMED', `the recovery cannot be read: ${read.error.code}`);
  const { order, signatures } = read.value;
  const before = currentMembership(members);
  const policy = policyAt(members, context.nextLeaf);
  const current = { membership: before, policy };
  const made = recoveredMembership(read.value, current, people.known, context.deps.verifier);
  if (!made.ok) return refuse('RECOVERY_NOT_ALLOWED', made.detail);
  const signer = personNamed(people.known, order.signer);
  if (signer?.suspended === true) return refuse('SIGNER_SUSPENDED');
  const { act, expires } = decodeRecoveryOrder(order.statement);
  if (act.node !== context.node || act.lastIndex !== context.index - 1) {
    return refuse(
      'RECOVERY_NOT_ALLOWED',
      `it is for ${act.node} with a log that ends at entry ${act.lastIndex}, not for ${context.node} at ${context.index - 1}`,
    );
  }
  if (hasFeature(context.state.version, 'recoveryHolds') && at === undefined)
    return refuse('MALFORMED', 'the recovery does not state its time');
  if (at !== undefined && at >= expires) return refuse('EXPIRED');
  const restart = at === undefined ? null : restartAt(context, at);
  const leaf = context.record('recovery', {
    survivor: act.node,
    directory: act.incarnation,
    lastIndex: act.lastIndex,
    lastTerm: act.lastTerm,
    reason: act.reason,
    lost: before.members.flatMap(({ id }) => (id === act.node ? [] : [id])),
    version: made.membership.version,
    ...order,
    allowed: signaturesBody(signatures),
    ...restart,
  });
  members.pending = {
    order,
    leaf,
    target: made.membership,
    people: people.appointments,
    allowed: signatures,
  };
  context.events.push({ kind: 'membershipChanged' });
  if (restart !== null) restrictAfterRecovery(context, { ...restart, leaf, lostFrom: context.time });
  updateDoubts(context, leaf);
  return accept(leaf);
}

type Restart = Pick<Recovery, 'at' | 'firstAudit' | 'firstNotice'>;

/** @param at the time on the survivor's host. Cluster time cannot be used, because it stands still at the last surviving entry */
function restartAt({ state: { recoveries }, genesis, time, nextLeaf }: ApplyContext, at: TaiNs): Restart {
  const age = at - genesis.createdAt;
  return {
    at: at > time ? at : time,
    firstAudit: Math.max(firstAuditAt(age), recoveries.at(-1)?.firstAudit ?? 0),
    firstNotice: Math.max(firstNoticeAt(age), noticeNumber(recoveries, nextLeaf)),
  };
}

function restrictAfterRecovery(
  context: ApplyContext,
  recovery: Omit<Recovery, 'incident' | 'isConfirmed'>,
): void {
  const { leaf, lostFrom: since, at: until } = recovery;
  // The lost records may contain rejections of the waiting orders.
  endAllWaiting(context, 'RECOVERY');
  holdAll(context, recovery);
  const incident = openIncident(context, { cause: 'recovery', leaf, subscribers: [EVERYBODY] });
  context.state.recoveries = [...context.state.recoveries, { ...recovery, incident, isConfirmed: false }];
  const facts = { incident: incident === null ? undefined : String(incident), since, until };
  notify(context, { kind: 'recordsLost', leaf, subscribers: 'all', facts });
  // Cluster time is zero until the first clock has synchronised, and no month is reported before that.
  if (since > 0n)
    markReportsAffected(context, leaf, { subscriber: '', from: since / NS_PER_S, to: until / NS_PER_S });
}
