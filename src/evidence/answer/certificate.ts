/** Answers whether one verified certificate can still be relied on. */

import { ageOf } from '../age/overdue.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { signedAtOf } from '../moment/evidence.js';
import { conclude, type Judged } from './answer.js';
import { findingsOfCertificate, type DoubtSources } from './findings.js';
import { leapTableOf } from './leap-seconds.js';

/** The answer of `judgeCertificate`, with the audit that it is about. */
export interface JudgedCertificate extends Judged {
  readonly audit: VerifiedBundle;
}

export function certificateWithDoubts(audit: VerifiedBundle, sources: DoubtSources): JudgedCertificate {
  const { statement, recoveries, lines } = audit;
  const { device } = statement.audited;
  const doubts = findingsOfCertificate(sources, statement, recoveries.length);
  const passed = statement.verdict === 'pass' ? 'yes' : 'no';
  const conclusion = conclude([passed], [], doubts, signedAtOf(lines), statement.tokenAudit !== undefined);
  return {
    ok: true,
    ...conclusion,
    ...ageOf(conclusion, sources.now),
    device,
    leapTable: leapTableOf([statement]),
    audit,
  };
}
