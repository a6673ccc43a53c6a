// `npm test [-- FILE …]`: builds, runs every test and ends with the line "N passed, N failed, N skipped".
// Three groups run side by side: clusters of real processes, two at a time, the longest first (ava.config.js); other tests that
// wait for something, one at a time; and, at low priority, tests that only compute. At the end a crowd of TSAs and then 1,000
// simulated worlds get all processors: beside the crowd, a process of another test needs seconds for what takes a tenth of one.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join, relative, sep } from 'node:path';
import { createInterface } from 'node:readline';
import { build } from './build.js';
import { readCommandLine, wrongUse } from './command-line.js';

const usage = 'usage: npm test [-- FILE …]; FILE is a source, such as test/raft/log.test.ts';
const { positionals: sources } = readCommandLine(usage);
const root = join(import.meta.dirname, '..');
const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.mjs');
const totals = { passed: 0, failed: 0, skipped: 0 };
const started = performance.now();
const runners = new Set();
const secondsSince = (begun) => ((performance.now() - begun) / 1000).toFixed(1);

/** The log output (figures) of these files is printed for passing tests, too. */
const figures = /- (.*› )?(scene|laboratory)[^›]* › /;

/** Runs ava on the files, prints each failed or skipped test as one block, and adds to the totals. */
function runGroup(name, files, options, { inTheGaps = false } = {}) {
  if (files.length === 0) return Promise.resolve();
  const begun = performance.now();
  const child = spawn(process.execPath, [ava, '--tap', ...options, ...files], {
    cwd: root,
    // taactl keeps its compiled code there, and not in the home of whoever tests.
    env: { ...process.env, FORCE_COLOR: '0', XDG_CACHE_HOME: join(root, 'node_modules', '.cache') },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  runners.add(child);
  if (inTheGaps && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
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

function testFiles(folder) {
  return (
    readdirSync(folder, { recursive: true })
      .filter((name) => name.endsWith('.test.js'))
      .map((name) => join(folder, name))
      // A file whose source is gone is a leftover of an earlier build.
      .filter((path) => existsSync(path.replace(join(root, 'dist'), root).replace(/\.js$/, '.ts')))
      .sort()
  );
}

/** Process handlers and hooks would affect all tests in the process, so a file with any of them gets a process of its own. */
const needsItsOwn = /\bprocess\.on\(|\btest\.(before|after)/;
const waits = /\b(async |await |new Promise|Promise\.|set(Timeout|Immediate|Interval)\()|\.then\(/;

/**
 * Starting a process takes half a second of processor time, more than most tests need: the files of a room share one. Files whose
 * tests wait share another one, in which one test runs at a time.
 */
function sharingProcesses(files) {
  const folder = join(root, 'dist', 'test', 'rooms');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const shared = new Map();
  const own = [];
  for (const path of files) {
    const text = readFileSync(path, 'utf8');
    const room = relative(join(root, 'dist', 'test'), path).split(sep)[0];
    const name = waits.test(text) ? `${room}-waiting` : room;
    if (needsItsOwn.test(text)) own.push(path);
    else shared.set(name, [...(shared.get(name) ?? []), path]);
  }
  const written = [...shared].map(([name, paths]) => {
    const file = join(folder, `${name}.test.js`);
    writeFileSync(
      file,
      paths.map((path) => `import '${relative(folder, path).replaceAll(sep, '/')}';\n`).join(''),
    );
    return file;
  });
  const isWaiting = (file) => file.endsWith('-waiting.test.js');
  return {
    waiting: [...written.filter(isWaiting), ...own],
    busy: written.filter((file) => !isWaiting(file)),
  };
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
const all = named.length > 0 ? named : testFiles(join(root, 'dist', 'test'));
const crowd = all.filter((path) => /cluster.crowd\.test\.js$/.test(path));
const cluster = all.filter((path) => path.includes(join('test', 'cluster')) && !crowd.includes(path));
const worlds = all.filter((path) => /simulation.worlds\.test\.js$/.test(path));
const rest = all.filter((path) => ![crowd, cluster, worlds].some((group) => group.includes(path)));
const { waiting, busy } = named.length > 0 ? { waiting: rest, busy: [] } : sharingProcesses(rest);
// Time without any result. What runs in the gaps may get a twentieth of a processor.
const twoAtATime = ['--concurrency', '2', '--timeout', '30m'];
await Promise.all([
  runGroup('clusters', cluster, twoAtATime),
  runGroup('units that wait', waiting, ['--concurrency', '1', '--serial', '--timeout', '5m']),
  runGroup('units', busy, twoAtATime, { inTheGaps: true }),
]);
await runGroup('crowd', crowd, ['--timeout', '20m']);
await runGroup('simulated worlds', worlds, ['--timeout', '20m']);
console.log(`# all: ${secondsSince(started)} s`);
console.log(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
process.exitCode = totals.failed > 0 ? 1 : 0;
