// `npm test` runs test/quick, and `npm run test:all` also test/slow. Both build first, report their progress, and end with the
// line "N passed, N failed, N skipped".
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { createInterface } from 'node:readline';
import { clearInterval, setInterval } from 'node:timers';
import { build } from './build.js';
import { readCommandLine, wrongUse } from './command-line.js';
import { filesOf, mayRunPartly, queuesFor, saveDurations } from './test-plan.js';

const usage = `usage: npm test [-- [--all | --rest] [--profile] [FILE …]]
  FILE       a source, such as test/quick/raft/core/log.test.ts
  --all      both tiers (or the named files), and every seed of the property tests; this is npm run test:all
  --rest     what --all adds to npm test: the slow tier, and the quick files that can skip a test or have more seeds
  --profile  print the seconds of each file, and keep the long ones in test/durations.json, so that they start first`;
const flag = { type: 'boolean' };
const { values, positionals: sources } = readCommandLine(usage, { all: flag, rest: flag, profile: flag });
const root = join(import.meta.dirname, '..');
const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.mjs');
const totals = { passed: 0, failed: 0, skipped: 0 };
const started = performance.now();
const runners = new Set();
const secondsSince = (begun) => ((performance.now() - begun) / 1000).toFixed(0);

const PROGRESS_INTERVAL_MS = 20_000;

/** The log output (figures) of these files is printed for passing tests, too. */
const figures = /- (.*› )?(slow-cluster-)?(scene|laboratory)[^›]* › /;

