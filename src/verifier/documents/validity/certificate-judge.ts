/**
 * Adjusts the TAAs' answer about a token by X.509 certificates, CRLs and OCSP responses. The TAAs' evidence gives a token the same answer in
 * all documents, but such data inside a document counts only for that document. So this step runs afterwards, for each document.
 *
 * Invariant: the step takes a Yes away only by a revocation that the unit's own CA has signed, or while a sender may be hiding such a
 * revocation. The step never gives a Yes, and gives Valid (the TSA's certificate is good, but no audit vouches for its clock) only if no TAA's
 * evidence concerns the token.
 */

import { remembering } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { isYes, isCovered } from '#evidence/answer/answer.js';
import { doubtReasons } from '#evidence/answer/doubt-reasons.js';
import { chooseNextStep } from '#evidence/answer/next-step.js';
import type { TokenFacts } from '#evidence/answer/token-facts.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { unitName } from '#evidence/answer/tsa-name.js';
import { hasReason } from '#evidence/reasons/reason.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { decodedText } from '#evidence/token/envelope.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import { itemsInCms } from '#evidence/validity/containers.js';
import { judgeRegisteredKey } from '#evidence/validity/registered-key.js';
import { findIssuers, isClaimedRevoked } from '#evidence/validity/revocation.js';
import { findSigners, StampValidator } from '#evidence/validity/stamp.js';
import {
  hasRevocationData,
  joinData,
  readValidationData,
  type ValidationData,
} from '#evidence/validity/validation-data.js';
import type { TaaEvidence } from '../combine-taas.js';
import type { ClockVerdict } from '../stamp-row.js';
import { isStamp, type Found, type StampFinding } from '../stamp.js';
import { covers, type Stamp } from './covering.js';
import { FetchedCrls, type FetchCrl } from './fetched-crls.js';
import {
  crlNotFetched,
  verdictOfValidity,
  withKeyRevocation,
  withUnreadRevocation,
  type Cover,
} from './verdicts.js';

/** What the reader has given for the certificates of TSAs. */
export interface CertificateOptions {
  /** With roots, the stamps of TSAs that no TAA knows get a verdict. */
  readonly roots?: readonly ForeignCertificate[] | undefined;
  /** It counts for all documents. */
  readonly validationData?: ValidationData | undefined;
  readonly fetchCrl?: FetchCrl | undefined;
}

export interface CertificateContext extends CertificateOptions {
  readonly validationData: ValidationData;
  /** The part that the reader has named, so that no sender has invented it. */
  readonly namedData: ValidationData;
  /** The loose files exceed their limit, so the reader's own CRL may be among those that were not read. */
  readonly hasUnreadValidationData: boolean;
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

interface DocumentData {
  readonly validator: StampValidator;
  /** By stamp, the name of a certificate whose CRL was to be fetched, and could not be had. */
  readonly unfetched: ReadonlyMap<Stamp, string>;
}

/** A folder has the stamps of only a few TSAs. */
const MAX_REMEMBERED_VALIDATORS = 16;

export class CertificateJudge {
  readonly #context: CertificateContext;
  readonly #crls: FetchedCrls | null;
  /** The documents of one TSA carry the same certificates, so they share the search for paths among the reader's roots. */
  readonly #validatorWith = remembering(
    (carried: ValidationData) =>
      new StampValidator(this.#context.roots ?? [], joinData(this.#context.validationData, carried)),
    ({ certificates, crls, responses }) =>
      [...certificates, ...crls, ...responses].map(({ id }) => id).join(),
    MAX_REMEMBERED_VALIDATORS,
    // A CRL may take much memory.
    ({ crls }) => (crls.length > 0 ? MAX_REMEMBERED_VALIDATORS : 1),
  );

  constructor(context: CertificateContext) {
    this.#context = context;
    this.#crls = context.fetchCrl === undefined ? null : new FetchedCrls(context.fetchCrl);
  }

