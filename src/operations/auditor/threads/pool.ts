/**
 * Worker threads that verify signatures and certificates ahead of the main thread, which checks the records in their order. The pool only
 * saves time: if a signature is wrong or a worker fails, the main thread repeats the verification itself.
 */

import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { encodeBundle, MAX_LEAF_BYTES } from '#audit/tiles.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { DeviceKeys } from '../checks/devices.js';
import type { Precheck, PrecheckTrust } from '../checks/precheck.js';
import type { RecordChecks } from '../checks/record-checks.js';
import type { Job } from './worker.js';

/** The first jobs are left to the main thread, because a short log is verified before a worker has started. */
const JOBS_WITHOUT_WORKERS = 4;

/** With more workers than this, the main thread is the limit. */
const MAX_DEFAULT_THREADS = 8;

/** Jobs in flight for each worker: enough that it is never idle, and few enough to bound the memory. */
const JOBS_PER_THREAD = 3;

/**
 * A worker keeps nothing between jobs. Without this limit V8 would let its heap grow for the first minutes of a run. With less, it would
 * collect garbage during every job, and copy all that the job has read.
 */
const WORKER_LIMITS = { maxYoungGenerationSizeMb: 24 };

interface Thread {
  readonly worker: Worker;
  /** Resolvers of the unanswered jobs, oldest first. */
  readonly waiting: ((answers: readonly unknown[]) => void)[];
  signersRevision: number | null;
}

export class CheckPool {
  readonly #trust: PrecheckTrust;
  readonly #checks: Pick<RecordChecks, 'expectedSigners'>;
  readonly #size: number;
  readonly #threads = new Set<Thread>();
  #started = 0;
  #jobs = 0;
  #isClosed = false;

  /** @param threads the number of workers; 0 leaves everything to the main thread */
  constructor(
    { clusterId, trustAnchors }: PrecheckTrust,
    checks: Pick<RecordChecks, 'expectedSigners'>,
    threads = defaultThreads(),
  ) {
    this.#trust = { clusterId, trustAnchors };
    this.#checks = checks;
    this.#size = threads;
  }

  /** How many bundles a reader should keep in flight. */
  get depth(): number {
    return JOBS_PER_THREAD * this.#size;
  }

  /** @returns a result for each leaf, or none at all. Never rejects. */
  precheck(leaves: readonly Uint8Array[]): Promise<readonly (Precheck | null)[]> {
    if (leaves.length === 0 || leaves.some(({ length }) => length > MAX_LEAF_BYTES))
      return Promise.resolve([]);
    return this.#run((thread) => {
      const { keys, policies, revision } = this.#checks.expectedSigners;
      const isKnown = thread.signersRevision === revision;
      thread.signersRevision = revision;
      return { bundle: encodeBundle(leaves), signers: isKnown ? null : { keys: copyOf(keys), policies } };
    });
  }

  /** @returns for each note whether it is published under this policy, or no result at all. Never rejects. */
  verifyCheckpoints(notes: readonly Uint8Array[], policy: CheckpointPolicy): Promise<readonly boolean[]> {
    if (notes.length === 0) return Promise.resolve([]);
    return this.#run(() => ({ notes: notes.map((note) => new Uint8Array(note)), policy }));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#threads, ({ worker }) => worker.terminate()));
  }

  #run<T>(jobFor: (thread: Thread) => Job): Promise<readonly T[]> {
    const thread = this.#isClosed || ++this.#jobs <= JOBS_WITHOUT_WORKERS ? undefined : this.#leastBusy();
    if (thread === undefined) return Promise.resolve([]);
    return new Promise((resolve) => {
      thread.waiting.push((answers) => resolve(answers as readonly T[]));
      thread.worker.postMessage(jobFor(thread));
    });
  }

  /** Starts another worker only if all are busy. One that has failed is not replaced. */
  #leastBusy(): Thread | undefined {
    const [least] = [...this.#threads].sort((a, b) => a.waiting.length - b.waiting.length);
    return least?.waiting.length !== 0 && this.#started < this.#size ? this.#start() : least;
  }

  #start(): Thread {
    const options = { workerData: this.#trust, resourceLimits: WORKER_LIMITS };
    const worker = new Worker(new URL('worker.js', import.meta.url), options);
    const thread: Thread = { worker, waiting: [], signersRevision: null };
    worker.on('message', (answers: readonly unknown[]) => thread.waiting.shift()?.(answers));
    // Answers are matched to jobs by their order, so one that cannot be read must still take its place.
    worker.on('messageerror', () => thread.waiting.shift()?.([]));
    // An error is followed by the exit. If a record caused it, the main thread meets the same error and reports it.
    worker.on('error', () => undefined);
    worker.on('exit', () => {
      this.#threads.delete(thread);
      for (const resolve of thread.waiting.splice(0)) resolve([]);
    });
    this.#started += 1;
    this.#threads.add(thread);
    return thread;
  }
}

function defaultThreads(): number {
  const cores = availableParallelism();
  return cores === 1 ? 0 : Math.min(cores, MAX_DEFAULT_THREADS);
}

/** A message carries the whole buffer of each view in it, and restored keys are views of the state file. */
const copyOf = (keys: DeviceKeys): DeviceKeys =>
  new Map(
    Array.from(keys, ([device, own]) => [
      device,
      own.map((key) => ({ ...key, spki: new Uint8Array(key.spki) })),
    ]),
  );

/** Yields each item with its result, in order, while `start` is already working on up to `depth` later items. */
export async function* runAhead<Item, Result>(
  items: AsyncIterable<Item>,
  depth: number,
  start: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result], undefined> {
  const started: (readonly [Item, Promise<Result>])[] = [];
  for await (const item of items) {
    started.push([item, start(item)]);
    for (const [oldest, result] of started.splice(0, started.length - depth)) yield [oldest, await result];
  }
  for (const [item, result] of started) yield [item, await result];
}
