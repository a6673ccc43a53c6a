/**
 * Lists the scenarios of overlapping clock faults. A name defines its scenario: in `public,partition,300,jump1000`, the jump comes 300 s
 * after the partition.
 */

import { createHash } from 'node:crypto';
import { profiles } from '#clock/core/profile.js';
import type { Site } from '../distant-site.js';
import { Random } from '../random.js';
import { eventNames, pairedEventNames, type EventName } from './events.js';

export const setups = {
  public: {},
  monitors: { monitors: ['a', 'b'], operators: { a: 'A', b: 'B' } },
  standards: { standardPpb: 100n, standardSlowdown: 6n },
  leased: { profile: profiles.leased, addresses: ['192.0.2.1', '192.0.2.2'] },
} satisfies Record<string, Partial<Site>>;

export type SetupName = keyof typeof setups;
export const setupNames = Object.keys(setups) as readonly SetupName[];

const GAPS_S = [12, 120, 300, 3600];

export interface Scene {
  readonly name: string;
  readonly setup: SetupName;
  readonly events: readonly EventName[];
  /** Between each event and the next. */
  readonly gapsS: readonly number[];
  readonly seed: number;
}

/** @param seed another one gives the same events with other sites, directions and delays @returns null if the name is no scene's */
export function sceneOf(name: string, seed = 1): Scene | null {
  const [first, ...words] = name.split(',');
  const setup = setupNames.find((each) => each === first);
  const events = words.flatMap((word, at) => eventNames.filter((each) => at % 2 === 0 && each === word));
  const gapsS = words.filter((word, at) => at % 2 === 1 && /^\d{1,5}$/.test(word)).map(Number);
  if (setup === undefined || words.length !== 2 * events.length - 1 || gapsS.length !== events.length - 1)
    return null;
  return {
    name,
    setup,
    events,
    gapsS,
    seed: createHash('sha256').update(`${name},${seed}`).digest().readUInt32BE(),
  };
}

/** Every ordered pair at every gap. */
export const pairsOf = (setup: SetupName): readonly string[] =>
  pairedEventNames.flatMap((a) =>
    pairedEventNames.flatMap((b) => GAPS_S.map((gap) => [setup, a, gap, b].join())),
  );

const PAUSES = ['pause60', 'pause150', 'leap150'] as const;
const FALSE_REFERENCES = ['jump25', 'jump60', 'jump150', 'jump1000', 'drift', 'halfWrong'] as const;
/** Before the next sample, during the acquisition that follows a dispute, just after it, and after the next poll. */
const DISPUTE_GAPS_S = [2, 45, 100, 400];

/** A site is lost. Ten minutes later a second site is paused and the reference turns false, in either order. */
export function disputesOf(setup: SetupName): readonly string[] {
  const faults = PAUSES.flatMap((pause) =>
    FALSE_REFERENCES.flatMap((reference) =>
      DISPUTE_GAPS_S.flatMap((gap) => [
        [pause, gap, reference],
        [reference, gap, pause],
      ]),
    ),
  );
  return (['lostSite', 'longStop'] as const).flatMap((loss) =>
    faults.map((rest) => [setup, loss, 600, ...rest].join()),
  );
}

export function triples(count: number, seed = 1): readonly string[] {
  const random = new Random(seed);
  const event = (): string => random.pick(pairedEventNames);
  // As many gaps of 10 to 60 s as of 10 to 60 minutes.
  const gap = (): number => Math.round(10 * 360 ** random.unit());
  return Array.from({ length: count }, () =>
    [random.pick(setupNames), event(), gap(), event(), gap(), event()].join(),
  );
}
