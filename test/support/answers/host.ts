/** One machine of a TSA: its clocks, its unit, and the SDK or agent that runs on it. */

import type { OwnReading } from '../../../src/sdk/core/events.js';
import { NS_PER_MS } from '../../../src/time/types.js';
import { MS, S, US } from '../simulation/units.js';
import { clusterId } from '../verify/genesis-fixture.js';
import { Agent, type AgentHost, type AgentState } from './agent.js';
import { contains, type ClockFault, type Theft, type Token } from './facts.js';
import { Sdk, type Installation } from './sdk.js';
import type { Story } from './timeline.js';
import { newKey } from './signatures.js';
import { CLIENT_REQUEST, respond, type Unit } from './tokens.js';
import type { World } from './world.js';

/** An agent that has seen a wrong token has this long to prove the error with a probe. */
const PROBE_WITHIN = 3 * S;
/** It sends no probes so close to a leap second. */
const LEAP_GUARD = 7 * S;
/** More than the uncertainty of distributed time and the duration of a request together. */
const GATE_UNCERTAINTY = 60 * MS;

export class Host implements AgentHost {
  readonly installation: Installation;
  readonly faults: ClockFault[] = [];
  readonly agentState: AgentState = { faults: [] };
  /** Set when it is registered. */
  device = '';
  unit: Unit;
  sdk: Sdk | null = null;
  isRunning = false;
  hasLeft = false;
  servesClients = true;
  answersProbes = true;
  /** Whether clients reach the TSA without asking gate or interlock. */
  isBypassed = false;
  /** The theft by which its wrong clock passes audits. */
  theft: Theft | null = null;
  readonly #world: World;
  /** The error of its clock while that is sound. */
  readonly #offset: number;
  #agent: Agent | null = null;

  constructor(world: World, name: string, unit: Unit) {
    const { prng, description } = world;
    this.#world = world;
    this.unit = unit;
    this.#offset = Math.floor((2 * prng.float() - 1) * prng.pick([MS, 20 * MS, description.limit / 2]));
    this.installation = {
      identity: `taa://${clusterId}/client/${name}`,
      key: newKey(),
      latency: prng.between(200, 10_000) * US,
      ownClock: description.method === 'sdk' ? null : () => this.#readForSdk(),
      storedStop: { kind: 'none' },
    };
  }

  faultAt(instant: number): ClockFault | null {
    return this.faults.find((fault) => contains(fault, instant)) ?? null;
  }

  /** Starts its programs, or restarts them. @param nodes those that it may connect to */
  start(nodes?: readonly string[]): void {
    const { time, prng, cluster, description } = this.#world;
    this.stop();
    if (this.hasLeft) return;
    this.isRunning = true;
    if (description.method === 'byToken') return;
    const members = cluster.nodes.map(({ id }) => id);
    this.sdk = new Sdk(
      time,
      prng.fork(),
      cluster,
      this.installation,
      nodes ?? (prng.chance(0.5) ? members : members.reverse()),
    );
    this.sdk.listeners.push((notice) => {
      if (notice.kind === 'interlock')
        time.trace(`${this.device} is ${notice.status.open ? 'open' : `closed: ${notice.status.code}`}`);
    });
    if (description.method === 'agent') this.#agent = new Agent(time, this.sdk, this, description);
  }

  stop(): void {
    this.sdk?.kill();
    this.sdk = this.#agent = null;
    this.isRunning = false;
  }

  /** A client's request. @returns null if it is refused */
  *request(): Story<Token | null> {
    if (!this.isRunning || !this.servesClients) return null;
    if (this.isBypassed) return { ...this.respond(CLIENT_REQUEST), maker: 'pastGate' };
    if (this.#agent !== null) return yield* this.#agent.request();
    return this.sdk?.interlock().open === false ? null : this.respond(CLIENT_REQUEST);
  }

  respond(request: Uint8Array): Token {
    const { time, description } = this.#world;
    const response = respond(time, request, this.unit, this.#read('tsa'), description);
    return {
      ...response,
      device: this.device,
      maker: 'tsa',
      theft: this.theft,
      fault: this.faultAt(time.now),
    };
  }

  *exchange(request: Uint8Array): Story<Token> {
    const { prng } = this.#world;
    yield prng.between(200, 8000) * US;
    const token = this.respond(this.answersProbes ? request : CLIENT_REQUEST);
    yield prng.between(200, 8000) * US;
    return token;
  }

  wallMs(): number {
    return Number(this.#world.time.posixNs(this.#read('host')) / NS_PER_MS);
  }

  /** The error counts as proved if the agent had the time to probe it, whether or not it did. */
  shownToGate({ written, madeAt, fault }: Token, isProbe: boolean): void {
    const { time, facts, description } = this.#world;
    const error = Math.max(written.from - madeAt, madeAt - written.to);
    if (isProbe && fault !== null) facts.prove(fault, madeAt, true);
    if (isProbe || fault?.scope !== 'tsa' || error < description.limit + GATE_UNCERTAINTY) return;
    const agent = this.#agent;
    const isInterrupted = (): boolean =>
      !this.answersProbes ||
      Math.abs(time.now - time.leapAt) < LEAP_GUARD ||
      this.#agent !== agent ||
      agent?.status.open !== true ||
      time.now > fault.to;
    time.start(
      (function* (): Story {
        yield () => isInterrupted() || time.now > madeAt + PROBE_WITHIN;
        if (!isInterrupted()) facts.prove(fault, madeAt, true);
      })(),
    );
  }

  /** Notes that the faults which its agent still holds never reach the TAA, because no node speaks with it any more. */
  abandonReports(): void {
    const [first] = this.agentState.faults;
    if (first === undefined || this.sdk?.isConnected === true) return;
    const since = this.#world.time.instantOf(first.from);
    for (const proof of this.faults.flatMap(({ proofs }) => proofs))
      if (proof.at >= since) proof.isRecorded = false;
  }

  #readForSdk(): OwnReading {
    const [{ time }, reading] = [this.#world, this.#read('host')];
    return { tai: time.tai(time.isLeapSecond(reading) ? reading - S : reading), timescale: 'utc' };
  }

  /** The instant that one of its clocks shows. */
  #read(clock: ClockFault['scope']): number {
    const { time } = this.#world;
    const served = this.installation.ownClock === null ? this.sdk?.now() : undefined;
    if (served !== undefined && served.state !== 'unsynchronised') return time.instantOf(served.best);
    const fault = this.faultAt(time.now);
    return (
      time.now +
      (fault !== null && (fault.scope === 'host' || clock === 'tsa') ? fault.errorAt(time.now) : this.#offset)
    );
  }
}
