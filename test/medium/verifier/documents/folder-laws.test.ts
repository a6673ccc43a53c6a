/**
 * Tests the five laws of the threat model with `taactl check`, on generated folders whose truth is known.
 * `FOLDER_SEEDS=1-500` chooses other seeds. A violation is reported with the smallest scene that has one.
 */

import test, { type ExecutionContext } from 'ava';
import { lazily } from '../../../support/evidence/openssl-ca.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';
import { runs, sampled } from '../../../support/runs.js';
import type { HasTeardown } from '../../../support/teardown.js';
import { Workshop, type Folder } from '../../../support/verifier/folders/contents.js';
import {
  harmedDocuments,
  improvedTokens,
  lostPeriods,
  wrongDates,
} from '../../../support/verifier/folders/laws.js';
import { equipReaders, has, type Check } from '../../../support/verifier/folders/readers.js';
import {
  bytesIn,
  describe,
  generateScene,
  shrink,
  type Scene,
} from '../../../support/verifier/folders/scene.js';
import { days } from '../../../support/verifier/folders/timeline.js';
import { countWork, crowds, excessiveGrowth } from '../../../support/verifier/folders/work.js';
import { makeWorld } from '../../../support/verifier/folders/world.js';

const law = hasOpenssl ? test.serial : needs('openssl', test.serial.skip);

const [first = 1, last = first] = (process.env['FOLDER_SEEDS'] ?? `1-${runs(330, 8)}`).split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);

const teardowns = new AsyncDisposableStack();

test.after.always(() => teardowns.disposeAsync());

const prepared = lazily(async () => {
  const file: HasTeardown = { teardown: (task) => teardowns.defer(task) };
  const world = await makeWorld(file);
  const scenes = [];
  for (const seed of seeds) {
    const lean = await generateScene(world, seed, { leavesOut: true });
    scenes.push({ seed, full: await generateScene(world, seed), lean });
  }
  return { world, scenes, check: await equipReaders(file, world) };
});

function setUp(t: ExecutionContext) {
  t.timeout(3_600_000);
  return prepared();
}

const report = (seed: number, violations: readonly string[], scene: Scene): string =>
  [`seed ${seed}`, ...violations, ...describe(scene)].join('\n  ').replaceAll('\0', '␀');

type Law = (check: Check, scene: Scene) => Promise<readonly string[]>;

async function assertLaw(t: ExecutionContext, violationsIn: Law, variant: 'full' | 'lean'): Promise<void> {
  const { scenes, check } = await setUp(t);
  const isFaulty = async (scene: Scene): Promise<boolean> => (await violationsIn(check, scene)).length > 0;
  const reports: string[] = [];
  for (const { seed, [variant]: scene } of scenes) {
    if (!(await isFaulty(scene))) continue;
    const smallest = await shrink(scene, isFaulty);
    reports.push(report(seed, await violationsIn(check, smallest), smallest));
  }
  t.is(reports.join('\n'), '');
}

law('a good document’s bytes existed at its date', async (t) => {
  await assertLaw(t, wrongDates, 'full');
  await assertLaw(t, wrongDates, 'lean');
});

law('no stamp, signature or copy from another folder fails a good document, or warns about it', (t) =>
  assertLaw(t, harmedDocuments, 'full'),
);

law('no file from another folder takes a document out of the period of its stamp', (t) =>
  assertLaw(t, lostPeriods, 'full'),
);

law('leaving out evidence, certificates or CRLs improves no token’s answer', async (t) => {
  const { scenes, check } = await setUp(t);
  const reports: string[] = [];
  for (const { seed, full, lean } of scenes.filter(({ full }) => has(full.reader, 'crl'))) {
    const violations = await improvedTokens(check, full, lean);
    if (violations.length > 0) reports.push(report(seed, violations, full));
  }
  t.is(reports.join('\n'), '');
});

const FEW = 8;

law('ten times the files, copies or namesakes cost at most twelve times the counted work', async (t) => {
  const { world, check } = await setUp(t);
  const workFor = (folder: Folder) =>
    countWork(() => check('an evidence file, roots and CRLs', bytesIn(folder), { period: days.stamped }));
  const shop = new Workshop(world);
  const fixed = await workFor({});
  const reports: string[] = [];
  for (const [name, crowd] of sampled(Object.entries(crowds), 3, 2)) {
    const small = await workFor(crowd(shop, FEW));
    const large = await workFor(crowd(shop, 10 * FEW));
    reports.push(...excessiveGrowth(fixed, small, large, 10 * FEW).map((growth) => `${name}: ${growth}`));
  }
  t.deepEqual(reports, []);
});
