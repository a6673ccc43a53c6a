/**
 * Answers searches of the audit log from this node's *history index*. A worker thread (./history-worker.ts) indexes each bundle of records
 * once it is full. Newer records are sent along with each query, so that results are always up to date.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { LedgerError } from '#audit/errors.js';
import type { Ledger } from '#audit/ledger.js';
import { encodeBundle, TILE_WIDTH } from '#audit/tiles.js';
import { equalBytes } from '#base/bytes.js';
import type { ClockSum } from '#reporting/history/clock-sums.js';
import type { AuditAnswer, AuditQuery } from '#reporting/history/past-audits.js';
import type { ClockQuery } from '#reporting/history/past-clocks.js';
import type { RecordAnswer } from '#reporting/history/past-records.js';
import type { TrendQuery, TrendStep } from '#reporting/history/trend.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { promisifyCall, type DataDirectory } from '../../store/index.js';
import { buildingIndex } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type {
  FromHistoryWorker,
  HistoryAnswer as Answer,
  HistoryQuery,
  ToHistoryWorker,
  BundleRequest,
} from './history-messages.js';
import { searchAudits, searchRecords, searchTrend } from './history-searches.js';
import type { RecordSearch, SearchOptions } from '#rpc/backend.js';
import { codedWarning, type NodeWarning } from '#platform/wire/facts/findings.js';

export interface NodeHistoryDeps {
  readonly directory: string;
  /** A function, because the node's ledger may be replaced when the node restarts internally. */
  readonly ledger: () => Ledger;
  readonly store: Pick<DataDirectory['ledger'], 'storedBundle'>;
  readonly onGrowth: (listener: () => void) => () => void;
  readonly logger: Logger;
  /** Why no query can be answered now, whatever the index holds. */
  readonly refusal?: () => RpcError | null;
  /** Default: ./history-worker.ts. */
  readonly workerFile?: URL;
}

/** The newest bundles are still in memory. */
const IN_MEMORY = 16 * TILE_WIDTH;
/** At most this many leaves that are not indexed yet are sent along with a query. */
const MAX_LEAVES_PER_QUERY = IN_MEMORY;
/** How long a query waits for the index to catch up. Beyond MAX_BACKLOG_LEAVES it fails at once. */
const QUERY_TIMEOUT_MS = 3_000;
const MAX_BACKLOG_LEAVES = 1 << 18;
const POLL_MS = 25;
const RETRY_MS = 60_000;
const MISSING_RETRY_MS = 1_000;
/** The worker's heap holds one answer, and the leaves that are not in a file yet (at most 65,535). */
const HEAP_MIB = 256;
const CHECK_MS = 5_000;
/** A silence is counted in checks and not in seconds: a pause of the whole process must not look like a thread that hangs. */
const SILENT_CHECKS = 6;
const STALLED = 'the thread that keeps the index of past audits has not answered for 30 s';

export class NodeHistory {
  readonly #deps: NodeHistoryDeps;
  readonly #stopListening: () => void;
  #worker: Worker;
  /** Null before the worker's first message, and while it indexes a bundle. */
  #wanted: BundleRequest | null = null;
  /** The leaf up to which the worker has indexed, according to its last message. */
  #read = 0;
  /** Whether the index files have been checked against the ledger. */
  #isChecked = false;
  /** Queries in progress. No bundle is sent meanwhile, because it would overtake their leaves. */
  #activeQueries = 0;
  #retry: NodeJS.Timeout | null = null;
  #lastProblem = '';
  /** Checks since the worker's last message; null while no worker runs. */
  #silentChecks: number | null = 0;
  readonly #stall: CheckAlarm;
  readonly #checking = setInterval(() => this.check(), CHECK_MS).unref();
  #isClosed = false;
  #lastId = 0;
  readonly #waiting = new Map<
    number,
    { resolve: (answer: Answer) => void; reject: (error: Error) => void }
  >();

  constructor(deps: NodeHistoryDeps) {
    this.#deps = deps;
    this.#stall = new CheckAlarm('HISTORY_STALLED', deps.logger);
    this.#worker = this.#start();
    this.#stopListening = deps.onGrowth(() => this.#feed());
  }

  /** The records that must be indexed before queries are answered; 0 while they are. */
  get backlog(): number {
    const left = this.#deps.ledger().size - this.#read;
    return left > MAX_LEAVES_PER_QUERY ? left : 0;
  }

