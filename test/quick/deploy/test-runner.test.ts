/** Tests that the test runner skips no test file, and that the incremental build misses no edited file. */

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

interface Job {
  readonly files: readonly string[];
  readonly size: number;
  readonly hasCluster: boolean;
  readonly isChain: boolean;
}

interface Plan {
  readonly selections: Record<'quick' | 'core' | 'rest' | 'seeds', () => string[]>;
  readonly jobsFor: (files: readonly string[]) => Job[];
  readonly usesPrograms: (file: string) => boolean;
  readonly shardOf: (jobs: readonly Job[], index: number, count: number) => Job[];
}

const root = findPackageRoot();
const load = async <Module>(path: string) => (await import(pathToFileURL(path).href)) as Module;
const plan = () => load<Plan>(join(root, 'scripts', 'test', 'plan.js'));

test('the core and the rest together hold every medium and slow test file once', async (t) => {
  const { selections } = await plan();
  const onDisk = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /^(medium|slow)\b.*\.test\.ts$/.test(name))
    .map((name) => `test/${name.replaceAll('\\', '/')}`);
  const selected = [...selections.core(), ...selections.rest()].filter(
    (file) => !file.startsWith('test/quick/'),
  );
  t.deepEqual(selected.sort(), onDisk.sort());
});

test('the run with every seed takes a file whose sample a helper draws, and no file without seeds', async (t) => {
  const files = (await plan()).selections.seeds();
  t.true(files.includes('test/slow/raft/simulation.test.ts'));
  t.true(files.includes('test/medium/evidence/adding-up/subsets.test.ts'));
  t.false(files.includes('test/quick/base/loopback.test.ts'));
});

test('every promise in the table of promises.md names a test that .ci/run runs', async (t) => {
  const { selections } = await plan();
  const run = [...selections.quick(), ...selections.core()];
  const table = readFileSync(join(root, 'docs/internals/promises.md'), 'utf8');
  const rows = table.split('\n').filter((line) => line.includes('.test.ts)'));
  t.true(rows.length > 30);
  t.deepEqual(
    rows.filter((row) => !run.some((file) => row.includes(`${file})`))),
    [],
  );
});

test('four shards run every file once, and none gets a third of the work', async (t) => {
  const { selections, jobsFor, shardOf } = await plan();
  const jobs = jobsFor(selections.rest());
  const shards = [1, 2, 3, 4].map((index) => shardOf(jobs, index, 4));
  const sizeOf = (some: readonly Job[]) => some.reduce((sum, { size }) => sum + size, 0);
  t.deepEqual(
    shards
      .flat()
      .flatMap(({ files }) => files)
      .sort(),
    selections.rest().sort(),
  );
  t.true(Math.max(...shards.map(sizeOf)) < sizeOf(jobs) / 3);
});

test('a slow file that starts a cluster counts as one, in whatever folder it lies', async (t) => {
  const { jobsFor } = await plan();
  const hasCluster = (path: string) => jobsFor([`test/slow/${path}.test.ts`])[0]?.hasCluster;
  t.deepEqual(['clock/ntp-server/chrony', 'cluster/first-use/readme', 'raft/simulation'].map(hasCluster), [
    true,
    true,
    false,
  ]);
});

test('a file whose tests build on each other stops at a failure, and takes no other file with it', async (t) => {
  const { jobsFor } = await plan();
  const files = ['joining', 'completion', 'examples'].map((name) => `test/slow/taactl/${name}.test.ts`);
  const jobs = jobsFor(files);
  t.deepEqual(jobs.find(({ isChain }) => isChain)?.files, files.slice(0, 1));
  t.deepEqual(jobs.find(({ isChain }) => !isChain)?.files, files.slice(1));
});

