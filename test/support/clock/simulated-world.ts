/**
 * Runs the production clock discipline on virtual time, where the true time is known. The oscillator's rate stays within the assumed
 * tolerance, at its very edge if asked. The network path has the worst delays, and the servers are off by their stated errors.
 */

import { Discipline } from '#clock/core/discipline.js';
import type {
  ClockEffect,
  ClockInput,
  DisciplineConfig,
  InputTime,
  WithoutInputTime,
} from '#clock/core/inputs.js';
import type { OperatorLeap } from '#clock/core/leap/leap-policy.js';
import type { SourceConfig } from '#clock/core/sources/source.js';
import type { ClockEvent } from '#clock/core/events.js';
import { freshMemory } from '#clock/core/memory.js';
import type { ClockMemory } from '#clock/core/memory.js';
import { encodeNtp, nsFromShort, ntpFromPosixNs, refidFromText } from '#clock/core/packets/ntp-packet.js';
import type { NtpPacket } from '#clock/core/packets/ntp-packet.js';
import { monitorProfile, profiles, standardProfile } from '#clock/core/profile.js';
import type { ClockProfile } from '#clock/core/profile.js';
import { readingAt } from '#clock/core/reading.js';
import { scaleDown } from '#clock/core/bound.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { monoNs, taiNs } from '#base/time/types.js';
import type { ClockReading, MonoNs, TaiNs } from '#base/time/types.js';
import { Random } from './random.js';

export interface SimulatedServer {
  readonly source: SourceConfig;
  /** How far the server is off, nanoseconds, as a function of nothing but what the test sets. */
  error: bigint;
  /** Advertised root dispersion, 16.16 seconds. */
  rootDispersion: number;
  leap: number;
  stratum: number;
  refid: string;
  /** Answers at all. */
  up: boolean;
  /** Share of the exchanges that get no answer. */
  loss: number;
  authenticated: boolean;
  /** How much further off it is at some of its addresses. */
  readonly errorAt: Map<string, bigint>;
  /** For a frequency standard: what it counts at a true time, in place of UTC. */
  count?: (tai: TaiNs) => bigint;
  /** Delay there and back, drawn for each exchange. */
  path: (random: Random) => { there: bigint; back: bigint };
}

export interface WorldOptions {
  readonly seed: number;
  readonly profile?: Partial<ClockProfile>;
  /** What the reference's configuration says beyond the profile. */
  readonly reference?: Partial<SourceConfig>;
  readonly limits?: DisciplineConfig['limits'];
  readonly table?: LeapTable;
  /** The table by which servers label their time. Default: the clock's own. */
  readonly labels?: LeapTable;
  /** What operators entered beside the table. */
  readonly entries?: readonly OperatorLeap[];
  readonly memory?: ClockMemory;
  /** TAI at the beginning. */
  readonly start?: TaiNs;
  /** Of each server. Default: one. */
  readonly addresses?: readonly string[];
  /** Those of them at which nobody ever answers. */
  readonly dead?: readonly string[];
  /** Beside one reference `nict`, monitors with these names. */
  readonly monitors?: readonly string[];
  /** The operators that the configuration names, by monitor. */
  readonly operators?: Readonly<Record<string, string>>;
  readonly peers?: DisciplineConfig['peers'];
  readonly hasChronyd?: boolean;
  /** The rate error that is declared for a frequency standard named `standard`. Default: there is none. */
  readonly standardPpb?: bigint;
  /** What the configuration expects of the standard's answers. Default: what it answers at first. */
  readonly standardIdentity?: Pick<SourceConfig, 'stratum' | 'refid'>;
  /** The standard is read this many times less often than in production, which makes long runs cheaper and bounds wider. */
  readonly standardSlowdown?: bigint;
  /** The oscillator's count at the beginning. */
  readonly mono?: MonoNs;
}

export function symmetricPath(least: bigint, jitter: bigint): SimulatedServer['path'] {
  return (random) => ({ there: least + random.ns(0n, jitter), back: least + random.ns(0n, jitter) });
}

/** 2026-11-24T00:00:00Z */
export const NOVEMBER_2026 = taiNs((1_795_478_400n + 37n) * 1_000_000_000n);

export class SimulatedWorld {
  readonly random: Random;
  readonly discipline: Discipline;
  readonly events: ClockEvent[] = [];
  readonly servers = new Map<string, SimulatedServer>();
  readonly profile: ClockProfile;
  readonly table: LeapTable;
  readonly labels: LeapTable;
  readonly #dead: readonly string[];
  /** Present rate of TAI against mono minus one, parts per billion. */
  ratePpb = 0n;
  /** Called after every input, before time goes on: an adversary may choose the rate by what the clock now assumes. */
  adversary: () => void = () => undefined;
  /** A round among the peers begins. */
  askPeers: (round: number, peers: readonly string[]) => void = () => undefined;
  /** Called for each request to a source. @returns whether the request leaves the host */
  send: (source: string, address: string) => boolean = () => true;
  #mono = monoNs(1_000_000_000_000n);
  #tai: TaiNs;
  /** Parts of a nanosecond, in billionths. */
  #fraction = 0n;
  /** Wall clock − TAI. */
  #wallOffset: bigint;
  #answers: { at: bigint; input: (moment: InputTime) => ClockInput }[] = [];
  #floor: TaiNs | null = null;
  #floorEpoch = 0;

