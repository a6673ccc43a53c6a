/** Simulates three sites, each with two local time server appliances. The appliances claim to have no error, but are slightly off. */

import { fasterProfile, profiles, tolerantProfile } from '#clock/core/profile.js';
import { NS_PER_S, NS_PER_US } from '#base/time/types.js';
import { Random } from './random.js';
import { NOVEMBER_2026, symmetricPath } from './simulated-world.js';
import { withSlowRounds } from './slow-rounds.js';
import { SimulatedSite, ThreeSites } from './three-sites.js';

export const APPLIANCES = ['192.0.2.1', '192.0.2.2'] as const;
const FASTEST_POLL_NS = 2n * NS_PER_S;

/** How far off an appliance is in this second, from −1 to 1; null while it is silent. */
export type Behaviour = (appliance: 0 | 1, second: number, random: Random) => number | null;

/**
 * Runs the clocks at the fastest poll, with a round trip as short as the kernel's stamps make it.
 * @returns what an operator would have been told after the start, and each interval that missed the truth
 */
export function troubleWith(
  behaviour: Behaviour,
  offUs: number,
  leastErrorUs: number,
  seconds: number,
): readonly string[] {
  const random = new Random(1);
  const leastErrorNs = BigInt(leastErrorUs) * NS_PER_US;
  const profile = tolerantProfile({ ...profiles.leased, coldForNs: 60n * NS_PER_S }, leastErrorNs);
  const reference = { profile: fasterProfile(profile, FASTEST_POLL_NS), leastErrorNs };
  const options = { profile, reference, addresses: APPLIANCES };
  const cluster = new ThreeSites(
    random,
    NOVEMBER_2026,
    options,
    (_, boot) => new SimulatedSite(NOVEMBER_2026, random.ns(-5_000n, 5_000n), boot),
  );
  const trouble = new Set<string>();
  for (let second = 0; second < seconds; second++) {
    for (const [at, { world }] of cluster.all.entries()) {
      const server = world.server();
      const sign = at % 2 === 0 ? 1 : -1;
      const offs = [behaviour(0, second, random), behaviour(1, second, random)];
      Object.assign(server, { rootDispersion: 0, path: symmetricPath(3_000n, 4_000n) });
      for (const [index, address] of APPLIANCES.entries())
        server.errorAt.set(address, BigInt(Math.trunc(sign * (offs[index] ?? 0) * offUs * 1000)));
      world.send = (_, address) => {
        server.loss = Number(offs[address === APPLIANCES[0] ? 0 : 1] === null);
        return true;
      };
    }
    withSlowRounds({ restNs: 20n * NS_PER_S, roundNs: 5n * NS_PER_S }, () => cluster.advance(NS_PER_S));
    for (const { world } of cluster.all) {
      const { state, earliest, latest } = world.reading();
      if (second > 60 && state !== 'synchronised') trouble.add(state);
      if (state === 'synchronised' && (world.truth < earliest || world.truth > latest))
        trouble.add('false time');
    }
  }
  for (const event of cluster.all.flatMap(({ events }) => events)) {
    if (event.kind === 'anomaly' && !event.code.startsWith('leap')) trouble.add(event.code);
    if (event.kind === 'transition' && !['firstSample', 'acquired'].includes(event.reason))
      trouble.add(event.reason);
  }
  return [...trouble];
}
