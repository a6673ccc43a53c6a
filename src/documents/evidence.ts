/** Evidence in files. Proofs and hourly lists can be many, so they are read when a token needs them. */

import { hexOf } from '../base/bytes.js';
import { kindOfEvidence } from '../verify/file-kinds.js';
import { decodeProofFile, MAX_PROOF_BYTES } from '../verify/proof/file.js';
import type { AddedEvidence, EvidencePool } from '../verify/proof/pool.js';
import { tokenHash, type TimeStampToken } from '../verify/time-stamp-token.js';
import { reworded } from './holder-terms.js';
import type { TokenVerdict } from '../verify/answer/token-verdict.js';
import { addTo, baseName } from './names.js';
import { ReadError, withOpenFile, type DocumentFile } from './source.js';

/** Returns the places where the hourly list file of this name may be. */
export type ListFinder = (name: string) => readonly DocumentFile[];

export class FileEvidence {
  /** The files that could not be used, by name, with the cause. */
  readonly refused = new Map<string, string>();
  readonly #pool: EvidencePool;
  readonly #findList: ListFinder;
  /** By the hexadecimal hash of a token. */
  readonly #proofs = new Map<string, DocumentFile[]>();
  /** By name. The pool may drop them, and then asks for them again. */
  readonly #lists = new Map<string, DocumentFile[]>();

  constructor(pool: EvidencePool, findList: ListFinder = () => []) {
    this.#pool = pool;
    this.#findList = findList;
  }

  /** Call this for all files before the first verdict, since a doubt in any of them counts for all. @returns null if it is refused */
  async add(file: DocumentFile): Promise<AddedEvidence | null> {
    const added = await this.#load(file);
    if (added?.kind === 'lists') addTo(this.#lists, baseName(file.name), file);
    return added;
  }

  /** @param fetched files for this token from a log */
  readonly judge = async (
    token: TimeStampToken,
    bytes: Uint8Array,
    fetched: readonly Uint8Array[] = [],
  ): Promise<TokenVerdict | null> => {
    const further = [...(await this.#proofsOf(token)), ...fetched];
    const verdict = this.#pool.judge(token, bytes, further);
    const lists = (verdict?.missingLists ?? [])
      .flatMap((name) => [...(this.#lists.get(name) ?? []), ...this.#findList(name)])
      .filter(({ name }) => !this.refused.has(name));
    for (const list of lists) await this.#load(list);
    return lists.length === 0 ? verdict : this.#pool.judge(token, bytes, further);
  };

  /** What a proof file must hold to give the same verdict. */
  async partsFor(
    token: TimeStampToken,
    bytes: Uint8Array,
    fetched: readonly Uint8Array[] = [],
  ): Promise<readonly Uint8Array[]> {
    // This loads its lists again if they were dropped.
    await this.judge(token, bytes, fetched);
    return this.#pool.partsFor(token, bytes, [...(await this.#proofsOf(token)), ...fetched]);
  }

  async #load(file: DocumentFile): Promise<AddedEvidence | null> {
    const bytes = await this.#read(file);
    if (bytes === null) return null;
    const isProof = kindOfEvidence(bytes) === 'proof';
    const added = isProof ? this.#pool.addDoubtsOf(bytes) : this.#pool.add(bytes);
    if (!added.ok) this.refused.set(file.name, reworded(added.message, 'en'));
    else if (isProof)
      for (const token of decodeProofFile(bytes).stamps.keys()) addTo(this.#proofs, token, file);
    return added.ok ? added : null;
  }

  async #proofsOf(token: TimeStampToken): Promise<readonly Uint8Array[]> {
    const files = this.#proofs.size === 0 ? [] : (this.#proofs.get(hexOf(tokenHash(token))) ?? []);
    const proofs: (Uint8Array | null)[] = [];
    for (const file of files) proofs.push(await this.#read(file));
    return proofs.filter((proof) => proof !== null);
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
      this.refused.set(file.name, error.message);
      return null;
    }
  }
}
