/** Gives a line to a file that has no stamp to judge, such as a CRL that cannot be read. */

import { concludeDocument } from '../result.js';
import type { DocumentResult, Outcome } from '../rows.js';
import { wordResult } from './result-words.js';

export const resultOfFile = (name: string, outcome: Outcome, sha256: string | null = null): DocumentResult =>
  wordResult(concludeDocument(name, { sha256 }, [{ finding: outcome, clock: null }]));
