/**
 * Reads one TAA's published evidence folder during a run of `taactl check`: the evidence files that list a token's key, and the requested
 * hourly token lists. Each file is fetched at most once.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis, type BundleTrust } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, type VerifiedEvidence } from '#evidence/coverage/file.js';
import { summariseEvidence } from '#evidence/coverage/judge.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import {
  filesHolding,
  hourOf,
  listFileName,
  tokenListsVerifier,
  type VerifiedTokenLists,
} from '#evidence/moment/list-file.js';
import { TsaFinder, type EvidenceIndex, type IndexedTsa } from '#evidence/published/index-file.js';
import { evidenceFileName } from '#evidence/published/names.js';
import { doubtsFilesIn, hasFewerRecords, isEarlierVersion, standsIn } from '#evidence/published/versions.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { damaged, EARLIER_VERSION, warningAbout, isNotRenewed } from '#verifier/fetching/faults.js';
import { verifyServedList, type ListVerifier } from '#verifier/fetching/served-list.js';
import { explainRefusal } from '#evidence/messages/render.js';
import { places } from './cache.js';
import type { CachedServer, Obtained, Wanted } from './cached-server.js';

/** Takes a verified evidence file or doubts file into the check. */
export type AddFile = (url: string, bytes: Uint8Array) => void;

export interface FetchedList {
  readonly url: string;
  /** The server may be asked later in the same check, and give another version. */
  readonly isFromCache: boolean;
  /** @returns null if the file was read before, and the cache has not kept it */
  readonly read: () => Promise<Uint8Array | null>;
}

interface EvidenceState {
  /** The server has failed, and no copy stands in. */
  readonly isLacking: boolean;
  readonly isFinal: boolean;
}

export class PublishedFolder {
  readonly fingerprint: string;
  readonly #server: CachedServer;
  readonly #trust: BundleTrust;
  readonly #index: Obtained<EvidenceIndex>;
  readonly #tsas: readonly IndexedTsa[];
  readonly #finder: TsaFinder;
  readonly #verifyLists: ListVerifier;
  readonly #evidence = new Map<string, Promise<EvidenceState>>();
  readonly #lists = new Map<string, 'fromCache' | 'asked' | 'failed'>();

  constructor(server: CachedServer, { genesis, hash }: VerifiedGenesis, index: Obtained<EvidenceIndex>) {
    this.fingerprint = hexOf(hash);
    this.#server = server;
    this.#trust = trustOfGenesis(genesis);
    this.#index = index;
    this.#tsas = index.file?.value.tsas ?? [];
    this.#finder = new TsaFinder({ tsas: this.#tsas }, nodeVerifier);
    this.#verifyLists = tokenListsVerifier(this.#trust, nodeVerifier);
  }

  /**
   * Adds the evidence files for this token, unless an earlier token has needed them.
   * @returns false if the server has failed to give what the token needs, and no copy stands in
   */
  async addEvidenceFor(token: TimeStampToken, add: AddFile): Promise<boolean> {
    const states: EvidenceState[] = [];
    for (const tsa of this.#finder.tsasOf(token))
      states.push(await this.#evidence.getOrInsertComputed(tsa.name, () => this.#addEvidence(tsa, add)));
    if (states.some(({ isLacking }) => isLacking)) return false;
    const { file, hasFailed } = this.#index;
    const isFinal = states.some((state) => state.isFinal);
    return !hasFailed || standsIn(file && { knownAt: file.fetchedAt, isFinal }, this.#server.now);
  }

  /**
   * An hourly list is written once, so a copy that holds the token needs no request. Nothing proves a list complete, so the server is asked
   * again as soon as a token is not in the copy.
   * @returns null if there is no version that the caller has not had yet
   */
  async findList(name: string, token: TimeStampToken): Promise<FetchedList | null> {
    const state = this.#lists.get(name);
    if (state === 'asked' || state === 'failed') return null;
    // The server need not learn the hours of a TSA that it does not publish.
    const tsa = this.#tsas.find(({ device }) => name === listFileName(device, hourOf(token)));
    if (tsa === undefined) return null;
    const wanted = this.#wantedList(tsa.device, hourOf(token));
    const held = await this.#server.held(wanted);
    if (state === undefined && held !== null && filesHolding([held.value], token).length > 0) {
      this.#lists.set(name, 'fromCache');
      return this.#listOf(wanted, held.bytes, true);
    }
    const { file, hasFailed } = await this.#server.refresh(wanted, held);
    this.#lists.set(name, hasFailed ? 'failed' : 'asked');
    if (file === null || (file === held && state === 'fromCache')) return null;
    return this.#listOf(wanted, file.bytes, file === held);
  }

  /** Whether the server's own evidence for this token is over seven days old. Call `addEvidenceFor` first. */
  isOutdatedFor(token: TimeStampToken): boolean {
    const { warnings } = this.#server;
    return this.#finder.tsasOf(token).some(({ name }) => isNotRenewed(warnings.get(evidenceFileName(name))));
  }

  hasListFailed(name: string): boolean {
    return this.#lists.get(name) === 'failed';
  }

  async #addEvidence({ name, device }: IndexedTsa, add: AddFile): Promise<EvidenceState> {
    const server = this.#server;
    const url = server.address + evidenceFileName(name);
    const wanted: Wanted<VerifiedEvidence> = {
      name: evidenceFileName(name),
      place: places.evidence(this.fingerprint, device),
      verify: (bytes) => {
        const value = verifyEvidenceFile(bytes, this.#trust, nodeVerifier);
        if (!value.ok) return damaged(explainRefusal(value).en);
        return value.device === device ? { value } : damaged('it is of another TSA than the index says');
      },
      admit: async (served, held) => {
        // The doubts are kept first, so that neither a crash nor a later version loses them.
        for (const doubts of [...(held === null ? [] : doubtsFilesIn(held)), ...doubtsFilesIn(served)]) {
          await server.cache.keepDoubts(this.fingerprint, this.#trust, doubts);
          add(url, doubts.bytes);
        }
        return held !== null && isEarlierVersion(served, held) ? EARLIER_VERSION : null;
      },
    };
    const held = await server.held(wanted);
    const { file, hasFailed, ageSeconds } = await server.refresh(wanted, held);
    if (file === null) return { isLacking: true, isFinal: false };
    add(url, file.bytes);
    const { knownAt, closed } = summariseEvidence(file.value);
    const isFinal = closed !== undefined;
    const warning = hasFailed ? null : warningAbout(ageSeconds, server.now, { knownAt, isFinal });
    if (warning !== null) server.warnings.set(wanted.name, warning);
    return { isLacking: hasFailed && !standsIn({ knownAt, isFinal }, server.now), isFinal };
  }

  #wantedList(device: string, hour: number): Wanted<VerifiedTokenLists> {
    const name = listFileName(device, hour);
    return {
      name,
      place: places.list(this.fingerprint, name),
      verify: (bytes) => verifyServedList(name, bytes, this.#verifyLists),
      admit: (served, held) =>
        Promise.resolve(held !== null && hasFewerRecords(served, held) ? EARLIER_VERSION : null),
    };
  }

  /** A year of lists does not fit into memory, so the bytes are held only until they are read. */
  #listOf(
    { name, place }: Wanted<VerifiedTokenLists>,
    bytes: Uint8Array | null,
    isFromCache: boolean,
  ): FetchedList {
    const read = async (): Promise<Uint8Array | null> => {
      const first = bytes;
      bytes = null;
      return first ?? (await this.#server.cache.read(place))?.bytes ?? null;
    };
    return { url: this.#server.address + name, isFromCache, read };
  }
}
