/** Simulates one machine of a TSA: its clocks, its unit, and the SDK or agent that runs on the machine. */

import type { OwnReading } from '#sdk/core/events.js';
import { hexOf } from '#base/bytes.js';
import { NS_PER_MS } from '#base/time/types.js';
import { MS, S, US } from '../simulation/units.js';
import { clusterId } from '../evidence/genesis-fixture.js';
import { Agent, type AgentHost } from './agent.js';
import {
  contains,
  type ClockFault,
  type Exchange,
  type Machine,
  type Period,
  type Theft,
  type Token,
} from './oracle/facts.js';
import { MachineClock } from './machine-clock.js';
import { Sdk, type Installation } from './sdk.js';
import { newKey } from './signatures.js';
import type { Story } from './timeline.js';
import { CLIENT_REQUEST, respond, type Unit } from './tokens.js';
import type { World } from './world.js';

/** The next comparison is at most a second away, unless an audit delays it. */
const CONFIRMED_WITHIN = 1.5 * S;

interface Use {
  readonly since: number;
  readonly unit: Unit;
}

export class Host implements AgentHost, Machine {
  readonly installation: Installation;
  readonly closingTime: number;
  /** Set when it is registered. */
  device = '';
  url = '';
  sdk: Sdk | null = null;
  hasLeft = false;
  servesClients = true;
  /** Whether clients reach the TSA without asking gate or interlock. */
  isBypassed = false;
  /** The theft by which its wrong clock passes audits. */
  theft: Theft | null = null;
  /** The one node that it can reach, if it cannot reach all. */
  onlyNode: string | null;
  /** What a cache between gate and TSA answers. */
  cached: Token | null = null;
  #cutOffs = 0;
  readonly #stoppedAt: number[] = [];
  readonly #world: World;
  readonly #units: [Use, ...Use[]];
  /** The error of its clock while that is sound. */
  readonly #offset: number;
  /** The share of a slow signature that passes before the TSA reads its clock. */
  readonly #readsAfter: number;
  #agent: Agent | null = null;
  /** Null while it runs. */
  #endDowntime: (() => void) | null;

  constructor(world: World, name: string, unit: Unit) {
    const { prng, description, facts } = world;
    this.#world = world;
    this.#units = [{ since: 0, unit }];
    this.#offset = Math.floor((2 * prng.float() - 1) * prng.pick([MS, 20 * MS, description.limit / 2]));
    this.#readsAfter = prng.pick([0, 0, 0.5, 1]);
    this.#endDowntime = facts.obstruct('hostDown', this);
    this.onlyNode = description.reachesOneSite ? 'n1' : null;
    this.closingTime = prng.pick([100 * MS, S, 2 * S]);
    this.installation = {
      identity: `taa://${clusterId}/client/${name}`,
      key: newKey(),
      latency: prng.between(200, 10_000) * US,
      clock: new MachineClock(world.time),
      hasChronyFile: description.timeDaemon === 'chrony',
      ownClock: description.method === 'sdk' ? null : () => this.#readForSdk(),
      interlockReport: () =>
        this.#agent?.interlockReport ?? { checks: 'clock', probed: false, records: description.records },
      reaches: (node) => this.#cutOffs === 0 && (this.onlyNode ?? node) === node,
      disk: {
        stop: { kind: 'none' },
        faults: [],
        journal: new Map(),
        expired: new Set(),
        marked: new Set(),
        notes: new Map(),
        open: new Map(),
        logBase: null,
        newestReceipt: null,
        agent: null,
      },
      logWatched: (result) => world.logWatches.push(result),
    };
  }

  get isRunning(): boolean {
    return this.#endDowntime === null;
  }

  get unit(): Unit {
    return this.unitAt(Infinity);
  }

  set unit(unit: Unit) {
    this.#units.push({ since: this.#world.time.now, unit });
  }

