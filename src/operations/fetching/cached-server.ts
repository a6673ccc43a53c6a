/** Gets a verified file from a web server, or else its copy from the cache, and notes each failure of the server. */

import type { TaiNs } from '#base/time/types.js';
import type { ServerFault, ServerWarning } from '#verifier/fetching/faults.js';
import { ServerVisit } from '#verifier/fetching/server-visit.js';
import { withRetries } from '#verifier/fetching/transport.js';
import type { Copy, EvidenceCache } from './cache.js';
import type { WebServer } from './web-server.js';

/** A file, and what verifying it has given. */
export interface Verified<T> extends Copy {
  readonly value: T;
}

export interface Wanted<T> {
  readonly name: string;
  /** Of its copy in the cache. */
  readonly place: string;
  readonly verify: (bytes: Uint8Array) => { readonly value: T } | ServerFault;
  /** Sees each verified file of the server before that replaces the copy, and may refuse it. */
  readonly admit?: (served: T, held: T | null) => Promise<ServerFault | null>;
}

export interface Obtained<T> {
  /** From the server, or from the cache. Null if neither has a file that verifies. */
  readonly file: Verified<T> | null;
  readonly hasFailed: boolean;
  /** How long a cache on the way has had the server's response. */
  readonly ageSeconds: number;
}

export class CachedServer {
  /** By the name of the file, like the next two. */
  readonly failures = new Map<string, ServerFault>();
  /** The hourly lists that the server does not have. */
  readonly absent = new Map<string, ServerFault>();
  readonly warnings = new Map<string, ServerWarning>();
  readonly cache: EvidenceCache;
  readonly now: TaiNs;
  readonly #server: WebServer;
  readonly #visit: ServerVisit;

  constructor(server: WebServer, cache: EvidenceCache, now: TaiNs) {
    this.#server = server;
    this.#visit = new ServerVisit(withRetries(server.request));
    this.cache = cache;
    this.now = now;
  }

  get address(): string {
    return this.#server.address;
  }

  close(): void {
    this.#server.close();
  }

  /** Makes no request. */
  async held<T>({ place, verify }: Wanted<T>): Promise<Verified<T> | null> {
    const copy = await this.cache.read(place);
    const verified = copy && verify(copy.bytes);
    return copy && verified && 'value' in verified ? { ...copy, value: verified.value } : null;
  }

  /** Asks the server, conditionally if there is a copy. @param held from `held` */
  async refresh<T>(wanted: Wanted<T>, held: Verified<T> | null): Promise<Obtained<T>> {
    const { name } = wanted;
    const url = this.address + name;
    const fail = (fault: ServerFault): Obtained<T> => {
      this.failures.set(name, fault);
      return { file: held, hasFailed: true, ageSeconds: 0 };
    };
    const download = await this.#visit.get(name, held?.url === url ? held.etag : undefined);
    if (download.kind === 'unchanged')
      return { file: held, hasFailed: false, ageSeconds: download.ageSeconds };
    if (download.kind === 'notPublished') {
      this.absent.set(name, download.fault);
      return { file: held, hasFailed: false, ageSeconds: 0 };
    }
    if (download.kind !== 'file') return fail(download.fault);
    const { bytes, etag, ageSeconds } = download;
    const verified = wanted.verify(bytes);
    if ('cause' in verified) return fail(verified);
    const refusal = await wanted.admit?.(verified.value, held?.value ?? null);
    if (refusal) return fail(refusal);
    const copy = { bytes, url, fetchedAt: this.now, etag };
    await this.cache.write(wanted.place, copy);
    return { file: { ...copy, value: verified.value }, hasFailed: false, ageSeconds };
  }
}
