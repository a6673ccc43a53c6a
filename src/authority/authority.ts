/**
 * The replicated state machine: committed commands in; records, events and state out. Apply is a pure function of the
 * state and the entry, so that every node makes the same records and computes the same root.
 *
 * Invariants:
 *
 *  - Apply never throws, whatever the command. The one exception is a state machine version that this program does not
 *    know, because continuing would produce another log.
 *  - A refused command changes nothing; it only adds the record of its refusal.
 *  - A command that is committed twice takes effect once.
 */

import type { LeafIndex } from '../audit/types.js';
import { NS_PER_S, type TaiInterval } from '../time/types.js';
import { sha256 } from '../base/crypto.js';
import type { CheckpointPolicy } from '../verify/log/checkpoint-policy.js';
import type { People } from '../verify/members/people.js';
import type { Genesis } from '../verify/genesis.js';
import type { MembershipStep } from '../verify/members/membership-chain.js';
import type { Applied, AppliedEntry, Authority, MembershipView, WaitingView } from './api.js';
import { auditOfRequest, contentToCertify, expireAudits, judgeFor } from './audits/apply.js';
import { stateDigest } from './members/nodes.js';
import {
  decodeCommand,
  isDelayable,
  mayStandTogether,
  type Command,
  type CommandEnvelope,
  type DecodedCommand,
  type OrderCommand,
  type UnreadableCommand,
} from './commands/commands.js';
import { bornState } from './genesis-state.js';
import { closeMinute } from './commands/denials.js';
import { dispatch, isMember } from './commands/dispatch.js';
import { applyConfiguration } from './members/member-changes.js';
import { isSpent } from './members/revoked-keys.js';
import { everMember, knownMember, memberInForce, policyAt, stepsAt, viewOf } from './members/members.js';
import type { Audit, Device, Judgement, MeasurementFacts } from './model.js';
import { recoveriesIn, unenforcedRecovery } from './recovery/history.js';
import { noticeNumber } from './recovery/numbers.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal, type RefusalReason } from './refusals.js';
import {
  areSealedBy,
  isSealedBy,
  isSealedLately,
  needsSeal,
  openTogether,
  type Together,
} from './commands/seal.js';
import { orderedStop } from './approval/signed-orders.js';
import { decodeState, encodeState } from './state-image.js';
import { newerVersion } from './errors.js';
import { followInterruptions, nextInterruption } from './subscribers/interruptions.js';
import { findAudit, isOnRecord, pendingOf, policyFor, putOnRecord, type State } from './state.js';
import { newestNotices, textKey } from './subscribers/outbox.js';
import { checkOrder, type OrderCheck, type UnsignedOrder } from './orders/dry-run.js';
import { mailboxOf } from './subscribers/subscribers.js';
import { RecordTooLong, Turn, type AuthorityDeps } from './apply-context.js';
import { approvesEndedOrder, waitingAfter, waitingIn } from './approval/waiting-view.js';

export type { AuthorityDeps } from './apply-context.js';

/**
 * The shortest time between two checkpoint boundaries that laboratory records make. Each boundary costs every node a
 * synced file, a signature and the verification of the others' signatures: at one per 50 ms a quarter of a node's
 * processor time, and a benchmark would measure that instead of the log.
 */
const LAB_BOUNDARY_INTERVAL = NS_PER_S;

/**
 * The state machine of a new cluster, and the first leaf of its log.
 * @throws AuthorityError for an unusable policy, or a version that this program does not know
 */
export function birthAuthority(
  genesis: Genesis,
  deps: AuthorityDeps,
): { readonly authority: Authority; readonly leaves: readonly Uint8Array[] } {
  const { state, leaf } = bornState(genesis);
  return { authority: new StateMachine(state, genesis, deps), leaves: [leaf] };
}

/** The state machine as it was when `snapshot` was taken. @throws AuthorityError */
export function restoreAuthority(snapshot: Uint8Array, genesis: Genesis, deps: AuthorityDeps): Authority {
  return new StateMachine(decodeState(snapshot, genesis), genesis, deps);
}

class StateMachine implements Authority {
  readonly #state: State;
  readonly #genesis: Genesis;
  readonly #deps: AuthorityDeps;

  constructor(state: State, genesis: Genesis, deps: AuthorityDeps) {
    this.#state = state;
    this.#genesis = genesis;
    this.#deps = deps;
  }

