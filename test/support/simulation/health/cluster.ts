/**
 * Three simulated sites for tests of health reports. Each site has an honest TSA that uses only that site's node, so the TSA's certificates
 * show whether the node truly serves.
 */
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { SHUT_DOWN } from '#state-machine/audits/sessions.js';
import { initialMembership } from '#node/core/membership/initial.js';
import { LAN_TIMING } from '#raft/timing.js';
import { NodeReach } from '#sdk/core/node-reach.js';
import { durNs } from '#base/time/types.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import type { Member } from '#evidence/members/membership.js';
import type { SessionRequest } from '#platform/wire/messages.js';
import { Invariants } from '../checks/invariants.js';
import { Quorums } from '../checks/quorums.js';
import { Host, Reference } from '../environment/clock.js';
import { SimulatedNetwork } from '../environment/network.js';
import { PeerDatagrams } from '../environment/peer-datagrams.js';
import { simulatedSign } from '../environment/signatures.js';
import { clientKey, CLUSTER, makeGenesis, memberNamed, orderCommand, registrationOf } from '../genesis.js';
import { Prng } from '../prng.js';
import { Scheduler } from '../scheduler.js';
import type { SimulatedNode } from '../simulated-node.js';
import { SimulatedTsa, type Dialler } from '../tsa.js';
import { S } from '../units.js';
import { demand } from '../violation.js';
import { Site } from './site.js';

/** Longer than a command may take, so that a slow answer counts as service. */
const TIMEOUT = 10 * S;
const REDIAL_AFTER = S;
const INTERVAL = 3 * S;
export const LEASE_S = 9;
const POLICY = { interval: durNs(BigInt(INTERVAL)), lease: durNs(BigInt(LEASE_S * S)) };

export class MonitoredCluster {
  readonly sites: Site[] = [];
  /** The network of the clocks' datagrams, which a firewall treats apart from the connections. */
  readonly udp: SimulatedNetwork;
  /** The sites whose TSA its owner has switched off. */
  readonly switchedOff = new Set<Site>();
  /** What the TSA of each site says about being closed. */
  readonly closures = new Map<Site, string>();
  /** When the TSA of each site last got a certificate. Unit: s. */
  readonly certifiedAt = new Map<Site, number>();
  readonly #scheduler = new Scheduler();
  readonly #reference = new Reference(this.#scheduler);
  readonly #prng: Prng;
  readonly #addSite: (member: Pick<Member, 'id' | 'logKey' | 'issuingKey'>) => Site;
  #orders = 0;
  /** When the TSA of each site last got a certificate, or began to ask. */
  readonly #servedAt = new Map<Site, number>();

