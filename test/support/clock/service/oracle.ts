/**
 * Judges one simulated site as its subscribers and its operator would: did its clock's interval contain the true time, did the site audit,
 * did a person have to act, and was a period with a right time put in doubt? Each such failure is a violation, unless a simulated event
 * (./events.ts) has declared it as expected beforehand. The oracle knows the true time, and reads only what a node publishes.
 */

import type { ClockEvent } from '#clock/core/events.js';
import { isServing } from '#clock/core/peer-relation.js';
import { isClockFault } from '#evidence/doubts/clock-faults.js';
import { MINUTE, type ClockReading } from '#base/time/types.js';
import type { SimulatedSite } from '../three-sites.js';

/**
 * `pause`: the site audits nobody while its addresses vote. `outage`: it audits nobody for longer, or serves no time.
 * `alarm`: it reports a jump of the reference. `falseRecord`: it reports that a jump is over, and that is not so.
 */
export type Fault = 'falseInterval' | 'pause' | 'outage' | 'release' | 'doubt' | 'alarm' | 'falseRecord';

/** A false interval is excused only with its size. */
export type ExcusableFault = Exclude<Fault, 'falseInterval'>;

export class SiteOracle {
  readonly #site: SimulatedSite;
  readonly #excusedUntil = new Map<Fault, bigint>();
  readonly #excusedErrors: { readonly sizeNs: bigint; readonly until: bigint }[] = [];
  #questionedSince: bigint | null = null;
  /** The run whose events were read last, and how many of them. */
  #read: { readonly events: readonly ClockEvent[]; count: number } | null = null;

  constructor(site: SimulatedSite) {
    this.#site = site;
  }

  excuse(faults: readonly ExcusableFault[], until: bigint): void {
    for (const fault of faults)
      if (until > (this.#excusedUntil.get(fault) ?? 0n)) this.#excusedUntil.set(fault, until);
  }

  excuseError(sizeNs: bigint, until: bigint): void {
    this.#excusedErrors.push({ sizeNs, until });
  }

  /** The faults that have no excuse now. @param isJumped the reference is off, and nobody has released the clocks */
  check(now: bigint, isJumped: boolean): readonly Fault[] {
    const found = this.#site.isRunning
      ? [...this.#ofReading(this.#site.world.reading(), now), ...this.#ofEvents(isJumped)]
      : (['outage'] as const);
    return found.filter((fault) => now > (this.#excusedUntil.get(fault) ?? 0n));
  }

  #ofReading(
    { state, earliest, latest, leap, peers, isQuestioned }: ClockReading,
    now: bigint,
  ): readonly Fault[] {
    const { truth, discipline, profile } = this.#site.world;
    this.#questionedSince = isQuestioned === true ? (this.#questionedSince ?? now) : null;
    if (!isServing(state)) {
      const { quarantined, disputed, rateHeld } = discipline.memory();
      return quarantined || disputed || rateHeld ? ['release', 'outage'] : ['outage'];
    }
    const error = truth < earliest ? earliest - truth : truth - latest;
    if (error > 0n && !this.#excusedErrors.some(({ sizeNs, until }) => error <= sizeNs && now <= until))
      return ['falseInterval'];
    if (leap === 'doubtful' || peers === 'disagree') return ['outage'];
    if (this.#questionedSince === null) return [];
    // Without requests to spare, the addresses vote at the pace of the usual polling.
    const isHurried =
      (discipline.sourceStatus()[0]?.questionsLeft ?? 0) > profile.budgetStartShare + profile.samplesNeeded;
    return now - this.#questionedSince > (isHurried ? MINUTE : 45n * MINUTE) ? ['outage'] : ['pause'];
  }

  #ofEvents(isJumped: boolean): readonly Fault[] {
    const { events } = this.#site.world;
    if (this.#read?.events !== events) this.#read = { events, count: 0 };
    const news = events.slice(this.#read.count);
    this.#read.count = events.length;
    return news.flatMap((event): readonly Fault[] => {
      if (event.kind === 'outageEnded') return event.contradicted ? ['doubt'] : [];
      if (event.kind === 'transition') {
        const { from, to, reason } = event;
        return isClockFault(new Map(Object.entries({ from, to, reason }))) ? ['doubt'] : [];
      }
      if (event.kind !== 'anomaly') return [];
      if (event.code === 'referenceJumped') return ['alarm'];
      return event.code === 'jumpResolved' && isJumped ? ['falseRecord'] : [];
    });
  }
}
