/** Runs many scenarios of overlapping clock faults, and sums up the violations and the excused errors. */

import { HOUR, NS_PER_MS } from '#base/time/types.js';
import { SITES } from '../three-sites.js';
import { isHonest } from './events.js';
import { falseFor, faultsOf, minutesOf, msOf } from './oracle.js';
import { disputesOf, pairsOf, sceneOf, setupNames, triples, type Scene } from './scenes.js';
import { OverlapWorld } from './world.js';

const TRIPLES = 300;
const LISTED_ABOVE_NS = 20n * NS_PER_MS;

export const allScenes = (seed = 1): readonly string[] => [
  ...setupNames.flatMap(pairsOf),
  ...triples(TRIPLES, seed),
  ...disputesOf('public'),
  ...disputesOf('monitors'),
];

export interface Summary {
  readonly worlds: number;
  /** Scenes that were false by more than 20 ms, with or without an excuse. */
  readonly falseScenes: string[];
  readonly slowerThanAnHour: string[];
  /** Scenes with an honest reference that needed a release. They are what the guard costs. */
  readonly honestWithRelease: string[];
  readonly faults: string[];
}

export function sweep(names: readonly string[], seed = 1): Summary {
  const summary: Summary = {
    worlds: names.length,
    falseScenes: [],
    slowerThanAnHour: [],
    honestWithRelease: [],
    faults: [],
  };
  for (const name of names) {
    const scene = sceneOf(name, seed);
    if (scene === null) throw new RangeError(`${name} is no scene`);
    const outcome = new OverlapWorld(scene).play();
    const { falseLooks, toSettleNs, toRecoverNs } = outcome;
    const worst = (rank: number): number =>
      Math.max(...falseLooks.map(({ errorsNs }) => msOf(errorsNs[rank] ?? 0n)));
    const minutes = minutesOf(falseFor(outcome, 1, LISTED_ABOVE_NS));
    if (minutes > 0)
      summary.falseScenes.push(
        `${name}: one site ${worst(0)} ms, a majority ${worst(1)} ms, ${minutes} minutes`,
      );
    if (toSettleNs > HOUR) summary.slowerThanAnHour.push(`${name}: ${minutesOf(toSettleNs)} minutes`);
    if (toRecoverNs !== null && scene.events.every(isHonest)) summary.honestWithRelease.push(name);
    summary.faults.push(...faultsOf(scene, outcome).map((fault) => `${name}: ${fault}`));
  }
  return summary;
}

class TracedWorld extends OverlapWorld {
  readonly #told = { tokyo: 0, osaka: 0, fukuoka: 0 };

  override step(ns: bigint): void {
    super.step(ns);
    for (const name of SITES) {
      const { events } = this.sites[name];
      for (const event of events.slice(this.#told[name])) {
        if (event.kind === 'transition') this.tell(`${name} is ${event.to}: ${event.reason}`);
        if (event.kind === 'anomaly') this.tell(`${name}: ${event.detail}`);
      }
      this.#told[name] = events.length;
    }
  }
}

/** What happens in the scene, and what each clock makes of it. */
export function trace(scene: Scene): string {
  const world = new TracedWorld(scene);
  world.play();
  return world.story.join('\n');
}
