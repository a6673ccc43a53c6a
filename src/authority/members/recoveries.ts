/**
 * Applies a recovery after the loss of a majority. src/verify/members/recovery.ts decides whether one member may continue alone. From state
 * machine version 7 on, apply also makes sure that the loss of records lifts no restriction.
 */

import { parse } from '../../base/cbor-reader.js';
import { EVERYBODY } from '../../register/entry.js';
import { NS_PER_S, type TaiNs } from '../../time/types.js';
import { recoveredMembership } from '../../verify/members/membership-chain.js';
import { personNamed } from '../../verify/members/people.js';
import { decodeRecovery, decodeRecoveryOrder, signaturesBody } from '../../verify/members/recovery.js';
import { noteDoubts } from '../doubts.js';
import { currentMembership, policyAt } from './members.js';
import { tell } from '../subscribers/outbox.js';
import type { Recovery } from '../recovery/history.js';
import { holdAll } from '../recovery/hold.js';
import { firstAuditAt, firstNoticeAt, noticeNumber } from '../recovery/numbers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { openIncident } from '../entries/register.js';
import { bearsOnReports } from '../subscribers/reports.js';
import type { Testimony } from '../commands/node-commands.js';
import type { Turn } from '../apply-context.js';
import { endAllWaiting } from '../approval/waiting-orders.js';

/**
 * Records that the cluster continues with one member alone. This is the first entry of the new incarnation, written by
 * `taad recover` while the cluster is stopped. It replaces any change that was pending. The next entry, a configuration
 * with the survivor as the only voter, brings it into force.
 */
export function applyRecovery(
  turn: Turn,
  { file, at }: Extract<Testimony, { kind: 'recovery' }>,
): CommandOutcome {
  const { members, people } = turn.state;
  const read = parse(() => decodeRecovery(file));
  if (!read.ok) return refuse('MALFORMED', `the recovery cannot be read: ${read.error.code}`);
  const { order, signatures } = read.value;
  const before = currentMembership(members);
  const policy = policyAt(members, turn.nextLeaf);
  const standing = { membership: before, policy };
  const made = recoveredMembership(read.value, standing, people.known, turn.deps.verifier);
  if (!made.ok) return refuse('RECOVERY_NOT_ALLOWED', made.detail);
  const signer = personNamed(people.known, order.signer);
  if (signer?.suspended === true) return refuse('SIGNER_SUSPENDED');
  const { act, expires } = decodeRecoveryOrder(order.statement);
  if (act.node !== turn.node || act.lastIndex !== turn.index - 1) {
    return refuse(
      'RECOVERY_NOT_ALLOWED',
      `it is for ${act.node} with a log that ends at entry ${act.lastIndex}, not for ${turn.node} at ${turn.index - 1}`,
    );
  }
  if (turn.state.version >= 7 && at === undefined)
    return refuse('MALFORMED', 'the recovery does not state its time');
  if (at !== undefined && at >= expires) return refuse('EXPIRED');
  const restart = at === undefined ? null : restartAt(turn, at);
  const leaf = turn.record('recovery', {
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
  turn.events.push({ kind: 'membershipChanged' });
  if (restart !== null) restrictAfter(turn, { ...restart, leaf, lostFrom: turn.time });
  noteDoubts(turn, leaf);
  return accept(leaf);
}

type Restart = Pick<Recovery, 'at' | 'firstAudit' | 'firstNotice'>;

/** @param at the time on the survivor's host. Cluster time cannot be used, because it stands still at the last surviving entry */
function restartAt({ state: { recoveries }, genesis, time, nextLeaf }: Turn, at: TaiNs): Restart {
  const age = at - genesis.createdAt;
  return {
    at: at > time ? at : time,
    firstAudit: Math.max(firstAuditAt(age), recoveries.at(-1)?.firstAudit ?? 0),
    firstNotice: Math.max(firstNoticeAt(age), noticeNumber(recoveries, nextLeaf)),
  };
}

function restrictAfter(turn: Turn, recovery: Omit<Recovery, 'incident' | 'isConfirmed'>): void {
  const { leaf, lostFrom: since, at: until } = recovery;
  // The lost records may contain rejections of the waiting orders.
  endAllWaiting(turn, 'RECOVERY');
  holdAll(turn, recovery);
  const incident = openIncident(turn, { cause: 'recovery', leaf, subscribers: [EVERYBODY] });
  turn.state.recoveries = [...turn.state.recoveries, { ...recovery, incident, isConfirmed: false }];
  const facts = { incident: incident === null ? undefined : String(incident), since, until };
  tell(turn, { kind: 'recordsLost', leaf, subscribers: 'all', facts });
  // Cluster time is zero until the first clock has synchronised, and no month is reported before that.
  if (since > 0n)
    bearsOnReports(turn, leaf, { subscriber: '', from: since / NS_PER_S, to: until / NS_PER_S });
}