  /** @param mayGrow whether `newSite` will be used */
  constructor(seed: number, trace?: (line: string) => void, mayGrow = false) {
    const scheduler = this.#scheduler;
    const prng = new Prng(seed);
    this.#prng = prng;
    this.udp = new SimulatedNetwork(scheduler, prng.fork());
    const genesis = makeGenesis(3, 'peers', SUPPORTED_VERSION);
    const nodes: SimulatedNode[] = [];
    const founders = genesis.members.map(({ id }) => id);
    const shared = {
      scheduler,
      genesis,
      network: new SimulatedNetwork(scheduler, prng.fork(), mayGrow ? founders : null),
      datagrams: new PeerDatagrams(scheduler, this.udp),
      timing: LAN_TIMING,
      invariants: new Invariants(new Quorums(nodes, initialMembership(genesis), mayGrow)),
      mutation: {},
      trace: (who: string, what: string) => trace?.(`${(scheduler.now / S).toFixed(1)} ${who} ${what}`),
      ended: () => undefined,
      crashed: () => undefined,
      leads: () => undefined,
      isInLedgers: () => true,
      trailingEntries: null,
    };
    this.#addSite = ({ id, logKey, issuingKey }) => {
      const host = new Host(scheduler, prng.fork(), this.#reference, {
        ratePpb: 10_000,
        coldNs: BigInt(600 * S),
      });
      const context = { ...shared, logKey: ed25519Spki(logKey), issuingKey };
      const site = new Site(id, host, prng.fork(), context, this.sites);
      this.sites.push(site);
      nodes.push(site.node);
      return site;
    };
    for (const member of genesis.members) this.#addSite(member);
    for (const node of nodes) node.boot();
    this.run(1);
    for (const site of this.sites) site.startMonitors();
    this.run(3);
    for (const { id, core } of nodes)
      core?.submitSigned(registrationOf(id, 'subscriber', POLICY).command, () => undefined);
    this.run(4);
    demand(this.findings.length === 0, 'SoundIsOk', () => this.findings.join());
  }

  get leader(): Site | undefined {
    return this.sites.find(({ node }) => node.role === 'leader');
  }

  get findings(): readonly string[] {
    return this.sites.flatMap(({ node, findings }) => findings.map((finding) => `${node.id} ${finding}`));
  }

  /** Unit: s. */
  get now(): number {
    return this.#scheduler.now / S;
  }

  run(seconds: number): void {
    const until = this.#scheduler.now + seconds * S;
    this.#scheduler.after(seconds * S, () => undefined);
    while (this.#scheduler.step(until));
  }

  /** For how many seconds the site's TSA has asked without getting a certificate. */
  secondsInVain(site: Site): number {
    const { now } = this.#scheduler;
    return (now - (this.#servedAt.get(site) ?? now)) / S;
  }

  /** Until this is called, the cluster is idle. */
  startTsas(): void {
    if (this.#servedAt.size > 0) return;
    for (const site of this.sites) {
      const name = site.node.id;
      const served = (): unknown => this.#servedAt.set(site, this.#scheduler.now);
      const sign = (message: Uint8Array): Uint8Array => simulatedSign(clientKey(name), message);
      served();
      new SimulatedTsa(
        this.#scheduler,
        this.#prng.fork(),
        this.#diallerOf(site),
        {
          outcome: ({ receipt }) => {
            if (receipt.length === 0) return;
            served();
            this.certifiedAt.set(site, this.now);
          },
        },
        { name, cluster: CLUSTER, lies: 0, interval: INTERVAL, timeout: TIMEOUT, sign },
        0n,
      ).start();
    }
  }

  /** The TSA of this site is switched off, and its node records that the TSA said so. */
  shutDown(site: Site): void {
    this.switchedOff.add(site);
    this.run(1);
    site.node.core?.nodeCommands.sessionClose(
      registrationOf(site.node.id).device,
      new Uint8Array(16),
      SHUT_DOWN,
    );
  }

  /** A site whose node does not run yet, and is no member. */
  newSite(id: string): Site {
    return this.#addSite(memberNamed(id));
  }

  start(...sites: readonly Site[]): void {
    for (const { node } of sites) node.boot();
    this.run(1);
    for (const site of sites) site.startMonitors();
  }

  suspendService(): void {
    const scope = { of: 'all', name: '' } as const;
    this.order({ command: 'suspendService', scope, from: null, until: null, reason: 'maintenance' });
    demand(this.isSuspended, 'SoundIsOk', () => 'the service was not suspended');
  }

  resumeService(): void {
    const [interruption] = this.leader?.node.core?.stateMachine.interruptions() ?? [];
    this.order({ command: 'resumeService', service: interruption?.leaf ?? 0, reason: 'done' });
    demand(!this.isSuspended, 'SoundIsOk', () => 'the service was not resumed');
  }

  get isSuspended(): boolean {
    return (this.leader?.node.core?.stateMachine.interruptions().length ?? 0) > 0;
  }

  heal(): void {
    this.udp.heal();
    this.switchedOff.clear();
    for (const site of this.sites) site.heal();
  }

  order(order: Parameters<typeof orderCommand>[0]): void {
    this.#orders += 1;
    this.leader?.node.core?.submitSigned(
      orderCommand(order, new Uint8Array(16).fill(this.#orders)),
      () => undefined,
    );
    this.run(2);
  }

  #diallerOf(site: Site): Dialler {
    const { node } = site;
    const caller = {
      identity: `taa://${CLUSTER}/client/${node.id}`,
      spki: clientKey(node.id),
      address: 'simulated',
    };
    const isCutOff = (): boolean => site.isClientPortClosed || this.switchedOff.has(site);
    const reach = new NodeReach();
    /** Like the SDK, the TSA tries the other sites now and then, and tells its own node. */
    const survey = (): SessionRequest => {
      for (const { node, isClientPortClosed } of this.sites)
        reach.tried(node.id, node.life.alive && !isClientPortClosed);
      const nodes = this.sites.map(({ node }) => node.id);
      const closure = this.closures.get(site);
      return { kind: 'timeQuery', nonce: new Uint8Array(16), reach: reach.report(nodes), closure };
    };
    let dialledAt = 0;
    return {
      nodes: 1,
      reference: () => this.#reference.now(),
      allowance: () => 0n,
      dial: (_, send, ended) => {
        if (node.core === null || isCutOff() || this.#scheduler.now - dialledAt < REDIAL_AFTER) return null;
        dialledAt = this.#scheduler.now;
        const peer = node.core.openSession(caller, send, () => this.#scheduler.after(0, ended));
        return {
          receive: (message) =>
            this.#scheduler.inLife(node.life, 0, () => {
              if (isCutOff()) return;
              if (message.kind === 'auditRequest') peer.receive(survey());
              peer.receive(message);
            }),
          closed: () => this.#scheduler.inLife(node.life, 0, () => peer.closed()),
        };
      },
    };
  }
}
