/** Applies the commands in which nodes report on themselves and their clocks. */

import { sha256 } from '../../base/crypto.js';
import { personNamed } from '../../verify/members/people.js';
import { voidForClock, voidForRun } from '../audits/apply.js';
import { noteDoubts } from '../doubts.js';
import { nodeReportBody } from './node-report.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import type { Testimony } from '../commands/node-commands.js';
import { clockBecame } from '../subscribers/alerts.js';
import type { Turn } from '../apply-context.js';

type Of<K extends Testimony['kind']> = Extract<Testimony, { kind: K }>;

export function nodeStarted(turn: Turn, command: Of<'nodeStarted'>): CommandOutcome {
  const { run, version, supports, ended } = command;
  const leaf = turn.record('nodeStarted', { run, version, supports, ended });
  turn.state.nodes.set(turn.node, { run, version, supports });
  voidForRun(turn, run);
  return accept(leaf);
}

/** Anybody with a certificate of the cluster may read the log; `registered` says whether the reader is a registered person. */
export function logRead(turn: Turn, { identity, count, address }: Of<'logRead'>): CommandOutcome {
  const name = identity.slice(identity.lastIndexOf('/') + 1);
  const registered = personNamed(turn.state.people.known, name) !== undefined;
  return accept(turn.record('logRead', { identity, registered, count, address }));
}

export const nodeStopping = (turn: Turn, { run }: Of<'nodeStopping'>): CommandOutcome =>
  accept(turn.record('nodeStopping', { run }));

export const nodeReport = (turn: Turn, { report }: Of<'nodeReport'>): CommandOutcome =>
  accept(turn.record('nodeReport', nodeReportBody(report)));

export function clockTransition(turn: Turn, command: Of<'clockTransition'>): CommandOutcome {
  const { from, to, reason, detail, clock } = command;
  const leaf = turn.record('clockTransition', {
    from,
    to,
    reason,
    detail,
    clock: { ...clock },
    ...turn.delay,
  });
  voidForClock(turn, to);
  clockBecame(turn, to, leaf);
  noteDoubts(turn, leaf);
  return accept(leaf);
}

/**
 * Records TAA − source, which is TAA − UTC(NICT) if the source is a reference. `level` says which limit of the policy
 * is exceeded: by the uncertainty of the clock if that is stated, otherwise by the largest difference that this
 * comparison allows.
 */
export function clockComparison(turn: Turn, command: Of<'clockComparison'>): CommandOutcome {
  const { taaAlarm, taaStop } = turn.state.policy;
  const { offset, uncertainty, role, halfWidth } = command;
  const compared = (offset < 0n ? 0n - offset : offset) + uncertainty;
  const size = role === 'reference' ? (halfWidth ?? compared) : compared;
  const level = size > taaStop ? 'stop' : size > taaAlarm ? 'alarm' : 'ok';
  return accept(turn.record('clockComparison', { ...command, kind: undefined, level }));
}

export const clockAnomaly = (turn: Turn, { code, source, detail }: Of<'clockAnomaly'>): CommandOutcome =>
  accept(turn.record('clockAnomaly', { code, source, detail, ...turn.delay }));

export const diverged = (turn: Turn, { detail }: Of<'diverged'>): CommandOutcome =>
  accept(turn.record('diverged', { detail, ...turn.delay }));

/** @param state the encoded state from before this entry, when the tree had `size` leaves */
export function stateDigest(turn: Turn, state: Uint8Array, size: number): CommandOutcome {
  const { version } = turn.state;
  return accept(
    turn.record('stateDigest', { size, state: sha256(state), stateMachineVersion: version, term: turn.term }),
  );
}

export function forkEvidence(turn: Turn, { detail, evidence }: Of<'forkEvidence'>): CommandOutcome {
  const body = turn.detached(evidence);
  const leaf = turn.record('forkEvidence', { detail, evidence: body.hash, ...turn.delay });
  turn.bodies.push(body);
  return accept(leaf);
}

export function labAppend(turn: Turn, { items }: Of<'labAppend'>): CommandOutcome {
  if (!turn.genesis.lab) return refuse('NOT_LABORATORY');
  return accept(items.length === 0 ? null : turn.recordLabItems(items));
}
