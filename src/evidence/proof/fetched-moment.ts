/** Answers for a moment from individual audits that the program itself has just fetched from a log, as `taactl cert get` and the console do. */

import type { SignatureVerifier } from '#base/crypto.js';
import type { PresentOrFetched } from '../age/present.js';
import type { BundleTrust } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import type { JudgedMoment, MomentQuery, MomentRefusal } from '../moment/index.js';
import { askAboutMoment } from './questions.js';
import { causeOfRefusal } from './sources.js';
import { TaaPools } from './taa-pools.js';

interface FetchedContext {
  readonly trust: BundleTrust;
  readonly verifier: SignatureVerifier;
  /** Doubts that the log shows, and no file proves. */
  readonly inLog: readonly Doubt[];
  readonly present: PresentOrFetched;
}

export const noAudits: MomentRefusal = {
  ok: false,
  codes: ['EVIDENCE_MISSING'],
  message: 'there is no receipt of an audit that was passed',
};

/**
 * Never throws, whatever the bytes. A file that does not verify is refused only if no other file replaces it.
 * @param files those of the query's `fromLog`, and any that the program has kept from earlier
 */
export function judgeFetchedMoment(
  files: readonly Uint8Array[],
  query: MomentQuery,
  { trust, verifier, inLog, present }: FetchedContext,
): JudgedMoment | MomentRefusal {
  const kept = files
    .filter((file) => query.fromLog?.files.includes(file) !== true)
    .map((bytes) => ({ bytes }));
  const pools = TaaPools.ofTrust(trust, verifier, present);
  const { unreplaced, byAudits, setAside } = askAboutMoment(pools, kept, query, inLog);
  const refused = unreplaced ?? (byAudits === null ? setAside[0] : undefined);
  return refused === undefined ? (byAudits ?? noAudits) : causeOfRefusal(refused.refusal);
}
