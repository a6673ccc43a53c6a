/**
 * Makes the one list of findings that a node shows in its status and its metrics. Findings have two sources: ./board.ts remembers what was
 * logged, and some monitors compute their warnings each time that they are asked.
 */

import type { PulledMetrics, Sample } from '#platform/program/pulled-metric.js';
import { encodeFacts, type NodeWarning } from '#platform/wire/facts/findings.js';
import type { StatusMessage } from '#rpc/backend.js';
import type { ShownFinding } from './board.js';

/** What the monitors have found, by subject. A finding without facts for programs is a plain sentence with cause and remedy. */
export type MonitorFindings = Readonly<Record<string, readonly (NodeWarning | string)[]>>;

const findingsOf = (bySubject: MonitorFindings, isNote: boolean): readonly ShownFinding[] =>
  Object.entries(bySubject).flatMap(([subject, findings]) =>
    findings.map((one) =>
      typeof one === 'string' ? { subject, message: one, isNote } : { ...one, subject, isNote },
    ),
  );

/** A finding of the board is left out if an impairment or a monitor reports its code. */
export function joinFindings(
  monitors: { readonly warnings: MonitorFindings; readonly notes: MonitorFindings },
  board: readonly ShownFinding[],
  impairments: readonly string[],
): readonly ShownFinding[] {
  const computed = [...findingsOf(monitors.warnings, false), ...findingsOf(monitors.notes, true)];
  const reported = new Set([...impairments, ...computed.map(({ code, subject }) => code ?? subject)]);
  return [...computed, ...board.filter(({ subject }) => !reported.has(subject))];
}

/** The fields of the status that hold the findings. */
export function encodeFindings(
  findings: readonly ShownFinding[],
): Pick<StatusMessage, 'warnings' | 'warningSubjects' | 'warningFacts' | 'notes'> {
  const problems = findings.filter(({ isNote }) => !isNote);
  const notes = findings.filter(({ isNote }) => isNote);
  return {
    warnings: problems.map(({ message }) => message),
    warningSubjects: problems.map(({ subject }) => subject),
    warningFacts: problems.map(encodeFacts),
    notes: notes.map((note) => ({ subject: note.subject, message: note.message, facts: encodeFacts(note) })),
  };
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
