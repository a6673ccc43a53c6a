/**
 * Lists the ordinary events that can happen to simulated clocks, each with the loss of service that the test oracle tolerates for it. An
 * event is either a *condition*, which lasts and overlaps all other events, or an *episode*, of which only one runs at a time. A seed
 * selects one event alone, or several together.
 */

import { DAY, HOUR, MINUTE, NS_PER_MS, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { Random } from '../random.js';
import { NOVEMBER_2026 } from '../simulated-world.js';
import { ROUND_TRIPS_MS, SITES, type SiteName } from '../three-sites.js';
import { ServiceWorld, UnjustifiedFault } from './world.js';

const ms = (count: number): bigint => BigInt(count) * NS_PER_MS;
const NONE = { there: 0n, back: 0n };

/** 2027-07-01T00:00:00Z, the first end of a month after the date in the built-in leap list. */
const JULY_2027 = (1_814_400_000n + 37n) * NS_PER_S;

/** Long enough for a clock to prove the rate of its oscillator, and to fit a line. */
const WARM_UP_NS = 2n * HOUR;

/** By how much the bound grows between two requests. */
const DRIFT_NS = ms(4);

/** A wrong machine is repaired after this time. */
const WRONG_FOR_NS = 12n * HOUR;

const detourOf = ({ around }: ServiceWorld): bigint => around.detours.tokyo.there + around.detours.tokyo.back;

const conditions = {
  /** It is the date that matters: see `startOf`. */
  endOfLeapList: (): void => undefined,

  temperature(world: ServiceWorld): void {
    world.around.swingPpb = 3_000;
  },

  /** One machine of NICT goes wrong, at one or both of its addresses. No site stops; each may pause while its addresses vote. */
  wrongAddresses(world: ServiceWorld, isAlone: boolean): void {
    const { random, around } = world;
    const ipv4 = `192.0.2.${1 + random.below(5)}`;
    const ipv6 = `2001:db8::${1 + random.below(3)}`;
    const addresses = random.chance(0.7) ? [ipv4, ipv6] : [ipv4];
    world.after(random.ns(HOUR, WARM_UP_NS), () => {
      const size = ms(random.pick([5, 30, 30, 1000])) + 2n * detourOf(world);
      const error = size * random.pick([-1n, 1n]);
      world.tell(`${addresses.join(' and ')} off by ${(error / NS_PER_MS).toString()} ms`);
      for (const address of addresses) around.errorAt.set(address, error);
      world.after(WRONG_FOR_NS, () => around.errorAt.clear());
      const forNs = WRONG_FOR_NS + HOUR;
      world.excuse(SITES, ['pause'], forNs);
      // No answer proves an error that is less than the round trip. Only the estimate keeps it out, and other events restart the estimate.
      const isHidden = (name: SiteName): boolean =>
        size < ms(ROUND_TRIPS_MS[name]) + detourOf(world) + DRIFT_NS;
      if (!isAlone)
        world.excuseFalse(SITES.filter(isHidden), {
          name: 'an error within the round trip',
          sizeNs: size,
          forNs,
        });
    });
  },

  /** A detour moves from one direction to the other, again and again. That justifies nothing. */
  routeChanges(world: ServiceWorld): void {
    const { random, around } = world;
    const detour = ms(5 + random.below(11));
    const flip = (): void => {
      world.tell('the detour changes its direction');
      for (const name of SITES)
        around.detours[name] = { there: around.detours[name].back, back: around.detours[name].there };
      world.after(random.ns(20n * MINUTE, 3n * HOUR), flip);
    };
    for (const name of SITES) around.detours[name] = { ...NONE, back: detour };
    world.after(random.ns(WARM_UP_NS, WARM_UP_NS + HOUR), flip);
  },
} as const;

function restart(
  world: ServiceWorld,
  sites: readonly SiteName[],
  how: 'restart' | 'reboot',
  downNs: bigint,
): void {
  for (const name of sites) world.sites[name].isRunning = false;
  world.run(downNs);
  for (const name of sites) world.sites[name].restart(world.now, how);
}

const episodes = {
  /** Each node is restarted twice, and then all lose power. The uplink may return after the hosts. */
  powerCut(world: ServiceWorld): void {
    const { random, around } = world;
    around.hasIpv6 &&= random.chance(0.3);
    for (const name of [...SITES, ...SITES]) {
      world.tell(`${name} restarts`);
      world.excuse([name], ['outage'], 20n * NS_PER_S + RESUMES_WITHIN_NS);
      restart(world, [name], 'restart', 20n * NS_PER_S);
      world.run(random.ns(2n * MINUTE, 5n * MINUTE));
    }
    const lateNs = random.pick([0n, 3n, 20n, 90n]) * MINUTE;
    world.tell(`all lose power; the uplink is ${(lateNs / MINUTE).toString()} minutes late`);
    world.excuse(SITES, ['outage'], 20n * NS_PER_S + lateNs + (lateNs > HOUR ? 7n : 5n) * MINUTE);
    around.hasUplink = false;
    restart(world, SITES, 'reboot', 20n * NS_PER_S);
    world.run(lateNs);
    around.hasUplink = true;
    world.run(10n * MINUTE);
  },

  /** NICT is silent for less than the holdover. That justifies nothing. */
  silence(world: ServiceWorld): void {
    world.tell('NICT falls silent');
    world.around.hasUplink = false;
    world.run(world.random.ns(5n * MINUTE, 15n * MINUTE));
    world.around.hasUplink = true;
  },

  /** Frequency standards carry the clocks through hours without NICT. That justifies nothing. */
  silenceWithStandards(world: ServiceWorld): void {
    if (world.around.crystalsSince !== null) return;
    world.tell('NICT falls silent for hours');
    world.around.hasUplink = false;
    world.run(world.random.ns(2n * HOUR, 4n * HOUR));
    world.around.hasUplink = true;
  },

  /** The standards' servers fall back to their crystals while NICT is silent. The clocks may stop, but must not follow the crystals. */
  crystalFallback(world: ServiceWorld): void {
    world.tell('NICT falls silent, and the standards fall back to crystals');
    world.around.hasUplink = false;
    world.run(20n * MINUTE);
    world.around.crystalsSince ??= world.now;
    // Seven minutes after the uplink, and one more slow request if the network loses the first.
    world.excuse(SITES, ['outage'], 3n * HOUR + 12n * MINUTE);
    world.run(3n * HOUR);
    world.around.hasUplink = true;
    world.run(15n * MINUTE);
  },

  /**
   * The whole reference jumps, and comes back. Every site raises the alarm, and serves for as long as the hull fits. No site follows the
   * jump, and none needs a person afterwards.
   */
  jump(world: ServiceWorld): void {
    const { random, around } = world;
    // A jump that a detour may explain cannot be told from one.
    const by = (ms(random.pick([20, 30, 30, 200])) + 2n * detourOf(world)) * random.pick([-1n, 1n]);
    const lastsNs = random.pick([20n, 20n, 180n]) * MINUTE;
    const hullFitsNs = by > ms(35) || by < ms(-35) ? 0n : 30n * MINUTE;
    world.tell(`the reference jumps by ${(by / NS_PER_MS).toString()} ms`);
    world.excuse(SITES, ['pause', 'alarm'], lastsNs + 15n * MINUTE);
    if (hullFitsNs < lastsNs)
      world.after(hullFitsNs, () => world.excuse(SITES, ['outage'], lastsNs - hullFitsNs + 15n * MINUTE));
    around.jumpNs = by;
    world.run(lastsNs);
    for (const name of SITES) {
      const { world: host } = world.sites[name];
      world.require(host.discipline.status().referenceJumpNs !== null, `no alarm at ${name}`);
      if (lastsNs < hullFitsNs) world.require(host.reading().peers === 'agree', `nobody confirms ${name}`);
    }
    world.tell('the reference is back');
    around.jumpNs = 0n;
    world.run(15n * MINUTE);
  },

  /** One virtual machine stands still, and its oscillator with it. Its next round with the peers stops it, and a doubt is due. */
  migration(world: ServiceWorld): void {
    const name = world.random.pick(SITES);
    const { world: host } = world.sites[name];
    world.tell(`${name} migrates`);
    world.excuse([name], ['outage', 'doubt'], 3n * MINUTE);
    const { epoch } = host.reading();
    world.sites[name].migrate(world.random.ns(ms(100), ms(2000)), world.random.ns(-5_000n, 5_000n));
    // The rounds of these worlds are far apart. The product's come twice a second.
    host.input({ kind: 'peerRounds', rounds: 1 });
    host.run(ms(50));
    world.require(
      host.reading().epoch > epoch && !world.serves(name),
      `${name} is not stopped within one round`,
    );
    world.run(5n * MINUTE);
  },
} as const;

/** The promise is 15 s. These worlds look every ten seconds, and their rounds are five seconds apart. */
const RESUMES_WITHIN_NS = 30n * NS_PER_S;

export type EventName = keyof typeof conditions | keyof typeof episodes;
export const eventNames = [...Object.keys(conditions), ...Object.keys(episodes)] as readonly EventName[];

const isCondition = (name: EventName): name is keyof typeof conditions => name in conditions;

/** Every second seed has one event, each in its turn. The others have two to four, in any order. */
export function eventsOf(seed: number): readonly EventName[] {
  if (seed % 2 === 0) return [eventNames[(seed / 2) % eventNames.length] as EventName];
  const random = new Random(seed ^ 0x5e41ce);
  const shuffled = eventNames.map((name) => ({ name, rank: random.unit() })).sort((a, b) => a.rank - b.rank);
  return shuffled.slice(0, 2 + random.below(3)).map(({ name }) => name);
}

/** A cluster runs through the end of the leap list, or is first started two weeks after it. */
function startOf(seed: number, events: readonly EventName[]): TaiNs {
  if (!events.includes('endOfLeapList')) return NOVEMBER_2026;
  return taiNs(new Random(seed).chance(0.5) ? JULY_2027 - 3n * HOUR : JULY_2027 + 14n * DAY);
}

/** @returns the story of the first fault that its events do not justify; null if there is none */
export function serviceWorld(seed: number, events = eventsOf(seed)): string | null {
  const hasStandards = events.includes('silenceWithStandards') || events.includes('crystalFallback');
  const world = new ServiceWorld(seed, startOf(seed, events), hasStandards);
  try {
    for (const name of events) if (isCondition(name)) conditions[name](world, events.length === 1);
    for (const name of events) {
      if (isCondition(name)) continue;
      world.run(WARM_UP_NS + world.random.ns(0n, HOUR));
      episodes[name](world);
    }
    world.run(events.some(isCondition) ? 5n * HOUR : HOUR);
    return null;
  } catch (error) {
    if (error instanceof UnjustifiedFault) return `seed ${seed} (${events.join(', ')}): ${error.message}`;
    throw error;
  }
}
