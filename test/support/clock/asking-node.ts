/** Simulates one node that polls NICT's public NTP servers across any number of restarts, and records the requests that NICT receives. */

import { decodeMemory, encodeMemory, type ClockMemory } from '#clock/core/memory.js';
import { isServing } from '#clock/core/peer-relation.js';
import { DAY, monoNs, NS_PER_S, taiNs } from '#base/time/types.js';
import { distantSite, type Site } from './distant-site.js';
import type { SimulatedWorld } from './simulated-world.js';

/** `unroutable`: the kernel refuses a request to an IPv6 address. `lost`: the request leaves, and is never answered. */
export type Ipv6 = 'works' | 'unroutable' | 'lost';

export interface NodeOptions extends Omit<Site, 'hasIpv6'> {
  readonly ipv6?: Ipv6;
}

export class AskingNode {
  world: SimulatedWorld;
  readonly requests: { readonly address: string; readonly at: bigint }[] = [];
  /** Without it, no request leaves the host. */
  hasNetwork = true;
  /** Called with each new run's world. */
  onStart: (world: SimulatedWorld) => void = () => undefined;
  readonly #options: NodeOptions;
  #runs = 0;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.world = this.#start({});
  }

  #start(more: Partial<Site>): SimulatedWorld {
    const { ipv6 = 'works', seed, ...options } = this.#options;
    const world = distantSite({
      ...options,
      ...more,
      seed: seed * 1000 + this.#runs++,
      hasIpv6: ipv6 === 'works',
      // No request is sent before the test has seen the new world.
      addresses: [],
    });
    world.send = (source, address) => {
      if (source !== 'nict') return true;
      const leaves = this.hasNetwork && !(ipv6 === 'unroutable' && address.includes(':'));
      if (leaves) this.requests.push({ address, at: world.truth });
      return leaves;
    };
    world.inputAt(world.mono, {
      kind: 'addresses',
      source: 'nict',
      addresses: options.addresses ?? ADDRESSES,
    });
    return world;
  }

  get serves(): boolean {
    return isServing(this.world.reading().state);
  }

  get requestsLeft(): number {
    return this.world.discipline.sourceStatus()[0]?.questionsLeft ?? 0;
  }

  /**
   * Starts the node again with what its state file held, `downNs` after it ended. After a reboot, the oscillator counts from another origin.
   * @param alter what else has happened to the state file
   */
  restart(
    how: 'restart' | 'reboot',
    downNs: bigint,
    alter = (memory: ClockMemory): ClockMemory => memory,
  ): void {
    const before = this.world;
    const memory = decodeMemory(encodeMemory(before.discipline.memory()));
    if (memory === null) throw new Error('the clock cannot read its own memory');
    const ranOn = before.mono + (downNs * NS_PER_S) / (NS_PER_S + before.ratePpb);
    const mono = monoNs(how === 'reboot' ? 20n * NS_PER_S : ranOn);
    this.world = this.#start({ memory: alter(memory), start: taiNs(before.truth + downNs), mono });
    this.world.ratePpb = before.ratePpb;
    const { up, error, loss } = before.server();
    Object.assign(this.world.server(), { up, error, loss });
    this.onStart(this.world);
  }

  /** Runs until the clock serves. @returns how long that took, to a second */
  untilServing(atMostNs = DAY): bigint {
    let took = 0n;
    for (; !this.serves && took < atMostNs; took += NS_PER_S) this.world.run(NS_PER_S);
    return took;
  }

  /** The most requests that any 24 hours hold. */
  get mostInADay(): number {
    const times = this.requests.map(({ at }) => at);
    return Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + DAY).length));
  }

  /** The shortest time between two requests to one address. */
  get leastSpacing(): bigint {
    const last = new Map<string, bigint>();
    let least: bigint = DAY;
    for (const { address, at } of this.requests) {
      const gap = at - (last.get(address) ?? 0n);
      if (gap < least) least = gap;
      last.set(address, at);
    }
    return least;
  }
}

const ADDRESSES = [1, 2, 3].map((n) => `2001:db8::${n}`).concat([1, 2, 3, 4, 5].map((n) => `192.0.2.${n}`));
