/**
 * Reads the published checkpoints of a ledger and verifies their signatures in advance. A quiet cluster publishes a checkpoint with four or
 * more signatures for nearly every record, and these dominate the verification time. So a worker thread verifies the next batch while the
 * main thread checks the records of the current one.
 *
 * Only valid signatures are cached, each until it is first looked up. Everything else goes to the ordinary verifier.
 */

import { Worker } from 'node:worker_threads';
import type { LedgerStore } from '../../audit/storage.js';
import type { CheckpointPolicy } from '../../verify/log/checkpoint-policy.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';
import { nodeVerifier, type SignatureVerifier } from '../../base/crypto.js';
import type { CheckpointBatch } from './checkpoint-worker.js';
import { signatureCacheKey, type VerifyArguments } from '../../base/signature-cache.js';

/** Checkpoints per batch: about the number of records in a bundle. */
const BATCH = 256;

type Done = Parameters<LedgerStore['readCheckpoint']>[1];
type Answer = Parameters<Done>;

interface Batch {
  readonly answers: Answer[];
  /** The tree size from which the next batch is read; null after the last batch. */
  readonly next: number | null;
}

export class CheckpointPrefetcher implements SignatureVerifier {
  readonly #store: Pick<LedgerStore, 'readCheckpoint'>;
  readonly #policyAt: (size: number) => CheckpointPolicy;
  readonly #valid = new Set<string>();
  /** Started only for the second batch, because a short log is verified faster without a worker. */
  #worker: Worker | null = null;
  #verified: (valid: readonly string[]) => void = () => undefined;
  #currentBatch: Batch | null = null;
  #nextBatch: Promise<Batch> | null = null;

  /** @param policyAt the signature policy for a checkpoint of this size, as far as it is known yet */
  constructor(store: Pick<LedgerStore, 'readCheckpoint'>, policyAt: (size: number) => CheckpointPolicy) {
    this.#store = store;
    this.#policyAt = policyAt;
  }

  /** Like `LedgerStore.readCheckpoint`, but only for a single reader that requests all checkpoints in ascending order. */
  readCheckpoint(size: number, done: Done): void {
    void this.#answer(size).then((answer) => done(...answer));
  }

  verify(...question: VerifyArguments): boolean {
    return this.#valid.delete(signatureCacheKey(question)) || nodeVerifier.verify(...question);
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }

  async #answer(size: number): Promise<Answer> {
    const answer = this.#currentBatch?.answers.shift();
    if (answer !== undefined) return answer;
    if (this.#currentBatch?.next === null) return [null, null];
    this.#currentBatch = await (this.#nextBatch ?? this.#read(size));
    const { next } = this.#currentBatch;
    this.#nextBatch = next === null ? null : this.#readAhead(next);
    return this.#answer(size);
  }

  async #read(from: number): Promise<Batch> {
    const answers: Answer[] = [];
    let next: number | null = from;
    while (next !== null && answers.length < BATCH) {
      const asked: number = next;
      const answer = await new Promise<Answer>((resolve) => {
        this.#store.readCheckpoint(asked, (...given) => resolve(given));
      });
      answers.push(answer);
      const size = readCheckpoint(answer[1] ?? new Uint8Array(0))?.checkpoint.size ?? 0;
      next = size < asked ? null : size + 1;
    }
    return { answers, next };
  }

  async #readAhead(from: number): Promise<Batch> {
    const batch = await this.#read(from);
    const notes = batch.answers.flatMap(([, note]) => note ?? []);
    await this.#verifyAhead({ notes, policy: this.#policyAt(from) });
    return batch;
  }

  #verifyAhead(batch: CheckpointBatch): Promise<void> {
    return new Promise((resolve) => {
      this.#verified = (valid) => {
        for (const name of valid) this.#valid.add(name);
        resolve();
      };
      this.#worker ??= this.#start();
      this.#worker.postMessage(batch);
    });
  }

  #start(): Worker {
    const worker = new Worker(new URL('checkpoint-worker.js', import.meta.url));
    worker.on('message', (valid: readonly string[]) => this.#verified(valid));
    // After an error the worker exits, and the ordinary verifier takes over.
    worker.on('error', () => undefined);
    worker.on('exit', () => {
      this.#worker = null;
      this.#verified([]);
    });
    return worker;
  }
}
