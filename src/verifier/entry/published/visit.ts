/** Requests from the TAAs' published folders the files that the tokens of one check need, and no other files. */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import { filesHolding, hourOf, listFileName } from '#evidence/moment/list-file.js';
import { joined, type Source } from '#evidence/proof/sources.js';
import type { TaaPool } from '#evidence/proof/taa-pools.js';
import { evidenceFileName, INDEX_NAME } from '#evidence/published/names.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import type { IsUnfetched } from '../../documents/unfetched.js';
import type { PublishedFinder } from '../../examination/file-evidence.js';
import { isNotRenewed, type FailureCause } from '../../fetching/faults.js';
import { reasonOfFault, reasonOfWarning } from '../../fetching/messages.js';
import type { Asker, Fetched, PublishedFolder } from './folder.js';

/** A published file that a check needed, and that `read` has not given. */
export interface FailedRead {
  /** The fingerprint of the TAA. */
  readonly taa: string;
  readonly file: string;
  readonly cause: FailureCause;
  /** The HTTP status, if that is the fault. */
  readonly status: number | null;
  /** For people: what has happened, and whom to tell. */
  readonly reason: string;
}

/** An index or an evidence file that `read` has given, but that may lack a recent doubt. */
export interface ReadWarning {
  /** The fingerprint of the TAA. */
  readonly taa: string;
  readonly file: string;
  /** `cached`: the response's `Age` exceeds an hour. `notRenewed`: the server's evidence is more than seven days old. */
  readonly cause: 'cached' | 'notRenewed';
  /** For people: what has happened, and whom to tell. */
  readonly reason: string;
}

export class FolderVisit {
  readonly failedReads: FailedRead[] = [];
  /** By the fingerprint of the TAA. */
  readonly #folders: ReadonlyMap<string, PublishedFolder>;
  readonly #now: TaiNs;
  readonly #askers = new Map<PublishedFolder, Asker>();
  readonly #warnings = new Map<string, ReadWarning>();
  /** The files that the server has not given in this check. A ZIP file with a thousand tokens does not ask a thousand times. */
  readonly #notGiven = new Map<string, Fetched<unknown>>();
  /** The lists that the server has given in this check. Only the cache keeps their contents, because they are large. */
  readonly #readLists = new Set<string>();
  readonly #failedLists = new Set<string>();
  /** The hexadecimal hashes of the tokens for which a TAA was not heard. */
  readonly #unfetched = new Set<string>();
  /** The same for the tokens whose evidence on a server is over seven days old. */
  readonly #outdated = new Set<string>();

  constructor(folders: ReadonlyMap<string, PublishedFolder>, now: TaiNs) {
    this.#folders = folders;
    this.#now = now;
  }

  get readWarnings(): readonly ReadWarning[] {
    return [...this.#warnings.values()];
  }

  /** Without any folder, a token that lacks its list is spared a second judgement. */
  get finder(): PublishedFinder | undefined {
    return this.#folders.size === 0 ? undefined : this.#find;
  }

  readonly #find: PublishedFinder = async (taa, token, usefulLists) => {
    const folder = this.#folders.get(taa.taa.hash);
    if (folder === undefined) return [];
    const index = await this.#once(taa, INDEX_NAME, () => folder.index(this.#askerOf(folder)));
    const files = await Promise.all(
      (index.contents?.finder.tsasOf(token) ?? []).map((tsa) =>
        this.#once(taa, evidenceFileName(tsa.name), () => folder.evidence(tsa, this.#askerOf(folder))),
      ),
    );
    if ([index, ...files].some(({ isUnfetched }) => isUnfetched))
      this.#unfetched.add(hexOf(tokenHash(token)));
    if (files.some(({ warning }) => isNotRenewed(warning))) this.#outdated.add(hexOf(tokenHash(token)));
    const evidence = files.flatMap(({ contents }) => contents?.source ?? []);
    if (usefulLists.length === 0) return evidence;
    // A sender's proof may name the list of a TSA that publishes nothing, and the server need not learn of that TSA.
    const names = [...(index.contents?.devices ?? [])]
      .map((device) => listFileName(device, hourOf(token)))
      .filter((name) => usefulLists.includes(name));
    return [...evidence, ...(await this.#listsFor(token, taa, folder, names))];
  };

  /** Without any folder, a check need not read documents ahead. */
  get isUnfetched(): IsUnfetched | undefined {
    return this.#folders.size === 0 ? undefined : this.#isUnfetched;
  }

  readonly #isUnfetched: IsUnfetched = (tokens, missingLists, unrecorded) =>
    hasAnyOf(this.#unfetched, tokens) ||
    hasAnyOf(this.#outdated, unrecorded) ||
    missingLists.some((name) => this.#failedLists.has(name));

  /** Nothing proves a list complete, so the cached lists are read again if they lack the token. */
  async #listsFor(
    token: TimeStampToken,
    taa: TaaPool,
    folder: PublishedFolder,
    names: readonly string[],
  ): Promise<readonly Source[]> {
    const cached = names.flatMap((name) => folder.cachedList(name) ?? []);
    if (filesHolding(joined(cached).lists, token).length > 0) return cached;
    const lists = await Promise.all(names.map((name) => this.#readList(taa, folder, name)));
    return lists.filter((list) => list !== null);
  }

  async #readList(taa: TaaPool, folder: PublishedFolder, name: string): Promise<Source | null> {
    const key = keyOf(taa, name);
    const current = this.#readLists.has(key) ? folder.cachedList(name) : null;
    if (current !== null) return current;
    const { contents, failure } = await this.#once(taa, name, () => folder.list(name, this.#askerOf(folder)));
    this.#readLists.add(key);
    if (failure === null) return contents;
    // The cached copy lacks the token, and only the server's own copy may send a document back for that.
    this.#failedLists.add(name);
    this.#readLists.delete(key);
    return null;
  }

  async #once<T>(taa: TaaPool, name: string, fetchFile: () => Promise<Fetched<T>>): Promise<Fetched<T>> {
    const key = keyOf(taa, name);
    const known = this.#notGiven.get(key);
    if (known !== undefined) return known as Fetched<T>;
    const fetched = await fetchFile();
    const { contents, failure, warning } = fetched;
    if (contents === null || failure !== null) this.#notGiven.set(key, fetched);
    const about = { taa: taa.taa.hash, file: name };
    if (failure !== null)
      this.failedReads.push({
        ...about,
        cause: failure.cause,
        status: failure.status ?? null,
        reason: reasonOfFault(failure),
      });
    if (warning)
      this.#warnings.set(key, { ...about, cause: warning.cause, reason: reasonOfWarning(warning) });
    return fetched;
  }

  #askerOf(folder: PublishedFolder): Asker {
    return this.#askers.getOrInsertComputed(folder, () => folder.newAsker(this.#now));
  }
}

const keyOf = ({ taa }: TaaPool, name: string): string => `${taa.hash}/${name}`;

const hasAnyOf = (hashes: ReadonlySet<string>, tokens: readonly TimeStampToken[]): boolean =>
  hashes.size > 0 && tokens.some((token) => hashes.has(hexOf(tokenHash(token))));
