/** Runs the clients of a simulated cluster: TSAs with their sessions, clients that append or read, and the registration of the TSAs. */
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { Genesis } from '#evidence/genesis.js';
import type { OutcomeMessage, SessionResponse } from '#platform/wire/messages.js';
import type { EvidenceCheck } from './checks/evidence.js';
import type { Invariants } from './checks/invariants.js';
import type { WorldDescription } from './description.js';
import type { Reference } from './environment/clock.js';
import { simulatedSign } from './environment/signatures.js';
import { clientKey, registrationOf } from './genesis.js';
import type { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';
import type { SimulatedNode } from './simulated-node.js';
import { SimulatedTsa, type ShownOffsets } from './tsa.js';
import { MS, S } from './units.js';
import { demand } from './violation.js';
import { SimulatedWriter } from './writer.js';
import type { SignedCommandSubmission, SessionPeer } from '#platform/wire/node-types.js';

const TSA_NAMES = ['honest', 'wrong', 'moody'] as const;
const LIMIT = 500_000_000n;

export interface ClientDeps {
  readonly description: WorldDescription;
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly nodes: readonly SimulatedNode[];
  readonly genesis: Genesis;
  readonly reference: Reference;
  readonly invariants: Invariants;
  readonly evidence: EvidenceCheck;
  readonly trace: (who: string, what: string) => void;
}

export class Clients {
  readonly tsas: SimulatedTsa[] = [];
  readonly writers: SimulatedWriter[] = [];
  /** How many certificates were handed out, and how many reads were answered. */
  certificates = 0;
  reads = 0;
  readonly #world: ClientDeps;

  /** @param offsets of the TSAs' clocks, in ns */
  constructor(world: ClientDeps, offsets: readonly bigint[]) {
    this.#world = world;
    this.#makeClients(offsets);
  }

  /** Linearizable reads, wherever they are asked. */
  readEvery(every: number): void {
    this.#world.scheduler.after(Math.floor(every * (0.5 + this.#world.prng.float())), () => {
      const node = this.#world.prng.pick(this.#world.nodes);
      const { life, raft, id } = node;
      const floor = this.#world.invariants.commits;
      if (raft !== null && node.isServing) {
        raft.readIndex((result) => {
          if (!life.alive || result.status !== 'ready') return;
          this.reads += 1;
          this.#world.invariants.read(id, floor, result.index, raft.status().appliedIndex);
        });
      }
      this.readEvery(every);
    });
  }

  /** The administrator registers the TSAs with whichever node answers, one after the other. */
  register(further: readonly SignedCommandSubmission[]): void {
    for (const name of TSA_NAMES.slice(0, this.#world.description.tsas))
      this.#submit([registrationOf(name).command], 500 * MS);
    this.#submit(further, 500 * MS);
  }

  /** Registers a TSA that never connects. */
  registerIdle(name: string): void {
    this.#submit([registrationOf(name).command], 500 * MS);
  }

  /** Submits each order until it is answered, and then the next one. */
  #submit([order, ...later]: readonly SignedCommandSubmission[], delay: number): void {
    if (order === undefined) return;
    let at: number | null = null;
    const attempt = (): void => {
      at =
        at === null
          ? this.#world.prng.between(0, this.#world.nodes.length - 1)
          : (at + 1) % this.#world.nodes.length;
      const node = this.#world.nodes[at];
      const again = (): void => void this.#world.scheduler.after(200 * MS, attempt);
      if (node?.core == null || !node.isServing) {
        again();
        return;
      }
      let answered = false;
      node.core.submitSigned(order, (result) => {
        answered = true;
        // A node that is no member any more has nothing to say.
        const inVain = result.status === 'refused' && result.reason === 'NODE_UNKNOWN';
        if (result.status === 'unknown' || result.status === 'noClusterTime' || inVain) again();
        else if (later.length > 0) this.#submit(later, 0);
      });
      // The node may die with the answer.
      this.#world.scheduler.after(S, () => {
        if (!answered) again();
      });
    };
    this.#world.scheduler.after(delay, attempt);
  }

  #makeClients(offsets: readonly bigint[]): void {
    const { tsas, writers, writeEveryMs, recordsAtOnce, auditEveryMs, lies } = this.#world.description;
    TSA_NAMES.slice(0, tsas).forEach((name, i) => {
      const tsa: SimulatedTsa = new SimulatedTsa(
        this.#world.scheduler,
        this.#world.prng.fork(),
        {
          nodes: this.#world.nodes.length,
          dial: (node, send, ended) => this.#dial(name, node, send, ended),
          reference: () => this.#world.reference.now(),
          allowance: (node) => this.#world.nodes[node]?.clock?.allowance() ?? 0n,
        },
        { outcome: (outcome, said) => this.#outcome(name, outcome, said) },
        {
          name,
          cluster: this.#world.genesis.clusterId,
          lies: name === 'moody' ? lies : 0,
          interval: auditEveryMs * MS * (i === 0 ? 1 : 2),
          sign: (message) => simulatedSign(clientKey(name), message),
        },
        offsets[i] ?? 0n,
      );
      this.tsas.push(tsa);
    });
    for (let name = 1; name <= writers; name += 1) {
      const target = {
        nodes: this.#world.nodes.length,
        append: (node: number, records: readonly Uint8Array[], done: (result: CommandResult) => void) =>
          this.#append(node, records, done),
      };
      this.writers.push(
        new SimulatedWriter(this.#world.scheduler, this.#world.prng.fork(), target, name, {
          every: writeEveryMs * writers * MS,
          recordsAtOnce,
        }),
      );
    }
  }

  #append(index: number, records: readonly Uint8Array[], done: (result: CommandResult) => void): boolean {
    const node = this.#world.nodes[index];
    if (node?.core == null || !node.isServing) return false;
    const { life } = node;
    node.core.nodeCommands.labAppend(records, (result) => {
      if (life.alive) done(result);
    });
    return true;
  }

  #outcome(name: string, outcome: OutcomeMessage, said: ShownOffsets | null): void {
    this.#world.trace(name, `is told ${outcome.sequence} ${outcome.verdict} ${outcome.reason}`);
    this.#world.invariants.outcome(name, outcome, said, LIMIT);
    if (outcome.receipt.length === 0) return;
    this.certificates += 1;
    this.#world.evidence.released(outcome, registrationOf(name).device);
    demand(
      said !== null,
      'CertificateMatches',
      () => `${name} never signed what outcome ${outcome.sequence} rests on`,
    );
  }

  #dial(
    name: string,
    index: number,
    send: (message: SessionResponse) => boolean,
    ended: () => void,
  ): SessionPeer | null {
    const node = this.#world.nodes[index];
    if (node?.core == null || !node.isServing) return null;
    const { life, core } = node;
    const peer = core.openSession(
      {
        identity: `taa://${this.#world.genesis.clusterId}/client/${name}`,
        spki: clientKey(name),
        address: 'simulated',
      },
      (message) => life.alive && send(message),
      () => {
        if (life.alive) ended();
      },
    );
    // The client notices a dead node by the end of its connection.
    life.atDeath.push(() => this.#world.scheduler.after(10 * MS, ended));
    return {
      receive: (message) => this.#world.scheduler.inLife(life, 0, () => peer.receive(message)),
      closed: () => this.#world.scheduler.inLife(life, 0, () => peer.closed()),
    };
  }
}
