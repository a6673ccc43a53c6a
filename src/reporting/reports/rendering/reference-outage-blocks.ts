/** Builds a monthly report's table of outages of the reference, with each clock's error bound, and its measured offset when the reference returned. */

import type { ReportedOutage } from '../core/format.js';
import { msText, plusMinus } from './figures.js';
import { listed } from './lists.js';
import type { ReportMessages } from './messages.js';
import type { Block } from './page.js';
import type { RenderContext } from './context.js';
import { clockName } from './names.js';

function comparisonText({ comparison, contradicted }: ReportedOutage, words: ReportMessages): string {
  if (comparison === null) return words.noValue;
  const figures = `${msText(comparison.offset)} ${plusMinus(comparison.uncertainty)}`;
  return `${figures}\n${contradicted ? words.outageContradicted : words.outageNotContradicted}`;
}

export function referenceOutageBlocks(shown: RenderContext): readonly Block[] {
  const { report, words, reference, utc } = shown;
  const { referenceOutages } = report.content;
  if (referenceOutages.length === 0) return [];
  const columns = [
    { title: words.clock, width: 15 },
    { title: words.from, width: 15 },
    { title: words.to, width: 15 },
    { title: words.carriedBy, width: 19 },
    { title: words.bound, width: 14, right: true },
    { title: words.atReturn(reference), width: 22, right: true },
  ];
  const rows = referenceOutages.map((outage) => [
    clockName(outage),
    utc(outage.since),
    outage.until === null ? words.outageRuns : utc(outage.until),
    outage.standardPpb === null ? words.oscillator : words.frequencyStandard(outage.standardPpb),
    outage.bound === null ? words.noValue : plusMinus(outage.bound),
    comparisonText(outage, words),
  ]);
  return [
    ...listed(words.referenceOutages, columns, rows, 0, shown),
    { kind: 'text', text: words.referenceOutagesText },
  ];
}