  /** @param signatures those without a stamp, which may carry data too @returns the same findings, in their order */
  async judge(clocked: readonly Clocked[], signatures: readonly Found[]): Promise<readonly Clocked[]> {
    const clocks = new Map<Stamp, ClockVerdict>();
    for (const { finding, clock } of clocked)
      if (clock !== null && isStamp(finding)) clocks.set(finding, clock);
    const carried = readCarried([...clocked.map(({ finding }) => finding), ...signatures]);
    const { roots, validationData, hasUnreadValidationData } = this.#context;
    const mayRevoke =
      hasRevocationData(validationData) || hasRevocationData(carried) || hasUnreadValidationData;
    if (roots === undefined && !mayRevoke) return clocked;
    const document = await this.#withFetched([...clocks.keys()], this.#validatorWith(carried));
    const judged = new Map<StampFinding, ClockVerdict>();
    // Only stamps that are judged already can cover another, so no two stamps vouch for each other.
    const newestFirst = [...clocks].reverse().sort(([a], [b]) => Number(b.time - a.time));
    for (const [stamp, clock] of newestFirst) {
      const covering = newestFirst.flatMap(([later]) =>
        covers(later, stamp) ? asCover(later, judged.get(later)) : [],
      );
      judged.set(stamp, await this.#judgeStamp(stamp, clock, covering.reverse(), document));
    }
    return clocked.map(({ finding, clock }) => ({ finding, clock: judged.get(finding) ?? clock }));
  }

  /** Asks even if the document has current data, because a thief would embed the last clean CRL. */
  async #withFetched(stamps: readonly Stamp[], validator: StampValidator): Promise<DocumentData> {
    const { roots = [], now } = this.#context;
    const unfetched = new Map<Stamp, string>();
    if (this.#crls === null) return { validator, unfetched };
    const all = [validator.data];
    for (const stamp of stamps)
      for (const certificate of validator.certificatesToClear(stamp.token)) {
        const fetched = await this.#crls.fetchFor(certificate, validator.issuersOf(certificate), now);
        all.push(fetched.data);
        if (fetched.hasFailed && !unfetched.has(stamp)) unfetched.set(stamp, certificate.subjectName.label);
      }
    return { validator: new StampValidator(roots, joinData(...all)), unfetched };
  }

  #judgeOfRegisteredKey(
    clock: Verdict & { readonly facts: TokenFacts },
    { seconds }: TimeStampToken,
    covering: readonly Cover[],
    validator: StampValidator,
  ): ClockVerdict {
    const { now, namedData, hasUnreadValidationData } = this.#context;
    const registered = readValidationData(clock.facts.certificates).certificates;
    const keyState = judgeRegisteredKey(validator, registered, seconds, now);
    const judged = withKeyRevocation(clock, keyState, covering);
    if ('revoked' in keyState || !isCovered(clock.answer) || clock.facts.isRecorded) return judged;
    // A sender can crowd the reader's CRL out, or leave out the certificate of the CA, under which that CRL would verify.
    if (hasUnreadValidationData) return withUnreadRevocation(clock, { code: 'TOO_MUCH_VALIDATION_DATA' });
    const unverified = registered.filter(
      (unit) => isClaimedRevoked(unit, seconds, validator.data) && !isIssuerKnown(unit, validator, namedData),
    );
    const named = unverified.find((unit) => isClaimedRevoked(unit, seconds, namedData));
    if (named !== undefined)
      return withUnreadRevocation(clock, { code: 'CA_CERTIFICATE_MISSING', signer: named.subjectName.label });
    // Any other list may be a sender's invention, so it takes no Yes away.
    const [listed] = unverified;
    return listed === undefined ? judged : { ...judged, claimedRevoked: listed.subjectName.label };
  }

  async #judgeStamp(
    stamp: Stamp,
    clock: ClockVerdict,
    covering: readonly Cover[],
    { validator, unfetched }: DocumentData,
  ): Promise<ClockVerdict> {
    const { roots, now, isUnheard, taas } = this.#context;
    const { token } = stamp;
    if (isOfRegisteredKey(clock)) return this.#judgeOfRegisteredKey(clock, token, covering, validator);
    if (roots === undefined || !isUnknownToTaas(clock) || isUnheard(token)) return clock;
    const validity = validator.validate(
      token,
      covering.map(({ at }) => at),
      now,
    );
    const [signer] = findSigners(token, validator.data);
    if (signer === undefined) return verdictOfValidity(validity, covering);
    const named = { tsa: unitName(signer), certificateEnds: signer.notAfter };
    for (const taa of taas) {
      const theft = await taa.theftOf(sha256(signer.spki));
      if (theft !== null)
        return {
          ...named,
          answer: 'inDoubt',
          reasons: doubtReasons(theft.doubt, builtinLeapTable),
          isOfUnknownTsa: true,
        };
    }
    if (validity.is === 'valid' && this.#context.hasUnreadValidationData)
      return {
        ...named,
        answer: 'notShown',
        reasons: [{ code: 'TOO_MUCH_VALIDATION_DATA' }, { code: 'CHECK_WITH_CA_FILES' }],
        isOfUnknownTsa: true,
      };
    const unheard = unfetched.get(stamp);
    const lacksCrl = unheard !== undefined && (validity.is === 'valid' || validity.is === 'unknown');
    return { ...named, ...(lacksCrl ? crlNotFetched(unheard) : verdictOfValidity(validity, covering)) };
  }
}

function readCarried(found: readonly Found[]): ValidationData {
  const inTokens = found.flatMap((one) =>
    'token' in one ? itemsInCms(decodedText(one.bytes) ?? one.bytes) : [],
  );
  // The stamps of one PDF share its store.
  const around = new Set(found.flatMap(({ carried = [] }) => carried));
  return readValidationData([...inTokens, ...[...around].flat()]);
}

/**
 * Whether the true key of the unit's CA is at hand. That the certificate verifies is not enough, because an ECDSA signature also verifies
 * under a second key, which a sender can compute. Nobody can sign a CRL with that key.
 */
function isIssuerKnown(unit: ForeignCertificate, validator: StampValidator, named: ValidationData): boolean {
  const { revocations, reports } = validator.revocationStateOf(unit);
  const hasSigned = revocations.length + reports.length > 0;
  return hasSigned || validator.hasCertifiedIssuer(unit) || findIssuers(unit, named).length > 0;
}

function asCover({ token }: Stamp, clock: ClockVerdict | undefined): readonly Cover[] {
  if (clock === undefined || !(isYes(clock.answer) || clock.answer === 'valid')) return [];
  return [{ at: token.seconds, validUntil: clock.validUntil ?? null }];
}

/** Only the verdict of a TAA has facts. */
const isOfRegisteredKey = (clock: ClockVerdict): clock is Verdict & { readonly facts: TokenFacts } =>
  (clock.facts?.certificates.length ?? 0) > 0;

/** Evidence about another TSA says nothing. The advice to get newer evidence of this TSA does, and so does a unit that its TSA no longer has. */
const isUnknownToTaas = (clock: ClockVerdict): boolean =>
  clock.answer === 'noEvidence' &&
  hasReason(clock.reasons, 'NO_EVIDENCE') &&
  chooseNextStep(clock) === 'askForProof';
