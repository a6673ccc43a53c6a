/** `npm run compare`: lists the verdicts in which the working tree differs from a release. Exit status 1 means an unintended difference. */

import {
  ALL_RELEASES,
  buildRelease,
  LAST_RELEASE,
  RELEASE_0_11,
} from '../cluster/builds/released-program.js';
import { CommandLine } from '../command-line.js';
import { compareAnswers } from './answers.js';
import { compareTables } from './compliance.js';
import { changesBetween, type Comparison, type Difference } from './difference.js';
import { generateHistory } from './histories.js';
import { intendedDifferences } from './intended.js';
import { loadProgram } from './program.js';
import { compareMonth } from './reports.js';
import { questionsOfWorld } from './worlds.js';

/** What `.ci/run` compares, in about a minute. */
const SAMPLE = { histories: '60', worlds: '8', months: '6', tables: true } as const;
const NOTHING = { histories: '0', worlds: '0', months: '0', tables: false } as const;
/** Earlier releases lack some of the modules that are compared. */
const COMPARABLE = ALL_RELEASES.slice(ALL_RELEASES.indexOf(RELEASE_0_11));

const line = new CommandLine(
  [
    'usage: npm run compare -- [--histories N] [--worlds N] [--months N] [--tables] [--from SEED] [--release COMMIT]',
    `  --histories  the answers about a token in N short histories`,
    `  --worlds     the answers about some tokens in N worlds of npm run answers`,
    `  --months     the monthly reports of N months`,
    '  --tables     the colours of the compliance table in fixed stories',
    '  --from       the first seed of each kind; the default is 1',
    `  --release    ${COMPARABLE.join(' or ')}; the default is the last release`,
    `Without any of the first four options, the sample is ${SAMPLE.histories} histories, ${SAMPLE.worlds} worlds, ${SAMPLE.months} months and the tables.`,
  ].join('\n'),
);
const { values } = line.read({
  options: {
    histories: { type: 'string' },
    worlds: { type: 'string' },
    months: { type: 'string' },
    tables: { type: 'boolean' },
    from: { type: 'string', default: '1' },
    release: { type: 'string', default: LAST_RELEASE },
  },
});
const isChosen = Object.keys(SAMPLE).some((kind) => kind in values);
const chosen = isChosen ? { ...NOTHING, ...values } : SAMPLE;
const from = line.wholeNumber('from', values.from);
const counts = {
  histories: line.wholeNumber('histories', chosen.histories),
  worlds: line.wholeNumber('worlds', chosen.worlds),
  months: line.wholeNumber('months', chosen.months),
};
const release =
  COMPARABLE.find((commit) => commit === values.release) ??
  line.refuse(`--release ${values.release} is not one of the releases that can be compared`);

const programs = {
  released: await loadProgram(buildRelease(release)),
  current: await loadProgram(process.cwd()),
};
const intended = release === LAST_RELEASE ? intendedDifferences : [];
const releaseOption = release === LAST_RELEASE ? '' : ` --release ${release}`;
const intendedCounts = new Map(intended.map(({ changelog }) => [changelog, 0]));
let unintended = 0;

function print(difference: Difference): void {
  const { subject, replay, story, released, current } = difference;
  const entry = intended.find(({ covers }) => covers(difference));
  if (entry !== undefined) {
    intendedCounts.set(entry.changelog, (intendedCounts.get(entry.changelog) ?? 0) + 1);
    console.log(`intended (${replay}): ${entry.changelog}`);
    return;
  }
  unintended += 1;
  console.log(`DIFFERENT ${subject}: npm run compare -- ${replay}${releaseOption}`);
  console.log(`  story: ${story}`);
  if (subject === 'answer') console.log(`  evidence: ${difference.evidence}`);
  if (subject === 'row') console.log(`  row: ${difference.row}`);
  for (const change of changesBetween(released, current)) console.log(`  ${change}`);
}

const totals: string[] = [];

async function compareAll(
  kind: string,
  count: number,
  compare: (seed: number, replay: string) => Promise<Comparison>,
): Promise<void> {
  if (count === 0) return;
  const seen = new Map<string, number>();
  for (let seed = from; seed < from + count; seed++) {
    const replay = kind === 'tables' ? '--tables' : `--${kind} 1 --from ${seed}`;
    const { verdicts, differences } = await compare(seed, replay).catch((cause: unknown) => {
      throw new Error(`the comparison failed: npm run compare -- ${replay}${releaseOption}`, { cause });
    });
    for (const verdict of verdicts) seen.set(verdict, (seen.get(verdict) ?? 0) + 1);
    for (const difference of differences) print(difference);
  }
  const verdicts = [...seen].map(([verdict, times]) => `${times} ${verdict}`).join(', ');
  totals.push(`${kind}: ${verdicts}`);
}

await compareAll('histories', counts.histories, async (seed, replay) => {
  const question = await generateHistory(seed, [programs.released, programs.current]);
  return compareAnswers(programs, [question], replay);
});
await compareAll('worlds', counts.worlds, async (seed, replay) =>
  compareAnswers(programs, await questionsOfWorld(seed), replay),
);
await compareAll('months', counts.months, (seed, replay) => compareMonth(programs, seed, replay));
await compareAll('tables', chosen.tables ? 1 : 0, (_, replay) => compareTables(programs, replay));

console.log(`Verdicts of the working tree that were compared with ${release}:`);
for (const total of totals) console.log(`  ${total}`);
for (const [changelog, count] of intendedCounts) console.log(`${count} intended: ${changelog}`);
console.log(`${unintended} not intended`);
if (unintended > 0)
  console.log('Mend each difference, or name it in test/support/comparison/intended.ts and in CHANGELOG.md.');
process.exitCode = unintended === 0 ? 0 : 1;
