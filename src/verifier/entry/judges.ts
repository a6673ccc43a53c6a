/** The judges that `taa/verify` exports. They judge by the rules of src/evidence, and give each verdict its reason in words. */

import type { SignatureVerifier } from '#base/crypto.js';
import { readPresent, type PresentSource } from '#evidence/age/present.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, type EvidenceFileRefusal } from '#evidence/coverage/file.js';
import { judgeByCoverage, summariseEvidence, type EvidenceSummary } from '#evidence/coverage/judge.js';
import { wordVerdict, type TokenVerdict } from '#evidence/messages/token-verdict.js';
import type { FromLog } from '#evidence/moment/index.js';
import { PooledEvidence, type FurtherEvidence } from '#evidence/proof/pool.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';

/** A verified public evidence file of one TSA, with a function that judges the TSA's tokens by it. */
export interface EvidenceJudge extends EvidenceSummary {
  readonly ok: true;
  /** A `TokenJudge` for `checkDocuments`. */
  readonly judge: (token: TimeStampToken) => TokenVerdict | null;
}

/**
 * Verifies an evidence file once, for any number of tokens. Never throws, whatever the bytes.
 * @param trust from `trustOfGenesis`
 * @param now decides whether the doubts in the file are recent enough. Give a function if the judge is kept
 */
export function evidenceJudge(
  file: Uint8Array,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  now: PresentSource,
): EvidenceJudge | EvidenceFileRefusal {
  const evidence = verifyEvidenceFile(file, trust, verifier);
  if (!evidence.ok) return evidence;
  const context = { verifier, cluster: trust.clusterId, lists: [] };
  return {
    ok: true,
    judge: (token) => {
      const verdict = judgeByCoverage(evidence, token, { ...context, now: readPresent(now) });
      return verdict && wordVerdict(verdict);
    },
    ...summariseEvidence(evidence),
  };
}

/** Judges tokens offline by all the evidence that was added to it, and forgets none of it. No method throws, whatever the bytes. */
export class EvidencePool extends PooledEvidence {
  /**
   * A `TokenJudge` for `checkDocuments`. `further` are files of any kind for this token alone; only their doubts are kept.
   * @param fromLog for `taactl`, which has just made some of these files from the log
   */
  readonly judge = (
    token: TimeStampToken,
    _bytes?: Uint8Array,
    further: readonly FurtherEvidence[] = [],
    fromLog?: FromLog,
  ): TokenVerdict | null => this.answerFor(token, further, fromLog).verdict;

  /** `judge` and `partsFor` in one step. */
  answerFor(
    token: TimeStampToken,
    further: readonly FurtherEvidence[],
    fromLog?: FromLog,
  ): { readonly verdict: TokenVerdict | null; readonly parts: () => readonly Uint8Array[] } {
    const { verdict, parts } = this.answerToken(token, further, fromLog);
    return { verdict: verdict && wordVerdict(verdict), parts };
  }
}
