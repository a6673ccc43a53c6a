/**
 * Adjusts the TAAs' answer about a token by X.509 certificates, CRLs and OCSP responses. The TAAs' evidence
 * gives a token the same answer in all documents, but such data inside a document counts only for that
 * document. So this step runs afterwards, for each document. It gathers the data, lets `StampValidator` find
 * the facts, and leaves the decision to ./verdicts.ts.
 *
 * Invariant: the step takes a Yes away only by a revocation that the unit's own CA has signed, or that the
 * reader has named. The step never gives a Yes, and gives Valid (the TSA's certificate is good, but no audit
 * vouches for its clock) only if no TAA's evidence concerns the token.
 */

import { remembering } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { isYes } from '#evidence/answer/answer.js';
import { doubtReasons } from '#evidence/answer/doubt-reasons.js';
import { chooseNextStep } from '#evidence/answer/next-step.js';
import type { TokenFacts } from '#evidence/answer/token-facts.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { hasReason } from '#evidence/reasons/reason.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { decodedText } from '#evidence/token/envelope.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import { itemsInCms } from '#evidence/validity/containers.js';
import { holdsList } from '#evidence/validity/look-up.js';
import { mayRevokeKey } from '#evidence/validity/registered-key.js';
import { findIssuers } from '#evidence/validity/revocation.js';
import { StampValidator, type StampFacts } from '#evidence/validity/stamp.js';
import {
  distinct,
  hasRevocationData,
  joinData,
  listsIn,
  NO_DATA,
  readValidationData,
  type RevocationList,
  type ValidationData,
} from '#evidence/validity/validation-data.js';
import type { RevocationSource } from '../../fetching/revocation-source.js';
import type { TaaEvidence } from '../combine-taas.js';
import type { ClockVerdict } from '../stamp-row.js';
import { isStamp, type Found, type StampFinding } from '../stamp.js';
import type { Origin } from './claims.js';
import { covers, type Stamp } from './covering.js';
import { RevocationFetcher, type FetchFailure } from './fetching.js';
import { describeSigner, judgeAudited, judgeUnaudited, type Circumstances, type Cover } from './verdicts.js';

/** What the reader has given for the certificates of TSAs. */
export interface CertificateOptions {
  /** With roots, the stamps of TSAs that no TAA knows get a verdict. */
  readonly roots?: readonly ForeignCertificate[] | undefined;
  /** What the reader has named. It counts for all documents. */
  readonly validationData?: ValidationData | undefined;
  readonly revocationSource?: RevocationSource | undefined;
}

/** The certificates, CRLs and OCSP responses among the documents. They count for all documents. */
export interface LooseData {
  readonly data: ValidationData;
  /** Whether the list lies in a folder or a ZIP file that holds the document of this name. */
  readonly isAround: (list: RevocationList, document: string) => boolean;
}

export interface CertificateContext extends CertificateOptions {
  readonly loose: LooseData;
  readonly now: PosixSeconds;
  /** A TAA may know of a key's theft, and have nothing else about its tokens. */
  readonly taas: readonly Pick<TaaEvidence, 'theftOf'>[];
  /** Whether the server of a TAA that may know this token has failed. */
  readonly isUnheard: (token: TimeStampToken) => boolean;
}

export interface Clocked {
  readonly finding: StampFinding;
  readonly clock: ClockVerdict | null;
}

/** What has been gathered for the stamps of one document. */
interface Gathered extends Pick<Circumstances, 'failures' | 'originOf' | 'isIssuerKnown'> {
  readonly validator: StampValidator;
}

/** A certificate whose addresses may be asked. */
interface Asked {
  readonly certificate: ForeignCertificate;
  readonly hasPath: boolean;
}

/** A folder has the stamps of only a few TSAs. */
const MAX_REMEMBERED_VALIDATORS = 16;
/** The items inside one document. That is 25 for each of the most signatures that a document may have. */
const MAX_CARRIED = 5_000;

