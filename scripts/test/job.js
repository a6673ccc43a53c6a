// Runs one job of ./plan.js with ava, and prints each failed test as one block.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setImmediate } from 'node:timers';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = join(import.meta.dirname, '..', '..');
const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js');
const runners = new Set();

/** The log output (figures) of these files is printed for passing tests, too. */
const figures = /\/(scene|laboratory)[^/]*$/;

/** Writes a module that imports the files, and so declares their tests in one process. ava takes files only from the project. */
function writeEntry(files, profile) {
  const folder = join(root, 'dist', 'test', 'jobs');
  mkdirSync(folder, { recursive: true });
  const profiler = pathToFileURL(join(import.meta.dirname, 'profile.js'));
  const imports = files.flatMap((file) => [
    ...(profile ? [`${profiler.href}?file=${file}`] : []),
    pathToFileURL(join(root, 'dist', file.replace(/\.ts$/, '.js'))).href,
  ]);
  const entry = join(mkdtempSync(join(folder, 'job-')), 'entry.js');
  writeFileSync(entry, imports.map((url) => `import ${JSON.stringify(url)};\n`).join(''));
  return entry;
}

/** Replaces positions in compiled files with those in their sources, because the test processes do not load source maps. */
const withSourcePositions = (text) =>
  text.replaceAll(/(file:\/\/[^\s()]+\.js):(\d+):(\d+)/g, (position, url, line, column) => {
    const map = `${fileURLToPath(url)}.map`;
    if (!existsSync(map)) return position;
    const origin = new SourceMap(JSON.parse(readFileSync(map, 'utf8'))).findOrigin(+line, +column);
    if (origin.fileName === undefined) return position;
    return `${join(dirname(map), origin.fileName)}:${origin.lineNumber}:${origin.columnNumber}`;
  });

/** Reads ava's TAP output. @param report called with the outcome and the title of each test */
function readResults(output, { name, files, showsLogs, report }) {
  // ava does not know which of the imported files declared a test. A computed title is shown with the name of the job.
  const sourceOf = (title) => files.find((file) => readFileSync(join(root, file), 'utf8').includes(title));
  /** The result that is being read, with the lines that belong to it. */
  let block = { lines: [], show: false };
  const flush = () => {
    if (block.show && block.lines.length > 0)
      console.log(withSourcePositions(block.lines.splice(0).join('\n')));
  };
  const finish = () => {
    flush();
    block = { lines: [], show: false };
  };
  // The next result may be minutes away, so a failure is printed as soon as the lines that have arrived are read.
  output.on('data', () => setImmediate(flush));
  createInterface({ input: output })
    .on('close', finish)
    .on('line', (line) => {
      const [, failure, title, skip] = /^(not )?ok \d+ - (.*?)( # SKIP)?$/.exec(line) ?? [];
      if (title?.startsWith('profile marker ')) return;
      if (title !== undefined) {
        finish();
        const outcome = skip ? 'skipped' : failure ? 'failed' : 'passed';
        const isListed = outcome === 'skipped' && Boolean(process.env.TAA_TEST_LIST_SKIPS);
        const show = outcome === 'failed' || isListed || Boolean(process.env.TAA_TEST_VERBOSE);
        const place = (failure && sourceOf(title)) ?? name;
        block = { lines: [`${failure ?? ''}ok - ${place} › ${title}${skip ?? ''}`], show, outcome };
        report(outcome, title);
      } else if (/^1\.\.\d+$/.test(line)) {
        finish();
      } else if (block.outcome === 'failed' || (showsLogs && line.startsWith('#   '))) {
        block.lines.push(line);
        block.show = true;
      } else if (/^#? *(Bail out|error|fatal)/i.test(line)) {
        console.log(line);
      }
    });
}

/** @param report called with 'passed', 'failed' or 'skipped', and the title of each test */
export function runJob({ name, files, isConcurrent, isChain }, { profile, showsLogs, report }) {
  const begun = performance.now();
  const entry = writeEntry(files, profile);
  const options = [...(isConcurrent ? [] : ['--serial']), ...(isChain ? ['--fail-fast'] : [])];
  // The timeout bounds the time without any result.
  const child = spawn(process.execPath, [ava, '--tap', '--timeout=30m', ...options], {
    cwd: root,
    env: { ...process.env, FORCE_COLOR: '0', TAA_TEST_ENTRY: entry },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  runners.add(child);
  const outcomes = [];
  readResults(child.stdout, {
    name,
    files,
    showsLogs: showsLogs || figures.test(name),
    report: (outcome, title) => {
      outcomes.push(outcome);
      report(outcome, title);
    },
  });
  return new Promise((resolve) => {
    child.on('close', (code) => {
      runners.delete(child);
      rmSync(dirname(entry), { recursive: true });
      if (code !== 0 && !outcomes.includes('failed')) {
        console.log(`not ok - ${name} › ava ended with ${code} although no test was reported as failed`);
        report('failed', name);
      }
      if (isChain && code !== 0)
        console.log(`# ${name}: its tests build on each other, so none ran after a failure`);
      console.log(
        `# ${name}: ${outcomes.length} tests in ${Math.round((performance.now() - begun) / 1000)} s`,
      );
      resolve();
    });
  });
}

export function stopJobs() {
  for (const child of runners) child.kill();
}
