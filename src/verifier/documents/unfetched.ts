/** Adjusts the result of a document when the TAA's web server has failed, and no recent copy of the published evidence is at hand. */

import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { JudgedDocument } from './result.js';
import { isMatching } from './rows.js';

/**
 * Whether a server has failed to give the evidence of any of these judged tokens, or one of the hourly lists that they lack.
 * @param unrecorded those of the tokens that no record protects from a theft. For them, evidence that is over seven days old is a failure too
 */
export type IsUnfetched = (
  tokens: readonly TimeStampToken[],
  missingLists: readonly string[],
  unrecorded: readonly TimeStampToken[],
) => boolean;

/**
 * The answer stands, because the other files prove it. But the reader has asked to hear the TAA, whose files may hold a doubt, so even a Yes
 * is not the last word. Fetching mends neither a changed document nor a No.
 */
export function withEvidenceUnfetched(judged: JudgedDocument): JudgedDocument {
  const told: JudgedDocument = { ...judged, reasons: [...judged.reasons, { code: 'EVIDENCE_NOT_FETCHED' }] };
  const canHelp = isMatching(judged.integrity) && judged.answer !== 'no';
  return canHelp ? { ...told, next: 'fetchEvidence', askAgainAt: null } : told;
}
