/**
 * Keeps the evidence that the verification page has downloaded from its own web folder, and notes the failed downloads. Every version of an
 * evidence file is kept while the page is open, and each check gets all versions, so the server cannot take a doubt back.
 */

import { contentKey } from '#base/caches/remember.js';
import { nodeVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, type VerifiedEvidence } from '#evidence/coverage/file.js';
import { summariseEvidence, type EvidenceSummary } from '#evidence/coverage/judge.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { tokenListsVerifier } from '#evidence/moment/list-file.js';
import { isIndexOf, readIndex, TsaFinder, type IndexedTsa } from '#evidence/published/index-file.js';
import { evidenceFileName, INDEX_NAME } from '#evidence/published/names.js';
import { isEarlierVersion } from '#evidence/published/versions.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { explainRefusal } from '#evidence/messages/render.js';
import type { ServedLists } from '../documents/record.js';
import { blobSource, bytesSource, type DocumentFile } from '../documents/source.js';
import type { IsUnfetched } from '../documents/unfetched.js';
import type { ListFinder } from '../examination/file-evidence.js';
import {
  damaged,
  EARLIER_VERSION,
  warningAbout,
  isNotRenewed,
  type ServerFault,
  type ServerWarning,
} from '../fetching/faults.js';
import { isDueAgain } from '../fetching/refresh.js';
import { verifyServedList, type ListVerifier } from '../fetching/served-list.js';
import type { ServerVisit } from '../fetching/server-visit.js';

/** What the visitor asks about. */
export interface Wanted {
  readonly tokens: readonly TimeStampToken[];
  /** The ids of the devices of audit certificates. */
  readonly devices: readonly string[];
}

export interface FailedFetch {
  readonly url: string;
  readonly fault: ServerFault;
}

/** What the button would fetch. The evidence files come first, because only they tell which lists are needed. */
export type Offer = OfferState & {
  readonly wanted: Wanted;
  readonly of: 'evidence' | 'lists';
  readonly lists: readonly string[];
};

type OfferState =
  | { readonly state: 'new' }
  /** The page was saved, and has no server to ask. */
  | { readonly state: 'onDisk' }
  /** The server has given everything. It may have published a doubt since. */
  | { readonly state: 'fetched' }
  /** The server has given none of the lists, with these HTTP statuses. */
  | { readonly state: 'unpublished'; readonly statuses: readonly number[] }
  | { readonly state: 'failed'; readonly failure: FailedFetch };

export class FetchedFiles {
  readonly #taa: VerifiedGenesis;
  /** Of the folder, with its final slash. */
  readonly #address: string;
  readonly #ownDevice: string | undefined;
  readonly #verifyLists: ListVerifier;
  #tsas: readonly IndexedTsa[] = [];
  #finder: TsaFinder | null = null;
  /** By their digests. */
  readonly #files = new Map<string, Uint8Array>();
  /** The last version, by device. */
  readonly #evidence = new Map<string, VerifiedEvidence>();
  /** By name, like the following. When the server last gave a sound index or evidence file. */
  readonly #readAt = new Map<string, TaiNs>();
  readonly #lists = new Map<string, DocumentFile>();
  readonly #absent = new Map<string, number | undefined>();
  readonly #failed = new Map<string, ServerFault>();
  readonly #warnings = new Map<string, ServerWarning>();

  /** @param ownDevice that of the evidence in the page of one TSA. Such a page fetches only lists */
  constructor(taa: VerifiedGenesis, address: string, ownDevice?: string) {
    this.#taa = taa;
    this.#address = address;
    this.#ownDevice = ownDevice;
    this.#verifyLists = tokenListsVerifier(trustOfGenesis(taa.genesis), nodeVerifier);
  }

