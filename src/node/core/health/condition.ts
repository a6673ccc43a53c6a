/** The current impairments of this node. Each is logged once, and shown in `taactl status` until it is cleared. */

import type { Refusal } from '#platform/wire/messages.js';
import type { Logger } from '../environment.js';
import { calledOff } from './check-alarm.js';

/** The refusal during the short time in which a snapshot is being installed. */
export const INSTALLING: Refusal = {
  reason: 'SHUTTING_DOWN',
  detail: 'the node is installing a snapshot to catch up; connect to another',
};

export const CATCHING_UP: Refusal = {
  reason: 'CATCHING_UP',
  detail: 'the node has not loaded the registered clients yet; connect to another',
};

export const SUSPECT: Refusal = {
  reason: 'LOG_SUSPECT',
  detail: 'the log of this node is damaged; it takes no part until it is repaired or replaced',
};

export const SHUTTING_DOWN: Refusal = {
  reason: 'SHUTTING_DOWN',
  detail: 'the node is stopping; connect to another',
};

export interface ImpairmentDetail {
  readonly reason: string;
  readonly detail: string;
}

export class NodeCondition {
  readonly #logger: Logger;
  /** Why this node refuses all requests; null if it accepts them. */
  unable: Refusal | null = null;
  /** By reason code: what was found and what to do. */
  readonly #impairments = new Map<string, string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Raises an impairment. @returns whether it is new */
  note(reason: string, detail: string): boolean {
    if (this.#impairments.has(reason)) return false;
    this.#impairments.set(reason, detail);
    this.#logger.notify({ severity: 'alarm', code: reason, message: detail });
    return true;
  }

  /** Like `note`, but also updates the detail of an existing impairment, without logging it again. */
  noteCause(reason: string, detail: string): void {
    if (!this.note(reason, detail)) this.#impairments.set(reason, detail);
  }

  clear(reason: string): void {
    if (this.#impairments.delete(reason)) this.#logger.notify(calledOff(reason));
  }

  has(reason: string): boolean {
    return this.#impairments.has(reason);
  }

  reasons(): readonly string[] {
    return [...this.#impairments.keys()];
  }

  /** What was found and what to do, for each impairment. */
  details(): readonly ImpairmentDetail[] {
    return [...this.#impairments].sort().map(([reason, detail]) => ({ reason, detail }));
  }

  get diverged(): boolean {
    return this.has('LEDGER_DIVERGED');
  }
}
