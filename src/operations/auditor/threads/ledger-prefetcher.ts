/**
 * Reads the bundles and checkpoints of a stored ledger in advance and has worker threads (./pool.ts) verify them. The prefetcher serves a
 * single caller that asks for each kind in ascending order, and returns exactly what the ledger's store would return, errors included.
 */

import type { LedgerStore } from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { LeafIndex } from '#audit/types.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import type { Precheck } from '../checks/precheck.js';
import { runAhead, type CheckPool } from './pool.js';

/** Checkpoints per job. With four or more signatures each, they take about as long as a bundle of audits. */
const CHECKPOINT_BATCH = 32;

type Store = Pick<LedgerStore, 'readBundle' | 'readCheckpoint'>;
type Answer<T> = readonly [error: Error | null, value?: T | null | undefined];
type Bundle = readonly Uint8Array[];
type PrecheckedBundle = readonly [Answer<Bundle>, readonly (Precheck | null)[]];

export class LedgerPrefetcher implements Store {
  readonly #store: Store;
  readonly #pool: CheckPool;
  readonly #policyAt: (size: number) => CheckpointPolicy;
  #bundles: AsyncGenerator<PrecheckedBundle, undefined> | null = null;
  #bundle: PrecheckedBundle | undefined;
  #checkpoints: AsyncGenerator<Answer<Uint8Array>, undefined> | null = null;
  /** The notes that a worker has found valid, with the policy that it applied. */
  readonly #published = new WeakMap<Uint8Array, CheckpointPolicy>();

  /** @param policyAt the signature policy for a checkpoint of this size, as far as it is known yet */
  constructor(store: Store, pool: CheckPool, policyAt: (size: number) => CheckpointPolicy) {
    this.#store = store;
    this.#pool = pool;
    this.#policyAt = policyAt;
  }

  readBundle(index: number, done: Parameters<Store['readBundle']>[1]): void {
    const pool = this.#pool;
    this.#bundles ??= runAhead(this.#bundlesFrom(index), pool.depth, ([, leaves]) =>
      pool.precheck(leaves ?? []),
    );
    void this.#bundles.next().then(({ value }) => {
      this.#bundle = value;
      done(...(value?.[0] ?? [null, null]));
    });
  }

  readCheckpoint(size: number, done: Parameters<Store['readCheckpoint']>[1]): void {
    this.#checkpoints ??= this.#verifiedCheckpointsFrom(size);
    void this.#checkpoints.next().then(({ value }) => done(...(value ?? [null, null])));
  }

  /** What is known about a leaf of the bundle that was read last; null for any other leaf. */
  precheckOf(index: LeafIndex, leaf: Uint8Array): Precheck | null {
    if (this.#bundle === undefined) return null;
    const [[, leaves], prechecks] = this.#bundle;
    const position = index % TILE_WIDTH;
    return leaves?.[position] === leaf ? (prechecks[position] ?? null) : null;
  }

  /** True if a worker has verified this very note under this very policy. False says nothing. */
  isPublished(note: Uint8Array, policy: CheckpointPolicy): boolean {
    return this.#published.get(note) === policy;
  }

  /** Never ends, because the reader may go on after a missing bundle. */
  async *#bundlesFrom(first: number): AsyncGenerator<Answer<Bundle>> {
    for (let index = first; ; index++)
      yield await new Promise<Answer<Bundle>>((resolve) =>
        this.#store.readBundle(index, (...answer) => resolve(answer)),
      );
  }

  async *#verifiedCheckpointsFrom(size: number): AsyncGenerator<Answer<Uint8Array>, undefined> {
    const verify = async ({ from, answers }: CheckpointBatch): Promise<void> => {
      const notes = answers.flatMap(([, note]) => note ?? []);
      const policy = this.#policyAt(from);
      const verdicts = await this.#pool.verifyCheckpoints(notes, policy);
      for (const [at, note] of notes.entries()) if (verdicts[at] === true) this.#published.set(note, policy);
    };
    for await (const [{ answers }] of runAhead(this.#checkpointsFrom(size), this.#pool.depth, verify))
      yield* answers;
  }

  /** Each checkpoint is looked up by the size of the one before, so an unreadable one is the last. */
  async *#checkpointsFrom(first: number): AsyncGenerator<CheckpointBatch> {
    let batch: CheckpointBatch = { from: first, answers: [] };
    for (let from = first; ;) {
      const answer = await new Promise<Answer<Uint8Array>>((resolve) => {
        this.#store.readCheckpoint(from, (...given) => resolve(given));
      });
      batch.answers.push(answer);
      const size = readCheckpoint(answer[1] ?? new Uint8Array(0))?.checkpoint.size ?? 0;
      if (size < from) break;
      from = size + 1;
      if (batch.answers.length < CHECKPOINT_BATCH) continue;
      yield batch;
      batch = { from, answers: [] };
    }
    yield batch;
  }
}

interface CheckpointBatch {
  /** The tree size from which it was read. */
  readonly from: number;
  readonly answers: Answer<Uint8Array>[];
}
