/**
 * Simulates the clocks of three sites, to which the events of ./events.ts happen. Every ten seconds ./oracle.ts judges each site.
 * The simulation ends as soon as the oracle finds a failure that no event justifies.
 */

import { MINUTE, NS_PER_S, type TaiNs } from '#base/time/types.js';
import { withSlowRounds } from '../slow-rounds.js';
import { SurroundedSites } from '../surrounded-sites.js';
import { SITES, type SiteName } from '../three-sites.js';
import { SiteOracle, type ExcusableFault } from './oracle.js';

const STEP_NS = 10n * NS_PER_S;
const ROUNDS = { restNs: 30n * NS_PER_S, roundNs: 5n * NS_PER_S };

export class UnjustifiedFault extends Error {}

export class ServiceWorld extends SurroundedSites {
  readonly #oracles: Readonly<Record<SiteName, SiteOracle>>;

  constructor(seed: number, start: TaiNs, hasStandards = false) {
    super(seed, start, hasStandards ? { standardPpb: 100n, standardSlowdown: 2n } : {});
    const { tokyo, osaka, fukuoka } = this.sites;
    this.#oracles = {
      tokyo: new SiteOracle(tokyo),
      osaka: new SiteOracle(osaka),
      fukuoka: new SiteOracle(fukuoka),
    };
    this.excuse(SITES, ['outage'], 3n * MINUTE);
  }

  /** The event that is about to happen justifies these faults of these sites, for this long. */
  excuse(sites: readonly SiteName[], faults: readonly ExcusableFault[], forNs: bigint): void {
    for (const name of sites) this.#oracles[name].excuse(faults, this.now + forNs);
  }

  /** The same for intervals that miss the truth by at most this size. */
  excuseFalse(
    sites: readonly SiteName[],
    { name, sizeNs, forNs }: { name: string; sizeNs: bigint; forNs: bigint },
  ): void {
    if (sites.length > 0) this.tell(`${sizeNs.toString()} ns are excused at ${sites.join(' and ')}: ${name}`);
    for (const site of sites) this.#oracles[site].excuseError(sizeNs, this.now + forNs);
  }

  /** @throws UnjustifiedFault */
  require(holds: boolean, what: string): void {
    if (holds) return;
    this.tell(`FAULT: ${what}`);
    throw new UnjustifiedFault(this.story.join('; '));
  }

  /** @throws UnjustifiedFault */
  run(ns: bigint): void {
    withSlowRounds(ROUNDS, () => {
      for (let passed = 0n; passed < ns; passed += STEP_NS) this.#step();
    });
  }

  #step(): void {
    this.step(STEP_NS);
    for (const name of SITES) {
      const faults = this.#oracles[name].check(this.now, this.around.jumpNs !== 0n);
      this.require(faults.length === 0, `${faults.join(' and ')} at ${name}`);
    }
  }
}
