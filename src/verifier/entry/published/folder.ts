/**
 * The published folder of one TAA, as a `Verifier` knows it. This file reads and verifies the folder's files, and decides when a cached
 * file is read again. ./visit.ts decides which files a token needs.
 *
 * Invariant: the doubts of every file that was ever read are in the TAA's pool, so neither the server nor the cache takes a doubt back.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { MINUTE, type TaiNs } from '#base/time/types.js';
import type { VerifiedEvidence } from '#evidence/coverage/file.js';
import { summariseEvidence } from '#evidence/coverage/judge.js';
import { listFileName } from '#evidence/moment/list-file.js';
import type { Source } from '#evidence/proof/sources.js';
import type { TaaPool } from '#evidence/proof/taa-pools.js';
import { readIndex, TsaFinder, type IndexedTsa } from '#evidence/published/index-file.js';
import { evidenceFileName, INDEX_NAME } from '#evidence/published/names.js';
import { isEarlierVersion, standsIn, type HeldCopy } from '#evidence/published/versions.js';
import { isDueAgain } from '../../examination/download.js';
import type { ReadPublished } from '../options.js';
import type { CachedFile, FileCache } from './cache.js';
import { readPublished } from './reading.js';

/** While a cached copy can answer, not every check waits for a server that hangs. */
const RETRY_AFTER = 5n * MINUTE;

/** What a check gets for a published file. */
export interface Fetched<T> {
  /** Null if the file could not be read, and no copy is cached. */
  readonly contents: T | null;
  /** Why the server has not given the file. Null if it has, or if an hourly list is not published yet. */
  readonly failure: string | null;
  /** The server has failed, and no recent copy stands in. */
  readonly isUnfetched: boolean;
}

export interface FolderIndex {
  readonly finder: TsaFinder;
  readonly devices: ReadonlySet<string>;
}

interface OpenedEvidence extends HeldCopy {
  readonly source: Source;
  readonly evidence: VerifiedEvidence;
}

/** How one file is verified and kept. */
interface FileRules<T> {
  readonly name: string;
  /** A device never gets the cached file of an earlier device of the same name. */
  readonly device?: string;
  /** Only an hourly list may be missing from a sound folder. */
  readonly mayBeMissing?: boolean;
  /** @returns why the file is refused, or its contents */
  readonly open: (bytes: Uint8Array) => T | string;
  readonly isEarlier?: (served: T, held: T) => boolean;
  readonly standsIn: (held: CachedFile<T>) => boolean;
}

export class PublishedFolder {
  readonly #taa: TaaPool;
  readonly #read: ReadPublished;
  readonly #cache: FileCache;
  /** Checks that overlap share one request. */
  readonly #pending = new Map<string, Promise<Fetched<unknown>>>();
  #hasClosed = false;

  constructor(taa: TaaPool, read: ReadPublished, cache: FileCache) {
    this.#taa = taa;
    this.#read = read;
    this.#cache = cache;
  }

  index(now: TaiNs): Promise<Fetched<FolderIndex>> {
    return this.#current(now, {
      name: INDEX_NAME,
      open: (bytes) => this.#openIndex(bytes),
      standsIn: ({ readAt }) => standsIn({ knownAt: readAt, isFinal: this.#hasClosed }, now),
    });
  }

