/** `npm run compare`: lists the verdicts in which the working tree differs from a release. Exit status 1 means an unintended difference. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildCommit, buildRelease, LAST_RELEASE } from '../cluster/builds/released-program.js';
import { CommandLine } from '../command-line.js';
import { compareAnswers } from './answers.js';
import { compareTables } from './compliance.js';
import { changesBetween, type Comparison, type Difference } from './difference.js';
import { withFolderComparison } from './folders.js';
import { generateHistory } from './histories.js';
import { intendedDifferences } from './intended.js';
import { eventKinds, setUps } from './months.js';
import { loadProgram, type Programs } from './program.js';
import { compareMonth } from './reports.js';
import { ruleNames } from './rules-met.js';
import { findSeed, SAMPLE, seedsFrom } from './sample.js';
import { questionOfStory, tokenStoryTitles } from './token-stories.js';
import { questionsOfWorld } from './worlds.js';

const KINDS = ['histories', 'worlds', 'months', 'folders', 'stories', 'tables'] as const;
const SEARCHED_SEEDS = 5_000;

const line = new CommandLine(
  [
    'usage: npm run compare -- [--histories N] [--worlds N] [--months N] [--folders N] [--stories] [--tables] [--from SEED] [--with BUILD]',
    '       npm run compare -- --find NAME [--from SEED]',
    `  --histories  the answers about a token in N short histories`,
    `  --worlds     the answers about some tokens in N worlds of npm run answers`,
    `  --months     the monthly reports of N months`,
    '  --folders    the JSON of taactl check for N folders',
    '  --stories    the answers about a token in fixed stories',
    '  --tables     the colours of the compliance table in fixed stories',
    '  --from       the first seed of each kind; the default is 1',
    '  --with       a built checkout or a commit in place of the last release; no difference is then intended',
    '  --find       a seed for the sample: a history that meets this rule, or a month with this set-up or event',
    'Without any of the first six options, the command compares a sample of each kind.',
  ].join('\n'),
);
const { values } = line.read({
  options: {
    histories: { type: 'string' },
    worlds: { type: 'string' },
    months: { type: 'string' },
    folders: { type: 'string' },
    with: { type: 'string' },
    stories: { type: 'boolean' },
    tables: { type: 'boolean' },
    find: { type: 'string' },
    from: { type: 'string', default: '1' },
  },
});
const isSample = !KINDS.some((kind) => kind in values);
const from = line.wholeNumber('from', values.from);
const intended = values.with === undefined ? intendedDifferences : [];

function seedsOf(kind: keyof typeof SAMPLE): readonly number[] {
  if (!isSample) return seedsFrom(from, line.wholeNumber(kind, values[kind] ?? '0'));
  // The examples of folders have outlines, and are compared by themselves.
  if (kind === 'folders') return SAMPLE.folders;
  const examples = intended.flatMap(({ example }) => (example.kind === kind ? [example.seed] : []));
  return [...new Set([...SAMPLE[kind], ...examples])];
}

const seeds = {
  histories: seedsOf('histories'),
  worlds: seedsOf('worlds'),
  months: seedsOf('months'),
  folders: seedsOf('folders'),
};

if (values.find !== undefined) {
  if (![...ruleNames, ...setUps, ...eventKinds].includes(values.find))
    line.refuse(`--find ${values.find} names no rule, set-up or event`);
  const seed = await findSeed(await loadProgram(process.cwd()), values.find, seedsFrom(from, SEARCHED_SEEDS));
  console.log(seed ?? `None of ${SEARCHED_SEEDS} seeds meets ${values.find}. Extend the generator.`);
  process.exit(seed === undefined ? 1 : 0);
}

function buildOf(name: string): string {
  if (existsSync(join(name, 'dist'))) return resolve(name);
  const { status, stdout } = spawnSync('git', ['rev-parse', '--verify', `${name}^{commit}`], {
    encoding: 'utf8',
  });
  return status === 0
    ? buildCommit(stdout.trim())
    : line.refuse(`--with ${name} is no built checkout and no commit`);
}

const other = values.with === undefined ? buildRelease(LAST_RELEASE) : buildOf(values.with);

let loaded: Programs | undefined;

/** Folders need only the other build's command line, so they can be compared although its modules have moved. */
async function loadPrograms(): Promise<Programs> {
  loaded ??= { released: await loadProgram(other), current: await loadProgram(process.cwd()) };
  return loaded;
}

