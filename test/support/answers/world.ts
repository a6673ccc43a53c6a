/** The TAA and the TSA of one world, and what people can do in it. It notes every fact that the oracle needs. */

import type { AuthorityEvent } from '../../../src/authority/api.js';
import { bestSample } from '../../../src/authority/audits/verdict.js';
import type { MeasurementFacts } from '../../../src/authority/model.js';
import { concat, equalBytes } from '../../../src/base/bytes.js';
import { sha256 } from '../../../src/base/crypto.js';
import type { TsaTransport } from '../../../src/node/token-audits/transport.js';
import type { SynchronousSigner } from '../../../src/pki/signer.js';
import { durNs } from '../../../src/time/types.js';
import { encodeUnits } from '../../../src/verify/moment/units.js';
import { Prng } from '../simulation/prng.js';
import type { Life } from '../simulation/scheduler.js';
import { MS, S } from '../simulation/units.js';
import { Cluster, type Node } from './cluster.js';
import type { Description } from './description.js';
import { Facts, type Period } from './facts.js';
import { Host } from './host.js';

import { Timeline, type Story } from './timeline.js';
import { createUnit, type Unit } from './tokens.js';

export class World {
  readonly description: Description;
  readonly prng: Prng;
  readonly time: Timeline;
  readonly facts: Facts;
  readonly cluster: Cluster;
  readonly hosts: readonly Host[];
  /** Hosts of another subscriber. They issue nothing. */
  readonly strangers: Host[] = [];

  /** What a dishonest node makes of its measurements. */
  tamper: ((node: Node, facts: MeasurementFacts) => MeasurementFacts | null) | null = null;
  /** Stories that wait for the third day. */
  readonly lateStories: Story[] = [];
  #units = 0;
  readonly #inUse = new Set<string>();

  constructor(description: Description, print?: (line: string) => void) {
    const { seed, duration, hasLeapSecond, hosts, method } = description;
    this.description = description;
    this.prng = new Prng(seed);
    this.time = new Timeline(this.prng.between(12, 12 + duration / S / 2) * S, hasLeapSecond, print);
    this.facts = new Facts(this.time);
    this.cluster = new Cluster(this.time, this.prng.fork(), {
      transportFor: (life) => this.#transportFor(life),
      applied: (event) => this.#applied(event),
      measured: (node, facts) => this.#measured(node, facts),
    });
    const shared = method === 'byToken' ? null : this.newUnit();
    this.hosts = Array.from(
      { length: hosts },
      (_, i) => new Host(this, `tsa${i + 1}`, shared ?? this.newUnit()),
    );
  }

  get devices(): readonly string[] {
    return [...new Set(this.hosts.map(({ device }) => device))];
  }

  /** How far from its true time the moment of a right token can reach. */
  get reach(): number {
    return this.description.limit + S + this.description.accuracyMs * MS;
  }

  /** A random duration, in intervals of audits. */
  intervals(least: number, most: number): number {
    return Math.floor((least + this.prng.float() * (most - least)) * this.description.interval);
  }

