/**
 * Lists the faults that the simulations of overlapping clock faults combine. An event only starts its fault and returns, so the next event
 * overlaps that fault.
 */

import { HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { NICT_ADDRESSES } from '../distant-site.js';
import { SITES, type SiteName } from '../three-sites.js';
import type { OverlapWorld } from './world.js';

/** The seed draws the site and the direction. */
type Event = (world: OverlapWorld, site: SiteName, sign: bigint) => void;

export const DRIFT_PPB = 12_000n;
export const RATE_JUMP_PPB = 40_000n;

const jumpBy =
  (ms: bigint): Event =>
  ({ around }, _site, sign) =>
    void (around.jumpNs += sign * ms * NS_PER_MS);

const ofFalseReference = {
  /** The hull of both times fits below `taaStop`. */
  jump60: jumpBy(60n),
  /** A bound grows over this within the life of a world. */
  jump150: jumpBy(150n),
  jump1000: jumpBy(1000n),
  /** An oscillator may drift as fast. */
  drift: (world, _site, sign) => void (world.driftPpb = sign * DRIFT_PPB),
  halfWrong({ around }, _site, sign): void {
    for (const address of NICT_ADDRESSES.filter((_, at) => at % 2 === 1))
      around.errorAt.set(address, sign * 60n * NS_PER_MS);
  },
  strayAnswer({ around }, _site, sign): void {
    for (const name of SITES) around.strays.set(name, sign * 200n * NS_PER_MS);
  },
} satisfies Record<string, Event>;

const ofHonestReference = {
  routeChange({ around: { detours } }): void {
    for (const name of SITES) detours[name] = { there: detours[name].back, back: detours[name].there };
  },
  silence: (world) => void (world.silentUntil = world.now + 70n * MINUTE),
  partition: (world) => void (world.partitionedUntil = world.now + 15n * MINUTE),
  restartAll: (world) => world.stop(SITES, 'restart', 5n * NS_PER_S),
  longStop: (world, site) => world.stop([site], 'restart', 90n * MINUTE),
  rebootOne: (world, site) => world.stop([site], 'reboot', MINUTE),
  rebootTwo(world, site): void {
    const others = SITES.filter((name) => name !== site);
    world.stop(others, 'reboot', MINUTE);
  },
  /** A virtual machine stands still with all its clocks. */
  pause: (world, site) => world.sites[site].migrate(500n * NS_PER_MS, 0n),
  /** A second jump leads back, because no host's crystal is off by twice as much. */
  rateJump({ sites }, site): void {
    sites[site].migrate(0n, sites[site].world.ratePpb > 0n ? -RATE_JUMP_PPB : RATE_JUMP_PPB);
  },
} satisfies Record<string, Event>;

/** Hits one of the sites that run. A negative pause is an oscillator that leaps ahead. */
const pauseBy =
  (ms: bigint): Event =>
  ({ sites, random }) =>
    sites[random.pick(SITES.filter((name) => sites[name].isRunning))].migrate(ms * NS_PER_MS, 0n);

/** Only for the scenes of a dispute. A pause and a jump of one size look like no fault to one of the two clocks. */
const ofDisputes = {
  /** The site comes back without its earlier time. */
  lostSite: (world, site) => world.stop([site], 'reboot', HOUR),
  pause60: pauseBy(60n),
  pause150: pauseBy(150n),
  leap150: pauseBy(-150n),
  /** The bound of a cold oscillator grows over this between two samples. */
  jump25: jumpBy(25n),
} satisfies Record<string, Event>;

const paired = { ...ofFalseReference, ...ofHonestReference };

export type EventName = keyof typeof paired | keyof typeof ofDisputes;
export const events: Readonly<Record<EventName, Event>> = { ...paired, ...ofDisputes };
export const eventNames = Object.keys(events) as readonly EventName[];
export const pairedEventNames = Object.keys(paired) as readonly EventName[];
export const isHonest = (name: EventName): boolean => !(name in ofFalseReference) && name !== 'jump25';
