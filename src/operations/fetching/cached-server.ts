/** Gets a verified file from a web server, or else its copy from the cache, and notes each failure of the server. */

import type { TaiNs } from '#base/time/types.js';
import type { Copy, EvidenceCache } from './cache.js';
import type { WebServer } from './web-server.js';

export interface FetchFailure {
  readonly url: string;
  readonly reason: string;
}

/** A file, and what verifying it has given. */
export interface Verified<T> extends Copy {
  readonly value: T;
}

export interface Refusal {
  readonly refusal: string;
}

export interface Wanted<T> {
  readonly name: string;
  /** Of its copy in the cache. */
  readonly place: string;
  readonly verify: (bytes: Uint8Array) => { readonly value: T } | Refusal;
  /** Sees each verified file of the server before that replaces the copy, and may refuse it. */
  readonly admit?: (served: T, held: T | null) => Promise<Refusal | null>;
  /** The server has not failed if it lacks the file. */
  readonly isOptional?: boolean;
}

export interface Obtained<T> {
  /** From the server, or from the cache. Null if neither has a file that verifies. */
  readonly file: Verified<T> | null;
  readonly hasFailed: boolean;
}

export class CachedServer {
  readonly failures: FetchFailure[] = [];
  readonly cache: EvidenceCache;
  readonly now: TaiNs;
  readonly #server: WebServer;

  constructor(server: WebServer, cache: EvidenceCache, now: TaiNs) {
    this.#server = server;
    this.cache = cache;
    this.now = now;
  }

  get address(): string {
    return this.#server.address;
  }

  /** Makes no request. */
  async held<T>({ place, verify }: Wanted<T>): Promise<Verified<T> | null> {
    const copy = await this.cache.read(place);
    const verified = copy && verify(copy.bytes);
    return copy && verified && 'value' in verified ? { ...copy, value: verified.value } : null;
  }

  /** Asks the server, conditionally if there is a copy. @param held from `held` */
  async refresh<T>(wanted: Wanted<T>, held: Verified<T> | null): Promise<Obtained<T>> {
    const url = this.address + wanted.name;
    const fail = (reason: string): Obtained<T> => {
      this.failures.push({ url, reason });
      return { file: held, hasFailed: true };
    };
    const download = await this.#server.get(wanted.name, held?.url === url ? held : {});
    if (download.kind === 'unchanged') return { file: held, hasFailed: false };
    if (download.kind === 'notPublished' && wanted.isOptional === true)
      return { file: held, hasFailed: false };
    if (download.kind !== 'file') return fail(download.reason);
    const verified = wanted.verify(download.bytes);
    if ('refusal' in verified) return fail(verified.refusal);
    const refused = await wanted.admit?.(verified.value, held?.value ?? null);
    if (refused) return fail(refused.refusal);
    const copy = { bytes: download.bytes, url, fetchedAt: this.now, ...download.validators };
    await this.cache.write(wanted.place, copy);
    return { file: { ...copy, value: verified.value }, hasFailed: false };
  }
}
