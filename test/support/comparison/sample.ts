/**
 * Lists the seeds that `npm run compare` takes without options. test/medium/comparison/sample.test.ts checks that they exercise every rule of the
 * verifier, and every set-up and event of a generated month. `npm run compare -- --find NAME` finds a seed for a new rule or event.
 */

import { generateHistory } from './histories.js';
import { outlineOfMonth } from './months.js';
import type { Program } from './program.js';
import { ruleNames, rulesMetBy } from './rules-met.js';

export const seedsFrom = (first: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, place) => first + place);

/** Each comment names what the seed was chosen for. */
const CHOSEN_HISTORIES = [
  1304, // a forged token that would get a Yes
  2367, // a forged token of a pair
  1018, // a recovery
  175, // a stolen key of the device
  9081, // a stolen unit, and a token on record
  977, // a partner that acknowledges its stop
  151, // a partner that is audited by token
  824, // a partner that leaves
  472, // units that change just after the token
  30, // a closing, and a token without a record
  676, // a closing, and a token on record
  331, // a No about a pair
  32, // a No that only the log shows
  1301, // a recovery, and a stop that may have ended
];

export const SAMPLE = {
  histories: [...CHOSEN_HISTORIES, ...seedsFrom(1, 24)],
  worlds: seedsFrom(1, 6),
  /** Month 95 has only a drill, and is green. Month 249 has only a real stop of three minutes, and is red. */
  months: [95, 249, 32, 548, 558, 1309, 1345],
  /** The readers have roots and CRLs, a log, two TAAs, a file and a log, an old node, and a file. */
  folders: [1, 5, 6, 8, 10, 11],
} as const;

/** @returns the first of the seeds whose history meets the rule of this name, or whose month has this set-up or event */
export async function findSeed(
  program: Program,
  name: string,
  seeds: readonly number[],
): Promise<number | undefined> {
  if (!ruleNames.includes(name))
    return seeds.find((seed) => outlineOfMonth(seed).some((one) => one === name));
  for (const seed of seeds) {
    const met = await rulesMetBy(program, await generateHistory(seed, [program]), new Set([name]));
    if (met.has(name)) return seed;
  }
  return undefined;
}