  get warnings(): readonly NodeWarning[] {
    const effect = 'reports, the compliance table and some checks of tokens need another node';
    if (this.#lastProblem !== '')
      return [
        codedWarning(
          'HISTORY_FAILED',
          `the index of past audits cannot be written: ${this.#lastProblem}; ${effect}`,
        ),
      ];
    if (this.backlog === 0) return [];
    const progress = `${this.#read} of ${this.#deps.ledger().size} records are read`;
    return [
      codedWarning(
        'HISTORY_REBUILDING',
        `the index of past audits is being built, and ${progress}; until it is complete, ${effect}, so upgrade no other`,
      ),
    ];
  }

  /** @returns a ListAuditsResponse @throws RpcError */
  audits(query: AuditQuery, options?: SearchOptions): Promise<Uint8Array> {
    return searchAudits((turn) => this.#query(turn, options), query, options);
  }

  /** Like `audits`, but as decoded rows for use inside this node. A page may be short or empty. @throws RpcError */
  rows(query: AuditQuery): Promise<AuditAnswer> {
    return this.#query(() => ({ kind: 'rows', audits: query })) as Promise<AuditAnswer>;
  }

  /** @throws RpcError */
  clocks(query: ClockQuery): Promise<readonly ClockSum[]> {
    return this.#query(() => ({ kind: 'clocks', clocks: query })) as Promise<readonly ClockSum[]>;
  }

  /** @throws RpcError */
  trend(query: TrendQuery, options?: SearchOptions): Promise<readonly TrendStep[]> {
    return searchTrend((turn) => this.#query(turn, options), query, options?.signal);
  }

  /** @throws RpcError */
  records(query: RecordSearch, options?: SearchOptions): Promise<RecordAnswer & { readonly size: number }> {
    return searchRecords((turn) => this.#query(turn, options), query, options);
  }

  /** Finds a worker that hangs, and sends the waiting queries to another node. */
  check(): void {
    if (this.#silentChecks === null) return;
    if (this.#silentChecks === 0) this.#post({ kind: 'ping' });
    this.#silentChecks += 1;
    if (!this.#isStalled) return;
    this.#stall.update(
      `${STALLED}, so queries about them go to the other nodes; check the disk and the load of this host, and restart the node if this lasts`,
    );
    this.#rejectWaiting(new RpcError('CATCHING_UP', STALLED));
  }

  get #isStalled(): boolean {
    return (this.#silentChecks ?? 0) > SILENT_CHECKS;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#checking);
    this.#stopListening();
    if (this.#retry !== null) clearTimeout(this.#retry);
    await this.#worker.terminate();
  }

  // ---- following the log -------------------------------------------------------------------------------------------

  #start(): Worker {
    const worker = new Worker(this.#deps.workerFile ?? new URL('./history-worker.js', import.meta.url), {
      workerData: this.#deps.directory,
      name: 'taa-history',
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
    });
    this.#silentChecks = 0;
    worker.on('message', (message: FromHistoryWorker) => {
      this.#silentChecks = 0;
      this.#stall.update(null);
      this.#receive(message);
    });
    worker.on('error', (error: Error) => this.#reportFailure(error.message));
    worker.on('exit', () => this.#onExit());
    return worker;
  }

  #onExit(): void {
    this.#wanted = null;
    this.#silentChecks = null;
    this.#rejectWaiting(new Error('the thread of the history ended'));
    if (!this.#isClosed) this.#scheduleRetry(RETRY_MS, () => (this.#worker = this.#start()));
  }

  #rejectWaiting(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }

  #receive(message: FromHistoryWorker): void {
    if (message.kind === 'ping') return;
    if (message.kind === 'wants') {
      this.#wanted = message;
      this.#read = message.leaf;
      if (message.problem === null) {
        this.#lastProblem = '';
        this.#feed();
      } else {
        this.#reportFailure(message.problem);
        this.#readThroughLedger(message.leaf);
        this.#scheduleRetry(RETRY_MS, () => this.#feed());
      }
      return;
    }
    const waiting = this.#waiting.get(message.id);
    this.#waiting.delete(message.id);
    if (message.kind === 'answer') waiting?.resolve(message.answer);
    else waiting?.reject(new Error(message.problem));
  }

  /** The worker gets bundles unchecked. If the ledger's own read fails too, the bundle is repaired. */
  #readThroughLedger(leaf: number): void {
    this.#deps.ledger().leaf(leaf, () => undefined);
  }

  /** Logs the failure; the node keeps running without a history. */
  #reportFailure(problem: string): void {
    if (this.#isClosed || problem === this.#lastProblem) return;
    this.#lastProblem = problem;
    const message = `the history of past audits cannot be written: ${problem}; questions about them go to the other nodes. It is tried again every minute`;
    this.#deps.logger.notify({ severity: 'warning', code: 'HISTORY_FAILED', message });
  }

  #scheduleRetry(ms: number, work: () => void): void {
    if (this.#retry !== null || this.#isClosed) return;
    this.#retry = setTimeout(() => {
      this.#retry = null;
      work();
    }, ms);
  }

  /** Sends the requested bundle to the worker once it is full. */
  #feed(): void {
    const wanted = this.#wanted;
    if (wanted === null || this.#activeQueries > 0 || this.#retry !== null || this.#isClosed) return;
    const { size } = this.#deps.ledger();
    const isDue = this.#isChecked ? wanted.leaf + TILE_WIDTH <= size : (wanted.kept?.leaf ?? 0) < size;
    if (!isDue) return;
    this.#wanted = null;
    const work = this.#isChecked ? this.#sendBundle(wanted.leaf / TILE_WIDTH, size) : this.#check(wanted);
    // The bundle is not available yet: this node is still fetching old records.
    work.catch(() => {
      this.#wanted = wanted;
      this.#readThroughLedger(wanted.leaf);
      this.#scheduleRetry(MISSING_RETRY_MS, () => this.#feed());
    });
  }

  /** Checks that the index belongs to this log: a data directory may have been assembled from several. */
  async #check(wanted: BundleRequest): Promise<void> {
    const { kept } = wanted;
    const isOfThisLog =
      kept === null ||
      equalBytes(
        kept.hash,
        await promisifyCall<Uint8Array>((done) => this.#deps.ledger().leafHash(kept.leaf, done)),
      );
    this.#isChecked = true;
    if (isOfThisLog) this.#receive(wanted);
    else this.#post({ kind: 'forget' });
  }

  async #sendBundle(index: number, size: number): Promise<void> {
    const first = index * TILE_WIDTH;
    const stored = size - first > IN_MEMORY;
    const bytes = stored
      ? await this.#deps.store.storedBundle(index)
      : await this.#leaves(first, first + TILE_WIDTH);
    if (bytes === null) throw new Error('it is not there yet');
    // Copied, because memory that the database returns cannot be transferred to a thread.
    const own = stored ? new Uint8Array(bytes) : bytes;
    this.#post({ kind: 'bundle', index, bytes: own, stored }, own);
  }

  async #leaves(start: number, end: number): Promise<Uint8Array> {
    const read = (done: Parameters<Ledger['leaves']>[2]): void =>
      this.#deps.ledger().leaves(start, end - start, done);
    return encodeBundle(await promisifyCall<readonly Uint8Array[]>(read));
  }

  #post(message: ToHistoryWorker, transfer?: Uint8Array): void {
    this.#worker.postMessage(message, transfer === undefined ? [] : [transfer.buffer as ArrayBuffer]);
  }