const intendedCounts = new Map(intended.map(({ changelog }) => [changelog, 0]));
let unintended = 0;

function print(difference: Difference): void {
  const { subject, replay, story, released, current } = difference;
  const entry = intended.find(({ covers }) => covers(difference));
  if (entry !== undefined) {
    intendedCounts.set(entry.changelog, (intendedCounts.get(entry.changelog) ?? 0) + 1);
    // A folder has dozens of lines, so only their number is printed.
    if (subject !== 'document') console.log(`intended (${replay}): ${entry.changelog}`);
    return;
  }
  unintended += 1;
  console.log(`DIFFERENT ${subject}: npm run compare -- ${replay}`);
  console.log(`  story: ${story}`);
  if (subject === 'answer') console.log(`  evidence: ${difference.evidence}`);
  if (subject === 'document') console.log(`  file: ${difference.file}`);
  if (subject === 'row') console.log(`  row: ${difference.row}`);
  for (const change of changesBetween(released, current)) console.log(`  ${change}`);
}

const totals: string[] = [];

async function compareAll(
  kind: string,
  seedsOfKind: readonly number[],
  compare: (seed: number, replay: string) => Promise<Comparison>,
): Promise<void> {
  if (seedsOfKind.length === 0) return;
  const seen = new Map<string, number>();
  for (const seed of seedsOfKind) {
    const story = kind in seeds ? `--${kind} 1 --from ${seed}` : `--${kind}`;
    const replay = values.with === undefined ? story : `${story} --with ${values.with}`;
    const { verdicts, differences } = await compare(seed, replay).catch((cause: unknown) => {
      throw new Error(`the comparison failed: npm run compare -- ${replay}`, { cause });
    });
    for (const verdict of verdicts) seen.set(verdict, (seen.get(verdict) ?? 0) + 1);
    for (const difference of differences) print(difference);
  }
  const verdicts = [...seen].map(([verdict, times]) => `${times} ${verdict}`).join(', ');
  totals.push(`${kind}: ${verdicts}`);
}

await compareAll('histories', seeds.histories, async (seed, replay) => {
  const programs = await loadPrograms();
  const question = await generateHistory(seed, [programs.released, programs.current]);
  return compareAnswers(programs, [question], replay);
});
await compareAll('worlds', seeds.worlds, async (seed, replay) =>
  compareAnswers(await loadPrograms(), await questionsOfWorld(seed), replay),
);
await compareAll('months', seeds.months, async (seed, replay) =>
  compareMonth(await loadPrograms(), seed, replay),
);
const outlined = intended.flatMap(({ example }) => (isSample && example.kind === 'folders' ? [example] : []));
if (seeds.folders.length > 0)
  await withFolderComparison(other, async (compare) => {
    await compareAll('folders', seeds.folders, (seed, replay) => compare({ seed }, replay));
    for (const example of outlined) (await compare(example, '')).differences.forEach(print);
  });
// The fixed stories need no seed, and run once.
const onceFor = (kind: 'stories' | 'tables'): readonly number[] => (isSample || kind in values ? [0] : []);
await compareAll('stories', onceFor('stories'), async (_, replay) =>
  compareAnswers(await loadPrograms(), tokenStoryTitles.map(questionOfStory), replay),
);
await compareAll('tables', onceFor('tables'), async (_, replay) =>
  compareTables(await loadPrograms(), replay),
);

console.log(`Verdicts of the working tree that were compared with ${values.with ?? LAST_RELEASE}:`);
for (const total of totals) console.log(`  ${total}`);
for (const [changelog, count] of intendedCounts) console.log(`${count} intended: ${changelog}`);
console.log(`${unintended} not intended`);
if (unintended > 0)
  console.log('Mend each difference, or name it in test/support/comparison/intended.ts and in CHANGELOG.md.');
// The sample has the example of each entry, so an entry that covers nothing there is wrong or out of date.
const unused = isSample ? intended.filter(({ changelog }) => intendedCounts.get(changelog) === 0) : [];
for (const { changelog } of unused) console.log(`The intended difference "${changelog}" did not occur.`);
process.exitCode = unintended === 0 && unused.length === 0 ? 0 : 1;
