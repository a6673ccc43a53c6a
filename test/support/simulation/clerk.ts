/**
 * A simulated clerk who replaces and erases a subscriber's contacts, opens and closes entries of the register, briefly suspends the
 * service, and raises and changes doubts. The clerk gives each order once, to whichever node serves, and relies on that node's state.
 */
import type { StateMachine } from '#state-machine/api.js';
import type { Order } from '#state-machine/orders/index.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';
import { orderCommand } from './genesis.js';
import type { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';
import type { SimulatedNode } from './simulated-node.js';
import { MS } from './units.js';
import { demand } from './violation.js';

const subscriber = 'subscriber';
const reason = 'so it is';

interface Given {
  readonly act: Order;
  readonly detached?: { readonly body: Uint8Array; readonly bodySalt: Uint8Array };
}

export class Clerk {
  /** Orders that were accepted, by kind. */
  readonly accepted: Record<string, number> = {};
  readonly #scheduler: Scheduler;
  readonly #prng: Prng;
  readonly #nodes: readonly SimulatedNode[];
  #rests = false;

  constructor(scheduler: Scheduler, prng: Prng, nodes: readonly SimulatedNode[]) {
    this.#scheduler = scheduler;
    this.#prng = prng;
    this.#nodes = nodes;
  }

  start(): void {
    if (this.#rests) return;
    const serving = this.#nodes.filter((node) => node.isServing && node.suspect === null);
    const core = serving.length === 0 ? null : this.#prng.pick(serving).core;
    if (core !== null) {
      const { act, detached } = this.#next(core.stateMachine, core.clusterTimeNow);
      core.submitSigned({ ...orderCommand(act, this.#prng.bytes(16)), ...detached }, ({ status }) => {
        if (status === 'accepted') this.accepted[act.command] = (this.accepted[act.command] ?? 0) + 1;
      });
    }
    this.#scheduler.after(this.#prng.between(20, 120) * MS, () => this.start());
  }

  rest(): void {
    this.#rests = true;
  }

  #next(stateMachine: StateMachine, now: bigint): Given {
    const open = [...stateMachine.register().entries.values()].find(({ closed }) => closed === null);
    switch (this.#prng.pick(['name', 'name', 'erase', 'open', 'close', 'suspend', 'doubt'] as const)) {
      case 'doubt':
        return { act: this.#aboutDoubts(stateMachine, now) };
      case 'name':
        return this.#contacts(stateMachine.subscribers().get(subscriber)?.details ?? null);
      case 'erase':
        return { act: { command: 'eraseSubscriber', subscriber, reason } };
      case 'suspend': {
        const until = taiNs(now + 200n * NS_PER_MS);
        const scope = { of: 'subscriber', name: subscriber } as const;
        return { act: { command: 'suspendService', scope, from: null, until, reason } };
      }
      case 'open': {
        const entries = [{ kind: 'incident', fields: { subscribers: [subscriber] } }] as const;
        return { act: { command: 'openEntry', entries } };
      }
      case 'close': {
        const { number: entry = 0, kind = 'incident', changed: after = 0 } = open ?? {};
        return { act: { command: 'closeEntry', entry, kind, after, outcome: 'done', reason } };
      }
    }
  }

  /** A unit's key is one that no node or TSA of the world uses, so its report interrupts nothing. */
  #aboutDoubts(stateMachine: StateMachine, now: bigint): Order {
    const { doubts, unknownUntil } = stateMachine.doubts();
    if (unknownUntil !== null) return { command: 'enterDoubts', doubts: [], logSize: unknownUntil + 1 };
    const step = doubts.length === 0 ? 'report' : this.#prng.pick(['report', 'correct', 'withdraw'] as const);
    if (step === 'report') {
      const units = stateMachine
        .devices()
        .map(({ id }) => id)
        .sort();
      const uses = { units, node: null, retired: null };
      return { command: 'compromiseKey', spki: this.#prng.bytes(16), since: taiNs(now), uses, reason };
    }
    const { id: doubt, until } = this.#prng.pick(doubts);
    return step === 'withdraw'
      ? { command: 'withdrawDoubt', doubt, reason }
      : { command: 'correctDoubt', doubt, since: null, until, reason };
  }

  #contacts(replaces: Uint8Array | null): Given {
    const body = encodeDetails({ name: 'TSA', language: 'ja', contacts: [] });
    const bodySalt = this.#prng.bytes(16);
    const details = sha256(concat([bodySalt, body]));
    return {
      act: { command: 'setSubscriber', subscriber, replaces, details, again: null },
      detached: { body, bodySalt },
    };
  }
}

/** Contacts that this node keeps although they were erased, or lacks although they were not. */
export function wrongBodies({ core, disk }: SimulatedNode): readonly string[] {
  if (core === null) return [];
  const { kept, erased } = core.stateMachine.register().names;
  return [
    ...[...erased.values()].filter((hash) => disk.hasBody(hash)),
    ...[...kept.values()].map(({ hash }) => hash).filter((hash) => !disk.hasBody(hash)),
  ].map(hexOf);
}

export function demandErasures(nodes: readonly SimulatedNode[]): void {
  for (const node of nodes)
    demand(
      wrongBodies(node).length === 0,
      'OnlyErasedIsGone',
      () => `${node.id}: ${wrongBodies(node).join(', ')}`,
    );
}
