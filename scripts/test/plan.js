// Which test files run, in which processes and in what order. A file is named by its source, such as test/quick/raft/core/log.test.ts.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { core } from './core.js';

const root = join(import.meta.dirname, '..', '..');
const texts = new Map();

function textOf(file) {
  if (!texts.has(file)) texts.set(file, readFileSync(join(root, file), 'utf8'));
  return texts.get(file);
}

/** The file itself, or the test files in a folder. They are found by their sources, because dist/ keeps leftovers of earlier builds. */
export const filesOf = (path) =>
  path.endsWith('.ts')
    ? [posix.normalize(path)]
    : readdirSync(join(root, path), { recursive: true })
        .filter((name) => name.endsWith('.test.ts'))
        .map((name) => posix.join(path, name.replaceAll(sep, '/')))
        .sort();

/** The programs whose tests lie in the folder of another area. */
const areasOfPrograms = { 'taa-agent': 'agent' };

/**
 * The quick and medium tests of the top-level area to which a source belongs: those of `raft` for src/raft/core/log.ts.
 * @returns null for a path outside src and cmd
 */
export function testFoldersOf(path) {
  const [top, entry = ''] = posix.normalize(path).split('/');
  if (top !== 'src' && top !== 'cmd') return null;
  const name = entry.replace(/\.ts$/, '');
  const area = areasOfPrograms[name] ?? name;
  if (area === '') return [];
  return [`test/quick/${area}`, `test/medium/${area}`].filter((folder) => existsSync(join(root, folder)));
}

/** Whether the pattern occurs in the file, or in test code that it imports. */
function mentions(file, pattern, seen = new Set()) {
  if (!file.startsWith('test/') || seen.has(file) || !existsSync(join(root, file))) return false;
  seen.add(file);
  const text = textOf(file);
  return (
    pattern.test(text) ||
    [...text.matchAll(/from '(\.[^']+)\.js'/g)].some(([, path]) =>
      mentions(posix.join(posix.dirname(file), `${path}.ts`), pattern, seen),
    )
  );
}

/** Whether the file skips a test on a machine that lacks a program or a right. */
const maySkip = (file) => mentions(file, /\btest\.(serial\.)?skip/);

