/**
 * Reads the host's clocks. A node's time is extrapolated with CLOCK_MONOTONIC, *the oscillator*. The wall clock
 * serves only to limit the rate of polling and to detect interruptions of the host; the served time never
 * depends on the wall clock.
 */

import { uptime } from 'node:os';
import { openUptime } from '#platform/files/uptime.js';
import {
  difference,
  measureWallOffsetRange,
  readWall,
  TARGET_WIDTH_NS,
  type Range,
} from '#platform/files/wall-clock.js';
import { monoNs, type MonoNs } from '#base/time/types.js';

export { measureWallOffsetRange, readWall };

/** CLOCK_MONOTONIC, nanoseconds. */
export function readMono(): MonoNs {
  return monoNs(process.hrtime.bigint());
}

/** Compares a clock with the monotonic clock, and finds a lower limit for how far it has jumped. */
class JumpProbe {
  #known: Range;
  readonly #read: () => bigint;
  readonly #resolutionNs: bigint;

  constructor(read: () => bigint, resolutionNs: bigint) {
    this.#read = read;
    this.#resolutionNs = resolutionNs;
    this.#known = difference(read, resolutionNs);
  }

  /** Signed size of the jump since the last call, as far as it is certain; 0 if there was none. */
  jump(): bigint {
    const now = difference(this.#read, this.#resolutionNs);
    const known = this.#known;
    const lo = now.lo > known.lo ? now.lo : known.lo;
    const hi = now.hi < known.hi ? now.hi : known.hi;
    // Without a jump the difference is constant, so the ranges of all calls overlap and their intersection only narrows.
    if (lo <= hi) {
      this.#known = { lo, hi };
      return 0n;
    }
    this.#known = now;
    return now.lo > known.hi ? now.lo - known.hi : now.hi - known.lo;
  }
}

/**
 * CLOCK_BOOTTIME runs on while the host is suspended and CLOCK_MONOTONIC does not, so a forward jump is a suspend. Where a
 * sandbox hides /proc/uptime, Node returns whole seconds only.
 */
export function suspendProbe(): { jump(): bigint } {
  const readUptime = openUptime();
  if (readUptime !== null) return new JumpProbe(readUptime, 20_000_000n);
  return new JumpProbe(() => BigInt(Math.floor(uptime() * 100)) * 10_000_000n, 1_020_000_000n);
}

/** Finds steps of the host's wall clock. Slewing moves both clocks together and is not visible here. */
export function wallProbe(): { jump(): bigint } {
  return new JumpProbe(readWall, 1_000_000n);
}

/** The midpoint of a narrow range. A range is up to a millisecond wide if the process was preempted, and is then measured again. */
export function measureWallOffset(): bigint {
  let { lo, hi } = measureWallOffsetRange();
  for (let attempt = 1; attempt < 10 && hi - lo > 10n * TARGET_WIDTH_NS; attempt++)
    ({ lo, hi } = measureWallOffsetRange());
  return (lo + hi) / 2n;
}
