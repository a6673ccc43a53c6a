/**
 * Raises and clears the finding of a periodic check. The finding is logged when it appears or changes, and stays open until the same check
 * passes. The node's logger shows open findings in `taactl status`, `taactl doctor`, the console and the metrics.
 */

import type { LogEvent, Logger } from '../environment.js';
import { codedWarning, type NodeWarning } from '#platform/wire/facts/findings.js';

/** Alarms and warnings are problems. A note is advice: a warning in the journal, which does not make `taactl doctor` fail. */
export type AlarmLevel = 'alarm' | 'warning' | 'note';

export class CheckAlarm {
  readonly #code: string;
  readonly #logger: Logger;
  readonly #level: AlarmLevel;
  /** By the thing that each is about. */
  readonly #problems = new Map<string, string>();

  constructor(code: string, logger: Logger, level: AlarmLevel = 'alarm') {
    this.#code = code;
    this.#logger = logger;
    this.#level = level;
  }

  /** The findings that stand; empty while the check passes. */
  get warnings(): readonly NodeWarning[] {
    return [...this.#problems.values()].map((problem) => codedWarning(this.#code, problem));
  }

  /**
   * @param problem cause and remedy; null if the check has passed
   * @param about the member, device or file, if the check is made for several
   */
  update(problem: string | null, about = ''): void {
    if (problem === (this.#problems.get(about) ?? null)) return;
    if (problem !== null) {
      this.raise(problem, about);
      return;
    }
    this.#problems.delete(about);
    this.#logger.notify(calledOff(this.#code, about));
  }

  /** Like `update`, but logs the problem even if it is unchanged, for somebody who has just asked for the check. */
  raise(problem: string, about = ''): void {
    this.#problems.set(about, problem);
    this.#logger.notify({
      severity: this.#level === 'alarm' ? 'alarm' : 'warning',
      code: this.#code,
      message: problem,
      ...(about === '' ? {} : { about }),
      ...(this.#level === 'note' ? { isNote: true } : {}),
    });
  }

  /** @param problems by the thing that each is about; the check has passed for all other things */
  updateAll(problems: ReadonlyMap<string, string>): void {
    for (const about of this.#problems.keys()) if (!problems.has(about)) this.update(null, about);
    for (const [about, problem] of problems) this.update(problem, about);
  }
}

/** An event of severity info ends the alarm with its code. */
export const calledOff = (code: string, about = ''): LogEvent =>
  about === ''
    ? { severity: 'info', code, message: 'called off: the check passes again' }
    : { severity: 'info', code, message: `called off for ${about}`, about };
