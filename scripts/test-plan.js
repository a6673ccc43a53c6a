// Which test files run, in which processes and in what order. A file is named by its source, such as test/quick/raft/core/log.test.ts.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

const root = join(import.meta.dirname, '..');
const entries = join(root, 'dist', 'test', 'shared');
const textOf = (file) => readFileSync(join(root, file), 'utf8');
const compiled = (file) => join(root, 'dist', file.replace(/\.ts$/, '.js'));

/** Seconds that the long files took in the last profile. They only decide what starts first, so they may be out of date. */
const DURATIONS = 'test/durations.json';
const durations = JSON.parse(textOf(DURATIONS));
const LONG_SECONDS = 5;
const secondsOf = (file) => durations[file] ?? (file.startsWith('test/slow/') ? LONG_SECONDS : 1);

/** @param measured a map from files to their seconds */
export function saveDurations(measured) {
  const long = [...new Map([...Object.entries(durations), ...measured])]
    .filter(([file, seconds]) => seconds >= LONG_SECONDS && existsSync(join(root, file)))
    .map(([file, seconds]) => [file, Math.round(seconds)])
    .sort();
  writeFileSync(join(root, DURATIONS), `${JSON.stringify(Object.fromEntries(long), null, 2)}\n`);
}

/** The files are found by their sources, because dist/ keeps the leftovers of earlier builds. */
export const filesOf = (tier) =>
  readdirSync(join(root, 'test', tier), { recursive: true })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `test/${tier}/${name.replaceAll(sep, '/')}`)
    .sort();

/** Whether `npm test` may leave a part of the file out: it, or test code that it imports, can skip a test or shorten one. */
export function mayRunPartly(file, seen = new Set()) {
  if (!file.startsWith('test/') || seen.has(file) || !existsSync(join(root, file))) return false;
  seen.add(file);
  const text = textOf(file);
  return (
    /\btest(\.serial)?\.skip\b|TAA_TEST_FULL/.test(text) ||
    [...text.matchAll(/from '(\.[^']+)\.js'/g)].some(([, path]) =>
      mayRunPartly(posix.join(posix.dirname(file), `${path}.ts`), seen),
    )
  );
}

/** Process handlers and these hooks would affect all tests in the process. */
const needsOwnProcess = (file) => /\bprocess\.on\(|\btest\.(serial\.)?(before|afterEach)/.test(textOf(file));
/** More work in one process would save little, and leave that process running alone at the end. */
const SECONDS_PER_PROCESS = 40;
const total = (files) => files.reduce((sum, file) => sum + secondsOf(file), 0);

/** Starting a process takes more processor time than most test files need, so the quick files of a module share processes. */
function shareProcesses(files) {
  const processes = [];
  const open = new Map();
  for (const file of files) {
    const shares = /^test\/quick\/(?!cluster\/)/.test(file) && !needsOwnProcess(file);
    const key = shares ? file.split('/')[2] : file;
    if (!open.has(key) || total([...open.get(key), file]) > SECONDS_PER_PROCESS) {
      processes.push([]);
      open.set(key, processes.at(-1));
    }
    open.get(key).push(file);
  }
  return processes;
}

let written = 0;

/** Writes a module that imports the files, and so declares their tests in one process. */
function writeEntry(files, profile) {
  if (written === 0) rmSync(entries, { recursive: true, force: true });
  mkdirSync(entries, { recursive: true });
  const profiler = pathToFileURL(join(import.meta.dirname, 'test-profile.js'));
  const imports = files.flatMap((file) => [
    ...(profile ? [`${profiler}?file=${file}`] : []),
    pathToFileURL(compiled(file)).href,
  ]);
  const name = files.length === 1 ? files[0].replace(/\.test\.ts$/, '') : dirname(files[0]);
  const entry = join(entries, `${name.split('/').slice(1).join('-')}-${++written}.test.js`);
  writeFileSync(entry, imports.map((url) => `import ${JSON.stringify(url)};\n`).join(''));
  return entry;
}

/** Divides the files into queues that take about equally long. A queue has one module for each process, the longest first. */
export function queuesFor(files, count, profile) {
  const queues = Array.from({ length: count }, () => []);
  for (const group of shareProcesses(files).sort((a, b) => total(b) - total(a)))
    queues.sort((a, b) => total(a.flat()) - total(b.flat()))[0].push(group);
  return queues.map((queue) =>
    queue.map((group) => (group.length === 1 && !profile ? compiled(group[0]) : writeEntry(group, profile))),
  );
}
