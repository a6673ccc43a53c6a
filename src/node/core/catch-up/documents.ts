/**
 * Replicates the files of documents, such as those of the register, so that this node has exactly the documents that the log's records name.
 * The node fetches missing files from peers piece by piece, and removes erased ones. The state machine cannot see files, so a node that
 * proposes an order naming documents first waits until a majority of voters has them on disk (`replicate`). Then the loss of one disk cannot
 * lose a document that the log names.
 */

import type { RegisterState } from '#state-machine/entries/register-state.js';
import { hexOf } from '#base/bytes.js';
import { durNs, NS_PER_S, type DurNs, type MonoNs, type Timers } from '#base/time/types.js';
import { BulkRequest } from './bulk-request.js';
import type { DocumentStore } from '../environment.js';
import { encodeSnapshotMessage, PART_BYTES, type DocumentMessage } from './snapshot-messages.js';
import type { DocumentPiece, ReplicationProgress } from '#platform/wire/node-types.js';

/** The fetch rate in bytes a second, low enough not to disturb running audits. */
const RATE = 4 << 20;
/** How often peers are asked again whether they have a document. */
const ASK_AGAIN = durNs(NS_PER_S);
/** The first scan is delayed, so that thousands of documents do not slow down the start. */
const FIRST_SCAN_DELAY = 3n * NS_PER_S;
const TIDY_EVERY = 3600n * NS_PER_S;
/** The limit on documents that peers have offered and that no record names yet. */
const MAX_OFFERED = 1_024;

export interface DocumentsDeps {
  readonly store: DocumentStore;
  readonly register: () => RegisterState;
  /** Members without this node. */
  readonly peers: () => readonly string[];
  /** The members of which a majority must have a document. */
  readonly voters: () => readonly string[];
  readonly node: string;
  /** A message of ./snapshot-messages.ts. @returns false if the peer cannot be reached now */
  readonly send: (to: string, message: Uint8Array) => boolean;
  readonly mono: () => MonoNs;
  readonly timers: Timers;
}

export const isReplicated = ({ holders, needed }: ReplicationProgress): boolean => holders.length >= needed;

interface Waiting {
  readonly hashes: readonly Uint8Array[];
  readonly until: bigint;
  readonly done: (spread: ReplicationProgress) => void;
}

export class DocumentReplicator {
  readonly #deps: DocumentsDeps;
  readonly #request: BulkRequest;
  /** The documents to fetch, by hash and in order, each with the peers that said that they have it. */
  readonly #missing = new Map<string, { readonly hash: Uint8Array; readonly sources: Set<string> }>();
  /** By document: the peers to notify when this node has it. */
  readonly #requesters = new Map<string, Set<string>>();
  /** By document whose replication is awaited: the peers that have it. */
  readonly #holders = new Map<string, Set<string>>();
  #waiting: readonly Waiting[] = [];
  /** Where the next piece of the first missing document begins. */
  #at = 0;
  #isStoring = false;
  /** The newest leaf whose documents were scanned, and the lengths of the lists at that time. */
  #seen = { leaf: -1, documents: 0, erased: 0 };
  readonly #scanFrom: bigint;
  #askAt = 0n;
  #tidyAt = 0n;
  #problem: string | null = null;

