/** Fetches the CRLs of `taactl check --fetch-crls`. The cache saves downloads, and stands in for a failed server until the cached CRL expires. */

import type { TaiNs } from '#base/time/types.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { getPublicFile, parseWebAddress, type PublicFileOptions } from '#platform/wire/http/public-file.js';
import { places, type EvidenceCache } from './cache.js';

export type CrlOptions = Pick<PublicFileOptions, 'allowsPrivate' | 'privateSetting' | 'variables'>;

export class CrlSource {
  /** The cause, by address. */
  readonly failures = new Map<string, string>();
  readonly #cache: EvidenceCache;
  readonly #options: CrlOptions;
  readonly #now: TaiNs;

  constructor(cache: EvidenceCache, options: CrlOptions, now: TaiNs) {
    this.#cache = cache;
    this.#options = options;
    this.#now = now;
  }

  /** Never rejects. The caller verifies the CRL, and sees whether it is current. */
  readonly fetch = async (address: string): Promise<Uint8Array | null> => {
    const url = parseWebAddress(address);
    if (url === null) return null;
    const place = places.crl(address);
    const held = await this.#cache.read(place);
    const options = { ...this.#options, maxBytes: MAX_CRL_BYTES, userAgent: 'taactl', etag: held?.etag };
    const file = await getPublicFile(url, options);
    const fail = (cause: string): Uint8Array | null => {
      this.failures.set(address, cause);
      return held?.bytes ?? null;
    };
    if ('failure' in file) return fail(file.failure);
    const { bytes, etag } = file;
    if (bytes === null) return held?.bytes ?? null;
    if (readValidationFile(bytes).crls.length === 0) return fail('the file is no CRL');
    await this.#cache.write(place, { bytes, etag, url: address, fetchedAt: this.#now });
    return bytes;
  };
}
