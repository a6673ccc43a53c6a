/** `npm run answers:coverage`: compares the answers from evidence files and from brackets in many simulations. Exit status 1 means a violation. */

import { CommandLine } from '../command-line.js';
import { CoverageComparison } from './coverage.js';

const line = new CommandLine('usage: npm run answers:coverage -- [--seeds 100] [--from SEED]');
const { values } = line.read({
  options: { seeds: { type: 'string', default: '100' }, from: { type: 'string', default: '1' } },
});
const from = line.wholeNumber('from', values.from);
const seeds = line.wholeNumber('seeds', values.seeds, 1);
const comparison = new CoverageComparison();
for (let seed = from; seed < from + seeds; seed++) await comparison.addWorld(seed);
console.log(comparison.report());
process.exitCode = comparison.failures.length === 0 ? 0 : 1;
