/**
 * Defines the class `World`: the TAA and the TSA of one simulation, and the actions that people can take there. It notes every fact that the test
 * oracle needs.
 */

import type { StateMachineEvent } from '#state-machine/api.js';
import { bestSample } from '#state-machine/audits/verdict.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { TsaConnection, TsaProblem, TsaTransport } from '#node/core/token-audits/transport.js';
import { durNs } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { Prng } from '../simulation/prng.js';
import type { Life } from '../simulation/scheduler.js';
import { MS, S } from '../simulation/units.js';
import { Cluster, type Node } from './cluster.js';
import { reachOf, type Description } from './description.js';
import { Facts, type Period, type Token } from './oracle/facts.js';
import { Host } from './host.js';
import type { LogCopy } from './log-copy.js';
import type { LogWatchResult } from './sdk.js';
import { newKey } from './signatures.js';
import { Timeline, type Story } from './timeline.js';
import { createUnit, type Unit } from './tokens.js';

/** Enough for a round of probes with slow signatures, and for the pause before it. */
const TIMEOUT = 45 * S;

export class World {
  readonly description: Description;
  readonly prng: Prng;
  readonly time: Timeline;
  readonly facts: Facts;
  readonly cluster: Cluster;
  readonly hosts: Host[];
  /** Hosts that only answer audits: that of another subscriber, or a new one at another URL. */
  readonly otherHosts: Host[] = [];

  /** What a dishonest node makes of its measurements. */
  tamper: ((node: Node, facts: MeasurementFacts) => MeasurementFacts) | null = null;
  /** Whether the nodes act as if a wrong clock had not answered. */
  ignoresWrongTokens = false;
  /** Stories that wait until the TSA has issued its last token. */
  readonly laterStories: Story[] = [];
  /** Stories that wait for the last day. */
  readonly lastDayStories: Story[] = [];
  /** The log as somebody saved it before a clock went wrong. */
  earlyLog: LogCopy | null = null;
  /** The numbers of the doubts that were proposed to people. */
  readonly proposals = new Set<number>();
  /** What the TSAs have found when they compared the log with their receipts. */
  readonly logWatches: LogWatchResult[] = [];
  #units = 0;
  /** The failed audits that the facts know. */
  readonly #failures = new Set<string>();
  readonly #inUse = new Set<string>();

