/**
 * The rules that all nodes of a cluster share. Raft gives every node the same committed entries in the same
 * order, and the node passes each entry to `apply`. An entry usually holds a *command*: a person's signed
 * order, or something that a node observed, such as a measurement. `apply` updates the state (./state.ts),
 * and returns the records for the audit log and the events to which the node reacts.
 *
 * The result depends only on the state and the entry, so every node writes the same records and computes the
 * same Merkle root. The other methods only read the state, and ./api.ts describes them.
 *
 * Invariants:
 * - `apply` never throws, whatever the command. The one exception is a state machine version that this
 *   program does not know, because continuing would produce another log. Any other throw is a bug, and
 *   becomes an `ApplyFailure`.
 * - A refused command changes nothing; it only adds the record of its refusal.
 * - A command that is committed twice takes effect once. That can happen when a node proposes a command again
 *   after a change of leader.
 */

import { hasFeature } from '#evidence/features.js';
import { dueCoverage, type DueCoverage } from './subscribers/coverage.js';
import type { UnitKey } from '#evidence/moment/unit-match.js';
import { unitsInForce } from './units.js';
import type { EvidenceGap } from './audits/conditions.js';
import { evidenceGapOf } from './audits/evidence-gap.js';
import type { LeafIndex } from '#audit/types.js';
import { NS_PER_S, type TaiInterval } from '#base/time/types.js';
import { sha256 } from '#base/crypto.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { People } from '#evidence/members/people.js';
import type { Genesis } from '#evidence/genesis.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import type {
  Applied,
  AppliedEntry,
  StateMachine,
  MembershipView,
  OrderCheck,
  UnsignedOrder,
  WaitingView,
} from './api.js';
import { auditOfRequest, contentToCertify, expireAudits, judgeFor } from './audits/apply.js';
import { stateDigest } from './members/nodes.js';
import {
  decodeCommand,
  isDelayable,
  isBatchable,
  type Command,
  type CommandEnvelope,
  type DecodedCommand,
  type OrderCommand,
  type UnreadableCommand,
} from './commands/commands.js';
import { initialState } from './genesis-state.js';
import { runMinutelyTasks } from './commands/denials.js';
import { dispatch, isMember } from './commands/dispatch.js';
import { applyConfiguration } from './members/member-changes.js';
import type { DistrustedRoot } from './members/distrusted-roots.js';
import type { PersonTlsKey } from './members/tls-keys.js';
import { isKeyRetired } from './members/retired-keys.js';
import { ExpiryView } from './expiry/view.js';
import {
  currentOrFormerMember,
  knownMember,
  memberInForce,
  policyAt,
  stepsAt,
  viewOf,
} from './members/members.js';
import type { Audit, Device, Judgement, MeasurementFacts } from './model.js';
import { listRecoveries, unenforcedRecovery } from './recovery/history.js';
import { noticeNumber } from './recovery/numbers.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal, type RefusalReason } from './refusals.js';
import {
  isBatchSignedBy,
  isCommandSignedBy,
  isSignatureFresh,
  needsNodeSignature,
  decodeSignedBatch,
  type SignedBatch,
} from './commands/node-signature.js';
import { orderedStop } from './approval/signed-orders.js';
import { decodeState, encodeState } from './snapshot.js';
import { advanceInterruptions, nextInterruption } from './subscribers/interruptions.js';
import { findAudit, isNonceRecorded, pendingOf, policyFor, rememberNonce, type State } from './state.js';
import { newestNotices, textKey } from './subscribers/outbox.js';
import { checkOrder } from './orders/dry-run.js';
import { mailboxOf } from './subscribers/subscribers.js';
import { RecordTooLong, ApplyContext, type StateMachineDeps } from './apply-context.js';
import {
  approvesEndedOrder,
  commandAtStake,
  waitingAfter,
  listWaitingOrders,
} from './approval/waiting-view.js';
import type { AuditSummary } from './audits/summary.js';
import { ApplyFailure, type ApplyProgress } from './apply-failure.js';
import { StateMachineError } from './errors.js';

