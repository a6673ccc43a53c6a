/** Answers whether one verified certificate can still be relied on. */

import { ageOf } from '../age/overdue.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { signedAtOf } from '../moment/evidence.js';
import { withoutProspects, type Reason } from '../reasons/reason.js';
import { conclude, type Judged } from '../moment/rules/answer.js';
import { coveredReasons } from './covered-reason.js';
import { contradictionReasons, doubtReasons } from './doubt-reasons.js';
import { findingsOfCertificate, type DoubtSources } from '../moment/doubts/findings.js';
import { leapTableOf } from '../moment/question/leap-seconds.js';
import type { StepFacts } from './next-step.js';

/** The answer about a certificate, with the audit that it is about. */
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

const certifiedCodes = {
  pass: 'CERTIFIED_PASS',
  fail: 'CERTIFIED_FAILURE',
  inconclusive: 'CERTIFIED_INCONCLUSIVE',
} as const;

/** What the certificate states. @param isAttached to a printed certificate */
export function certifiedReason({ audit: { statement } }: JudgedCertificate, isAttached = false): Reason {
  const { verdict, sequence, serial } = statement;
  return { code: certifiedCodes[verdict], audit: sequence, attachedSerial: isAttached ? serial : undefined };
}

/** The answer with its reasons. A certificate needs no settlement, so only its doubts can be missing. */
export function summariseCertificate(judged: JudgedCertificate): StepFacts {
  const { answer, doubts, leapTable } = judged;
  const [doubt] = answer === 'inDoubt' ? doubts.inForce : [];
  // Only a token is confirmed or not, so what a certificate can become needs no mention.
  const missing = answer === 'provisional' ? withoutProspects(coveredReasons(judged)) : [];
  const reasons = [
    ...(doubt === undefined ? [certifiedReason(judged)] : doubtReasons(doubt, leapTable)),
    ...missing,
    ...contradictionReasons(doubts.contradiction),
  ];
  return { answer, reasons, ...(doubts.awaitsDecision && { awaitsDecision: true }) };
}
