/** The entry's answer for one audit certificate, by the same functions as `taactl cert verify`. */

import { nodeVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import type { Overdue } from '#evidence/age/overdue.js';
import { answerOfRefusal, type Answer } from '#evidence/answer/answer.js';
import { judgeCertificate } from '#evidence/answer/certificate.js';
import { describeCertificate, describeRefusal } from '#evidence/answer/messages.js';
import { nextStepOfCertificate, type NextStep } from '#evidence/answer/next-step.js';
import type { Refusal } from '#evidence/answer/messages/refusal.js';
import type { Bilingual } from '#evidence/answer/text.js';
import { verifyCertificateBundle, type BundleTrust } from '#evidence/certificate/bundle.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import { plainText, utcOrNull } from './json.js';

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
  /** `no` means that the audit was not passed. `notVerified` is for a file that is no receipt of this TAA. */
  readonly answer: Answer | 'notVerified';
  /** What to do now. You may rely on the certificate if this is `none`. */
  readonly next: NextStep;
  /** Why a provisional answer is too old to accept even for the time being. Otherwise null. */
  readonly overdue: Overdue | null;
  /** A sentence for people, in English and Japanese. */
  readonly reason: Bilingual;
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
  readonly refusedEvidence: readonly { readonly file: 'doubts'; readonly reason: string }[];
}

export interface CertificateContext {
  readonly trust: BundleTrust;
  /** They get the sender's doubts, so they must serve no other check. */
  readonly pools: TaaPools;
  readonly now: TaiNs;
}

export function answerCertificate(
  { receipt, certificate, doubts }: SentCertificate,
  { trust, pools, now }: CertificateContext,
): CertificateAnswer {
  const refusal = doubts == null ? null : pools.add(new Uint8Array(doubts)).refusal;
  const refusedEvidence = refusal === null ? [] : [{ file: 'doubts', reason: refusal.message } as const];
  const audit = verifyCertificateBundle(certificate ?? null, receipt, trust, nodeVerifier);
  if (!audit.ok) return { ...answerOfRefused(audit), refusedEvidence };
  const { audited, sequence, measuredAt, verdict } = audit.statement;
  const doubtsFiles = pools.all.flatMap(({ pool }) => pool.doubtsFilesOf(audited.device));
  const judged = judgeCertificate(audit, doubtsFiles, trust, nodeVerifier, [], now);
  if (!judged.ok) return { ...answerOfRefused(judged), refusedEvidence };
  return {
    answer: judged.answer,
    next: nextStepOfCertificate(judged),
    overdue: judged.overdue ?? null,
    reason: plainText(describeCertificate(judged).title),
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
  reason: plainText(describeRefusal(refusal).title),
  audit: null,
  knownAt: null,
});
