/**
 * The evidence files that the page of a published folder has fetched for its visitor. Every version of a file is kept while the page is
 * open, and each check gets them all, so the server cannot take a doubt back.
 */

import { contentKey } from '#base/caches/remember.js';
import { nodeVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { summariseEvidence, type EvidenceSummary } from '#evidence/coverage/judge.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { isIndexOf, readIndex, TsaFinder, type IndexedTsa } from '#evidence/published/index-file.js';
import { evidenceFileName, INDEX_NAME } from '#evidence/published/names.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { isDueAgain } from '../examination/download.js';

/** Gives null unless the server has given the file. Never throws. */
export type Download = (name: string) => Promise<Uint8Array | null>;

export class FolderEvidence {
  /** Those that the index lists. */
  devices: readonly string[] = [];
  /** Of the last version, by device. */
  readonly summaries = new Map<string, EvidenceSummary>();
  readonly #taa: VerifiedGenesis;
  readonly #download: Download;
  #finder: TsaFinder | null = null;
  /** By their digests. */
  readonly #files = new Map<string, Uint8Array>();
  /** By name, when the server last gave a sound file. */
  readonly #readAt = new Map<string, TaiNs>();
  readonly #failed = new Set<string>();

  constructor(taa: VerifiedGenesis, download: Download) {
    this.#taa = taa;
    this.#download = download;
  }

  get files(): readonly Uint8Array[] {
    return [...this.#files.values()];
  }

  /** Makes no request. @returns null if these tokens have all their files, and none is due again */
  stateFor(tokens: readonly TimeStampToken[], now: TaiNs): 'new' | 'failed' | null {
    if (tokens.length === 0) return null;
    const names = [INDEX_NAME, ...this.#tsasOf(tokens).map(({ name }) => evidenceFileName(name))];
    if (names.some((name) => this.#failed.has(name))) return 'failed';
    return names.some((name) => this.#isDue(name, now)) ? 'new' : null;
  }

  /** Fetches the index, and then the evidence files of these tokens. */
  async fetchFor(tokens: readonly TimeStampToken[], now: TaiNs): Promise<void> {
    await this.#fetch(INDEX_NAME, now, (bytes) => this.#takeIndex(bytes));
    for (const { name, device } of this.#tsasOf(tokens))
      await this.#fetch(evidenceFileName(name), now, (bytes) => this.#takeEvidence(bytes, device));
  }

  #tsasOf(tokens: readonly TimeStampToken[]): readonly IndexedTsa[] {
    return [...new Set(tokens.flatMap((token) => this.#finder?.tsasOf(token) ?? []))];
  }

  #isDue(name: string, now: TaiNs): boolean {
    const readAt = this.#readAt.get(name);
    return readAt === undefined || this.#failed.has(name) || isDueAgain(readAt, now);
  }

  /** @param take returns false if the file does not verify */
  async #fetch(name: string, now: TaiNs, take: (bytes: Uint8Array) => boolean): Promise<void> {
    if (!this.#isDue(name, now)) return;
    const bytes = await this.#download(name);
    if (bytes === null || !take(bytes)) {
      this.#failed.add(name);
      return;
    }
    this.#failed.delete(name);
    this.#readAt.set(name, now);
  }

  #takeIndex(bytes: Uint8Array): boolean {
    const index = readIndex(bytes);
    if (index === null || !isIndexOf(index, this.#taa.hash)) return false;
    this.#finder = new TsaFinder(index, nodeVerifier);
    this.devices = index.tsas.map(({ device }) => device);
    return true;
  }

  #takeEvidence(bytes: Uint8Array, device: string): boolean {
    const evidence = verifyEvidenceFile(bytes, trustOfGenesis(this.#taa.genesis), nodeVerifier);
    if (!evidence.ok || evidence.device !== device) return false;
    this.#files.set(contentKey(bytes), bytes);
    this.summaries.set(device, summariseEvidence(evidence));
    return true;
  }
}
