/**
 * Simulates three clocks with the generated configuration, and lets a test inject faults into their surroundings. The simulations in
 * ./service and ./overlaps judge these clocks.
 */

import { isServing } from '#clock/core/peer-relation.js';
import { DAY, NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { Site } from './distant-site.js';
import { Random } from './random.js';
import type { SimulatedWorld } from './simulated-world.js';
import { SimulatedSite, SITES, ThreeSites, type SiteName } from './three-sites.js';

const CRYSTAL_PPB = 2_000n;

/** What is the matter with the network and with NICT. It outlasts the restarts of a node. */
export interface Surroundings {
  hasIpv6: boolean;
  hasUplink: boolean;
  /** No site hears another. */
  isPartitioned: boolean;
  /** By how much the whole reference is off. */
  jumpNs: bigint;
  readonly errorAt: Map<string, bigint>;
  /** By how much the next answer to a site is off. That answer comes even without an uplink. */
  readonly strays: Map<SiteName, bigint>;
  readonly detours: Record<SiteName, { there: bigint; back: bigint }>;
  /** Amplitude of the daily swing of the oscillators' rates. */
  swingPpb: number;
  /** When the frequency standards fell back to crystals, which all run fast alike; null while they are atomic. */
  crystalsSince: TaiNs | null;
}

export class SurroundedSites {
  readonly random: Random;
  readonly around: Surroundings = {
    hasIpv6: true,
    hasUplink: true,
    isPartitioned: false,
    jumpNs: 0n,
    errorAt: new Map(),
    strays: new Map(),
    detours: {
      tokyo: { there: 0n, back: 0n },
      osaka: { there: 0n, back: 0n },
      fukuoka: { there: 0n, back: 0n },
    },
    swingPpb: 0,
    crystalsSince: null,
  };
  /** What has happened, for the report of a fault. */
  readonly story: string[] = [];
  readonly #cluster: ThreeSites<SimulatedSite>;
  readonly #start: TaiNs;
  #tasks: { readonly at: bigint; readonly task: () => void }[] = [];

  constructor(seed: number, start: TaiNs, options: Partial<Site>) {
    this.random = new Random(seed);
    this.#start = start;
    this.#cluster = new ThreeSites(this.random, start, options, (name, boot) => {
      // chronyd has taken the crystal's own error out.
      const properPpb = this.random.ns(-1_000n, 1_000n);
      return new SimulatedSite(start, properPpb, (more) => this.#connected(name, boot(more)));
    });
  }

  get sites(): Readonly<Record<SiteName, SimulatedSite>> {
    return this.#cluster.sites;
  }

  get now(): TaiNs {
    return this.#cluster.now;
  }

  tell(what: string): void {
    this.story.push(`${((this.now - this.#start) / NS_PER_S).toString()} s: ${what}`);
  }

  after(ns: bigint, task: () => void): void {
    this.#tasks.push({ at: this.now + ns, task });
  }

  serves(name: SiteName): boolean {
    return this.sites[name].isRunning && isServing(this.sites[name].world.reading().state);
  }

  /** Lets time pass, in which the surroundings stay as they are. */
  step(ns: bigint): void {
    const due = this.#tasks.filter(({ at }) => at <= this.now);
    this.#tasks = this.#tasks.filter(({ at }) => at > this.now);
    for (const { task } of due) task();
    for (const [at, name] of SITES.entries()) this.#surround(this.sites[name], at);
    this.#cluster.advance(ns);
  }

  #surround(site: SimulatedSite, phase: number): void {
    const { hasUplink, jumpNs, errorAt, swingPpb, crystalsSince } = this.around;
    Object.assign(site.world.server(), { up: hasUplink, error: jumpNs, errorAt });
    const standard = site.world.servers.get('standard');
    if (standard !== undefined && crystalsSince !== null)
      Object.assign(standard, { stratum: 12, error: ((this.now - crystalsSince) * CRYSTAL_PPB) / NS_PER_S });
    const angle = (2 * Math.PI * Number(this.now % DAY)) / Number(DAY) + 2 * phase;
    if (site.isRunning) site.driftBy(BigInt(Math.round(swingPpb * Math.sin(angle))));
  }

  #connected(name: SiteName, world: SimulatedWorld): SimulatedWorld {
    const { around } = this;
    const { path } = world.server();
    world.server().path = (random) => {
      const { there, back } = path(random);
      const detour = around.detours[name];
      return { there: there + detour.there, back: back + detour.back };
    };
    world.send = (source, address) => {
      if (!around.hasIpv6 && address.includes(':')) return false;
      if (source !== 'nict') return true;
      const error = around.jumpNs + (around.strays.get(name) ?? 0n);
      Object.assign(world.server(), { up: around.strays.delete(name) || around.hasUplink, error });
      return true;
    };
    const { askPeers } = world;
    world.askPeers = (round, peers) => {
      if (!around.isPartitioned) askPeers(round, peers);
    };
    for (const server of world.servers.values()) server.authenticated ||= server.source.role === 'monitor';
    return world;
  }
}
