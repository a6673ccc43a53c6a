/**
 * The laboratory's reference clock: a real NTPv4 server on UDP with a timescale of its own (the monotonic clock, set once from
 * the host's wall clock), so that tests can shift it, stop it and make it lie. It answers from a thread of its own, so that a
 * busy main thread does not delay the answers.
 *
 * It is NOT UTC(NICT). Its refid is "LAB", so that nobody takes it for UTC(NICT).
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { ClockError } from '#clock/errors.js';
import type { NtpKey } from '#clock/mac.js';
import { measureWallOffset } from '#clock/monotonic.js';

const HOST = '127.0.0.1';

/** Kiss-o'-death codes that the server can send instead of the time. The shared memory holds an index into this list. */
export const kissCodes = [null, 'RATE', 'DENY', 'RSTR'] as const;

/** Indexes into the shared memory that the server thread reads for every answer, so that changes take effect immediately. */
export const CONTROLS = { offset: 0, kiss: 1, leap: 2 } as const;

export interface ReferenceWorkerData {
  readonly controls: BigInt64Array;
  /** POSIX time minus monotonic time, without the offset. */
  readonly base: bigint;
  readonly host: string;
  readonly port: number;
  readonly key: NtpKey | null;
}

export type FromReferenceWorker = { readonly port: number } | { readonly failed: string };

export interface ReferenceServerOptions {
  /** UDP port, default 0: any free one. */
  readonly port?: number;
  /** Key for clients that authenticate; others are answered without a MAC. */
  readonly key?: NtpKey;
}

export class ReferenceServer {
  /** The timescale: POSIX time minus monotonic time, as it was at the start. */
  readonly base = measureWallOffset();
  readonly #controls = new BigInt64Array(new SharedArrayBuffer(24));
  readonly #key: NtpKey | null;
  #port: number;
  #worker: Worker | null = null;

  constructor(options: ReferenceServerOptions) {
    this.#port = options.port ?? 0;
    this.#key = options.key ?? null;
  }

  /** The bound port. It stays the same over `stop` and `start`. */
  get port(): number {
    return this.#port;
  }

  get isAnswering(): boolean {
    return this.#worker !== null;
  }

  /** Immediately sets the served time's offset from the timescale fixed at start-up. */
  setOffset(ns: bigint): void {
    Atomics.store(this.#controls, CONTROLS.offset, ns);
  }

  /** Announces a leap second before this midnight, and inserts it as NTP servers do: 23:59:59 comes twice. @param midnight POSIX ns */
  setLeap(midnight: bigint | null): void {
    Atomics.store(this.#controls, CONTROLS.leap, midnight ?? 0n);
  }

  setKiss(code: (typeof kissCodes)[number]): void {
    Atomics.store(this.#controls, CONTROLS.kiss, BigInt(kissCodes.indexOf(code)));
  }

  /** Answers (again), on the same port and timescale. @throws ClockError `CLOCK_REFERENCE_UNAVAILABLE` */
  async start(): Promise<void> {
    if (this.#worker !== null) return;
    const workerData: ReferenceWorkerData = {
      controls: this.#controls,
      base: this.base,
      host: HOST,
      port: this.#port,
      key: this.#key,
    };
    const worker = new Worker(new URL('./reference-worker.js', import.meta.url), {
      workerData,
      name: 'taa-lab-reference',
    });
    this.#worker = worker;
    const [answer] = (await once(worker, 'message')) as [FromReferenceWorker];
    if ('port' in answer) {
      this.#port = answer.port;
      return;
    }
    await this.stop();
    throw new ClockError(
      'CLOCK_REFERENCE_UNAVAILABLE',
      `the laboratory reference cannot bind UDP ${HOST}:${this.#port} (${answer.failed}); choose another port`,
    );
  }

  /** Stops answering and frees the port. */
  async stop(): Promise<void> {
    const worker = this.#worker;
    this.#worker = null;
    await worker?.terminate();
  }
}

/** Starts the laboratory reference. @throws ClockError `CLOCK_REFERENCE_UNAVAILABLE` if the port cannot be bound */
export async function startReferenceServer(options: ReferenceServerOptions = {}): Promise<ReferenceServer> {
  const server = new ReferenceServer(options);
  await server.start();
  return server;
}