  evidence({ name, device }: IndexedTsa, now: TaiNs): Promise<Fetched<OpenedEvidence>> {
    return this.#current(now, {
      name: evidenceFileName(name),
      device,
      open: (bytes) => this.#openEvidence(bytes, device),
      isEarlier: (served, held) => isEarlierVersion(served.evidence, held.evidence),
      standsIn: ({ contents }) => standsIn(contents, now),
    });
  }

  /** A list that holds a token proves its record for ever, so a cached list does not age. */
  cachedList(name: string): Source | null {
    return this.#held<Source>({ name })?.contents ?? null;
  }

  /** Asks the server, whatever is cached. */
  list(name: string, now: TaiNs): Promise<Fetched<Source>> {
    return this.#fetch(now, {
      name,
      mayBeMissing: true,
      open: (bytes) => this.#openList(bytes, name),
      standsIn: () => false,
    });
  }

  async #current<T extends object>(now: TaiNs, rules: FileRules<T>): Promise<Fetched<T>> {
    const held = this.#held<T>(rules);
    if (held === undefined) return this.#fetch(now, rules);
    const { contents, readAt, failure } = held;
    if (!isDueAgain(readAt, now)) return { contents, failure: null, isUnfetched: false };
    if (failure !== undefined && !isDueAgain(failure.at, now, RETRY_AFTER) && rules.standsIn(held))
      return { contents, failure: failure.reason, isUnfetched: false };
    return this.#fetch(now, rules);
  }

  #fetch<T extends object>(now: TaiNs, rules: FileRules<T>): Promise<Fetched<T>> {
    const key = this.#keyOf(rules);
    const request = () => this.#request(now, rules).finally(() => this.#pending.delete(key));
    return this.#pending.getOrInsertComputed(key, request) as Promise<Fetched<T>>;
  }

  async #request<T extends object>(now: TaiNs, rules: FileRules<T>): Promise<Fetched<T>> {
    const reading = await readPublished(this.#read, rules.name);
    const held = this.#held<T>(rules);
    if (reading.is === 'notPublished' && rules.mayBeMissing === true)
      return { contents: held?.contents ?? null, failure: null, isUnfetched: false };
    if (reading.is !== 'read') return this.#failed(now, rules, reading.reason);
    const served = rules.open(reading.bytes);
    if (typeof served === 'string') return this.#failed(now, rules, served);
    const { contents, size } =
      held !== undefined && rules.isEarlier?.(served, held.contents) === true
        ? held
        : { contents: served, size: reading.bytes.length };
    this.#cache.set(this.#keyOf(rules), { contents, size, readAt: now });
    return { contents, failure: null, isUnfetched: false };
  }

  #failed<T>(now: TaiNs, rules: FileRules<T>, reason: string): Fetched<T> {
    const held = this.#held<T>(rules);
    if (held === undefined) return { contents: null, failure: reason, isUnfetched: true };
    this.#cache.set(this.#keyOf(rules), { ...held, failure: { at: now, reason } });
    return { contents: held.contents, failure: reason, isUnfetched: !rules.standsIn(held) };
  }

  /** The name of a file says what kind of contents it has. */
  #held<T>(file: Pick<FileRules<T>, 'name' | 'device'>): CachedFile<T> | undefined {
    return this.#cache.get(this.#keyOf(file)) as CachedFile<T> | undefined;
  }

  #keyOf({ name, device = '' }: Pick<FileRules<unknown>, 'name' | 'device'>): string {
    return [this.#taa.taa.hash, name, device].join('/');
  }

  #openIndex(bytes: Uint8Array): FolderIndex | string {
    const index = readIndex(bytes);
    if (index === null) return 'this is not the index of a published folder';
    if (hexOf(index.fingerprint) !== this.#taa.taa.hash) return 'this is the index of another TAA';
    return {
      finder: new TsaFinder(index, nodeVerifier),
      devices: new Set(index.tsas.map(({ device }) => device)),
    };
  }

  #openEvidence(bytes: Uint8Array, device: string): OpenedEvidence | string {
    const source = this.#taa.pool.openFile(bytes);
    if (!source.ok) return source.message;
    const [evidence] = source.coverage;
    if (evidence?.device !== device) return 'this is not the evidence file that the index names';
    const { knownAt, closed } = summariseEvidence(evidence);
    this.#hasClosed = closed !== undefined;
    return { source, evidence, knownAt, isFinal: closed !== undefined };
  }

  #openList(bytes: Uint8Array, name: string): Source | string {
    const source = this.#taa.pool.openFile(bytes);
    if (!source.ok) return source.message;
    const [list] = source.lists;
    const isNamed = list?.hour !== undefined && listFileName(list.device, list.hour) === name;
    return isNamed ? source : 'this is not the list of that hour';
  }
}
