/**
 * Decides the answer about a token from the facts about its certificates (src/evidence/validity). It reads no
 * file, fetches nothing, and verifies no signature.
 */

import type { TaiNs } from '#base/time/types.js';
import type { PosixSeconds } from '#base/calendar.js';
import { isCovered } from '#evidence/answer/answer.js';
import { answerFromFacts } from '#evidence/answer/from-facts.js';
import { noFacts, objection } from '#evidence/answer/token-facts.js';
import { withReasons, type Verdict } from '#evidence/answer/token-verdict.js';
import { unitName } from '#evidence/answer/tsa-name.js';
import { withoutAdvice, type Reason } from '#evidence/reasons/reason.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import { judgeRegisteredKey, mayRevokeKey } from '#evidence/validity/registered-key.js';
import type { KeyCertificate, StampFacts } from '#evidence/validity/stamp.js';
import {
  decideValidity,
  isInFuture,
  type StampTimes,
  type StampValidity,
  type ValidStamp,
} from '#evidence/validity/stamp-validity.js';
import { isCompromise, isHold } from '#evidence/validity/status.js';
import type { ClockVerdict } from '../stamp-row.js';
import type { Warning } from '../warnings.js';
import { findSuspicion, type Believe, type ClaimContext, type Suspicion } from './claims.js';
import type { FetchFailure } from './fetching.js';
import { explainFailure, explainFault, explainRevocation, explainUncleared, taiOf } from './reasons.js';

/** A later stamp that covers the token, and that is good itself. */
export interface Cover {
  readonly at: PosixSeconds;
  /** Until when that stamp is valid; null if it has a Yes. */
  readonly validUntil: TaiNs | null;
}

/** What a verdict depends on beside the token's certificates. */
export interface Circumstances extends ClaimContext {
  readonly signedAt: PosixSeconds;
  readonly now: PosixSeconds;
  readonly covers: readonly Cover[];
  /** By the id of the certificate. */
  readonly failures: ReadonlyMap<string, FetchFailure>;
}

const timesOf = ({ signedAt, now, covers }: Circumstances): StampTimes => ({
  signedAt,
  now,
  coveredAt: covers.map(({ at }) => at),
});

const coveredBy = ({ at }: Cover): Reason => ({ code: 'COVERED_BY_LATER_STAMP', at: taiOf(at) });

/** The answer for a token whose key a TAA has registered. @param verdict that of the TAAs */
export function judgeAudited(
  verdict: Verdict,
  certificates: readonly KeyCertificate[],
  circumstances: Circumstances,
): ClockVerdict {
  const judged = withKeyRevocation(verdict, certificates, circumstances);
  if (!isCovered(judged.answer)) return judged;
  const changesAnswer = (believe: Believe): boolean =>
    !isCovered(withKeyRevocation(verdict, certificates.map(believe), circumstances).answer);
  const suspicion = findSuspicion(certificates.filter(mayRevokeKey), changesAnswer, circumstances);
  if (suspicion?.origin === 'named')
    return { ...objecting(verdict, 'revocation', [suspicion.cause, suspicion.advice]), answer: 'notShown' };
  const failure = verdict.facts?.isRecorded === true ? [] : explainUnitFailure(certificates, circumstances);
  const warnings = [...(suspicion === null ? [] : [warningOf(suspicion)]), ...warningsOfFailure(failure)];
  if (warnings.length === 0) return judged;
  const isSettled = warnings.every(({ next }) => next === undefined);
  const told = withReasons(isSettled ? judged : withoutClearance(judged), withoutAdvice(failure));
  return { ...told, revocationWarnings: warnings };
}

/** While a revocation may be hidden, a clean list that the sender may have chosen settles nothing. */
const withoutClearance = ({
  isRevocationJudged: _is,
  revocationKnownAt: _at,
  ...rest
}: ClockVerdict): ClockVerdict => rest;

