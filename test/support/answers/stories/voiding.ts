/** Simulates attempts of a dishonest node or TSA to take the Yes away from old, sound tokens. */

import { taiNs } from '#base/time/types.js';
import { MS, S } from '../../simulation/units.js';
import { reason } from '../cluster.js';
import { ALWAYS } from '../oracle/facts.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { setClock } from './clocks.js';

/** A node dates its own readings back or ahead, so that a right clock seems to have written the times of the first day. */
function* misdateReadings(world: World): Story {
  const { time, prng, facts, description } = world;
  const from = time.now;
  const shift = BigInt(Math.floor(prng.pick([1, -1]) * (from - 0.2 * description.duration)));
  world.tamper = (_node, measured) => ({
    ...measured,
    samples: measured.samples.map((sample) => ({
      ...sample,
      t1: taiNs(sample.t1 + shift),
      t4: taiNs(sample.t4 + shift),
    })),
  });
  yield world.intervals(1, 2);
  world.tamper = null;
  facts.lies.push({ from, to: time.now });
  facts.obstacles.push({ kind: 'lyingNode', host: null, from, to: time.now });
  world.disturb({ from, to: time.now });
  // Where tokens can leave unrecorded, even a faked failure suspends the times that it names until people decide.
  if (description.method !== 'byToken' && !description.records)
    world.disturb({ from: from - Number(shift), to: time.now - Number(shift) });
}

export function* voidingByNode(world: World): Story {
  world.lastDayStories.push(misdateReadings(world));
  if (world.prng.chance(0.5)) return;
  yield world.intervals(3, 4);
  // Cluster time dates an audit by token only to two minutes, and the doubt may reach twice as far.
  if (world.description.method === 'byToken')
    world.disturb({ from: world.time.now - 240 * S, to: world.time.now + 240 * S });
  yield* misdateReadings(world);
}

/**
 * The TSA shows its auditors a time at which it issued earlier, and serves no client meanwhile. It may also report all its tokens as wrong.
 * People withdraw the doubt.
 */
export function* voidingByTsa(world: World): Story {
  const { time, prng, cluster } = world;
  yield world.intervals(3, 4);
  yield () => cluster.hasQuorum;
  const host = prng.pick(world.hosts);
  const fault = { at: time.tai(), from: time.tai(0), until: time.tai(), offset: BigInt(5 * S) };
  if (prng.chance(0.5)) host.sdk?.handle({ kind: 'tokenFault', fault });
  host.servesClients = false;
  const length = world.intervals(1, 2);
  setClock(world, host, { scope: 'host', error: -Math.floor(0.7 * time.now), length }).isWithdrawn = true;
  yield length + MS;
  host.servesClients = true;
  yield 4 * S + world.intervals(2, 2);
  // Another fault may have contributed to the doubt, which must then stand.
  if (world.description.faults.length > 1) world.disturb(ALWAYS);
  else {
    const { doubts, proposed = [] } = cluster.stateMachine.doubts();
    for (const doubt of new Set([...doubts, ...proposed].map(({ id }) => id)))
      yield* cluster.order({ command: 'withdrawDoubt', doubt, reason });
  }
}