test('a wrong shard, or options that contradict each other, are refused before anything runs', (t) => {
  const refusalOf = (...words: string[]) => {
    const { status, stderr } = spawnSync(process.execPath, [join(root, 'scripts', 'test.js'), ...words], {
      encoding: 'utf8',
    });
    return `${status} ${stderr.split('\n')[0]}`;
  };
  t.is(refusalOf('--shard', '5/4'), '2 --shard takes I/N with I from 1 to N, such as 2/4, and not 5/4');
  t.is(refusalOf('--core', '--rest'), '2 give either --core or --rest');
  for (const path of ['cmd/shared', 'README.md', 'test/support/runs.ts'])
    t.is(refusalOf(path), `2 no area of test/quick or test/medium belongs to ${path}; name the tests`);
  t.is(refusalOf('--watch'), '2 name the files or folders that --watch is to run');
});

test('a source leads to the quick and medium tests of its area', async (t) => {
  const { testFoldersOf } = await load<{ testFoldersOf: (path: string) => string[] | null }>(
    join(root, 'scripts', 'test', 'plan.js'),
  );
  t.deepEqual(testFoldersOf('./src/raft/core/log.ts'), ['test/quick/raft', 'test/medium/raft']);
  t.deepEqual(testFoldersOf('cmd/taactl.ts'), ['test/quick/taactl', 'test/medium/taactl']);
  t.deepEqual(testFoldersOf('cmd/taa-agent/'), ['test/quick/agent', 'test/medium/agent']);
  t.is(testFoldersOf('test/quick/raft'), null);
});

test('an edited file counts as changed, also one that was moved into place with an old date', async (t) => {
  const checkout = directoryFor(t);
  const at = (path: string) => join(checkout, path);
  cpSync(join(root, 'scripts', 'changed-files.js'), at('scripts/changed-files.mjs'));
  const { changedSince } = await load<{ changedSince: (ms: number, paths: string[]) => string[] }>(
    at('scripts/changed-files.mjs'),
  );
  mkdirSync(at('src/deep'), { recursive: true });
  for (const name of ['src/same.ts', 'src/edited.ts', 'old.ts']) writeFileSync(at(name), '');
  utimesSync(at('old.ts'), 1, 1);
  // The file system's own clock separates before from after, however coarse that clock is.
  const now = () => (writeFileSync(at('now'), 'x'), statSync(at('now')).ctimeMs);
  const before = now();
  while (now() === before) await delay(1);
  const built = now();
  writeFileSync(at('src/edited.ts'), 'x');
  renameSync(at('old.ts'), at('src/deep/moved.ts'));
  t.deepEqual(changedSince(built, ['src', 'missing']).sort(), [
    'src/deep',
    'src/deep/moved.ts',
    'src/edited.ts',
  ]);
});

test('a unit test waits for no program, and a test that starts one does', async (t) => {
  const { usesPrograms } = await plan();
  const files = ['raft/core/log', 'cluster/failover'].map((name) => `test/quick/${name}.test.ts`);
  t.deepEqual(files.map(usesPrograms), [false, true]);
});

test('compiling only the modules keeps current programs, and removes outdated ones', async (t) => {
  const checkout = directoryFor(t);
  const at = (path: string) => join(checkout, path);
  for (const path of ['scripts', 'package.json', 'package-lock.json'])
    cpSync(join(root, path), at(path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), at('node_modules'), 'junction');
  mkdirSync(at('dist/cmd'), { recursive: true });
  const stampAt = (name: string, seconds: number) => {
    writeFileSync(at(`dist/${name}`), '');
    utimesSync(at(`dist/${name}`), seconds, seconds);
  };
  const { compileModules } = await load<{ compileModules: () => void }>(at('scripts/build.js'));
  const program = at('dist/cmd/taactl-joined.cjs');
  const tomorrow = Date.now() / 1000 + 86_400;
  writeFileSync(program, '');
  stampAt('.emitted', tomorrow);
  stampAt('.bundled', tomorrow);
  compileModules();
  t.true(existsSync(program));
  stampAt('.bundled', 1);
  compileModules();
  t.false(existsSync(program));
});
