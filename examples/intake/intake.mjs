// The intake of a document service. It archives each document that can be relied on, and says what to do about every other one.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Verifier } from 'taa/verify';
import { idOf } from './archive.mjs';
import { cachingCrlsIn } from './crls.mjs';

/** @typedef {import('taa/verify').SentDocument} SentDocument */
/** @typedef {import('./archive.mjs').Archive} Archive */

/** After a timeout, requests fail at once for this long. Otherwise each of 10,000 documents would wait for a server that hangs. */
const PAUSE_MS = 300_000;

/**
 * @param {string} address of the folder in which the TAA publishes, or the path of a copy of that folder
 * @returns {import('taa/verify').ReadPublished}
 */
function readerOf(address) {
  if (!/^https?:/i.test(address)) return (name) => readFile(join(address, name));
  const folder = address.endsWith('/') ? address : `${address}/`;
  let pausedUntil = 0;
  return (name, { signal }) => {
    if (performance.now() < pausedUntil) throw new Error('an earlier request has timed out');
    return fetch(folder + name, { signal }).catch((error) => {
      if (signal.aborted) pausedUntil = performance.now() + PAUSE_MS;
      throw error;
    });
  };
}

/**
 * A service opens one verifier at its start, and keeps it.
 * @param {{ address: string, fingerprint: string }[]} taas as each TAA publishes them, from your own configuration
 * @param {Archive} archive
 * @param {Uint8Array[]} roots files of root certificates, under which the stamps of TSAs without a TAA count too
 */
export async function openVerifier(taas, archive, roots = []) {
  const verifier = await Verifier.open({
    ...(roots.length > 0 && { roots, fetchCrl: cachingCrlsIn(archive.crlFolder) }),
    taas: taas.map(({ address, fingerprint }) => ({
      fingerprint,
      read: readerOf(address),
      // With the stored genesis, the service also starts while the TAA's server is down.
      genesis: archive.genesis(fingerprint),
    })),
  });
  for (const [fingerprint, genesis] of verifier.geneses) archive.storeGenesis(fingerprint, genesis);
  return verifier;
}

/** What the service does for each next step. A held document is pending too. The nightly job takes each pending document in again. */
const statuses = /** @type {const} */ ({
  none: 'accepted',
  wait: 'pending',
  review: 'held',
  // Only a verifier with `roots` gives this step. A service that accepts only audited clocks gives no roots.
  unaudited: 'accepted',
  fetchEvidence: 'pending',
  fetchLists: 'pending',
  askForProof: 'returned',
  askSender: 'returned',
});

/**
 * A review can end the hold on a document, but cannot make its date final. Nor can a valid stamp do that for
 * the other documents of its ZIP file.
 * @param {import('taa/verify').DocumentAnswer} result
 * @param {boolean} isReviewed
 */
export function chooseStatus(result, isReviewed) {
  const status = result.next === 'review' && isReviewed ? 'accepted' : statuses[result.next];
  if (status !== 'accepted') return status;
  const isFinal = [result, ...result.contents].every(({ answer }) =>
    ['yes', 'yesWithoutInterlock', 'valid'].includes(answer),
  );
  return isFinal ? 'accepted' : 'pending';
}

/**
 * @param {Verifier} verifier
 * @param {SentDocument} document
 * @param {Archive} archive
 * @param {Date} now
 */
export async function takeIn(verifier, document, archive, now) {
  const result = await verifier.checkDocument(document, now);
  const id = idOf(document);
  const status = chooseStatus(result, archive.isReviewed(id));
  const isWaiting = status === 'pending' || status === 'held';
  if (isWaiting && !archive.has('accepted', id)) archive.store('pending', document, result, now);
  if (status === 'accepted') {
    const proof = (await verifier.makeProof(document, now)) ?? document.proof;
    archive.store(status, { ...document, proof }, result, now);
    archive.endPending(id);
  }
  return { status, id, result };
}
