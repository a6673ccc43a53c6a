/**
 * Brings an ordered membership change into force with the consensus entry that completes it, which is the same on every node. A published
 * checkpoint then attests the change. A configuration that nobody ordered is recorded as an anomaly and changes nothing here.
 */

import {
  hasOnlySignatures,
  possibleMeasurers,
  readCheckpoint,
  verifyCheckpoint,
} from '#evidence/log/checkpoint.js';
import {
  isVoter,
  memberOf,
  membershipHash,
  votersOf,
  type Member,
  type Membership,
} from '#evidence/members/membership.js';
import type { Configuration } from '../api.js';
import { voidForNode } from '../audits/apply.js';
import {
  currentMembership,
  policyAt,
  targetMembership,
  type MembersState,
  type PendingMembership,
} from './members.js';
import type { RecordFields } from '../records.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';

/** Records a committed configuration. If it completes the ordered change, the new membership is in force from here on. */
export function applyConfiguration(
  context: ApplyContext,
  index: number,
  payload: Uint8Array,
  configuration: Configuration,
): void {
  const { members } = context.state;
  const participants = [...configuration.voters, ...configuration.learners];
  const previousParticipants = [...(members.configuration?.incarnations.keys() ?? [])];
  members.configuration = {
    index,
    payload,
    incarnations: new Map(participants.map(({ id, incarnation }) => [id, incarnation])),
  };
  const fault = unorderedChangeIn(members, configuration, previousParticipants);
  const facts = {
    voters: configuration.voters.map(nodeBody),
    outgoing: configuration.outgoing === null ? null : [...configuration.outgoing],
    learners: configuration.learners.map((learner) => ({ ...nodeBody(learner), kind: learner.kind })),
  };
  if (fault !== null) {
    context.record('membershipAnomaly', facts);
    context.events.push({ kind: 'membershipAnomaly', detail: fault });
  } else if (members.pending !== null && completes(members.pending.target, configuration)) {
    bringIntoForce(context, members.pending, facts);
  } else
    context.record('membershipChanged', {
      ...facts,
      inForce: false,
      version: currentMembership(members).version,
    });
  const { voters, outgoing, learners } = configuration;
  const taken = new Set([...voters, ...learners].map(({ id }) => id).concat(outgoing ?? []));
  members.withdrawn = members.withdrawn.filter(
    ({ id }) => taken.has(id) && memberOf(targetMembership(members), id) === undefined,
  );
  context.events.push({ kind: 'membershipChanged' });
}

const nodeBody = ({
  id,
  incarnation,
}: Configuration['voters'][number]): RecordFields<'membershipAnomaly'>['voters'][number] => ({
  node: id,
  incarnation,
});

function bringIntoForce(
  context: ApplyContext,
  pending: PendingMembership,
  facts: RecordFields<'membershipAnomaly'>,
): void {
  const { order, leaf, target, people, allowed } = pending;
  const { members } = context.state;
  const before = currentMembership(members);
  const inForce = context.record('membershipChanged', {
    ...facts,
    inForce: true,
    version: target.version,
    hash: membershipHash(target),
    order: leaf,
    members: target.members.map(({ id, site, kind }) => ({ node: id, site, kind })),
    quorum: target.quorum,
    distinctSites: target.distinctSites,
  });
  members.changes = [
    ...members.changes,
    { order, membership: target, inForce, attested: null, people, allowed },
  ];
  members.pending = null;
  context.state.people = {
    ...context.state.people,
    appointments: context.state.people.appointments.slice(people.length),
  };
  for (const { id } of before.members) if (memberOf(target, id) === undefined) voidForNode(context, id);
}

/**
 * Why no order covers this configuration, or null.
 * @param previousParticipants Consensus completes a change that it has begun even if the order is withdrawn, so a node that the order added
 * may still become a voter until the leader removes it again
 */
function unorderedChangeIn(
  members: MembersState,
  { voters, outgoing, learners }: Configuration,
  previousParticipants: readonly string[],
): string | null {
  const current = currentMembership(members);
  const target = targetMembership(members);
  const isOrdered = (names: readonly string[]): boolean =>
    sameNames(names, votersOf(current)) || sameNames(names, votersOf(target)) || isWithdrawn(names);
  const isWithdrawn = (names: readonly string[]): boolean =>
    votersOf(current).every(({ id }) => names.includes(id)) &&
    names.every((id) => previousParticipants.includes(id) || memberOf(current, id) !== undefined);
  const names = voters.map(({ id }) => id);
  if (!isOrdered(names)) return `consensus took the voters ${names.join(', ')} without an order`;
  if (outgoing !== null && !isOrdered(outgoing))
    return `consensus left the voters ${outgoing.join(', ')} without an order`;
  const unknownLearner = learners.find(
    ({ id }) => !memberOf(current, id) && !memberOf(target, id) && !previousParticipants.includes(id),
  );
  return unknownLearner === undefined
    ? null
    : `consensus took the learner ${unknownLearner.id} without an order`;
}

function completes(target: Membership, { voters, outgoing, learners }: Configuration): boolean {
  const standbys = learners.filter(({ kind }) => kind === 'standby').map(({ id }) => id);
  return (
    outgoing === null &&
    learners.length === standbys.length &&
    sameNames(
      voters.map(({ id }) => id),
      votersOf(target),
    ) &&
    sameNames(
      standbys,
      target.members.filter((member) => !isVoter(member)),
    )
  );
}

const sameNames = (names: readonly string[], members: readonly Member[]): boolean =>
  names.length === members.length && members.every(({ id }) => names.includes(id));

/** Records a published checkpoint that names the newest membership. From here on, the new members' cosignatures alone are enough. */
export function attestMembership(
  context: ApplyContext,
  { version, note }: Extract<NodeCommand, { kind: 'membershipAttested' }>,
): CommandOutcome {
  const { members } = context.state;
  const last = members.changes.at(-1);
  if (last?.membership.version !== version) return refuse('ATTESTATION_WRONG');
  if (last.attested !== null) return accept(last.attested.leaf);
  const policy = policyAt(members, context.nextLeaf);
  const size = readCheckpoint(note)?.checkpoint.size ?? 0;
  const previousNote = members.changes.at(-2)?.attested?.note;
  const previous = previousNote === undefined ? 0 : (readCheckpoint(previousNote)?.checkpoint.size ?? 0);
  const verdict = verifyCheckpoint(note, policy, context.deps.verifier, possibleMeasurers(policy));
  if (!verdict.ok || size <= last.inForce || size <= previous) return refuse('ATTESTATION_WRONG');
  // The note becomes part of every later receipt, so it must not contain anything else.
  if (!hasOnlySignatures(note, verdict.lines)) return refuse('ATTESTATION_WRONG');
  const leaf = context.record('membershipAttested', { version, size, note });
  members.changes = [...members.changes.slice(0, -1), { ...last, attested: { leaf, note } }];
  context.events.push({ kind: 'membershipChanged' });
  return accept(leaf);
}