/** Empty if the list of any registered certificate could be had, or if none is owed. */
function explainUnitFailure(
  certificates: readonly KeyCertificate[],
  { failures, now }: Circumstances,
): readonly Reason[] {
  const running = certificates.filter((one) => one.isRegistered && now <= one.certificate.notAfter);
  const failed = running.map(({ certificate }) => {
    const failure = failures.get(certificate.id);
    return failure === undefined ? [] : explainFailure(certificate, failure);
  });
  return failed.every((reasons) => reasons.length > 0) ? (failed[0] ?? []) : [];
}

function warningsOfFailure([cause, ...advice]: readonly Reason[]): readonly Warning[] {
  if (cause === undefined) return [];
  const reasons: readonly Reason[] = [{ code: 'REVOCATION_NOT_JUDGED' }, ...advice];
  return [{ code: 'revocationNotFetched', reasons, next: 'fetchEvidence' }];
}

const warningOf = ({ origin, cause, advice }: Suspicion): Warning => ({
  code: 'unverifiedRevocation',
  reasons: [cause, advice],
  ...(origin !== 'elsewhere' && { next: 'review' }),
});

/** Adds a revocation of the registered key to the facts of the TAAs, as one more source that objects. */
function withKeyRevocation(
  verdict: Verdict,
  certificates: readonly KeyCertificate[],
  circumstances: Circumstances,
): ClockVerdict {
  const { signedAt, now, covers } = circumstances;
  const keyState = judgeRegisteredKey(certificates, signedAt, now);
  if (keyState.is === 'unknown') return verdict;
  const judged = { ...verdict, isRevocationJudged: true } as const;
  if (keyState.is === 'clear') return { ...judged, revocationKnownAt: taiOf(keyState.knownAt) };
  const { revoked } = keyState;
  const isCompromised = keyState.is === 'compromised';
  const lifted = { ...judged, ...(isCompromised && { compromisedAt: taiOf(revoked.at) }) };
  // A later stamp with a Yes counts like a record. One that is merely Valid does not, because withheld data can give Valid.
  const cover = covers.find(({ at, validUntil }) => validUntil === null && at < revoked.at);
  if (isCompromised && cover !== undefined) return withReasons(lifted, [coveredBy(cover)]);
  const objected = objecting(
    verdict,
    isCompromised ? 'compromise' : 'revocation',
    explainRevocation(revoked, true),
  );
  // A record would end the objection, so the advice on how to get it stays. No record saves a token from the future.
  const awaitsRecord = isCompromised && mayBeRecorded(verdict) && !isInFuture(timesOf(circumstances));
  const source = { verdict: awaitsRecord ? withStepsOf(verdict, objected) : objected };
  const sum = answerFromFacts([{ verdict }, source]);
  return sum?.decidedBy === source ? { ...sum.verdict, isRevocationJudged: true } : lifted;
}

/** The evidence lacks the token's record, or is too old to tell even whether the unit recorded its tokens then. */
function mayBeRecorded({ answer, askAgainAt, facts = noFacts }: Verdict): boolean {
  const isUnpublished = answer === 'notShown' && askAgainAt !== undefined && facts.service === 'notShown';
  return isUnpublished || facts.objections.some(({ kind }) => kind === 'missingRecord');
}

const withStepsOf = ({ reasons, askAgainAt }: Verdict, objected: Verdict): Verdict => ({
  ...withReasons(objected, reasons),
  ...(askAgainAt !== undefined && { askAgainAt }),
});

/** Keeps what the verdict says about the TSA and the TAAs. */
function objecting(verdict: Verdict, kind: 'compromise' | 'revocation', reasons: readonly Reason[]): Verdict {
  const { tsa, device, knownAt, taa, otherTaas, certificateEnds, closed } = verdict;
  return {
    answer: 'inDoubt',
    reasons,
    facts: { ...noFacts, objections: [objection(kind, 'everywhere')] },
    tsa,
    device,
    knownAt,
    ...(taa && { taa }),
    ...(otherTaas && { otherTaas }),
    ...(closed && { closed }),
    ...(certificateEnds !== undefined && { certificateEnds }),
  };
}

