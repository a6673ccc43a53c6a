/** Calls `judgeMoment` as `taactl` does for evidence files that it has just fetched from the log. */

import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import {
  momentJudge,
  readMomentQuery,
  type Asked,
  type JudgedMoment,
  type MomentRefusal,
} from '#evidence/moment/index.js';

type Files = readonly Uint8Array[];

/** @param further files that somebody has sent */
export function judgeFetched(
  files: Files,
  asked: Asked,
  trust: BundleTrust,
  verifier: SignatureVerifier = nodeVerifier,
  further: Files = [],
): JudgedMoment | MomentRefusal {
  const query = readMomentQuery(asked);
  if ('ok' in query) return query;
  return momentJudge(trust, verifier)([...further, ...files], { ...query, fromLog: { files } });
}
