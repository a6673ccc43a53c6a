/** Gives the answer of `Verifier` for one audit certificate, by the same examination as `taactl cert verify`. */

import type { Overdue } from '#evidence/age/overdue.js';
import { answerOfRefusal, type Answer } from '#evidence/moment/rules/answer.js';
import { summariseCertificate } from '#evidence/answer/certificate.js';
import { describeCertificate, describeRefusal } from '#evidence/messages/answers.js';
import { chooseNextStep, type NextStep } from '#evidence/answer/next-step.js';
import { codeOfRefusal, listReasonCodes, type ReasonCode, type Refusal } from '#evidence/reasons/reason.js';
import type { Bilingual } from '#evidence/messages/text.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import { examineAudits, type AuditFile } from '../examination/audits.js';
import { unarmoured } from '../examination/kinds.js';
import { utcOrNull } from './json.js';
import { refusalFields, type RefusalFields } from '../documents/output/refusal.js';

/** An audit certificate, with the files that came with it. */
export interface SentCertificate {
  /** The receipt, which also holds the certificate. */
  readonly receipt: Uint8Array;
  /** The certificate as a file of its own (`.p7m`). If it is given, the receipt must be for it. */
  readonly certificate?: Uint8Array | null | undefined;
  /** The TSA's doubts file, or an evidence file or a proof file that holds it. One that does not verify is ignored. */
  readonly doubts?: Uint8Array | null | undefined;
}

/** The result of `Verifier.checkCertificate`, as plain JSON. Times are in UTC. */
export interface CertificateAnswer {
  /** `no` means that the audit was not passed. `notVerified` is for a file that is no receipt of a trusted TAA. */
  readonly answer: Answer | 'notVerified';
  /** What to do now. You may rely on the certificate if this is `none`. */
  readonly next: NextStep;
  /** Why a provisional answer is too old to accept even for the time being. Otherwise null. */
  readonly overdue: Overdue | null;
  /** A sentence for people, in English and Japanese. */
  readonly reason: Bilingual;
  /** Why the answer is what it is, for programs. */
  readonly reasonCodes: readonly ReasonCode[];
  /** What the certificate says. Null unless it is genuine. */
  readonly audit: {
    readonly device: string;
    /** The distinguished name in the TSA's own certificate. */
    readonly tsa: string | null;
    /** The number of the audit, in decimal. */
    readonly sequence: string;
    readonly measuredAt: string;
    readonly verdict: TimeAuditStatement['verdict'];
  } | null;
  /** The answer says nothing of what became known after this. */
  readonly knownAt: string | null;
  /** The sender's `doubts` if they were not used, and why. */
  readonly refusedEvidence: readonly ({ readonly file: 'doubts' } & RefusalFields)[];
}

/** @param pools get the sender's doubts, so they must serve no other check */
export function answerCertificate(sent: SentCertificate, pools: TaaPools): CertificateAnswer {
  const files = (['receipt', 'certificate', 'doubts'] as const).flatMap((kind): readonly AuditFile[] => {
    const bytes = sent[kind];
    // A copy, because the doubts outlive the check, and the caller may use its buffer again.
    return bytes == null ? [] : [{ kind, bytes: unarmoured(new Uint8Array(bytes), true) }];
  });
  const { finding, setAside } = examineAudits(pools, files, null);
  const refusedEvidence = setAside.map(
    ({ refusal }) => ({ file: 'doubts', ...refusalFields(refusal) }) as const,
  );
  if (finding.is === 'refused') return { ...answerOfRefused(finding.refusal), refusedEvidence };
  if (finding.is !== 'certificate') throw new Error('one receipt always asks about its certificate');
  const { judged } = finding;
  const { audited, sequence, measuredAt, verdict } = judged.audit.statement;
  const summary = summariseCertificate(judged);
  return {
    answer: judged.answer,
    next: chooseNextStep(summary),
    overdue: judged.overdue ?? null,
    reason: describeCertificate(judged).title,
    reasonCodes: listReasonCodes(summary.answer, summary.reasons),
    audit: {
      device: audited.device,
      tsa: audited.distinguishedName,
      sequence: String(sequence),
      measuredAt: measuredAt.utc,
      verdict,
    },
    knownAt: utcOrNull(judged.knownAt, judged.leapTable),
    refusedEvidence,
  };
}

const answerOfRefused = (refusal: Refusal): Omit<CertificateAnswer, 'refusedEvidence'> => ({
  answer: answerOfRefusal(refusal.codes) ?? 'notVerified',
  next: 'askSender',
  overdue: null,
  reason: describeRefusal(refusal).title,
  reasonCodes: [codeOfRefusal(refusal)],
  audit: null,
  knownAt: null,
});
