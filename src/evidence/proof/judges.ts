/** Answers one question from plain files under the trust in one TAA, for `taa/verify` and for programs that fetch from a log. */

import type { SignatureVerifier } from '#base/crypto.js';
import { JUST_FETCHED, readPresent, type Present, type PresentOrFetched } from '../age/present.js';
import type { JudgedCertificate } from '../answer/certificate.js';
import type { OtherDeviceRefusal } from '../answer/findings.js';
import type { BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import type { DoubtsRefusal } from '../doubts/file.js';
import {
  readMomentQuery,
  type Asked,
  type JudgedMoment,
  type MomentQuery,
  type MomentRefusal,
} from '../moment/index.js';
import { askAboutCertificate, askAboutMoment, type MomentFinding } from './questions.js';
import { causeOfRefusal } from './sources.js';
import { TaaPools, type TaaPool } from './taa-pools.js';

const poolsFor = (trust: BundleTrust, verifier: SignatureVerifier, now: Present | undefined): TaaPools =>
  TaaPools.ofTrust(trust, verifier, now === undefined ? JUST_FETCHED : readPresent(now));

/**
 * Verifies evidence, and says whether a TSA's clock was vouched for at a moment and whether the TSA was
 * permitted to issue. The answer is that of the single audits; `Verifier` also reads coverage statements.
 * @param files in any order: the receipts of one device, or its bracket and supplement, and its doubts file.
 *   For a token, also pass these files for the other devices of its group, and the list files. Of several
 *   doubts files, the newest counts. An evidence file or a proof file supplies its doubts, and a proof file of
 *   the token also its records. A file that does not verify is refused only if no other file replaces it
 * @param trust leave out its `at`, because the evidence is judged for its own moment
 * @param inLog doubts that the caller has read from the log of a cluster that has no complete doubts file
 * @param now the present time. With it, evidence that is too old makes the answer provisional and `overdue`.
 *   Without it, nothing ages, which is safe only if the caller has just fetched the evidence
 * @returns the answer, or why the evidence does not hold; never throws, whatever the bytes
 */
export function judgeMoment(
  files: readonly Uint8Array[],
  asked: Asked,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
  now?: Present,
): JudgedMoment | MomentRefusal {
  const query = readMomentQuery(asked);
  if ('ok' in query) return query;
  const supporting = files.map((bytes) => ({ bytes }));
  return answerOfAudits(askAboutMoment(poolsFor(trust, verifier, now), supporting, query, inLog));
}

export const noAudits: MomentRefusal = {
  ok: false,
  codes: ['EVIDENCE_MISSING'],
  message: 'there is no receipt of an audit that was passed',
};

/** For a caller that shows single audits, and no coverage statements. */
function answerOfAudits(finding: MomentFinding<unknown>): JudgedMoment | MomentRefusal {
  const { unreplaced, byAudits, setAside } = finding;
  const refused = unreplaced ?? (byAudits === null ? setAside[0] : undefined);
  return refused === undefined ? (byAudits ?? noAudits) : causeOfRefusal(refused.refusal);
}

/**
 * Says whether a verified certificate can be relied on, given the doubts that have arisen since it was issued.
 * @param audit as returned by `verifyCertificateBundle`, which does not know what was found after the receipt was made
 * @param doubtsFiles doubts files, evidence files or proof files of the same device; the newest doubts count. Without any, the answer is
 *   provisional at best. A file that does not verify is refused only if no other file has the doubts of the device
 * @param inLog doubts that the caller has read from the log, and that no file proves. They can only make the answer worse
 * @param now the present time. With it, doubts that are missing or more than seven days old make the answer `overdue`. Without it,
 *   doubts of any age count as current, which is safe only if the caller has just fetched them
 * @returns the answer, or why a doubts file does not hold; never throws, whatever the bytes
 */
export function judgeCertificate(
  audit: VerifiedBundle,
  doubtsFiles: readonly Uint8Array[],
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
  now?: Present,
): JudgedCertificate | DoubtsRefusal | OtherDeviceRefusal {
  const pools = poolsFor(trust, verifier, now);
  const files = doubtsFiles.map((bytes) => ({ bytes, namedAs: 'doubts' as const }));
  const { judged, unreplaced } = askAboutCertificate(
    pools,
    files,
    { audit, by: pools.all[0] as TaaPool },
    inLog,
  );
  if (unreplaced === null) return judged;
  const { cause, message } = unreplaced.refusal;
  return (cause ?? { ok: false, codes: ['DOUBTS_UNREADABLE'], message }) as
    | DoubtsRefusal
    | OtherDeviceRefusal;
}

/**
 * `judgeMoment` for a program that has just searched the log for the moment.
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
  return answerOfAudits(askAboutMoment(TaaPools.ofTrust(trust, verifier, present), kept, query, inLog));
}

interface FetchedContext {
  readonly trust: BundleTrust;
  readonly verifier: SignatureVerifier;
  /** Doubts that the log shows, and no file proves. */
  readonly inLog: readonly Doubt[];
  readonly present: PresentOrFetched;
}
