/** How long ago each alarm was raised, for those who watch metrics and not the journal. */

import type { Notifier } from '../../node/environment.js';

/** Passes every notice on. */
export class AlarmAges implements Notifier {
  readonly #notifier: Notifier;
  readonly #now: () => number;
  /** By code. Unit: ms, of a steady clock: the host's own may be what the alarm is about. */
  readonly #raised = new Map<string, number>();

  constructor(notifier: Notifier, now = (): number => performance.now()) {
    this.#notifier = notifier;
    this.#now = now;
  }

  notify(notice: Parameters<Notifier['notify']>[0]): void {
    const { severity, code } = notice;
    if (severity === 'alarm') this.#raised.set(code, this.#now());
    // With the same code, a node says that the matter is over.
    if (severity === 'info') this.#raised.delete(code);
    this.#notifier.notify(notice);
  }

  /** Seconds by code, of alarms that were not called off. */
  get ages(): Readonly<Record<string, number>> {
    const now = this.#now();
    return Object.fromEntries([...this.#raised].map(([code, at]) => [code, (now - at) / 1000]));
  }
}