/** The name and the end of a certificate that has a valid path. A sender can write any name into another one. */
export const describeSigner = (signer: ForeignCertificate | undefined): Partial<ClockVerdict> =>
  signer === undefined ? {} : { tsa: unitName(signer), certificateEnds: signer.notAfter };

/** The answer for a token whose TSA no TAA knows. */
export function judgeUnaudited(facts: StampFacts, circumstances: Circumstances): ClockVerdict {
  const decide = (some: StampFacts): StampValidity =>
    decideValidity(some, timesOf(circumstances), ({ id }) => circumstances.failures.has(id));
  const validity = decide(facts);
  const changesAnswer = (believe: Believe): boolean => {
    const paths = facts.paths.map(({ path, links }) => ({ path, links: links.map(believe) }));
    return decide({ ...facts, paths }).is === 'revoked';
  };
  const links = ['valid', 'unknown'].includes(validity.is) ? facts.paths.flatMap((path) => path.links) : [];
  const suspicion = findSuspicion(links, changesAnswer, circumstances);
  const outcome = outcomeOf(validity, circumstances);
  return {
    ...describeSigner(validity.is === 'valid' ? validity.signer : facts.paths[0]?.path[0]),
    ...(suspicion === null ? outcome : withSuspicion(outcome, suspicion)),
    isOfUnknownTsa: true,
  };
}

function withSuspicion(outcome: ClockVerdict, suspicion: Suspicion): ClockVerdict {
  const { origin, cause, advice } = suspicion;
  if (outcome.answer === 'valid' && origin !== 'named')
    return { ...outcome, revocationWarnings: [warningOf(suspicion)] };
  return origin === 'elsewhere' ? outcome : { answer: 'notShown', reasons: [cause, advice] };
}

function outcomeOf(validity: StampValidity, circumstances: Circumstances): ClockVerdict {
  const { signedAt, now, covers, failures } = circumstances;
  switch (validity.is) {
    case 'valid':
      return validVerdict(validity, covers);
    case 'revoked': {
      const { revoked, isOfTsa } = validity;
      const reasons = [...explainRevocation(revoked, isOfTsa)];
      const isCaRetired = !isOfTsa && !isCompromise(revoked) && !isHold(revoked);
      if (isCaRetired && signedAt < revoked.at) reasons.push({ code: 'REVOKED_AFTER_STAMP' });
      return { answer: 'inDoubt', reasons, isRevocationJudged: true };
    }
    case 'noCertificate':
      return { answer: 'noEvidence', reasons: [{ code: 'TSA_CERTIFICATE_MISSING' }] };
    case 'untrusted':
      return { answer: 'noEvidence', reasons: [explainFault(validity.fault)] };
    case 'future':
      return { answer: 'notShown', reasons: [{ code: 'STAMP_IN_FUTURE' }] };
    case 'expired': {
      const cause: Reason = { code: 'CERTIFICATE_EXPIRED', signer: validity.name, at: taiOf(validity.at) };
      return { answer: 'notShown', reasons: [cause] };
    }
    case 'unknown': {
      const { link } = validity;
      const failure = failures.get(link.certificate.id);
      const reasons =
        failure === undefined ? explainUncleared(link, now) : explainFailure(link.certificate, failure);
      return { answer: 'notShown', reasons };
    }
  }
}

/** A chain of stamps lasts as long as its last link. */
function validVerdict({ until, coveredAt, knownAt }: ValidStamp, covers: readonly Cover[]): ClockVerdict {
  const used = covers.filter(({ at }) => coveredAt.includes(at));
  const ends = [taiOf(until), ...used.flatMap(({ validUntil }) => validUntil ?? [])];
  const validUntil = ends.reduce((a, b) => (a > b ? a : b));
  const revocationKnownAt = knownAt === null ? null : taiOf(knownAt);
  return {
    answer: 'valid',
    reasons: [{ code: 'VALID_UNTIL', at: validUntil, revocationKnownAt }, ...used.slice(0, 1).map(coveredBy)],
    validUntil,
    ...(revocationKnownAt !== null && { isRevocationJudged: true, revocationKnownAt }),
  };
}