  constructor(description: Description, print?: (line: string) => void) {
    const { seed, duration, hasLeapSecond, hosts, method } = description;
    this.description = description;
    this.prng = new Prng(seed);
    this.time = new Timeline(this.prng.between(12, 12 + duration / S / 2) * S, hasLeapSecond, print);
    this.facts = new Facts(this.time);
    this.cluster = new Cluster(this.time, this.prng.fork(), description.sites, {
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

  get allHosts(): readonly Host[] {
    return [...this.hosts, ...this.otherHosts];
  }

  get reach(): number {
    return reachOf(this.description);
  }

  /** A random duration, in intervals of audits. */
  intervals(least: number, most: number): number {
    return Math.floor((least + this.prng.float() * (most - least)) * this.description.interval);
  }

  /** @param renewed a unit whose key it keeps */
  newUnit(renewed?: Unit, validUntil?: number): Unit {
    const records = this.description.records && (this.#units === 0 || this.prng.chance(0.8));
    return createUnit(this.time, ++this.#units, renewed ?? { key: newKey(), records }, validUntil);
  }

  /** The body of an order, and the hash by which the order names it. */
  detach(body: Uint8Array) {
    const bodySalt = this.prng.bytes(16);
    return { detached: { body, bodySalt }, details: sha256(concat([bodySalt, body])) };
  }

  /** Registers one device for these hosts. */
  *register(hosts: readonly Host[], subscriber: string, site = subscriber): Story {
    const { limit, interval, method } = this.description;
    const { identity, key } = (hosts[0] as Host).installation;
    const url = `http://${site}.invalid/`;
    for (const host of hosts) host.url = url;
    const policy = { limit: durNs(BigInt(limit)), interval: durNs(BigInt(interval)) };
    yield* this.cluster.order(
      method === 'byToken'
        ? {
            command: 'registerTokenClient',
            subscriber,
            identity,
            policy,
            url,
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
    for (const host of hosts) host.device = this.cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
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
      const { stateMachine } = this.cluster;
      const units = change(this.unitsOf(device)).filter(({ key }) => !stateMachine.isKeyRetired(key.spki));
      if (units.length === 0) continue;
      const { detached, details } = this.detach(encodeUnits(units.map(({ certificate }) => certificate)));
      const recording = [...new Set(units.flatMap(({ key, records }) => (records ? [key] : [])))].map(
        ({ spki }) => sha256(spki),
      );
      const accepted = (at: number): void => this.facts.add({ kind: 'units', at, device, units });
      yield* this.cluster.tryOrder(
        {
          command: 'registerUnits',
          device,
          replaces: stateMachine.device(device)?.standing?.units ?? null,
          details,
          ...(recording.length > 0 && { recording }),
        },
        { detached, accepted },
      );
    }
  }

  switchUnit(from: Unit, to: Unit): void {
    this.time.trace(`the TSA changes from ${from.name} to ${to.name}`);
    for (const host of this.allHosts) if (host.unit === from) host.unit = to;
  }

  /** Runs the stories about one subject one after the other. */
  *inTurn(subject: 'units' | 'nodes' | 'stops' | 'clocks', story: Story): Story {
    yield () => !this.#inUse.has(subject);
    this.#inUse.add(subject);
    yield* story;
    this.#inUse.delete(subject);
  }

  /** Notes that tokens around this period may lose their Yes. */
  disturb(period: Period): void {
    this.facts.disturbances.push(period);
  }

  /** Switches the hosts off. Nothing runs until then, because thousands of further audits would only cost time. */
  *pauseUntil(instant: number): Story {
    const { time, cluster, facts } = this;
    for (const host of this.allHosts) host.stop();
    for (const { life } of cluster.nodes) life.pausedUntil = instant;
    facts.obstruct('nodeDown', null, instant - time.now);
    this.end();
    yield instant - time.now;
    facts.activity.push({ from: time.now, to: Infinity });
  }

  /** A client's request, whose token is judged at the end. */
  *request(host = this.prng.pick(this.hosts)): Story<Token | null> {
    const token = yield* host.request();
    if (token !== null) this.facts.tokens.push(token);
    return token;
  }

  /** A client keeps asking. The oracle decides whether the host had a reason to refuse. */
  *expectService(host: Host): Story {
    const { time, facts, description } = this;
    const from = time.now;
    const isStopped = (): boolean => this.cluster.stateMachine.device(host.device)?.stop != null;
    while (host.isRunning && host.servesClients && host.fault === null && !isStopped()) {
      if ((yield* host.request()) !== null) return;
      if (time.now > from + TIMEOUT + description.interval) {
        facts.denials.push({ host, from, to: time.now });
        return;
      }
      yield S;
    }
  }

  end(): void {
    this.#noteProposals();
    for (const period of this.facts.activity) period.to = Math.min(period.to, this.time.now);
  }

  #noteProposals(): void {
    for (const { id } of this.cluster.stateMachine.doubts().proposed ?? []) this.proposals.add(id);
  }

  #applied(event: StateMachineEvent): void {
    const { facts, time } = this;
    if (event.kind !== 'measured' && event.kind !== 'issued') return;
    const { device, judgement, policy, sequence, node } = event.audit;
    time.scheduler.after(0, () => this.#noteProposals());
    if (event.kind === 'issued') {
      const sent = bestSample(event.audit.facts.samples)?.t1 ?? 0n;
      // An audit by token gives no lease, so nobody waits for its certificate.
      const at = this.description.method === 'byToken' ? time.instantOf(sent) : time.now;
      facts.add({ kind: 'certified', node, at, device, leaseEnd: time.instantOf(sent + policy.lease) });
      return;
    }
    time.trace(`${device} audit ${sequence} by ${node}: ${judgement.verdict} ${judgement.reason}`);
    const measured = event.audit.facts;
    if (judgement.verdict !== 'fail') return;
    if (measured.tokenAudit === undefined)
      facts.add({ kind: 'failed', at: time.now, device, isRecord: true });
    else this.#noteFailure(measured, time.instantOf(measured.samples.at(-1)?.t4 ?? 0n));
  }

  #measured(node: Node, measured: MeasurementFacts): MeasurementFacts {
    const proposed = this.tamper?.(node, measured) ?? measured;
    if (node.core.stateMachine.judge(proposed)?.verdict === 'fail')
      this.#noteFailure(proposed, this.time.now);
    return proposed;
  }

  /** A failure forbids issuing, but is no proof to the oracle. */
  #noteFailure({ device, samples }: MeasurementFacts, at: number): void {
    const key = [device, samples[0]?.t1].join();
    if (!this.#failures.has(key)) this.facts.add({ kind: 'failed', at, device });
    this.#failures.add(key);
  }

  /** A load balancer gives the requests to the hosts in turn or at random. */
  #transportFor(life: Life): TsaTransport {
    const later = (task: () => void): void =>
      void this.time.scheduler.inLife(life, this.prng.between(1, 15) * MS, task);
    let requests = 0;
    return {
      connect: (url, timeout, done) => {
        const running = this.allHosts.filter((host) => host.isRunning && host.url === url);
        const host =
          running[(this.description.seed % 2 === 0 ? requests++ : this.prng.uint32()) % running.length];
        if (host === undefined)
          return later(() => done({ failure: 'TSA_UNREACHABLE', detail: 'connection refused' }));
        const exchange: TsaConnection['exchange'] = (request, answered) => {
          const deadline = this.time.now + Number(timeout);
          const outcomeOf = (token: Token | null): Uint8Array | TsaProblem => {
            if (token === null) return { failure: 'TSA_ACCESS_DENIED', detail: 'HTTP status 401' };
            const isIgnored = this.time.now > deadline || (this.ignoresWrongTokens && token.fault !== null);
            return isIgnored ? { failure: 'TSA_TIMEOUT', detail: 'no answer' } : token.bytes;
          };
          this.time.start(host.exchange('tokenAudit', request), (token) => {
            const outcome = outcomeOf(token);
            this.time.scheduler.inLife(life, 0, () => answered(outcome));
          });
        };
        later(() => done({ exchange, close: () => undefined }));
      },
    };
  }
}
