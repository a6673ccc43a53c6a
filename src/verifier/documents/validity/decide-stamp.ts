/**
 * Decides the answer for one stamp in its document. It adds the certificates, the covering stamps and the
 * reader's demands to the answer of the TAAs. It reads no file, fetches nothing, and verifies no signature.
 *
 * Invariant: `decideStamp` never gives a Yes that the TAAs have not given, and keeps every answer that speaks
 * against a token. It alone gives Valid (the TSA's certificate is good, but no audit vouches for its clock),
 * and only if no TAA's evidence concerns the token.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { max } from '#base/time/arithmetic.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { isCovered } from '#evidence/moment/rules/answer.js';
import { addUp } from '#evidence/answer/decide/sum.js';
import type { Theft } from '#evidence/moment/doubts/theft.js';
import { noFacts, objection } from '#evidence/answer/token-facts.js';
import {
  aboutToken,
  type AboutToken,
  type Case,
  type TokenCase,
  type TokenVerdict,
} from '#evidence/answer/token-verdict.js';
import { unitName } from '#evidence/answer/tsa-name.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import { judgeRegisteredKey, mayRevokeKey } from '#evidence/validity/registered-key.js';
import type { KeyCertificate, StampFacts } from '#evidence/validity/stamp.js';
import {
  decideValidity,
  isInFuture,
  type RevokedCertificate,
  type StampTimes,
  type StampValidity,
} from '#evidence/validity/stamp-validity.js';
import { findSuspicion, type Believe, type Suspicion } from './claims.js';
import {
  isUnknownToTaas,
  type AskedToken,
  type Circumstances,
  type Cover,
  type WhyUnfetched,
  type StampInDocument,
} from './stamp-facts.js';

interface AboutStamp {
  /** The answer rests on the reader's roots alone. */
  readonly isOfUnknownTsa?: true;
  /** The answer would be a yes or provisional without the demand for a confirmed token. */
  readonly lacksConfirmation?: true;
  readonly isRevocationJudged?: true;
  /** Since when the CA holds the key to be compromised, if the token keeps its answer nevertheless. */
  readonly compromisedAt?: TaiNs;
  /** A revocation after this would not be known. */
  readonly revocationKnownAt?: TaiNs;
}

export type StampVerdict = AboutStamp &
  Partial<AboutToken> &
  (
    | ((TokenCase | Case<'noEvidence'>) & { readonly validUntil?: never })
    | (Case<'valid'> & { readonly validUntil: TaiNs })
  );

export interface FailedFetch {
  readonly certificate: ForeignCertificate;
  readonly failure: WhyUnfetched;
}

/** Which step has given a verdict. ./explain-stamp.ts finds the reasons from it. */
export type Ground =
  | { readonly is: 'token'; readonly token: AskedToken }
  | { readonly is: 'unconfirmed'; readonly before: StampDecision }
  | { readonly is: 'covered'; readonly before: StampDecision; readonly cover: Cover }
  | {
      readonly is: 'revoked';
      readonly revoked: RevokedCertificate;
      /** What the TAAs have said, if a record may still end the objection. */
      readonly awaitingRecord: StampDecision | null;
    }
  | { readonly is: 'suspected'; readonly suspicion: Suspicion }
  | {
      readonly is: 'warned';
      readonly before: StampDecision;
      readonly suspicion: Suspicion | null;
      readonly failed: FailedFetch | null;
    }
  | { readonly is: 'theft'; readonly theft: Theft }
  | {
      readonly is: 'validity';
      readonly validity: StampValidity;
      readonly context: Context;
    };

export interface StampDecision<Given extends StampVerdict = StampVerdict> {
  readonly verdict: Given;
  readonly ground: Ground;
}

type Audited = StampDecision<TokenVerdict & AboutStamp>;

export interface Context extends Circumstances {
  readonly covers: readonly Cover[];
}

export const taiOf = (seconds: PosixSeconds): TaiNs => taiFromDate(1000 * seconds);

const timesOf = ({ signedAt, now, covers }: Context): StampTimes => ({
  signedAt,
  now,
  coveredAt: covers.map(({ at }) => at),
});

