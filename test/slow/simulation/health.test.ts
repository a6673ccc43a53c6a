/** Compares the health that simulated nodes report with the service that their TSAs get. `HEALTH_SEEDS=FIRST-LAST` runs other seeds. */

import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { ServiceMonitor } from '#node/runtime/monitors/service.js';
import { Sessions } from '#node/core/sessions/sessions.js';
import { runs } from '../../support/runs.js';
import { runChurnWorld, runHealthWorld } from '../../support/simulation/health/world.js';

/** In world 19, the volumes of two nodes stutter. In world 42, two nodes have lost their reference, and cannot compare their clocks. */
const KEPT_SEEDS = [19, 42];
const range = process.env['HEALTH_SEEDS'];
const [first = 1, last = first] = (range ?? `1-${runs(12, 4)}`).split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);

for (const seed of range === undefined ? [...seeds, ...KEPT_SEEDS] : seeds)
  test.serial(
    `in health world ${seed}, ready nodes serve, spare sites may stop, and findings end`,
    async (t) => {
      // Lets the last result be reported, which restarts the runner's timeout.
      await setImmediate();
      t.notThrows(() => runHealthWorld(seed, first === last ? t.log : undefined));
    },
  );

if (range === undefined) {
  for (let seed = 1; seed <= runs(10); seed += 1)
    test.serial(`in sound world ${seed}, TSAs that come and go raise no finding`, async (t) => {
      await setImmediate();
      t.true(runChurnWorld(seed) > 0);
    });

  for (const [rule, bug, seed, { prototype }, member, replacement] of [
    [
      'OutageIsReported',
      'a loss of service is no finding',
      3,
      FindingBoard,
      'notify',
      { value: () => undefined },
    ],
    [
      'SiteMayFail',
      'a site counts although no TSA reaches it',
      3,
      ServiceMonitor,
      'unreachable',
      { get: () => [] },
    ],
    [
      'ReadyServes',
      'any step counts as progress',
      19,
      Sessions,
      'progress',
      { get: () => ({ isWaiting: false, position: 0 }) },
    ],
  ] as const)
    test.serial(`${rule} fires if ${bug}`, async (t) => {
      await setImmediate();
      const original = Object.getOwnPropertyDescriptor(prototype, member) as PropertyDescriptor;
      t.teardown(() => void Object.defineProperty(prototype, member, original));
      Object.defineProperty(prototype, member, replacement);
      t.like(
        t.throws(() => runHealthWorld(seed)),
        { invariant: rule },
      );
    });
}
