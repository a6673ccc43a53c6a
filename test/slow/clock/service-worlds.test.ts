/**
 * Tests that ordinary events in simulated clusters cause no needless clock outage, manual release or doubt. This is a short run of
 * `npm run clock-worlds -- --service N`.
 */

import { symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { missingRules } from '../../support/clock/overlaps/fixes.js';
import { allScenes, sweep } from '../../support/clock/overlaps/sweep.js';
import { eventNames, eventsOf, serviceWorld } from '../../support/clock/service/events.js';
import { missingFixes } from '../../support/clock/service/fixes.js';
import { alteredBuild, type Alteration } from '../../support/cluster/builds/altered-build.js';
import { runs } from '../../support/runs.js';

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, seed) => seed);

test('three sites stay true and in service through every event, alone and combined', (t) => {
  const drawn = seeds(runs(200, 4 * eventNames.length));
  t.deepEqual(
    drawn.flatMap((seed) => serviceWorld(seed) ?? []),
    [],
  );
  for (const name of eventNames) {
    const worlds = drawn.map(eventsOf).filter((events) => events.includes(name));
    t.true(worlds.some(({ length }) => length === 1) && worlds.some(({ length }) => length > 1), name);
  }
});

/** Each of these worlds has found a fault in the clock. */
const KEPT = [11, 19, 22, 27, 30, 33, 38, 41];

test('a jump among wrong addresses and changing routes is neither followed nor taken for a return', (t) => {
  const events = ['jump', 'wrongAddresses', 'routeChanges', 'temperature'] as const;
  t.deepEqual(
    KEPT.flatMap((seed) => serviceWorld(seed, events) ?? []),
    [],
  );
});

test('after two rounds of reboots and a power cut, the addresses still vote at once on a jump (seeds 81 and 171)', (t) => {
  t.deepEqual([serviceWorld(81), serviceWorld(171)], [null, null]);
});

const PARTS = ['src/base', 'src/clock', 'src/evidence', 'src/raft/core', 'test/support/clock'];
const MOST_WORLDS = 12;

function importAltered(
  t: ExecutionContext,
  alterations: readonly Alteration[],
  file: string,
): Promise<unknown> {
  const build = alteredBuild(alterations, PARTS);
  t.teardown(() => build.remove());
  symlinkSync(resolve('deploy'), join(build.directory, 'deploy'));
  return import(pathToFileURL(join(build.directory, 'dist/test/support/clock', file)).href);
}

for (const { without, alterations, event, fault } of missingFixes)
  test.serial(`the worlds find the fault of a clock without ${without}`, async (t) => {
    const altered = (await importAltered(t, alterations, 'service/events.js')) as {
      readonly serviceWorld: typeof serviceWorld;
    };
    const seed = seeds(MOST_WORLDS).find((each) => fault.test(altered.serviceWorld(each, [event]) ?? ''));
    t.not(seed, undefined);
    t.is(serviceWorld(seed ?? 0, [event]), null, 'the same world passes with the rule');
  });

for (const { without, alterations, scenes, fault } of missingRules)
  test.serial(`the sweep of overlapping events finds the fault of a clock without ${without}`, async (t) => {
    const altered = (await importAltered(t, alterations, 'overlaps/sweep.js')) as {
      readonly sweep: typeof sweep;
    };
    const found = allScenes().find(
      (name) => scenes.test(name) && fault.test(altered.sweep([name]).faults.join()),
    );
    t.not(found, undefined);
    t.deepEqual(sweep([found ?? '']).faults, [], 'the same scene passes with the rule');
  });
