/**
 * A simulated administrator who adds, removes and replaces members, one order after another, including members that are lost for good. The
 * administrator knows only what serving nodes report, and asks again after getting no answer.
 */
import type { Order } from '#state-machine/orders/index.js';
import { sha256 } from '#base/crypto.js';
import type { MembershipView } from '#state-machine/api.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { isVoter, memberOf as memberIn, type Member, type MemberRole } from '#evidence/members/membership.js';
import type { Intention } from './description.js';
import { memberNamed, orderCommand } from './genesis.js';
import type { Prng } from './prng.js';
import type { Life, Scheduler } from './scheduler.js';
import type { SimulatedNode } from './simulated-node.js';
import { MS, S } from './units.js';

const LOOK_EVERY = 80 * MS;
/** An order that another change keeps out for so long is given up. */
const ORDER_TIMEOUT = 1500 * MS;

export interface OperatorContext {
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly nodes: readonly SimulatedNode[];
  readonly leader: () => SimulatedNode | undefined;
  /** Whether the others can do without this node for good: they are there and none is left behind. */
  readonly bears: (node: SimulatedNode) => boolean;
  /** A deputy must approve what permits something. He does so soon or late, and now and then he rejects it. */
  readonly approvals: boolean;
  readonly trace: (who: string, what: string) => void;
}

interface Submission {
  readonly act: Order;
  readonly nonce: Uint8Array;
  readonly since: number;
  readonly accepted: () => void;
  /** The deputy's word on the order, once that is on record and waits for it. */
  readonly vote: Extract<Order, { waiting: Uint8Array }> | null;
}

export class Operator {
  readonly #context: OperatorContext;
  #waiting: Intention[];
  #current: Submission | null = null;
  #asked = false;
  /** Questions without an answer, by the process that was asked: while it lives it goes on trying, whoever else is asked. */
  readonly #open = new Set<{ readonly life: Life }>();
  /** Orders that were accepted, by kind. */
  readonly accepted: Record<string, number> = {};

  constructor(context: OperatorContext, orders: readonly Intention[]) {
    this.#context = context;
    this.#waiting = [...orders];
    if (orders.length > 0) this.#tick();
  }

  /** A node is lost for good: another one takes its place. */
  lost(node: SimulatedNode): void {
    const { scheduler, nodes } = this.#context;
    const at = scheduler.now / MS + 200;
    this.#waiting.unshift({ kind: 'replace', at, on: nodes.indexOf(node), bootsFirst: false });
  }

  /**
   * Orders nothing more. An order that was submitted may still take
   * effect without an answer, so he goes on asking until he knows.
   */
  rest(): void {
    this.#waiting = [];
  }

  /** An order is on its way after which a member signs no more. */
  get takesOut(): boolean {
    const command = this.#current?.act.command;
    return command === 'removeNode' || command === 'replaceNode';
  }

  /** What was ordered is in force and attested, and nothing that was submitted can still be accepted. */
  get isSettled(): boolean {
    const view = this.#view();
    const isOpen = this.#current !== null || [...this.#open].some(({ life }) => life.alive);
    return !isOpen && view !== null && !view.pending && view.attested && this.#isPreferred(view);
  }