export class CertificateJudge {
  readonly #context: CertificateContext;
  readonly #roots: readonly ForeignCertificate[];
  readonly #named: ValidationData;
  readonly #fetcher: RevocationFetcher | null;
  /** The documents of one TSA carry the same certificates, so they share the search for paths among the reader's roots. */
  readonly #validatorWith = remembering(
    (carried: ValidationData) =>
      new StampValidator(this.#roots, carried, this.#named, this.#context.loose.data),
    (carried) => [...carried.certificates, ...listsIn(carried)].map(({ id }) => id).join(),
    MAX_REMEMBERED_VALIDATORS,
    // A CRL may take much memory.
    ({ crls }) => (crls.length > 0 ? MAX_REMEMBERED_VALIDATORS : 1),
  );

  constructor(context: CertificateContext) {
    const { roots = [], validationData = NO_DATA, revocationSource, now } = context;
    this.#context = context;
    this.#roots = roots;
    this.#named = validationData;
    this.#fetcher =
      revocationSource === undefined ? null : new RevocationFetcher(revocationSource, validationData, now);
  }

  /**
   * @param signatures those without a stamp, which may carry data too
   * @param document the name of the document, which tells the loose files around it
   * @returns the same findings, in their order
   */
  async judge(
    clocked: readonly Clocked[],
    signatures: readonly Found[],
    document: string,
  ): Promise<readonly Clocked[]> {
    const clocks = new Map<Stamp, ClockVerdict>();
    for (const { finding, clock } of clocked)
      if (clock !== null && isStamp(finding)) clocks.set(finding, clock);
    const carried = readCarried([...clocked.map(({ finding }) => finding), ...signatures]);
    const { roots, loose } = this.#context;
    const mayRevoke = this.#fetcher !== null || [this.#named, loose.data, carried].some(hasRevocationData);
    if (roots === undefined && !mayRevoke) return clocked;
    const gathered = await this.#gather(clocks, carried, document);
    const judged = new Map<StampFinding, ClockVerdict>();
    // Only stamps that are judged already can cover another, so no two stamps vouch for each other.
    const newestFirst = [...clocks].reverse().sort(([a], [b]) => Number(b.time - a.time));
    for (const [stamp, clock] of newestFirst) {
      const covering = newestFirst.flatMap(([later]) =>
        covers(later, stamp) ? asCover(later, judged.get(later)) : [],
      );
      judged.set(stamp, await this.#judgeStamp(stamp.token, clock, covering.reverse(), gathered));
    }
    return clocked.map(({ finding, clock }) => ({ finding, clock: judged.get(finding) ?? clock }));
  }

  async #gather(
    clocks: ReadonlyMap<Stamp, ClockVerdict>,
    carried: ValidationData,
    document: string,
  ): Promise<Gathered> {
    const atHand = this.#validatorWith(carried);
    const fetched = new Set<ValidationData>();
    const failures = new Map<string, FetchFailure>();
    if (this.#fetcher !== null)
      for (const [{ token }, clock] of clocks)
        for (const { certificate, hasPath } of this.#certificatesToAsk(token, clock, atHand)) {
          const { data, failure } = await this.#fetcher.fetchFor(certificate, hasPath, atHand);
          fetched.add(data);
          if (failure !== null) failures.set(certificate.id, failure);
        }
    const validator = [...fetched].reduce((before, data) => before.adding(data), atHand);
    const originOf = (list: RevocationList): Origin => {
      if (holdsList([this.#named], list)) return 'named';
      const isNear = holdsList([carried, ...fetched], list) || this.#context.loose.isAround(list, document);
      return isNear ? 'near' : 'elsewhere';
    };
    // That a sender's certificate fits is not enough: an ECDSA signature also verifies under a second key, which he can compute.
    const isIssuerKnown = (certificate: ForeignCertificate): boolean =>
      validator.certifiedIssuersOf(certificate).length > 0 ||
      validator.revocationStateOf(certificate).reports.length > 0 ||
      findIssuers(certificate, [this.#named, ...fetched]).length > 0;
    return { validator, failures, originOf, isIssuerKnown };
  }

  /**
   * Only certificates that a TAA has registered, or that have a valid path to the reader's roots. With any
   * other address, a sender could track the reader, or use him to reach other hosts.
   */
  #certificatesToAsk(
    token: TimeStampToken,
    clock: ClockVerdict,
    validator: StampValidator,
  ): readonly Asked[] {
    if (isOfRegisteredKey(clock))
      return validator.examineKey(registeredIn(clock), token.seconds).filter(mayRevokeKey);
    if (!this.#isLeftToRoots(token, clock)) return [];
    // All paths, because a compromise on another path counts.
    const listed = validator
      .examine(token)
      .paths.flatMap(({ links }) => links.flatMap((link) => link.listed));
    return distinct(listed).map((certificate) => ({ certificate, hasPath: true }));
  }

  #isLeftToRoots(token: TimeStampToken, clock: ClockVerdict): boolean {
    const { roots, isUnheard } = this.#context;
    return roots !== undefined && isUnknownToTaas(clock) && !isUnheard(token);
  }

  async #judgeStamp(
    token: TimeStampToken,
    clock: ClockVerdict,
    covering: readonly Cover[],
    { validator, ...gathered }: Gathered,
  ): Promise<ClockVerdict> {
    const circumstances = { ...gathered, signedAt: token.seconds, now: this.#context.now, covers: covering };
    if (isOfRegisteredKey(clock))
      return judgeAudited(clock, validator.examineKey(registeredIn(clock), token.seconds), circumstances);
    if (!this.#isLeftToRoots(token, clock)) return clock;
    const facts = validator.examine(token);
    return (await this.#findTheft(facts)) ?? judgeUnaudited(facts, circumstances);
  }

  async #findTheft({ signers, paths }: StampFacts): Promise<ClockVerdict | null> {
    for (const taa of this.#context.taas)
      for (const signer of signers) {
        const theft = await taa.theftOf(sha256(signer.spki));
        if (theft === null) continue;
        const reasons = doubtReasons(theft.doubt, builtinLeapTable);
        return { ...describeSigner(paths[0]?.path[0]), answer: 'inDoubt', reasons, isOfUnknownTsa: true };
      }
    return null;
  }
}

/** What exceeds the limit is left out, just as the sender could have left it out. */
function readCarried(found: readonly Found[]): ValidationData {
  const inTokens = found.flatMap((one) =>
    'token' in one ? itemsInCms(decodedText(one.bytes) ?? one.bytes) : [],
  );
  // The stamps of one PDF share its store.
  const around = new Set(found.flatMap(({ carried = [] }) => carried));
  return joinData(readValidationData([...inTokens, ...[...around].flat()].slice(0, MAX_CARRIED)));
}

function asCover({ token }: Stamp, clock: ClockVerdict | undefined): readonly Cover[] {
  if (clock === undefined || !(isYes(clock.answer) || clock.answer === 'valid')) return [];
  return [{ at: token.seconds, validUntil: clock.validUntil ?? null }];
}

type Audited = Verdict & { readonly facts: TokenFacts };

/** Only the verdict of a TAA has facts. */
const isOfRegisteredKey = (clock: ClockVerdict): clock is Audited =>
  (clock.facts?.certificates.length ?? 0) > 0;

const registeredIn = ({ facts }: Audited): readonly ForeignCertificate[] =>
  readValidationData(facts.certificates).certificates;

/** Evidence about another TSA says nothing. The advice to get newer evidence of this TSA does, and so does a unit that its TSA no longer has. */
const isUnknownToTaas = (clock: ClockVerdict): boolean =>
  clock.answer === 'noEvidence' &&
  hasReason(clock.reasons, 'NO_EVIDENCE') &&
  chooseNextStep(clock) === 'askForProof';
