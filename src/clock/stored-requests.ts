/**
 * Holds each request to a public server until the budget that paid for it is on disk. Otherwise a node that keeps crashing before that
 * write, for example while its main thread replays a damaged log, would ask at every start for free.
 *
 * A disk that is full or hangs must not take the clock's reference away. Requests are then sent unstored, at the rate at which the budget
 * refills, and the first one only after such an interval.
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
