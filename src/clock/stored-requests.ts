/**
 * Delays each request to a public time server until the clock has saved to disk that the request counts against the server's rate limit.
 * Otherwise a node that keeps crashing before that write, for example while its main thread replays a damaged log, would exceed the rate
 * limit by asking at every start.
 *
 * A disk that is full or hangs must not cut the clock off from its reference. Requests are then sent without the write, at the long-term
 * rate that the limit allows. Even the first request waits for one interval of that rate.
 */

import { HOUR } from '#base/time/types.js';
import type { ClockProfile } from './core/profile.js';

/** Shorter than the pause between two requests to one address, so that a late request cannot meet the next one. */
const MAX_WAIT_MS = 5_000;

export interface RequestHost {
  mono(): bigint;
  later(ms: number, task: () => void): void;
  /** Writes the clock's present memory, and reports to `onStored` with this ticket. */
  store(ticket: number): void;
}

export interface HeldRequest {
  readonly source: string;
  readonly profile: Pick<ClockProfile, 'budgetPerHour'>;
  readonly send: () => void;
  readonly drop: () => void;
}

export class StoredRequests {
  readonly #host: RequestHost;
  readonly #startedMono: bigint;
  readonly #held = new Map<number, HeldRequest>();
  /** By source, when its last unstored request was sent. */
  readonly #unstoredMono = new Map<string, bigint>();
  #tickets = 0;

  constructor(host: RequestHost) {
    this.#host = host;
    this.#startedMono = host.mono();
  }

  hold(request: HeldRequest): void {
    const ticket = ++this.#tickets;
    this.#held.set(ticket, request);
    this.#host.store(ticket);
    this.#host.later(MAX_WAIT_MS, () => this.onStored(ticket, false));
  }

  onStored(ticket: number, isStored: boolean): void {
    const request = this.#held.get(ticket);
    if (request === undefined) return;
    this.#held.delete(ticket);
    if (isStored || this.#allowsUnstored(request)) request.send();
    else request.drop();
  }

  #allowsUnstored({ source, profile }: HeldRequest): boolean {
    const now = this.#host.mono();
    const since = now - (this.#unstoredMono.get(source) ?? this.#startedMono);
    if (since < HOUR / BigInt(profile.budgetPerHour)) return false;
    this.#unstoredMono.set(source, now);
    return true;
  }
}
