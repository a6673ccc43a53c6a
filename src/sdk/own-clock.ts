/** Wraps the clock function that the TSA's program passed in, so that the client gets a valid reading or null, whatever that function returns or throws. */

import type { OwnReading } from './core/events.js';
import type { TsaClock } from './options.js';

export class OwnClock {
  readonly #clock: TsaClock;
  readonly #failed: (detail: string, cause?: unknown) => void;
  /** Set once a lasting failure has been reported, since the clock is read several times a second. */
  #reported = false;

  constructor(clock: TsaClock, failed: (detail: string, cause?: unknown) => void) {
    this.#clock = clock;
    this.#failed = failed;
  }

  /** Null while there is no valid reading. Never throws. */
  read(): OwnReading | null {
    let tai: unknown;
    try {
      tai = this.#clock.now();
    } catch (cause) {
      return this.#reportFailure(`\`clock.now()\` threw ${String(cause)}`, cause);
    }
    if (tai === null) return null;
    if (!isTai(tai))
      return this.#reportFailure(
        `\`clock.now()\` returned a ${typeof tai} that is not TAI ns, a bigint of 64 bits`,
      );
    this.#reported = false;
    return { tai, timescale: this.#clock.timescale };
  }

  #reportFailure(detail: string, cause?: unknown): null {
    if (!this.#reported) this.#failed(detail, cause);
    this.#reported = true;
    return null;
  }
}

/** A value beyond 64 bits, for example in picoseconds, could not be sent. */
const isTai = (value: unknown): value is OwnReading['tai'] =>
  typeof value === 'bigint' && BigInt.asIntN(64, value) === value;
