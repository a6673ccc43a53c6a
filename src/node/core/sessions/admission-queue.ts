/**
 * Limits how many TSAs a node admits at once. An admission lasts from a TSA's Hello message to the verdict of its first audit. Each admission
 * costs commits, signatures and a checkpoint on all nodes. After a power cut all TSAs come at once, and would starve consensus and the
 * established sessions. So only a few are admitted at a time; the others wait in the queue, or are each given their own time to come back.
 *
 * Invariant: every TSA that enters the queue is either admitted or turned away, exactly once, unless it disconnects first.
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
} from '#base/time/types.js';

export interface AdmissionLimits {
  /** How many clients are admitted at the same time. */
  readonly places: number;
  /** How long a client waits for a place before it is turned away. */
  readonly maxWait: DurNs;
  /** The longest pause that is asked of a client. */
  readonly longestPause: DurNs;
  /** The assumed time from one free place to the next, until it has been measured. */
  readonly firstInterval: DurNs;
}

/** A client without `Hello.patience_ns` may leave a node that has not answered Hello within three seconds, handshakes included. */
export const ADMISSION_LIMITS: AdmissionLimits = {
  places: 16,
  maxWait: durNs(2n * NS_PER_S),
  longestPause: durNs(60n * NS_PER_S),
  firstInterval: durNs(60n * NS_PER_MS),
};

/** A client that stated in its Hello how long it is willing to wait. */
export interface PatientClient {
  readonly maxWait: DurNs;
  /** Called at once if the client is queued, with its estimated waiting time. */
  readonly inLine: (expected: DurNs) => void;
}

/**
 * A queued client waits up to this multiple of the estimate (proto/taa/v1/time.proto, InLine): the first clients of a crowd are a poor
 * guide to the rest.
 */
const TIMES_EXPECTED = 4n;
/** Caps each measured interval: an idle place or a slow client says nothing about the rate of admission. */
const LONGEST_INTERVAL: DurNs = durNs(500n * NS_PER_MS);
const SHORTEST_PAUSE: DurNs = durNs(250n * NS_PER_MS);

export interface AdmissionCounts {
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

export class AdmissionQueue {
  readonly #timers: Timers;
  readonly #mono: () => MonoNs;
  readonly #limits: AdmissionLimits;
  readonly #waiting = new Set<Waiting>();
  #entering = 0;
  #turnedAway = 0;
  #interval: DurNs;
  /** When a place last became free while a client was queued. */
  #lastFree: MonoNs | null = null;
  /** The retry time that was given to the last client that was turned away. */
  #lastRetryAt: MonoNs = monoNs(0n);

  constructor(timers: Timers, mono: () => MonoNs, limits: AdmissionLimits = ADMISSION_LIMITS) {
    this.#timers = timers;
    this.#mono = mono;
    this.#limits = limits;
    this.#interval = limits.firstInterval;
  }

  get counts(): AdmissionCounts {
    return { entering: this.#entering, waiting: this.#waiting.size, turnedAway: this.#turnedAway };
  }

  /** Whether many clients are arriving. Work that can wait or be batched then should be. */
  get isCrowded(): boolean {
    return 2 * this.#entering >= this.#limits.places;
  }

  /**
   * @param begin called once there is a place, perhaps at once
   * @param turnedAway called instead, with the pause after which to come back
   * @param patient null for a client that leaves a slow node; it is turned away before it would leave
   * @returns a function to call when the client is admitted or gone; calling it twice does no harm
   */
  enter(
    begin: () => void,
    turnedAway: (pause: DurNs) => void,
    patient: PatientClient | null = null,
  ): () => void {
    if (this.#entering < this.#limits.places) return this.#begin(begin);
    const expected = durNs(this.#interval * BigInt(this.#waiting.size + 1));
    const { maxWait } = patient ?? this.#limits;
    if (expected > maxWait) {
      this.#turnAway(turnedAway, expected);
      return () => undefined;
    }
    patient?.inLine(expected);
    const longest = patient === null ? maxWait : durNs(TIMES_EXPECTED * expected + this.#limits.maxWait);
    let isGone = false;
    let leave = (): void => {
      one.cancel();
      this.#waiting.delete(one);
    };
    const one: Waiting = {
      begin: () => {
        leave = this.#begin(begin);
        // The session may have ended during `begin`, before it had a place to release.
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

  /** Turns all queued clients away, because no session can be opened here now. */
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
    // The session may end before `begin` returns, and cannot call `leave` until then.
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
    if (this.#lastFree !== null) this.#updateInterval(durNs(now - this.#lastFree));
    this.#lastFree = now;
    this.#waiting.delete(next);
    next.cancel();
    next.begin();
  }

  #updateInterval(took: DurNs): void {
    const counted = took > LONGEST_INTERVAL ? LONGEST_INTERVAL : took;
    this.#interval = durNs(this.#interval + (counted - this.#interval) / 16n);
  }

  /**
   * Gives the client a retry time. These are spaced at the rate of admission, so that returning clients do not collide.
   * @param queueTime how long the clients in the queue will take
   */
  #turnAway(turnedAway: (pause: DurNs) => void, queueTime: DurNs): void {
    this.#turnedAway += 1;
    const now = this.#mono();
    const afterQueue = now + queueTime - this.#interval;
    const from = this.#lastRetryAt > afterQueue ? this.#lastRetryAt : afterQueue;
    const pause = clamp(durNs(from + this.#interval - now), SHORTEST_PAUSE, this.#limits.longestPause);
    this.#lastRetryAt = monoNs(now + pause);
    turnedAway(pause);
  }
}
