/** Collects the effects of one input, in order: events, requests, and whether the memory must be written. */

import type { AnomalyCode, ClockEvent, EventTime } from './events.js';
import type { ClockEffect } from './inputs.js';

export class Outbox {
  readonly #eventTime: () => EventTime;
  #effects: ClockEffect[] = [];
  #mustRemember = false;

  /** @param eventTime gives the current time, for events */
  constructor(eventTime: () => EventTime) {
    this.#eventTime = eventTime;
  }

  push(effect: Exclude<ClockEffect, { kind: 'event' | 'remember' }>): void {
    this.#effects.push(effect);
  }

  tell(event: ClockEvent): void {
    this.#effects.push({ kind: 'event', event });
  }

  anomaly(code: AnomalyCode, source: string | null, detail: string): void {
    this.tell({ kind: 'anomaly', ...this.#eventTime(), code, source, detail });
  }

  /** State that must survive a restart has changed and must be written. */
  remember(): void {
    this.#mustRemember = true;
  }

  get mustRemember(): boolean {
    return this.#mustRemember;
  }

  /** All effects since the last call. The memory is written once, after everything that may have changed it. */
  take(): readonly ClockEffect[] {
    const effects = this.#effects;
    if (this.#mustRemember) effects.push({ kind: 'remember' });
    this.#effects = [];
    this.#mustRemember = false;
    return effects;
  }
}
