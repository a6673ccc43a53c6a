/**
 * Fetches from any peer the parts of the ledger that an installed snapshot left out. The detached bodies come first, because they are few
 * and the node's daily work needs them: units, doubts, and the texts of notices. Tiles and bundles follow, and each is checked against the
 * tree before it is stored.
 *
 * The position at which to resume after a crash is saved now and then, and only once everything before it is durable: otherwise a power cut
 * could take away pieces while the saved position says that they are stored, and they would never be fetched again.
 */

import { checkBody, checkBundle, checkTile, fillAfter, fillRun, missingRecords } from '#audit/fill.js';
import type { Ledger } from '#audit/ledger.js';
import type { FillPosition, LedgerOrigin, LedgerStore, LedgerWrites } from '#audit/storage.js';
import { fullTiles, TILE_WIDTH } from '#audit/tiles.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { durNs, NS_PER_S, type DurNs, type MonoNs } from '#base/time/types.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { BulkRequest, type BulkPeers } from './bulk-request.js';
import { ReadAhead } from './read-ahead.js';
import { MAX_TILES, type SnapshotMessage } from './snapshot-messages.js';

export interface LedgerFillDeps extends BulkPeers {
  readonly ledger: Ledger;
  readonly store: Pick<LedgerStore, 'write' | 'sync' | 'compression'>;
  /** Whether the stored origin may say that the bodies are here. The stored format has that mark from version 11 on. */
  readonly mayMarkBodies: () => boolean;
  /** Called when every record is stored, verified and durable. */
  readonly done: () => void;
  readonly fatal: (error: Error) => void;
}

export interface FillProgress {
  /** Counts of old records. */
  readonly fetched: number;
  readonly wanted: number;
  /** A source must have this many records to close the gap. */
  readonly gapEnd: number;
  /** False if no peer gives the next piece, so that waiting does not help. */
  readonly hasSource: boolean;
  /** At the pace since bundles began to arrive; null while none arrive. */
  readonly timeLeft: DurNs | null;
}

/** Connections take some seconds after a start, which must not count as the lack of a source. */
const NO_SOURCE_AFTER = 15n * NS_PER_S;

/** The position is saved after as many bytes as the rate allows in this many seconds. */
const SECONDS_PER_SAVE = 2;

const NOTHING: LedgerWrites = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

export class LedgerFill {
  readonly #deps: LedgerFillDeps;
  readonly #ahead: ReadAhead;
  readonly #request: BulkRequest;
  readonly #origin: LedgerOrigin;
  /** As it is stored: the next tile or bundle, or else the next body. */
  #resumeAt: FillPosition;
  /** The hash of the last body that was fetched; null once all bodies are here. */
  #bodiesAfter: Uint8Array | null;
  #firstBundle: { readonly at: MonoNs; readonly missing: number } | null = null;
  /** When this process last stored a piece, or began. */
  #advancedAt: MonoNs;
  /** Bytes stored since the position was saved. */
  #bytesSinceSave = 0;
  /** Peers that say there are no more bodies after this position (true), or that gave no useful answer (false). */
  readonly #ends = new Map<string, boolean>();
  /** True while an answer is being checked or written. */
  #busy = false;
  #stopped = false;

