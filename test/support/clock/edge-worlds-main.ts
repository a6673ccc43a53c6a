/**
 * Runs the clock simulations (worlds): `npm run clock-worlds -- [--checks N] [--from SEED] [--claimed PART] [--service N]`.
 *
 * By default two kinds run, each until N clock readings are checked (10^6 by default). *Edge* worlds stay just within the clock's
 * assumptions. *Mixed* worlds have faults of all kinds at once, and then break an assumption.
 *
 * - `--claimed PART` plants a bug: the clock allows for only that part of its oscillator's rate tolerance ρ. Edge worlds then run until a
 *   reading misses the true time.
 * - `--service N` instead runs N worlds of three sites, which must stay in service (./service/events.ts).
 * - `--overlaps TEXT` runs the scenarios of ./overlaps that have TEXT in their names, or all of them for `all`.
 * - `--scene NAME` runs one of those scenarios, and prints its trace.
 *
 * Prints one JSON line for each kind of world. The exit code is 1 if a guarantee of the clock failed, if a broken assumption was not
 * noticed, or if the planted bug survives 10^4 worlds. The field `alarms` counts clocks that stopped without need. That can happen because
 * a network path that reverses its whole asymmetry between two samples looks like a jump of the reference.
 */

import { CommandLine } from '../command-line.js';
import { edgeWorld, nothingYet, percentileOf } from './edge-worlds.js';
import { mixedWorld, nothingMixed } from './edge-worlds-mixed.js';
import { sceneOf } from './overlaps/scenes.js';
import { allScenes, sweep, trace } from './overlaps/sweep.js';
import { serviceWorld } from './service/events.js';

const MUTANT_WORLDS = 10_000;

const line = new CommandLine(
  'usage: npm run clock-worlds -- [--checks 1000000] [--from SEED] [--claimed PART] [--service WORLDS] [--overlaps all|TEXT] [--scene NAME]; PART is above 0, at most 1',
);
const { values } = line.read({
  options: {
    checks: { type: 'string', default: '1000000' },
    from: { type: 'string', default: '1' },
    service: { type: 'string' },
    overlaps: { type: 'string' },
    scene: { type: 'string' },
    claimed: { type: 'string', default: '1' },
  },
});
const checks = line.wholeNumber('checks', values.checks, 1);
const from = line.wholeNumber('from', values.from);
const claimed = line.number('claimed', values.claimed, (part) => part > 0 && part <= 1);
const isMutant = claimed < 1;

/** @returns whether all was as it must be */
function edge(): boolean {
  const outcome = nothingYet();
  let seed = from;
  while (isMutant ? outcome.outside === 0 && seed - from < MUTANT_WORLDS : outcome.checks < checks)
    edgeWorld(seed++, claimed, outcome);
  const { ratios, ...counts } = outcome;
  console.log(
    JSON.stringify({
      kind: 'edge',
      claimed,
      worlds: seed - from,
      ...counts,
      widthRatioP50: Number(percentileOf(ratios, 0.5).toFixed(3)),
      widthRatioP95: Number(percentileOf(ratios, 0.95).toFixed(3)),
    }),
  );
  return isMutant ? outcome.outside > 0 : outcome.outside + outcome.backward === 0;
}

/** @returns whether all was as it must be */
function mixed(): boolean {
  const outcome = nothingMixed();
  for (let seed = from; outcome.checks < checks; seed++) mixedWorld(seed, outcome);
  console.log(JSON.stringify({ kind: 'mixed', ...outcome }));
  return outcome.first === null;
}

/** @returns whether all was as it must be */
function service(worlds: number): boolean {
  const faults = Array.from({ length: worlds }, (_, at) => serviceWorld(from + at)).filter(
    (fault) => fault !== null,
  );
  console.log(JSON.stringify({ kind: 'service', worlds, faults }));
  return faults.length === 0;
}

/** @returns whether all was as it must be */
function overlaps(names: readonly string[]): boolean {
  const summary = sweep(names, from);
  console.log(JSON.stringify({ kind: 'overlaps', ...summary }, null, 2));
  return summary.faults.length === 0;
}

function isKept(): boolean {
  const { scene, overlaps: part } = values;
  if (scene !== undefined) {
    console.log(
      trace(
        sceneOf(scene, from) ?? line.refuse('--scene takes a name such as public,partition,300,jump1000'),
      ),
    );
    return overlaps([scene]);
  }
  if (part !== undefined) {
    const names = allScenes(from).filter((name) => part === 'all' || name.includes(part));
    return overlaps(names.length > 0 ? names : line.refuse(`no scene has "${part}" in its name`));
  }
  if (values.service !== undefined) return service(line.wholeNumber('service', values.service, 1));
  return edge() && (isMutant || mixed());
}

process.exitCode = isKept() ? 0 : 1;
