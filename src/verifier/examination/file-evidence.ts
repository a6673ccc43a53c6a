/** Adds the evidence files among the checked files to each TAA's evidence pool. Proof files and hourly lists can be many, so they are read on demand. */

import { hexOf } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { orNull } from '#base/cbor-reader.js';
import type { TaaFacts } from '#evidence/answer/taa-facts.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { FromLog } from '#evidence/moment/index.js';
import { decodeProofFile, MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { hourlyListIn } from '#evidence/proof/hourly-list.js';
import type { AddedEvidence, DetailedAnswer, FurtherEvidence, PoolAnswer } from '#evidence/proof/pool.js';
import type { Source } from '#evidence/proof/sources.js';
import type { Sorted, TaaPool, TaaPools } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { TaaEvidence } from '../documents/combine-taas.js';
import type { RefusedEvidence } from '../documents/record.js';
import { ReadError, withOpenFile, type DocumentFile } from '../documents/source.js';
import { unarmoured } from './kinds.js';
import { ListIndex, type OpenedList } from './list-index.js';
import { ListsAhead, type ListNeed } from './lists-ahead.js';
import { ProofIndex } from './proof-index.js';
import { ZipBudget } from './zip-budget.js';

/** The details and the proof of a document ask again about its tokens, just after the check. */
const MAX_RECENT_ANSWERS = 16;
/** Each copy of a document may have a proof of its own day, and all of these count for each copy. So such a token is judged once. */
const MAX_REPEATED_ANSWERS = 8_192;
/** A document may have its proof, and an earlier one that was kept. */
const PROOFS_OF_ONE_DOCUMENT = 2;

/** Returns the places where the hourly list of this name may be, if no list that is known holds the token. Each place is read once. */
export type ListFinder = (
  name: string,
  token: TimeStampToken,
) => readonly DocumentFile[] | Promise<readonly DocumentFile[]>;

/**
 * Returns verified files for one token, from a reader that keeps such files for many checks.
 * @param usefulLists empty at first. If hourly lists could change the answer, it is called again with their names
 */
export type PublishedFinder = (
  taa: TaaPool,
  token: TimeStampToken,
  usefulLists: readonly string[],
) => Promise<readonly Source[]>;

/** `fromLog` has the files for this token from a log of the same TAA. */
type AboutToken<T> = (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog) => Promise<T>;

export interface FilesOfTaa extends TaaEvidence {
  readonly gather: AboutToken<TaaFacts>;
  readonly partsFor: AboutToken<readonly Uint8Array[]>;
}

export class FileEvidence {
  readonly pools: TaaPools;
  /** The files that could not be used, by name. */
  readonly refused = new Map<string, RefusedEvidence>();
  /** The proof files with a bracket that does not verify, whose tokens have got their answers from other evidence. */
  readonly replaced = new Map<string, RefusedEvidence>();
  /** The names of the files that have been added, in whole or in part. */
  readonly added = new Set<string>();
  /** The hourly lists that could change an answer, and that `findList` does not have. */
  readonly unfoundLists = new Set<string>();
  readonly #findList: ListFinder;
  readonly #findPublished: PublishedFinder | undefined;
  readonly #proofs = new ProofIndex((file) => this.#read(file));
  readonly #lists = new ListIndex((file) => this.#reopenList(file));
  /** The names of the files that have been read for `findList`, or among the documents. */
  readonly #seenLists = new Set<string>();
  readonly #ahead: ReadonlyMap<TaaPool, ListsAhead>;
  readonly #budgets = new Map<DocumentFile, ZipBudget>();

  constructor(pools: TaaPools, findList: ListFinder = () => [], findPublished?: PublishedFinder) {
    this.pools = pools;
    this.#findList = findList;
    this.#findPublished = findPublished;
    this.#ahead = new Map(pools.all.map((taa) => [taa, new ListsAhead()]));
  }

  /** Tells how to find the tokens that will be judged, so that one reading of an hourly list serves them all. No answer depends on it. */
  expect(findTokens: () => AsyncIterable<TimeStampToken>): void {
    this.#lists.expect(findTokens);
  }

  /** Announces the tokens that will be judged next, so that their hourly lists are fetched together. No answer depends on it. */
  expectNext(tokens: readonly TimeStampToken[]): void {
    for (const ahead of this.#ahead.values()) ahead.expect(tokens);
  }

  /** Whether a unit in the evidence has signed the token. Seeks no hourly list. */
  async knowsSigner(token: TimeStampToken): Promise<boolean> {
    for (const taa of this.pools.all) {
      const { verdict } = await this.#answerWith(taa, { token, names: [] }, []);
      if (verdict?.facts?.key != null) return true;
    }
    return false;
  }

  /**
   * Call this for all files before the first verdict, since a doubt in any of them counts for all.
   * @param zip the ZIP file in which it lies
   * @returns null if it is refused
   */
  async add(file: DocumentFile, zip?: DocumentFile): Promise<AddedEvidence | null> {
    const bytes = await this.#read(file);
    if (bytes === null) return null;
    if (zip !== undefined && !this.#budgetOf(zip).admit(bytes)) {
      const reason = { code: 'ZIP_HOLDS_TOO_MUCH_EVIDENCE' } as const;
      this.refused.set(file.name, { reason, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
    if (hourlyListIn(bytes) === null) return this.#load(file, bytes);
    return this.addHourlyList(file, bytes).taken.length > 0 ? { ok: true, kind: 'lists' } : null;
  }

  /** Verifies the list, and keeps nothing of it. @param file is read again when a token of that hour is judged */
  addHourlyList(file: DocumentFile, bytes: Uint8Array): Sorted<Source> {
    const sorted = this.#noted(file.name, this.pools.openFile(bytes));
    this.#seenLists.add(file.name);
    for (const list of listsAmong(sorted)) this.#lists.note(file, list, contentKey(bytes));
    return sorted;
  }

  /** Whether a trusted TAA has signed any part of these bytes. An empty proof file verifies too, but anybody can make one. */
  isSigned(bytes: Uint8Array): boolean {
    const parts = orNull(() => decodeProofFile(bytes).files) ?? [bytes];
    return this.pools.all.some(({ hasSigned }) => parts.some(hasSigned));
  }

  /** As `add`, for a file that stays in memory. */
  addBytes(name: string, bytes: Uint8Array, how?: 'openProof'): Sorted {
    return this.#noted(name, this.pools.add(bytes, how, name));
  }

  /** The names of the proof files that are for none of these tokens. @param tokens their hashes, in hexadecimal */
  proofsForNoneOf(tokens: ReadonlySet<string>): readonly string[] {
    return this.#proofs.filesForNoneOf(tokens).map(({ name }) => name);
  }

  of(taa: TaaPool): FilesOfTaa {
    const { pool } = taa;
    const keyOf = (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog): string =>
      questionKey(bytes, `${pool.revisionFor(token)} ${this.#lists.countFor(token)}`, fromLog);
    const repeated = remembering(
      async (token: TimeStampToken, _bytes: Uint8Array, fromLog?: FromLog) =>
        withoutSources(await this.#answer(taa, token, fromLog)),
      keyOf,
      MAX_REPEATED_ANSWERS,
    );
    const answerFor: AboutToken<PoolAnswer> = remembering(
      (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog) =>
        this.#proofs.countFor(token, taa) > PROOFS_OF_ONE_DOCUMENT
          ? repeated(token, bytes, fromLog)
          : this.#answer(taa, token, fromLog),
      keyOf,
      MAX_RECENT_ANSWERS,
    );
    return {
      taa: taa.taa,
      gather: async (token, bytes, fromLog) => ({ files: (await answerFor(token, bytes, fromLog)).facts }),
      theftOf: (key) => Promise.resolve(pool.theftOf(key)),
      partsFor: async (token, bytes, fromLog) => (await answerFor(token, bytes, fromLog)).parts(),
    };
  }

  /** Seeks further hourly lists if they could change the answer, also if another list of that name lacks the token. */
  async #answer(taa: TaaPool, token: TimeStampToken, fromLog?: FromLog): Promise<PoolAnswer> {
    const further = [...(await this.#proofs.openFor(token, taa)), ...(fromLog?.files ?? [])];
    const ahead = this.#ahead.get(taa);
    ahead?.noteJudged(token);
    const first = await this.#answerWith(taa, { token, names: [] }, further, fromLog);
    for (const [proof, refusal] of first.replacedProofs)
      for (const { name } of this.#proofs.filesOf(proof))
        this.replaced.set(name, { reason: { code: 'FILE_NOT_PROVEN', refusal }, isPartlyUsed: true });
    if (first.usefulLists.length === 0) return { facts: first.facts, parts: first.parts };

    const own = { token, names: first.usefulLists };
    const next = (await ahead?.needsBeside(own, (other) => this.#usefulListsOf(taa, other))) ?? [];
    const seen = this.#seenLists.size;
    await this.#seekLists([own, ...next]);
    const hasMore = this.#findPublished !== undefined || this.#seenLists.size > seen;
    const [{ facts, parts }] = await Promise.all([
      hasMore ? this.#answerWith(taa, own, further, fromLog) : first,
      // That finder keeps the lists itself, until their tokens are judged.
      ...next.map(async (need) => this.#findPublished?.(taa, need.token, need.names)),
    ]);
    return { facts, parts };
  }

  async #answerWith(
    taa: TaaPool,
    { token, names }: ListNeed,
    further: readonly FurtherEvidence[],
    fromLog?: FromLog,
  ): Promise<DetailedAnswer> {
    const published = (await this.#findPublished?.(taa, token, names)) ?? [];
    const lists = await this.#lists.sourcesFor(token, taa);
    return taa.pool.answerToken(token, [...published, ...lists, ...further], fromLog);
  }

  async #usefulListsOf(taa: TaaPool, token: TimeStampToken): Promise<readonly string[]> {
    const proofs = await this.#proofs.openFor(token, taa);
    return (await this.#answerWith(taa, { token, names: [] }, proofs)).usefulLists;
  }

  /** The lists are found together, and taken in their order, so that no result depends on which download ends first. */
  async #seekLists(needs: readonly ListNeed[]): Promise<void> {
    const sought = await Promise.all(
      needs.flatMap(({ token, names }) =>
        names.map(async (name) => ({ name, token, found: await this.#findList(name, token) })),
      ),
    );
    for (const { name, token, found } of sought) await this.#takeLists(name, token, found);
  }

  async #takeLists(name: string, token: TimeStampToken, found: readonly DocumentFile[]): Promise<void> {
    if (found.length === 0) this.unfoundLists.add(name);
    for (const file of found) {
      if (this.#seenLists.has(file.name) || this.refused.has(file.name)) continue;
      this.#seenLists.add(file.name);
      const bytes = await this.#read(file);
      if (bytes === null) continue;
      if (hourlyListIn(bytes) === null) this.#load(file, bytes);
      else for (const list of this.#openList(file, bytes)) await this.#lists.put(file, list, token);
    }
  }

  async #reopenList(file: DocumentFile): Promise<readonly OpenedList[]> {
    const bytes = await this.#read(file);
    return bytes === null ? [] : this.#openList(file, bytes);
  }

  #openList({ name }: DocumentFile, bytes: Uint8Array): readonly OpenedList[] {
    return listsAmong(this.#noted(name, this.pools.openFile(bytes)));
  }

  /** Notes whether the pools have taken the file of this name. */
  #noted<T>(name: string, sorted: Sorted<T>): Sorted<T> {
    const { taken, refusal } = sorted;
    if (taken.length > 0) this.added.add(name);
    if (refusal !== null)
      this.refused.set(name, {
        reason: refusal.reason,
        isPartlyUsed: taken.length > 0,
        ...(refusal.code === 'EVIDENCE_UNREADABLE' && { isUnreadable: true }),
      });
    return sorted;
  }

  #budgetOf(zip: DocumentFile): ZipBudget {
    const budget = this.#budgets.get(zip) ?? new ZipBudget();
    this.#budgets.set(zip, budget);
    return budget;
  }

  #load(file: DocumentFile, bytes: Uint8Array): AddedEvidence | null {
    const isProof = kindOfEvidence(bytes) === 'proof';
    const { taken } = this.addBytes(file.name, bytes, isProof ? 'openProof' : undefined);
    for (const { by, share, added } of taken)
      if ('stamps' in added) this.#proofs.put({ file, by, share, isWhole: share === bytes }, added);
    return taken[0]?.added ?? null;
  }

  async #read(file: DocumentFile): Promise<Uint8Array | null> {
    try {
      return await withOpenFile(file, async (source) => {
        if (source.size > MAX_PROOF_BYTES)
          throw new ReadError(`it is larger than ${MAX_PROOF_BYTES >> 20} MiB`);
        return unarmoured(await source.read(0, source.size), true);
      });
    } catch (error) {
      if (!(error instanceof ReadError)) throw error;
      const reason = { code: 'FILE_UNREADABLE', detail: error.message } as const;
      this.refused.set(file.name, { reason, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
  }
}

const listsAmong = ({ taken }: Sorted<Source>): readonly OpenedList[] =>
  taken.flatMap(({ by, added }) =>
    added.lists.flatMap((whole) => (whole.hour === undefined ? [] : { by, hour: whole.hour, whole })),
  );

/** Everything that the answer about a token depends on, apart from the proof files, which stay the same during a check. */
function questionKey(token: Uint8Array, revision: string, fromLog?: FromLog): string {
  const files = [token, ...(fromLog?.files ?? [])].map(contentKey);
  const search = fromLog && [fromLog.hasNoHolder === true, fromLog.tokenKey && hexOf(fromLog.tokenKey)];
  return JSON.stringify([revision, search, files]);
}

/** An answer refers to all the proofs that it was chosen from, unless its parts are taken out. */
function withoutSources({ facts, parts }: PoolAnswer): PoolAnswer {
  const files = parts();
  return { facts, parts: () => files };
}