  constructor(deps: DocumentsDeps) {
    this.#deps = deps;
    const { mono, timers, send } = deps;
    const net = { peers: () => this.#sources(), send, mono, timers, rate: RATE };
    this.#request = new BulkRequest(net, () => this.#next());
    this.#scanFrom = mono() + FIRST_SCAN_DELAY;
  }

  /** The number of documents that records name and this node still lacks. */
  get lacking(): number {
    return [...this.#missing.keys()].filter((name) => this.#deps.register().documents.has(name)).length;
  }

  /** Why the last document could not be stored, as a sentence; null if it was stored. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Called when the state was replaced: all of its documents are scanned again. */
  restored(): void {
    this.#seen = { leaf: -1, documents: 0, erased: 0 };
  }

  /** @param isCurrent whether this node has caught up: an older state may demand the erasure of a document that was added again */
  tick(isCurrent: boolean): void {
    const now = this.#deps.mono();
    const mayScan = isCurrent && now >= this.#scanFrom;
    if (mayScan) this.#scan(now >= this.#askAt);
    if (now >= this.#askAt) {
      this.#askAt = now + ASK_AGAIN;
      for (const { hashes } of this.#waiting) this.#want(hashes);
    }
    if (mayScan && now >= this.#tidyAt) {
      this.#tidyAt = now + TIDY_EVERY;
      const { documents } = this.#deps.register();
      // Errors are ignored: the removal is retried an hour later.
      this.#deps.store.tidy(
        (name) => documents.has(name),
        () => undefined,
      );
    }
    if (this.#missing.size > 0 && !this.#isStoring) this.#request.tick();
    this.#settle(now);
  }

  /** Calls `done` as soon as a majority of the voters has these documents on disk, or after `timeout`. */
  replicate(
    hashes: readonly Uint8Array[],
    timeout: DurNs,
    done: (spread: ReplicationProgress) => void,
  ): void {
    const { store, mono } = this.#deps;
    for (const hash of hashes) if (!store.has(hash)) this.#fetch(hash, null);
    this.#waiting = [...this.#waiting, { hashes, until: mono() + timeout, done }];
    this.#want(hashes);
    this.#settle(mono());
  }

  lost(peer: string): void {
    this.#request.lost(peer);
  }

  receive(from: string, message: DocumentMessage): void {
    switch (message.kind) {
      case 'askDocument':
        this.#serve(from, message.hash, message.at);
        return;
      case 'document':
        this.#take(from, message.hash, message.piece);
        return;
      case 'wantDocuments':
        for (const hash of message.hashes) this.#onWanted(from, hash);
        return;
      case 'haveDocuments':
        for (const hash of message.hashes) {
          this.#holders.get(hexOf(hash))?.add(from);
          this.#missing.get(hexOf(hash))?.sources.add(from);
        }
        this.#settle(this.#deps.mono());
    }
  }

  // ---- what records name ---------------------------------------------------------------------------------------------

  /**
   * Scans the register for new and erased documents. Its lists grow only at their ends, so earlier items are skipped.
   * @param isThorough scan even if the lengths are unchanged: one document may have been added and one removed
   */
  #scan(isThorough: boolean): void {
    const { documents, erased } = this.#deps.register();
    const { leaf, ...sizes } = this.#seen;
    if (!isThorough && documents.size === sizes.documents && erased.size === sizes.erased) return;
    let newest = leaf;
    for (const document of documents.values()) {
      if (document.leaf <= leaf) continue;
      newest = Math.max(newest, document.leaf);
      if (!this.#deps.store.has(document.hash)) this.#fetch(document.hash, null);
    }
    for (const document of erased.values()) {
      if (document.leaf <= leaf) continue;
      newest = Math.max(newest, document.leaf);
      this.#forget(document.hash);
      this.#deps.store.erase(document.hash, (error) => {
        if (error !== null) this.#problem = `an erased document is still on disk: ${error.message}`;
      });
    }
    this.#seen = { leaf: newest, documents: documents.size, erased: erased.size };
  }

  // ---- fetching ------------------------------------------------------------------------------------------------------

  #fetch(hash: Uint8Array, from: string | null): void {
    const name = hexOf(hash);
    const known = this.#missing.get(name);
    if (known === undefined) this.#missing.set(name, { hash, sources: new Set(from === null ? [] : [from]) });
    else if (from !== null) known.sources.add(from);
    if (!this.#isStoring) this.#request.sendNext();
  }

  #forget(hash: Uint8Array): void {
    const [first] = this.#missing.keys();
    const name = hexOf(hash);
    if (first === name) this.#at = 0;
    this.#missing.delete(name);
  }

