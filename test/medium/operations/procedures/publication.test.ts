/** Tests repeated publications of evidence files into one folder, from current and outdated states of the log, and across recoveries. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { listFileName } from '#evidence/moment/list-file.js';
import { readIndex } from '#evidence/published/index-file.js';
import { checkPage } from '#verifier/pages/pages.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { evidenceFileOf, optIn } from '../../../support/evidence/coverage.js';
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
    'check.html',
    'evidence.index',
    'genesis',
    'lost.evidence',
    'lost.html',
    'metrics.txt',
    'of-another-taa.evidence',
  ]);
});

test('a withdrawal also removes what a killed run has left of the files', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  world.changeMind('evidence');
  await world.publish(directory);
  const list = listFileName(world.tsa.device, 500_000);
  rmSync(join(directory, 'tsa1.html'));
  for (const name of ['tsa1.html', 'tsa1.evidence', list, 'news.html'])
    writeFileSync(join(directory, `${name}.new`), '');

  world.changeMind('evidence');
  t.like(await world.publish(directory), { isComplete: true, removed: [{ name: 'tsa1' }] });
  t.deepEqual(readdirSync(directory), ['check.html', 'evidence.index', 'genesis', 'news.html.new']);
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
  t.deepEqual(readdirSync(directory), [
    'check.html',
    'evidence.index',
    'genesis',
    'metrics.txt',
    'tsa1.html',
  ]);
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

const listedIn = (directory: string) =>
  readIndex(readFileSync(join(directory, 'evidence.index')))?.tsas.map(({ name }) => name);

test('the folder gets the genesis, a page for all, and an index of the TSAs that have consented', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  const { tsa } = world;
  const silent = new AuditedDevice(undefined, undefined, tsa.keyed, 'without-consent');
  world.changeMind('evidence');
  t.like(await world.publish(directory), { isComplete: true });
  const { fingerprint } = hashGenesisFile(readFileSync(join(directory, 'genesis')));
  t.is(fingerprint, hashGenesisFile(tsa.genesisFile).fingerprint);
  const index = readFileSync(join(directory, 'evidence.index'));
  t.like(readIndex(index), { tsas: [{ name: 'tsa1', device: tsa.device, certificates: { length: 1 } }] });
  for (const file of [index, readFileSync(join(directory, 'check.html'))])
    t.false(file.includes(silent.name) || file.includes(silent.device));

  world.changeMind('evidence');
  await world.publish(directory);
  t.deepEqual(listedIn(directory), []);
});

test('the files of another TAA are neither replaced nor removed, and the run is not complete', async (t) => {
  const world = await PublishingWorld.start(t);
  const former = new AuditedDevice();
  const evidence = await evidenceFileOf(former);
  const page = Buffer.from(checkPage({ genesis: former.genesisFile, evidence }));
  const files = { 'tsa1.evidence': evidence, 'tsa1.html': page, genesis: former.genesisFile };
  for (const [name, bytes] of Object.entries(files)) {
    const directory = directoryFor(t);
    writeFileSync(join(directory, name), bytes);
    world.changeMind('evidence');
    t.like(
      await world.publish(directory),
      { isComplete: false, refused: [{ error: { exitCode: 6 } }] },
      name,
    );
    world.changeMind('evidence');
    t.like(await world.publish(directory), { isComplete: name === 'tsa1.html' }, name);
    t.deepEqual(readFileSync(join(directory, name)), Buffer.from(bytes), name);
    t.is(readdirSync(directory).includes('evidence.index'), name !== 'genesis');
  }
});

test('damaged files of our own TAA are replaced', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  world.changeMind('evidence');
  await world.publish(directory);
  const flipAt = (bytes: Buffer, at: number): Buffer => bytes.fill((bytes[at] ?? 0) ^ 1, at, at + 1);
  const damages: Record<string, (bytes: Buffer) => Buffer> = {
    'cut off': (bytes) => bytes.subarray(0, bytes.length >> 1),
    'a bit in the middle': (bytes) => flipAt(bytes, bytes.length >> 1),
    'a bit of a checkpoint, or the last bit': (bytes) => {
      const origin = bytes.lastIndexOf('/log\n');
      return flipAt(bytes, origin === -1 ? bytes.length - 2 : origin + 12);
    },
  };
  for (const [what, damage] of Object.entries(damages)) {
    const paths = ['tsa1.evidence', 'tsa1.html', 'genesis', 'evidence.index', 'check.html'].map((name) =>
      join(directory, name),
    );
    const damaged = paths.map((path) => damage(readFileSync(path)));
    for (const [i, path] of paths.entries()) writeFileSync(path, damaged[i] as Buffer);
    t.like(await world.publish(directory), { isComplete: true }, what);
    for (const [i, path] of paths.entries())
      t.notDeepEqual(readFileSync(path), damaged[i], `${what}: ${path}`);
  }
});

test('the pages of the web site and of taactl service page stay, whatever a TSA is named', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  optIn(new AuditedDevice(undefined, undefined, world.tsa.keyed, 'verify'));
  const files = {
    'verify.html': checkPage({ genesis: world.tsa.genesisFile }),
    'check.html': '<h1>Check your order</h1>',
    'evidence.index': 'our own list',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const { refused } = await world.publish(directory);
  t.deepEqual(
    refused.map(({ name }) => name),
    ['verify', 'evidence.index', 'check.html'],
  );
  for (const [name, text] of Object.entries(files)) t.is(readFileSync(join(directory, name), 'utf8'), text);
});

test('an unexpected error for one TSA ends neither the publication nor the withdrawal of the others', async (t) => {
  const world = await PublishingWorld.start(t);
  const directory = directoryFor(t);
  const { tsa } = world;
  const names = ['a-broken', 'b-sound', 'c-broken', 'd-sound'];
  const devices = names.map((name) => new AuditedDevice(undefined, undefined, tsa.keyed, name));
  for (const device of devices) optIn(device);
  for (const name of ['a-broken', 'c-broken']) mkdirSync(join(directory, `${name}.evidence`));
  const sorted = (results: readonly { name: string }[]) => results.map(({ name }) => name).sort();
  const first = await world.publish(directory);
  t.deepEqual(sorted(first.refused), ['a-broken', 'c-broken']);
  t.deepEqual(sorted(first.published), ['b-sound', 'd-sound']);
  t.deepEqual(listedIn(directory), ['b-sound', 'd-sound']);
  t.false(first.isComplete);

  for (const { device } of devices)
    tsa.order({ command: 'setCoverage', device, choice: 'private', reason: 'asked' });
  t.deepEqual(sorted((await world.publish(directory)).removed), ['b-sound', 'd-sound']);
  t.deepEqual(listedIn(directory), []);
});