  /** Consensus has it, too, where the leader should be. */
  #isPreferred({ preferredSite }: MembershipView): boolean {
    const voters = this.#context.leader()?.raft?.membership().membership.voters ?? [];
    return voters.every(({ site, priority }) => priority === (site === preferredSite ? 1 : 0));
  }

  #view(): MembershipView | null {
    const leader = this.#context.leader();
    return leader?.raft == null ? null : (leader.core?.stateMachine.membership() ?? null);
  }

  #version(): number {
    return this.#context.leader()?.core?.stateMachine.stateMachineVersion() ?? 0;
  }

  #tick(): void {
    this.#look();
    this.#context.scheduler.after(LOOK_EVERY, () => this.#tick());
  }

  #look(): void {
    if (this.#current === null) this.#begin();
    const current = this.#current;
    if (current !== null && !this.#asked && current.since <= this.#context.scheduler.now)
      this.#submit(current);
  }

  #begin(): void {
    const { scheduler, prng, trace } = this.#context;
    const [next] = this.#waiting;
    const view = this.#view();
    if (next === undefined || next.at * MS > scheduler.now || view === null) return;
    this.#waiting.shift();
    const made = this.#make(next, view);
    if (made === null) return;
    trace('admin', `orders ${made.act.command}`);
    this.#current = { ...made, vote: null, nonce: prng.bytes(16), since: scheduler.now };
  }

  #submit(submission: Submission): void {
    const { prng, nodes, scheduler, trace } = this.#context;
    // A node that is to be ordered in knows nobody yet, and could answer nothing.
    const { act } = submission;
    const newcomer = 'member' in act ? act.member.id : null;
    const serving = nodes.filter((node) => node.isServing && node.suspect === null && node.id !== newcomer);
    if (serving.length === 0) return;
    const node = prng.pick(serving);
    const question = { life: node.life };
    this.#open.add(question);
    this.#asked = true;
    const again = (): void => {
      if (this.#current === submission) this.#asked = false;
    };
    const { vote, nonce } = submission;
    const signed = vote === null ? orderCommand(act, nonce) : orderCommand(vote, nonce, 'deputy');
    node.core?.submitSigned(signed, (result) => {
      this.#open.delete(question);
      if (this.#current !== submission) return;
      if (result.status === 'accepted') {
        if (this.#waits(submission, signed.statement)) return;
        this.#end(submission);
        if (vote?.command !== 'rejectOrder') submission.accepted();
        return;
      }
      const late = scheduler.now - submission.since > ORDER_TIMEOUT;
      const inTheWay =
        vote === null &&
        result.status === 'refused' &&
        (result.reason === 'CHANGE_IN_PROGRESS' || result.reason === 'VERSION_NOT_ALLOWED');
      if (result.status === 'unknown' || (inTheWay && !late)) again();
      else {
        trace('admin', `is refused ${submission.act.command}`);
        this.#current = null;
        this.#asked = false;
      }
    });
    // The node may die with the answer.
    scheduler.after(S, () => {
      if (this.#open.has(question)) again();
    });
  }

  /** Whether the order needs the deputy's word now. */
  #waits(submission: Submission, statement: Uint8Array): boolean {
    const { approvals, prng, scheduler, trace } = this.#context;
    const { act, vote } = submission;
    if (!approvals || vote !== null || act.command === 'preferSite') return false;
    const waiting = sha256(statement);
    this.#current = {
      ...submission,
      vote: prng.chance(0.85)
        ? { command: 'approveOrder', waiting }
        : { command: 'rejectOrder', waiting, reason: 'not now' },
      nonce: prng.bytes(16),
      since: scheduler.now + prng.between(0, 600) * MS,
    };
    this.#asked = false;
    trace('admin', `waits for a signature under ${act.command}`);
    return true;
  }

  #end({ act, vote }: Submission): void {
    if (vote?.command === 'rejectOrder') {
      this.#context.trace('admin', `${act.command} is rejected`);
      this.#current = null;
      this.#asked = false;
      return;
    }
    this.accepted[act.command] = (this.accepted[act.command] ?? 0) + 1;
    this.#context.trace('admin', `${act.command} is accepted`);
    this.#current = null;
    this.#asked = false;
  }

  #make(order: Intention, view: MembershipView): Pick<Submission, 'act' | 'accepted'> | null {
    const { current, target, pending } = view;
    switch (order.kind) {
      case 'add':
        return this.#addition(order.bootsFirst, order.as, (member) => ({ command: 'addNode', member }));
      case 'replace': {
        const node = this.#target(order.on);
        if (node === null || memberIn(current, node.id) === undefined || !this.#context.bears(node))
          return null;
        return this.#addition(order.bootsFirst, 'full', (member) => ({
          command: 'replaceNode',
          node: node.id,
          member,
          reason: 'its site closes',
        }));
      }
      case 'remove': {
        const node = this.#target(order.on);
        if (node === null || !this.#canSpare(current.members, node.id) || !this.#context.bears(node))
          return null;
        return bare({ command: 'removeNode', node: node.id, reason: 'its site closes' });
      }
      case 'promote': {
        const standby = current.members.find((member) => !isVoter(member));
        return standby === undefined ? null : bare({ command: 'promoteNode', node: standby.id });
      }
      case 'raise':
        return this.#version() >= SUPPORTED_VERSION
          ? null
          : bare({ command: 'raiseVersion', version: this.#version() + 1 });
      case 'prefer': {
        const site = memberIn(current, this.#target(order.on)?.id ?? '')?.site;
        return site === undefined ? null : bare({ command: 'preferSite', site });
      }
      case 'withdraw': {
        const added = target.members.find(({ id }) => memberIn(current, id) === undefined);
        // Not a replacement: who was to leave may be out already, and cannot come back (docs/internals/testing.md).
        const leaves = current.members.some(({ id }) => memberIn(target, id) === undefined);
        if (!pending || added === undefined || leaves) return null;
        // What a leader begins at this very moment would still be taken for an anomaly: it is to have begun.
        const consensus = this.#context.leader()?.raft?.membership();
        const hasBegun = consensus?.membership.learners.some(({ id }) => id === added.id) === true;
        if (!hasBegun || !consensus.committed) return null;
        return bare({ command: 'removeNode', node: added.id, reason: 'thought better of it' });
      }
    }
  }

  #target(
    on: Intention extends infer T ? (T extends { on: infer O } ? O : never) : never,
  ): SimulatedNode | null {
    const { nodes, leader } = this.#context;
    return (typeof on === 'number' ? nodes[on] : leader()) ?? null;
  }

  /** A fresh node under a fresh name. */
  #addition(
    bootsFirst: boolean,
    kind: MemberRole,
    act: (member: Member) => Order,
  ): Pick<Submission, 'act' | 'accepted'> | null {
    const { nodes, scheduler } = this.#context;
    const spare = nodes.find((node) => !node.isCalled);
    if (spare === undefined) return null;
    spare.call(kind !== 'witness');
    if (bootsFirst) spare.boot();
    return {
      act: act(memberNamed(spare.id, kind)),
      accepted: () => void scheduler.after(100 * MS, () => spare.boot()),
    };
  }

  /** Whether those that remain can commit, publish and measure. */
  #canSpare(members: readonly Member[], gone: string): boolean {
    const { nodes } = this.#context;
    const voters = members.filter((member) => isVoter(member) && member.id !== gone);
    const well = voters.filter(({ id }) => nodes.some((node) => node.id === id && !node.isLost));
    const full = well.filter(({ kind }) => kind === 'full').length;
    return members.some(({ id }) => id === gone) && full >= 2 && well.length * 2 > voters.length;
  }
}

const bare = (act: Order): Pick<Submission, 'act' | 'accepted'> => ({ act, accepted: () => undefined });
