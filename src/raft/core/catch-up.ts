/**
 * Decides whether a learner has caught up, by the rounds of thesis 4.2.1: a round ends when the
 * learner holds everything that the leader held when the round began. Once a round takes less than an
 * election timeout, making the learner a voter stalls commits for no longer than an election would.
 */

import type { LogIndex } from '../types.js';
import type { Nanos } from './config.js';

const ROUNDS_UNTIL_BEHIND = 10;

export class LearnerCatchUp {
  #target: number;
  #startedAt: Nanos;
  #advancedAt: Nanos;
  #match = 0;
  /** Rounds finished, and the slow ones in a row since the learner was last reported as behind. */
  #rounds = 0;
  #unreported = 0;
  #caughtUp = false;

  constructor(lastIndex: LogIndex, now: Nanos) {
    this.#target = lastIndex;
    this.#startedAt = now;
    this.#advancedAt = now;
  }

  get rounds(): number {
    return this.#rounds;
  }

  /** Whether the last round was shorter than an election timeout. */
  get caughtUp(): boolean {
    return this.#caughtUp;
  }

  /** @param timeout the shortest election timeout */
  progressed(match: LogIndex, lastIndex: LogIndex, now: Nanos, timeout: Nanos): void {
    if (match > this.#match) {
      this.#match = match;
      this.#advancedAt = now;
    }
    if (match < this.#target) return;
    this.#caughtUp = now - this.#startedAt < timeout;
    this.#rounds++;
    this.#unreported = this.#caughtUp ? 0 : this.#unreported + 1;
    this.#target = lastIndex;
    this.#startedAt = now;
    this.#advancedAt = now;
  }

  /** @returns whether it is time to report that the learner stays behind: ten long rounds, or no progress for `stallTimeout` */
  behind(now: Nanos, stallTimeout: Nanos): boolean {
    if (this.#unreported < ROUNDS_UNTIL_BEHIND && now - this.#advancedAt < stallTimeout) return false;
    this.#unreported = 0;
    this.#advancedAt = now;
    this.#caughtUp = false;
    return true;
  }
}
