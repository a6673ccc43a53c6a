/**
 * Queues the verified audit certificates that wait to be stored. They are written one at a time, oldest first. Invariant: a failed write
 * blocks the later writes, so that neither a full disk nor a crash leaves a gap among the stored certificates.
 */

import { type DurNs, type MonoNs, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { RequestedAudit } from './audit-schedule.js';
import type { VerifiedCertificate } from './events.js';

/** Pause before a failed write is tried again, unless another certificate arrives first. */
const STORE_RETRY: DurNs = durNs(5n * NS_PER_S);
/** Limits the queue to about ten megabytes of receipts. */
export const MAX_QUEUED_CERTIFICATES = 1_000;

/** A pass whose receipt verifies. It opens the interlock once the certificate is stored. */
export interface PendingPass {
  readonly certificate: VerifiedCertificate;
  readonly audit: RequestedAudit;
  readonly lease: DurNs;
}

export class CertificateQueue {
  readonly #store: (certificate: VerifiedCertificate) => void;
  /** While a write is in progress, it is for the first entry. */
  readonly #waiting: PendingPass[] = [];
  #writing = false;
  #retryAt: MonoNs | null = null;
  /** After `finish`: how many more writes may fail before the rest is dropped. Null until then, for no limit. */
  #attemptsLeft: number | null = null;

  constructor(store: (certificate: VerifiedCertificate) => void) {
    this.#store = store;
  }

  /** @returns the oldest pass, if it is dropped because too many wait; otherwise null */
  add(pass: PendingPass): PendingPass | null {
    this.#waiting.push(pass);
    const oldest = this.#writing ? 1 : 0;
    const [lost = null] =
      this.#waiting.length > MAX_QUEUED_CERTIFICATES ? this.#waiting.splice(oldest, 1) : [];
    this.#storeNext();
    return lost;
  }

  /** Whether a pass waits whose audit was requested in that epoch of the interlock. */
  holds(epoch: number): boolean {
    return this.#waiting.some(({ audit }) => audit.epoch === epoch);
  }

  /** The current write succeeded. @returns the pass that was stored */
  stored(): PendingPass | null {
    this.#writing = false;
    const pass = this.#waiting.shift() ?? null;
    this.#storeNext();
    return pass;
  }

  /** The current write failed. @returns the passes that are dropped, oldest first; none while the client runs */
  notStored(now: MonoNs): readonly PendingPass[] {
    this.#writing = false;
    this.#retryAt = monoNs(now + STORE_RETRY);
    if (this.#attemptsLeft === null) return [];
    this.#attemptsLeft -= 1;
    if (this.#attemptsLeft <= 0) return this.#waiting.splice(0);
    this.#storeNext();
    return [];
  }

  tick(now: MonoNs): void {
    if (this.#retryAt !== null && now >= this.#retryAt) this.#storeNext();
  }

  /** Called when the client closes and ticks stop. Queued passes get one more attempt, even if the current write fails. */
  finish(): void {
    this.#attemptsLeft = this.#writing ? 2 : 1;
    this.#storeNext();
  }

  #storeNext(): void {
    const [next] = this.#waiting;
    if (this.#writing || next === undefined) return;
    this.#writing = true;
    this.#retryAt = null;
    this.#store(next.certificate);
  }
}
