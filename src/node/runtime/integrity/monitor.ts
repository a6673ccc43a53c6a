/**
 * Finds damage in a node's ledger and documents, reports it, and has it repaired. A scrub reads everything once in each period, bundle by
 * bundle, each with its tiles, bodies, checkpoints and documents. Data that the node has failed to read during its other work is examined at
 * once.
 *
 * A damaged value is overwritten with a sound copy. A damaged database table needs a rebuild of the ledger (./pending-rebuild.ts), after
 * which a quick pass of the scrub fetches what the new ledger lacks.
 */

import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { LedgerError } from '#audit/errors.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { StorageDamage } from '#state-machine/commands/node-commands.js';
import { hexOf } from '#base/bytes.js';
import { messageOf } from '#base/thrown.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import { unopenableDatabase } from '../../store/damage/opening.js';
import { isRebuildRequested, removeDamagedLedger } from '../../store/damage/rebuild.js';
import { promisifyCall, type DataDirectory } from '../../store/index.js';
import { hasFeature } from '#evidence/features.js';
import type { Refusal } from '#platform/wire/messages.js';
import { RepairPeers } from './peers.js';
import { bodiesNamedBy, nameOf, piecesAt, type Piece } from './pieces.js';
import { PendingRebuild } from './pending-rebuild.js';
import { PieceRepair } from './repair.js';
import { bundlesDue, readScrubState, writeScrubState, type ScrubState } from './scrub-state.js';
import type { Suspicions } from './suspicions.js';

const TICK_MS = 1_000;
/** With a period of 30 days, the scrub wakes every five minutes. */
const SLICES_PER_PASS = 8_640;
/** With that period, a copy of the ledger is opened once a day. It takes two processes, so short periods have a lower limit. */
const OPENINGS = { perPass: 30, minIntervalMs: 60_000 } as const;
/** The progress is saved at least this often, and suspicions wait no longer. */
const MAX_SLICE_MS = 5_000;
/** The scrub takes at most a fifth of the time, or half of it after a rebuild. */
const PAUSE_FACTOR = { usual: 4, afterRebuild: 1 } as const;
/** The delay between attempts at a repair doubles up to this. */
const MAX_RETRY_MS = 30_000;
/** While this many pieces are damaged, the scrub looks for no more. */
const MAX_DAMAGED = 4_096;
const MAX_UNRECORDED = 64;
/** A table on which the engine aborts ends every process that reads it. */
const MAX_INTERRUPTED_READS = 3;
/** A start checks the tiles of this many of the newest bundles (src/node/store/ledger/check.ts). */
const CHECKED_AT_START = 1_552;
/** In these states a node cannot know what it must have, or what has been erased. */
const NOT_CURRENT = ['CATCHING_UP', 'NO_QUORUM', 'LOG_SUSPECT', 'SHUTTING_DOWN', 'LEDGER_DIVERGED'];

export interface IntegrityOptions {
  readonly core: NodeCore;
  readonly store: Pick<DataDirectory, 'ledger' | 'directory' | 'identity'>;
  readonly suspicions: Suspicions;
  readonly periodMs: number;
  readonly logger: Logger;
  /** Stops the node cleanly and starts it again. */
  readonly restart: () => void;
}

export interface IntegrityFigures {
  readonly damagedPieces: number;
  /** Null if no damage was ever found. */
  readonly damageAgeSeconds: number | null;
  readonly passAgeSeconds: number;
}

export class IntegrityMonitor {
  readonly #options: IntegrityOptions;
  readonly #state: ScrubState;
  readonly #peers: RepairPeers;
  readonly #repair: PieceRepair;
  readonly #rebuild: PendingRebuild;
  readonly #closing = new AbortController();
  #running: Promise<void> = Promise.resolve();
  /** Whether the pass after a rebuild has yet to reach the end. */
  #isFetching: boolean;
  #hasSaved = false;
  /** Monotonic times. */
  #sliceDueMs = 0;
  #openedAtMs = performance.now();
  #retry = { dueMs: 0, delayMs: TICK_MS };

