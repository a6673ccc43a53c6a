/** Reads the warnings, notes and impairments that a node reports about itself in its status. */

import type { FindingFacts, ShutDowns } from '#platform/wire/facts/findings.js';
import type { Status } from '../../cluster-client/messages.js';

export interface ReportedFinding extends FindingFacts {
  /** A code of the journal, or a word for all findings of one monitor. */
  readonly subject: string;
  readonly message: string;
}

const NO_FACTS: FindingFacts = { code: '', peer: '', kind: '' };

export const warningsIn = ({ warnings, warningSubjects, warningFacts }: Status): readonly ReportedFinding[] =>
  warnings.map((message, i) => ({
    subject: warningSubjects[i] ?? '',
    message,
    ...(warningFacts[i] ?? NO_FACTS),
  }));

export const notesIn = ({ notes }: Status): readonly ReportedFinding[] =>
  notes.map(({ subject, message, facts }) => ({ subject, message, ...(facts ?? NO_FACTS) }));

/** What the node says about one of its impairments; empty if the reason says it all. */
export const detailsOfImpairment = (status: Status, reason: string): readonly string[] =>
  status.impairmentDetails.filter((_detail, i) => status.impairmentDetailReasons[i] === reason);

export const shutDownsIn = ({ service }: Status): ShutDowns =>
  service?.shutDowns ?? { tsas: [], othersEndedBefore: false };
