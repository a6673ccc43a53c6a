/**
 * The reasons why this node does less than it should: each is told to
 * the operator once, and shown in `taactl status` until it is gone.
 */

import type { Refusal } from '../../wire/messages.js';
import type { Notifier } from '../environment.js';

/** A snapshot is being installed: a moment during which nothing can be asked of this node. */
export const INSTALLING: Refusal = {
  reason: 'SHUTTING_DOWN',
  detail: 'the node installs a snapshot to catch up; connect to another',
};

export const CATCHING_UP: Refusal = {
  reason: 'CATCHING_UP',
  detail: 'the node does not know yet whom it may serve; connect to another',
};

export const SUSPECT: Refusal = {
  reason: 'LOG_SUSPECT',
  detail: 'the log of this node is damaged; it takes no part until it is repaired or replaced',
};

export const SHUTTING_DOWN: Refusal = {
  reason: 'SHUTTING_DOWN',
  detail: 'the node is stopping; connect to another',
};

export class Condition {
  readonly #notifier: Notifier;
  /** Why nothing can be asked of this node; null when something can. */
  unable: Refusal | null = null;
  /** By reason of the closed list, what was found and what to do. */
  readonly #impairments = new Map<string, string>();

  constructor(notifier: Notifier) {
    this.#notifier = notifier;
  }

  /** @returns whether it is news */
  note(reason: string, detail: string): boolean {
    if (this.#impairments.has(reason)) return false;
    this.#impairments.set(reason, detail);
    this.#notifier.notify({ severity: 'alarm', code: reason, message: detail });
    return true;
  }

  /** Like `note`; while the reason lasts, its cause may change, which is shown and not told again. */
  noteCause(reason: string, detail: string): void {
    if (!this.note(reason, detail)) this.#impairments.set(reason, detail);
  }

  clear(reason: string): void {
    this.#impairments.delete(reason);
  }

  has(reason: string): boolean {
    return this.#impairments.has(reason);
  }

  reasons(): readonly string[] {
    return [...this.#impairments.keys()];
  }

  /** A sentence an impairment. */
  details(): readonly string[] {
    return [...this.#impairments].sort().map(([reason, detail]) => `${reason}: ${detail}`);
  }

  get diverged(): boolean {
    return this.has('LEDGER_DIVERGED');
  }
}