  unitAt(instant: number): Unit {
    return (this.#units.findLast(({ since }) => since <= instant) ?? this.#units[0]).unit;
  }

  get fault(): ClockFault | null {
    const { facts, time } = this.#world;
    return facts.clockFaults.findLast((fault) => fault.host === this && contains(fault, time.now)) ?? null;
  }

  /** Starts its programs, or restarts them. @param preferred the node that it tries first */
  start(preferred?: string): void {
    const { time, prng, cluster, description } = this.#world;
    this.stop();
    if (this.hasLeft) return;
    this.#endDowntime?.();
    this.#endDowntime = null;
    if (description.method === 'byToken') return;
    const members = cluster.nodes.map(({ id }) => id);
    const nodes = [...new Set([this.onlyNode ?? preferred ?? prng.pick(members), ...members])];
    this.sdk = new Sdk(time, prng.fork(), cluster, this.installation, nodes);
    this.sdk.listeners.push((notice) => {
      if (notice.kind === 'error') time.trace(`${this.device} logs ${notice.code}: ${notice.detail}`);
      if (notice.kind === 'interlock')
        time.trace(`${this.device} is ${notice.status.open ? 'open' : `closed: ${notice.status.code}`}`);
    });
    if (description.method === 'agent' || description.method === 'gateless')
      this.#agent = new Agent(time, prng.fork(), this.sdk, this, description);
  }

  boot(): void {
    this.installation.clock.boot();
    this.installation.disk.open.clear();
    this.start();
  }

  /** Its virtual machine stands still. @returns the period, which a `stop` cuts short */
  pause(length: number): Period {
    const period = this.installation.clock.pause(length);
    this.#world.time.trace(`${this.device} is paused for ${length / S} s`);
    if (this.sdk !== null) this.sdk.life.pausedUntil = period.to;
    return period;
  }

  /** It reaches no node. @returns a function that mends its network */
  cutOff(): () => void {
    this.#cutOffs += 1;
    this.sdk?.disconnect();
    return () => {
      this.#cutOffs -= 1;
    };
  }

  /** As a power cut does. */
  stop(): void {
    const { fault } = this;
    // Distributed time is learnt anew.
    if (fault?.pausedAt !== undefined && this.installation.ownClock === null) fault.to = this.#world.time.now;
    this.installation.clock.resume();
    this.sdk?.kill();
    this.#stoppedAt.push(this.#world.time.now);
    this.sdk = this.#agent = null;
    this.#endDowntime ??= this.#world.facts.obstruct('hostDown', this);
  }

  /** Whether it stopped so soon after the token that the confirmation was not on its disk yet. */
  stoppedBeforeConfirming({ hash, madeAt }: Token): boolean {
    const { isSlow, signingTime } = this.#world.description;
    const dueAt = madeAt + (isSlow ? signingTime : 0) + CONFIRMED_WITHIN;
    const isDurable = this.installation.disk.notes.get(hexOf(hash)) === 'confirmed';
    return !isDurable && this.#stoppedAt.some((at) => madeAt <= at && at < dueAt);
  }

  /** A client's request. @returns null if it is refused */
  *request(): Story<Token | null> {
    const { sdk } = this;
    const agent = this.#agent;
    if (!this.isRunning || !this.servesClients || this.installation.clock.isPaused) return null;
    if (sdk === null) return this.#respond(CLIENT_REQUEST);
    if (agent?.hasGate === false) {
      if (agent.permitsIssuing) return this.#respond(CLIENT_REQUEST);
      return this.isBypassed || agent.isClosing ? this.#respond(CLIENT_REQUEST, 'pastGate') : null;
    }
    if (this.isBypassed) return this.#respond(CLIENT_REQUEST, 'pastGate');
    if (agent !== null) return yield* agent.request();
    if (!sdk.interlock().open) return null;
    const token = this.#respond(CLIENT_REQUEST);
    if (!token.unit.records) return token;
    // Some programs do not say when the request began, and get no confirmed tokens.
    const entry = sdk.entryOf(token, this.#world.description.seed % 4 !== 0);
    return entry !== null && (yield* sdk.record(entry)) ? token : null;
  }

  *exchange(by: Exchange['by'], request: Uint8Array): Story<Token | null> {
    const { prng, time, facts, description } = this.#world;
    const way = (): number => prng.between(200, by === 'tokenAudit' ? 15_000 : 8000) * US;
    if (by === 'gate' && this.cached !== null) return this.cached;
    const from = time.now;
    const signing = facts.hasObstacle('slowSignatures', this) ? description.signingTime : 0;
    yield* this.#work(way() + signing * this.#readsAfter);
    if (by !== 'gate' && facts.hasObstacle('refusal', this)) return null;
    const token = this.#respond(request);
    yield* this.#work(way() + signing * (1 - this.#readsAfter));
    facts.exchanges.push({ by, token, from, to: time.now });
    if (token.fault !== null)
      time.trace(`${by} gets a token of the wrong clock for ${token.written.from / S}`);
    return token;
  }

  /** Nothing goes on during a pause, and the story of the pause sets the clock back first. */
  *#work(duration: number): Story {
    const { clock } = this.installation;
    yield duration;
    if (!clock.isPaused) return;
    yield () => !clock.isPaused;
    yield US;
  }

  wallMs(): number {
    return Number(this.#world.time.posixNs(this.#read('host')) / NS_PER_MS);
  }

  #respond(request: Uint8Array, maker: Token['maker'] = 'tsa'): Token {
    const { time, description } = this.#world;
    const reading = this.#read('tsa');
    const { fault } = this;
    // A TSA that writes distributed time is right again as soon as a node has told it of the pause.
    const isOver = fault?.pausedAt !== undefined && time.now - reading < description.limit;
    const response = respond(time, request, this.unit, reading, description);
    return { ...response, host: this, maker, theft: this.theft, fault: isOver ? null : fault };
  }

  #readForSdk(): OwnReading {
    const { time } = this.#world;
    const reading = this.#read('host');
    return { tai: time.tai(time.isLeapSecond(reading) ? reading - S : reading), timescale: 'utc' };
  }

  /** The instant that one of its clocks shows. */
  #read(clock: ClockFault['scope']): number {
    const { time } = this.#world;
    const served = this.installation.ownClock === null ? this.sdk?.now() : undefined;
    if (served !== undefined && served.state !== 'unsynchronised') return time.instantOf(served.best);
    const { fault } = this;
    return (
      time.now +
      (fault !== null && (fault.scope === 'host' || clock === 'tsa') ? fault.errorAt(time.now) : this.#offset)
    );
  }
}
