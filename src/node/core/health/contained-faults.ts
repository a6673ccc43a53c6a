/**
 * Catches exceptions that one client's data triggers, so that such a bug does not crash the node. All sites run the same program, so a TSA
 * that crashed one node would fail over to the next node and crash that one too.
 *
 * Exceptions are caught only in work that can be abandoned: sessions, audits by token, queries, notices, mail and reports. After a throw in
 * the tick, the clock, storage, consensus or apply, the state that all clients share is unknown, so those exceptions stay fatal.
 */

import { safeText } from '#base/safe-text.js';
import { asError } from '#base/thrown.js';
import { MINUTE, type MonoNs } from '#base/time/types.js';
import type { Logger } from '../environment.js';

export interface Job {
  /** Such as "the session of DEVICE". Each name has a finding of its own. */
  readonly name: string;
  /** What follows from a failure, such as "The session is closed". */
  readonly consequence: string;
}

/** A client may repeat its request many times a second, and must not fill the journal with stacks. */
const REPEAT_AFTER = MINUTE;
const MAX_CAUSE = 300;

export class ContainedFaults {
  readonly #logger: Logger;
  readonly #mono: () => MonoNs;
  /** By the name of the job, the oldest first. */
  readonly #loggedAt = new Map<string, MonoNs>();

  constructor(logger: Logger, mono: () => MonoNs) {
    this.#logger = logger;
    this.#mono = mono;
  }

  /** Raises the finding. Only the journal gets the stack. */
  report({ name, consequence }: Job, thrown: unknown): void {
    const now = this.#mono();
    for (const [logged, at] of this.#loggedAt) {
      if (now - at < REPEAT_AFTER) break;
      this.#loggedAt.delete(logged);
    }
    if (this.#loggedAt.has(name)) return;
    const error = asError(thrown);
    const cause = safeText(String(error).slice(0, MAX_CAUSE));
    this.#logger.notify({
      severity: 'warning',
      code: 'INTERNAL_ERROR',
      about: name,
      message: `${name} failed (${cause}). ${consequence}. Send the output of journalctl -u taad -g INTERNAL_ERROR to the maintainers`,
      stack: error.stack,
    });
    this.#loggedAt.set(name, now);
  }

  /** @returns null if the work throws */
  attempt<T>(job: Job, work: () => T): T | null {
    try {
      return work();
    } catch (error) {
      this.report(job, error);
      return null;
    }
  }
}

type Callback = (...args: unknown[]) => unknown;

/** Catches the throws of work that goes on in callbacks. These run on the stacks of apply, timers and storage, where a throw is fatal. */
export class ErrorBoundary {
  readonly #failed: (thrown: unknown) => void;

  constructor(failed: (thrown: unknown) => void) {
    this.#failed = failed;
  }

  run(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#failed(error);
    }
  }

  /** A view of a shared component: every callback that is handed to one of its methods runs inside this boundary, and returns nothing. */
  guard<Component extends object>(component: Component): Component {
    const guarded = (argument: unknown): unknown =>
      typeof argument === 'function'
        ? (...args: unknown[]) => this.run(() => (argument as Callback)(...args))
        : argument;
    return new Proxy(component, {
      get: (target, key) => {
        const member: unknown = Reflect.get(target, key);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => (member as Callback).apply(target, args.map(guarded));
      },
    });
  }
}
