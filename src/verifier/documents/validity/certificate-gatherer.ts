/**
 * Gathers the X.509 certificates, CRLs and OCSP responses for the stamps of one document, and lets
 * `StampValidator` find the facts. Such data inside a document counts only for that document.
 */

import { remembering } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import type { Theft } from '#evidence/moment/doubts/theft.js';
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
import type { RevocationSource } from '#evidence/validity/revocation-source.js';
import type { TaaEvidence } from '../combine-taas.js';
import type { Found } from '../stamp.js';
import type { Origin } from './claims.js';
import { RevocationFetcher } from './fetching.js';
import {
  isUnknownToTaas,
  type AskedToken,
  type CertificateFacts,
  type Circumstances,
  type WhyUnfetched,
} from './stamp-facts.js';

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

/** The stamps of one document whose tokens were asked about. */
export type AskedStamps<Stamp> = ReadonlyMap<Stamp & { readonly token: TimeStampToken }, AskedToken>;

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

export class CertificateGatherer {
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
   * @param carriers the stamps and signatures whose certificates and CRLs count
   * @param document the name of the document, which tells the loose files around it
   * @returns the facts of each stamp to which certificates can matter
   */
  async gather<Stamp>(
    stamps: AskedStamps<Stamp>,
    carriers: readonly Found[],
    document: string,
  ): Promise<ReadonlyMap<Stamp, CertificateFacts>> {
    const facts = new Map<Stamp, CertificateFacts>();
    const carried = readCarried(carriers);
    const { roots, loose, now } = this.#context;
    const mayRevoke = this.#fetcher !== null || [this.#named, loose.data, carried].some(hasRevocationData);
    if (roots === undefined && !mayRevoke) return facts;
    const { validator, ...gathered } = await this.#fetch(stamps, carried, document);
    for (const [stamp, asked] of stamps) {
      const { token } = stamp;
      const circumstances = { ...gathered, signedAt: token.seconds, now };
      const registered = registeredFor(asked);
      if (registered !== null) {
        const certificates = validator.examineKey(registered, token.seconds);
        facts.set(stamp, { ...circumstances, is: 'registered', certificates });
      } else if (this.#isLeftToRoots(token, asked)) {
        const examined = validator.examine(token);
        const theft = await this.#findTheft(examined);
        facts.set(stamp, { ...circumstances, is: 'unaudited', stamp: examined, theft });
      }
    }
    return facts;
  }

  async #fetch(stamps: AskedStamps<unknown>, carried: ValidationData, document: string): Promise<Gathered> {
    const atHand = this.#validatorWith(carried);
    const fetched = new Set<ValidationData>();
    const failures = new Map<string, WhyUnfetched>();
    if (this.#fetcher !== null)
      for (const [{ token }, asked] of stamps)
        for (const { certificate, hasPath } of this.#certificatesToAsk(token, asked, atHand)) {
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
  #certificatesToAsk(token: TimeStampToken, asked: AskedToken, validator: StampValidator): readonly Asked[] {
    const registered = registeredFor(asked);
    if (registered !== null) return validator.examineKey(registered, token.seconds).filter(mayRevokeKey);
    if (!this.#isLeftToRoots(token, asked)) return [];
    // All paths, because a compromise on another path counts.
    const listed = validator
      .examine(token)
      .paths.flatMap(({ links }) => links.flatMap((link) => link.listed));
    return distinct(listed).map((certificate) => ({ certificate, hasPath: true }));
  }

  #isLeftToRoots(token: TimeStampToken, asked: AskedToken): boolean {
    const { roots, isUnheard } = this.#context;
    return roots !== undefined && isUnknownToTaas(asked) && !isUnheard(token);
  }

  async #findTheft({ signers }: StampFacts): Promise<Theft | null> {
    for (const taa of this.#context.taas)
      for (const signer of signers) {
        const theft = await taa.theftOf(sha256(signer.spki));
        if (theft !== null) return theft;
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

/** The certificates that the TAAs have registered for the token's key; null if there are none. */
function registeredFor({ isSignerKnown, ofTaas }: AskedToken): readonly ForeignCertificate[] | null {
  const registered = ofTaas?.facts?.certificates ?? [];
  return isSignerKnown && registered.length > 0 ? readValidationData(registered).certificates : null;
}
