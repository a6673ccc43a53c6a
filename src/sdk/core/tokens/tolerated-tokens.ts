/**
 * Holds the *tolerated* tokens: those whose time one node has accepted, and which wait for a second site to confirm them
 * (./confirmation.ts).
 *
 * Invariant: waiting never harms a token. Each tolerated token is recorded at least as unconfirmed, and nothing that happens later marks it
 * as wrong.
 */

import { MINUTE, type MonoNs } from '#base/time/types.js';
import type { AssumedSlew } from './assumed-slew.js';
import { COMPARISON_TIMEOUT, type Comparison, type Decided } from './confirmation.js';
import type { TimeCheck } from './token-entry.js';

/** Long enough for a site to restart, and far shorter than the time that a list reaches back. */
const LONGEST_WAIT = MINUTE;

interface Tolerated<T> {
  readonly token: T;
  readonly check: TimeCheck;
  readonly since: MonoNs;
  until: bigint;
}

export class ToleratedTokens<T> {
  readonly #slew: AssumedSlew;
  #waiting: Tolerated<T>[] = [];

  constructor(slew: AssumedSlew) {
    this.#slew = slew;
  }

  /** @returns false if the token has nothing to wait for */
  add({ token, unproven: check, since }: Decided<T>, now: MonoNs): boolean {
    const until = since + LONGEST_WAIT;
    if (check === undefined || check.allowsBackdating === true || now >= until) return false;
    this.#waiting.push({ token, check, since, until });
    return true;
  }

  some(matches: (token: T) => boolean): boolean {
    return this.#waiting.some(({ token }) => matches(token));
  }

  /** @returns the tokens that wait no longer */
  decide({ askedAt, time, onlyNode }: Comparison, now: MonoNs): readonly Decided<T>[] {
    const dated = { ...time, at: now };
    const lastChance = now + COMPARISON_TIMEOUT;
    const decided: Decided<T>[] = [];
    this.#waiting = this.#waiting.filter((waiting) => {
      const { token, check, since } = waiting;
      if (onlyNode === null && since < askedAt) {
        if (this.#slew.confirms(check, dated)) {
          decided.push({ token, confirmation: 'confirmed', since });
          return false;
        }
        if (lastChance < waiting.until) waiting.until = lastChance;
      }
      if (now < waiting.until) return true;
      // With its true age, each second's tokens would get a list of their own.
      decided.push({ token, confirmation: 'plain', since: now });
      return false;
    });
    return decided;
  }

  /** Ends the wait of all tokens. */
  release(): readonly Decided<T>[] {
    return this.#waiting.splice(0).map(({ token, since }) => ({ token, confirmation: 'plain', since }));
  }
}