  constructor(options: WorldOptions) {
    this.random = new Random(options.seed);
    this.table = options.table ?? builtinLeapTable;
    this.labels = options.labels ?? this.table;
    this.profile = { ...profiles.lab, ...options.profile };
    this.#dead = options.dead ?? [];
    this.#tai = options.start ?? NOVEMBER_2026;
    this.#mono = options.mono ?? this.#mono;
    this.#wallOffset = -37_000_000_000n;
    const reference = { ...this.#addServer('nict', 'reference'), ...options.reference };
    const monitors = (options.monitors ?? []).map((name) => {
      const operator = options.operators?.[name];
      return { ...this.#addServer(name, 'monitor'), ...(operator === undefined ? {} : { operator }) };
    });
    const standards =
      options.standardPpb === undefined
        ? []
        : [
            {
              ...this.#addStandard(options.standardPpb, options.standardSlowdown),
              ...(options.standardIdentity ?? { stratum: 16, refid: 'LOCL' }),
            },
          ];
    this.discipline = new Discipline(
      {
        sources: [reference, ...monitors, ...standards],
        profile: this.profile,
        limits: options.limits ?? { syncNs: 10_000_000n, holdNs: 50_000_000n },
        leap: { list: this.table, entries: options.entries ?? [] },
        seed: options.seed,
        hasChronyd: options.hasChronyd ?? false,
        ...(options.peers === undefined ? {} : { peers: options.peers }),
      },
      options.memory ?? freshMemory,
      this.#moment(),
    );
    for (const name of this.servers.keys()) {
      const addresses = name === 'standard' ? ['198.51.100.1'] : (options.addresses ?? ['192.0.2.1']);
      this.input({ kind: 'addresses', source: name, addresses });
    }
  }

  get mono(): MonoNs {
    return this.#mono;
  }

  get truth(): TaiNs {
    return this.#tai;
  }

  server(name = 'nict'): SimulatedServer {
    const server = this.servers.get(name);
    if (server === undefined) throw new RangeError(name);
    return server;
  }

  input(
    input: ClockInput extends infer T ? (T extends unknown ? Omit<T, keyof InputTime> : never) : never,
  ): void {
    this.#deliver({ ...input, ...this.#moment() });
  }

  /** What a thread would read now. */
  reading(heartbeat: MonoNs = this.#mono): ClockReading {
    const published = this.discipline.published();
    if (published.epoch !== this.#floorEpoch) {
      this.#floorEpoch = published.epoch;
      this.#floor = null;
    }
    const reading = readingAt(published, this.#mono, heartbeat, this.discipline.table, this.#floor);
    if (reading.state === 'synchronised' || reading.state === 'holdover') this.#floor = reading.best;
    return reading;
  }

  /** Runs for `ns`; `look` is called at random instants, about `looks` times a second. */
  run(ns: bigint, look: (reading: ClockReading) => void = () => undefined, looks = 0): void {
    const end = this.#mono + ns;
    let nextLook = looks > 0 ? this.#mono + this.#lookGap(looks) : end;
    while (this.#mono < end) {
      const nextPoll = this.#nextPoll();
      let next = this.nextEventMono(nextPoll);
      if (nextLook < next) next = nextLook;
      if (end < next) next = end;
      this.#elapse(next - this.#mono);
      if (this.#mono >= nextLook && looks > 0) {
        look(this.reading());
        nextLook = this.#mono + this.#lookGap(looks);
      }
      this.#deliverAnswers();
      if (this.#mono >= nextPoll) this.input({ kind: 'tick' });
    }
  }

  /** When the clock next polls or gets an answer. */
  nextEventMono(nextPoll = this.#nextPoll()): bigint {
    return this.#answers.reduce((least, { at }) => (at < least ? at : least), nextPoll);
  }

  #nextPoll(): bigint {
    const poll = this.discipline.nextPollMono();
    return poll > this.#mono ? poll : this.#mono + 1_000_000n;
  }

  /** Gives the clock an input when its oscillator counts `at`. */
  inputAt(at: bigint, input: WithoutInputTime<ClockInput>): void {
    this.#answers.push({ at, input: (moment) => ({ ...input, ...moment }) });
  }

  /** The oscillator stands still for `ns` of true time: a pause of the whole machine that nothing notices. */
  pause(ns: bigint): void {
    this.#tai = taiNs(this.#tai + ns);
  }

  runUntil(condition: () => boolean, atMostNs = 600_000_000_000n): boolean {
    const end = this.#mono + atMostNs;
    while (!condition() && this.#mono < end) this.run(50_000_000n);
    return condition();
  }

  #lookGap(looks: number): bigint {
    return this.random.ns(1n, BigInt(Math.floor(2e9 / looks)));
  }

  #addServer(name: string, role: SourceConfig['role']): SourceConfig {
    const source: SourceConfig = {
      name,
      role,
      profile: role === 'monitor' ? monitorProfile(this.profile) : this.profile,
      refid: null,
    };
    this.servers.set(name, {
      source,
      error: 0n,
      rootDispersion: 1,
      leap: 0,
      stratum: 1,
      refid: 'NICT',
      up: true,
      loss: 0,
      authenticated: false,
      errorAt: new Map(),
      path: symmetricPath(4_000_000n, 400_000n),
    });
    return source;
  }

  /** On the site's network. It says that it is not synchronised, as a free-running server does. */
  #addStandard(ratePpb: bigint, slowdown = 1n): SourceConfig {
    const source = this.#addServer('standard', 'standard');
    const path = symmetricPath(100_000n, 100_000n);
    Object.assign(this.server('standard'), {
      authenticated: true,
      leap: 3,
      stratum: 16,
      refid: 'LOCL',
      rootDispersion: 1 << 20,
      path,
    });
    const usual = standardProfile(this.profile);
    const profile = {
      ...usual,
      pollNs: usual.pollNs * slowdown,
      staleAfterNs: usual.staleAfterNs * slowdown,
    };
    return { ...source, profile, ratePpb };
  }

  #moment(): InputTime {
    return { mono: this.#mono, wallNs: this.#tai + this.#wallOffset };
  }

  #elapse(ns: bigint): void {
    if (ns <= 0n) return;
    this.#mono = monoNs(this.#mono + ns);
    // What is less than a nanosecond is carried on, or many short steps would add up to another rate.
    this.#fraction += ns * this.ratePpb;
    const whole = scaleDown(this.#fraction, 1n);
    this.#fraction -= whole * 1_000_000_000n;
    this.#tai = taiNs(this.#tai + ns + whole);
  }

  #deliver(input: ClockInput): void {
    for (const effect of this.discipline.handle(input)) this.#execute(effect);
    this.adversary();
  }

