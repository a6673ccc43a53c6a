/**
 * `npm run answers:sender`: tests the verifiers against a sender who chooses evidence files to mislead them. It runs many generated
 * histories and full simulations, or only histories with `--histories`. Exit status 1 means a violation.
 */

import { CommandLine } from '../../command-line.js';
import { HostileSender } from './check.js';

const line = new CommandLine('usage: npm run answers:sender -- [--seeds 100] [--from SEED] [--histories]');
const { values } = line.read({
  options: {
    seeds: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    histories: { type: 'boolean', default: false },
  },
});
const from = line.wholeNumber('from', values.from);
const seeds = line.wholeNumber('seeds', values.seeds, 1);
const sender = new HostileSender();
for (let seed = from; seed < from + seeds; seed++) {
  await sender.playHistory(seed);
  if (!values.histories) await sender.playWorld(seed);
}
console.log(sender.report());
process.exitCode = sender.violations.length === 0 ? 0 : 1;
