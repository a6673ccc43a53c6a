/**
 * Fetches what the CAs say about certificates, for one check, through a source that the caller supplies. Each
 * URL is requested once. ./certificate-gatherer.ts chooses the certificates, and so the addresses.
 */

import { hexOf } from '#base/bytes.js';
import { remembering } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import {
  crlAddresses,
  isHttpAddress,
  revocationAddress,
  type ForeignCertificate,
} from '#evidence/validity/certificate.js';
import { MAX_ITEMS, readValidationFile } from '#evidence/validity/containers.js';
import { crlsOf } from '#evidence/validity/look-up.js';
import { ocspRequestAddress } from '#evidence/validity/ocsp.js';
import { findIssuers, isCurrent, revocationStateOf } from '#evidence/validity/revocation.js';
import type { StampValidator } from '#evidence/validity/stamp.js';
import { isCompromise, isHold, type Revocation } from '#evidence/validity/status.js';
import {
  distinct,
  joinData,
  listsIn,
  NO_DATA,
  readValidationData,
  type RevocationList,
  type ValidationData,
} from '#evidence/validity/validation-data.js';
import type { WhyUnfetched } from './stamp-facts.js';
import type { FetchedKind, RevocationSource } from '#evidence/validity/revocation-source.js';

export interface Fetched {
  readonly data: ValidationData;
  /** Always null if the certificate has ended or has no HTTP address, because nobody need publish a list then. */
  readonly failure: WhyUnfetched | null;
}

/** The CAs that have signed a certificate. */
interface Issuers {
  /** Those that no sender has chosen. A sender can compute a second key under which an ECDSA signature verifies. */
  readonly known: readonly ForeignCertificate[];
  readonly all: readonly ForeignCertificate[];
}

/** Real certificates name one or two of each kind. */
const MAX_ADDRESSES = 4;

const usable = (addresses: readonly string[]): readonly string[] =>
  addresses.filter(isHttpAddress).slice(0, MAX_ADDRESSES);

