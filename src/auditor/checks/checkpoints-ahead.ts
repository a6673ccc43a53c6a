/**
 * The published checkpoints of a ledger, their signatures verified ahead. While little happens there is one for nearly every
 * record, each with four signatures or more: they take most of the time of an audit. So a thread of its own verifies those of
 * the next batch while the main thread looks at the records of this one.
 *
 * Only valid signatures are remembered, each until it is asked about. Everything else is left to the ordinary verifier.
 */

import { Worker } from 'node:worker_threads';
import type { LedgerStore } from '../../audit/storage.js';
import type { CheckpointPolicy } from '../../verify/log/checkpoint-policy.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';
import { nodeVerifier, type SignatureVerifier } from '../../base/crypto.js';
import type { CheckpointBatch } from './checkpoint-worker.js';
import { nameOfQuestion, type SignatureQuestion } from '../../base/known-signatures.js';

/** Checkpoints in a batch: about as many as a bundle of records has. */
const BATCH = 256;

type Done = Parameters<LedgerStore['readCheckpoint']>[1];
type Answer = Parameters<Done>;

interface Batch {
  readonly answers: Answer[];
  /** Size from which the next batch is read; null at the end. */
  readonly next: number | null;
}

export class CheckpointsAhead implements SignatureVerifier {
  readonly #store: Pick<LedgerStore, 'readCheckpoint'>;
  readonly #policyAt: (size: number) => CheckpointPolicy;
  readonly #valid = new Set<string>();
  /** Started with the second batch: a short log is verified sooner without it. */
  #worker: Worker | null = null;
  #verified: (valid: readonly string[]) => void = () => undefined;
  #present: Batch | null = null;
  #coming: Promise<Batch> | null = null;

  /** @param policyAt whose signatures a checkpoint of this size needs, as far as that is known by now */
  constructor(store: Pick<LedgerStore, 'readCheckpoint'>, policyAt: (size: number) => CheckpointPolicy) {
    this.#store = store;
    this.#policyAt = policyAt;
  }

  /** As that of the store, for one reader who asks for all of them, the smallest first. */
  readCheckpoint(size: number, done: Done): void {
    void this.#answer(size).then((answer) => done(...answer));
  }

  verify(...question: SignatureQuestion): boolean {
    return this.#valid.delete(nameOfQuestion(question)) || nodeVerifier.verify(...question);
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }

  async #answer(size: number): Promise<Answer> {
    const answer = this.#present?.answers.shift();
    if (answer !== undefined) return answer;
    if (this.#present?.next === null) return [null, null];
    this.#present = await (this.#coming ?? this.#read(size));
    const { next } = this.#present;
    this.#coming = next === null ? null : this.#readAhead(next);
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
    // It ends then, and the ordinary verifier does the work.
    worker.on('error', () => undefined);
    worker.on('exit', () => {
      this.#worker = null;
      this.#verified([]);
    });
    return worker;
  }
}