  apply(entry: AppliedEntry, nextLeaf: LeafIndex): Applied {
    switch (this.#state.version) {
      // One implementation for all: versions differ in the orders that they know
      // (`orderIn`), and where the code compares `state.version`.
      case 5:
      case 6:
      case 7:
        return this.#applyEntry(entry, nextLeaf);
      default:
        throw newerVersion(this.#state.version);
    }
  }

  #applyEntry(entry: AppliedEntry, nextLeaf: LeafIndex): Applied {
    const state = this.#state;
    const several =
      state.version >= 6 && entry.configuration === undefined ? openTogether(entry.payload) : null;
    const isCommand = entry.configuration === undefined && several === null;
    const decoded = isCommand ? decodeCommand(entry.payload, state.version) : null;
    // The snapshot is taken first, because the time of the entry alone can change the state below.
    const before = decoded !== null && recordsDigest(decoded) ? this.snapshot() : null;
    const turn = new Turn(state, this.#genesis, this.#deps, entry, sha256(entry.payload), nextLeaf);
    closeMinute(turn);
    expireAudits(turn);
    followInterruptions(turn);
    const kind =
      several !== null
        ? applyTogether(turn, several)
        : decoded === null
          ? configured(turn, entry)
          : this.#command(turn, decoded, before, nextLeaf);
    return {
      leaves: turn.leaves,
      bodies: turn.bodies,
      boundary: this.#boundary(turn, kind),
      events: turn.events,
      ...(before === null ? {} : { before }),
    };
  }

  /** Applies a command. @returns its kind, as far as `#boundary` distinguishes them */
  #command(
    turn: Turn,
    decoded: DecodedCommand,
    state: Uint8Array | null,
    size: LeafIndex,
  ): 'bulk' | 'checkpoint' | 'other' {
    const { commands } = turn.state;
    const before = turn.leaves.length;
    if (!decoded.ok) {
      refuseUnreadable(turn, decoded.unreadable);
      return 'other';
    }
    const { node, nonce, command, happened } = decoded.envelope;
    turn.node = node;
    turn.happened = happened;
    const fault = faultOfSeal(turn, decoded.envelope);
    const again = fault === null ? this.#recordedBefore(turn, decoded.envelope) : undefined;
    const outcome =
      again !== undefined
        ? accept(again)
        : fault === null
          ? this.#dispatch(turn, command, state, size)
          : refuse(fault);
    if (outcome.ok) {
      if (again === undefined) {
        commands.remember(turn.digest, outcome.leaf);
        if (isDelayable(command.kind)) putOnRecord(turn.state, node, nonce);
      }
      turn.events.push({ kind: 'accepted', nonce, leaf: outcome.leaf });
    } else {
      recordRefusal(turn, nameOf(command), nonce, outcome);
      return 'other';
    }
    if (command.kind === 'checkpoint') return 'checkpoint';
    return command.kind === 'labAppend' && before === 0 ? 'bulk' : 'other';
  }