  constructor(origin: LedgerOrigin & { readonly next: FillPosition }, deps: LedgerFillDeps) {
    this.#deps = deps;
    this.#origin = origin;
    this.#advancedAt = deps.mono();
    this.#resumeAt = origin.next;
    const after = origin.next.kind === 'body' ? origin.next.after : new Uint8Array(HASH_BYTES);
    this.#bodiesAfter = origin.hasBodies === true ? null : after;
    this.#ahead = new ReadAhead(
      deps,
      (request) => this.#following(request),
      (from, answer) => this.#take(from, answer),
    );
    this.#request = new BulkRequest(deps, () => this.#next(), this.#ahead);
  }

  /** The origin with the present position. What precedes that position is written, but may not be synced yet. */
  get origin(): LedgerOrigin {
    return { ...this.#origin, next: this.#resumeAt };
  }

  get hasBodies(): boolean {
    return this.#bodiesAfter === null;
  }

  get progress(): FillProgress {
    const { size, present } = this.#origin;
    const wanted = (fullTiles(size, 0) - fullTiles(present, 0)) * TILE_WIDTH;
    const missing = missingRecords(this.origin);
    const first = this.#firstBundle;
    const timeLeft =
      first === null || first.missing === missing || this.#request.hasTriedAll
        ? null
        : durNs(((this.#deps.mono() - first.at) * BigInt(missing)) / BigInt(first.missing - missing));
    const gapEnd = fullTiles(size, 0) * TILE_WIDTH;
    return { fetched: wanted - missing, wanted, gapEnd, hasSource: this.#hasSource, timeLeft };
  }

  get #hasSource(): boolean {
    if (this.#deps.peers().length === 0) return false;
    return !this.#request.hasTriedAll || this.#deps.mono() - this.#advancedAt < NO_SOURCE_AFTER;
  }

  get #position(): FillPosition {
    return this.#bodiesAfter === null ? this.#resumeAt : { kind: 'body', after: this.#bodiesAfter };
  }

  start(): void {
    this.#goOn(null);
  }

  tick(): void {
    if (!this.#busy && !this.#stopped) this.#request.tick();
  }

  lost(peer: string): void {
    this.#request.lost(peer);
  }

  stop(): void {
    this.#stopped = true;
    this.#request.stop();
  }

  receive(from: string, message: SnapshotMessage): void {
    // The late answer of a peer that was given up is as good as any.
    if (!this.#ahead.receive(from, message)) this.#take(from, message);
  }

  #take(from: string, message: SnapshotMessage): void {
    if (this.#stopped || this.#busy || !this.#request.heard(from)) return;
    const position = this.#position;
    switch (message.kind) {
      case 'tiles':
        if (position.kind !== 'tile' || position.level !== message.level) return;
        if (position.index === message.index) this.#checkTiles(position, message.tiles);
        return;
      case 'bundles':
      case 'compressedBundle':
        if (position.kind === 'bundle' && position.index === message.index)
          this.#checkBundle(position, message);
        return;
      case 'bodies':
        if (position.kind !== 'body' || !equalBytes(position.after, message.after)) return;
        this.#takeBodies(from, message);
        return;
      case 'none':
        if (message.to !== this.#next()?.kind) return;
        if (position.kind === 'body') this.#noMore(from, false);
        else this.#request.tryNextPeer();
        return;
      default:
        return;
    }
  }

  #next(): SnapshotMessage | null {
    const position = this.#position;
    if (this.#stopped || this.#busy) return null;
    switch (position.kind) {
      case 'tile':
        return this.#askTiles(position.level, position.index);
      case 'bundle':
        // One bundle at a time: a peer may send fewer than were requested, and then the following requests would leave a gap.
        return this.#deps.store.compression !== undefined
          ? { kind: 'askCompressedBundle', index: position.index }
          : { kind: 'askBundles', index: position.index, count: 1 };
      case 'body':
        return { kind: 'askBodies', after: position.after, size: this.#origin.size };
    }
  }

  #askTiles(level: number, index: number): SnapshotMessage | null {
    const count = Math.min(MAX_TILES, this.#run({ kind: 'tile', level, index }));
    return count > 0 ? { kind: 'askTiles', level, index, count } : null;
  }

  /** Null at the end of a level of tiles or of the bundles, and for bodies, whose next request depends on the answer. */
  #following(request: SnapshotMessage): SnapshotMessage | null {
    if (request.kind === 'askTiles') return this.#askTiles(request.level, request.index + request.count);
    if (request.kind !== 'askBundles' && request.kind !== 'askCompressedBundle') return null;
    const index = request.index + 1;
    return index < fullTiles(this.#origin.size, 0) ? { ...request, index } : null;
  }

  #run(position: Exclude<FillPosition, { kind: 'body' }>): number {
    return fillRun(position, this.#origin.size);
  }

  #checkTiles(position: Extract<FillPosition, { kind: 'tile' }>, tiles: readonly Uint8Array[]): void {
    const { level } = position;
    const right = tiles.slice(0, this.#run(position)).map((hashes, at) => ({
      level,
      index: position.index + at,
      hashes,
    }));
    this.#inOrder(
      right,
      (tile, done) => checkTile(this.#deps.ledger, level, tile.index, tile.hashes, done),
      () => {
        const bytes = right.reduce((sum, { hashes }) => sum + hashes.length, 0);
        this.#store({ ...NOTHING, tiles: right }, this.#after(position, right.length), bytes);
      },
    );
  }

  /** A compressed bundle is proved by what it decompresses to, and then stored as it came. Compressing it again would take twice as long. */
  #checkBundle(
    position: Extract<FillPosition, { kind: 'bundle' }>,
    answer: Extract<SnapshotMessage, { kind: 'bundles' | 'compressedBundle' }>,
  ): void {
    const { ledger, store } = this.#deps;
    const { index } = position;
    const compressed = answer.kind === 'compressedBundle' ? answer.bytes : undefined;
    const bundle =
      answer.kind === 'bundles' ? answer.bundles[0] : store.compression?.decompress(answer.bytes);
    if (bundle === null || bundle === undefined) {
      this.#request.tryNextPeer();
      return;
    }
    this.#busy = true;
    checkBundle(ledger, index, bundle, (leaves) => {
      this.#busy = false;
      if (this.#stopped) return;
      if (leaves === null) this.#request.tryNextPeer();
      else {
        const bundles = [{ index, leaves, compressed }];
        this.#store({ ...NOTHING, bundles }, this.#after(position, 1), (compressed ?? bundle).length);
      }
    });
  }

  #takeBodies(from: string, { after, bodies }: Extract<SnapshotMessage, { kind: 'bodies' }>): void {
    const last = bodies.at(-1);
    // A peer that keeps giving the same bodies would be asked for ever.
    const isOnward = bodies.every(({ hash }, at) => hexOf(hash) > hexOf(bodies[at - 1]?.hash ?? after));
    if (!isOnward || !bodies.every(checkBody)) this.#noMore(from, false);
    else if (last === undefined) this.#noMore(from, true);
    else {
      this.#ends.clear();
      const bytes = bodies.reduce((sum, body) => sum + body.bytes.length, 0);
      this.#store({ ...NOTHING, bodies }, { kind: 'body', after: last.hash.slice() }, bytes);
    }
  }

  /** The tree does not say how many bodies there are, and a single peer may lie. So a second peer must confirm the end, if one can. */
  #noMore(from: string, knows: boolean): void {
    this.#ends.set(from, knows);
    const agreeing = [...this.#ends.values()].filter((says) => says).length;
    const isAll = this.#request.answering.every((peer) => this.#ends.has(peer));
    if (agreeing > 1 || (agreeing === 1 && isAll)) this.#endBodies();
    else this.#request.tryNextPeer();
  }

  #endBodies(): void {
    this.#bodiesAfter = null;
    this.#busy = true;
    this.#savePosition(this.#resumeAt, () => this.#goOn(0));
  }

  /** @param bytes of the answer that was stored; null at the start */
  #goOn(bytes: number | null): void {
    this.#busy = false;
    if (this.hasBodies && this.#resumeAt.kind === 'body') this.#finish();
    else if (bytes === null) this.#request.sendNext();
    else this.#request.answered(bytes);
  }

  #after(position: Exclude<FillPosition, { kind: 'body' }>, count: number): FillPosition {
    return fillAfter(position, count, this.#origin.size, this.#origin.present);
  }

  /** Checks the pieces one after the other. One wrong piece makes the whole answer useless. */
  #inOrder<T>(
    items: readonly T[],
    check: (item: T, done: (right: boolean) => void) => void,
    finished: () => void,
  ): void {
    this.#busy = true;
    const one = (at: number): void => {
      const item = items[at];
      if (this.#stopped) return;
      if (item === undefined) {
        this.#busy = false;
        if (items.length === 0) this.#request.tryNextPeer();
        else finished();
        return;
      }
      check(item, (right) => {
        if (right) {
          one(at + 1);
          return;
        }
        this.#busy = false;
        if (!this.#stopped) this.#request.tryNextPeer();
      });
    };
    one(0);
  }

  #store(writes: LedgerWrites, next: FillPosition, bytes: number): void {
    const goOn = (): void => this.#goOn(bytes);
    this.#busy = true;
    // The hours without a source say nothing about the pace of the new one.
    if (!this.#hasSource) this.#firstBundle = null;
    this.#advancedAt = this.#deps.mono();
    this.#bytesSinceSave += bytes;
    const isDue = this.#bytesSinceSave >= SECONDS_PER_SAVE * this.#deps.rate;
    this.#deps.store.write(
      writes,
      this.#onStored(() => {
        if (this.#position.kind === this.#resumeAt.kind) this.#resumeAt = next;
        if (!this.hasBodies && next.kind === 'body') this.#bodiesAfter = next.after;
        if (writes.bundles.length > 0)
          this.#firstBundle ??= { at: this.#deps.mono(), missing: missingRecords(this.origin) };
        if (isDue) this.#savePosition(this.#resumeAt, goOn);
        else goOn();
      }),
    );
  }

  #savePosition(next: FillPosition | null, done: () => void): void {
    const { store } = this.#deps;
    const mark = this.hasBodies && this.#deps.mayMarkBodies() ? ({ hasBodies: true } as const) : {};
    const write = (): void =>
      store.write({ ...NOTHING, origin: { ...this.#origin, ...mark, next } }, this.#onStored(done));
    this.#bytesSinceSave = 0;
    store.sync(this.#onStored(write));
  }

  #finish(): void {
    const { store, done } = this.#deps;
    const finished = (): void => {
      this.stop();
      done();
    };
    this.#busy = true;
    this.#savePosition(null, () => store.sync(this.#onStored(finished)));
  }

  /** Wraps `task` as a storage callback. It does not run after a stop or an error. */
  #onStored(task: () => void): (error: Error | null) => void {
    return (error) => {
      if (this.#stopped) return;
      if (error === null) task();
      else this.#deps.fatal(error);
    };
  }
}
