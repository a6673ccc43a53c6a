/**
 * Simulates one scenario of overlapping clock faults, and measures what happens. ./oracle.ts judges the outcome.
 *
 * After a warm-up, the faults begin one after another, and all of them end 110 minutes after the last one began. An hour later, operators
 * release each clock that asks for a release. All nodes must then audit again.
 */

import { HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { NOVEMBER_2026 } from '../simulated-world.js';
import { withSlowRounds } from '../slow-rounds.js';
import { SurroundedSites } from '../surrounded-sites.js';
import { SITES, type SiteName } from '../three-sites.js';
import { events } from './events.js';
import { setups, type Scene } from './scenes.js';

const STEP_NS = 20n * NS_PER_S;
/** Whenever something happens to a clock, further rounds follow at once. */
const ROUNDS = { restNs: MINUTE, roundNs: MINUTE };
/** From the last event to the healing. */
export const TROUBLE_NS = 110n * MINUTE;
/** By how much the oscillators follow the temperature of the day. */
export const SWING_PPB = 3_000n;
/** Every clock asks its reference twice in this time. */
const SETTLED_NS = 10n * MINUTE;
const GIVE_UP_NS = 6n * HOUR;

/** An instant at which a site told a time whose interval did not contain the truth. */
export interface FalseLook {
  /** Negative before the healing. */
  readonly sinceHealedNs: bigint;
  /** For how long the look stands. */
  readonly lastsNs: bigint;
  /** How far the truth was outside at each false site, the worst first. */
  readonly errorsNs: readonly bigint[];
}

export interface Outcome {
  readonly falseLooks: readonly FalseLook[];
  /** The longest time that a vote stayed open while no address answered. */
  readonly unansweredVoteNs: bigint;
  /** From the healing until each node audits or asks for a person. */
  readonly toSettleNs: bigint;
  /** From the first release until all nodes audit; null if nobody had to be released. */
  readonly toRecoverNs: bigint | null;
}

export class OverlapWorld extends SurroundedSites {
  silentUntil = 0n;
  partitionedUntil = 0n;
  driftPpb = 0n;
  readonly #scene: Scene;
  readonly #falseLooks: FalseLook[] = [];
  readonly #unansweredNs = { tokyo: 0n, osaka: 0n, fukuoka: 0n, longest: 0n };
  readonly #auditing = new Set<SiteName>();
  #healsAt = 0n;
  #states = '';
  #releases = 0;

  constructor(scene: Scene) {
    super(scene.seed, NOVEMBER_2026, setups[scene.setup]);
    this.#scene = scene;
    this.around.swingPpb = Number(SWING_PPB);
    if (scene.events.includes('routeChange'))
      for (const name of SITES) this.around.detours[name].back = 10n * NS_PER_MS;
  }

  stop(sites: readonly SiteName[], how: 'restart' | 'reboot', forNs: bigint): void {
    for (const site of sites.map((name) => this.sites[name]).filter(({ isRunning }) => isRunning)) {
      site.isRunning = false;
      this.after(forNs, () => {
        site.restart(this.now, how);
        this.#hurryRounds();
      });
    }
  }

  play(): Outcome {
    this.#warmUp();
    return withSlowRounds(ROUNDS, () => {
      this.#makeTrouble();
      this.#heal();
      const toSettleNs = this.#settle();
      const toRecoverNs = SITES.some((name) => this.#asksForPerson(name)) ? this.#recover() : null;
      return {
        falseLooks: this.#falseLooks,
        unansweredVoteNs: this.#unansweredNs.longest,
        toSettleNs,
        toRecoverNs,
      };
    });
  }

  /** Until the clocks have proved the rates of their oscillators. */
  #warmUp(): void {
    const ns = (this.#scene.setup === 'leased' ? 40n : 90n) * MINUTE + this.random.ns(0n, 8n * MINUTE);
    withSlowRounds({ restNs: 10n * MINUTE, roundNs: MINUTE }, () => this.step(ns));
  }

  #makeTrouble(): void {
    const gapsNs = [...this.#scene.gapsS.map((gap) => BigInt(gap) * NS_PER_S), TROUBLE_NS];
    this.#run(STEP_NS);
    this.#healsAt = gapsNs.reduce((sum, gap) => sum + gap, this.now);
    for (const [at, name] of this.#scene.events.entries()) {
      const site = this.random.pick(SITES);
      const sign = this.random.pick([-1n, 1n]);
      this.tell(`${name} (${site}, ${sign > 0n ? '+' : '−'})`);
      events[name](this, site, sign);
      // The other sites catch up with one that was paused.
      this.#step(NS_PER_S);
      this.#hurryRounds();
      this.#run((gapsNs[at] ?? 0n) - NS_PER_S);
    }
  }

  /** The other troubles have ended by themselves. A new route and a new crystal stay. */
  #heal(): void {
    this.tell('everything heals');
    this.driftPpb = 0n;
    this.around.jumpNs = 0n;
    this.around.errorAt.clear();
    this.around.strays.clear();
  }

  /** Nobody comes within the hour. */
  #settle(): bigint {
    const isSettled = (name: SiteName): boolean =>
      this.#asksForPerson(name) || this.#asksToReleaseOthers(name)
        ? this.now - this.#healsAt >= HOUR - SETTLED_NS
        : this.#auditing.has(name);
    return this.#timeUntil(() => SITES.every(isSettled));
  }

  #recover(): bigint {
    return this.#timeUntil(() => {
      const asking = SITES.filter((name) => this.#asksForPerson(name));
      for (const name of asking) {
        this.tell(`${name} is released`);
        this.sites[name].world.input({ kind: 'release', what: 'latch', number: ++this.#releases });
      }
      return asking.length === 0 && this.#auditing.size === SITES.length;
    });
  }

  /** The time until the condition begins to hold for good. */
  #timeUntil(holds: () => boolean): bigint {
    const began = this.now;
    let failed = this.now;
    while (this.now - failed < SETTLED_NS && this.now - began < GIVE_UP_NS) {
      if (!holds()) failed = this.now;
      this.#run(MINUTE);
    }
    return failed - began;
  }

  #asksForPerson(name: SiteName): boolean {
    const { discipline } = this.sites[name].world;
    const { quarantined, disputed, rateHeld } = discipline.memory();
    return quarantined || disputed || rateHeld || discipline.status().referenceJumpNs !== null;
  }

  /** Such a clock gets no release of its own, and must serve once the others have had theirs. */
  #asksToReleaseOthers(name: SiteName): boolean {
    const areOthersAsking = SITES.every((other) => other === name || this.#asksForPerson(other));
    return areOthersAsking && this.sites[name].world.discipline.status().waitsFor === 'disputedPeers';
  }

  #run(ns: bigint): void {
    for (let left = ns; left > 0n; left -= STEP_NS) {
      const stepNs = left < STEP_NS ? left : STEP_NS;
      this.#step(stepNs);
      this.#look(stepNs);
    }
  }

  #step(ns: bigint): void {
    this.around.hasUplink = this.now >= this.silentUntil;
    this.around.isPartitioned = this.now < this.partitionedUntil;
    this.around.jumpNs += (ns * this.driftPpb) / NS_PER_S;
    this.step(ns);
  }

  #hurryRounds(): void {
    for (const { isRunning, world } of Object.values(this.sites))
      if (isRunning) world.input({ kind: 'peerRounds', rounds: 3 });
  }

  /** A clock whose addresses vote audits nobody, but its sessions get its time. So that time must be true as well. */
  #look(lastsNs: bigint): void {
    const errorsNs: bigint[] = [];
    let states = String(this.around.isPartitioned);
    this.#auditing.clear();
    for (const name of SITES.filter((each) => this.sites[each].isRunning)) {
      const { world } = this.sites[name];
      const { state, epoch, earliest, latest, peers, isQuestioned = false } = world.reading();
      states += `${state} ${epoch}`;
      this.#countUnanswered(name, isQuestioned && !this.around.hasUplink ? lastsNs : null);
      if ((state !== 'synchronised' && state !== 'holdover') || peers === 'disagree') continue;
      if (!isQuestioned) this.#auditing.add(name);
      if (world.truth < earliest) errorsNs.push(earliest - world.truth);
      if (world.truth > latest) errorsNs.push(world.truth - latest);
    }
    errorsNs.sort((a, b) => Number(b - a));
    if (errorsNs.length > 0)
      this.#falseLooks.push({ sinceHealedNs: this.now - this.#healsAt, lastsNs, errorsNs });
    if (states !== this.#states) this.#hurryRounds();
    this.#states = states;
  }

  #countUnanswered(name: SiteName, moreNs: bigint | null): void {
    const open = this.#unansweredNs;
    open[name] = moreNs === null ? 0n : open[name] + moreNs;
    if (open[name] > open.longest) open.longest = open[name];
  }
}
