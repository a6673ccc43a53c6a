/**
 * Models time in a cluster simulation: the true time, the time that the reference serves, and each host's oscillator. The production clock
 * code (src/clock/core) runs on that oscillator, and gets its NTP samples over a simulated network path.
 *
 * Every reading of a clock is checked: the stated interval must contain the true time (../promise.ts says under which assumptions), and the
 * served time must not go back.
 */
import { boundAt } from '#clock/core/bound.js';
import type { Bound } from '#clock/core/bound.js';
import { Discipline } from '#clock/core/discipline.js';
import type { ClockEvent, TransitionEvent } from '#clock/core/events.js';
import type { ClockEffect, ClockInput, InputTime } from '#clock/core/inputs.js';
import type { MachineLimits, PolicyLimits } from '#clock/core/machine.js';
import type { ClockMemory } from '#clock/core/memory.js';
import { freshMemory } from '#clock/core/memory.js';
import { encodeNtp, ntpFromPosixNs, refidFromText } from '#clock/core/packets/ntp-packet.js';
import type { PeerExchange } from '#clock/core/peer-relation.js';
import type { PeersConfig, PeerStatus } from '#clock/core/peers.js';
import { profiles, standardProfile } from '#clock/core/profile.js';
import type { ClockProfile } from '#clock/core/profile.js';
import { readingAt, type PublishedClockState } from '#clock/core/reading.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import type { ClockReading, ClockState, MonoNs, TaiNs } from '#base/time/types.js';
import { monoNs, taiNs } from '#base/time/types.js';
import type { Prng } from '../prng.js';
import { PromiseOracle } from '../promise.js';
import type { Life, Scheduler } from '../scheduler.js';
import type { PeerClock, PeerDatagrams } from './peer-datagrams.js';
import { STANDARD, type SimulatedStandard } from './standard.js';
import { MS, S, US, WORLD_START_TAI } from '../units.js';
import { Violation } from '../violation.js';

const SERVER_TURNROUND = 20 * US;
/** An exchange without an answer is given up after this long. */
export const EXCHANGE_TIMEOUT = S;
const SOURCE = 'nict';
const ADDRESS = '192.0.2.1';
const LIMITS = { syncNs: 10_000_000n, holdNs: 50_000_000n };

