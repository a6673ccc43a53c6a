/** Chooses the banner after a check of documents. It is green only if that covers every file that the visitor gave. */

import { bilingual, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import { listAdvice, stepsFor } from '../../examination/advice.js';
import { resultHeadline } from '../../documents/output/report/check-report.js';
import type { CheckedOnPage } from '../checking.js';
import type { NoAnswer } from '../outcome.js';
import type { Headline } from '../../documents/output/report/markup.js';
import { awaits, oneMoreStep } from '../missing-lists.js';
import type { Offer } from '../fetched-files.js';
import { presentNoAnswer } from '../outcome-messages.js';
import { adviceLine } from './advice.js';

export interface Banner {
  readonly headline: Headline;
  /** False while the report would only say that there is no answer yet. */
  readonly showsReport: boolean;
}

const missingDocument = bilingual(
  'The document of a proof file is missing',
  '対応する文書のない証明ファイルがあります',
);

const notFetched = bilingual('The current evidence could not be fetched', '最新の証拠を取得できませんでした');

/**
 * @param distrust why no TAA is trusted
 * @param offer null if the page has nothing to fetch
 */
export function bannerOfDocuments(
  checked: CheckedOnPage,
  distrust: NoAnswer | undefined,
  offer: Offer | null,
): Banner {
  const { record } = checked;
  const { strayProofs = [], unreadEvidence = [] } = record;
  // A visitor who has no evidence yet needs that first, and the genesis only with it.
  const lacksOnlyGenesis = distrust?.is === 'lacking' && distrust.lack === 'genesis';
  if (distrust !== undefined && (unreadEvidence.length > 0 || !lacksOnlyGenesis))
    return withoutTrust(checked, distrust);
  const step = strayProofs.length > 0 ? null : oneMoreStep(record, offer);
  if (step !== null) {
    const isOneClickAway =
      offer?.state === 'new' &&
      record.documents.every((one) => awaits(offer)(one) && one.warnings.length === 0);
    return { headline: step, showsReport: !isOneClickAway };
  }
  // Until the evidence is fetched, nobody knows whether a visitor must wait or ask for a file.
  const advice = listAdvice(record).filter(
    (one) => offer?.of !== 'evidence' || 'problem' in one || ['askSender', 'review'].includes(one.step),
  );
  const headline = resultHeadline(record, advice.map(adviceLine));
  const title = headline.tone === 'good' ? titleInPlaceOfGreen(strayProofs, offer) : null;
  return { headline: title === null ? headline : { ...headline, tone: 'doubt', title }, showsReport: true };
}

function titleInPlaceOfGreen(strayProofs: readonly string[], offer: Offer | null): Bilingual | null {
  if (strayProofs.length > 0) return missingDocument;
  // The visitor has asked to hear the TAA, whose files may hold a doubt.
  return offer?.of === 'evidence' && offer.state === 'failed' ? notFetched : null;
}

/** A change shows without any TAA, so the request to name one must not hide it. */
function withoutTrust({ record }: CheckedOnPage, distrust: NoAnswer): Banner {
  const request = presentNoAnswer(distrust);
  if (resultHeadline(record).tone !== 'bad') return { headline: request, showsReport: false };
  const documents = record.documents.filter(
    ({ next, file }) => next === 'askSender' && distrust.files?.includes(file) !== true,
  );
  const { en, ja } = request.title;
  const reason = joinSentences(bilingual(`${en}.`, `${ja}。`), request.lead);
  return {
    headline: resultHeadline(record, [...stepsFor(documents, record.checkedAt).map(adviceLine), reason]),
    showsReport: true,
  };
}
