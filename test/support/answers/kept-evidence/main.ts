/**
 * `npm run answers:kept`: checks, in many simulations, the doubts files that people have kept and the TAA's final export. Exit status 1
 * means a violation.
 */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { alteredBuild } from '../../cluster/builds/altered-build.js';
import { CommandLine } from '../../command-line.js';
import { memoisations } from '../builds.js';
import { describeSeed } from '../description.js';
import type * as Check from './check.js';

const PROGRESS_EVERY = 200;

const line = new CommandLine('usage: npm run answers:kept -- [--seeds 100] [--from SEED] [--recording]');
const { values } = line.read({
  options: {
    seeds: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    recording: { type: 'boolean' },
  },
});
const from = line.wholeNumber('from', values.from);
const seeds = line.wholeNumber('seeds', values.seeds, 1);
const build = alteredBuild(memoisations, ['src', 'test/support']);
const url = pathToFileURL(join(build.directory, 'dist/test/support/answers/kept-evidence/check.js'));
const { KeptEvidenceCheck } = (await import(url.href).finally(() => build.remove())) as typeof Check;
const check = new KeptEvidenceCheck();
for (let seed = from; seed < from + seeds; seed++) {
  if (values.recording !== true || describeSeed(seed).records) await check.addWorld(seed);
  if ((seed - from + 1) % PROGRESS_EVERY === 0)
    console.error(`seed ${seed}, violations: ${check.violations.length}`);
}
console.log(check.report());
process.exitCode = check.violations.length === 0 ? 0 : 1;
