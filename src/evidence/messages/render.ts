/** Turns the reasons for an answer (../reasons/table.ts) into sentences, given the kind of reader and the present time. No other file does so. */

import type { TaiNs } from '#base/time/types.js';
import { asSentence, joinClauses, joinSentences, type Bilingual } from './text.js';
import { inReadingOrder, type Reason } from '../reasons/reason.js';
import { adviceSentences } from './sentences/advice.js';
import { auditSentences } from './sentences/audits.js';
import { coveredSentences } from './sentences/covered.js';
import { documentSentences } from './sentences/documents.js';
import { doubtSentences } from './sentences/doubts.js';
import { evidenceSentences } from './sentences/evidence.js';
import { fileSentences } from './sentences/files.js';
import { refusedFileSentences } from './sentences/refused-files.js';
import { revisionSentences } from './sentences/revisions.js';
import type { Context, Sentences } from './sentences/sentence.js';
import { signerSentences } from './sentences/signers.js';
import { validitySentences } from './sentences/validity.js';
import { warningSentences } from './sentences/warnings.js';
import { termsFor, type Reader } from './terms.js';

/** The compiler refuses this table if a code has no sentence. */
const sentences: Sentences = {
  ...coveredSentences,
  ...doubtSentences,
  ...auditSentences,
  ...signerSentences,
  ...evidenceSentences,
  ...validitySentences,
  ...documentSentences,
  ...revisionSentences,
  ...fileSentences,
  ...refusedFileSentences,
  ...adviceSentences,
  ...warningSentences,
};

function renderClauses(reasons: readonly Reason[], reader: Reader, now?: TaiNs): readonly Bilingual[] {
  const context: Context = { ...termsFor[reader], now, quote: (quoted) => asClauses(quoted, reader, now) };
  // The compiler cannot see that the code selects the function for these very values.
  return reasons.map((reason) => sentences[reason.code](reason as never, context));
}

/**
 * One text without a capital letter or a final stop, so that it can stand inside another sentence.
 * @param now without it, a date to wait for is named even if it has passed
 */
export const asClauses = (reasons: readonly Reason[], reader: Reader, now?: TaiNs): Bilingual =>
  joinClauses(...renderClauses(reasons, reader, now));

/** A sentence for each reason, in the given order. */
export const asSentences = (reasons: readonly Reason[], reader: Reader, now?: TaiNs): Bilingual =>
  joinSentences(...renderClauses(reasons, reader, now).map(asSentence));

/** What the holder of a document reads in the terminal, a report or a CSV file. @param answer of the row or the document */
export const explainAnswer = (answer: string, reasons: readonly Reason[], now?: TaiNs): Bilingual =>
  asSentences(inReadingOrder(answer, reasons), 'holder', now);

/** Why a file is not used as evidence, as a clause that follows the name of the file. */
export const explainRefusal = ({ reason }: { readonly reason: Reason }): Bilingual =>
  asClauses([reason], 'holder');
