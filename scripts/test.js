// `npm test [-- FILE …]` runs test/quick, and `npm run test:all` also test/slow. Both build first, report their progress, and end
// with the line "N passed, N failed, N skipped".
// Clusters of real processes run beside the other tests, the longest first (ava.config.js). A crowd of TSAs
// and the campaign of simulated worlds need every processor, so they run last, one after the other.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { createInterface } from 'node:readline';
import { clearInterval, setInterval } from 'node:timers';
import { build } from './build.js';
import { readCommandLine, wrongUse } from './command-line.js';

const usage =
  'usage: npm test [-- FILE …], or npm run test:all; FILE is a source, such as test/quick/raft/log.test.ts';
const { values, positionals: sources } = readCommandLine(usage, { all: { type: 'boolean' } });
const root = join(import.meta.dirname, '..');
const compiled = join(root, 'dist', 'test');
const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.mjs');
const totals = { passed: 0, failed: 0, skipped: 0 };
const started = performance.now();
const runners = new Set();
const secondsSince = (begun) => ((performance.now() - begun) / 1000).toFixed(0);

const PROGRESS_INTERVAL_MS = 20_000;
/** Test files that share one process. More would save little, and leave one long process running alone at the end. */
const FILES_PER_PROCESS = 12;

/** The log output (figures) of these files is printed for passing tests, too. */
const figures = /- (.*› )?(scene|laboratory)[^›]* › /;

/** Runs ava on the files, prints each failed or skipped test as one block, and adds to the totals. */
function runGroup(name, files, options) {
  if (files.length === 0) return Promise.resolve();
  const begun = performance.now();
  const child = spawn(process.execPath, [ava, '--tap', ...options, ...files], {
    cwd: root,
    // taactl keeps its compiled code there, and not in the home of whoever tests.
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

/** The compiled test files of a tier. They are found by their sources, because dist/ keeps the leftovers of earlier builds. */
const filesOf = (tier) =>
  readdirSync(join(root, 'test', tier), { recursive: true })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => join(compiled, tier, name.replace(/\.ts$/, '.js')))
    .sort();

/** Process handlers and hooks would affect all tests in the process, so a file with any of them gets a process of its own. */
const needsOwnProcess = /\bprocess\.on\(|\btest\.(serial\.)?(before|after)/;

/** Starting a process takes more processor time than most test files need, so the files of a folder share processes. */
function shareProcesses(files) {
  const folder = join(compiled, 'shared');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const own = files.filter((path) => needsOwnProcess.test(readFileSync(path, 'utf8')));
  const byFolder = new Map();
  for (const path of files.filter((path) => !own.includes(path))) {
    const name = relative(compiled, dirname(path)).replaceAll(sep, '-');
    byFolder.set(name, [...(byFolder.get(name) ?? []), path]);
  }
  const shared = [];
  for (const [name, paths] of byFolder) {
    for (let part = 1; paths.length > 0; part++) {
      const imports = paths
        .splice(0, FILES_PER_PROCESS)
        .map((path) => `import '${relative(folder, path).replaceAll(sep, '/')}';\n`);
      shared.push(join(folder, `${name}-${part}.test.js`));
      writeFileSync(shared.at(-1), imports.join(''));
    }
  }
  return [...shared, ...own];
}

/** Processes at a time. The slow tier is mostly clusters, each of which is several processes already. */
const concurrency = {
  quick: { clusters: 1, units: 3 },
  slow: { clusters: 2, units: 1 },
  named: { clusters: 2, units: 2 },
};

async function runTier(tier, files) {
  const crowd = files.filter((path) => /cluster.crowd\.test\.js$/.test(path));
  const worlds = files.filter((path) => /simulation.worlds\.test\.js$/.test(path));
  const clusters = files.filter((path) => dirname(path).endsWith(`${sep}cluster`) && !crowd.includes(path));
  const units = files.filter((path) => ![crowd, clusters, worlds].some((group) => group.includes(path)));
  // The timeout bounds the time without any result.
  const options = (processes) => ['--concurrency', String(processes), '--timeout', '30m'];
  await Promise.all([
    runGroup(`${tier} clusters`, clusters, options(concurrency[tier].clusters)),
    // Within a process one test runs at a time, so that none delays the timers of another.
    runGroup(`${tier} units`, tier === 'named' ? units : shareProcesses(units), [
      ...options(concurrency[tier].units),
      '--serial',
    ]),
  ]);
  await runGroup('crowd', crowd, options(1));
  await runGroup('simulated worlds', worlds, options(1));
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
const named = sources.map((path) => join(root, 'dist', path.replace(/\.ts$/, '.js')));
const progress = setInterval(
  () => console.log(`# after ${secondsSince(started)} s: ${totals.passed} tests have passed`),
  PROGRESS_INTERVAL_MS,
);
if (named.length > 0) await runTier('named', named);
else for (const tier of values.all ? ['quick', 'slow'] : ['quick']) await runTier(tier, filesOf(tier));
clearInterval(progress);
console.log(`# all: ${secondsSince(started)} s`);
console.log(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
process.exitCode = totals.failed > 0 ? 1 : 0;
