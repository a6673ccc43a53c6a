/** Joins the findings that stand on the board with those that monitors compute on demand, for the status and the metrics. */

import type { PulledMetrics, Sample } from '#platform/program/pulled-metric.js';
import { codeIn } from '#reporting/diagnosis/catalogue.js';
import type { ShownFinding } from './board.js';

/** Sentences with cause and remedy, by subject. */
type Sentences = Readonly<Record<string, readonly string[]>>;

const findingsOf = (sentences: Sentences, isNote: boolean): readonly ShownFinding[] =>
  Object.entries(sentences).flatMap(([subject, texts]) =>
    texts.map((message) => ({ subject, message, isNote })),
  );

/** A finding of the board is left out if an impairment or a monitor reports its code. */
export function joinFindings(
  monitors: { readonly warnings: Sentences; readonly notes: Sentences },
  board: readonly ShownFinding[],
  impairments: readonly string[],
): readonly ShownFinding[] {
  const computed = [...findingsOf(monitors.warnings, false), ...findingsOf(monitors.notes, true)];
  const reported = new Set([...impairments, ...computed.map(({ message }) => codeIn(message))]);
  return [...computed, ...board.filter(({ subject }) => !reported.has(subject))];
}

export const findingMetrics: PulledMetrics<{ readonly findings?: readonly ShownFinding[] }> = {
  taa_node_findings: [
    'Lines that taactl status shows for this node, by their code or subject. The level is problem, or note for mere advice.',
    ({ findings = [] }) => {
      const samples = new Map<string, Sample>();
      for (const { subject, isNote } of findings) {
        const labels = { code: subject, level: isNote ? 'note' : 'problem' };
        const key = `${labels.code} ${labels.level}`;
        samples.set(key, [labels, (samples.get(key)?.[1] ?? 0) + 1]);
      }
      return [...samples.values()];
    },
    ['code', 'level'],
  ],
};
