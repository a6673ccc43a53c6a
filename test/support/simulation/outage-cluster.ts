/**
 * Simulates three nodes that run the production code, for tests of an outage of the reference. The network path to the reference is short.
 * The nodes' clocks obey the policy, and write the same records as in production.
 */
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import type { ClockEvent } from '#clock/core/events.js';
import { followPolicy } from '#node/runtime/timekeeping/policy-limits.js';
import { HoldoverReports, isHoldingOver } from '#node/core/cluster-time/holdover-reports.js';
import { initialMembership } from '#node/core/membership/initial.js';
import { LAN_TIMING } from '#raft/timing.js';
import { nodeId } from '#raft/types.js';
import { durNs } from '#base/time/types.js';
import { decodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { Invariants } from './checks/invariants.js';
import { Quorums } from './checks/quorums.js';
import { Host, Reference } from './environment/clock.js';
import { SimulatedNetwork } from './environment/network.js';
import { PeerDatagrams } from './environment/peer-datagrams.js';
import { readStatement, simulatedSign } from './environment/signatures.js';
import { SimulatedStandard } from './environment/standard.js';
import { clientKey, CLUSTER, makeGenesis, registrationOf } from './genesis.js';
import { Prng } from './prng.js';
import { Scheduler } from './scheduler.js';
import { SimulatedNode } from './simulated-node.js';
import { SimulatedTsa, type Dialler } from './tsa.js';
import { MS, S, WORLD_START_TAI } from './units.js';

export interface OutageSetup {
  readonly seed: number;
  readonly taaStopMs: number;
  readonly hasStandards: boolean;
  /** Between two audits of the TSA, whose lease is three times as long. Unit: s. */
  readonly interval: number;
}

/** A certificate as the TSA got it. Unit of `at`: s. */
export interface Certified {
  readonly at: number;
  readonly statement: TimeAuditStatement;
}

/** Seconds since the world began. */
export const secondOf = (tai: CborValue | undefined): number =>
  Number(BigInt(tai as bigint) - WORLD_START_TAI) / S;

export class OutageCluster {
  readonly nodes: SimulatedNode[] = [];
  /** Of one TSA, whose clock is exactly right. */
  readonly certificates: Certified[] = [];
  readonly #scheduler = new Scheduler();
  readonly #reference = new Reference(this.#scheduler);

  constructor({ seed, taaStopMs, hasStandards, interval }: OutageSetup) {
    const scheduler = this.#scheduler;
    const prng = new Prng(seed);
    const born = makeGenesis(3, 'peers', SUPPORTED_VERSION);
    const limits = [
      ['taaAlarm', (taaStopMs * MS) / 2],
      ['taaStop', taaStopMs * MS],
    ] as const;
    const genesis = { ...born, policy: new Map<string, CborValue>([...born.policy, ...limits]) };
    const udp = new SimulatedNetwork(scheduler, prng.fork());
    udp.faults = { ...udp.faults, maxDelay: 0.1 * MS };
    const context = {
      scheduler,
      genesis,
      network: new SimulatedNetwork(scheduler, prng.fork()),
      datagrams: new PeerDatagrams(scheduler, udp),
      timing: LAN_TIMING,
      invariants: new Invariants(new Quorums(this.nodes, initialMembership(genesis), false)),
      mutation: {},
      trace: () => undefined,
      ended: () => undefined,
      crashed: () => undefined,
      leads: () => undefined,
      isInLedgers: () => true,
      trailingEntries: null,
    };
    for (const { id, logKey, issuingKey } of genesis.members) {
      // The oscillators stay cold, so a bound grows by 50 ppm.
      const host = new Host(scheduler, prng.fork(), this.#reference, {
        ratePpb: 5_000,
        coldNs: BigInt(9_000 * S),
      });
      host.path = { ...host.path, jitter: 0.02 * MS };
      if (hasStandards) host.standard = new SimulatedStandard(scheduler);
      const keys = { logKey: ed25519Spki(logKey), issuingKey };
      this.nodes.push(new SimulatedNode(nodeId(id), host, prng.fork(), { ...context, ...keys }));
    }
    for (const node of this.nodes) this.boot(node);
    this.run(4);
    const policy = { interval: durNs(BigInt(interval * S)), lease: durNs(BigInt(3 * interval * S)) };
    this.nodes[0]?.core?.submitSigned(registrationOf('tsa', 'subscriber', policy).command, () => undefined);
    this.run(1);
    this.#startTsa(prng.fork(), interval);
  }

  /** Unit: s. */
  get now(): number {
    return this.#scheduler.now / S;
  }

  set isReferenceSilent(isSilent: boolean) {
    for (const { host } of this.nodes) host.reachable = !isSilent;
  }

  set referenceErrorMs(ms: number) {
    this.#reference.error = BigInt(ms * MS);
  }

  run(seconds: number): void {
    const until = this.#scheduler.now + seconds * S;
    this.#scheduler.after(seconds * S, () => undefined);
    while (this.#scheduler.step(until));
  }

  /** Starts the node, and attaches to it what `ClockRecorder` does in a real process. */
  boot(node: SimulatedNode): void {
    const earlier: ClockEvent[] = [];
    node.host.onClockEvent = (event) => void earlier.push(event);
    node.boot();
    const { core, clock, life } = node;
    if (core === null || clock === null) throw new Error(`${node.id} does not start`);
    const holdover = new HoldoverReports(() => core.nodeCommands);
    let comparedAt = -Infinity;
    const record = (event: ClockEvent): void => {
      if (event.kind === 'outageEnded') holdover.ended(event);
      if (event.kind === 'anomaly')
        core.nodeCommands.clockAnomaly(event.code, event.source ?? '', event.detail);
      if (event.kind !== 'comparison' || event.role !== 'reference' || this.now - comparedAt < 10) return;
      comparedAt = this.now;
      core.nodeCommands.clockComparison(event, clock.reading());
    };
    const everySecond = (): void => {
      const reading = clock.reading();
      holdover.check(reading, isHoldingOver(reading) ? clock.servesUntil : null);
      this.#scheduler.inLife(life, S, everySecond);
    };
    const attach = (): void => {
      if (!node.ready) return void this.#scheduler.inLife(life, 10 * MS, attach);
      followPolicy(core, clock);
      node.host.onClockEvent = record;
      for (const event of earlier) record(event);
      everySecond();
    };
    attach();
  }

  /** The records of one type in the log of the first node. */
  records(type: string): readonly CborMap[] {
    const ledger = this.nodes[0]?.core?.ledger;
    const leaves: Uint8Array[] = [];
    for (let index = 0; index < (ledger?.size ?? 0); index += 1)
      ledger?.leaf(index, (_, leaf) => (leaves[index] = leaf ?? new Uint8Array(0)));
    this.run(0.2);
    return leaves.flatMap((leaf) => recordOf(leaf) ?? []).filter((record) => record.get('type') === type);
  }

  #startTsa(prng: Prng, interval: number): void {
    const caller = { identity: `taa://${CLUSTER}/client/tsa`, spki: clientKey('tsa'), address: 'simulated' };
    const dialler: Dialler = {
      nodes: this.nodes.length,
      reference: () => this.#reference.now(),
      allowance: () => 0n,
      dial: (at, send, ended) => {
        const { core = null, ready = false, life } = this.nodes[at] ?? {};
        if (core === null || !ready || life === undefined) return null;
        const peer = core.openSession(caller, send, () => this.#scheduler.after(0, ended));
        return {
          receive: (message) => this.#scheduler.inLife(life, 0, () => peer.receive(message)),
          closed: () => this.#scheduler.inLife(life, 0, () => peer.closed()),
        };
      },
    };
    const outcome = ({ receipt }: { readonly receipt: Uint8Array }): void => {
      const parts = receipt.length === 0 ? null : readStatement(decodeReceipt(receipt).certificate);
      if (parts !== null) this.certificates.push({ at: this.now, statement: decodeStatement(parts.content) });
    };
    const sign = (message: Uint8Array): Uint8Array => simulatedSign(caller.spki, message);
    const options = { name: 'tsa', cluster: CLUSTER, lies: 0, interval: interval * S, timeout: 2 * S, sign };
    new SimulatedTsa(this.#scheduler, prng, dialler, { outcome }, options, 0n).start();
  }
}