export type { StateMachineDeps } from './apply-context.js';

/**
 * The shortest time between two checkpoint boundaries that a laboratory's filler records (`labAppend`) cause.
 * Each boundary costs every node a synced file, a signature, and the verification of the other nodes'
 * signatures. One boundary every 50 ms would take a quarter of a node's processor time, and a benchmark would
 * measure that instead of the log.
 */
const LAB_BOUNDARY_INTERVAL = NS_PER_S;

/**
 * The state machine of a new cluster, and the first leaf of its log.
 * @throws StateMachineError for an unusable policy, or a version that this program does not know
 */
export function bootstrapStateMachine(
  genesis: Genesis,
  deps: StateMachineDeps,
): { readonly authority: StateMachine; readonly leaves: readonly Uint8Array[] } {
  const { state, leaf } = initialState(genesis);
  return { authority: new ReplicatedStateMachine(state, genesis, deps), leaves: [leaf] };
}

/** The state machine as it was when `snapshot` was taken. @throws StateMachineError */
export function restoreStateMachine(
  snapshot: Uint8Array,
  genesis: Genesis,
  deps: StateMachineDeps,
): StateMachine {
  return new ReplicatedStateMachine(decodeState(snapshot, genesis), genesis, deps);
}

class ReplicatedStateMachine implements StateMachine {
  readonly #state: State;
  readonly #genesis: Genesis;
  readonly #deps: StateMachineDeps;

  constructor(state: State, genesis: Genesis, deps: StateMachineDeps) {
    this.#state = state;
    this.#genesis = genesis;
    this.#deps = deps;
  }

  apply(entry: AppliedEntry, nextLeaf: LeafIndex): Applied {
    const progress: ApplyProgress = { at: entry.payload };
    try {
      return this.#apply(entry, nextLeaf, progress);
    } catch (error) {
      if (error instanceof StateMachineError && error.code === 'STATE_NEWER') throw error;
      throw new ApplyFailure(this.#state, entry.index, progress, error);
    }
  }

  #apply(entry: AppliedEntry, nextLeaf: LeafIndex, progress: ApplyProgress): Applied {
    const state = this.#state;
    const batch =
      hasFeature(state.version, 'signedBatches') && entry.configuration === undefined
        ? decodeSignedBatch(entry.payload)
        : null;
    const isCommand = entry.configuration === undefined && batch === null;
    const decoded = isCommand ? decodeCommand(entry.payload, state.version) : null;
    // A `stateDigest` command records the hash of the state before its entry. Encode that state first,
    // because the time of the entry alone can change the state below, for example by ending a deadline.
    const before = decoded !== null && recordsDigest(decoded) ? this.snapshot() : null;
    const context = new ApplyContext(
      state,
      this.#genesis,
      this.#deps,
      entry,
      sha256(entry.payload),
      nextLeaf,
    );
    context.progress = progress;
    progress.at = 'deadlines';
    runMinutelyTasks(context);
    expireAudits(context);
    advanceInterruptions(context);
    progress.at = entry.configuration === undefined ? entry.payload : 'configuration';
    const kind =
      batch !== null
        ? applyBatch(context, batch)
        : decoded === null
          ? applyConfigEntry(context, entry)
          : this.#command(context, decoded, before, nextLeaf);
    return {
      leaves: context.leaves,
      bodies: context.bodies,
      boundary: this.#boundary(context, kind),
      events: context.events,
      ...(before === null ? {} : { before }),
    };
  }

