// The nightly job of the intake. It checks the accepted documents again, because a Yes can be withdrawn, and it retries the pending ones.
// It also names the documents whose stamps must be renewed.
import { chooseStatus, takeIn } from './intake.mjs';

/** @typedef {import('taa/verify').Verifier} Verifier */
/** @typedef {import('taa/verify').DocumentAnswer} DocumentAnswer */
/** @typedef {import('./archive.mjs').Archive} Archive */

/**
 * `withdrawn`: an accepted document has lost its Yes. `unchecked`: no current evidence says whether it still has its Yes.
 * `held`: a person must look at a sign of an edit or of a revocation. `renew`: the TSA's certificate ends soon, or has ended.
 * @typedef {object} Finding
 * @property {import('./archive.mjs').Status | 'withdrawn' | 'unchecked' | 'held' | 'renew'} status
 * @property {string} id
 * @property {DocumentAnswer} [result]
 * @property {string} [error] why the document's folder cannot be used
 */

/** Evidence is published within four days. A document that waits much longer is of a TSA that publishes none, and needs a proof file. */
const MAX_PENDING_MS = 14 * 86_400_000;
const RENEW_WITHIN_MS = 90 * 86_400_000;

/**
 * Yields a finding for each pending document, and for each accepted one that has no Yes tonight, or whose stamp must be renewed.
 * @param {Verifier} verifier
 * @param {Archive} archive
 * @param {Date} now
 * @returns {AsyncGenerator<Finding>}
 */
export async function* runNightly(verifier, archive, now) {
  const jobs = [
    ...archive.ids('accepted').map((id) => ({ id, work: checkAgain })),
    ...archive.ids('pending').map((id) => ({ id, work: retry })),
  ];
  for (const { id, work } of jobs)
    try {
      yield* await work(verifier, archive, id, now);
    } catch (error) {
      // One damaged folder must not hide the withdrawal of another document.
      yield { status: 'unchecked', id, error: String(error) };
    }
}

/**
 * Whether the evidence is only old or missing, and says nothing against the document.
 * @param {import('taa/verify').FileAnswer} result
 */
const lacksEvidence = ({ answer, next }) =>
  ['yes', 'yesWithoutInterlock', 'provisional', 'valid', 'noEvidence'].includes(answer) ||
  (answer === 'notShown' && ['fetchEvidence', 'fetchLists', 'review'].includes(next));

/**
 * @param {Verifier} verifier
 * @param {Archive} archive
 * @param {string} id
 * @param {Date} now
 * @returns {Promise<Finding[]>}
 */
async function checkAgain(verifier, archive, id, now) {
  const { document } = archive.read('accepted', id);
  const result = await verifier.checkDocument(document, now);
  if (![result, ...result.contents].every(lacksEvidence)) {
    const proof = await verifier.makeProof(document, now);
    if (proof !== null) archive.storeWithdrawal(id, proof);
    return [{ status: 'withdrawn', id, result }];
  }
  /** @type {Finding[]} */
  const findings = [];
  const status = chooseStatus(result, archive.isReviewed(id));
  if (status === 'held') findings.push({ status, id, result });
  // A cached file answers for up to seven days, but somebody must learn that the server has failed.
  else if (status !== 'accepted' || result.failedReads.length > 0)
    findings.push({ status: 'unchecked', id, result });
  const { certificateEnds } = result;
  if (certificateEnds !== null && Date.parse(certificateEnds) - now.getTime() <= RENEW_WITHIN_MS)
    findings.push({ status: 'renew', id, result });
  return findings;
}

/**
 * @param {Verifier} verifier
 * @param {Archive} archive
 * @param {string} id
 * @param {Date} now
 * @returns {Promise<Finding[]>}
 */
async function retry(verifier, archive, id, now) {
  const { document, storedAt } = archive.read('pending', id);
  const finding = await takeIn(verifier, document, archive, now);
  const { status, result } = finding;
  // A failed server is not the sender's fault.
  const isOverdue = now.getTime() - storedAt.getTime() > MAX_PENDING_MS && result.failedReads.length === 0;
  if (status === 'accepted' || status === 'held' || (status === 'pending' && !isOverdue)) return [finding];
  // The sender may have discarded the document meanwhile, so it is kept.
  archive.store('returned', document, result, now);
  archive.endPending(id);
  return [{ status: 'returned', id, result }];
}
