/** Feeds the pools with the evidence among documents. Proofs and hourly lists can be many, so they are read when a token needs them. */

import { hexOf } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import { orNull } from '#base/cbor-reader.js';
import type { TokenVerdict } from '#evidence/answer/token-verdict.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { FromLog } from '#evidence/moment/index.js';
import { listFileName } from '#evidence/moment/list-file.js';
import { decodeProofFile, MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import type { AddedEvidence, PoolAnswer } from '#evidence/proof/pool.js';
import type { Sorted, TaaPool, TaaPools } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { TaaEvidence } from '../documents/combine-judges.js';
import { reworded } from '../documents/holder-terms.js';
import { addTo } from '../documents/names.js';
import type { RefusedEvidence } from '../documents/record.js';
import { ReadError, withOpenFile, type DocumentFile } from '../documents/source.js';
import { unarmoured } from './kinds.js';
import { ProofIndex } from './proof-index.js';
import { ZipBudget } from './zip-budget.js';

/** The details and the proof of a document ask again about its tokens, just after the check. */
const MAX_RECENT_ANSWERS = 16;
/** Each copy of a document may have a proof of its own day, and all of these count for each copy. So such a token is judged once. */
const MAX_REPEATED_ANSWERS = 8_192;
/** A document may have its proof, and an earlier one that was kept. */
const PROOFS_OF_ONE_DOCUMENT = 2;

/** Returns the places where the hourly list file of this name may be. */
export type ListFinder = (name: string) => readonly DocumentFile[];

/** `fromLog` has the files for this token from a log of the same TAA. */
type AboutToken<T> = (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog) => Promise<T>;

export interface FilesOfTaa extends TaaEvidence {
  readonly judge: AboutToken<TokenVerdict | null>;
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
  readonly #proofs = new ProofIndex((file) => this.#read(file));
  /** By their usual name, whatever name they bear. A pool may drop them, and then asks for them again. */
  readonly #lists = new Map<string, DocumentFile[]>();
  /** Of the hourly lists that were read, by the name that they bear. */
  readonly #listDigests = new Map<string, string>();
  readonly #budgets = new Map<DocumentFile, ZipBudget>();

  constructor(pools: TaaPools, findList: ListFinder = () => []) {
    this.pools = pools;
    this.#findList = findList;
  }

  /**
   * Call this for all files before the first verdict, since a doubt in any of them counts for all.
   * @param zip the ZIP file in which it lies
   * @returns null if it is refused
   */
  async add(file: DocumentFile, zip?: DocumentFile): Promise<AddedEvidence | null> {
    const bytes = await this.#read(file);
    if (bytes === null) return null;
    const listName = usualNameOfList(bytes);
    if (zip !== undefined && !this.#budgetOf(zip).admit(bytes, listName)) {
      const reason = 'the ZIP file holds more evidence than fits into memory; unpack the ZIP file first';
      this.refused.set(file.name, { reason, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
    const added = this.#load(file, bytes);
    if (added !== null && listName !== null) addTo(this.#lists, listName, file);
    return added;
  }

  /** Whether a trusted TAA has signed any part of these bytes. An empty proof file verifies too, but anybody can make one. */
  isSigned(bytes: Uint8Array): boolean {
    const parts = orNull(() => decodeProofFile(bytes).files) ?? [bytes];
    return this.pools.all.some(({ hasSigned }) => parts.some(hasSigned));
  }

  /** As `add`, for a file that stays in memory. */
  addBytes(name: string, bytes: Uint8Array, how?: 'openProof'): Sorted {
    const sorted = this.pools.add(bytes, how);
    const { taken, refusal } = sorted;
    if (taken.length > 0) this.added.add(name);
    if (refusal !== null)
      this.refused.set(name, {
        reason: reworded(refusal.message, 'en'),
        isPartlyUsed: taken.length > 0,
        ...(refusal.code === 'EVIDENCE_UNREADABLE' && { isUnreadable: true }),
      });
    return sorted;
  }

  /** The names of the proof files that are for none of these tokens. @param tokens their hashes, in hexadecimal */
  proofsForNoneOf(tokens: ReadonlySet<string>): readonly string[] {
    return this.#proofs.filesForNoneOf(tokens).map(({ name }) => name);
  }

  of(taa: TaaPool): FilesOfTaa {
    const { pool } = taa;
    const keyOf = (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog): string =>
      questionKey(bytes, pool.revisionFor(token), fromLog);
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
      judge: async (token, bytes, fromLog) => (await answerFor(token, bytes, fromLog)).verdict,
      theftOf: (key) => Promise.resolve(pool.theftOf(key)),
      partsFor: async (token, bytes, fromLog) => (await answerFor(token, bytes, fromLog)).parts(),
    };
  }

  /** Loads the hourly lists that the token needs, also if the pool has dropped them, or holds another list that lacks the token. */
  async #answer(taa: TaaPool, token: TimeStampToken, fromLog?: FromLog): Promise<PoolAnswer> {
    const further = [...(await this.#proofs.openFor(token, taa)), ...(fromLog?.files ?? [])];
    const first = taa.pool.answerFor(token, further, fromLog);
    for (const [proof, { message }] of first.replacedProofs)
      for (const { name } of this.#proofs.filesOf(proof))
        this.replaced.set(name, { reason: reworded(message, 'en'), isPartlyUsed: true });
    const isHeld = ({ name }: DocumentFile): boolean =>
      taa.pool.holdsList(token, this.#listDigests.get(name) ?? '');
    const lists = first.usefulLists
      .flatMap((name) => this.#listsNamed(name))
      .filter((list) => !this.refused.has(list.name) && !isHeld(list));
    for (const list of lists) {
      const bytes = await this.#read(list);
      if (bytes !== null) this.#load(list, bytes);
    }
    const { verdict, parts } = lists.length === 0 ? first : taa.pool.answerFor(token, further, fromLog);
    return { verdict, parts };
  }

  #listsNamed(name: string): readonly DocumentFile[] {
    const found = this.#findList(name);
    if (found.length === 0) this.unfoundLists.add(name);
    return [...(this.#lists.get(name) ?? []), ...found];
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
    const added = taken[0]?.added ?? null;
    if (added?.kind === 'lists') this.#listDigests.set(file.name, contentKey(bytes));
    return added;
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
      this.refused.set(file.name, { reason: error.message, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
  }
}

const listPicker = new CborKeyPicker(['device', 'hour']);
/** Up to the year 9999, which a name can still write. */
const MAX_HOUR = 70_000_000;

/** Null unless the file says that it is an hourly list. */
function usualNameOfList(file: Uint8Array): string | null {
  const fields = kindOfEvidence(file) === 'lists' ? orNull(() => listPicker.pick(file)) : null;
  const device = fields?.get('device');
  const hour = fields?.get('hour');
  const isHour = typeof hour === 'number' && hour >= 0 && hour < MAX_HOUR;
  return typeof device === 'string' && isHour ? listFileName(device, hour) : null;
}

/** Everything that the answer about a token depends on, apart from the proof files, which stay the same during a check. */
function questionKey(token: Uint8Array, revision: string, fromLog?: FromLog): string {
  const files = [token, ...(fromLog?.files ?? [])].map(contentKey);
  const search = fromLog && [fromLog.hasNoHolder === true, fromLog.tokenKey && hexOf(fromLog.tokenKey)];
  return JSON.stringify([revision, search, files]);
}

/** An answer refers to all the proofs that it was chosen from, unless its parts are taken out. */
function withoutSources({ verdict, parts }: PoolAnswer): PoolAnswer {
  const files = parts();
  return { verdict, parts: () => files };
}