/** UTC(NICT) as it is served, on the TAI scale. Its steps are faults; by definition it is the truth that counts. */
export class Reference {
  readonly #scheduler: Scheduler;
  #stepped = 0n;
  /** How far its answers are off, which leaves the true time alone. Null if it has never lied; a clock promises nothing otherwise. */
  error: bigint | null = null;
  /** Clocks that notice a step only with their next sample. */
  readonly clocks = new Set<SimulatedClock>();

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  now(): TaiNs {
    return taiNs(WORLD_START_TAI + BigInt(Math.floor(this.#scheduler.now)) + this.#stepped);
  }

  /** How far it was stepped in all. */
  get stepped(): bigint {
    return this.#stepped;
  }

  step(by: bigint): void {
    this.#stepped += by;
    for (const clock of this.clocks) clock.referenceStepped(by);
  }
}

/** One host: its oscillator and its path to the reference outlive its processes. */
export class Host {
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly reference: Reference;
  readonly profile: ClockProfile;
  /** What the clock of the last process wrote down. */
  memory: ClockMemory = freshMemory;
  reachable = true;
  /** A witness has no clock of its own: it hears no reference. */
  hasReference = true;
  standard: SimulatedStandard | null = null;
  /** Hears every event of the clock, for a world that records more than its changes of state. */
  onClockEvent: (event: ClockEvent) => void = () => undefined;
  /** Releases that an operator has given so far. */
  releases = 0;
  /** Share of the exchanges that get lost; one-way delays, ns. */
  path: { readonly loss: number; readonly there: number; readonly back: number; readonly jitter: number };
  #rate: number;
  readonly #properRate: number;
  #since = 0;
  #elapsed = 0;
  #frozen = false;
  /** Rate error beyond the specification, ppb, while a fault lasts, and what all such faults have added up to, ns. */
  #beyond: number | null = null;
  #excess = 0;

  constructor(
    scheduler: Scheduler,
    prng: Prng,
    reference: Reference,
    options: { readonly ratePpb: number; readonly coldNs: bigint },
  ) {
    this.scheduler = scheduler;
    this.prng = prng;
    this.reference = reference;
    this.#properRate = 1 + (prng.float() * 2 - 1) * (options.ratePpb / 1e9);
    this.#rate = this.#properRate;
    this.profile = { ...profiles.lab, samplesNeeded: 4, coldForNs: options.coldNs };
    // Within seconds only a reference next door shows a rate: a clock that is to warm in a world has one.
    this.path = {
      loss: 0,
      there: 0,
      back: 0,
      jitter: options.coldNs < 10n * BigInt(S) ? 0.02 * MS : 0.5 * MS,
    };
  }

  /** Oscillator seconds per true second. */
  get rate(): number {
    return this.#rate;
  }

  get isBeyondSpecification(): boolean {
    return this.#beyond !== null;
  }

  /** How far the oscillator may have led its clock astray, ns. */
  excess(): number {
    this.count();
    // An audit takes some tens of milliseconds more.
    return this.#excess + (Math.abs(this.#beyond ?? 0) * 100 * MS) / 1e9;
  }

  /** The oscillator's own count, ns. */
  count(): number {
    const { now } = this.scheduler;
    if (!this.#frozen) this.#elapsed += (now - this.#since) * this.#rate;
    if (this.#beyond !== null) this.#excess += ((now - this.#since) * Math.abs(this.#beyond)) / 1e9;
    this.#since = now;
    return this.#elapsed;
  }

  setRateError(ppb: number | null): void {
    this.count();
    this.#beyond = ppb;
    this.#rate = ppb === null ? this.#properRate : 1 + ppb / 1e9;
  }

  freeze(frozen: boolean): void {
    this.count();
    this.#frozen = frozen;
  }
}

type Input = ClockInput extends infer T ? (T extends unknown ? Omit<T, keyof InputTime> : never) : never;

/** The other nodes' clocks, as one node asks them. */
export interface AskedPeers {
  readonly node: string;
  readonly peers: readonly string[];
  readonly datagrams: PeerDatagrams;
}

/** Who hears of what the clock does, as in production. */
export interface ClockListener {
  /** A sample of the reference was taken, or a round among the peers is over. */
  readonly looked: () => void;
  readonly changed: (change: TransitionEvent) => void;
  readonly peerQuiet?: (peer: string, isQuiet: boolean) => void;
}

/** The clock of one process. */
export class SimulatedClock implements PeerClock {
  readonly #host: Host;
  readonly #life: Life;
  readonly #started: number;
  readonly #discipline: Discipline;
  readonly #listener: ClockListener;
  readonly #asked: AskedPeers | null;
  /** As of the last input: readers are told nothing newer. */
  #published: PublishedClockState;
  readonly #wallOffset: bigint;
  #floor: TaiNs | null = null;
  #floorEpoch = 0;
  #samples = 0;
  #cancelTick: () => void = () => undefined;
  readonly #promise = new PromiseOracle();
  /** Steps of the reference that no sample has told of. */
  #unseenSteps = 0n;

  constructor(host: Host, life: Life, listener: ClockListener, asked: AskedPeers | null = null) {
    this.#host = host;
    this.#life = life;
    this.#listener = listener;
    this.#asked = asked;
    this.#started = host.count();
    this.#wallOffset = BigInt(host.prng.between(-1000, 1000)) * 1_000_000n - 37_000_000_000n;
    const source = { name: SOURCE, role: 'reference', profile: host.profile, refid: null } as const;
    this.#discipline = new Discipline(
      {
        sources: host.standard === null ? [source] : [source, standardSource(host.profile)],
        profile: host.profile,
        limits: LIMITS,
        leap: { list: builtinLeapTable, entries: [] },
        seed: host.prng.uint32(),
        ...(asked === null ? {} : { peers: configOf(asked.peers) }),
      },
      host.memory,
      this.#moment(),
    );
    // As in production (src/clock/worker.ts): peers take two processes in the same epoch for one, whose oscillator jumped.
    host.memory = this.#discipline.memory();
    this.#published = this.#discipline.published();
    host.reference.clocks.add(this);
    life.atDeath.push(() => host.reference.clocks.delete(this));
    if (host.isBeyondSpecification) this.assumptionBroke();
    if (host.memory.continuity?.jump) this.#releaseSoon();
    asked?.datagrams.attach(asked.node, life, this);
    this.#input({ kind: 'addresses', source: SOURCE, addresses: [ADDRESS] });
    if (host.standard !== null)
      this.#input({ kind: 'addresses', source: STANDARD.name, addresses: [STANDARD.address] });
    this.#armTick();
  }

  mono(): MonoNs {
    return monoNs(1_000_000_000n + BigInt(Math.floor(this.#host.count() - this.#started)));
  }

  get state(): ClockState {
    return this.#published.state;
  }

  get peers(): readonly PeerStatus[] {
    return this.#discipline.status().peers;
  }

  get servesUntil(): MonoNs | null {
    return this.#discipline.status().servesUntilMono;
  }

  get limits(): MachineLimits {
    return this.#discipline.limits;
  }

  setLimits(limits: PolicyLimits): void {
    this.#input({ kind: 'limits', limits });
  }

  /** The host slept. The clock is told before anybody can read it. */
  wokeUp(sleptNs: number): void {
    this.#input({ kind: 'suspended', forNs: BigInt(Math.floor(sleptNs)) });
  }

  /** An operator has looked and releases what the clock holds. */
  release(): void {
    this.#host.releases += 2;
    this.#input({ kind: 'release', what: 'latch', number: this.#host.releases - 1 });
    this.#input({ kind: 'release', what: 'highWater', number: this.#host.releases });
  }

  answer(peer: string): ReturnType<PeerClock['answer']> {
    const stamp = this.#discipline.stampAt(this.mono());
    const answer = { received: stamp, sent: stamp, ...this.#discipline.ownClockState() };
    if (this.#discipline.askedBy(peer, this.mono())) {
      this.#input({ kind: 'tick' });
      this.#armTick();
    }
    return answer;
  }

  answered(peer: string, round: number, exchange: PeerExchange): void {
    this.#input({ kind: 'peerAnswer', peer, round, exchange });
    this.#armTick();
  }

  /** Somebody waits for the outcome of this many rounds. */
  requestPeerRounds(rounds: number): void {
    if (this.#asked === null) return;
    this.#input({ kind: 'peerRounds', rounds });
    this.#armTick();
  }

  /** The members have changed. */
  watchPeers(peers: PeersConfig): void {
    if (this.#asked !== null) this.#input({ kind: 'peers', peers });
  }

  /** A fault of the world takes an assumption away, or gives it back. */
  assumptionBroke(): void {
    this.#promise.broke(this.mono());
  }

  referenceStepped(by: bigint): void {
    if (!this.#promise.isUnseen) this.#unseenSteps = 0n;
    this.#unseenSteps += by;
    this.assumptionBroke();
  }

  /**
   * How far a fault of the world may have moved this clock without its knowledge, ns. A step of the reference itself is noticed
   * by the next sample alone: rounds among the peers, who all followed it, confirm what was measured in between.
   */
  allowance(): bigint {
    const open = this.#promise.isOpen || this.#host.isBeyondSpecification;
    const steps = this.#asked !== null && this.#promise.isUnseen ? this.#unseenSteps : 0n;
    return open ? BigInt(Math.ceil(this.#host.excess())) + (steps < 0n ? -steps : steps) : 0n;
  }

  reading(): ClockReading {
    const published = this.#published;
    if (published.epoch !== this.#floorEpoch) {
      this.#floorEpoch = published.epoch;
      this.#floor = null;
    }
    const mono = this.mono();
    const reading = readingAt(published, mono, mono, builtinLeapTable, this.#floor);
    const serving = reading.state === 'synchronised' || reading.state === 'holdover';
    if (serving) {
      if (this.#floor !== null && reading.best < this.#floor) {
        throw new Violation('ServedTimeMonotone', `${reading.best} after ${this.#floor}`);
      }
      this.#floor = reading.best;
    }
    if (this.#host.standard?.walks !== true && this.#host.reference.error === null)
      this.#judge(reading, published.known?.bound ?? null);
    return reading;
  }

  #judge(reading: ClockReading, bound: Bound | null): void {
    const { mono, earliest, latest, state } = reading;
    const host = this.#host;
    const range = bound === null ? null : boundAt(bound, mono);
    // A clock that runs by `rate` sees TAI pass by 1 / rate.
    const rateError = (1 / host.rate - 1) * 1e9;
    const off = bound === null ? 0 : Math.abs(rateError - Number(bound.ratePpb)) - Number(bound.rhoPpb);
    this.#promise.judge(
      {
        mono,
        earliest,
        latest,
        state,
        truth: host.reference.now(),
        bound: range === null ? null : { earliest: mono + range.lo, latest: mono + range.hi },
        beyondPpb: Math.max(0, off),
      },
      host.isBeyondSpecification,
    );
  }

  #moment(): InputTime {
    const { now } = this.#host.scheduler;
    return { mono: this.mono(), wallNs: WORLD_START_TAI + BigInt(Math.floor(now)) + this.#wallOffset };
  }

  #input(input: Input): void {
    const knew = this.#published.known !== null;
    const effects = this.#discipline.handle({ ...input, ...this.#moment() });
    this.#published = this.#discipline.published();
    for (const effect of effects) this.#perform(effect);
    const { samples, known } = this.#published;
    const taken = samples !== this.#samples;
    // Sessions get the time of a clock whose addresses vote. So the clock keeps its earlier promise, and learns only from the vote's end.
    if (
      this.#published.isQuestioned !== true &&
      input.kind === 'answer' &&
      input.source === SOURCE &&
      input.exchange.m4 - input.exchange.m1 < this.#host.profile.maxDelayNs
    ) {
      const { m1, m4 } = input.exchange;
      this.#promise.answered(
        { m1, m4, taken, knew, knows: known !== null },
        this.#host.isBeyondSpecification,
      );
    }
    for (const effect of effects)
      if (effect.kind === 'event' && effect.event.kind === 'transition') this.#listener.changed(effect.event);
    for (const effect of effects) if (effect.kind === 'event') this.#host.onClockEvent(effect.event);
    if (!taken) return;
    this.#samples = samples;
    this.#listener.looked();
  }

  #perform(effect: ClockEffect): void {
    switch (effect.kind) {
      case 'ask':
        if (effect.source === SOURCE) this.#ask();
        else this.#askStandard();
        break;
      case 'askPeers':
        this.#asked?.datagrams.ask(this.#asked.node, effect.peers, effect.round);
        break;
      case 'peerRound':
        this.#listener.looked();
        break;
      case 'peerQuiet':
        this.#listener.peerQuiet?.(effect.peer, effect.isQuiet);
        break;
      case 'remember':
        this.#host.memory = this.#discipline.memory();
        break;
      case 'event':
        if (effect.event.kind === 'anomaly' && effect.event.code === 'referenceJumped') this.#releaseSoon();
        break;
    }
  }

  /** A reference that has never lied is the truth by definition, so an operator lets the clock follow each jump. */
  #releaseSoon(): void {
    if (this.#host.reference.error !== null) return;
    this.#host.scheduler.inLife(this.#life, 50 * MS, () => {
      this.#input({ kind: 'release', what: 'latch', number: ++this.#host.releases });
    });
  }

  #armTick(): void {
    this.#cancelTick();
    const { scheduler, rate } = this.#host;
    const wait = Math.max(0.1 * MS, Number(this.#discipline.nextPollMono() - this.mono()) / rate);
    this.#cancelTick = scheduler.inLife(this.#life, Math.ceil(wait), () => {
      this.#input({ kind: 'tick' });
      this.#armTick();
    });
  }

  /** The standard stands next to the host. */
  #askStandard(): void {
    const { scheduler, prng, standard } = this.#host;
    if (standard === null) return;
    const m1 = this.mono();
    const nonce = BigInt(prng.uint32()) + 1n;
    scheduler.after(10 * US, () => {
      const bytes = answer(nonce, standard.now(), standard.now());
      scheduler.inLife(this.#life, 10 * US, () => {
        const exchange = { m1, m4: this.mono(), nonce, bytes, authentication: 'good' } as const;
        this.#input({ kind: 'answer', source: STANDARD.name, address: STANDARD.address, exchange });
      });
    });
  }

  #ask(): void {
    const { scheduler, prng, path, reference, reachable, hasReference } = this.#host;
    const m1 = this.mono();
    const nonce = BigInt(prng.uint32()) + 1n;
    if (!hasReference || !reachable || prng.chance(path.loss)) {
      scheduler.inLife(this.#life, EXCHANGE_TIMEOUT, () => {
        this.#input({ kind: 'noAnswer', source: SOURCE, address: ADDRESS });
      });
      return;
    }
    const there = path.there + Math.floor(prng.float() * path.jitter);
    const back = path.back + Math.floor(prng.float() * path.jitter);
    scheduler.after(there, () => {
      const error = reference.error ?? 0n;
      const t2 = taiNs(reference.now() + error);
      scheduler.after(SERVER_TURNROUND, () => {
        const bytes = answer(nonce, t2, taiNs(reference.now() + error));
        scheduler.inLife(this.#life, back, () => {
          const exchange = {
            m1,
            m4: this.mono(),
            nonce,
            bytes,
            authentication: 'none',
          } as const;
          this.#input({ kind: 'answer', source: SOURCE, address: ADDRESS, exchange });
        });
      });
    });
  }
}

const standardSource = (profile: ClockProfile) =>
  ({
    name: STANDARD.name,
    role: 'standard',
    profile: standardProfile(profile),
    refid: null,
    ratePpb: STANDARD.declaredPpb,
  }) as const;

const configOf = (names: readonly string[]): PeersConfig => ({
  peers: names.map((name) => ({ name, votes: true })),
  votes: true,
});

function answer(nonce: bigint, t2: TaiNs, t3: TaiNs): Uint8Array {
  const receive = ntpFromPosixNs(posixNsFromTai(t2, builtinLeapTable));
  return encodeNtp({
    leap: 0,
    version: 4,
    mode: 4,
    stratum: 1,
    poll: 0,
    precision: -29,
    rootDelay: 0,
    rootDispersion: 1,
    refid: refidFromText('NICT'),
    reference: receive,
    origin: nonce,
    receive,
    transmit: ntpFromPosixNs(posixNsFromTai(t3, builtinLeapTable)),
  });
}
