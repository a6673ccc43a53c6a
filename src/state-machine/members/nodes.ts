/** Applies the commands in which nodes report on themselves and their clocks. */

import { sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import { personNamed } from '#evidence/members/people.js';
import { voidForClock, voidForRun } from '../audits/apply.js';
import { updateDoubts } from '../doubts.js';
import { nodeReportBody } from './node-report.js';
import { doubtRunningOutage, outageAfterTransition, referenceSampled } from './outages.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { clockStateChanged, serviceMayHaveResumed, serviceMayHaveStopped } from '../subscribers/alerts.js';
import type { ApplyContext } from '../apply-context.js';
import type { NodeCommand } from '../commands/node-commands.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

export function nodeStarted(context: ApplyContext, command: Of<'nodeStarted'>): CommandOutcome {
  const { run, version, supports } = command;
  const leaf = context.record('nodeStarted', { ...command, kind: undefined });
  context.state.nodes.set(context.node, { run, version, supports });
  voidForRun(context, run);
  return accept(leaf);
}

/** Anybody with a certificate of the cluster may read the log; `registered` says whether the reader is a registered person. */
export function logRead(context: ApplyContext, command: Of<'logRead'>): CommandOutcome {
  const { identity } = command;
  const name = identity.slice(identity.lastIndexOf('/') + 1);
  const registered = personNamed(context.state.people.known, name) !== undefined;
  return accept(context.record('logRead', { ...command, kind: undefined, registered }));
}

export const nodeStopping = (context: ApplyContext, command: Of<'nodeStopping'>): CommandOutcome =>
  accept(context.record('nodeStopping', { ...command, kind: undefined }));

export const nodeReport = (context: ApplyContext, { report }: Of<'nodeReport'>): CommandOutcome =>
  accept(context.record('nodeReport', nodeReportBody(report)));

/** A clock that restarts or is disrupted is usually back before any lease ends. One that has outgrown its limit has stopped until it serves. */
const isLastingStop = ({ from, to, reason }: Of<'clockTransition'>): boolean =>
  to === 'outOfTolerance' ||
  to === 'quarantined' ||
  reason === 'disputed' ||
  (from === 'outOfTolerance' && to === 'acquiring');

export function clockTransition(context: ApplyContext, command: Of<'clockTransition'>): CommandOutcome {
  const { to } = command;
  const leaf = context.record('clockTransition', { ...command, kind: undefined, ...context.delay });
  voidForClock(context, to);
  clockStateChanged(context, to, leaf);
  updateDoubts(context, leaf);
  outageAfterTransition(context, command, leaf);
  if (isLastingStop(command)) serviceMayHaveStopped(context, leaf);
  else serviceMayHaveResumed(context, leaf, command);
  return accept(leaf);
}

/**
 * Records TAA − source, which is TAA − UTC(NICT) if the source is a reference. `level` says which limit of the policy
 * is exceeded. For a reference, that is by the uncertainty of the clock if that is stated, otherwise by the largest
 * difference that this comparison allows. For a monitor, it is by the difference that is proved: a long path says
 * nothing against the clock. A frequency standard does not give the time, so its offset exceeds no limit.
 */
export function clockComparison(context: ApplyContext, command: Of<'clockComparison'>): CommandOutcome {
  const { taaAlarm, taaStop } = context.state.policy;
  const { offset, uncertainty, role, halfWidth } = command;
  const distance = offset < 0n ? 0n - offset : offset;
  const [proved, possible] = [distance - uncertainty, distance + uncertainty];
  const ofMonitor = hasFeature(context.state.version, 'provedLevels') ? proved : possible;
  const size = role === 'reference' ? (halfWidth ?? possible) : ofMonitor;
  const level = role === 'standard' ? 'ok' : size > taaStop ? 'stop' : size > taaAlarm ? 'alarm' : 'ok';
  const leaf = context.record('clockComparison', { ...command, kind: undefined, level });
  referenceSampled(context, command);
  serviceMayHaveResumed(context, leaf);
  return accept(leaf);
}

export function clockAnomaly(context: ApplyContext, command: Of<'clockAnomaly'>): CommandOutcome {
  const leaf = context.record('clockAnomaly', { ...command, kind: undefined, ...context.delay });
  if (command.code === 'standardDisproved') doubtRunningOutage(context, leaf);
  if (command.code === 'referenceJumped') serviceMayHaveStopped(context, leaf);
  return accept(leaf);
}

export const diverged = (context: ApplyContext, command: Of<'diverged'>): CommandOutcome =>
  accept(context.record('diverged', { ...command, kind: undefined, ...context.delay }));

/** @param state the encoded state from before this entry, when the tree had `size` leaves */
export function stateDigest(context: ApplyContext, state: Uint8Array, size: number): CommandOutcome {
  const { version } = context.state;
  return accept(
    context.record('stateDigest', {
      size,
      state: sha256(state),
      stateMachineVersion: version,
      term: context.term,
    }),
  );
}

export function forkEvidence(
  context: ApplyContext,
  { detail, evidence }: Of<'forkEvidence'>,
): CommandOutcome {
  const body = context.detached(evidence);
  const leaf = context.record('forkEvidence', { detail, evidence: body.hash, ...context.delay });
  context.bodies.push(body);
  return accept(leaf);
}

export function labAppend(context: ApplyContext, { items }: Of<'labAppend'>): CommandOutcome {
  if (!context.genesis.lab) return refuse('NOT_LABORATORY');
  return accept(items.length === 0 ? null : context.recordLabItems(items));
}

/** Records a node's leap-second check, and whether the node uses the approved list. A node with another list does not issue (src/node/core). */
export function leapCheck(context: ApplyContext, check: Of<'leapCheck'>): CommandOutcome {
  const approved = context.state.leap.table;
  // Null before the first approval, while every node uses its built-in table.
  const isApproved = approved === null ? null : approved.hash === check.table;
  return accept(context.record('leapCheck', { ...check, kind: undefined, approved: isApproved }));
}

export const storageDamage = (context: ApplyContext, command: Of<'storageDamage'>): CommandOutcome =>
  accept(context.record('storageDamage', { ...command, kind: undefined }));
