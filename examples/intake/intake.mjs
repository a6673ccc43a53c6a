// The intake of a document service. It archives each document that can be relied on, and says what to do about every other one.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Verifier } from 'taa/verify';

/** @typedef {import('taa/verify').SentDocument} SentDocument */
/** @typedef {import('taa/verify').DocumentAnswer} DocumentAnswer */

/**
 * Reads the TAA's genesis, and the evidence files and hourly lists that a nightly job has downloaded from the TSAs.
 * @param {string} folder
 * @param {string} fingerprint as the TAA publishes it, from your own configuration
 */
export function openVerifier(folder, fingerprint) {
  const verifier = new Verifier({ genesis: readFileSync(join(folder, 'genesis')), fingerprint });
  for (const name of readdirSync(folder).filter((file) => /\.(evidence|tokens)$/.test(file))) {
    const added = verifier.addEvidence(readFileSync(join(folder, name)));
    if (!added.ok) throw new Error(`${name}: ${added.message}`);
  }
  return verifier;
}

/** What the service does for each next step. A pending document is taken in again after the next download. */
const statuses = /** @type {const} */ ({
  none: 'accepted',
  wait: 'pending',
  fetchEvidence: 'pending',
  fetchLists: 'pending',
  askForProof: 'returned',
  askSender: 'returned',
});

/**
 * @param {Verifier} verifier
 * @param {SentDocument} document
 * @param {string} archive the folder for accepted documents
 * @param {Date} now
 */
export async function takeIn(verifier, document, archive, now) {
  const result = await verifier.checkDocument(document, now);
  const status = statuses[result.next];
  if (status === 'accepted') store(archive, document, await verifier.makeProof(document, now), result);
  return { status, result };
}

/**
 * The sender chose the document's name, so no path is made of that name.
 * @param {string} archive
 * @param {SentDocument} document
 * @param {Uint8Array | null} proof
 * @param {DocumentAnswer} result
 */
function store(archive, { bytes, token }, proof, result) {
  const folder = join(archive, String(result.sha256));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'document'), bytes);
  if (token) writeFileSync(join(folder, 'document.tsr'), token);
  if (proof) writeFileSync(join(folder, 'document.proof'), proof);
  writeFileSync(join(folder, 'result.json'), `${JSON.stringify(result, null, 2)}\n`);
}