/** Runs ava on the files, prints each failed or skipped test as one block, and adds to the totals. */
function runGroup({ name, processes, concurrentTests }, files) {
  if (files.length === 0) return Promise.resolve();
  const begun = performance.now();
  // The timeout bounds the time without any result.
  const options = ['--tap', '--timeout', '30m', concurrentTests ? `--concurrency=${processes}` : '--serial'];
  const child = spawn(process.execPath, [ava, ...options, ...files], {
    cwd: root,
    // Keeps taactl's code cache out of the tester's home directory.
    env: { ...process.env, FORCE_COLOR: '0', XDG_CACHE_HOME: join(root, 'node_modules', '.cache') },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  runners.add(child);
  let counted = 0;
  let failed = 0;
  /** The result that is being read, with the lines that belong to it. */
  let piece = { lines: [], show: false, figures: false };
  const finish = () => {
    const { lines, show } = piece;
    if (lines.length > 0 && show) console.log(lines.join('\n'));
  };
  createInterface({ input: child.stdout }).on('line', (line) => {
    const result = /^(not )?ok \d+/.exec(line);
    if (/^ok \d+ - (.* › )?profile marker /.test(line)) return;
    if (result) {
      finish();
      counted += 1;
      const skipped = / # SKIP/.test(line);
      const inFailure = !skipped && result[1] !== undefined;
      if (skipped) totals.skipped += 1;
      else if (inFailure) failed += 1;
      else totals.passed += 1;
      const show = skipped || inFailure || Boolean(process.env.TAA_TEST_VERBOSE);
      piece = { lines: [line], show, figures: figures.test(line) || files.length === 1, inFailure };
    } else if (piece.inFailure) {
      piece.lines.push(line);
    } else if (/^#? *(Bail out|error|fatal)/i.test(line)) {
      console.log(line);
    } else if (piece.figures && line.startsWith('#   ')) {
      piece.lines.push(line);
      piece.show = true;
    }
  });
  return new Promise((resolve) => {
    child.on('close', (code) => {
      runners.delete(child);
      finish();
      totals.failed += failed;
      if (code !== 0 && failed === 0) {
        console.log(`# ${name}: the runner ended with ${code} although no test was reported as failed`);
        totals.failed += 1;
      }
      console.log(`# ${name}: ${counted} tests in ${secondsSince(begun)} s`);
      resolve();
    });
  });
}

/**
 * The kinds of test files; a file is of the first kind that matches. Most tests wait for a good part of their time, so there are
 * more processes than processors. Within a process one test runs at a time, so that none delays the timers of another.
 */
const kinds = [
  // These need every processor, so they run after the others. Beside them, the load alone would cause the elections that two of them count.
  { name: 'crowd', pattern: /\/crowd\.test\.ts$/, processes: 1, last: true },
  { name: 'flood', pattern: /^test\/slow\/ntp\//, processes: 1, last: true },
  { name: 'worlds', pattern: /^test\/slow\/simulation\/worlds\.test\.ts$/, processes: 1, last: true },
  { name: 'clusters', pattern: /^test\/\w+\/cluster\//, processes: 2, concurrentTests: true },
  // They run in virtual time and never wait, so one of them fills the time in which the others do.
  { name: 'simulations', pattern: /^test\/slow\/(simulation|raft)\//, processes: 1 },
  { name: 'slow units', pattern: /^test\/slow\//, processes: 1 },
  { name: 'units', pattern: /./, processes: 3 },
];

async function runFiles(files) {
  const run = (kind) => {
    const own = files.filter((file) => kinds.find(({ pattern }) => pattern.test(file)) === kind);
    // With --serial, ava also runs only one process at a time, so each of them needs an ava of its own.
    const queues = queuesFor(own, kind.concurrentTests ? 1 : kind.processes, values.profile);
    return Promise.all(queues.map((queue) => runGroup(kind, queue)));
  };
  await Promise.all(kinds.filter(({ last }) => !last).map(run));
  for (const kind of kinds.filter(({ last }) => last)) await run(kind);
}

function reportProfile(path) {
  const [wall, cpu] = [new Map(), new Map()];
  for (const line of readFileSync(path, 'utf8').trim().split('\n')) {
    const [file, wallSeconds, cpuSeconds] = JSON.parse(line);
    wall.set(file, (wall.get(file) ?? 0) + wallSeconds);
    cpu.set(file, (cpu.get(file) ?? 0) + cpuSeconds);
  }
  const column = (seconds) => seconds.toFixed(1).padStart(8);
  console.log('#  seconds     CPU  file');
  for (const [file, seconds] of [...wall].sort((a, b) => b[1] - a[1]))
    console.log(`# ${column(seconds)}${column(cpu.get(file))}  ${file}`);
  saveDurations(wall);
}

const missing = sources.find((path) => !existsSync(join(root, path)));
if (missing !== undefined) wrongUse(usage, `there is no ${missing}`);
// npm may end while this compiles.
const parent = process.ppid;
build();
const { whenNpmEnds } = await import('../dist/src/lab/npm-watch.js');
const interrupted = () => {
  for (const child of runners) child.kill();
  process.exit(130);
};
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupted);
whenNpmEnds(interrupted, parent);
// Each Node process would read this file at its start, for about 45 ms. The tested programs trust only what they are given.
if (process.env.NODE_EXTRA_CA_CERTS) process.env.TAA_TEST_EXTRA_CA_CERTS = process.env.NODE_EXTRA_CA_CERTS;
delete process.env.NODE_EXTRA_CA_CERTS;
if (values.all || values.rest) process.env.TAA_TEST_FULL = '1';
// A test that fails or is interrupted may leave files behind, so the run has a temporary directory of its own.
const temporary = mkdtempSync(join(tmpdir(), 'taa-'));
// Some tests run programs under other accounts.
chmodSync(temporary, 0o1777);
process.env.TMPDIR = temporary;
process.on('exit', () => rmSync(temporary, { recursive: true, force: true, maxRetries: 5 }));
if (values.profile) process.env.TAA_TEST_PROFILE = join(temporary, 'profile');
const progress = setInterval(
  () => console.log(`# after ${secondsSince(started)} s: ${totals.passed} tests have passed`),
  PROGRESS_INTERVAL_MS,
);
if (sources.length > 0) {
  await runFiles(sources.map((path) => posix.normalize(path)));
} else {
  await runFiles(filesOf('quick').filter((file) => !values.rest || mayRunPartly(file)));
  if (values.all || values.rest) await runFiles(filesOf('slow'));
}
clearInterval(progress);
if (values.profile) reportProfile(process.env.TAA_TEST_PROFILE);
console.log(`# all: ${secondsSince(started)} s`);
console.log(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
process.exitCode = totals.failed > 0 ? 1 : 0;
