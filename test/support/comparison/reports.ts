/** Has the working tree and a release each derive and render the monthly report of the same generated month. */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { parseMonth } from '#base/time/month.js';
import type { ReportNames } from '#reporting/reports/rendering/names.js';
import { differingFields, type Comparison, type ReportResult } from './difference.js';
import { generateMonth, MONTH } from './months.js';
import type { Program, Programs } from './program.js';
import { pagesOf } from '../reporting/reports/pages.js';

export async function compareMonth(programs: Programs, seed: number, replay: string): Promise<Comparison> {
  const { log, facts } = generateMonth(seed);
  const current = await readReport(programs.current, log.cluster.leaves);
  const released = await readReport(programs.released, log.cluster.leaves);
  const fields = differingFields(released, current);
  const story = facts.story.join('; ');
  return {
    verdicts: [current.colour],
    differences:
      fields.length === 0 ? [] : [{ subject: 'report', replay, story, facts, fields, released, current }],
  };
}

async function readReport({ reports }: Program, leaves: readonly Uint8Array[]): Promise<ReportResult> {
  const read = (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count));
  const log = reports.scan.scannedLog(read, leaves.length);
  const derived = await reports.derive.deriveReport(log, {
    subscriber: 's-1',
    month: parseMonth(MONTH) ?? 0,
  });
  if (typeof derived === 'string') throw new Error(`the month has no report: ${derived}`);
  const { report, file, hash } = derived;
  const { names } = await reports.names.readReportNames(log, () => Promise.resolve(null), report, String);
  const render = (shown: ReportNames) => pagesOf(report, shown, 'en', reports.page.reportPage);
  const weigh = (known: ReportNames) => {
    const shown = reports.context.renderContext(report, known, 'en');
    const findings = reports.findings.findingsOf(shown, new reports.phrases.Phrases(shown));
    return findings.map(({ weight }) => weight);
  };
  const withoutLog = { ...names, background: undefined };
  const pages = render(names);
  const csv = [reports.csv.csvOf(report, hash, names, 'en'), reports.csv.csvOf(report, hash, names, 'ja')];
  const { advice } = reports.messages.resultMessagesIn('en');
  return {
    colour: pages.tone,
    colourWithoutLog: render(withoutLog).tone,
    weights: weigh(names),
    weightsWithoutLog: weigh(withoutLog),
    availability: pages.rows.map(availabilityIn),
    advice: [...new Set(pages.advice.map((sentence) => keyOfAdvice(sentence, advice)))].sort(),
    cbor: hexOf(sha256(file)),
    csv: hexOf(sha256(Buffer.concat(csv.map((one) => Buffer.from(one))))),
  };
}

function availabilityIn(row: Readonly<Record<string, string | undefined>>): string {
  const availability = row['Availability'];
  if (availability === undefined) throw new Error('the first table of the report states no availability');
  return availability;
}

const PARAMETER = '\0';

/**
 * A page holds only sentences, and a release may reword them. So each sentence is traced back to its key, in the messages of the program
 * that wrote the sentence.
 */
export function keyOfAdvice(
  sentence: string,
  advice: Readonly<Record<string, string | ((...parameters: string[]) => string)>>,
): string {
  for (const [key, message] of Object.entries(advice)) {
    const template = typeof message === 'string' ? message : message(PARAMETER, PARAMETER);
    const parts = template.split(PARAMETER).map((part) => part.replaceAll(/[^\w\s]/g, String.raw`\$&`));
    if (new RegExp(`^${parts.join('.+')}$`).test(sentence)) return key;
  }
  throw new Error(`no message gives the advice "${sentence}"`);
}