/** Whether the file may try more cases in a full run. */
const hasSeeds = (file) => mentions(file, /\/runs\.js'/);

/** Whether the file may start a joined program, or read a bundled page or the font. */
export const usesPrograms = (file) =>
  file.startsWith('test/slow/') ||
  mentions(
    file,
    /child_process|\bdist\b|\/cmd\/|'#(lab|console|verifier\/pages|operations\/installer|node\/runtime\/reporting|reporting\/reports\/rendering)\//,
  );

/** The tests in a folder `cluster` may also start their nodes by a command of a guide. */
const startsCluster = (file) =>
  /^test\/\w+\/cluster\//.test(file) ||
  mentions(file, /\b(LabCluster|Laboratory)\.(start|prepare)\(|\bnew TaadProcess\(/);

/** Whether the tests of a slow file build on each other: they run in order, and share a variable, a directory or what a hook started. */
const isChain = (file) =>
  file.startsWith('test/slow/') &&
  /\.serial\b/.test(textOf(file)) &&
  /^let |^const \w+ = mkdtempSync\(|\b\w*[tT]est\.(serial\.)?before\(/m.test(textOf(file));

const coreFiles = () =>
  Object.values(core)
    .flat()
    .flatMap((path) => filesOf(`test/slow/${path}`));

/** The files that an option of `npm test` selects. `quick`, `core` and `rest` together run every test of the three tiers. */
export const selections = {
  quick: () => filesOf('test/quick'),
  core: () => [...filesOf('test/quick').filter(maySkip), ...filesOf('test/medium'), ...coreFiles()],
  rest: () => {
    const taken = new Set(coreFiles());
    return filesOf('test/slow').filter((file) => !taken.has(file));
  },
  all: () => ['test/quick', 'test/medium', 'test/slow'].flatMap(filesOf),
  seeds: () => selections.all().filter(hasSeeds),
};

/**
 * Loading and compiling the code takes more processor time than most tests need, so folders that test the same code share a process.
 * The files of any other quick or medium folder share one among themselves, and any other slow file has its own. No process should take more
 * than a third of a run, or it would end alone.
 */
const sharedProcesses = {
  'state machine': /^test\/(quick|medium)\/(state-machine|reporting\/(history|notices|practice))\//,
  auditing:
    /^test\/(quick|medium)\/(operations\/auditor|reporting\/(compliance|reports)|verifier\/documents)\//,
  nodes: /^test\/(quick|medium)\/(node\/core|simulation)\//,
  algorithms: /^test\/(quick|medium)\/(audit|base|fuzz|histories|raft)\//,
  storage: /^test\/(quick|medium)\/node\/store\//,
  runtime: /^test\/(quick|medium)\/(platform\/(files|pki|program)|deploy|node\/runtime|lab)\//,
  commands: /^test\/(quick|medium)\/(operations\/(cluster-client|operator)|console|verifier\/pages|taactl)\//,
  network: /^test\/(quick|medium)\/(agent|clock\/ntp-server|rpc|sdk|platform\/wire)\//,
  'slow shared cluster': /^test\/slow\/cluster\/shared\//,
  'slow cluster faults': /^test\/slow\/cluster\/(commands|faults)\//,
  'slow cluster members': /^test\/slow\/cluster\/members\//,
  'slow cluster releases': /^test\/slow\/cluster\/(releases|upgrades)\//,
  'slow cluster first use': /^test\/slow\/cluster\/first-use\//,
  'slow simulation': /^test\/slow\/(raft|simulation)\//,
  'slow auditing': /^test\/slow\/operations\/auditor\//,
  'slow commands': /^test\/slow\/taactl\//,
  'slow verification': /^test\/slow\/(verifier\/documents|evidence)\//,
  'slow storage': /^test\/slow\/(node\/store|node\/runtime\/backup)\//,
  'slow clock': /^test\/slow\/clock\//,
  'slow network': /^test\/slow\/(node\/runtime|node\/core|rpc|sdk)\//,
  'slow deployment': /^test\/slow\/(deploy\/(?!npm-install|release\.)|lint\/|verifier\/pages\/)/,
};

function processOf(file) {
  // Process handlers and these hooks would affect all tests in the process.
  if (/\bprocess\.on\(|\btest\.(serial\.)?(before|afterEach)/.test(textOf(file))) return file;
  // A cluster that a hook closes would go on running beside the later files.
  if (/^test\/slow\/cluster\/(?!shared)/.test(file) && mentions(file, /[tT]est\.after/)) return file;
  // The first failure of a chain ends its process.
  if (isChain(file) && !file.startsWith('test/slow/cluster/shared/')) return file;
  const shared = Object.keys(sharedProcesses).find((name) => sharedProcesses[name].test(file));
  return shared ?? /^test\/(quick|medium)\/(?!cluster\/)[^/]+/.exec(file)?.[0] ?? file;
}

/**
 * Divides the files into jobs, the largest first. A job is one process:
 * - `size`: the length of its sources. Runs in this order end within a few percent of runs ordered by measured seconds.
 * - `isChain`: it stops at its first failure, because the later tests would fail for the same fault, each after its own timeout.
 * - `isConcurrent`: its tests run at the same time unless they say `test.serial`. Otherwise none may delay the timers of another.
 * - `hasCluster`: it starts real nodes, which use processor time for as long as it runs.
 * - `runsAlone`: it needs every processor. Beside other jobs, the load alone would cause the elections that it counts.
 */
export function jobsFor(files) {
  const groups = new Map();
  for (const file of files) {
    const name = processOf(file);
    groups.set(name, [...(groups.get(name) ?? []), file]);
  }
  return [...groups]
    .map(([name, own]) => ({
      name: own.length === 1 ? own[0] : name,
      files: own,
      size: own.reduce((sum, file) => sum + textOf(file).length, 0),
      isChain: own.some(isChain),
      isConcurrent: /^test\/(\w+\/cluster|slow\/agent)\//.test(name),
      hasCluster: own.some(startsCluster),
      runsAlone: /\/(crowd|flood)\.test\.ts$/.test(name),
    }))
    .sort((a, b) => b.size - a.size);
}

/**
 * Divides the jobs among several machines, so that each gets about the same size. Every machine computes the same division.
 * @param jobs the largest first @param index from 1 to `count`
 */
export function shardOf(jobs, index, count) {
  const shards = Array.from({ length: count }, () => ({ jobs: [], size: 0 }));
  for (const job of jobs) {
    const lightest = shards.reduce((best, shard) => (shard.size < best.size ? shard : best));
    lightest.jobs.push(job);
    lightest.size += job.size;
  }
  return shards[index - 1].jobs;
}
