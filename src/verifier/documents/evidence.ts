/** Evidence in files. Proofs and hourly lists can be many, so they are read when a token needs them. */

import { hexOf } from '#base/bytes.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { FromLog } from '#evidence/moment/index.js';
import { decodeProofFile, MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import type { AddedEvidence } from '#evidence/proof/pool.js';
import { shareOf, type Sorted, type TaaPool, type TaaPools } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { reworded } from './holder-terms.js';
import type { TokenVerdict } from '#evidence/answer/token-verdict.js';
import type { TaaEvidence } from './combine-judges.js';
import { addTo, baseName } from './names.js';
import type { RefusedEvidence } from './record.js';
import { ReadError, withOpenFile, type DocumentFile } from './source.js';

/** Returns the places where the hourly list file of this name may be. */
export type ListFinder = (name: string) => readonly DocumentFile[];

/** `fromLog` has the files for this token from a log of the same TAA. */
type AboutToken<T> = (token: TimeStampToken, bytes: Uint8Array, fromLog?: FromLog) => Promise<T>;

export interface FilesOfTaa extends TaaEvidence {
  readonly judge: AboutToken<TokenVerdict | null>;
  readonly partsFor: AboutToken<readonly Uint8Array[]>;
}

interface KeptProof {
  readonly file: DocumentFile;
  readonly by: TaaPool;
  /** It has no parts of other TAAs. */
  readonly isWhole: boolean;
}

export class FileEvidence {
  /** The files that could not be used, by name. */
  readonly refused = new Map<string, RefusedEvidence>();
  readonly #pools: TaaPools;
  readonly #findList: ListFinder;
  /** By the hexadecimal hash of a token. */
  readonly #proofs = new Map<string, KeptProof[]>();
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
  addBytes(name: string, bytes: Uint8Array, how?: 'addDoubtsOf'): Sorted {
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
    const stray = new Set([...this.#proofs.values()].flat().map(({ file }) => file));
    for (const token of tokens) for (const { file } of this.#proofs.get(token) ?? []) stray.delete(file);
    return [...stray].map(({ name }) => name);
  }

  of(taa: TaaPool): FilesOfTaa {
    const { pool } = taa;
    const judge: FilesOfTaa['judge'] = async (token, bytes, fromLog) => {
      const further = [...(await this.#proofsOf(token, taa)), ...(fromLog?.files ?? [])];
      const verdict = pool.judge(token, bytes, further, fromLog);
      const lists = (verdict?.missingLists ?? [])
        .flatMap((name) => [...(this.#lists.get(name) ?? []), ...this.#findList(name)])
        .filter(({ name }) => !this.refused.has(name));
      for (const list of lists) await this.#load(list);
      return lists.length === 0 ? verdict : pool.judge(token, bytes, further, fromLog);
    };
    return {
      taa: taa.taa,
      judge,
      theftOf: (key) => Promise.resolve(pool.theftOf(key)),
      partsFor: async (token, bytes, fromLog) => {
        // This loads its lists again if they were dropped.
        await judge(token, bytes, fromLog);
        const further = [...(await this.#proofsOf(token, taa)), ...(fromLog?.files ?? [])];
        return pool.partsFor(token, bytes, further, fromLog);
      },
    };
  }

  async #load(file: DocumentFile): Promise<AddedEvidence | null> {
    const bytes = await this.#read(file);
    if (bytes === null) return null;
    const isProof = kindOfEvidence(bytes) === 'proof';
    const { taken } = this.addBytes(file.name, bytes, isProof ? 'addDoubtsOf' : undefined);
    for (const { by, share } of isProof ? taken : [])
      for (const token of decodeProofFile(share).stamps.keys())
        addTo(this.#proofs, token, { file, by, isWhole: share === bytes });
    return taken[0]?.added ?? null;
  }

  async #proofsOf(token: TimeStampToken, taa: TaaPool): Promise<readonly Uint8Array[]> {
    const kept = this.#proofs.size === 0 ? [] : (this.#proofs.get(hexOf(tokenHash(token))) ?? []);
    const proofs: Uint8Array[] = [];
    for (const { file, isWhole } of kept.filter(({ by }) => by === taa)) {
      const bytes = await this.#read(file);
      if (bytes !== null) proofs.push(isWhole ? bytes : shareOf(taa, bytes));
    }
    return proofs;
  }

  /** The proof of a ZIP file serves many tokens in turn. */
  #lastRead: { readonly file: DocumentFile; readonly bytes: Uint8Array } | null = null;

  async #read(file: DocumentFile): Promise<Uint8Array | null> {
    if (this.#lastRead?.file === file) return this.#lastRead.bytes;
    try {
      const bytes = await withOpenFile(file, (source) => {
        if (source.size > MAX_PROOF_BYTES)
          throw new ReadError(`it is larger than ${MAX_PROOF_BYTES >> 20} MiB`);
        return source.read(0, source.size);
      });
      this.#lastRead = { file, bytes };
      return bytes;
    } catch (error) {
      if (!(error instanceof ReadError)) throw error;
      this.refused.set(file.name, { reason: error.message, isPartlyUsed: false, isUnreadable: true });
      return null;
    }
  }
}
