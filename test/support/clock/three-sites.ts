/** Simulates the clocks of three sites at real distances from NICT, on virtual time. Time jumps from one event to the next, so days cost seconds. */

import { decodeMemory, encodeMemory } from '#clock/core/memory.js';
import type { ClockEvent } from '#clock/core/events.js';
import { monoNs, NS_PER_MS, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { distantSite, type Site } from './distant-site.js';
import type { Random } from './random.js';
import type { SimulatedWorld, WorldOptions } from './simulated-world.js';

export const ROUND_TRIPS_MS = { tokyo: 3, osaka: 11, fukuoka: 22 } as const;
export type SiteName = keyof typeof ROUND_TRIPS_MS;
export const SITES = Object.keys(ROUND_TRIPS_MS) as readonly SiteName[];

/** Starts one run of a node. */
export type Boot = (more: Partial<WorldOptions>) => SimulatedWorld;

export class SimulatedSite {
  world: SimulatedWorld;
  isRunning = true;
  readonly #earlierEvents: ClockEvent[] = [];
  #properPpb: bigint;
  readonly #boot: Boot;

  /** @param properPpb the rate of its crystal */
  constructor(start: TaiNs, properPpb: bigint, boot: Boot) {
    this.#properPpb = properPpb;
    this.#boot = boot;
    this.world = this.#start({ start });
    // A restarted clock gets no such input, and so has to remember it.
    this.world.input({
      kind: 'limits',
      limits: { ...this.world.discipline.limits, policyVersion: 1, mayCarry: true },
    });
  }

  #start(more: Partial<WorldOptions>): SimulatedWorld {
    const world = this.#boot(more);
    world.ratePpb = this.#properPpb;
    return world;
  }

  /** Starts the node again with what its state file held. After a reboot, the oscillator counts from another origin. */
  restart(now: TaiNs, how: 'restart' | 'reboot'): void {
    const { discipline, events, mono, truth } = this.world;
    const { up, error } = this.world.server();
    const memory = decodeMemory(encodeMemory(discipline.memory()));
    if (memory === null) throw new Error('the clock cannot read its own memory');
    const ranOn = mono + this.toMono(now - truth);
    this.#earlierEvents.push(...events);
    this.world = this.#start({ start: now, memory, mono: monoNs(how === 'reboot' ? 30n * NS_PER_S : ranOn) });
    Object.assign(this.world.server(), { up, error });
    this.isRunning = true;
  }

  get events(): readonly ClockEvent[] {
    return [...this.#earlierEvents, ...this.world.events];
  }

  toMono(trueNs: bigint): bigint {
    return (trueNs * NS_PER_S) / (NS_PER_S + this.world.ratePpb);
  }

  /** The true time of the clock's next event. */
  get nextEvent(): bigint {
    const { truth, mono, ratePpb } = this.world;
    return truth + ((this.world.nextEventMono() - mono) * (NS_PER_S + ratePpb)) / NS_PER_S;
  }

  /** The node's virtual machine moves to another host, and its oscillator does not count `pauseNs` of that. Nothing tells the node. */
  migrate(pauseNs: bigint, byPpb: bigint): void {
    this.world.pause(pauseNs);
    this.#properPpb += byPpb;
    this.world.ratePpb += byPpb;
  }

  /** Sets the oscillator's rate, relative to that of its crystal. */
  driftBy(ppb: bigint): void {
    this.world.ratePpb = this.#properPpb + ppb;
  }
}

export class ThreeSites<Each extends SimulatedSite> {
  readonly sites: Readonly<Record<SiteName, Each>>;
  readonly all: readonly Each[];
  #now: TaiNs;

  /** @param siteOf gets a function that boots a clock of that site, with the other two as its peers */
  constructor(
    random: Random,
    start: TaiNs,
    options: Partial<Site>,
    siteOf: (name: SiteName, boot: Boot) => Each,
  ) {
    const named = (name: SiteName): Each =>
      siteOf(name, (more) => {
        const peers = SITES.filter((other) => other !== name).map((other) => ({ name: other, votes: true }));
        const world = distantSite({
          ...options,
          ...more,
          seed: Number(random.ns(0n, 1n << 30n)),
          roundTripMs: ROUND_TRIPS_MS[name],
          peers: { peers, votes: true },
        });
        world.askPeers = (round) => this.#askPeers(name, round);
        return world;
      });
    this.sites = { tokyo: named('tokyo'), osaka: named('osaka'), fukuoka: named('fukuoka') };
    this.all = Object.values(this.sites);
    this.#now = start;
  }

  get now(): TaiNs {
    return this.#now;
  }

  /** Lets true time pass for the sites that run. */
  advance(ns: bigint): void {
    this.#now = taiNs(this.#now + ns);
    const running = this.all.filter(({ isRunning }) => isRunning);
    const due = running.map((site) => ({ site, at: site.nextEvent }));
    while (due.length > 0) {
      const first = due.reduce((a, b) => (a.at <= b.at ? a : b));
      if (first.at >= this.#now) break;
      const { world } = first.site;
      const wait = world.nextEventMono() - world.mono;
      world.run(wait > 0n ? wait : 1n);
      first.at = first.site.nextEvent;
    }
    for (const site of running) site.world.run(site.toMono(this.#now - site.world.truth));
  }

  /** No other clock is ahead of the asking one, so each can say what it will answer when the request arrives. */
  #askPeers(from: SiteName, round: number): void {
    const asking = this.sites[from];
    const { mono: m1, truth, random } = asking.world;
    for (const peer of SITES.filter((name) => name !== from && this.sites[name].isRunning)) {
      const asked = this.sites[peer];
      const least = (BigInt(Math.abs(ROUND_TRIPS_MS[from] - ROUND_TRIPS_MS[peer])) * NS_PER_MS) / 2n;
      const there = least + random.ns(0n, NS_PER_MS);
      const back = least + random.ns(0n, NS_PER_MS);
      // A paused machine does not answer. Its count would seem to go back, as after a reboot.
      if (asked.world.truth > truth + there + NS_PER_MS) continue;
      const { discipline, mono } = asked.world;
      const stamp = discipline.stampAt(monoNs(mono + asked.toMono(truth + there - asked.world.truth)));
      const m4 = monoNs(m1 + asking.toMono(there + back));
      const exchange = { m1, m4, received: stamp, sent: stamp, ...discipline.ownClockState() };
      asking.world.inputAt(m4, { kind: 'peerAnswer', peer, round, exchange });
    }
  }
}
