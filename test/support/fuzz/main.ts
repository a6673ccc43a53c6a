/**
 * `npm run fuzz -- [--inputs N] [--seed S] [NAME …]`: N inputs (10^6 by default) for each parser that is named, or for all.
 * Prints one JSON object per parser, and at the end "parsers N, inputs N, failures N". The exit code is 1 after a failure.
 */

import { CommandLine } from '../command-line.js';
import { clockTargets } from './clock-targets.js';
import { documentTargets } from './document-targets.js';
import { evidenceTargets } from './evidence-targets.js';
import { pdfTargets } from './pdf-targets.js';
import { fuzz } from './target.js';
import { transferTargets } from './transfer-targets.js';

const targets = [...clockTargets, ...transferTargets, ...evidenceTargets, ...documentTargets, ...pdfTargets];
const line = new CommandLine(
  `usage: npm run fuzz -- [--inputs N] [--seed S] [NAME …]; NAME is one of ${targets.map(({ name }) => name).join(', ')}`,
);
const { values, positionals: names } = line.read({
  allowPositionals: true,
  options: { inputs: { type: 'string', default: '1000000' }, seed: { type: 'string', default: '1' } },
});
const most = line.wholeNumber('inputs', values.inputs, 1);
const seed = line.wholeNumber('seed', values.seed);
const stranger = names.find((name) => targets.every((target) => target.name !== name));
if (stranger !== undefined) line.refuse(`there is no parser ${stranger}`);

let parsers = 0;
let inputs = 0;
let failures = 0;
for (const target of targets) {
  if (names.length > 0 && !names.includes(target.name)) continue;
  const report = await fuzz(target, most, seed);
  parsers++;
  inputs += report.inputs;
  if (report.failure !== null) failures++;
  console.log(
    JSON.stringify({
      parser: report.name,
      inputs: report.inputs,
      seconds: Number(report.seconds.toFixed(1)),
      slowestMs: Number(report.slowestMs.toFixed(1)),
      outcomes: Object.fromEntries(report.outcomes),
      ...(report.failure === null
        ? {}
        : { failedInput: report.failure.input, error: String(report.failure.error) }),
    }),
  );
  if (report.failure !== null) console.error(report.failure.error);
}
console.log(`parsers ${parsers}, inputs ${inputs}, failures ${failures}`);
process.exitCode = failures > 0 ? 1 : 0;
