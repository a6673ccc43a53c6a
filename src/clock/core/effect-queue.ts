/** Collects the effects of one input, in order: events, requests, and whether the memory must be written. */

import type { AnomalyCode, ClockEvent, EventTime } from './events.js';
import type { ClockEffect } from './inputs.js';

export class EffectQueue {
  readonly #eventTime: () => EventTime;
  #effects: ClockEffect[] = [];
  #mustPersist = false;

  /** @param eventTime gives the current time, for events */
  constructor(eventTime: () => EventTime) {
    this.#eventTime = eventTime;
  }

  push(effect: Exclude<ClockEffect, { kind: 'event' | 'remember' }>): void {
    this.#effects.push(effect);
  }

  emit(event: ClockEvent): void {
    this.#effects.push({ kind: 'event', event });
  }

  anomaly(code: AnomalyCode, source: string | null, detail: string): void {
    this.emit({ kind: 'anomaly', ...this.#eventTime(), code, source, detail });
  }

  /** State that must survive a restart has changed and must be written. */
  requestPersist(): void {
    this.#mustPersist = true;
  }

  get mustPersist(): boolean {
    return this.#mustPersist;
  }

  /** All effects since the last call. The memory is written once, after everything that may have changed it. */
  take(): readonly ClockEffect[] {
    const effects = this.#effects;
    if (this.#mustPersist) effects.push({ kind: 'remember' });
    this.#effects = [];
    this.#mustPersist = false;
    return effects;
  }
}