  /** Applies a command. @returns its kind, as far as `#boundary` distinguishes them */
  #command(
    context: ApplyContext,
    decoded: DecodedCommand,
    state: Uint8Array | null,
    size: LeafIndex,
  ): 'bulk' | 'checkpoint' | 'other' {
    const { commands } = context.state;
    const before = context.leaves.length;
    if (!decoded.ok) {
      refuseUnreadable(context, decoded.unreadable);
      return 'other';
    }
    const { node, nonce, command, happened } = decoded.envelope;
    context.node = node;
    context.happened = happened;
    const fault = checkNodeSignature(context, decoded.envelope);
    const again = fault === null ? this.#earlierResult(context, decoded.envelope) : undefined;
    const outcome =
      again !== undefined
        ? accept(again)
        : fault === null
          ? this.#dispatch(context, command, state, size)
          : refuse(fault);
    if (outcome.ok) {
      if (again === undefined) {
        commands.remember(context.digest, outcome.leaf);
        if (isDelayable(command.kind)) rememberNonce(context.state, node, nonce);
      }
      context.events.push({ kind: 'accepted', nonce, leaf: outcome.leaf });
    } else {
      recordRefusal(context, nameOf(command), nonce, outcome);
      return 'other';
    }
    if (command.kind === 'checkpoint') return 'checkpoint';
    return command.kind === 'labAppend' && before === 0 ? 'bulk' : 'other';
  }

  #dispatch(
    context: ApplyContext,
    command: Command,
    state: Uint8Array | null,
    size: LeafIndex,
  ): CommandOutcome {
    if (command.kind !== 'stateDigest' || state === null) return dispatchRecorded(context, command);
    return isMember(context) ? stateDigest(context, state, size) : refuse('NODE_UNKNOWN');
  }

  /**
   * Detects a command that was applied before. Most commands are recognised by the digest of their payload.
   * But a node may propose a restriction or a fault twice with different payloads: at once, and again later,
   * marked as delayed. Such a command is recognised by its nonce, which is remembered for longer.
   * @returns the leaf of the earlier record; null if the command was applied but no leaf is known; undefined
   *   if the command is new
   */
  #earlierResult(
    context: ApplyContext,
    { node, nonce, command }: CommandEnvelope,
  ): LeafIndex | null | undefined {
    const again = context.state.commands.leafOf(context.digest);
    if (again !== undefined) return again;
    return isDelayable(command.kind) && isNonceRecorded(context.state, node, nonce) ? null : undefined;
  }

  /**
   * Decides whether the tree ends at a *checkpoint boundary* after this entry, which is a size at which the
   * nodes may sign a checkpoint. Every entry that writes a record makes a boundary, except that a
   * laboratory's filler records make at most one a second. A `checkpoint` command makes a boundary for the
   * records that have none yet.
   */
  #boundary(context: ApplyContext, kind: 'bulk' | 'checkpoint' | 'other'): boolean {
    const state = this.#state;
    state.uncovered += context.leaves.length;
    if (state.uncovered === 0) return false;
    const due =
      kind === 'bulk'
        ? context.leaves.length > 0 && context.time - state.lastBoundary >= LAB_BOUNDARY_INTERVAL
        : kind === 'checkpoint' || context.leaves.length > 0;
    if (!due) return false;
    state.uncovered = 0;
    state.lastBoundary = context.time;
    return true;
  }

  snapshot(): Uint8Array {
    return encodeState(this.#state, this.#genesis.clusterId);
  }

  policy(): State['policy'] {
    return this.#state.policy;
  }

  policyFor(device: Device): ReturnType<StateMachine['policyFor']> {
    return policyFor(this.#state.policy, device);
  }

  interruptions(): ReturnType<StateMachine['interruptions']> {
    return this.#state.interruptions;
  }

  closing(): ReturnType<StateMachine['closing']> {
    return this.#state.closed ?? null;
  }

  clockReleases(node: string): ReturnType<StateMachine['clockReleases']> {
    return this.#state.releases.get(node) ?? [];
  }

  orderedStop(order: OrderCommand, now: TaiInterval): ReturnType<StateMachine['orderedStop']> {
    return orderedStop(this.#state, this.#genesis, this.#deps.verifier, order, now);
  }

  leap(): ReturnType<StateMachine['leap']> {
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

  audit(device: string, sequence: number): AuditSummary | undefined {
    return findAudit(this.#state, device, sequence);
  }

  unitsInForce(device: Device): readonly UnitKey[] {
    return unitsInForce(this.#state, device);
  }

  evidenceGap(device: string): EvidenceGap | null {
    const entry = this.#state.devices.get(device);
    return entry === undefined ? null : evidenceGapOf(this.#state, entry);
  }

  auditOfRequest(device: string, session: Uint8Array, request: number): AuditSummary | undefined {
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

  mailbox(subscriber: string): ReturnType<StateMachine['mailbox']> {
    return mailboxOf(this.#state.outbox, subscriber);
  }

  noticeText(...which: Parameters<StateMachine['noticeText']>): Uint8Array | null {
    return this.#state.outbox.texts.get(textKey(...which)) ?? null;
  }

  subscribers(): ReturnType<StateMachine['subscribers']> {
    return this.#state.outbox.subscribers;
  }

  notices(subscriber: string | null, most: number): ReturnType<StateMachine['notices']> {
    return newestNotices(this.#state.outbox, subscriber, most);
  }

  noticeNumber(leaf: LeafIndex): number {
    return noticeNumber(this.#state.recoveries, leaf);
  }

  recoveries(): ReturnType<StateMachine['recoveries']> {
    return listRecoveries(this.#state);
  }

  unenforcedRecovery(): LeafIndex | null {
    return unenforcedRecovery(this.#state);
  }

  approvesEndedOrder(statement: Uint8Array): boolean {
    return approvesEndedOrder(this.#state, statement);
  }

  commandAtStake(statement: Uint8Array): string | null {
    return commandAtStake(this.#state, statement);
  }

  stateMachineVersion(): number {
    return this.#state.version;
  }

  programOf(node: string): ReturnType<StateMachine['programOf']> {
    return this.#state.nodes.get(node);
  }

  people(): People {
    return this.#state.people.known;
  }

  doubts(): State['doubts'] {
    return this.#state.doubts;
  }

  publicDeviceCount(): number {
    return this.#state.coverage?.devices.length ?? 0;
  }

  smallestRecentCheckpoint(): number {
    return this.#state.minuteSizes[0];
  }

  dueCoverage(): DueCoverage | null {
    return dueCoverage(this.#state);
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
    return listWaitingOrders(this.#state);
  }

  waitingAfter(statement: Uint8Array): WaitingView | null {
    return waitingAfter(this.#state, statement);
  }

  checkOrder(order: UnsignedOrder): OrderCheck {
    return checkOrder(this.#state, this.#genesis, this.#deps, order);
  }

  anchorServices(): State['anchors'] {
    return this.#state.anchors;
  }

  retiredKeys(): ReturnType<StateMachine['retiredKeys']> {
    return this.#state.spentKeys;
  }

  isKeyRetired(spki: Uint8Array): boolean {
    return isKeyRetired(this.#state, spki);
  }

  distrustedRoots(): readonly DistrustedRoot[] {
    return this.#state.distrustedRoots;
  }

  tlsKeys(): readonly PersonTlsKey[] {
    return this.#state.tlsKeys;
  }

  expiry(): ExpiryView {
    return new ExpiryView({ state: this.#state, genesis: this.#genesis, deps: this.#deps });
  }

  keysToDestroy(node: string): readonly string[] {
    return [...this.#state.spentKeys].flatMap(([digest, { heldBy }]) => (heldBy === node ? [digest] : []));
  }

  membership(): MembershipView {
    return viewOf(this.#state.members);
  }

  member(id: string): ReturnType<StateMachine['member']> {
    return currentOrFormerMember(this.#state, id);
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

/**
 * Why the sending node's signature on a command is refused, or null. An unknown sender also gives null here,
 * because its command is refused later with a more exact reason.
 */
function checkNodeSignature(
  { state, deps, index }: ApplyContext,
  envelope: CommandEnvelope,
): RefusalReason | null {
  const { node, command, happened, opened } = envelope;
  if (!needsNodeSignature(command.kind, happened !== undefined)) return null;
  const member = knownMember(state, node);
  if (member === undefined) return null;
  if (!isCommandSignedBy(opened, member.logKey, deps.verifier, state.version)) return 'NOT_SIGNED_BY_NODE';
  return isSignatureFresh(opened, index) ? null : 'SEAL_OUTDATED';
}

/**
 * Applies a signed batch of one node's commands. Each command has its own outcome, and a refused one does not
 * affect the others. The batch is remembered as a whole. If the same batch is committed again, it is ignored
 * without any event, because its proposers got their answers the first time.
 */
function applyBatch(context: ApplyContext, batch: SignedBatch): 'other' {
  const { state } = context;
  if (state.commands.leafOf(context.digest) !== undefined) return 'other';
  let signer: string | null = null;
  let fault: RefusalReason | null = null;
  for (const payload of batch.payloads) {
    context.progress.at = payload;
    const decoded = decodeCommand(payload, state.version);
    if (!decoded.ok) {
      refuseUnreadable(context, decoded.unreadable);
      continue;
    }
    const { node, nonce, command, happened } = decoded.envelope;
    context.node = node;
    if (signer === null) {
      signer = node;
      fault = checkBatchSignature(context, batch);
    }
    const isUnbatchable = happened !== undefined || !isBatchable(command.kind);
    const refusal = node !== signer ? 'NOT_SIGNED_BY_NODE' : isUnbatchable ? 'MALFORMED' : fault;
    const outcome = refusal === null ? dispatchRecorded(context, command) : refuse(refusal);
    if (outcome.ok) context.events.push({ kind: 'accepted', nonce, leaf: outcome.leaf });
    else recordRefusal(context, nameOf(command), nonce, outcome);
  }
  if (signer !== null && fault === null) state.commands.remember(context.digest, null);
  return 'other';
}

/** Like `checkNodeSignature`, for a batch. */
function checkBatchSignature(
  { state, deps, index, node }: ApplyContext,
  batch: SignedBatch,
): RefusalReason | null {
  const member = knownMember(state, node);
  if (member === undefined) return null;
  if (!isBatchSignedBy(batch, member.logKey, deps.verifier, state.version)) return 'NOT_SIGNED_BY_NODE';
  return isSignatureFresh(batch, index) ? null : 'SEAL_OUTDATED';
}

function applyConfigEntry(context: ApplyContext, { index, payload, configuration }: AppliedEntry): 'other' {
  if (configuration !== undefined) applyConfiguration(context, index, payload, configuration);
  return 'other';
}

const recordsDigest = (decoded: DecodedCommand): boolean =>
  decoded.ok && decoded.envelope.command.kind === 'stateDigest';

/**
 * Carries out a command, and refuses it if its record would be too long for the log. An order that is refused
 * here is not remembered as used, so it can be submitted again. That is safe, because its record will be too
 * long again.
 */
function dispatchRecorded(context: ApplyContext, command: Command): CommandOutcome {
  try {
    return dispatch(context, command);
  } catch (error) {
    if (error instanceof RecordTooLong) return refuse('MALFORMED', error.message);
    throw error;
  }
}

const nameOf = (command: Command): string => command.kind;

function refuseUnreadable(context: ApplyContext, { node, nonce, kind, error }: UnreadableCommand): void {
  const refusal = refuse(
    'MALFORMED',
    `the command cannot be read: ${error.code} at ${printable(error.where)}`,
  );
  context.node = printable(node);
  recordRefusal(context, kind, nonce, refusal);
}

/**
 * Records a refusal by its reason code. The explanation in words goes only to the proposer: if it were
 * recorded, a release that words it differently would produce another Merkle tree.
 */
function recordRefusal(
  context: ApplyContext,
  command: string,
  nonce: Uint8Array,
  { reason, detail }: CommandRefusal,
): void {
  context.record('refused', { command, reason });
  context.events.push({ kind: 'refused', nonce, reason, detail });
}

/** Reduces a name from an unreadable payload to characters that are safe to display. */
const printable = (text: string): string => text.slice(0, 100).replace(/[^\x21-\x7e]/g, '?');
