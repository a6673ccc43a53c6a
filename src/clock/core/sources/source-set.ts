/** All sources of one clock: which are due, how long they need for a number of samples, and which have answered recently. */

import { max } from '#base/time/arithmetic.js';
import type { MonoNs } from '#base/time/types.js';
import { mayAsk } from '../budget.js';
import type { InputTime } from '../inputs.js';
import type { SourceMemory } from '../memory.js';
import type { SourcePolling } from './polling.js';
import { TimeSource, type SourceConfig, type SourceStatus } from './source.js';

export class SourceSet {
  readonly #sources: ReadonlyMap<string, TimeSource>;
  /** State of a small random generator, good enough for jitter. */
  #random: number;

  constructor(
    configs: readonly SourceConfig[],
    memories: Readonly<Record<string, SourceMemory>>,
    seed: number,
    mono: MonoNs,
    wallNs: bigint,
  ) {
    this.#random = seed >>> 0;
    this.#sources = new Map(
      configs.map((config) => [config.name, new TimeSource(config, memories[config.name], mono, wallNs)]),
    );
  }

  get(name: string): TimeSource | undefined {
    return this.#sources.get(name);
  }

  /** Earliest monotonic instant at which a source may be asked; null if there is none. */
  nextPollMono(): bigint | null {
    let next: bigint | null = null;
    for (const { polling } of this.#sources.values()) {
      if (next === null || polling.nextMono < next) next = polling.nextMono;
    }
    return next;
  }

  /**
   * The requests that are due now. Each one is charged to its source's budget.
   *
   * @param startingUp references are polled at the interval of a start
   * @param wanted number of reference addresses that must answer before a silent one is skipped
   * @param canWait the clock can keep serving over a longer polling interval of the references
   * @param monitorsSince a monitor without a sample since then is polled at the interval of a start
   */
  due(
    mono: MonoNs,
    wallNs: bigint,
    startingUp: boolean,
    wanted: number,
    canWait: boolean,
    monitorsSince: MonoNs | null,
  ): readonly { readonly source: TimeSource; readonly address: string | null }[] {
    return [...this.#sources.values()].map((source) => {
      const steers = source.role === 'reference';
      const isAwaited =
        monitorsSince !== null && source.monitor !== undefined && source.monitor.says.mono <= monitorsSince;
      const address = source.polling.due(
        mono,
        wallNs,
        steers ? startingUp : isAwaited,
        this.#nextRandom(),
        steers ? wanted : 1,
        !steers || canWait,
      );
      if (address !== null) source.asked();
      return { source, address };
    });
  }

  /**
   * Time until the references, which are asked in parallel, have given this many samples, if every request is answered; null if
   * none can be asked.
   */
  timeFor(samples: number, mono: MonoNs, wallNs: bigint): bigint | null {
    return this.#longest(samples, mono, wallNs, (polling, each) => polling.timeFor(each, mono, wallNs));
  }

  /** Whether the budget of a reference is being refilled. */
  get isBudgetLow(): boolean {
    return [...this.#sources.values()].some(
      ({ role, polling }) => role === 'reference' && polling.isBudgetLow,
    );
  }

  /** Like `timeFor`, but counts only the wait for the polling budgets, which a restart does not refill. */
  affordedIn(samples: number, mono: MonoNs, wallNs: bigint): bigint | null {
    return this.#longest(samples, mono, wallNs, (polling, each) => polling.affordedIn(each, wallNs));
  }

  #longest(
    samples: number,
    mono: MonoNs,
    wallNs: bigint,
    timeOf: (polling: SourcePolling, each: number) => bigint | null,
  ): bigint | null {
    const references = this.#references();
    const askable = references.filter(({ polling }) => polling.timeFor(0, mono, wallNs) !== null);
    const each = Math.ceil(samples / Math.max(1, askable.length));
    const times = askable.flatMap(({ polling }) => timeOf(polling, each) ?? []);
    return times.length === 0 ? null : times.reduce(max);
  }

  /** The different addresses of the references that answer. */
  answeringReferences(wallNs: bigint): readonly string[] {
    return [...new Set(this.#references().flatMap(({ polling }) => polling.answering(wallNs)))];
  }

  /** The addresses of the references whose silence may be a single lost packet. */
  referencesMissedOnce(wallNs: bigint): readonly string[] {
    return this.#references().flatMap(({ polling }) => polling.missedOnce(wallNs));
  }

  /** Asks the references beside their schedule. @param choose gets the addresses of each that are not excluded, and returns those to ask */
  askAtOnce(choose: (addresses: readonly string[]) => readonly string[], { mono, wallNs }: InputTime): void {
    for (const { polling } of this.#references()) {
      const askable = polling.addresses.filter((address) => mayAsk(polling.backOff, address, wallNs));
      polling.askAtOnce(choose(askable), mono, wallNs);
    }
  }

  #references(): readonly TimeSource[] {
    return [...this.#sources.values()].filter(({ role }) => role === 'reference');
  }

  /**
   * Number of different addresses of all references; null while a reference has no address yet, or if there is no reference.
   */
  referenceAddresses(): number | null {
    const references = this.#references();
    const addresses = references.map(({ polling }) => polling.addresses);
    if (references.length === 0 || addresses.some(({ length }) => length === 0)) return null;
    return new Set(addresses.flat()).size;
  }

  /** After an operator's release, earlier samples of monitors no longer count. */
  forgetMonitors(): void {
    for (const source of this.#sources.values()) source.monitor = undefined;
  }

  /** After an operator's release, addresses that refused service are asked again. */
  forgetDenials(): void {
    for (const { polling } of this.#sources.values()) polling.forgetDenials();
  }

  readmitAll(): void {
    for (const { polling } of this.#references())
      for (const address of polling.addresses) polling.readmit(address);
  }

  /** Sources from which a sample was accepted lately. */
  recentlyActive(now: MonoNs): readonly TimeSource[] {
    return [...this.#sources.values()].filter((source) => source.hasRecentSample(now));
  }

  memory(): Readonly<Record<string, SourceMemory>> {
    return Object.fromEntries([...this.#sources].map(([name, { polling }]) => [name, polling.memory()]));
  }

  status(): readonly SourceStatus[] {
    return [...this.#sources.values()].map((source) => source.status());
  }

  /** Numerical Recipes' linear congruential generator. */
  #nextRandom(): number {
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#random / 2 ** 32;
  }
}
