/**
 * Reconciles the Raft membership with the members that administrators have ordered. The leader changes the Raft membership until the two
 * match, and then records that a published checkpoint covers the new membership. Every node tells the network who its peers are, and notices
 * when it is no longer a member itself.
 *
 * Nothing here is persisted: each next step is derived anew from the replicated state. A node that was down may learn from a peer what its
 * own log does not say yet: who joined meanwhile, or that it was removed.
 */

import type { StateMachine, MembershipView } from '#state-machine/api.js';
import type { ChangeResult, Raft } from '#raft/driver-api.js';
import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { isVoter, memberOf, type Member } from '#evidence/members/membership.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { decodeRecoveryOrder, type RecoveryOrder } from '#evidence/members/recovery.js';
import type { Logger } from '../environment.js';
import { CheckAlarm } from '../health/check-alarm.js';
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';
import {
  historyOf,
  laterMembers,
  readHistory,
  settledPart,
  type LaterMembers,
} from '#evidence/members/member-history.js';
import { isTargetReached, nextRaftStep } from './raft-target.js';
import type { NodeCommands } from '../proposing/node-commands.js';

/** A condition that lasts is reported again after this long. */
const REPORT_INTERVAL = 60n * NS_PER_S;
/** A refused or lost change is tried again after this long. */
const RETRY = NS_PER_S;
/**
 * A removed node keeps running this long: the checkpoint that attests its removal may need its cosignature, and the others may still have
 * to hear from it that they may stop.
 */
const REMOVAL_GRACE = 3n * NS_PER_S;

/** The data directory is empty, and the cluster knows this member with another one. */
export class MemberEmptiedError extends Error {
  override readonly name = 'MemberEmptiedError';
  readonly code = 'MEMBER_EMPTIED';
}

export interface MembersOptions {
  readonly node: string;
  readonly genesis: Genesis;
  readonly verifier: SignatureVerifier;
  readonly mono: () => MonoNs;
  readonly network: PeerNetwork;
  readonly logger: Logger;
  readonly newest: () => { readonly size: number; readonly note: Uint8Array } | null;
  /** Called when this node has been removed from the cluster for good. */
  readonly removed: (detail: string) => void;
  /** This node's data directory is empty, and the cluster knows the name with another one. */
  readonly emptied: (detail: string) => void;
}

/** The parts of the other components that the reconciler needs. */
export type OrderedMembers = Pick<
  StateMachine,
  'membership' | 'checkpointPolicy' | 'membershipSteps' | 'isKeyRetired'
>;
export type Participants = Pick<Raft, 'status' | 'membership' | 'changeMembership'>;
export type Attesting = Pick<NodeCommands, 'membershipAttested'>;

export class MembershipReconciler {
  readonly #options: MembersOptions;
  readonly #stateMachine: OrderedMembers;
  readonly #raft: Participants;
  readonly #nodeCommands: Attesting;
  /** Peers that refused this node as a removed one. */
  readonly #saidRemoved = new Set<string>();
  #isChanging = false;
  #problem: string | null = null;
  readonly #impossible: CheckAlarm;
  #isAttesting = false;
  #notBefore = 0n;
  /** Members that this node's own log does not name yet. Each has proven its membership. */
  readonly #strangers = new Map<string, Member>();
  /** A recovery that a peer has proven before this node's log shows it. A restored survivor has another directory than the log says. */
  #survivor: (RecoveryOrder & { readonly version: number }) | null = null;
  /** The names from `#withdrawn` that the network was last given. */
  #announcedWithdrawn = '';
  #removedAt: MonoNs | null = null;
  #stopped = false;
  #awaited: string | null = null;
  #notMemberReportedAt: MonoNs | null = null;

  constructor(
    options: MembersOptions,
    stateMachine: OrderedMembers,
    raft: Participants,
    nodeCommands: Attesting,
  ) {
    this.#options = options;
    this.#impossible = new CheckAlarm('MEMBERSHIP_NOT_POSSIBLE', options.logger, 'warning');
    this.#stateMachine = stateMachine;
    this.#raft = raft;
    this.#nodeCommands = nodeCommands;
  }

