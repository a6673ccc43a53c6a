/**
 * Paces TLS handshakes. When a site fails or power returns, hundreds of clients connect at once. Each handshake costs milliseconds on the
 * thread that also sends heartbeats, and the event loop would run them all in one iteration. So after a short burst they start one at a time,
 * and each is followed by a pause as long as the event-loop iteration that ran it; on a busy node the pauses grow by themselves. A waiting
 * connection costs a file descriptor and its first message.
 */

export interface PaceClock {
  /** Unit: ms. */
  readonly now: () => number;
  /** Runs the task after the event loop has polled its sockets. */
  readonly afterTurn: (task: () => void) => void;
  readonly after: (ms: number, task: () => void) => void;
}

const realClock: PaceClock = {
  now: () => performance.now(),
  afterTurn: (task) => void setImmediate(task),
  after: (ms, task) => void setTimeout(task, ms),
};

/** This many handshakes start at once after an idle period, including the peers' lanes, which consensus waits for. */
const BURST = 16;
/** Each idle period of this length restores one handshake of the burst. Unit: ms. */
const REFILL_MS = 50;
/** Caps the pause, so that handshakes continue however busy the node is. Unit: ms. */
const LONGEST_PAUSE_MS = 100;

export class HandshakePacer {
  readonly #clock: PaceClock;
  readonly #waiting: (() => boolean)[] = [];
  #free = BURST;
  #since: number;
  #isPacing = false;

  constructor(clock: PaceClock = realClock) {
    this.#clock = clock;
    this.#since = clock.now();
  }

  /**
   * @param begin called when it is this connection's turn, perhaps at once; returns false if the client has gone meanwhile
   * @returns whether it was called at once
   */
  add(begin: () => boolean): boolean {
    this.#refill();
    if (this.#isPacing) {
      this.#waiting.push(begin);
      return false;
    }
    if (this.#free > 0) {
      this.#free -= 1;
      begin();
      this.#since = this.#clock.now();
    } else {
      this.#waiting.push(begin);
      this.#next();
    }
    return true;
  }

  #refill(): void {
    const now = this.#clock.now();
    const quiet = this.#isPacing ? 0 : Math.floor((now - this.#since) / REFILL_MS);
    if (quiet === 0) return;
    this.#free = Math.min(BURST, this.#free + quiet);
    this.#since = now;
  }

  #next(): void {
    const begun = this.#clock.now();
    // Clients that have disconnected are skipped without a pause.
    do this.#isPacing = this.#waiting.length > 0;
    while (this.#waiting.shift()?.() === false);
    if (!this.#isPacing) {
      this.#since = begun;
      return;
    }
    this.#clock.afterTurn(() => {
      const took = this.#clock.now() - begun;
      this.#clock.after(Math.min(took, LONGEST_PAUSE_MS), () => this.#next());
    });
  }
}
