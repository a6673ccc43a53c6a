/** Replaces every sentence in the nodes' statuses with a marker, for tests that the diagnosis of `taactl doctor` does not depend on their wording. */

import type { DoctorFinding } from '#operations/operator/doctor/finding.js';
import { summarise, type Situation } from '#operations/operator/doctor/summary.js';
import { doctorExitCode } from '../../../cmd/taactl/commands/doctor/result.js';
import type { Status } from '#operations/cluster-client/messages.js';

const marked = (sentence: string): string => (sentence === '' ? '' : '■');

const statusWithMarkers = (status: Status): Status => ({
  ...status,
  warnings: status.warnings.map(marked),
  impairmentDetails: status.impairmentDetails.map(marked),
  membershipProblem: marked(status.membershipProblem),
  notes: status.notes.map((note) => ({ ...note, message: marked(note.message) })),
  links: status.links.map((link) => ({ ...link, problem: marked(link.problem) })),
});

/** The same answers, with one marker in the place of every sentence of a node. */
export const withMarkers = (situation: Situation): Situation => ({
  ...situation,
  statuses: situation.statuses.map((answer) =>
    'value' in answer ? { ...answer, value: statusWithMarkers(answer.value) } : answer,
  ),
});

const outline = ({ area, node, state, code, declared }: DoctorFinding): string =>
  `${area} ${node ?? 'cluster'} ${state} ${code} ${declared.code}`;

/** All of a diagnosis but its sentences. */
export function diagnosisOf(situation: Situation, summariser = summarise): object {
  const { verdict, findings, causes } = summariser(situation);
  return {
    verdict,
    exitCode: doctorExitCode(findings),
    findings: findings.map(outline),
    folding: causes.map((cause) => [outline(cause), ...cause.consequences.map(outline)]),
  };
}