export function decideStamp({
  token,
  certificates,
  covers,
  demandsConfirmed,
}: StampInDocument): StampDecision {
  const ground = { is: 'token', token } as const;
  if (token.isSignerKnown) {
    const ofTaas = { verdict: token.ofTaas, ground };
    const demanded = demandsConfirmed ? underDemand(ofTaas) : ofTaas;
    if (certificates?.is !== 'registered') return demanded;
    return decideAudited(demanded, certificates.certificates, { ...certificates, covers });
  }
  if (certificates?.is === 'unaudited' && isUnknownToTaas(token))
    return decideUnaudited(certificates.stamp, certificates.theft, { ...certificates, covers });
  if (token.signature === 'wrong') return { verdict: { answer: 'altered' }, ground };
  return { verdict: { answer: typeof token.signature === 'object' ? 'notShown' : 'noEvidence' }, ground };
}

/** An unconfirmed token proves no date, and does not count against its document either. No later evidence confirms a token. */
function underDemand(before: Audited): Audited {
  if (!isCovered(before.verdict.answer) || before.verdict.isConfirmed === true) return before;
  const about = withoutWait(aboutToken(before.verdict));
  return {
    verdict: { ...about, answer: 'notShown', lacksConfirmation: true },
    ground: { is: 'unconfirmed', before },
  };
}

const withoutWait = ({ askAgainAt: _askAgainAt, ...about }: AboutToken): AboutToken => about;

/** For a token whose key a TAA has registered. Only the unit's own CA takes a Yes away, or a list that the reader has named. */
function decideAudited(
  ofTaas: Audited,
  certificates: readonly KeyCertificate[],
  context: Context,
): StampDecision {
  const before = withKeyRevocation(ofTaas, certificates, context);
  if (!isCovered(before.verdict.answer)) return before;
  const changesAnswer = (believe: Believe): boolean =>
    !isCovered(withKeyRevocation(ofTaas, certificates.map(believe), context).verdict.answer);
  const suspicion = findSuspicion(certificates.filter(mayRevokeKey), changesAnswer, context);
  if (suspicion?.origin === 'named') {
    const verdict = { ...objecting(ofTaas.verdict, 'revocation'), answer: 'notShown' } as const;
    return { verdict, ground: { is: 'suspected', suspicion } };
  }
  const failed = ofTaas.verdict.facts?.isRecorded === true ? null : findFailedFetch(certificates, context);
  const ground = { is: 'warned', before, suspicion, failed } as const;
  const mayBeRevoked = failed !== null || suspicion?.origin === 'near';
  return { verdict: mayBeRevoked ? withoutClearance(before.verdict) : before.verdict, ground };
}

/** While a revocation may be hidden, a clean list that the sender may have chosen settles nothing. */
const withoutClearance = ({
  isRevocationJudged: _is,
  revocationKnownAt: _at,
  ...rest
}: StampVerdict): StampVerdict => rest;

/** Null if the list of any registered certificate could be had, or if none is owed. */
function findFailedFetch(
  certificates: readonly KeyCertificate[],
  { failures, now }: Context,
): FailedFetch | null {
  const running = certificates.filter((one) => one.isRegistered && now <= one.certificate.notAfter);
  const [first] = running.map(({ certificate }) => certificate);
  const failure = first && failures.get(first.id);
  const haveAllFailed = running.every(({ certificate }) => failures.has(certificate.id));
  return failure !== undefined && first !== undefined && haveAllFailed
    ? { certificate: first, failure }
    : null;
}

/** Adds a revocation of the registered key to the facts of the TAAs, as one more source that objects. */
function withKeyRevocation(
  before: Audited,
  certificates: readonly KeyCertificate[],
  context: Context,
): Audited {
  const { signedAt, now, covers } = context;
  const { verdict, ground } = before;
  const keyState = judgeRegisteredKey(certificates, signedAt, now);
  if (keyState.is === 'unknown') return before;
  const judged = { ...verdict, isRevocationJudged: true } as const;
  if (keyState.is === 'clear')
    return { verdict: { ...judged, revocationKnownAt: taiOf(keyState.knownAt) }, ground };
  const { revoked } = keyState;
  const isCompromised = keyState.is === 'compromised';
  const lifted = { ...judged, ...(isCompromised && { compromisedAt: taiOf(revoked.at) }) };
  // A later stamp with a Yes counts like a record. One that is merely Valid does not, because withheld data can give Valid.
  const cover = covers.find(({ at, validUntil }) => validUntil === null && at < revoked.at);
  if (isCompromised && cover !== undefined)
    return { verdict: lifted, ground: { is: 'covered', before, cover } };
  // A record would end the objection, so the reader still waits for it. No record saves a token from the future.
  const awaitsRecord = isCompromised && mayBeRecorded(verdict) && !isInFuture(timesOf(context));
  const { askAgainAt } = verdict;
  const objected: TokenVerdict = {
    ...objecting(verdict, isCompromised ? 'compromise' : 'revocation'),
    answer: 'inDoubt',
    ...(awaitsRecord && askAgainAt !== undefined && { askAgainAt }),
  };
  const sum = addUp([{ verdict }, { verdict: objected }]);
  if (sum?.decidedBy.verdict !== objected) return { verdict: lifted, ground };
  return {
    verdict: { ...sum.verdict, isRevocationJudged: true },
    ground: { is: 'revoked', revoked, awaitingRecord: awaitsRecord ? before : null },
  };
}

