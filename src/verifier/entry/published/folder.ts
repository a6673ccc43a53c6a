/**
 * The published folder of one TAA, as a `Verifier` knows it. This file reads and verifies the folder's files, and decides when a cached
 * file is read again. ./visit.ts decides which files a token needs.
 *
 * Invariant: the doubts of every file that was ever read are kept in the pool of that TAA's evidence, so neither the server nor the cache
 * can make a doubt disappear.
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
import { hasFewerRecords, isEarlierVersion, standsIn, type HeldCopy } from '#evidence/published/versions.js';
import { explainRefusal } from '#evidence/messages/render.js';
import {
  damaged,
  EARLIER_VERSION,
  warningAbout,
  type ServerFault,
  type ServerWarning,
} from '../../fetching/faults.js';
import { isDueAgain } from '../../fetching/refresh.js';
import { ServerVisit } from '../../fetching/server-visit.js';
import type { Transport } from '../../fetching/transport.js';
import type { ReadPublished } from '../options.js';
import type { CachedFile, FileCache } from './cache.js';
import { transportOf } from './reading.js';

/** While a cached copy can answer, not every check waits for a server that hangs. */
const RETRY_AFTER = 5n * MINUTE;

/** What a check gets for a published file. */
export interface Fetched<T> {
  /** Null if the file could not be read, and no copy is cached. */
  readonly contents: T | null;
  /** Why the server has not given the file. Null if it has, or if an hourly list is not published yet. */
  readonly failure: ServerFault | null;
  readonly warning?: ServerWarning | null | undefined;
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

/** The check that asks for a file. */
export interface Asker {
  readonly now: TaiNs;
  readonly server: ServerVisit;
}

/** How one file is verified and kept. */
interface FileRules<T> {
  readonly name: string;
  /** A device never gets the cached file of an earlier device of the same name. */
  readonly device?: string;
  /** @returns why the file is refused, or its contents */
  readonly open: (bytes: Uint8Array) => T | string;
  readonly isEarlier?: (served: T, held: T) => boolean;
  readonly standsIn: (held: CachedFile<T>) => boolean;
  readonly warningOf?: (served: CachedFile<T>) => ServerWarning | null;
}

const asServed = <T>(file: CachedFile<T>, { warningOf }: FileRules<T>): Fetched<T> => ({
  contents: file.contents,
  failure: null,
  warning: warningOf?.(file),
  isUnfetched: false,
});

export class PublishedFolder {
  readonly #taa: TaaPool;
  readonly #transport: Transport;
  readonly #cache: FileCache;
  /** Checks that overlap share one request. */
  readonly #pending = new Map<string, Promise<Fetched<unknown>>>();
  #hasClosed = false;

  constructor(taa: TaaPool, read: ReadPublished, cache: FileCache) {
    this.#taa = taa;
    this.#transport = transportOf(read);
    this.#cache = cache;
  }

  newAsker(now: TaiNs): Asker {
    return { now, server: new ServerVisit(this.#transport) };
  }

  index(asker: Asker): Promise<Fetched<FolderIndex>> {
    const { now } = asker;
    return this.#current(asker, {
      name: INDEX_NAME,
      open: (bytes) => this.#openIndex(bytes),
      standsIn: ({ readAt }) => standsIn({ knownAt: readAt, isFinal: this.#hasClosed }, now),
      warningOf: ({ ageSeconds }) => warningAbout(ageSeconds, now),
    });
  }

  async evidence({ name, device }: IndexedTsa, asker: Asker): Promise<Fetched<OpenedEvidence>> {
    const { now } = asker;
    const fetched = await this.#current<OpenedEvidence>(asker, {
      name: evidenceFileName(name),
      device,
      open: (bytes) => this.#openEvidence(bytes, device),
      isEarlier: (served, held) => isEarlierVersion(served.evidence, held.evidence),
      standsIn: ({ contents }) => standsIn(contents, now),
      warningOf: ({ contents, ageSeconds }) => warningAbout(ageSeconds, now, contents),
    });
    this.#hasClosed = fetched.contents?.isFinal ?? this.#hasClosed;
    return fetched;
  }

  /** A list that holds a token proves its record for ever, so a cached list does not age. */
  cachedList(name: string): Source | null {
    return this.#held<Source>({ name })?.contents ?? null;
  }

  /** Asks the server, whatever is cached. */
  list(name: string, asker: Asker): Promise<Fetched<Source>> {
    return this.#fetch<Source>(asker, {
      name,
      open: (bytes) => this.#openList(bytes, name),
      isEarlier: ({ lists: [served] }, { lists: [held] }) =>
        served !== undefined && held !== undefined && hasFewerRecords(served, held),
      standsIn: () => false,
    });
  }

  async #current<T extends object>(asker: Asker, rules: FileRules<T>): Promise<Fetched<T>> {
    const held = this.#held<T>(rules);
    if (held === undefined) return this.#fetch(asker, rules);
    const { contents, readAt, failure } = held;
    if (!isDueAgain(readAt, asker.now)) return asServed(held, rules);
    if (failure !== undefined && !isDueAgain(failure.at, asker.now, RETRY_AFTER) && rules.standsIn(held))
      return { contents, failure: failure.fault, isUnfetched: false };
    return this.#fetch(asker, rules);
  }

  #fetch<T extends object>(asker: Asker, rules: FileRules<T>): Promise<Fetched<T>> {
    const key = this.#keyOf(rules);
    const request = () => this.#request(asker, rules).finally(() => this.#pending.delete(key));
    return this.#pending.getOrInsertComputed(key, request) as Promise<Fetched<T>>;
  }

  async #request<T extends object>({ now, server }: Asker, rules: FileRules<T>): Promise<Fetched<T>> {
    const download = await server.get(rules.name);
    const held = this.#held<T>(rules);
    if (download.kind === 'notPublished')
      return { contents: held?.contents ?? null, failure: null, isUnfetched: false };
    if (download.kind !== 'file') return this.#failed(now, rules, download.fault);
    const { bytes, ageSeconds } = download;
    const contents = rules.open(bytes);
    if (typeof contents === 'string') return this.#failed(now, rules, damaged(contents));
    if (held !== undefined && rules.isEarlier?.(contents, held.contents) === true)
      return this.#failed(now, rules, EARLIER_VERSION);
    const file = { contents, size: bytes.length, readAt: now, ageSeconds };
    this.#cache.set(this.#keyOf(rules), file);
    return asServed(file, rules);
  }

  #failed<T>(now: TaiNs, rules: FileRules<T>, fault: ServerFault): Fetched<T> {
    const held = this.#held<T>(rules);
    if (held === undefined) return { contents: null, failure: fault, isUnfetched: true };
    this.#cache.set(this.#keyOf(rules), { ...held, failure: { at: now, fault } });
    return { contents: held.contents, failure: fault, isUnfetched: !rules.standsIn(held) };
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
    if (!source.ok) return explainRefusal(source).en;
    const [evidence] = source.coverage;
    if (evidence?.device !== device) return 'this is not the evidence file that the index names';
    const { knownAt, closed } = summariseEvidence(evidence);
    return { source, evidence, knownAt, isFinal: closed !== undefined };
  }

  #openList(bytes: Uint8Array, name: string): Source | string {
    const source = this.#taa.pool.openFile(bytes);
    if (!source.ok) return explainRefusal(source).en;
    const [list] = source.lists;
    const isNamed = list?.hour !== undefined && listFileName(list.device, list.hour) === name;
    return isNamed ? source : 'this is not the list of that hour';
  }
}