  // ---- queries ----

  async #query(
    query: (size: number) => HistoryQuery,
    { stepAside = (wait) => wait() }: SearchOptions = {},
  ): Promise<NonNullable<Answer>> {
    const refusal = this.#deps.refusal?.() ?? null;
    if (refusal !== null) throw refusal;
    const end = performance.now() + QUERY_TIMEOUT_MS;
    for (;;) {
      if (this.#isStalled) throw new RpcError('CATCHING_UP', STALLED);
      const { size } = this.#deps.ledger();
      const left = size - this.#read;
      const mayAnswer = this.#isChecked && left <= MAX_LEAVES_PER_QUERY;
      const answer = mayAnswer ? await this.#attempt(query) : null;
      if (answer !== null) return answer;
      // After a failure, the index is tried again only in a minute.
      const isFarOff = left > MAX_BACKLOG_LEAVES || (this.#lastProblem !== '' && !mayAnswer);
      if (performance.now() > end || isFarOff) throw this.#notReady(size);
      await stepAside(() => delay(POLL_MS));
    }
  }

  #notReady(size: number): RpcError {
    const how = this.#lastProblem === '' ? '' : `, and cannot go on: ${this.#lastProblem}`;
    return new RpcError('CATCHING_UP', `${buildingIndex(this.#read, size)}${how}`, {
      missingHistory: { kind: 'indexing', read: this.#read, size },
    });
  }

  /** Resolves with null if the worker is busy or needs more bundles. */
  async #attempt(query: (size: number) => HistoryQuery): Promise<Answer> {
    this.#activeQueries += 1;
    try {
      // Under constant load the worker is often busy with a bundle, so wait for it briefly.
      if (this.#wanted === null) await delay(POLL_MS);
      const { size } = this.#deps.ledger();
      if (this.#wanted === null || size < this.#read) return null;
      const from = this.#read;
      const rest = await this.#leaves(from, size);
      const id = (this.#lastId += 1);
      return await new Promise<Answer>((resolve, reject) => {
        this.#waiting.set(id, { resolve, reject });
        this.#post({ kind: 'ask', id, question: query(size), rest, from }, rest);
      });
    } catch (error) {
      // The records that are not indexed yet have not all been fetched, or await their repair.
      if (error instanceof LedgerError && error.piece !== null)
        throw this.#notReady(this.#deps.ledger().size);
      throw RpcError.from(error);
    } finally {
      this.#activeQueries -= 1;
      this.#feed();
    }
  }
}