  get evidenceFiles(): readonly Uint8Array[] {
    return [...this.#files.values()];
  }

  get summaries(): readonly EvidenceSummary[] {
    return [...this.#evidence.values()].map(summariseEvidence);
  }

  get servedLists(): ServedLists {
    return { address: this.#address, absent: new Map(this.#absent), failed: new Set(this.#failed.keys()) };
  }

  warningsFor(wanted: Wanted): readonly ServerWarning[] {
    return this.#evidenceNamesFor(wanted).flatMap((name) => this.#warnings.get(name) ?? []);
  }

  /** Makes no request. @param unfoundLists those that could change an answer @returns null if there is nothing to fetch */
  offerFor(wanted: Wanted, unfoundLists: readonly string[], now: TaiNs): Offer | null {
    const lists = unfoundLists.filter((name) => this.#isListOfFolder(name));
    const evidence = this.#evidenceNamesFor(wanted);
    const due = evidence.filter((name) => this.#isDue(name, now));
    const isOnDisk = this.#address.startsWith('file:');
    if (due.length > 0) return isOnDisk ? null : { wanted, of: 'evidence', lists, ...this.#stateOf(due) };
    if (lists.length === 0)
      return evidence.length > 0 ? { wanted, of: 'evidence', lists, state: 'fetched' } : null;
    return { wanted, of: 'lists', lists, ...(isOnDisk ? { state: 'onDisk' } : this.#stateOf(lists)) };
  }

  readonly isUnfetched: IsUnfetched = (tokens, missingLists, unrecorded) => {
    if (this.#failed.size + this.#warnings.size === 0) return false;
    const names = [...this.#evidenceNamesFor({ tokens, devices: [] }), ...missingLists];
    if (names.some((name) => this.#failed.has(name))) return true;
    return this.warningsFor({ tokens: unrecorded, devices: [] }).some(isNotRenewed);
  };

  /**
   * Fetches the evidence files anew. With the index, every list is fetched again, so the index is left out
   * while it is recent, and the visitor only lacks some further files.
   */
  async fetchEvidence(server: ServerVisit, { wanted, state }: Offer, now: TaiNs): Promise<void> {
    if (this.#evidenceNamesFor(wanted).length === 0) return;
    if (state === 'fetched' || this.#isDue(INDEX_NAME, now) || this.warningsFor(wanted).length > 0)
      await this.#fetch(server, INDEX_NAME, now, (bytes) => this.#takeIndex(bytes));
    for (const { name, device } of this.#tsasOf(wanted))
      await this.#fetch(
        server,
        evidenceFileName(name),
        now,
        (bytes) => this.#takeEvidence(bytes, device),
        device,
      );
  }

  /** For one check. @param server null if the visitor has not asked to fetch */
  listFinder(server: ServerVisit | null): ListFinder {
    const asked = new Set<string>();
    return async (name) => {
      if (server !== null && !asked.has(name) && !this.#lists.has(name) && this.#isListOfFolder(name)) {
        asked.add(name);
        await this.#fetchList(server, name);
      }
      const list = this.#lists.get(name);
      return list === undefined ? [] : [list];
    };
  }

  /** The server is not told about the stamps of TSAs that this page does not serve. */
  #isListOfFolder(name: string): boolean {
    const devices =
      this.#ownDevice === undefined ? this.#tsas.map(({ device }) => device) : [this.#ownDevice];
    return devices.some((device) => name.startsWith(`${device}.`));
  }

  #evidenceNamesFor(wanted: Wanted): readonly string[] {
    if (this.#ownDevice !== undefined || wanted.tokens.length + wanted.devices.length === 0) return [];
    return [INDEX_NAME, ...this.#tsasOf(wanted).map(({ name }) => evidenceFileName(name))];
  }

  #tsasOf({ tokens, devices }: Wanted): readonly IndexedTsa[] {
    const ofTokens = tokens.flatMap((token) => this.#finder?.tsasOf(token) ?? []);
    return [...new Set([...ofTokens, ...this.#tsas.filter(({ device }) => devices.includes(device))])];
  }

  #stateOf(names: readonly string[]): OfferState {
    const failure = this.#failureAmong(names);
    if (failure !== undefined) return { state: 'failed', failure };
    if (!names.every((name) => this.#absent.has(name))) return { state: 'new' };
    const statuses = new Set(names.map((name) => this.#absent.get(name)));
    return { state: 'unpublished', statuses: [...statuses].filter((one) => one !== undefined) };
  }

  /** A file that was not asked for does not show the cause. */
  #failureAmong(names: readonly string[]): FailedFetch | undefined {
    const failures = names.flatMap((name) => {
      const fault = this.#failed.get(name);
      return fault === undefined ? [] : { url: this.#address + name, fault };
    });
    return failures.find(({ fault }) => fault.cause !== 'notAsked') ?? failures[0];
  }

  #isDue(name: string, now: TaiNs): boolean {
    const readAt = this.#readAt.get(name);
    return readAt === undefined || this.#failed.has(name) || isDueAgain(readAt, now);
  }

  /** @param device that of an evidence file */
  async #fetch(
    server: ServerVisit,
    name: string,
    now: TaiNs,
    take: (bytes: Uint8Array) => ServerFault | null,
    device = '',
  ): Promise<void> {
    const download = await server.get(name);
    this.#warnings.delete(name);
    const fault = download.kind === 'file' ? take(download.bytes) : download.fault;
    if (fault !== null) this.#failed.set(name, fault);
    if (fault !== null || download.kind !== 'file') return;
    this.#failed.delete(name);
    this.#readAt.set(name, now);
    const evidence = this.#evidence.get(device);
    const summary = evidence && summariseEvidence(evidence);
    const held = summary && { knownAt: summary.knownAt, isFinal: summary.closed !== undefined };
    const warning = warningAbout(download.ageSeconds, now, held);
    if (warning !== null) this.#warnings.set(name, warning);
  }

  #takeIndex(bytes: Uint8Array): ServerFault | null {
    const index = readIndex(bytes);
    if (index === null || !isIndexOf(index, this.#taa.hash))
      return damaged('this is not the index of this TAA');
    this.#finder = new TsaFinder(index, nodeVerifier);
    this.#tsas = index.tsas;
    // Nothing proves a list complete, so the lists are asked for again with the index.
    this.#lists.clear();
    return null;
  }

  #takeEvidence(bytes: Uint8Array, device: string): ServerFault | null {
    const served = verifyEvidenceFile(bytes, trustOfGenesis(this.#taa.genesis), nodeVerifier);
    if (!served.ok) return damaged(explainRefusal(served).en);
    if (served.device !== device) return damaged('it is of another TSA than the index says');
    this.#files.set(contentKey(bytes), bytes);
    const held = this.#evidence.get(device);
    if (held !== undefined && isEarlierVersion(served, held)) return EARLIER_VERSION;
    this.#evidence.set(device, served);
    return null;
  }

  async #fetchList(server: ServerVisit, name: string): Promise<void> {
    const download = await server.get(name);
    this.#failed.delete(name);
    this.#absent.delete(name);
    if (download.kind === 'notPublished') this.#absent.set(name, download.fault.status);
    if (download.kind === 'failed') this.#failed.set(name, download.fault);
    if (download.kind !== 'file') return;
    const verified = verifyServedList(name, download.bytes, this.#verifyLists);
    if ('cause' in verified) this.#failed.set(name, verified);
    else this.#lists.set(name, keptList(name, download.bytes));
  }
}

/** A year of lists does not fit into memory, but a browser moves blobs to the disk. The bytes serve the first reading, which follows at once. */
function keptList(name: string, bytes: Uint8Array | null): DocumentFile {
  const blob = new Blob([bytes as Uint8Array<ArrayBuffer>]);
  const open: DocumentFile['open'] = () => {
    const source = bytes === null ? blobSource(blob) : bytesSource(bytes);
    bytes = null;
    return Promise.resolve(source);
  };
  // The visitor may have given another file of this name.
  return { name: `./${name}`, open };
}