/** The evidence lacks the token's record, or is too old to tell even whether the unit recorded its tokens then. */
function mayBeRecorded({ answer, askAgainAt, facts = noFacts }: TokenVerdict): boolean {
  const isUnpublished = answer === 'notShown' && askAgainAt !== undefined && facts.service === 'notShown';
  return isUnpublished || facts.objections.some(({ kind }) => kind === 'missingRecord');
}

/** Keeps what the verdict says about the TSA and the TAAs. */
function objecting(verdict: TokenVerdict, kind: 'compromise' | 'revocation'): AboutToken {
  const { tsa, device, knownAt, taa, otherTaas, certificateEnds, closed } = verdict;
  return {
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

/** For a token whose TSA no TAA knows. */
function decideUnaudited(stamp: StampFacts, theft: Theft | null, context: Context): StampDecision {
  const decide = (some: StampFacts): StampValidity =>
    decideValidity(some, timesOf(context), ({ id }) => context.failures.has(id));
  const validity = decide(stamp);
  // A sender can write any name into a certificate that has no valid path.
  const signer = validity.is === 'valid' && theft === null ? validity.signer : stamp.paths[0]?.path[0];
  const about = {
    ...(signer && { tsa: unitName(signer), certificateEnds: signer.notAfter }),
    isOfUnknownTsa: true,
  } as const;
  if (theft !== null) return { verdict: { ...about, answer: 'inDoubt' }, ground: { is: 'theft', theft } };

  const changesAnswer = (believe: Believe): boolean => {
    const paths = stamp.paths.map(({ path, links }) => ({ path, links: links.map(believe) }));
    return decide({ ...stamp, paths }).is === 'revoked';
  };
  const links = ['valid', 'unknown'].includes(validity.is) ? stamp.paths.flatMap((path) => path.links) : [];
  const suspicion = findSuspicion(links, changesAnswer, context);
  const verdict = { ...about, ...verdictOfValidity(validity, context.covers) };
  const before = { verdict, ground: { is: 'validity', validity, context } } as const;
  if (suspicion === null) return before;
  if (verdict.answer === 'valid' && suspicion.origin !== 'named')
    return { verdict, ground: { is: 'warned', before, suspicion, failed: null } };
  if (suspicion.origin === 'elsewhere') return before;
  return { verdict: { ...about, answer: 'notShown' }, ground: { is: 'suspected', suspicion } };
}

function verdictOfValidity(validity: StampValidity, covers: readonly Cover[]): StampVerdict {
  switch (validity.is) {
    case 'valid': {
      const { until, coveredAt, knownAt } = validity;
      // A chain of stamps lasts as long as its last link.
      const ends = covers.filter(({ at }) => coveredAt.includes(at)).map(({ validUntil }) => validUntil);
      const validUntil = ends.filter((end) => end !== null).reduce(max, taiOf(until));
      const cleared =
        knownAt !== null && ({ isRevocationJudged: true, revocationKnownAt: taiOf(knownAt) } as const);
      return { answer: 'valid', validUntil, ...cleared };
    }
    case 'revoked':
      return { answer: 'inDoubt', isRevocationJudged: true };
    case 'noCertificate':
    case 'untrusted':
      return { answer: 'noEvidence' };
    case 'future':
    case 'expired':
    case 'unknown':
      return { answer: 'notShown' };
  }
}