  #dispatch(turn: Turn, command: Command, state: Uint8Array | null, size: LeafIndex): CommandOutcome {
    if (command.kind !== 'stateDigest' || state === null) return dispatchRecorded(turn, command);
    return isMember(turn) ? stateDigest(turn, state, size) : refuse('NODE_UNKNOWN');
  }

  /**
   * The result of the same command if it was applied before; undefined if it is new. A restriction or fault can be
   * proposed twice with different payloads: at once, and again later as delayed. It is recognised by its nonce, which
   * is remembered for longer.
   */
  #recordedBefore(turn: Turn, { node, nonce, command }: CommandEnvelope): LeafIndex | null | undefined {
    const again = turn.state.commands.leafOf(turn.digest);
    if (again !== undefined) return again;
    return isDelayable(command.kind) && isOnRecord(turn.state, node, nonce) ? null : undefined;
  }

  #boundary(turn: Turn, kind: 'bulk' | 'checkpoint' | 'other'): boolean {
    const state = this.#state;
    state.uncovered += turn.leaves.length;
    if (state.uncovered === 0) return false;
    const due =
      kind === 'bulk'
        ? turn.leaves.length > 0 && turn.time - state.lastBoundary >= LAB_BOUNDARY_INTERVAL
        : kind === 'checkpoint' || turn.leaves.length > 0;
    if (!due) return false;
    state.uncovered = 0;
    state.lastBoundary = turn.time;
    return true;
  }

  snapshot(): Uint8Array {
    return encodeState(this.#state, this.#genesis.clusterId);
  }

  policy(): State['policy'] {
    return this.#state.policy;
  }

  policyFor(device: Device): ReturnType<Authority['policyFor']> {
    return policyFor(this.#state.policy, device);
  }

  interruptions(): ReturnType<Authority['interruptions']> {
    return this.#state.interruptions;
  }

  clockReleases(node: string): ReturnType<Authority['clockReleases']> {
    return this.#state.releases.get(node) ?? [];
  }

  orderedStop(order: OrderCommand, now: TaiInterval): ReturnType<Authority['orderedStop']> {
    return orderedStop(this.#state, this.#genesis, this.#deps.verifier, order, now);
  }

  leap(): ReturnType<Authority['leap']> {
    return this.#state.leap;
  }

  devices(): readonly Device[] {
    return Array.from(this.#state.devices.values(), ({ device }) => device);
  }

  device(id: string): Device | undefined {
    return this.#state.devices.get(id)?.device;
  }

  deviceByIdentity(identity: string): Device | undefined {
    const id = this.#state.identities.get(identity);
    return id === undefined ? undefined : this.device(id);
  }

  pending(node: string): readonly Audit[] {
    return pendingOf(this.#state, (audit) => audit.node === node);
  }

  nextDeadline(): State['nextDeadline'] {
    const [audits, service] = [this.#state.nextDeadline, nextInterruption(this.#state)];
    return audits === null || (service !== null && service < audits) ? service : audits;
  }

  audit(device: string, sequence: number): Audit | undefined {
    return findAudit(this.#state, device, sequence);
  }

  auditOfRequest(device: string, session: Uint8Array, request: number): Audit | undefined {
    return auditOfRequest(this.#state, device, session, request);
  }

  uncovered(): number {
    return this.#state.uncovered;
  }

  judge(facts: MeasurementFacts): Judgement | null {
    const entry = this.#state.devices.get(facts.device);
    return entry === undefined ? null : judgeFor(this.#state, entry, facts);
  }

  toBeSigned(audit: Audit): Uint8Array | null {
    const content = this.#content(audit);
    const certificate = this.#issuingCertificate(audit);
    return content === null || certificate === null
      ? null
      : this.#deps.statements.toBeSigned(content, certificate);
  }

  assemble(audit: Audit, signature: Uint8Array): Uint8Array {
    const content = this.#content(audit);
    const certificate = this.#issuingCertificate(audit);
    if (content === null || certificate === null) {
      throw new Error(`audit ${audit.sequence} of ${audit.device} makes no statement; it is to be voided`);
    }
    return this.#deps.statements.assemble(content, certificate, signature);
  }

  mailbox(subscriber: string): ReturnType<Authority['mailbox']> {
    return mailboxOf(this.#state.outbox, subscriber);
  }

  noticeText(...which: Parameters<Authority['noticeText']>): Uint8Array | null {
    return this.#state.outbox.texts.get(textKey(...which)) ?? null;
  }

  subscribers(): ReturnType<Authority['subscribers']> {
    return this.#state.outbox.subscribers;
  }

  notices(subscriber: string | null, most: number): ReturnType<Authority['notices']> {
    return newestNotices(this.#state.outbox, subscriber, most);
  }

  noticeNumber(leaf: LeafIndex): number {
    return noticeNumber(this.#state.recoveries, leaf);
  }

  recoveries(): ReturnType<Authority['recoveries']> {
    return recoveriesIn(this.#state);
  }

  unenforcedRecovery(): LeafIndex | null {
    return unenforcedRecovery(this.#state);
  }

  approvesEndedOrder(statement: Uint8Array): boolean {
    return approvesEndedOrder(this.#state, statement);
  }

  stateMachineVersion(): number {
    return this.#state.version;
  }

  programOf(node: string): ReturnType<Authority['programOf']> {
    return this.#state.nodes.get(node);
  }

  people(): People {
    return this.#state.people.known;
  }

  doubts(): State['doubts'] {
    return this.#state.doubts;
  }

  backups(): State['backups'] {
    return this.#state.backups;
  }

  reports(): State['reports'] {
    return this.#state.reports;
  }

  register(): State['register'] {
    return this.#state.register;
  }

  waitingOrders(): readonly WaitingView[] {
    return waitingIn(this.#state);
  }

  waitingAfter(statement: Uint8Array): WaitingView | null {
    return waitingAfter(this.#state, statement);
  }

  checkOrder(order: UnsignedOrder): OrderCheck {
    return checkOrder(this.#state, this.#genesis, this.#deps, order);
  }

  isSpent(spki: Uint8Array): boolean {
    return isSpent(this.#state, spki);
  }

  keysToDestroy(node: string): readonly string[] {
    return [...this.#state.spentKeys].flatMap(([digest, { heldBy }]) => (heldBy === node ? [digest] : []));
  }

  membership(): MembershipView {
    return viewOf(this.#state.members);
  }

  member(id: string): ReturnType<Authority['member']> {
    return everMember(this.#state, id);
  }

  checkpointPolicy(size: number): CheckpointPolicy {
    return policyAt(this.#state.members, size);
  }

  membershipSteps(size: number): readonly MembershipStep[] {
    return stepsAt(this.#state.members, size);
  }

  #content(audit: Audit): Uint8Array | null {
    return contentToCertify(this.#state, this.#genesis, audit, this.#deps.statements);
  }

  #issuingCertificate(audit: Audit): Uint8Array | null {
    return memberInForce(this.#state, audit.node)?.issuingCertificate ?? null;
  }
}

/** Why the node's signature on a command is not accepted, or null. Non-members are refused later, with their own reason. */
function faultOfSeal({ state, deps, index }: Turn, envelope: CommandEnvelope): RefusalReason | null {
  const { node, command, happened, opened } = envelope;
  if (!needsSeal(command.kind, happened !== undefined)) return null;
  const member = knownMember(state, node);
  if (member === undefined) return null;
  if (!isSealedBy(opened, member.logKey, deps.verifier)) return 'NOT_SIGNED_BY_NODE';
  return isSealedLately(opened, index) ? null : 'SEAL_OUTDATED';
}

/**
 * Applies a signed batch of one node's commands. Each command has its own outcome, and a refused one does not affect the others. The batch
 * is remembered as a whole and a duplicate is ignored, because the proposers got their answers the first time.
 */
function applyTogether(turn: Turn, several: Together): 'other' {
  const { state } = turn;
  if (state.commands.leafOf(turn.digest) !== undefined) return 'other';
  let sealedBy: string | null = null;
  let fault: RefusalReason | null = null;
  for (const payload of several.payloads) {
    const decoded = decodeCommand(payload, state.version);
    if (!decoded.ok) {
      refuseUnreadable(turn, decoded.unreadable);
      continue;
    }
    const { node, nonce, command, happened } = decoded.envelope;
    turn.node = node;
    if (sealedBy === null) {
      sealedBy = node;
      fault = faultOfCommonSeal(turn, several);
    }
    const isAlone = happened !== undefined || !mayStandTogether(command.kind);
    const refusal = node !== sealedBy ? 'NOT_SIGNED_BY_NODE' : isAlone ? 'MALFORMED' : fault;
    const outcome = refusal === null ? dispatchRecorded(turn, command) : refuse(refusal);
    if (outcome.ok) turn.events.push({ kind: 'accepted', nonce, leaf: outcome.leaf });
    else recordRefusal(turn, nameOf(command), nonce, outcome);
  }
  if (sealedBy !== null && fault === null) state.commands.remember(turn.digest, null);
  return 'other';
}

/** Like `checkNodeSignature`, for a batch. */
function faultOfCommonSeal({ state, deps, index, node }: Turn, several: Together): RefusalReason | null {
  const member = knownMember(state, node);
  if (member === undefined) return null;
  if (!areSealedBy(several, member.logKey, deps.verifier)) return 'NOT_SIGNED_BY_NODE';
  return isSealedLately(several, index) ? null : 'SEAL_OUTDATED';
}

function configured(turn: Turn, { index, payload, configuration }: AppliedEntry): 'other' {
  if (configuration !== undefined) applyConfiguration(turn, index, payload, configuration);
  return 'other';
}

const recordsDigest = (decoded: DecodedCommand): boolean =>
  decoded.ok && decoded.envelope.command.kind === 'stateDigest';

/** An order that is refused here is not remembered as used. That is safe, because its record will always be too long. */
function dispatchRecorded(turn: Turn, command: Command): CommandOutcome {
  try {
    return dispatch(turn, command);
  } catch (error) {
    if (error instanceof RecordTooLong) return refuse('MALFORMED', error.message);
    throw error;
  }
}

const nameOf = (command: Command): string => command.kind;

function refuseUnreadable(turn: Turn, { node, nonce, kind, error }: UnreadableCommand): void {
  const refusal = refuse(
    'MALFORMED',
    `the command cannot be read: ${error.code} at ${printable(error.where)}`,
  );
  turn.node = printable(node);
  recordRefusal(turn, kind, nonce, refusal);
}

/** The detail text goes only to the proposer. If it were recorded, a release that words it differently would produce another tree. */
function recordRefusal(
  turn: Turn,
  command: string,
  nonce: Uint8Array,
  { reason, detail }: CommandRefusal,
): void {
  turn.record('refused', { command, reason });
  turn.events.push({ kind: 'refused', nonce, reason, detail });
}

/** Reduces a name from an unreadable payload to characters that are safe to display. */
const printable = (text: string): string => text.slice(0, 100).replace(/[^\x21-\x7e]/g, '?');
