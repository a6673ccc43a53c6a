/**
 * Checks a simulated cluster after all faults are healed: it has one leader, every order is in force, all nodes are equal, and no
 * acknowledged record is lost.
 */
import { equalBytes } from '#base/bytes.js';
import type { WorldDescription } from '../description.js';
import type { Operator } from '../operator.js';
import type { SimulatedNode } from '../simulated-node.js';
import { demand } from '../violation.js';
import type { SimulatedWriter } from '../writer.js';
import type { Invariants } from './invariants.js';
import type { Quorums } from './quorums.js';

export interface ConvergenceDeps {
  readonly description: WorldDescription;
  readonly nodes: readonly SimulatedNode[];
  readonly writers: readonly SimulatedWriter[];
  readonly invariants: Invariants;
  readonly quorums: Quorums;
  readonly operator: Operator;
  readonly leader: () => SimulatedNode | undefined;
}

export class Convergence {
  readonly #world: ConvergenceDeps;

  constructor(world: ConvergenceDeps) {
    this.#world = world;
  }

  /** The members that can take part. */
  get healthy(): readonly SimulatedNode[] {
    const members = this.#world.leader()?.core?.stateMachine.membership().current.members;
    const isMember = ({ id, isGone }: SimulatedNode): boolean =>
      !isGone && (members === undefined || members.some((member) => member.id === id));
    return this.#world.nodes.filter((node) => node.isCalled && !node.isLost && isMember(node));
  }

  /** A quorum follows one leader. */
  isLed(): boolean {
    const leader = this.#world.leader();
    return (
      leader !== undefined &&
      this.#world.quorums.isMajority((node) => node.raft?.status().leader === leader.id)
    );
  }

  /** @returns the leader's term */
  demandLeader(): number {
    const leader = this.#world.leader();
    demand(leader !== undefined && this.isLed(), 'LeaderAfterHealing', () => {
      const followers = this.#world.nodes.filter((node) => node.raft?.status().leader === leader?.id);
      return `${String(leader?.id)} is followed by ${followers.map(({ id }) => id).join(', ')}`;
    });
    return leader?.term ?? 0;
  }

  leaderPriority(): number {
    const leader = this.#world.leader();
    const voters = leader?.raft?.membership().membership.voters ?? [];
    return voters.find(({ id }) => id === leader?.id)?.priority ?? 0;
  }

  /** Everyone has caught up, and what was ordered is in force. */
  isLevel(): boolean {
    if (this.#world.description.orders.length > 0 && !this.#world.operator.isSettled) return false;
    const { commits } = this.#world.invariants;
    const leader = this.#world.leader();
    return (
      this.isLed() &&
      this.healthy.every(
        ({ raft, core, suspect, isStopping }) =>
          raft !== null &&
          suspect === null &&
          // It hands its leadership over.
          !isStopping &&
          raft.status().leader === leader?.id &&
          raft.status().appliedIndex + 20 >= commits &&
          core?.catchUp.ledgerComplete === true,
      )
    );
  }

  /** All logs end alike: nothing is under way. */
  isEqual(): boolean {
    const { commits } = this.#world.invariants;
    return this.healthy.every(
      ({ disk, raft }) => disk.durableEntries.length === commits && raft?.status().appliedIndex === commits,
    );
  }

  /** JointIsLeft, OrdersComeIntoForce, WipedIsRefused. */
  demandMembers(): void {
    const raft = this.#world.leader()?.raft;
    if (raft == null || this.#world.description.spares === 0) return;
    const { membership, committed } = raft.membership();
    demand(
      committed &&
        membership.outgoing === null &&
        membership.learners.every(({ kind }) => kind === 'standby'),
      'JointIsLeft',
      () => `a change of the members is unfinished`,
    );
    demand(this.#world.operator.isSettled, 'OrdersComeIntoForce', () => 'an order has had no consequence');
    const members = this.#world.leader()?.core?.stateMachine.membership().current.members ?? [];
    // Who was replaced meanwhile is told something else, and takes its leave.
    for (const node of this.#world.nodes.filter(({ id }) => members.some((member) => member.id === id))) {
      demand(!node.isWiped || !node.life.alive, 'WipedIsRefused', () => `${node.id} runs on an emptied disk`);
    }
  }

  /** All nodes have the same log, have applied it, and hold the same tree and state. */
  demandEquality(): void {
    const [first, ...others] = this.healthy.flatMap(({ id, core, disk }) =>
      core === null ? [] : [{ id, core, disk }],
    );
    demand(
      first !== undefined && others.length === this.healthy.length - 1,
      'EveryoneReturns',
      () => `${others.length + 1} of ${this.healthy.length} nodes run`,
    );
    if (first === undefined) return;
    for (const { id, disk } of [first, ...others])
      demand(disk.isLedgerWhole, 'LedgerIsWhole', () => `the ledger of ${id} lacks records`);
    const applied = first.core.raft.status().appliedIndex;
    demand(
      applied === this.#world.invariants.commits,
      'EqualAtTheEnd',
      () => `${first.id} applied ${applied}`,
    );
    const head = first.core.ledger.head();
    const state = first.core.stateMachine.snapshot();
    for (const { id, core, disk } of others) {
      const their = core.ledger.head();
      const status = core.raft.status();
      demand(
        status.appliedIndex === applied && disk.durableEntries.length === first.disk.durableEntries.length,
        'EqualAtTheEnd',
        () => `${id} applied ${status.appliedIndex} of ${disk.durableEntries.length}, ${first.id} ${applied}`,
      );
      demand(
        their.size === head.size && equalBytes(their.root, head.root),
        'EqualAtTheEnd',
        () => `${id} has another tree than ${first.id} at ${their.size} and ${head.size}`,
      );
      demand(
        equalBytes(core.stateMachine.snapshot(), state),
        'EqualAtTheEnd',
        () => `${id} and ${first.id} hold different states`,
      );
    }
  }

  /** What was acknowledged is in the log where the answer said. */
  demandDurability(): void {
    for (const writer of this.#world.writers) {
      for (const { record, raftIndex } of writer.acknowledged) {
        const payload = this.#world.invariants.committedPayload(raftIndex);
        demand(
          payload !== undefined && contains(payload, record),
          'AcknowledgedIsDurable',
          () => `the record acknowledged at ${raftIndex} is not there`,
        );
      }
    }
  }
}

function contains(payload: Uint8Array, record: Uint8Array): boolean {
  for (let at = 0; at + record.length <= payload.length; at += 1) {
    if (equalBytes(payload.subarray(at, at + record.length), record)) return true;
  }
  return false;
}
