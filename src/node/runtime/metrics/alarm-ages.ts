/** Tracks how long ago each alarm was raised, for operators who watch metrics rather than log output. */

import type { Logger } from '../../core/environment.js';

/** Wraps a logger, and forwards every log event to it. */
export class AlarmAges implements Logger {
  readonly #logger: Logger;
  readonly #now: () => number;
  /** When each alarm was raised, by code, in monotonic ms: the alarm may be about the host's wall clock. */
  readonly #raised = new Map<string, number>();

  constructor(logger: Logger, now = (): number => performance.now()) {
    this.#logger = logger;
    this.#now = now;
  }

  notify(event: Parameters<Logger['notify']>[0]): void {
    const { severity, code } = event;
    if (severity === 'alarm') this.#raised.set(code, this.#now());
    // An info event with the same code clears the alarm.
    if (severity === 'info') this.#raised.delete(code);
    this.#logger.notify(event);
  }

  /** The age in seconds of each active alarm, by code. */
  get ages(): Readonly<Record<string, number>> {
    const now = this.#now();
    return Object.fromEntries([...this.#raised].map(([code, at]) => [code, (now - at) / 1000]));
  }
}
