/**
 * Helpers for tests that script one scenario in the clock simulation of ./world.ts. The oracle fails such a test for any fault that the
 * script has not declared as expected.
 */

import type { AnomalyCode } from '#clock/core/events.js';
import { HOUR, NS_PER_MS } from '#base/time/types.js';
import { NOVEMBER_2026 } from '../simulated-world.js';
import { SITES, type SimulatedSite } from '../three-sites.js';
import { ServiceWorld } from './world.js';

export const ms = (count: number): bigint => BigInt(count) * NS_PER_MS;

/** @param prepare what holds from the start */
export function warmWorld(prepare: (world: ServiceWorld) => void = () => undefined): ServiceWorld {
  const world = new ServiceWorld(1, NOVEMBER_2026);
  prepare(world);
  world.run(2n * HOUR);
  return world;
}

/** The details of the site's anomalies with this code. */
export const anomaliesOf = ({ events }: SimulatedSite, code: AnomalyCode): readonly string[] =>
  events.flatMap((event) => (event.kind === 'anomaly' && event.code === code ? [event.detail] : []));

export const reasonsOf = ({ events }: SimulatedSite): readonly string[] =>
  events.flatMap((event) => (event.kind === 'transition' ? [event.reason] : []));

export const excludedBy = ({ world }: SimulatedSite): readonly string[] =>
  (world.discipline.sourceStatus()[0]?.refusals ?? []).map(({ address }) => address).sort();

export const jumpOf = ({ world }: SimulatedSite): bigint | null => world.discipline.status().referenceJumpNs;

/** The site hears none of its peers. @returns a function that ends this */
export function cutOff({ world }: SimulatedSite): () => void {
  const { askPeers } = world;
  world.askPeers = () => undefined;
  return () => void (world.askPeers = askPeers);
}

/** The two addresses of one server of the reference. */
export const MACHINE = ['192.0.2.3', '2001:db8::2'];

export function withWrong(addresses: readonly string[], error: bigint, world = warmWorld()): ServiceWorld {
  for (const address of addresses) world.around.errorAt.set(address, error);
  world.excuse(SITES, ['pause'], HOUR);
  return world;
}
