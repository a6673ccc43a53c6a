/**
 * Handles stop orders and keeps them durable. Invariant: an order closes the interlock at once, is acknowledged only once it is on disk,
 * and is removed from disk only after a node has confirmed its release.
 */

import { type DurNs, type MonoNs, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { Interlock, Stop, StoredStop } from './interlock.js';

/** Pause before a stop that could not be stored is written again. */
const STORE_RETRY: DurNs = durNs(NS_PER_S);

/** The actions that the handler asks the client to carry out. */
export interface StopActions {
  readonly store: (stop: Stop) => void;
  readonly clear: () => void;
  readonly acknowledge: (order: number) => void;
  /** Called with the stop now in force, or with null after a release. */
  readonly changed: (stop: Stop | null) => void;
}

type StopFileState =
  | { readonly kind: 'no' }
  | { readonly kind: 'storing'; readonly order: number }
  | { readonly kind: 'failed'; readonly order: number; readonly retryAt: MonoNs }
  | { readonly kind: 'stored'; readonly order: number };

export class StopOrderHandler {
  readonly #interlock: Interlock;
  readonly #actions: StopActions;
  #stored: StopFileState;

  constructor(interlock: Interlock, stored: StoredStop, actions: StopActions) {
    this.#interlock = interlock;
    this.#actions = actions;
    this.#stored = stored.kind === 'stop' ? { kind: 'stored', order: stored.stop.order } : { kind: 'no' };
  }

  /**
   * Whether only the current node knows the stop order, because it could not commit it yet. Any other node would report that there is no
   * stop, and so lift it.
   */
  get isKnownHereAlone(): boolean {
    return this.#interlock.stop?.order === 0;
  }

  /** A node sent a stop order, or named the one in force when a session began. */
  ordered(stop: Stop): void {
    const known = this.#interlock.stop;
    // A stop that people enter again after a rollback may get the number of the lost one.
    if (known?.order !== stop.order || known.reason !== stop.reason) {
      this.#stored = { kind: 'no' };
      this.#interlock.stopOrdered(stop);
      this.#actions.changed(stop);
    }
    // Acknowledged again in each session: the last acknowledgement may have been lost with its session.
    if (this.#holds('stored', stop.order)) this.#actions.acknowledge(stop.order);
    else if (!this.#holds('storing', stop.order)) this.#store(stop);
  }

  released(order: number): void {
    if (this.#interlock.stopReleased(order)) this.#forget();
  }

  stored(order: number): void {
    if (this.#interlock.stop?.order === order) {
      this.#stored = { kind: 'stored', order };
      this.#actions.acknowledge(order);
    } else if (this.#interlock.stop === null) {
      // Released while it was being stored.
      this.#actions.clear();
    }
  }

  notStored(order: number, now: MonoNs): void {
    if (this.#holds('storing', order)) {
      this.#stored = { kind: 'failed', order, retryAt: monoNs(now + STORE_RETRY) };
    }
  }

  tick(now: MonoNs): void {
    const { stop } = this.#interlock;
    if (stop !== null && this.#stored.kind === 'failed' && now >= this.#stored.retryAt) this.#store(stop);
  }

  #holds(kind: 'storing' | 'stored', order: number): boolean {
    return this.#stored.kind === kind && this.#stored.order === order;
  }

  #store(stop: Stop): void {
    this.#stored = { kind: 'storing', order: stop.order };
    this.#actions.store(stop);
  }

  /** Clears the stop. After a crash before the file is removed, the stop remains until the next Welcome names it as released. */
  #forget(): void {
    this.#stored = { kind: 'no' };
    this.#actions.clear();
    this.#actions.changed(null);
  }
}