  get #first(): { readonly hash: Uint8Array; readonly sources: ReadonlySet<string> } | undefined {
    return this.#missing.values().next().value;
  }

  /** The peers that said that they have the next document, or all peers if none did. */
  #sources(): readonly string[] {
    const peers = this.#deps.peers();
    const having = peers.filter((peer) => this.#first?.sources.has(peer));
    return having.length > 0 ? having : peers;
  }

  #next(): DocumentMessage | null {
    const first = this.#first;
    return first === undefined || this.#isStoring
      ? null
      : { kind: 'askDocument', hash: first.hash, at: this.#at };
  }

  #take(from: string, hash: Uint8Array, piece: DocumentPiece | null): void {
    const isNext = this.#first !== undefined && hexOf(this.#first.hash) === hexOf(hash);
    if (this.#isStoring || !isNext || !this.#request.heard(from)) return;
    if (piece?.at !== this.#at) {
      this.#postpone(from, hash);
      return;
    }
    this.#isStoring = true;
    this.#deps.store.add(hash, piece, (error, have = 0) => {
      this.#isStoring = false;
      this.#problem = error === null ? null : error.message;
      if (error !== null) this.#postpone(from, hash);
      else {
        this.#at = have;
        if (have === piece.size) this.#stored(hash);
        this.#request.answered(piece.bytes.length);
      }
    });
  }

  /** Moves a document to the end of the queue: the peer lacks it, its copy is damaged, or the local disk is full. */
  #postpone(from: string, hash: Uint8Array): void {
    const name = hexOf(hash);
    const missing = this.#missing.get(name);
    this.#forget(hash);
    missing?.sources.delete(from);
    // A document that no record names yet may never be named. A peer that needs it replicated will ask again.
    const isNeeded = this.#deps.register().documents.has(name) || this.#waiting.length > 0;
    if (missing !== undefined && (isNeeded || missing.sources.size > 0)) this.#missing.set(name, missing);
    this.#request.tryNextPeer();
  }

  #stored(hash: Uint8Array): void {
    const name = hexOf(hash);
    this.#forget(hash);
    for (const requester of this.#requesters.get(name) ?? [])
      this.#send(requester, { kind: 'haveDocuments', hashes: [hash] });
    this.#requesters.delete(name);
    this.#settle(this.#deps.mono());
  }

  #send(to: string, message: DocumentMessage): void {
    this.#deps.send(to, encodeSnapshotMessage(message));
  }

  // ---- for others ----------------------------------------------------------------------------------------------------

  #serve(to: string, hash: Uint8Array, at: number): void {
    this.#deps.store.read(hash, at, PART_BYTES, (_error, piece = null) => {
      this.#send(to, { kind: 'document', hash, piece });
    });
  }

  #onWanted(from: string, hash: Uint8Array): void {
    const name = hexOf(hash);
    if (this.#deps.store.has(hash)) this.#send(from, { kind: 'haveDocuments', hashes: [hash] });
    else if (this.#missing.has(name) || this.#missing.size < MAX_OFFERED) {
      this.#requesters.getOrInsert(name, new Set()).add(from);
      this.#fetch(hash, from);
    }
  }

  // ---- until a majority has them -------------------------------------------------------------------------------------

  #want(hashes: readonly Uint8Array[]): void {
    for (const hash of hashes) {
      const name = hexOf(hash);
      if (!this.#holders.has(name)) this.#holders.set(name, new Set());
    }
    for (const peer of this.#deps.peers()) {
      const unsure = hashes.filter((hash) => this.#holders.get(hexOf(hash))?.has(peer) !== true);
      if (unsure.length > 0) this.#send(peer, { kind: 'wantDocuments', hashes: unsure });
    }
  }

  #progressOf(hashes: readonly Uint8Array[]): ReplicationProgress {
    const { node, store, voters } = this.#deps;
    const has = (member: string, hash: Uint8Array): boolean =>
      member === node ? store.has(hash) : this.#holders.get(hexOf(hash))?.has(member) === true;
    const all = voters();
    return {
      holders: all.filter((member) => hashes.every((hash) => has(member, hash))),
      needed: Math.floor(all.length / 2) + 1,
    };
  }

  #settle(now: bigint): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting.map((one) => ({ ...one, spread: this.#progressOf(one.hashes) }));
    const isOver = ({ spread, until }: (typeof waiting)[number]): boolean =>
      isReplicated(spread) || until <= now;
    this.#waiting = waiting.filter((one) => !isOver(one));
    if (this.#waiting.length === 0) this.#holders.clear();
    for (const one of waiting) if (isOver(one)) one.done(one.spread);
  }
}
