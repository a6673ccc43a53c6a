/**
 * `npm run answers`: checks the answer about every token in many simulations of a TAA and a TSA, or replays one simulation. Exit status 1
 * means a violation.
 */

import { CommandLine } from '../command-line.js';
import { hasPython } from '../evidence/second-verifier.js';
import { loadBuild } from './builds.js';
import type { Sample } from './check.js';
import { describeSeed, type Traits } from './description.js';
import { answerMutants } from './mutants.js';
import { compareWithPython } from './python.js';
import { emptyFiguresOf, emptySummary, failuresOf, report } from './summary.js';

const PROGRESS_EVERY = 200;

const line = new CommandLine(
  [
    'usage: npm run answers -- [--seeds 100] [--from 1] [--python-every 50] [--traits JSON] [--mutant ID]',
    '       npm run answers -- --seed SEED [--traits JSON] [--mutant ID]    prints one world with all its tokens',
    '--traits fixes a part of each world, as in \'{"method":"byToken","faults":["hostClock"]}\'. A mutant has its own; \'{}\' drops them.',
    `mutants: ${answerMutants.map(({ id }) => id).join(', ')}`,
  ].join('\n'),
);
const { values } = line.read({
  options: {
    seeds: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    'python-every': { type: 'string', default: '50' },
    seed: { type: 'string' },
    traits: { type: 'string' },
    mutant: { type: 'string' },
  },
});
const isReplay = values.seed !== undefined;
const from = line.wholeNumber(isReplay ? 'seed' : 'from', values.seed ?? values.from);
const seeds = isReplay ? 1 : line.wholeNumber('seeds', values.seeds, 1);
const pythonEvery = line.wholeNumber('python-every', values['python-every'], 1);
const mutants = answerMutants.filter(({ id }) => id === values.mutant);
if (values.mutant !== undefined && mutants.length === 0) line.refuse(`there is no mutant ${values.mutant}`);

const traits = values.traits === undefined ? mutants[0]?.traits : readTraits(values.traits);

const checkWorld =
  isReplay && mutants.length === 0 ? (await import('./check.js')).checkWorld : await loadBuild(mutants);
const summary = emptySummary();
for (let seed = from; seed < from + seeds; seed++) {
  const samples: Sample[] = [];
  await checkWorld(describeSeed(seed, traits), summary, {
    sample: (sample) => samples.push(sample),
    ...(isReplay && { print: console.log }),
  });
  if (hasPython && (seed - from) % pythonEvery === 0) await compareWithPython(seed, samples, summary);
  if (summary.worlds % PROGRESS_EVERY === 0)
    console.error(
      `${summary.worlds} worlds, violations: ${summary.violations.map((one) => one.seed).join(' ') || 'none'}`,
    );
}
// One world, or worlds of one kind, cannot have samples of every figure.
const failures = [
  ...failuresOf(summary),
  ...(isReplay || traits !== undefined ? [] : emptyFiguresOf(summary)),
];
console.log(report(summary, failures));
const [first] = summary.violations;
if (first !== undefined && !isReplay)
  console.log(
    `replay: npm run answers -- --seed ${first.seed}${values.traits === undefined ? '' : ` --traits '${values.traits}'`}${mutants.map(({ id }) => ` --mutant ${id}`).join('')}`,
  );
process.exitCode = failures.length === 0 ? 0 : 1;

function readTraits(text: string): Traits {
  const known = Object.keys(describeSeed(1));
  try {
    const given = JSON.parse(text) as Traits;
    if (Object.keys(given).every((key) => known.includes(key))) return given;
  } catch {
    // Refused below.
  }
  return line.refuse(`--traits takes a JSON object with some of these keys: ${known.join(', ')}`);
}
