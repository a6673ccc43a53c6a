/**
 * Builds the entries that a recovery appends to the Raft log after the majority of nodes is lost: two entries of one new term, as if the
 * survivor had been elected in that term. The first is the record of the recovery, which every later member verifies again when it applies
 * it. The second is the configuration with the survivor as the only voter, in effect as soon as it is in the log.
 *
 * Committing these two entries also commits all earlier entries of the survivor, even those that no majority had stored. Entries that only
 * the lost nodes had are lost.
 */

import type { StateMachine } from '#state-machine/api.js';
import { encodeCommand } from '#state-machine/commands/commands.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { decodeMembership, encodeMembership, MAX_RETIRED, type Membership } from '#raft/membership.js';
import { logIndex, nodeId, term, type Entry, type HardState, type Incarnation } from '#raft/types.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { followMembership, membershipTrust } from '#evidence/members/membership-chain.js';
import { initialMembership } from './initial.js';

/** The end of the survivor's log, and the state after applying all of it. */
export interface SurvivorLog {
  readonly stateMachine: StateMachine;
  /** The number of leaves after applying the whole log. */
  readonly size: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly lastTime: bigint;
  readonly hardState: HardState;
}

/** The inputs that the host provides. */
export interface RecoveryRun {
  /** 16 random bytes that name the command. */
  readonly nonce: Uint8Array;
  /** The time according to the host's clock. */
  readonly now: TaiNs;
  readonly verifier: SignatureVerifier;
}

export type RecoveryEntries =
  | { readonly ok: true; readonly hardState: HardState; readonly entries: readonly [Entry, Entry] }
  | { readonly ok: false; readonly reason: string; readonly detail: string };

/**
 * Tries the recovery on the survivor's own state first: what apply refuses is never written.
 */
export function recoveryEntries(
  rest: SurvivorLog,
  file: Uint8Array,
  self: { readonly node: string; readonly incarnation: Incarnation },
  genesis: Genesis,
  { nonce, now, verifier }: RecoveryRun,
): RecoveryEntries {
  const newTerm = term(Math.max(rest.hardState.term, rest.lastTerm) + 1);
  const time = rest.lastTime;
  const entry = (index: number, kind: Entry['kind'], payload: Uint8Array): Entry => ({
    index: logIndex(index),
    term: newTerm,
    time,
    kind,
    payload,
  });
  const { configuration } = rest.stateMachine.membership();
  const before =
    configuration === null ? initialMembership(genesis) : decodeMembership(configuration.payload);
  const record = entry(
    rest.lastIndex + 1,
    'command',
    encodeCommand(self.node, nonce, {
      kind: 'recovery',
      file,
      at: hasFeature(rest.stateMachine.stateMachineVersion(), 'recoveryHolds') ? now : undefined,
    }),
  );
  const alone = entry(
    rest.lastIndex + 2,
    'config',
    encodeMembership(survivorMembership(before, self, siteOf(rest, self.node))),
  );
  const { stateMachine } = rest;
  let size = rest.size;
  for (const given of [toApplicableEntry(record), toApplicableEntry(alone)]) {
    if (given === null) continue;
    const { leaves, events } = stateMachine.apply(given, size);
    const refused = events.find((event) => event.kind === 'refused');
    if (refused !== undefined) return { ok: false, reason: refused.reason, detail: refused.detail };
    size += leaves.length;
  }
  const members = stateMachine.membership().current.members.map(({ id }) => id);
  if (members.length !== 1 || members[0] !== self.node) {
    return {
      ok: false,
      reason: 'RECOVERY_NOT_ALLOWED',
      detail: `the members would be ${members.join(', ')}`,
    };
  }
  // If verifiers cannot follow this membership change, nothing that the cluster publishes afterwards could be verified.
  const followed = followMembership(stateMachine.membershipSteps(size), membershipTrust(genesis), verifier);
  if (!followed.ok) return { ok: false, reason: 'RECOVERY_NOT_ALLOWED', detail: followed.detail };
  const hardState: HardState = { term: newTerm, vote: nodeId(self.node), commit: rest.hardState.commit };
  return { ok: true, hardState, entries: [record, alone] };
}

const siteOf = ({ stateMachine }: SurvivorLog, node: string): string => stateMachine.member(node)?.site ?? '';

/** The membership with the survivor as the only voter. All other participants are retired, so they cannot come back. */
function survivorMembership(
  before: Membership,
  { node, incarnation }: { readonly node: string; readonly incarnation: Incarnation },
  site: string,
): Membership {
  const others = [...before.voters, ...(before.outgoing ?? []), ...before.learners].flatMap((participant) =>
    participant.id === nodeId(node) || participant.incarnation === null
      ? []
      : [{ id: participant.id, incarnation: participant.incarnation }],
  );
  const priority = before.voters.find(({ id }) => id === nodeId(node))?.priority ?? 0;
  return {
    voters: [{ id: nodeId(node), site, incarnation, kind: 'full', priority }],
    outgoing: null,
    learners: [],
    retired: [...before.retired, ...others].slice(-MAX_RETIRED),
  };
}
