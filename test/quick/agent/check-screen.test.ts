/** Tests the output of `taa-agent check`. The command has no JSON output, so the tests compare its summary sentence with the findings that it prints. */

import test from 'ava';
import { finding } from '#agent/core/findings.js';
import type { AgentFinding } from '#agent/core/status.js';
import { checkText } from '../../../cmd/taa-agent/check.js';

const pipe = { write: () => undefined };
const terminal = (columns: number) => ({ ...pipe, isTTY: true, columns });

const credential = finding('ok', 'CREDENTIAL', 'the agent is tsa-1');
const served = finding('ok', 'TOKENS', 'the TSA writes the right time');
const notRunning = finding('note', 'TOKENS', 'only a running agent knows');
const stopped = finding('problem', 'STOPPED', 'the TSA must not issue');
const slew = finding('problem', 'CHRONY_SLEW', 'chronyd slews too fast');
const step = finding('note', 'CHRONY_STEP', 'chronyd steps too late');

const scenes: readonly (readonly [readonly AgentFinding[], string])[] = [
  [[credential, served], 'All is well: the TSA may issue.'],
  [
    [credential, step, served],
    'No problem was found, and the TSA may issue, but read the notes: CHRONY_STEP.',
  ],
  [[credential, step], 'No problem was found, but read the notes: CHRONY_STEP.'],
  [[credential, notRunning], 'It is not known whether the TSA may issue: the agent does not run.'],
  [[credential, slew, served], 'Something needs attention: CHRONY_SLEW.'],
  [[credential, step, slew, stopped], 'Something needs attention: CHRONY_SLEW, STOPPED.'],
];

test('on a terminal, the check of the agent opens with a sentence that sounds no better than its findings', (t) => {
  for (const [findings, opening] of scenes)
    t.is(checkText(findings, false, terminal(100)), `${opening}\n\n${checkText(findings, false, pipe)}`);
});

test('the check of a plain clock opens without a word of issuing', (t) => {
  const certified = finding('ok', 'CLOCK', 'the clock is certified');
  t.regex(checkText([certified], true, terminal(80)), /^All is well: the clock is certified\.\n/);
});

test('a finding of the agent is one line in a pipe, and is wrapped beside its level on a terminal', (t) => {
  const long = finding('problem', 'STOPPED', 'the TSA must not issue, because a stop order stands');
  t.is(checkText([long], false, pipe), `problem STOPPED: ${long.message}\n`);
  t.regex(
    checkText([long], false, terminal(40)),
    /\nproblem STOPPED: the TSA must not issue,\n {8}because a stop/,
  );
});
