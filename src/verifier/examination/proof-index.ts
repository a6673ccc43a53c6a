/**
 * Finds the proof files of a token among those of a check. Files with the same contents count as one proof, and a proof is opened once for
 * all its tokens. Only in a very large check are proofs dropped from memory, and read again when a token needs them.
 */

import { hexOf } from '#base/bytes.js';
import { contentKey } from '#base/caches/remember.js';
import type { FurtherEvidence } from '#evidence/proof/pool.js';
import type { OpenedProof } from '#evidence/proof/sources.js';
import { keepPartsSignedBy, type TaaPool } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { addTo } from '../documents/names.js';
import type { DocumentFile } from '../documents/source.js';

/** The size of the files whose proofs stay open: those of about 1,400 stamps. The proofs of one token stay open beyond that. */
const USUAL_ROOM = 24 << 20;
/** The room grows up to this size if documents come in another order than their proofs, such as monthly ZIP files that were unpacked by customer. */
const MAX_ROOM = 256 << 20;

/** The parts of one TAA in a proof file. */
export interface ProofShare {
  readonly file: DocumentFile;
  readonly by: TaaPool;
  readonly share: Uint8Array;
  /** The file has no parts of other TAAs. */
  readonly isWhole: boolean;
}

interface Proof {
  /** The files that hold this proof. */
  readonly copies: Pick<ProofShare, 'file' | 'isWhole'>[];
  readonly by: TaaPool;
  readonly size: number;
  wasReadAgain?: true;
}

export class ProofIndex {
  readonly #read: (file: DocumentFile) => Promise<Uint8Array | null>;
  #room: number;
  /** By the TAA and the digest of its parts. */
  readonly #byContents = new Map<string, Proof>();
  /** By the hexadecimal hash of a token. */
  readonly #byToken = new Map<string, Proof[]>();
  /** The proof that was used longest ago comes first. */
  readonly #open = new Map<Proof, OpenedProof>();
  #openBytes = 0;

  /** @param read returns null if the file cannot be read any more */
  constructor(read: (file: DocumentFile) => Promise<Uint8Array | null>, room = USUAL_ROOM) {
    this.#read = read;
    this.#room = room;
  }

  put({ file, by, share, isWhole }: ProofShare, opened: OpenedProof): void {
    const key = by.taa.hash + contentKey(share);
    const known = this.#byContents.get(key);
    if (known !== undefined) {
      known.copies.push({ file, isWhole });
      return;
    }
    const proof = { copies: [{ file, isWhole }], by, size: share.length };
    this.#byContents.set(key, proof);
    for (const token of opened.stamps.keys()) addTo(this.#byToken, token, proof);
    // Documents are judged in about the order of their proofs, so the first proofs are the ones to keep.
    if (this.#openBytes + proof.size <= this.#room) this.#keepOpen(proof, opened);
  }

  /** @param tokens their hashes, in hexadecimal */
  filesForNoneOf(tokens: ReadonlySet<string>): readonly DocumentFile[] {
    const filesOf = (proofs: readonly Proof[]): readonly DocumentFile[] =>
      [...new Set(proofs)].flatMap(({ copies }) => copies.map(({ file }) => file));
    const used = new Set(filesOf([...tokens].flatMap((token) => this.#byToken.get(token) ?? [])));
    return [...new Set(filesOf([...this.#byToken.values()].flat()))].filter((file) => !used.has(file));
  }

  /** The files that hold a proof which `openFor` has just returned. */
  filesOf(opened: OpenedProof): readonly DocumentFile[] {
    const [proof] = [...this.#open].find(([, one]) => one === opened) ?? [];
    return proof?.copies.map(({ file }) => file) ?? [];
  }

  /** The number of different proofs. */
  countFor(token: TimeStampToken, taa: TaaPool): number {
    return this.#proofsOf(token, taa).length;
  }

  /** The proofs of a token, for the pool of that TAA. */
  async openFor(token: TimeStampToken, taa: TaaPool): Promise<readonly FurtherEvidence[]> {
    const proofs = this.#proofsOf(token, taa);
    const found: FurtherEvidence[] = [];
    for (const proof of proofs) {
      const opened = this.#open.get(proof) ?? (await this.#openAgain(proof));
      if (opened === null) continue;
      found.push(opened);
      if ('stamps' in opened) this.#keepOpen(proof, opened);
    }
    for (const oldest of this.#open.keys()) {
      if (this.#openBytes <= this.#room || proofs.includes(oldest)) break;
      this.#close(oldest);
    }
    return found;
  }

  #proofsOf(token: TimeStampToken, taa: TaaPool): readonly Proof[] {
    if (this.#byToken.size === 0) return [];
    return (this.#byToken.get(hexOf(tokenHash(token))) ?? []).filter(({ by }) => by === taa);
  }

  /** @returns the bytes if the file has been damaged meanwhile, so that the pool names the damage */
  async #openAgain(proof: Proof): Promise<FurtherEvidence | null> {
    const { copies, by, size, wasReadAgain } = proof;
    if (wasReadAgain) this.#room = Math.min(this.#room + size, MAX_ROOM);
    proof.wasReadAgain = true;
    for (const { file, isWhole } of copies) {
      const bytes = await this.#read(file);
      if (bytes === null) continue;
      const share = isWhole ? bytes : keepPartsSignedBy(by, bytes);
      const opened = by.pool.openProof(share);
      return opened.ok ? opened : share;
    }
    return null;
  }

  #keepOpen(proof: Proof, opened: OpenedProof): void {
    this.#close(proof);
    this.#open.set(proof, opened);
    this.#openBytes += proof.size;
  }

  #close(proof: Proof): void {
    if (this.#open.delete(proof)) this.#openBytes -= proof.size;
  }
}
