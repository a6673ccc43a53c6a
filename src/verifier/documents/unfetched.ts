/** What a reader does about a document when the web server of a TAA has failed, and no recent copy stands in for its files. */

import { isMatching, type DocumentResult } from './rows.js';

/**
 * The answer stands, because the other files prove it. But the reader has asked to hear the TAA, whose files may hold a doubt, so even a Yes
 * is not the last word. Fetching mends neither a changed document nor a No.
 */
export const withEvidenceUnfetched = (result: DocumentResult): DocumentResult =>
  isMatching(result.integrity) && result.answer !== 'no'
    ? { ...result, next: 'fetchEvidence', askAgainAt: null }
    : result;
