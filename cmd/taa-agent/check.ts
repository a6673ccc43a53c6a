/** `taa-agent check`: checks the agent's set-up, and prints one line for each result. On a terminal, a one-sentence summary comes first. */

import { checkAll, serviceCode } from '#agent/check.js';
import type { AgentConfig } from '#agent/config.js';
import { checkNextStart } from '#agent/next-start.js';
import { statusWords, type AgentFinding } from '#agent/core/status.js';
import { safeText } from '#base/safe-text.js';
import { columnsOf, isScreen } from '../shared/output/layout.js';
import type { Sink } from '../shared/output/output.js';
import { fitLines, wrapAdvice } from '../shared/output/prose.js';

const LEVEL_WIDTH = 8;

/** @returns the exit code */
export async function check(config: AgentConfig): Promise<number> {
  const findings = await checkAll(config);
  process.stdout.write(checkText(findings, config.plainClock, process.stdout));
  return findings.some(({ level }) => level === 'problem') ? 1 : 0;
}

/** `taa-agent check --next-start`, which prints nothing if it finds nothing. @returns the exit code */
export async function checkBeforeStart(config: AgentConfig): Promise<number> {
  const findings = await checkNextStart(config);
  for (const found of findings) process.stdout.write(`${lineOf(found)}\n`);
  return findings.length > 0 ? 1 : 0;
}

const lineOf = ({ level, code, message }: AgentFinding): string =>
  `${level.padEnd(LEVEL_WIDTH)}${code}: ${safeText(message)}`;

export function checkText(findings: readonly AgentFinding[], isPlainClock: boolean, stdout: Sink): string {
  const lines = findings.map(lineOf);
  if (!isScreen(stdout, 'table')) return `${lines.join('\n')}\n`;
  const columns = columnsOf(stdout, {});
  const wrapped = lines.flatMap((line) => wrapAdvice(line, columns, ' '.repeat(LEVEL_WIDTH)));
  return `${fitLines(openingOf(findings, isPlainClock), columns)}\n\n${wrapped.join('\n')}\n`;
}

/** Only the running agent's "ok" shows that the TSA may issue. The absence of problems does not. */
function openingOf(findings: readonly AgentFinding[], isPlainClock: boolean): string {
  const codesOf = (wanted: AgentFinding['level']): string =>
    [...new Set(findings.filter(({ level }) => level === wanted).map(({ code }) => code))].join(', ');
  if (codesOf('problem') !== '') return `Something needs attention: ${codesOf('problem')}.`;
  const { open } = statusWords(isPlainClock);
  const notes = codesOf('note');
  const service = findings.find(({ code }) => code === serviceCode(isPlainClock));
  if (service === undefined) return `No problem was found, but read the notes: ${notes}.`;
  if (service.level !== 'ok') return `It is not known whether ${open}: the agent does not run.`;
  return notes === ''
    ? `All is well: ${open}.`
    : `No problem was found, and ${open}, but read the notes: ${notes}.`;
}
