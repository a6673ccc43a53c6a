/** Evidence in files. Proofs and hourly lists can be many, so they are read when a token needs them. */

import { hexOf } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import type { TokenVerdict } from '#evidence/answer/token-verdict.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { FromLog } from '#evidence/moment/index.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import type { AddedEvidence, PoolAnswer } from '#evidence/proof/pool.js';
import type { Sorted, TaaPool, TaaPools } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { TaaEvidence } from './combine-judges.js';
import { reworded } from './holder-terms.js';
import { addTo, baseName } from './names.js';
import { ProofIndex } from './pairing/proof-index.js';
import type { RefusedEvidence } from './record.js';
import { ReadError, withOpenFile, type DocumentFile } from './source.js';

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
  /** The files that could not be used, by name. */
  readonly refused = new Map<string, RefusedEvidence>();
  readonly #pools: TaaPools;
  readonly #findList: ListFinder;
  readonly #proofs = new ProofIndex((file) => this.#read(file));
  /** By name. A pool may drop them, and then asks for them again. */
  readonly #lists = new Map<string, DocumentFile[]>();

  constructor(pools: TaaPools, findList: ListFinder = () => []) {
    this.#pools = pools;
    this.#findList = findList;
  }

  /** Call this for all files before the first verdict, since a doubt in any of them counts for all. @returns null if it is refused */
  async add(file: DocumentFile): Promise<AddedEvidence | null> {
    const added = await this.#load(file);
    if (added?.kind === 'lists') addTo(this.#lists, baseName(file.name), file);
    return added;
  }

  /** As `add`, for a file that stays in memory. */
  addBytes(name: string, bytes: Uint8Array, how?: 'openProof'): Sorted {
    const sorted = this.#pools.add(bytes, how);
    const { taken, refusal } = sorted;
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

  /** Loads the hourly lists that the token needs, also if the pool has dropped them. */
  async #answer(taa: TaaPool, token: TimeStampToken, fromLog?: FromLog): Promise<PoolAnswer> {
    const further = [...(await this.#proofs.openFor(token, taa)), ...(fromLog?.files ?? [])];
    const answer = taa.pool.answerFor(token, further, fromLog);
    const lists = (answer.verdict?.missingLists ?? [])
      .flatMap((name) => [...(this.#lists.get(name) ?? []), ...this.#findList(name)])
      .filter(({ name }) => !this.refused.has(name));
    for (const list of lists) await this.#load(list);
    return lists.length === 0 ? answer : taa.pool.answerFor(token, further, fromLog);
  }

  async #load(file: DocumentFile): Promise<AddedEvidence | null> {
    const bytes = await this.#read(file);
    if (bytes === null) return null;
    const isProof = kindOfEvidence(bytes) === 'proof';
    const { taken } = this.addBytes(file.name, bytes, isProof ? 'openProof' : undefined);
    for (const { by, share, added } of taken)
      if ('stamps' in added) this.#proofs.put({ file, by, share, isWhole: share === bytes }, added);
    return taken[0]?.added ?? null;
  }

  async #read(file: DocumentFile): Promise<Uint8Array | null> {
    try {
      return await withOpenFile(file, (source) => {
        if (source.size > MAX_PROOF_BYTES)
          throw new ReadError(`it is larger than ${MAX_PROOF_BYTES >> 20} MiB`);
        return source.read(0, source.size);
      });
    } catch (error) {
      if (!(error instanceof ReadError)) throw error;
      this.refused.set(file.name, { reason: error.message, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
  }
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
