/**
 * Simulates an outage of all nodes' clocks, or only of the leader's, during which somebody gives orders through any node. The simulation
 * knows the true time of each order, and checks two invariants:
 *
 * - DatedPermission: no certificate and no change of units is recorded with a time long before it happened.
 * - OrdersInOutage: every other order is committed although cluster time is frozen.
 */
import type { StateMachineEvent } from '#state-machine/api.js';
import type { Order } from '#state-machine/orders/index.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { Entry } from '#raft/types.js';
import type { Invariants } from './checks/invariants.js';
import type { Reference } from './environment/clock.js';
import { clientKey, orderCommand, registrationOf } from './genesis.js';
import type { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';
import type { SimulatedNode } from './simulated-node.js';
import { MS } from './units.js';
import { demand } from './violation.js';

export interface ClockOutageDescription {
  readonly of: 'allClocks' | 'leader';
  /** Unit: milliseconds. */
  readonly at: number;
  readonly ms: number;
}

/** The race that remains: a node may hear of the outage a tick late, and the last entry may be some hundred milliseconds older. */
const RACE = BigInt(600 * MS);
const reason = 'so it is';
/** Nobody audits it. */
export const BYSTANDER = 'bystander';

export interface ClockOutageContext {
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly nodes: readonly SimulatedNode[];
  readonly reference: Reference;
  readonly invariants: Invariants;
  readonly leader: () => SimulatedNode | undefined;
}

export class ClockOutage {
  /** How often each order was accepted in the outage, or refused for it. */
  readonly counts: Record<string, number> = {};
  readonly #context: ClockOutageContext;
  #isLasting = false;

  constructor(context: ClockOutageContext) {
    this.#context = context;
  }

  plan({ of, at, ms }: ClockOutageDescription): void {
    const { scheduler, nodes, leader } = this.#context;
    scheduler.after(at * MS, () => {
      for (const node of nodes) node.isClockOut = of === 'allClocks' || node === leader();
      this.#isLasting = true;
      this.#act();
    });
    scheduler.after((at + ms) * MS, () => {
      for (const node of nodes) node.isClockOut = false;
      this.#isLasting = false;
    });
  }

  applied(event: StateMachineEvent, { time }: Entry): void {
    if (event.kind !== 'issued') return;
    const { device, sequence, facts } = event.audit;
    const measured = facts.samples[0]?.t1 ?? 0n;
    demand(
      time >= measured - RACE,
      'DatedPermission',
      () => `certificate ${sequence} of ${device} is dated ${measured - time} ns before its measurement`,
    );
  }

  #act(): void {
    const { scheduler, prng, nodes, reference } = this.#context;
    if (!this.#isLasting) return;
    const order = prng.pick(this.#orders());
    const givenAt = reference.now();
    prng
      .pick(nodes)
      .core?.submitSigned(orderCommand(order, prng.bytes(16)), (result) =>
        this.#check(order, givenAt, result),
      );
    scheduler.after(prng.between(60, 240) * MS, () => this.#act());
  }

  /** They concern a TSA of their own, so that the others are audited again after the outage. */
  #orders(): readonly Order[] {
    const { device } = registrationOf(BYSTANDER);
    const key = { device, spki: clientKey(BYSTANDER), reason };
    const unitChange = { command: 'registerUnits', device, replaces: null, details: null } as const;
    return [
      unitChange,
      unitChange,
      { command: 'stopClient', device, reason },
      { command: 'releaseClient', device, reason },
      { command: 'suspendCredential', ...key },
      { command: 'restoreCredential', ...key },
      { command: 'suspendService', scope: { of: 'device', name: device }, from: null, until: null, reason },
      { command: 'openEntry', entries: [{ kind: 'incident', fields: {} }] },
    ];
  }

  #check({ command }: Order, givenAt: bigint, result: CommandResult): void {
    const name = `${command} ${result.status} in an outage`;
    this.counts[name] = (this.counts[name] ?? 0) + 1;
    if (command !== 'registerUnits') {
      demand(result.status !== 'noClusterTime', 'OrdersInOutage', () => `${command} waits for the clocks`);
      return;
    }
    if (result.status !== 'accepted') return;
    const dated = this.#context.invariants.committedTime(result.raftIndex);
    demand(
      dated >= givenAt - RACE,
      'DatedPermission',
      () => `a change of units is dated ${givenAt - dated} ns before its order`,
    );
  }
}
