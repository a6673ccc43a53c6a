/** Reads the CRLs of the units whose certificates name the same addresses, with one request for each address. */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import { DAY_S } from '#base/time/types.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { isHold, type Revocation } from '#evidence/validity/status.js';
import { oneLine } from '#platform/wire/http/network-errors.js';
import { MAX_ISSUER_FILE_BYTES, type PublicFile } from '#platform/wire/http/public-file.js';
import { gravestOf, type Listing } from './crl-lookup.js';
import type { CrlResources } from './crl-resources.js';
import type { Addresses, WatchedUnit } from './unit-lists.js';

export type CrlAnswer =
  | { readonly is: 'revoked'; readonly revocation: Revocation }
  | { readonly is: 'clear' }
  /** A file has arrived, but the CA's certificate is missing. `claim` is what that file says against the unit. */
  | { readonly is: 'withoutIssuer'; readonly why: string; readonly claim: Revocation | null }
  | { readonly is: 'unknown'; readonly why: string };

/** A CRL of some 20,000 entries. */
const MAX_SMALL_BYTES = 1_000_000;
/** Nobody signs an ETag or a date, so a false "not modified" must not hide a new CRL for longer than a day. */
const CONDITIONAL_FOR_S = DAY_S - 3_600;

/** What an address gave. The file itself is not kept. */
interface Reading {
  readonly etag?: string | undefined;
  readonly lastModified?: string | undefined;
  readonly at: PosixSeconds;
  /** By the id of each unit's certificate. */
  readonly listings: ReadonlyMap<string, Listing>;
}

interface Issuers {
  readonly files: readonly Uint8Array[];
  readonly failures: readonly string[];
}

/** One pass through the addresses. */
interface Round {
  readonly units: readonly WatchedUnit[];
  readonly now: PosixSeconds;
  /** Fetched when the first CRL arrives. */
  issuers?: Issuers;
}

export class CrlReader {
  readonly #addresses: Addresses;
  readonly #resources: CrlResources;
  /** By URL. */
  readonly #readings = new Map<string, Reading>();

  constructor(addresses: Addresses, resources: CrlResources) {
    this.#addresses = addresses;
    this.#resources = resources;
  }

  /**
   * @param take gets each unit's answer. It gets a lasting revocation earlier too, as soon as one address shows it
   * @throws only after the resources are closed
   */
  async read(
    units: readonly WatchedUnit[],
    now: PosixSeconds,
    take: (unit: WatchedUnit, answer: CrlAnswer) => void,
  ): Promise<void> {
    const round: Round = { units, now };
    const readings: Reading[] = [];
    for (const url of this.#addresses.crls) {
      readings.push(await this.#readAddress(url, round));
      const isLast = readings.length === this.#addresses.crls.length;
      for (const unit of units) {
        const listings = readings.map((reading) => reading.listings.get(unit.certificate.id) as Listing);
        const answer = answerFrom(listings, now, round.issuers?.failures ?? []);
        if (isLast || (answer.is === 'revoked' && !isHold(answer.revocation))) take(unit, answer);
      }
    }
  }

  /** The next requests are not conditional. */
  forget(): void {
    this.#readings.clear();
  }

  async #readAddress(url: URL, round: Round): Promise<Reading> {
    const last = this.#readings.get(url.href);
    const kept = last !== undefined && servesAgain(last, round) ? last : undefined;
    const condition = { etag: kept?.etag, lastModified: kept?.lastModified };
    const file = await this.#resources.download(url, { maxBytes: MAX_SMALL_BYTES, ...condition });
    if (kept !== undefined && 'bytes' in file && file.bytes === null) return kept;
    const isLarge = 'failure' in file && file.isTooLarge === true;
    if ('bytes' in file || isLarge) round.issuers ??= await this.#fetchIssuers(round.units);
    if (!isLarge) return this.#readFile(url, file, round);
    return this.#resources.withLargeFile(async () =>
      this.#readFile(url, await this.#resources.download(url, { maxBytes: MAX_CRL_BYTES }), round),
    );
  }

  async #readFile(url: URL, file: PublicFile, { units, now, issuers }: Round): Promise<Reading> {
    if ('failure' in file) {
      const failed: Listing = { is: 'unknown', why: describeFailure(url, file.failure) };
      return { at: now, listings: new Map(units.map(({ certificate }) => [certificate.id, failed])) };
    }
    const { bytes, etag, lastModified } = file;
    const found = await this.#resources.lookUp(units, [
      ...(issuers?.files ?? []),
      bytes ?? new Uint8Array(0),
    ]);
    const listings = new Map(units.map(({ certificate }, at) => [certificate.id, found[at] as Listing]));
    const reading = { etag, lastModified, at: now, listings };
    this.#readings.set(url.href, reading);
    return reading;
  }

  async #fetchIssuers(units: readonly WatchedUnit[]): Promise<Issuers> {
    const files: Uint8Array[] = [];
    const failures: string[] = [];
    for (const url of this.#addresses.issuers) {
      const listings = await this.#resources.lookUp(units, files);
      if (!listings.some(({ is }) => is === 'withoutIssuer')) break;
      const file = await this.#resources.download(url, { maxBytes: MAX_ISSUER_FILE_BYTES });
      if ('failure' in file) failures.push(describeFailure(url, file.failure));
      else if (file.bytes !== null) files.push(file.bytes);
    }
    return { files, failures };
  }
}

const describeFailure = (url: URL, failure: string): string => `${oneLine(url.href)}: ${failure}`;

/** A file that said nothing about a unit is read again, because the unit or its CA's certificate may be new. */
const servesAgain = ({ at, listings }: Reading, { units, now }: Round): boolean =>
  Math.abs(now - at) < CONDITIONAL_FOR_S &&
  units.every(({ certificate }) => ['revoked', 'clear'].includes(listings.get(certificate.id)?.is ?? ''));

/** A revocation at any address counts. Only a hold yields to a later CRL at another address. */
function answerFrom(
  listings: readonly Listing[],
  now: PosixSeconds,
  issuerFailures: readonly string[],
): CrlAnswer {
  const clear = listings.filter((listing) => listing.is === 'clear');
  const revocations = listings
    .filter((listing) => listing.is === 'revoked')
    .filter(
      ({ revocation, issuedAt }) => !isHold(revocation) || clear.every((one) => one.issuedAt <= issuedAt),
    )
    .map(({ revocation }) => revocation);
  const revocation = gravestOf(revocations);
  if (revocation !== undefined) return { is: 'revoked', revocation };
  const end = Math.max(...clear.map(({ until }) => until));
  if (end >= now) return { is: 'clear' };
  if (clear.length > 0) return { is: 'unknown', why: `its CRL ended on ${posixLabel(end)}` };
  const causes = listings.filter((listing) => 'why' in listing).map(({ why }) => why);
  const why = [...new Set([...causes, ...issuerFailures])].join('; ');
  const unverified = listings.filter((listing) => listing.is === 'withoutIssuer');
  if (unverified.length === 0) return { is: 'unknown', why };
  return {
    is: 'withoutIssuer',
    why,
    claim: gravestOf(unverified.flatMap(({ claim }) => claim ?? [])) ?? null,
  };
}
