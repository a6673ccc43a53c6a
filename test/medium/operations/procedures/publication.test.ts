/** Sequences of publications from current and old states, and across recoveries. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { optIn } from '../../../support/evidence/coverage.js';
import { checkPublications } from '../../../support/operations/publication/oracle.js';
import { PublishingWorld } from '../../../support/operations/publication/world.js';
import { runs } from '../../../support/runs.js';

/** It has every kind of run. */
const FIRST_SEED = 14;

test('only a withdrawal in a current log removes published files, and an old state rewrites no page', async (t) => {
  t.timeout(600_000);
  const kinds = new Set<string>();
  for (let seed = FIRST_SEED; seed < FIRST_SEED + runs(40, 1); seed++) {
    const { faults, seen } = await checkPublications(t, seed);
    t.deepEqual(faults, []);
    for (const kind of seen) kinds.add(kind);
  }
  t.deepEqual([...kinds].sort(), [
    'evidence removed',
    'files of tsa1 are kept but',
    'lacks',
    'later repeated',
    'lists of tsa1 are kept but',
    'lists removed',
  ]);
});

test('the files of a TSA that is no longer registered follow its consent', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  const { tsa } = world;
  const optedIn = (name: string): string => {
    const other = new AuditedDevice(undefined, undefined, tsa.keyed, name);
    optIn(other);
    return other.device;
  };
  const device = optedIn('withdrawn');
  await world.publish(directory);
  const backup = world.current;
  optedIn('lost');
  await world.publish(directory);
  world.recoverFrom(backup);
  tsa.order({
    command: 'releaseHeld',
    recoveredAt: taiNs(tsa.cluster.now),
    devices: [device],
    staff: activeStaff(tsa.cluster.stateMachine.people()),
    reason: 'checked',
  });
  tsa.order({ command: 'setCoverage', device, choice: 'private', reason: 'asked' });
  tsa.order({ command: 'deregisterClient', device, reason: 'never used' });
  writeFileSync(join(directory, 'of-another-taa.evidence'), 'does not verify');
  const { removed, refused } = await world.publish(directory);
  t.deepEqual(removed, [{ name: 'withdrawn', files: 'evidence' }]);
  t.deepEqual(
    refused.map(({ name }) => name),
    ['lost'],
  );
  t.like(refused[0]?.error, { code: 'EVIDENCE_KEPT', exitCode: 6 });
  t.deepEqual(readdirSync(directory), [
    'lost.evidence',
    'lost.html',
    'metrics.txt',
    'of-another-taa.evidence',
  ]);
});

test('a publication neither replaces nor removes the files of the web site that shares its folder', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  const page = join(directory, 'tsa1.html');
  const metrics = join(directory, 'metrics.txt');
  const own = '<h1>Our company</h1>';
  for (const file of [page, metrics]) writeFileSync(file, own);
  t.like(await world.publish(directory), { isComplete: true });

  world.changeMind('evidence');
  t.like(await world.publish(directory), {
    isComplete: false,
    refused: [{ error: { code: 'EVIDENCE_KEPT' } }],
  });
  t.true(readdirSync(directory).includes('tsa1.evidence'), 'a new doubt still gets out');

  world.changeMind('evidence');
  t.like(await world.publish(directory), { isComplete: true, removed: [{ name: 'tsa1' }] });
  t.deepEqual(readdirSync(directory), ['metrics.txt', 'tsa1.html']);
  t.is(readFileSync(page, 'utf8'), own);

  world.changeMind('evidence');
  rmSync(page);
  await t.throwsAsync(world.publish(directory), { code: 'EVIDENCE_KEPT', message: /metrics\.txt is kept/ });
  t.is(readFileSync(metrics, 'utf8'), own);
  rmSync(metrics);
  for (const run of ['first', 'repeated']) t.like(await world.publish(directory), { isComplete: true }, run);
});

test('a TSA that was enrolled before the cluster had a time is published like any other', async (t) => {
  const publish = async (isEnrolledAtZero: boolean) => {
    const world = await PublishingWorld.start(t, { isEnrolledAtZero });
    if (!isEnrolledAtZero) world.changeMind('evidence');
    world.changeMind('lists');
    const { published, isComplete } = await world.publish(directoryFor(t));
    return {
      isComplete,
      tsas: published.map(({ name, newLists, isOverdue }) => ({ name, newLists, isOverdue })),
    };
  };
  const usual = await publish(false);
  t.true(usual.isComplete && usual.tsas.some(({ newLists }) => newLists > 0));
  t.deepEqual(await publish(true), usual);
});