  start(): void {
    this.#options.network.onRefused((peer, reason) => this.#onRefused(peer, reason));
    this.#options.network.onHistory((from, history) => this.#onHistory(from, history));
    this.changed();
  }

  /** The ordered member that has not connected yet, which explains why a change makes no progress. */
  get awaited(): string | null {
    return this.#awaited;
  }

  /** Why Raft refuses the ordered members, if waiting alone will not help; null on a node that does not lead. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Whether this node has been removed, so that its messages no longer count. */
  get isRemoved(): boolean {
    return this.#removedAt !== null;
  }

  /** The names of the nodes that this node talks to. */
  peers(): readonly string[] {
    return this.#known().flatMap(({ id }) => (id === this.#options.node ? [] : [id]));
  }

  /** Reasons for which this node does not serve. */
  unready(): readonly string[] {
    if (this.isRemoved) return ['NODE_REMOVED'];
    const { current } = this.#stateMachine.membership();
    return memberOf(current, this.#options.node) === undefined ? ['NOT_A_MEMBER'] : [];
  }

  /**
   * For a node whose log is damaged, and which asks the others for what it lacks. Its
   * state may be old, so the peers named in its configuration file count as known, too.
   */
  introduce(): void {
    this.#updateDirectory(false);
  }

  /** Called when the membership in the applied state has changed. */
  changed(): void {
    this.#updateDirectory(true);
    const { former } = this.#stateMachine.membership().current;
    if (former.some(({ id }) => id === this.#options.node)) this.#removedAt ??= this.#options.mono();
  }

  #updateDirectory(isCurrent: boolean): void {
    const view = this.#stateMachine.membership();
    const { node, network } = this.#options;
    const known = this.#known();
    const survivor = (this.#survivor?.version ?? 0) > view.current.version ? this.#survivor : null;
    this.#announcedWithdrawn = namesOf(this.#withdrawn());
    const votes = (name: string): boolean => {
      const member = memberOf(view.current, name);
      return member !== undefined && isVoter(member);
    };
    network.setDirectory({
      members: known
        .filter(({ id }) => id !== node)
        .map(({ id, address, tlsKey }) => ({
          node: id,
          votes: votes(id),
          address,
          tlsKey,
          incarnation: id === survivor?.node ? survivor.incarnation : boundDirectory(view, id),
        })),
      votes: votes(node),
      former: view.current.former.map(({ id }) => id),
      complete: isCurrent && known.some(({ id }) => id === node),
      isLost: (tlsKey) => this.#stateMachine.isKeyRetired(tlsKey),
      history: historyOf(this.#stateMachine.membershipSteps(Infinity)),
    });
  }

  /**
   * The members that the node's own log names; those that it listens to although its
   * log does not name them yet; and those whose order was withdrawn after consensus
   * had taken them in, because consensus may need their votes to let them go.
   */
  #known(): readonly Member[] {
    const known = knownMembers(this.#stateMachine.membership());
    const others = new Map(this.#strangers);
    for (const member of this.#withdrawn()) others.set(member.id, member);
    return [...known, ...[...others.values()].filter(({ id }) => known.every((member) => member.id !== id))];
  }

  #withdrawn(): readonly Member[] {
    const { withdrawn } = this.#stateMachine.membership();
    if (withdrawn.length === 0) return withdrawn;
    const { membership, stable } = this.#raft.membership();
    const participants = [membership, stable.membership].flatMap(({ voters, outgoing, learners }) => [
      ...voters,
      ...(outgoing ?? []),
      ...learners,
    ]);
    return withdrawn.filter(({ id }) => participants.some((one) => one.id === id));
  }

  /** Called at every tick and after every applied entry. */
  advance(): void {
    if (this.#stopped) return;
    this.#leave();
    if (namesOf(this.#withdrawn()) !== this.#announcedWithdrawn) this.#updateDirectory(true);
    if (this.#strangers.size > 0 && this.#hasKnownLeader()) {
      this.#strangers.clear();
      this.changed();
    }
    if (this.#raft.status().role !== 'leader') {
      this.#awaited = null;
      this.#clearProblem();
      return;
    }
    // A leader that still has a backlog to apply does not know yet
    // which order the newest membership came from, and would undo it.
    const { configuration } = this.#stateMachine.membership();
    if ((configuration?.index ?? 0) >= this.#raft.membership().index) this.#reconcile();
    this.#attest();
  }

  #reconcile(): void {
    const { mono, network } = this.#options;
    if (this.#isChanging || mono() < this.#notBefore) return;
    const { target, preferredSite, pending } = this.#stateMachine.membership();
    const { membership } = this.#raft.membership();
    const step = nextRaftStep(membership, target, preferredSite, (node) => network.incarnationOf(node));
    this.#awaited = step.kind === 'await' ? step.node : null;
    const same = pending && isTargetReached(membership, step) ? membership : null;
    const next = step.kind === 'change' ? step.target : same;
    if (next === null) {
      this.#clearProblem();
      return;
    }
    this.#isChanging = true;
    this.#raft.changeMembership(next, (result) => {
      this.#isChanging = false;
      if (result.status === 'applied') this.#clearProblem();
      else this.#notBefore = mono() + RETRY;
      if (result.status === 'refused') this.#reportProblem(result);
    });
  }

  /** Logs a lasting refusal only once, although the change is retried continually. */
  #reportProblem({ reason, problem }: Extract<ChangeResult, { status: 'refused' }>): void {
    const isLasting = reason === 'illegal' || reason === 'noQuorum';
    if (!isLasting || problem === this.#problem) return;
    this.#problem = problem;
    const remedy = reason === 'noQuorum' ? '; they will once enough of those who stay run again' : '';
    this.#impossible.update(`the ordered members do not come into force: ${problem}${remedy}`);
  }

  #clearProblem(): void {
    this.#problem = null;
    this.#impossible.update(null);
  }

  #attest(): void {
    const { current, attested } = this.#stateMachine.membership();
    const newest = this.#options.newest();
    if (attested || this.#isAttesting || newest === null || !this.#states(newest.size, current.version))
      return;
    this.#isAttesting = true;
    this.#nodeCommands.membershipAttested(current.version, newest.note, () => {
      this.#isAttesting = false;
    });
  }

  /** Whether checkpoints of this size name that membership. */
  #states(size: number, version: number): boolean {
    return this.#stateMachine.checkpointPolicy(size).membership?.version === version;
  }

  #leave(): void {
    if (this.#removedAt === null || this.#options.mono() - this.#removedAt < REMOVAL_GRACE) return;
    this.#stopped = true;
    const { node } = this.#options;
    this.#options.removed(removalMessage(node, null));
  }

  /** Whether there is a leader that this node's log names. If so, the log will bring the members that joined meanwhile. */
  #hasKnownLeader(): boolean {
    const { leader } = this.#raft.status();
    return leader !== null && knownMembers(this.#stateMachine.membership()).some(({ id }) => id === leader);
  }

  /**
   * Handles a peer's membership history. If the peer joined while this node was down, this node begins to listen to it, as consensus
   * requires (thesis 4.1); but only while it hears no leader, since otherwise it does not need unknown peers.
   */
  #onHistory(from: string, history: Uint8Array): void {
    if (this.#stopped) return;
    const { genesis, verifier } = this.#options;
    const known = this.#stateMachine.membershipSteps(Infinity);
    const steps = readHistory(history);
    const settled = laterMembers(settledPart(steps), known, genesis, verifier);
    if (settled !== null && this.#isExcludedBy(settled)) {
      this.#endAtOnce(settled);
      return;
    }
    if (settled?.recovery != null) this.#noteSurvivor(steps, settled.recovery.version);
    if (this.#hasKnownLeader() || this.#known().some(({ id }) => id === from)) return;
    const later = laterMembers(steps, known, genesis, verifier);
    const stranger = later?.continues === true ? memberOf(later.membership, from) : undefined;
    if (stranger === undefined) return;
    this.#strangers.set(from, stranger);
    this.changed();
  }

  #noteSurvivor(steps: readonly MembershipStep[], version: number): void {
    const step = steps[version - 1];
    if (step === undefined || version <= (this.#survivor?.version ?? 0)) return;
    this.#survivor = { ...decodeRecoveryOrder(step.order.statement).act, version };
    this.changed();
  }

  #isExcludedBy({ membership, continues, recovery }: LaterMembers): boolean {
    const { node } = this.#options;
    // The entry after the survivor's last one is the recovery, which is pending until the next. A node that has applied others in their
    // place was restored from a newer backup than the survivor.
    const beyond = this.#raft.status().appliedIndex - (recovery?.lastIndex ?? Infinity);
    if (beyond > (this.#stateMachine.membership().pending ? 1 : 0)) return true;
    const wasMember = memberOf(this.#stateMachine.membership().current, node) !== undefined;
    return !continues || (wasMember && memberOf(membership, node) === undefined);
  }

  /** Stops without the grace period: after a recovery, this node may belong to an old majority that could carry on regardless. */
  #endAtOnce(later: LaterMembers): void {
    this.#removedAt ??= this.#options.mono();
    this.#stopped = true;
    this.#options.removed(removalMessage(this.#options.node, later));
  }

  /**
   * Handles a peer's refusal. One stolen node must not stop another, so two peers (or all that there are) must report the removal. A node
   * with an empty log loses nothing by stopping, and may know no second peer.
   */
  #onRefused(peer: string, reason: string): void {
    const { node, mono } = this.#options;
    const isEmpty = this.#raft.status().lastIndex === 0;
    const others = this.#stateMachine.membership().current.members.filter(({ id }) => id !== node).length;
    if (reason === 'NODE_REMOVED') {
      this.#saidRemoved.add(peer);
      if (isEmpty || this.#saidRemoved.size >= Math.min(2, others)) this.#removedAt ??= mono();
    } else if (reason === 'DIRECTORY_UNKNOWN' && isEmpty && !this.#stopped) {
      this.#stopped = true;
      this.#options.emptied(
        `the cluster knows ${node} with another data directory than this one, which is empty: a member that lost its disk cannot come back under its name; put the old directory back. If that directory is lost, and taactl status shows the other nodes as ok, replace the member (taactl node replace)`,
      );
    } else if (reason === 'NOT_A_MEMBER' && this.unready().length > 0) {
      // A peer that is only joining does not know everybody yet: its
      // refusal matters only to a node that is not a member in force.
      const now = mono();
      if (this.#notMemberReportedAt !== null && now - this.#notMemberReportedAt < REPORT_INTERVAL) return;
      this.#notMemberReportedAt = now;
      this.#options.logger.notify({
        severity: 'warning',
        code: 'NOT_A_MEMBER',
        message: `${peer} says that ${node} is not a member; see taactl node list. It joins by itself once an administrator has run taactl node add`,
      });
    }
  }
}

const namesOf = (members: readonly Member[]): string => members.map(({ id }) => id).join();

/** The members that are in force or ordered. */
export function knownMembers({ current, target }: MembershipView): readonly Member[] {
  const names = new Set(current.members.map(({ id }) => id));
  return [...current.members, ...target.members.filter(({ id }) => !names.has(id))];
}

function removalMessage(node: string, later: LaterMembers | null): string {
  const recovery = later?.recovery ?? null;
  return recovery === null
    ? `${node} is not a member of the cluster any more; its data directory may be archived`
    : `the cluster was recovered without ${node}: ${recovery.node} went on alone after entry ${recovery.lastIndex} ` +
        `(${recovery.reason}; ordered by ${recovery.orderedBy}). What only this node holds is not part of it: keep its data ` +
        'directory for the auditor, and do not start it again';
}

/** The id of the data directory that a member must present; null while any is allowed. */
function boundDirectory({ current, configuration }: MembershipView, id: string): Uint8Array | null {
  const isInForce = current.members.some((member) => member.id === id);
  return isInForce ? (configuration?.incarnations.get(id) ?? null) : null;
}