export class RevocationFetcher {
  readonly #source: RevocationSource;
  readonly #named: ValidationData;
  readonly #now: PosixSeconds;
  readonly #get = remembering(
    async (address: string, kind: FetchedKind): Promise<ValidationData> => {
      const file = await this.#source.fetch(address, kind);
      return file === null ? NO_DATA : { ...NO_DATA, [kind]: readValidationFile(file, MAX_ITEMS)[kind] };
    },
    (address, kind) => `${kind} ${address}`,
    Infinity,
  );
  readonly #fetchOnce = remembering(
    (certificate: ForeignCertificate, issuers: Issuers) => this.#fetch(certificate, issuers),
    ({ id }, { known, all }) => [id, known.length, ...all.map((issuer) => issuer.id)].join(),
    Infinity,
  );

  /** @param named what the reader has named. Like a cached list, a current one among it stands in for a failed server */
  constructor(source: RevocationSource, named: ValidationData, now: PosixSeconds) {
    this.#source = source;
    this.#named = named;
    this.#now = now;
  }

  /**
   * Asks even if current data is at hand, because a thief would embed the last clean CRL. It asks about an
   * ended certificate too, because public CAs keep a revoked one on their lists for ten years more.
   * @param certificate is registered with a TAA, or has a valid path to the reader's roots
   */
  async fetchFor(
    certificate: ForeignCertificate,
    hasPath: boolean,
    validator: StampValidator,
  ): Promise<Fetched> {
    const certified = validator.certifiedIssuersOf(certificate);
    const known = certified.length > 0 ? certified : findIssuers(certificate, [this.#named]);
    const issuers = { known, all: distinct([...known, ...validator.issuersOf(certificate)]) };
    if (hasPath || this.#source.isGuarded) return this.#fetchOnce(certificate, issuers);
    return { data: NO_DATA, failure: this.#isListOwed(certificate, issuers) ? 'notAsked' : null };
  }

  async #fetch(certificate: ForeignCertificate, given: Issuers): Promise<Fetched> {
    const fetchedIssuers = given.known.length > 0 ? [] : await this.#fetchIssuers(certificate);
    const issuers = { known: [...given.known, ...fetchedIssuers], all: [...given.all, ...fetchedIssuers] };
    const requests = requestsAbout(certificate, issuers);
    let lists = NO_DATA;
    let isAnswered = false;
    for (const { address, kind } of requests) {
      lists = joinData(lists, await this.#get(address, kind));
      isAnswered = this.#answers(lists, certificate, issuers);
      if (isAnswered) break;
    }
    const kept = await this.#keepRevocation(certificate, issuers.all, lists);
    const data = joinData({ ...NO_DATA, certificates: fetchedIssuers }, lists, kept);
    if (isAnswered || !this.#isListOwed(certificate, issuers)) return { data, failure: null };
    if (requests.length === 0) return { data, failure: 'noIssuer' };
    return { data, failure: hasCurrentList(lists, certificate, this.#now) ? 'notUsable' : 'notFetched' };
  }

  async #fetchIssuers(certificate: ForeignCertificate): Promise<readonly ForeignCertificate[]> {
    for (const address of usable(certificate.issuerAddresses)) {
      const issuers = findIssuers(certificate, [await this.#get(address, 'certificates')]);
      if (issuers.length > 0) return issuers;
    }
    return [];
  }

  #isListOwed(certificate: ForeignCertificate, issuers: Issuers): boolean {
    const isPublished = revocationAddress(certificate) !== null && this.#now <= certificate.notAfter;
    return isPublished && !this.#answers(this.#named, certificate, issuers);
  }

  /** Whether no further address can tell more. No list clears an ended certificate, or one whose CA is not known. */
  #answers(lists: ValidationData, certificate: ForeignCertificate, { known, all }: Issuers): boolean {
    const now = this.#now;
    if (revocationStateOf(certificate, all, [lists]).reports.some((one) => isCurrent(one, now, now)))
      return true;
    return (known.length === 0 || now > certificate.notAfter) && hasCurrentList(lists, certificate, now);
  }

  /** @returns the list that an earlier check has kept */
  async #keepRevocation(
    certificate: ForeignCertificate,
    issuers: readonly ForeignCertificate[],
    fetched: ValidationData,
  ): Promise<ValidationData> {
    const { kept } = this.#source;
    if (kept === undefined) return NO_DATA;
    // Not the id, because anybody can give a certificate with an ECDSA signature a second form.
    const key = [hexOf(certificate.issuer), certificate.serial, hexOf(certificate.spki)].join();
    const file = await kept.read(key);
    const earlier = readValidationData(file === null ? [] : [file]);
    const gravest = findGravestList(joinData(earlier, fetched), certificate, issuers);
    // Without the CA's certificate the kept list cannot be verified today, and nothing is found.
    if (gravest !== undefined && gravest.id !== listsIn(earlier)[0]?.id) await kept.write(key, gravest.der);
    return earlier;
  }
}

/** The CRLs come first, because a responder learns which certificate the reader asks about. */
function requestsAbout(
  certificate: ForeignCertificate,
  { known, all }: Issuers,
): readonly { readonly address: string; readonly kind: FetchedKind }[] {
  const issuers = known.length > 0 ? known.slice(0, 1) : all;
  const ofResponders = usable(certificate.ocspAddresses).flatMap((responder) =>
    issuers.map((issuer) => ocspRequestAddress(responder, certificate, issuer)),
  );
  return [
    ...usable(crlAddresses(certificate)).map((address) => ({ address, kind: 'crls' }) as const),
    ...ofResponders.map((address) => ({ address, kind: 'responses' }) as const),
  ];
}

/** By what the lists say of themselves, verified or not. */
const hasCurrentList = (data: ValidationData, certificate: ForeignCertificate, now: PosixSeconds): boolean =>
  crlsOf([data], certificate.issuerName.key).some((crl) => isCurrent(crl, now, now));

const gravityOf = (revocation: Revocation): number =>
  isCompromise(revocation) ? 2 : Number(!isHold(revocation));
const dateOf = (list: RevocationList): PosixSeconds =>
  'producedAt' in list ? list.producedAt : list.thisUpdate;

/** Of the verified lists that revoke the certificate, the last one. But a milder reason replaces no graver one. */
function findGravestList(
  data: ValidationData,
  certificate: ForeignCertificate,
  issuers: readonly ForeignCertificate[],
): RevocationList | undefined {
  const revoking = listsIn(data).flatMap((list) => {
    const alone = 'producedAt' in list ? { ...NO_DATA, responses: [list] } : { ...NO_DATA, crls: [list] };
    const { revocations } = revocationStateOf(certificate, issuers, [alone]);
    return revocations.map((revocation) => ({ list, gravity: gravityOf(revocation) }));
  });
  return revoking.sort((a, b) => b.gravity - a.gravity || dateOf(b.list) - dateOf(a.list))[0]?.list;
}
