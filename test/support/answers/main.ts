/** `npm run answers`: checks the answer about every token of many worlds, or replays one world. Exit status 1 means a violation. */

import { CommandLine } from '../command-line.js';
import { loadBuild } from './builds.js';
import { emptySummary, failuresOf, report } from './summary.js';

const PROGRESS_EVERY = 200;

const line = new CommandLine(
  'usage: npm run answers -- [--seeds 100] [--from SEED], or --seed SEED to print one world with all its tokens',
);
const { values } = line.read({
  options: {
    seeds: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string' },
  },
});
const summary = emptySummary();
if (values.seed === undefined) {
  const [from, seeds] = [line.wholeNumber('from', values.from), line.wholeNumber('seeds', values.seeds, 1)];
  const checkWorld = await loadBuild();
  for (let seed = from; seed < from + seeds; seed++) {
    await checkWorld(seed, summary);
    if (summary.worlds % PROGRESS_EVERY === 0)
      console.error(`${summary.worlds} worlds, ${summary.violations.length} violations`);
  }
} else {
  const { checkWorld } = await import('./check.js');
  await checkWorld(line.wholeNumber('seed', values.seed), summary, { print: console.log });
}
console.log(report(summary));
const [first] = summary.violations;
if (first !== undefined && values.seed === undefined)
  console.log(`replay: npm run answers -- --seed ${first.seed}`);
process.exitCode = failuresOf(summary).length === 0 ? 0 : 1;