  #deliverAnswers(): void {
    const due = this.#answers.filter(({ at }) => at <= this.#mono).sort((a, b) => (a.at < b.at ? -1 : 1));
    this.#answers = this.#answers.filter(({ at }) => at > this.#mono);
    for (const { input } of due) this.#deliver(input(this.#moment()));
  }

  #execute(effect: ClockEffect): void {
    if (effect.kind === 'event') this.events.push(effect.event);
    if (effect.kind === 'askPeers') this.askPeers(effect.round, effect.peers);
    if (effect.kind === 'ask') this.#exchange(effect.source, effect.address);
  }

  /** The server's stamps are truth at arrival and departure plus its error; both directions elapse at the present rate. */
  #exchange(name: string, address: string): void {
    const server = this.server(name);
    const m1 = this.#mono;
    if (!this.send(name, address)) {
      this.inputAt(m1, { kind: 'notSent', source: name, address });
      return;
    }
    if (!server.up || this.#dead.includes(address) || (server.loss > 0 && this.random.chance(server.loss))) {
      const at = m1 + this.profile.windowNs;
      this.#answers.push({ at, input: (moment) => ({ kind: 'noAnswer', source: name, address, ...moment }) });
      return;
    }
    const { there, back } = server.path(this.random);
    const startTai = this.#tai;
    const nonce = this.random.ns(1n, 2n ** 52n);
    // In true time the question travels `there` and the answer `back`. Between them the server takes about 20 µs: what a change
    // of the local rate makes of the exchange is taken from there, so that nothing arrives before it left.
    const t2 = taiNs(startTai + there);
    const m4 = m1 + ((there + 20_000n + back) * 1_000_000_000n) / (1_000_000_000n + this.ratePpb);
    this.#answers.push({
      at: m4,
      input: (moment) => {
        if (!server.up) return { kind: 'noAnswer', source: name, address, ...moment };
        const bytes = encodeNtp(this.#packet(server, address, nonce, t2, taiNs(this.#tai - back)));
        const authentication = server.authenticated ? 'good' : 'none';
        const exchange = { m1, m4: moment.mono, nonce, bytes, authentication } as const;
        return { kind: 'answer', source: name, address, exchange, ...moment };
      },
    });
  }

  #packet(server: SimulatedServer, address: string, nonce: bigint, t2: TaiNs, t3: TaiNs): NtpPacket {
    const error = server.error + (server.errorAt.get(address) ?? 0n);
    const stamp = (tai: TaiNs): bigint =>
      ntpFromPosixNs(server.count?.(tai) ?? posixNsFromTai(taiNs(tai + error), this.labels));
    return {
      leap: server.leap,
      version: 4,
      mode: 4,
      stratum: server.stratum,
      poll: 0,
      precision: -29,
      rootDelay: 0,
      rootDispersion: server.rootDispersion,
      refid: refidFromText(server.refid),
      reference: stamp(t2),
      origin: nonce,
      receive: stamp(t2),
      transmit: stamp(t3),
    };
  }
}

/** What a server with this advertised dispersion may be off by. */
export function admitted(rootDispersion: number): bigint {
  return nsFromShort(rootDispersion) - 1n;
}
