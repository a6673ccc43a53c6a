/**
 * Fetches the CRLs, OCSP responses and issuers' certificates of `taactl check --fetch-crls`. The cache saves
 * downloads, stands in for a failed server until the cached list ends, and keeps each revocation.
 */

import type { TaiNs } from '#base/time/types.js';
import { MAX_ITEMS, readValidationFile } from '#evidence/validity/containers.js';
import { getPublicFile, parseWebAddress, type PublicFileOptions } from '#platform/wire/http/public-file.js';
import {
  maxBytesOf,
  type FetchedKind,
  type KeptRevocations,
  type RevocationSource,
} from '#evidence/validity/revocation-source.js';
import { places, type EvidenceCache } from './cache.js';

export type CrlOptions = Pick<PublicFileOptions, 'allowsPrivate' | 'privateSetting' | 'variables'>;

export interface FailedFetch {
  /** Such as "CRL". */
  readonly what: string;
  readonly cause: string;
}

const nouns: Readonly<Record<FetchedKind, string>> = {
  crls: 'CRL',
  responses: 'OCSP response',
  certificates: 'certificate',
};

export class CrlSource implements RevocationSource {
  readonly isGuarded = true;
  /** By address. */
  readonly failures = new Map<string, FailedFetch>();
  readonly #cache: EvidenceCache;
  readonly #options: CrlOptions;
  readonly #now: TaiNs;

  constructor(cache: EvidenceCache, options: CrlOptions, now: TaiNs) {
    this.#cache = cache;
    this.#options = options;
    this.#now = now;
  }

  readonly kept: KeptRevocations = {
    read: async (key) => (await this.#cache.read(places.revocation(key)))?.bytes ?? null,
    write: (key, bytes) =>
      this.#cache.write(places.revocation(key), { bytes, url: '', fetchedAt: this.#now }),
  };

  /** Never rejects. The caller verifies the file, and sees whether it is current. */
  async fetch(address: string, kind: FetchedKind): Promise<Uint8Array | null> {
    const url = parseWebAddress(address);
    if (url === null) return null;
    const place = places.crl(address);
    const held = await this.#cache.read(place);
    const options = { ...this.#options, maxBytes: maxBytesOf[kind], userAgent: 'taactl', etag: held?.etag };
    const file = await getPublicFile(url, options);
    const fail = (cause: string): Uint8Array | null => {
      this.failures.set(address, { what: nouns[kind], cause });
      return held?.bytes ?? null;
    };
    if ('failure' in file) return fail(file.failure);
    const { bytes, etag } = file;
    if (bytes === null) return held?.bytes ?? null;
    if (readValidationFile(bytes, MAX_ITEMS)[kind].length === 0) return fail(`the file is no ${nouns[kind]}`);
    await this.#cache.write(place, { bytes, etag, url: address, fetchedAt: this.#now });
    return bytes;
  }
}