  newUnit(key?: SynchronousSigner, validUntil?: number): Unit {
    return createUnit(this.time, ++this.#units, key, validUntil);
  }

  /** Registers one device for these hosts. */
  *register(hosts: readonly Host[], subscriber: string): Story {
    const { limit, interval, method } = this.description;
    const { identity, key } = (hosts[0] as Host).installation;
    const policy = { limit: durNs(BigInt(limit)), interval: durNs(BigInt(interval)) };
    yield* this.cluster.order(
      method === 'byToken'
        ? {
            command: 'registerTokenClient',
            subscriber,
            identity,
            policy,
            url: `http://${subscriber}.invalid/`,
          }
        : {
            command: 'registerClient',
            subscriber,
            identity,
            spki: key.spki,
            details: null,
            policy: { ...policy, lease: durNs(3n * policy.interval) },
          },
    );
    for (const host of hosts) host.device = this.cluster.authority.deviceByIdentity(identity)?.id ?? '';
  }

  unitsOf(device: string): readonly Unit[] {
    const last = this.facts.events.findLast(
      (fact) => fact.kind === 'units' && fact.device === device && fact.lostAt === undefined,
    );
    return last?.kind === 'units' ? last.units : [];
  }

  /** As `taactl client add-unit` and `remove-unit` do. The order may be refused, for example for a stolen key. */
  *changeUnits(change: (units: readonly Unit[]) => readonly Unit[], devices = this.devices): Story {
    for (const device of devices) {
      yield () => this.cluster.hasQuorum;
      const { authority } = this.cluster;
      const units = change(this.unitsOf(device)).filter(({ key }) => !authority.isKeyRetired(key.spki));
      if (units.length === 0) continue;
      const detached = {
        body: encodeUnits(units.map(({ certificate }) => certificate)),
        bodySalt: this.prng.bytes(16),
      };
      const details = sha256(concat([detached.bodySalt, detached.body]));
      const givenAt = this.time.now;
      // Units count from the time at which the leader took the order, although a lost majority can delay its commit by seconds.
      const accepted = (takenAt: number): void => {
        this.facts.add({
          kind: 'units',
          at: Math.min(Math.max(givenAt, takenAt), this.time.now),
          device,
          units,
        });
      };
      yield* this.cluster.tryOrder(
        {
          command: 'registerUnits',
          device,
          replaces: authority.device(device)?.standing?.units ?? null,
          details,
        },
        { detached, accepted },
      );
    }
  }

  switchUnit(from: Unit, to: Unit): void {
    this.time.trace(`the TSA changes from ${from.name} to ${to.name}`);
    for (const host of this.hosts) if (host.unit === from) host.unit = to;
    // A unit that was failing never passes again, and only several intervals without it show that it is retired.
    const [{ now }, { interval, method }] = [this.time, this.description];
    if (method === 'byToken' && this.facts.failureCauses.some((cause) => cause.to > now - 3 * interval))
      this.disturb({ from: now, to: now + 9 * interval });
  }

  /** Runs the stories about one subject one after the other. */
  *inTurn(subject: 'units' | 'nodes' | 'stops' | 'clocks', story: Story): Story {
    yield () => !this.#inUse.has(subject);
    this.#inUse.add(subject);
    yield* story;
    this.#inUse.delete(subject);
  }

  /** Notes that tokens around this period may lose their Yes: back to the audit before it, and until the TSA is certified again. */
  disturb({ from, to }: Period): void {
    const margin = 3 * Math.max(this.description.interval, 2 * S) + this.reach;
    this.facts.disturbances.push({ from: from - margin, to: to + margin });
  }

  #applied(event: AuthorityEvent): void {
    const { facts, time } = this;
    if (event.kind !== 'measured' && event.kind !== 'issued') return;
    const { device, judgement, policy, sequence, node } = event.audit;
    if (event.kind === 'issued') {
      const sent = bestSample(event.audit.facts.samples)?.t1 ?? 0n;
      // An audit by token gives no lease, so nobody waits for its certificate.
      const at = this.description.method === 'byToken' ? time.instantOf(sent) : time.now;
      facts.add({ kind: 'certified', node, at, device, leaseEnd: time.instantOf(sent + policy.lease) });
    } else time.trace(`${device} audit ${sequence} by ${node}: ${judgement.verdict} ${judgement.reason}`);
  }

  #measured(node: Node, measured: MeasurementFacts): MeasurementFacts | null {
    const { device, samples, tokenAudit } = measured;
    const proposed = this.tamper === null ? measured : this.tamper(node, measured);
    const fails = (facts: MeasurementFacts | null): boolean =>
      facts !== null && node.core.authority.judge(facts)?.verdict === 'fail';
    if (fails(proposed)) this.facts.add({ kind: 'failed', at: this.time.now, device });
    if (!fails(measured)) return proposed;
    const at = this.time.instantOf(samples.at(-1)?.t1 ?? 0n) - node.clockError;
    const isAudited = (host: Host): boolean =>
      host.device === device &&
      (tokenAudit?.unitKey === undefined || equalBytes(tokenAudit.unitKey, host.unit.key.spki));
    const fault = this.hosts.find(isAudited)?.faultAt(at) ?? null;
    if (fault !== null && (fault.scope === 'host' || tokenAudit !== undefined))
      this.facts.prove(fault, at, proposed === measured);
    return proposed;
  }

  /** A load balancer gives the requests to the hosts in turn or at random. */
  #transportFor(life: Life): TsaTransport {
    const later = (task: () => void): void =>
      void this.time.scheduler.inLife(life, this.prng.between(1, 15) * MS, task);
    let requests = 0;
    return {
      connect: (url, _timeout, done) => {
        const running = (url.includes('stranger') ? this.strangers : this.hosts).filter(
          ({ isRunning }) => isRunning,
        );
        const host =
          running[(this.description.seed % 2 === 0 ? requests++ : this.prng.uint32()) % running.length];
        if (host === undefined)
          return later(() => done({ failure: 'TSA_UNREACHABLE', detail: 'connection refused' }));
        const exchange = (request: Uint8Array, answered: (response: Uint8Array) => void): void =>
          later(() => {
            const { bytes } = host.respond(request);
            later(() => answered(bytes));
          });
        later(() => done({ exchange, close: () => undefined }));
      },
    };
  }
}
