/** Shorthands that ask the verifier about one moment or certificate, for tests of its rules that use plain files and trust one TAA. */

import type { SignatureVerifier } from '#base/crypto.js';
import { JUST_FETCHED, readPresent, type Present } from '#evidence/age/present.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import { summariseMoment } from '#evidence/answer/outcome.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import type { BundleTrust, VerifiedBundle } from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { asClauses } from '#evidence/messages/render.js';
import {
  readMomentQuery,
  type Asked,
  type JudgedMoment,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { judgeFetchedMoment } from '#evidence/proof/fetched-moment.js';
import type { FurtherEvidence, PooledEvidence } from '#evidence/proof/pool.js';
import { askAboutCertificate } from '#evidence/proof/questions.js';
import { TaaPools, type TaaPool } from '#evidence/proof/taa-pools.js';
import { listReasonCodes, type Reason } from '#evidence/reasons/reason.js';
import { repeatedFields } from '#evidence/reasons/repeated-fields.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { untranslated } from '#evidence/messages/text.js';

const presentOf = (now?: Present) => (now === undefined ? JUST_FETCHED : readPresent(now));

/** What the console shows for these files. @param now without it, nothing ages */
export function askAudits(
  files: readonly Uint8Array[],
  asked: Asked,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
  now?: Present,
): JudgedMoment | MomentRefusal {
  const query = readMomentQuery(asked);
  if ('ok' in query) return query;
  return judgeFetchedMoment(files, query, { trust, verifier, inLog, present: presentOf(now) });
}

/** The answer, or the refusal of a doubts file that nothing replaces. */
export function askCertificate(
  audit: VerifiedBundle,
  doubtsFiles: readonly Uint8Array[],
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
  now?: Present,
) {
  const pools = TaaPools.ofTrust(trust, verifier, presentOf(now));
  const files = doubtsFiles.map((bytes) => ({ bytes, namedAs: 'doubts' as const }));
  const subject = { audit, by: pools.all[0] as TaaPool };
  const { judged, unreplaced } = askAboutCertificate(pools, files, subject, inLog);
  if (unreplaced === null) return judged;
  const { cause, reason } = unreplaced.refusal;
  return cause ?? ({ ok: false, codes: ['DOUBTS_UNREADABLE'], message: reason.code } as const);
}

/** The verdict with what a row shows of its reasons. */
export const withWords = (verdict: Verdict) => ({
  ...verdict,
  ...repeatedFields(verdict.reasons),
  reason: asClauses(verdict.reasons, 'auditor'),
  reasonCodes: listReasonCodes(verdict.answer, verdict.reasons),
});

export type Worded = ReturnType<typeof withWords>;

export const summaryOf = (judged: JudgedMoment | MomentRefusal): Worded =>
  withWords(answerToken([{ files: { outcomes: [summariseMoment(judged)] } }]) as Verdict);

export function askPool(
  pool: PooledEvidence,
  token: TimeStampToken,
  further: readonly FurtherEvidence[] = [],
): Worded | null {
  const { verdict } = pool.answerToken(token, further);
  return verdict && withWords(verdict);
}

/** Null unless the single audits decide. */
export function auditsInPool(pool: PooledEvidence, token: Uint8Array): JudgedMoment | MomentRefusal | null {
  const { byAudits, isByAudits } = pool.answerToken(readTimeStampToken(token) as TimeStampToken, []);
  return isByAudits ? byAudits : null;
}

/** A reason with these very words, for a judge that stands in for the evidence. */
export const saying = (text: string): readonly Reason[] => [
  { code: 'NOT_A_TOKEN', text: untranslated(text) },
];
