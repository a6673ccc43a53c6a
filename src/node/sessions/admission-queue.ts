/**
 * The clients that are on their way in: from Hello to the verdict of their first audit. Each costs commits, signatures and a
 * checkpoint on all nodes. When power returns they all come at once, and would take from consensus and from the sessions that stand
 * what these need to live. So only some are let in at a time, the others wait in line, or are told when to come back, each at a
 * moment of its own.
 *
 * Invariant: whoever enters either begins or is turned away, once, unless it has left before.
 */

import {
  clamp,
  durNs,
  monoNs,
  NS_PER_MS,
  NS_PER_S,
  type DurNs,
  type MonoNs,
  type Timers,
} from '../../time/types.js';

export interface ArrivalLimits {
  /** Clients on their way in at the same time. */
  readonly places: number;
  /** How long one waits for a place before it is turned away. */
  readonly patience: DurNs;
  /** The longest pause that is asked of a client. */
  readonly longestPause: DurNs;
}

/** Released clients leave a node that has not answered Hello within three seconds, handshakes included. */
export const ARRIVAL_LIMITS: ArrivalLimits = {
  places: 16,
  patience: durNs(2n * NS_PER_S),
  longestPause: durNs(60n * NS_PER_S),
};

/** A client that said how long it waits for its turn. */
export interface PatientClient {
  readonly patience: DurNs;
  /** Called at once if it has to wait, with the time until its turn, as far as that is known. */
  readonly inLine: (expected: DurNs) => void;
}

/**
 * A client in line waits so many times as long as expected (proto/taa/v1/time.proto, InLine): the first of a crowd say little about the
 * others.
 */
const TIMES_EXPECTED = 4n;
/** Time from one free place to the next, until it was measured. */
const FIRST_INTERVAL: DurNs = durNs(60n * NS_PER_MS);
/** A place that stayed free, or a client that was slow, says nothing about how fast clients get in. */
const LONGEST_INTERVAL: DurNs = durNs(500n * NS_PER_MS);
const SHORTEST_PAUSE: DurNs = durNs(250n * NS_PER_MS);

export interface ArrivalCounts {
  readonly entering: number;
  readonly waiting: number;
  /** Since the process started. */
  readonly turnedAway: number;
}

interface Waiting {
  readonly begin: () => void;
  readonly turnedAway: (pause: DurNs) => void;
  cancel: () => void;
}

export class Arrivals {
  readonly #timers: Timers;
  readonly #mono: () => MonoNs;
  readonly #limits: ArrivalLimits;
  readonly #waiting = new Set<Waiting>();
  #entering = 0;
  #turnedAway = 0;
  #interval: DurNs = FIRST_INTERVAL;
  /** When a place became free while somebody waited for it. */
  #lastFree: MonoNs | null = null;
  /** The moment that the last client was given to come back. */
  #lastTicket: MonoNs = monoNs(0n);

  constructor(timers: Timers, mono: () => MonoNs, limits: ArrivalLimits = ARRIVAL_LIMITS) {
    this.#timers = timers;
    this.#mono = mono;
    this.#limits = limits;
  }

  get counts(): ArrivalCounts {
    return { entering: this.#entering, waiting: this.#waiting.size, turnedAway: this.#turnedAway };
  }

  /**
   * @param begin called once there is a place: perhaps at once
   * @param turnedAway called instead, with the pause after which to come back
   * @param patient null: it leaves a node that does not answer soon, and is turned away before that
   * @returns to be called when the client is in, or gone; more than once does no harm
   */
  enter(
    begin: () => void,
    turnedAway: (pause: DurNs) => void,
    patient: PatientClient | null = null,
  ): () => void {
    if (this.#entering < this.#limits.places) return this.#begin(begin);
    const expected = durNs(this.#interval * BigInt(this.#waiting.size + 1));
    const { patience } = patient ?? this.#limits;
    if (expected > patience) {
      this.#turnAway(turnedAway, expected);
      return () => undefined;
    }
    patient?.inLine(expected);
    const longest = patient === null ? patience : durNs(TIMES_EXPECTED * expected + this.#limits.patience);
    let isGone = false;
    let leave = (): void => {
      one.cancel();
      this.#waiting.delete(one);
    };
    const one: Waiting = {
      begin: () => {
        leave = this.#begin(begin);
        // It may have ended while it began, and then had no place to give back yet.
        if (isGone) leave();
      },
      turnedAway,
      cancel: this.#timers.after(longest, () => {
        this.#waiting.delete(one);
        this.#turnAway(turnedAway, durNs(this.#interval * BigInt(this.#waiting.size + 1)));
      }),
    };
    this.#waiting.add(one);
    return () => {
      isGone = true;
      leave();
    };
  }

  /** No session can be opened here now: whoever is in line does better elsewhere. */
  dismiss(): void {
    for (const one of [...this.#waiting]) {
      this.#waiting.delete(one);
      one.cancel();
      this.#turnAway(one.turnedAway, this.#interval);
    }
  }

  #begin(begin: () => void): () => void {
    this.#entering += 1;
    let isIn = false;
    const leave = (): void => {
      if (isIn) return;
      isIn = true;
      this.#entering -= 1;
      this.#next();
    };
    // It may end before `begin` returns, and then has no way to say so.
    begin();
    return leave;
  }

  #next(): void {
    const [next] = this.#waiting;
    const now = this.#mono();
    if (next === undefined) {
      this.#lastFree = null;
      return;
    }
    if (this.#lastFree !== null) this.#learn(durNs(now - this.#lastFree));
    this.#lastFree = now;
    this.#waiting.delete(next);
    next.cancel();
    next.begin();
  }

  #learn(took: DurNs): void {
    const counted = took > LONGEST_INTERVAL ? LONGEST_INTERVAL : took;
    this.#interval = durNs(this.#interval + (counted - this.#interval) / 16n);
  }

  /**
   * One after another, as fast as clients get in: those who come back find a place, and not each other.
   * @param line how long those take who wait here
   */
  #turnAway(turnedAway: (pause: DurNs) => void, line: DurNs): void {
    this.#turnedAway += 1;
    const now = this.#mono();
    const afterLine = now + line - this.#interval;
    const from = this.#lastTicket > afterLine ? this.#lastTicket : afterLine;
    const pause = clamp(durNs(from + this.#interval - now), SHORTEST_PAUSE, this.#limits.longestPause);
    this.#lastTicket = monoNs(now + pause);
    turnedAway(pause);
  }
}
