/**
 * Decides which simulated disks form a quorum while members change: by the last committed membership, or by a later membership that is in
 * effect on some node. Data that a fault has erased from a disk still counts, because the disk held that data when Raft relied on it.
 */
import { decodeMembership, incarnationOf, type Membership } from '#raft/membership.js';
import type { Entry } from '#raft/types.js';
import { isQuorum, quorumsIntersect } from '../../raft/naive-members.js';
import type { SimulatedNode } from '../simulated-node.js';
import { demand } from '../violation.js';

export class Quorums {
  readonly #nodes: readonly SimulatedNode[];
  readonly #mayChange: boolean;
  #committed: Membership;
  readonly #earlier: Membership[] = [];

  /** @param mayChange false: the members stay the first ones, and counting is enough */
  constructor(nodes: readonly SimulatedNode[], born: Membership, mayChange: boolean) {
    this.#nodes = nodes;
    this.#committed = born;
    this.#mayChange = mayChange;
  }

  /** The last committed one. */
  get membership(): Membership {
    return this.#committed;
  }

  /** QuorumsIntersect, OneChange: of each committed membership and the one before it. */
  committed(entry: Entry): void {
    if (entry.kind !== 'config') return;
    const next = decodeMembership(entry.payload);
    const before = this.#committed;
    this.#committed = next;
    this.#earlier.push(before);
    // The first one only writes down in which directories the first members came.
    if (before.voters.some(({ incarnation }) => incarnation === null)) return;
    demand(
      quorumsIntersect(before, next),
      'QuorumsIntersect',
      () => `the membership at ${entry.index} could decide without the one before it`,
    );
    demand(
      before.outgoing === null || next.outgoing === null,
      'OneChange',
      () => `the membership at ${entry.index} is joint, and so is the one before it`,
    );
  }

  isQuorum(holds: (entries: readonly Entry[]) => boolean): boolean {
    const held = ({ disk }: SimulatedNode): boolean =>
      holds(disk.durableEntries) || disk.taken.some((entries) => holds(entries));
    if (!this.#mayChange) return this.#nodes.filter(held).length * 2 > this.#nodes.length;
    return this.#inForce().some((membership) => this.#isQuorum(membership, held));
  }

  /** Whether a quorum of some membership was ever like that: of the last one, or of one before it. */
  wasMajority(like: (node: SimulatedNode) => boolean): boolean {
    return [...this.#earlier, this.#committed].some((membership) => this.#isQuorum(membership, like));
  }

  /** Whether a quorum of the last committed membership is like that. */
  isMajority(like: (node: SimulatedNode) => boolean): boolean {
    return this.#isQuorum(this.#committed, like);
  }

  /** Whether the cluster, whoever leads it, can do without this node for good. */
  bears(victim: SimulatedNode): boolean {
    const remains = (node: SimulatedNode): boolean =>
      node !== victim &&
      !node.isLost &&
      !node.disk.isRotten &&
      // With its ledger went its snapshot; the others may prove only an older one, which does not meet its log.
      !node.disk.isLedgerRotten &&
      !node.disk.needsSnapshot &&
      node.suspect === null;
    const { voters, outgoing } = this.#committed;
    // A cluster is born only with all its members.
    if (voters.some(({ incarnation }) => incarnation === null)) return false;
    if (!this.#mayChange) return this.#nodes.filter(remains).length * 2 > this.#nodes.length;
    if (!voters.some(({ id }) => id === victim.id) || outgoing !== null) return false;
    // Whoever is down may know another membership.
    const agreed = this.#nodes.every((node) => {
      if (!node.isCalled || node.isLost) return true;
      const status = node.raft?.membership();
      // One that is ordered may leave fewer. Until it is attested, checkpoints need the lines of the members before it, too.
      const ordered = node.raft === null ? undefined : node.core?.stateMachine.membership();
      if (ordered?.pending === true || ordered?.attested === false) return false;
      return (
        status?.committed === true &&
        status.index === this.#nodes.find((n) => n.raft)?.raft?.membership().index
      );
    });
    return agreed && this.#isQuorum(this.#committed, remains);
  }

  #inForce(): Membership[] {
    const known = this.#nodes.map((node) => node.raft?.membership().membership);
    return [this.#committed, ...known.filter((membership) => membership !== undefined)];
  }

  #isQuorum(membership: Membership, like: (node: SimulatedNode) => boolean): boolean {
    return isQuorum(membership, ({ id, incarnation }) => {
      const node = this.#nodes.find((one) => one.id === id);
      if (node === undefined) return false;
      return (incarnation === null || incarnation === incarnationOf(node.firstIncarnation)) && like(node);
    });
  }
}