  constructor(options: IntegrityOptions) {
    const { core, store, suspicions } = options;
    this.#options = options;
    this.#state = readScrubState(store.directory.path, Date.now());
    this.#isFetching = suspicions.isSalvaged;
    this.#peers = new RepairPeers(core, store.ledger, (peer) => this.#rebuild.grants(peer));
    this.#repair = new PieceRepair(core, store.ledger, this.#peers, () => suspicions.isSalvaged);
    this.#rebuild = new PendingRebuild({
      core,
      directory: store.directory,
      suspicions,
      peers: this.#peers,
      isFetching: () => this.#isFetching,
    });
    this.#resume();
  }

  get impairment(): Refusal | null {
    const { incident } = this.#state;
    if (incident === null) return null;
    return { reason: 'LEDGER_DAMAGED', detail: `LEDGER_DAMAGED: ${incident.cause}; ${this.#progress()}` };
  }

  get figures(): IntegrityFigures {
    const { lastDamageMs, passStartedMs } = this.#state;
    return {
      damagedPieces: this.#damaged.length,
      damageAgeSeconds: lastDamageMs === null ? null : (Date.now() - lastDamageMs) / 1000,
      passAgeSeconds: (Date.now() - passStartedMs) / 1000,
    };
  }

  suspect(piece: Piece): void {
    this.#options.suspicions.add(piece);
  }

  /** Whether a body that the store lacks may have been lost. A caller has usually just read the record that names it. */
  mayHaveLost(hash: Uint8Array): boolean {
    const { core, suspicions } = this.#options;
    const piece = core.ledger
      .cachedLeaves()
      .filter((leaf) => Buffer.from(leaf.buffer, leaf.byteOffset, leaf.length).indexOf(hash) !== -1)
      .flatMap(bodiesNamedBy)
      .find((body) => body.hash === hexOf(hash));
    if (piece === undefined) return suspicions.isSalvaged || suspicions.lacksBodies;
    this.suspect(piece);
    return !this.#repair.isErased(piece);
  }

  start(): void {
    this.#running = this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#peers.close();
    await this.#running;
  }

  /** Does whatever is due. @param nowMs monotonic */
  async tick(nowMs = performance.now()): Promise<void> {
    if (!this.#isCurrent()) return;
    if (this.#state.interruptedReads < MAX_INTERRUPTED_READS) await this.#read();
    else if (!this.#hasSaved) await this.#save();
    await this.#checkOpening(nowMs);
    await this.#closeIncident();
    await this.#record();
    if (!(await this.#rebuild.takeTurn())) return;
    this.#closing.abort();
    this.#options.restart();
  }

  async #run(): Promise<void> {
    const failure = new CheckAlarm('SCRUB_FAILED', this.#options.logger, 'warning');
    while (await sleep(TICK_MS, true, { signal: this.#closing.signal }).catch(() => false))
      failure.update(
        await this.tick().then(
          () => null,
          (error: unknown) =>
            `the stored data could not be checked, and it is tried again: ${messageOf(error)}`,
        ),
      );
  }

  #resume(): void {
    const { suspicions, store, logger } = this.#options;
    const state = this.#state;
    if (state.incident !== null)
      logger.notify({
        severity: 'alarm',
        code: 'LEDGER_DAMAGED',
        message: `${state.incident.cause}; the repair continues`,
      });
    const isJustRebuilt = suspicions.rebuildCause !== null && suspicions.rebuildFailure === null;
    if (isJustRebuilt || (suspicions.isSalvaged && !state.isAfterRebuild)) {
      Object.assign(state, {
        passStartedMs: Date.now(),
        nextBundle: 0,
        isAfterRebuild: true,
        interruptedReads: 0,
      });
      // The pass finds what is lacking. A query for a body that never existed may have failed on the damaged table too.
      for (const piece of this.#damaged) if (piece.kind !== 'document') this.#forget(piece);
      this.#openIncident(suspicions.rebuildCause ?? 'a table of the ledger was damaged');
    }
    // The tables of a salvaged ledger are new, so something else has ended those processes.
    if (suspicions.isSalvaged) state.interruptedReads = 0;
    // The last bundle may have been read while it was partial.
    if (suspicions.isSalvaged) state.nextBundle = Math.max(0, state.nextBundle - 1);
    if (state.interruptedReads >= MAX_INTERRUPTED_READS)
      this.#needRebuild('the process ends whenever it checks the ledger');
    if (isRebuildRequested(store.directory)) this.#needRebuild('a table of the ledger is damaged');
  }

  #isCurrent(): boolean {
    return (
      !this.#closing.signal.aborted &&
      !this.#options.core.impairments().some((reason) => NOT_CURRENT.includes(reason)) &&
      // A record that has yet to be fetched is no damage.
      this.#options.core.catchUp.ledgerComplete
    );
  }

  get #damaged(): readonly Piece[] {
    return Object.values(this.#state.damaged);
  }

  /** With the partial one. */
  get #bundles(): number {
    return Math.ceil(this.#options.core.ledger.size / TILE_WIDTH);
  }

  get #bundlesDue(): number {
    const { suspicions, periodMs } = this.#options;
    return suspicions.isSalvaged
      ? this.#bundles
      : bundlesDue(Date.now() - this.#state.passStartedMs, periodMs, this.#bundles);
  }

  #save(): Promise<void> {
    this.#hasSaved = true;
    return writeScrubState(this.#options.store.directory.path, this.#state);
  }

  // ---- reading -------------------------------------------------------------------------------------------------------

  async #read(): Promise<void> {
    const { suspicions, store } = this.#options;
    const pieces = this.#piecesToExamine();
    const isSliceDue =
      performance.now() >= this.#sliceDueMs ||
      (suspicions.isSalvaged && this.#state.nextBundle < this.#bundles);
    if (pieces.length === 0 && !isSliceDue) return;
    if (pieces.length > 0 || this.#state.nextBundle < this.#bundlesDue) this.#state.interruptedReads += 1;
    try {
      await this.#save();
      for (const piece of pieces) {
        if (this.#isCurrent()) await this.#checkAndRepair(piece);
        if (!this.#isCurrent()) this.suspect(piece);
      }
      if (isSliceDue) await this.#scrubSlice();
    } finally {
      this.#state.interruptedReads = 0;
      suspicions.lacksBodies = this.#damaged.some(({ kind }) => kind === 'body');
      // The saved position must not pass fetched values that a power cut could still take away.
      if (suspicions.isSalvaged) await promisifyCall((done) => store.ledger.sync(done));
      await this.#save();
    }
  }

  /** Otherwise the next start would find this damage, and rebuild without waiting for its turn. */
  async #checkOpening(nowMs: number): Promise<void> {
    const { store, suspicions, periodMs } = this.#options;
    const isDue = nowMs - this.#openedAtMs >= Math.max(OPENINGS.minIntervalMs, periodMs / OPENINGS.perPass);
    // During a move to another engine, the ledger on the disk may still be that of the former one.
    if (!isDue || this.#rebuild.isRequested || suspicions.isSalvaged || store.ledger.former?.leave) return;
    this.#openedAtMs = nowMs;
    const database = await unopenableDatabase(store.directory.ledger, store.identity.engine);
    if (database === null) return;
    this.#needRebuild(`a file of ${database} is damaged or missing, so that it would not open again`);
    await this.#save();
  }

  #piecesToExamine(): readonly Piece[] {
    const { suspicions, core } = this.#options;
    const pieces = suspicions.take().filter((piece) => !(nameOf(piece) in this.#state.damaged));
    // The store has verified the file, and the core may replace it before it is examined here.
    for (const piece of pieces) if (piece.kind === 'document') this.#noteDamage(piece);
    if (suspicions.isEndSuspect && !suspicions.isSalvaged) {
      pieces.push({ kind: 'state' });
      for (let bundle = Math.max(0, this.#bundles - CHECKED_AT_START); bundle < this.#bundles; bundle++)
        pieces.push(...piecesAt(bundle, core.ledger.size));
    }
    suspicions.isEndSuspect = false;
    const { dueMs, delayMs } = this.#retry;
    if (this.#damaged.length === 0 || performance.now() < dueMs) return pieces;
    this.#retry = { dueMs: performance.now() + delayMs, delayMs: Math.min(2 * delayMs, MAX_RETRY_MS) };
    return [...pieces, ...this.#damaged.filter((piece) => this.#mayRepair(piece))];
  }

  async #scrubSlice(): Promise<void> {
    const { core, suspicions, periodMs, logger } = this.#options;
    const { isSalvaged } = suspicions;
    const state = this.#state;
    const bundles = this.#bundles;
    const endMs = performance.now() + MAX_SLICE_MS;
    const due = this.#bundlesDue;
    const documents = this.#documentsByBundle();
    while (state.nextBundle < due && this.#damaged.length < MAX_DAMAGED) {
      const startedMs = performance.now();
      if (startedMs > endMs) return;
      for (const piece of [
        ...piecesAt(state.nextBundle, core.ledger.size),
        ...(documents.get(state.nextBundle) ?? []),
      ])
        await this.#checkAndRepair(piece);
      if (!this.#isCurrent()) return;
      state.nextBundle += 1;
      const factor = isSalvaged ? PAUSE_FACTOR.afterRebuild : PAUSE_FACTOR.usual;
      await sleep(Math.min(TICK_MS, factor * (performance.now() - startedMs)));
    }
    this.#isFetching = false;
    this.#sliceDueMs = performance.now() + periodMs / SLICES_PER_PASS;
    if (state.nextBundle < bundles || isSalvaged) return;
    await this.#checkAndRepair({ kind: 'state' });
    Object.assign(state, { passStartedMs: Date.now(), nextBundle: 0 });
    const message = `the ledger and all documents have been read; damaged pieces that remain: ${this.#damaged.length}`;
    logger.notify({ severity: 'info', code: 'SCRUB_DONE', message });
  }

  /** Leaves out those that the node is still fetching, which have a warning of their own. */
  #documentsByBundle(): ReadonlyMap<number, readonly Piece[]> {
    const { stateMachine, options } = this.#options.core;
    const byBundle = new Map<number, Piece[]>();
    for (const [name, { hash, leaf }] of stateMachine.register().documents) {
      const bundle = Math.floor(leaf / TILE_WIDTH);
      if (bundle < this.#state.nextBundle || options.environment.documents?.has(hash) !== true) continue;
      byBundle.getOrInsert(bundle, []).push({ kind: 'document', hash: name });
    }
    return byBundle;
  }

  async #checkAndRepair(piece: Piece): Promise<void> {
    try {
      const named = (await this.#repair.check(piece)) ?? (await this.#confirmAndRepair(piece));
      if (named === null) return;
      if (this.#forget(piece) && this.#state.incident !== null) this.#state.incident.repaired += 1;
      for (const body of named) await this.#checkAndRepair(body);
    } catch (error) {
      if (!(error instanceof LedgerError) || error.piece === null) throw error;
      if (!this.#isCurrent()) return;
      // It cannot be checked until the tile above it has been repaired.
      this.suspect(error.piece);
      this.#state.damaged[nameOf(piece)] = piece;
    }
  }

  /** @returns as `PieceRepair.check` does afterwards */
  async #confirmAndRepair(piece: Piece): Promise<readonly Piece[] | null> {
    // The newest values reach the store a turn after their entry is applied.
    await nextTurn();
    await this.#options.store.ledger.databases.exclusively(() => Promise.resolve());
    const named = await this.#repair.check(piece);
    if (named !== null || !this.#isCurrent()) return named;
    const cause = this.#noteDamage(piece);
    const outcome = this.#mayRepair(piece) ? await this.#repair.repair(piece) : 'pending';
    if (outcome === 'absent') this.#forget(piece);
    if (outcome === 'absent' || outcome === 'pending') return null;
    const repaired = outcome === 'repaired' ? await this.#repair.check(piece) : null;
    if (repaired === null) this.#needRebuild(cause);
    return repaired;
  }

  /** @returns its description */
  #noteDamage(piece: Piece): string {
    const cause = `damage in ${nameOf(piece)}`;
    this.#state.damaged[nameOf(piece)] = piece;
    this.#openIncident(cause);
    return cause;
  }

  /** Any write to an old key could make the engine compact the damaged table. */
  #mayRepair({ kind }: Piece): boolean {
    return kind === 'document' || !this.#rebuild.isRequested || this.#options.suspicions.isSalvaged;
  }

  /** @returns whether the piece was known to be damaged */
  #forget(piece: Piece): boolean {
    return nameOf(piece) in this.#state.damaged && Reflect.deleteProperty(this.#state.damaged, nameOf(piece));
  }

  #needRebuild(cause: string): void {
    this.#openIncident(cause);
    this.#rebuild.request();
  }

  // ---- reporting -----------------------------------------------------------------------------------------------------

  #progress(): string {
    if (this.#rebuild.delay !== null) return `this node must rebuild its ledger: ${this.#rebuild.delay}`;
    if (this.#isFetching)
      return `the new ledger is being completed (${Math.floor((100 * this.#state.nextBundle) / this.#bundles)} %)`;
    const names = Object.keys(this.#state.damaged);
    return names.length === 0
      ? 'it has just been repaired'
      : `no other node has supplied ${names.length} of its pieces yet, first ${names[0] ?? ''}`;
  }

  #openIncident(cause: string): void {
    if (this.#state.incident !== null) return;
    this.#state.incident = { cause, repaired: 0 };
    this.#state.lastDamageMs = Date.now();
    this.#retry = { dueMs: 0, delayMs: TICK_MS };
    const message = `${cause}; this node repairs it from the others. Check the disk (kernel log, SMART)`;
    this.#options.logger.notify({ severity: 'alarm', code: 'LEDGER_DAMAGED', message });
    this.#queueRecord('found', cause);
  }

  async #closeIncident(): Promise<void> {
    const { store, suspicions, logger } = this.#options;
    const state = this.#state;
    // A rebuild stops backups and keeps erased data, so it does not wait for documents, which are not in the ledger.
    const isPending = this.#damaged.some(({ kind }) => kind !== 'document' || !suspicions.isSalvaged);
    if (state.incident === null || isPending || this.#rebuild.isRequested) return;
    if (suspicions.isSalvaged) {
      if (state.nextBundle < this.#bundles - 1 || this.#isFetching || !this.#isCurrent()) return;
      suspicions.isSalvaged = false;
      await removeDamagedLedger(store.directory);
      Object.assign(state, { passStartedMs: Date.now(), nextBundle: 0 });
    }
    const { cause, repaired } = state.incident;
    const message = `repaired ${state.isAfterRebuild ? 'by a rebuild' : 'in place'}: ${cause}; pieces restored: ${repaired}`;
    Object.assign(state, { incident: null, isAfterRebuild: false });
    logger.notify({ severity: 'info', code: 'LEDGER_DAMAGED', message });
    this.#queueRecord('repaired', message);
    for (const document of this.#damaged) this.#noteDamage(document);
    await this.#save();
  }

  #queueRecord(phase: StorageDamage['phase'], text: string): void {
    const detail = `${new Date().toISOString().slice(0, 16)}Z: ${text}`;
    this.#state.unrecorded = [...this.#state.unrecorded, { phase, detail }].slice(-MAX_UNRECORDED);
  }

  async #record(): Promise<void> {
    const { core } = this.#options;
    for (const damage of this.#state.unrecorded) {
      if (!hasFeature(core.stateMachine.stateMachineVersion(), 'ledgerRepair') || !this.#isCurrent()) return;
      const status = await new Promise((resolve) =>
        core.nodeCommands.storageDamage(damage, (result) => resolve(result.status)),
      );
      if (status !== 'accepted' && status !== 'refused') return;
      this.#state.unrecorded = this.#state.unrecorded.slice(1);
      await this.#save();
    }
  }
}
